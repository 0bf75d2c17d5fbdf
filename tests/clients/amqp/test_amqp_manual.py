"""The examples of docs/amqp.md work as printed, and links and messages behave as it says."""

import re
import unittest
import uuid

import proton

from kit import programs
from kit.amqp import AmqpTest
from kit.broker import TOP
from kit.raw_client import RawClient


class Manual(AmqpTest):
    def setUp(self):
        self.start_amqp()
        self.client = self.amqp()
        self.sender = self.client.sender()

    def send(self, topic, body, **fields):
        self.assertEqual(self.sender.send(body, address=topic, **fields), "accepted")

    def test_the_example(self):
        (source,) = re.findall(r"(?s)```python\n(.*?)```", (TOP / "docs" / "amqp.md").read_text(encoding="utf-8"))
        self.assertIn("localhost:5672", source)
        example = programs.python(source.replace("localhost:5672", f"127.0.0.1:{self.broker.ports_of('amqp')[0]}"))
        self.addCleanup(example.kill)
        self.assertEqual(example.end(), (0, ["fleet/7/status parked"]))

    def test_topics_stay_as_they_are_both_ways(self):
        device = self.enterContext(RawClient(self.broker.port))
        device.connect()
        device.subscribe("#", qos=4)  # The 4 is No Local.
        for topic in ("a.b/v1.2", "a/b/v1/2", "./../.", "/a//", "*/>", "50%25 \u00e4"):
            self.send(topic, b"x")
            self.assertEqual(device.receive_message().topic, topic)
            receiver = self.client.receiver(topic)
            device.publish(topic, qos=1)
            self.assertEqual(receiver.receive().settle().topic, topic)

    def test_bodies_and_ids_keep_their_types(self):
        receiver = self.client.receiver("t")
        for body, name in ((bytes(range(256)), b"\xff"), ("\u00e4", "7"), ({"a": [1, 2.5]}, proton.ulong(7)), (7, uuid.UUID(int=7))):
            self.send("t", body, id=name, correlation_id=name, subject="s", properties={"n": 1})
            found = receiver.receive().settle().message
            self.assertEqual((found.body, found.id, found.correlation_id, found.subject, found.properties),
                             (body, name, name, "s", {"n": "1"}))

    def test_a_second_attach_steals_a_durable_link_with_what_is_unsettled(self):
        first = self.amqp().receiver("t", durable="q")
        self.send("t", "a")
        first.receive()
        self.assertEqual(self.amqp().receiver("t", durable="q").receive().payload, "a")
        self.assertEqual(self.ended(first.receive).name, "amqp:link:stolen")

    def test_a_durable_link_is_attached_again_on_its_connection(self):
        for body in "abc":
            self.client.receiver("t", durable="q", credit=0).detach()
            self.send("t", body)
            receiver = self.client.receiver("t", durable="q")
            self.assertEqual(receiver.receive().settle().payload, body)
            receiver.detach()

    def test_another_address_drops_the_old_subscription(self):
        self.amqp().receiver("old", durable="q").detach()
        self.send("old", "a")
        receiver = self.amqp().receiver("new", durable="q")
        self.send("old", "b")
        self.send("new", "c")
        self.assertEqual(receiver.receive().payload, "c")

    def test_a_drain_uses_up_the_credit(self):
        receiver = self.client.receiver("t", credit=0)
        receiver.link.drain(5)
        receiver.wait(lambda: receiver.link.credit == 0)

    def test_more_senders_than_credit_are_all_served(self):
        senders = [self.client.sender("t") for _ in range(80)]
        started = [(sender, sender.start(b"x")) for sender in senders * 3]
        self.assertEqual({sender.outcome(delivery) for sender, delivery in started}, {"accepted"})


if __name__ == "__main__":
    unittest.main()
