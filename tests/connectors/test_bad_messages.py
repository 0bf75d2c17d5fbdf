"""One message must not stop a connector, and a target that refuses everything must not empty its queue."""

import unittest

from connectors.harness import ConnectorTest, connector
from connectors.steering import ONE, SteeredCluster, SteeredNode
from connectors.targets.mqtt import Mosquitto, Steered
from connectors.targets.webhook import HANG, Webhook, payload_of
from connectors.traffic import number_of, numbered


def refusing(is_bad, answer):
    return lambda request: answer if any(is_bad(number_of(payload_of(one))) for one in request.messages) else 200


class BadMessageTest(ConnectorTest):
    def start(self, kind, url, **options):
        self.godwit = self.start_godwit(connector("out", kind, url=url, out=["telemetry/#"], **options))
        self.godwit.wait_until_up("out")
        self.letters = self.collect(self.godwit, "$dead/#")

    def expect_dead(self, numbers, of):
        self.godwit.expect_status("out", taken=of, delivered=of - len(numbers), dead=len(numbers), waiting=0)
        self.assertEqual([number_of(one.payload) for one in self.letters.wait_for(len(numbers))], list(numbers))


class Webhooks(BadMessageTest):
    def start_hook(self, answer, **options):
        self.hook = self.enterContext(Webhook())
        self.hook.answer = answer
        self.start("webhook", self.hook.url, **{"tries_max": 3} | options)

    def test_an_error_for_one_payload_makes_one_letter_and_keeps_the_order(self):
        for answer in (500, 403, b""):
            with self.subTest(answer):
                self.start_hook(refusing({1}.__contains__, answer), pause_seconds_max=30)
                self.godwit.publish(numbered(range(4)))
                self.expect_dead([1], of=4)
                self.assertEqual(list(map(number_of, self.hook.payloads())), [0, 2, 3])
                self.godwit.wait_for_error("out", "to telemetry/d1/1 waits")

    def test_with_one_bad_message_in_a_hundred_all_good_ones_arrive(self):
        self.start_hook(refusing(lambda number: number % 100 == 50, 500), batch_messages_max=100)
        self.godwit.publish(numbered(range(10_000)))
        self.expect_dead(range(50, 10_000, 100), of=10_000)
        self.assertEqual(list(map(number_of, self.hook.payloads())), [one for one in range(10_000) if one % 100 != 50])

    def test_a_target_that_refuses_everything_keeps_the_backlog(self):
        for status, letters in ((500, 0), (403, 0), (400, 3)):
            with self.subTest(status):
                self.start_hook(status)
                self.godwit.publish(numbered(range(300)))
                self.godwit.wait(lambda: len(self.godwit.errors("out", "all of them wait")) >= 2, "two searches")
                self.hook.answer = 200
                self.expect_dead(range(letters), of=300)

    def test_filtered_messages_keep_no_witness_out_of_the_window(self):
        self.start_hook(refusing({0}.__contains__, 500), select="select payload from message where payload ->> 'n' % 70000 = 0")
        self.godwit.publish(numbered(range(70_000)))  # These are more than there are packet ids.
        self.godwit.expect_status("out", filtered=69_999, waiting=1)
        self.godwit.stop()
        self.godwit.start().publish(numbered([70_000]))
        self.godwit.expect_status("out", taken=70_001, delivered=1, dead=1, missing=0, waiting=0)

    def test_without_the_option_nothing_overtakes(self):
        self.start_hook(refusing({1}.__contains__, 500), tries_max=0)
        self.godwit.publish(numbered(range(4)))
        self.godwit.wait(lambda: len(self.godwit.errors("out", "500")) >= 5, "five tries")
        self.assertEqual(list(map(number_of, self.hook.payloads())), [0])


class Bridges(BadMessageTest):
    def start_mosquitto(self, config=""):
        far = self.enterContext(Mosquitto(self.make_folder(), config))
        self.start("mqtt", far.url)
        return self.client(far.port, "telemetry/#")

    def test_a_payload_above_the_limit_of_mosquitto_is_a_letter(self):
        there = self.start_mosquitto("message_size_limit 1000")
        self.godwit.publish([*numbered([0]), ("telemetry/large", b'{"n": 1}'.ljust(1001)), *numbered([2, 3])])
        self.expect_dead([1], of=4)
        self.assertEqual([number_of(there.receive_message().payload) for _ in range(3)], [0, 2, 3])

    def test_a_long_run_of_messages_that_end_the_connection_is_passed(self):
        there = self.start_mosquitto()
        self.godwit.ctl("connectors", "pause", "out")
        device = self.client(self.godwit.port)
        for topic, payload in numbered(range(41)):
            device.publish(topic, payload, qos=1, properties={"user_property": [("k", "a\n")]} if b"40" not in payload else None)
        self.godwit.ctl("connectors", "resume", "out")
        self.expect_dead(range(40), of=41)
        self.assertEqual(number_of(there.receive_message().payload), 40)

    def test_a_message_that_has_come_round_a_ring_is_no_witness(self):
        seen = []
        far = self.enterContext(Steered(lambda message: seen.append(message) or (0 if len(seen) == 1 else 0x87)))
        self.start("mqtt", far.url, tries_max=3)
        self.godwit.publish(numbered([0]))
        marked = self.godwit.wait(lambda: seen, "the first message")[0].properties
        self.godwit.expect_status("out", delivered=1)
        self.godwit.ctl("connectors", "pause", "out")
        self.godwit.publish(numbered(range(1, 20)))
        self.client(self.godwit.port).publish("telemetry/ring", qos=1, properties=marked)
        self.godwit.ctl("connectors", "resume", "out")
        self.godwit.wait(lambda: len(self.godwit.errors("out", "all of them wait")) >= 2, "two searches")
        self.godwit.expect_status("out", dead=0)

    def test_a_failed_validation_is_a_letter_if_a_later_message_passes(self):
        far = self.enterContext(Steered(lambda message: 0x83 if number_of(message.payload) % 100 == 50 else 0))
        self.start("mqtt", far.url, tries_max=3)
        self.godwit.publish(numbered(range(1000)))
        self.expect_dead(range(50, 1000, 100), of=1000)
        last_copies = list(dict.fromkeys(map(number_of, reversed(far.taken))))[::-1]
        self.assertEqual(last_copies, [one for one in range(1000) if one % 100 != 50])


class Local(ConnectorTest):
    def test_skip_takes_a_message_whose_result_a_full_queue_refuses(self):
        godwit = self.start_godwit(connector("one", "local", out=["a/#"], select="select payload as topic from message", in_flight_max=1)
                                   + connector("full", "webhook", url="http://127.0.0.1:1/", out=["full"], queue_messages_max=100))
        godwit.wait_until_up("one")
        godwit.ctl("connectors", "pause", "full")
        godwit.publish([("full", b"")] * 100)
        watcher = self.client(godwit.port, "free")
        godwit.publish([("a/1", b"full"), ("a/2", b"free")])
        godwit.expect_status("one", first_topic="a/1")
        godwit.ctl("connectors", "skip", "one")
        self.assertEqual(watcher.receive_message().topic, "free")
        godwit.expect_status("one", delivered=1, dead=1, state="running")


class Skips:
    def test_skip_makes_letters_of_the_messages_that_it_names(self):
        self.begin()
        self.hook.answer = lambda request: 500 if request.messages[0]["payload"].startswith("bad") else 200
        self.define(pause_seconds_max=3600)
        self.assertIn("no message holds", self.ctl("connectors", "skip", "hook", code=1))
        for payload in ("bad1", "bad2", "bad3", "good"):
            self.admin.publish(f"out/{payload}", payload)
        self.expect_status(first_topic="out/bad1", waiting=4)
        first = self.admin.get(ONE, name="hook")["first_id"]
        self.assertIn(first, self.admin.get(ONE, name="hook")["last_error"])
        self.assertEqual(self.act("skip", id=first)["skipped"], 1)
        self.assertEqual([one["message"]["payload"] for one in self.letters(reason="skipped")], ["bad1"])

        self.expect_status(first_topic="out/bad2")
        self.assertIn("no longer waits first", self.ctl("connectors", "skip", "hook", "--id", first, code=1))
        self.assertEqual(self.ctl("connectors", "skip", "hook", "--count", "2", "--json")["skipped"], 2)
        self.expect_status(taken=4, delivered=1, dead=3, waiting=0, first_id="")
        self.hook.answer = 200
        self.ctl("dead", "retry", "--reason", "skipped")
        self.wait(lambda: self.hook.payloads() == [b"good", b"bad1", b"bad2", b"bad3"], "the retried messages")


class SkipsAtOneNode(Skips, SteeredNode):
    pass


class SkipsInACluster(Skips, SteeredCluster):
    def hold_up(self):
        """Returns the owner, and the id of the first of two messages that the target does not answer."""
        self.begin()
        self.hook.answer = HANG
        self.define(timeout_seconds=300)
        for topic in ("out/first", "out/second"):
            self.admin.publish(topic)
        self.expect_status(first_topic="out/first", waiting=2)
        shown = self.admin.get(ONE, name="hook")
        return next(node for node in self.nodes if node.address == shown["owner"]), shown["first_id"]

    def owner(self):
        return self.admin.get(ONE, name="hook")["owner"]

    def test_a_skip_waits_for_the_next_owner(self):
        former, first = self.hold_up()
        # The edge node could pass a request to the node that stops, and answer 503.
        self.admin = self.admin_at(next(node for node in self.nodes if node is not former))
        former.stop()
        self.wait(lambda: self.owner() not in (former.address, None), "the next owner")
        self.assertEqual(self.act("skip", id=first)["skipped"], 1)
        self.expect_status(first_topic="out/second", waiting=1, dead=1)

    def test_without_an_owner_a_skip_does_not_say_that_the_message_is_gone(self):
        former, first = self.hold_up()
        survivor, *others = sorted(self.nodes, key=lambda node: node is former)
        self.admin = self.admin_at(survivor)
        for node in others:
            node.kill()
        self.expect_status(state="unowned")
        problem = self.admin.problem("POST", ONE + "/skip", name="hook", id=first)
        self.assertEqual(problem.status, 503)
        self.assertIn("no owner has taken the order", problem.detail)

    def test_a_refusal_has_its_true_reason_while_the_connector_is_handed_over(self):
        def is_handed_back():
            is_back = self.owner() == former.address
            self.assertIn("no longer waits first", self.admin.problem("POST", ONE + "/skip", name="hook", id="other").detail)
            return is_back

        former, first = self.hold_up()
        self.stop(former)
        self.expect_status(first_id=first)
        self.start(former)
        self.wait(is_handed_back, "the former owner")
        self.expect_status(first_id=first, waiting=2, dead=0)


if __name__ == "__main__":
    unittest.main()
