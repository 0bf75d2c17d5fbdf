"""Dead letters are listed, go back to their own sessions, and are lost by no retry."""

import base64
import concurrent.futures
import datetime
import json
import random
import time
import unittest

from connectors.harness import connector, example
from connectors.steering import SteeredCluster, SteeredNode
from connectors.traffic import Publisher
from kit.administration import HOSTILE, Problem
from kit.members import KEPT
from kit.reserved_ports import HOST

SMALL = '[[queue]]\nclient_id = "small"\nmessages_max = 2\ndead_letters = true\n'
RETRY = "/dead-letters/retry"


def numbers(count):
    return [b"%d" % number for number in range(count)]


class Letters:
    def begin_with_meters(self, config="", **settings):
        self.begin(config + SMALL + example("dead-letters.md"), **settings)
        self.wait(lambda: self.admin.items("/subscribers", topic="$dead/a/b"), "the queue of dead letters")

    def lose(self, client_id, payloads):
        """Makes dead letters of an absent client, whose id is also its topic."""
        before = self.admin.get("/dead-letters")["waiting"]
        self.absent(self.node, client_id, client_id)
        Publisher([self.node.ports.mqtt]).send([(client_id, one) for one in payloads])
        self.ctl("queues", "clear", client_id)
        self.expect_letters(before + len(payloads))

    def payloads(self, **choice):
        return [one["message"]["payload"].encode() for one in self.letters(**choice)]

    def take_all(self, client_id):
        queue = self.admin.client(client_id)["session"]["queue"]
        client = self.connected(self.node, client_id, **KEPT)
        return [client.receive_message() for _ in range(queue["messages"] + queue["in_flight"])]

    def check_a_choice(self, *admins):
        large = random.Random(1).randbytes(700_000)
        self.lose("meter-a", [*numbers(300), large])
        self.lose("meter-b", numbers(300))
        self.lose("meter-c", numbers(5))
        before = self.letters()
        self.assertEqual(before[300]["message"]["payload_bytes"], len(large))
        self.assertEqual(self.payloads(session="meter-b", limit=37), numbers(300))
        for admin in admins:
            self.admin = admin
            self.assertEqual(self.ctl("dead", "retry", "--session", "meter-b", "--count", "10", "--json")["removed"], 10)
            del before[301:311]
            self.assertEqual(self.letters(), before)
        self.assertIn("discarded: 0", self.ctl("dead", "clear", "--reason", "expired"))
        self.assertIn("discarded: 5", self.ctl("dead", "clear", "--session", "meter-c"))
        self.ctl("dead", "retry")
        self.assertEqual([[one.payload for one in self.take_all(f"meter-{name}")] for name in "abc"],
                         [[*numbers(300), large], numbers(300), []])
        self.assertEqual(self.letters(), [])


class OneNode(Letters, SteeredNode):
    def test_letters_that_are_not_chosen_stay_in_order_even_in_a_full_queue(self):
        self.begin_with_meters("dead_messages_max = 606\n")
        self.check_a_choice(self.admin)

    def test_only_a_lost_letter_raises_an_alarm(self):
        self.begin_with_meters("dead_messages_max = 2\n")
        self.lose("meter-a", numbers(2))
        self.ctl("dead", "retry")
        self.define()
        self.ctl("connectors", "remove", "hook")
        self.assertEqual(self.godwit.events("connector_alarm"), [])
        self.admin.publish("meter-a", "third")
        self.ctl("queues", "clear", "meter-a")
        self.wait(lambda: self.godwit.events("connector_alarm", connector="$dead"), "the alarm")

    def test_pages_lead_through_letters_on_disk_and_in_memory(self):
        self.begin_with_meters()
        self.lose("meter-a", numbers(400))
        self.godwit.stop()
        self.godwit.start()
        self.lose("meter-a", numbers(600)[400:])
        self.assertEqual(self.admin.call("DELETE", "/dead-letters", count=3)["removed"], 3)
        for limit in (7, 64, 1000):
            self.assertEqual(self.payloads(limit=limit), numbers(600)[3:])
        self.ctl("dead", "retry")
        self.assertEqual([one.payload for one in self.take_all("meter-a")], numbers(600)[3:])

    def test_a_letter_goes_to_its_own_session_as_it_was_published(self):
        self.begin_with_meters()
        properties = {"content_type": "text/plain", "user_property": [("godwit-dead-session", "bystander")]}
        self.absent(self.node, "meter-a", HOSTILE)
        bystander = self.connected(self.node, "bystander", HOSTILE, **KEPT)
        bystander.publish(HOSTILE, b"\xff\0", qos=1, properties=properties)
        original = bystander.receive_message()
        self.ctl("queues", "clear", "meter-a")
        self.expect_letters(1)
        [letter] = self.letters()
        self.assertEqual((letter["reason"], letter["session"], letter["message"]["topic"], letter["message"]["payload"]),
                         ("cleared", "meter-a", HOSTILE, "/wA="))
        self.assertAlmostEqual(datetime.datetime.fromisoformat(letter["time"]).timestamp(), time.time(), delta=3600)
        self.assertNotIn("\x1b", self.ctl("dead", "list"))
        self.assertEqual(self.admin.problem("POST", "/publish", topic="$dead/cleared/a").status, 409)
        self.ctl("dead", "retry")
        [back] = self.take_all("meter-a")
        self.assertEqual((back.topic, back.payload, back.properties), (HOSTILE, b"\xff\0", original.properties))
        bystander.expect_silence()

    def test_letters_stay_without_session_room_or_right(self):
        self.begin_with_meters()
        self.lose("meter-gone", [b"gone"])
        self.ctl("sessions", "end", "meter-gone")
        self.lose("meter-denied", [b"denied"])
        self.ctl("rules", "set", "r", "deny client meter-denied subscribe #")
        self.lose("small", numbers(5))
        self.assertEqual(self.payloads(reason="queue_full"), numbers(3))
        self.assertRegex(self.ctl("dead", "retry", code=1), "given back: 2.*gone: 1.*full: 3.*deny them: 1")
        self.assertEqual(self.payloads(), [b"gone", b"denied", *numbers(5)[2:]])
        self.assertEqual([one.payload for one in self.take_all("small")], numbers(2))

    def cursor_of_a_begun_sweep(self, has_found):
        """A real one comes only after a second of work, which no number of letters ensures."""
        page = self.admin.get("/dead-letters", limit=1)
        head = json.loads(base64.urlsafe_b64decode(page["next"].replace("~", "=")))["from"] - 1
        state = {"head": head, "at": head, "end": head + page["waiting"], "has_found": has_found}
        return base64.urlsafe_b64encode(json.dumps(state).encode()).decode().replace("=", "~")

    def test_a_sweep_is_refused_once_another_has_moved_its_letters(self):
        self.begin_with_meters()
        self.lose("meter-a", numbers(3))
        for has_found in (False, True):
            self.lose("meter-b", numbers(3))
            cursor = self.cursor_of_a_begun_sweep(has_found)
            self.ctl("dead", "clear", "--session", "meter-b")
            self.assertEqual(self.admin.problem("POST", RETRY, session="meter-a", cursor=cursor).status, 409)
        cursor = self.cursor_of_a_begun_sweep(True)
        self.assertEqual(self.admin.call("DELETE", "/dead-letters", count=1, cursor=cursor)["removed"], 1)
        self.assertEqual(self.admin.problem("DELETE", "/dead-letters", count=1, cursor=cursor).status, 409)
        self.assertEqual(self.payloads(), numbers(3)[1:])

    def test_a_letter_that_is_too_large_for_its_queue_holds_up_no_other(self):
        self.begin_with_meters('[[queue]]\nclient_id = "narrow"\nbytes_max = 4096\ndead_letters = true\n')
        self.lose("narrow", [bytes(5000), *numbers(3)])
        self.assertRegex(self.ctl("dead", "retry", code=1), "given back: 3.*larger than.*: 1")
        self.assertEqual([one.payload for one in self.take_all("narrow")], numbers(3))
        self.assertEqual([one["message"]["payload_bytes"] for one in self.letters()], [5000])

    def test_what_a_target_has_rejected_is_sent_again(self):
        self.begin()
        self.hook.answer = 422
        self.define(local_prefix="out/", out=["#"])
        self.admin.publish("out/a")
        self.expect_letters(1)
        self.assertRegex(self.ctl("dead", "list"), r"rejected +\$connector/hook +out/a .*422")
        self.ctl("dead", "retry")  # It ends, although the letter comes back.
        self.expect_status(taken=2, dead=2, missing=0)
        self.hook.answer = 200
        self.assertEqual(self.admin.call("POST", RETRY, reason="rejected")["removed"], 1)
        self.expect_status(taken=3, delivered=1, missing=0)
        self.assertEqual(([one["topic"] for one in self.hook.messages()], self.letters()), (["a"], []))
        self.assertEqual(self.admin.items("/alarms"), [])

    def test_what_could_not_come_in_is_not_sent_out(self):
        far = self.start_godwit()
        self.begin("[limits]\ntopic_levels_max = 4\n" + connector("far", "mqtt", url=f"mqtt://{HOST}:{far.port}", in_=["#"]))
        self.godwit.wait_until_up("far")
        far.publish([("a/b/c/d/e", b"deep")])
        self.expect_letters(1)
        self.assertIn("not valid: 1", self.ctl("dead", "retry", code=1))
        self.assertEqual(self.payloads(reason="invalid_topic"), [b"deep"])


class Cluster(Letters, SteeredCluster):
    def test_any_node_serves_also_one_without_the_shard(self):
        self.begin_with_meters(count=4)
        self.check_a_choice(*map(self.admin_at, (*self.nodes, self.node)))

    def retry_all(self, admin):
        def is_done():
            try:
                return admin.call("POST", RETRY)["next"] is None
            except Problem as problem:
                self.assertIn(problem.status, (409, 503, 504))
                return False

        self.wait(is_done, "the retry")

    def test_retries_at_all_nodes_at_once_double_nothing(self):
        self.begin_with_meters()
        self.lose("meter-a", numbers(1000))
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(self.retry_all, [self.admin_at(node) for node in self.nodes]))
        self.assertEqual([one.payload for one in self.take_all("meter-a")], numbers(1000))

    def test_a_retry_whose_node_is_killed_loses_nothing(self):
        self.begin_with_meters()
        self.lose("meter-a", numbers(5000))
        shard = self.admin.client("$connector/$dead")["session"]["shard"]
        address = self.admin.items("/shards")[shard]["leader"]
        *others, leader = sorted(self.nodes, key=lambda node: node.address == address)
        self.admin = self.admin_at(others[0])
        with concurrent.futures.ThreadPoolExecutor() as pool:
            retry = pool.submit(self.retry_all, self.admin)
            self.wait(lambda: self.admin.get("/dead-letters", limit=1)["waiting"] < 5000, "the start of the retry")
            leader.kill()
            retry.result()
        self.wait_until_ready(*others, self.node)
        taken = [one.payload for one in self.take_all("meter-a")]
        self.assertEqual((list(dict.fromkeys(taken)), self.letters()), (numbers(5000), []))


if __name__ == "__main__":
    unittest.main()
