"""`[[queue]]` gives a user or client id its own queue limits."""

import json
import unittest

from kit.broker import BrokerTest, run, table
from kit.members import KEPT
from kit.raw_client import RawClient

CONFIG = ('[access]\nallow_anonymous = true\nfirst_user = "archive:pw"\n[limits]\nqueue_messages_max = 20\n'
          + table("[queue]", user="archive", messages_max=25) + table("[queue]", client_id="small-*", messages_max=2))
ARCHIVE = {"user_name": "archive", "password": b"pw"}


class QueueTables(BrokerTest):
    def connected(self, broker, name, **settings):
        client = self.enterContext(RawClient(broker.port))
        self.assertEqual(client.connect(name, **settings).reason, 0)
        return client

    def publish(self, broker, retain):
        publisher = self.connected(broker, "publisher")
        for number in range(30):
            publisher.publish(f"t/{number}", b"%d" % number, qos=1, retain=retain)

    def test_the_first_match_bounds_the_queue_and_is_shown(self):
        broker = self.start_broker(config=CONFIG)
        cases = [("small-1", ARCHIVE, 25), ("small-2", {}, 2), ("other", {}, 20)]
        for name, login, _ in cases:
            client = self.connected(broker, name, **login, **KEPT)
            client.subscribe("t/#", qos=1)
            client.disconnect()
        self.publish(broker, retain=False)
        for name, login, limit in cases:
            client = self.connected(broker, name, **login, **KEPT)
            self.assertEqual([int(client.receive_message().payload) for _ in range(limit)], list(range(30 - limit, 30)))
            shown = run("ctl", "clients", "show", name, "--directory", str(broker.folder / "godwit-data"), "--json")
            self.assertEqual(shown.returncode, 0, shown.stderr)
            self.assertEqual(json.loads(shown.stdout)["session"]["queue"]["messages_max"], limit)

    def test_a_short_queue_loses_no_retained_message(self):
        broker = self.start_broker(config=CONFIG)
        self.publish(broker, retain=True)
        client = self.connected(broker, "small-1", properties={"session_expiry_interval": 60, "receive_maximum": 1})
        client.subscribe("t/#", qos=1)
        self.assertCountEqual([int(client.receive_message().payload) for _ in range(30)], range(30))

    def test_a_wrong_table_is_reported_with_its_line(self):
        file = self.make_broker().write("wrong.toml", "[[queue]]\nbytes_max = 64\n")
        checked = run("config", "check", "--config", str(file))
        self.assertEqual(checked.returncode, 2)
        self.assertIn("wrong.toml:1: queue.user: is missing", checked.stderr)
        self.assertIn("wrong.toml:2: queue.bytes_max: must be at least 1 KiB", checked.stderr)


if __name__ == "__main__":
    unittest.main()
