"""A long queue that makes dead letters is cleared in steps."""

import json
import unittest

from connectors.traffic import Publisher
from kit.administration import Admin, WithClients, make_tokens
from kit.broker import DEADLINE_SECONDS, BrokerTest, run, table, wait_until
from kit.http_door import SMALL_STORE

QUEUE = "/sessions/{client_id}/queue"
# A whole clearing takes seconds of CPU time, which a busy machine spreads over minutes. The node
# itself gives up on a request that drops nothing.
CLEARING_SECONDS = 10 * DEADLINE_SECONDS


class Clearing(WithClients, BrokerTest):
    def start_with_backlog(self, count):
        config = (table("access", allow_anonymous=True) + table("http", tokens_file="tokens") + SMALL_STORE
                  + table("[queue]", client_id="long", dead_letters=True, messages_max=count + 1, bytes_max=1 << 28))
        self.broker = self.make_broker(config=config, flags=["--directory", "data"])
        token = make_tokens(self.broker.folder / "tokens")["all"]
        self.admin = Admin(self.broker.start().http_port, token)
        self.absent(self.broker, "long", "t")
        self.publish([b"x" * 1000] * count)
        wait_until(lambda: self.waiting() == count, "the backlog")

    def publish(self, payloads):
        Publisher([self.broker.port]).send([("t", payload) for payload in payloads])

    def waiting(self):
        return self.admin.client("long")["session"]["queue"]["messages"]

    def test_the_command_clears_all_and_tells_how_far_it_is(self):
        self.start_with_backlog(60_000)
        done = run("ctl", "queues", "clear", "long", "--json", "--directory", str(self.broker.folder / "data"),
                   seconds=CLEARING_SECONDS)
        self.assertEqual((done.returncode, self.waiting()), (0, 0), done.stderr)
        self.assertIn("is cleared", json.loads(done.stdout)["message"])
        left = [int(line.split()[0]) for line in done.stderr.splitlines()]
        self.assertGreaterEqual(len(left), 3)
        self.assertEqual(left, sorted(set(left), reverse=True))
        wait_until(lambda: self.broker.metric("godwit_dead_letters_total") == 60_000, "a letter for each message")

    def test_steps_spare_what_comes_meanwhile_and_mean_one_session(self):
        self.start_with_backlog(20_000)
        step = first = self.admin.call("DELETE", QUEUE, client_id="long", cursor="start")
        self.assertGreaterEqual(first["left"], self.waiting())
        self.assertIn(first["left"], range(1, 20_000))
        self.publish([b"later"])
        self.absent(self.broker, "other", "u")
        for client_id, cursor in (("other", first["next"]), ("long", "nonsense")):
            self.assertEqual(self.admin.raw("DELETE", f"/sessions/{client_id}/queue?cursor={cursor}")[0], 400)
        while step["next"]:
            step = self.admin.call("DELETE", QUEUE, client_id="long", cursor=step["next"])
        wait_until(lambda: self.waiting() == 1, "the later message")
        self.admin.call("DELETE", "/sessions/{client_id}", client_id="long")
        self.absent(self.broker, "long", "t")
        self.publish([b"of the next session"])
        wait_until(lambda: self.waiting() == 1, "the new message")
        self.assertIsNone(self.admin.call("DELETE", QUEUE, client_id="long", cursor=first["next"])["next"])
        self.assertEqual(self.waiting(), 1)

    def test_without_a_cursor_only_an_empty_queue_is_a_success(self):
        self.start_with_backlog(20_000)
        wait_until(lambda: self.admin.raw("DELETE", "/sessions/long/queue")[0] != 504, "the last request", CLEARING_SECONDS)
        self.assertEqual(self.waiting(), 0)


if __name__ == "__main__":
    unittest.main()
