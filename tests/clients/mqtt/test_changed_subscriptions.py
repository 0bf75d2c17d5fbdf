"""A persistent client misses no message while the QoS of its subscriptions changes (MQTT-3.8.4-4).

During a change a message may come twice, once at each QoS. Order holds within each delivered QoS.
"""

import contextlib
import itertools
import struct
import tempfile
import unittest

from kit import mqtt_packets as mqtt
from kit.broker import SPREAD
from kit.node_set import NodeSet
from kit.raw_client import RawClient

KEPT = {"clean": False, "properties": {"session_expiry_interval": 600}}
CHANGES = 20
BURST = 8
NO_LOCAL = 4  # A bit beside the QoS in the options of a subscription.


class Flow:
    """Numbered messages from one publisher to one subscriber."""

    def __init__(self, publisher, subscriber, topic, qos):
        self._publisher, self._subscriber, self._topic, self._qos = publisher, subscriber, topic, qos
        self.sent = 0
        self.missing = set()
        self.received = {0: [], 1: []}  # The numbers that came at each QoS.

    def send_burst(self):
        for _ in range(BURST):
            self.sent += 1
            self.missing.add(self.sent)
            self._publisher.send_publish(self._topic, b"%d" % self.sent, self._qos)

    def await_burst(self):
        """Waits until the broker has accepted one more burst."""
        for _ in range(BURST):
            while (answer := self._publisher.receive()).kind == mqtt.PUBCOMP:
                pass
            if answer.kind not in (mqtt.PUBACK, mqtt.PUBREC) or answer.reason != 0:
                raise AssertionError(f"the publisher got {answer}")
            if answer.kind == mqtt.PUBREC:
                self._publisher.acknowledge(mqtt.PUBREL, answer.packet_id)

    def receive(self):
        message = self._subscriber.receive_message()
        self.received[message.qos].append(int(message.payload))
        self.missing.discard(int(message.payload))


def replace(subscriber, root, qos):
    """Subscribes to the same filter again. Returns the type of the answer to expect."""
    subscriber.send_subscribe(f"{root}/#", qos=qos)
    return mqtt.SUBACK


def overlap(subscriber, root, qos):
    """Adds a second filter for QoS 1, and removes it for QoS 0. Returns the type of the answer to expect."""
    if qos:
        subscriber.send_subscribe(f"{root}/1", qos=qos)
        return mqtt.SUBACK
    head = struct.pack(">H", subscriber.packet_id()) + mqtt.properties({})
    subscriber.send(mqtt.packet(mqtt.UNSUBSCRIBE, 2, head + mqtt.text(f"{root}/1")))
    return mqtt.UNSUBACK


class ChangedQos(unittest.TestCase):
    def check_changes(self, publisher, subscriber, change, publish_qos):
        root = f"{change.__name__}-{publish_qos}"
        publisher.connect(f"publisher-{root}")
        subscriber.connect(f"subscriber-{root}", **KEPT)
        self.assertEqual(subscriber.subscribe(f"{root}/#", qos=0), [0])
        flow = Flow(publisher, subscriber, f"{root}/1", publish_qos)
        for qos in (1, 0) * (CHANGES // 2):
            flow.send_burst()
            answer = change(subscriber, root, qos)
            for _ in range(2):  # One burst is always under way while the change takes effect.
                flow.send_burst()
                flow.await_burst()
            flow.await_burst()
            self.assertEqual(subscriber.expect_past_messages(answer).reasons, [qos])
        with contextlib.suppress(TimeoutError):
            while flow.missing:
                flow.receive()
        self.assertEqual(len(flow.missing), 0, f"of {flow.sent} messages, these never came: {sorted(flow.missing)}")
        for qos, numbers in flow.received.items():
            self.assertEqual(numbers, sorted(set(numbers)), f"repeated or out of order at QoS {qos}")

    def check_end_of_no_local(self, client):
        """The front keeps No Local until the SUBACK, so a publish behind the SUBSCRIBE has to wait."""
        client.connect("own", **KEPT)
        self.assertEqual(client.subscribe("own/a/+", qos=0), [0])
        for number in range(CHANGES):
            self.assertEqual(client.subscribe("own/+/b", qos=1 | NO_LOCAL), [1])
            client.send_subscribe("own/+/b", qos=1)
            client.send_publish("own/x/b", b"%d" % number)
            self.assertEqual(client.expect_past_messages(mqtt.SUBACK).reasons, [1])
            self.assertEqual(client.receive_message().payload, b"%d" % number)

    def check_nodes(self, count, io_threads):
        nodes = NodeSet(self.enterContext(tempfile.TemporaryDirectory()), count)
        self.addCleanup(nodes.stop)
        nodes.configure(f"io_threads = {io_threads}\n{SPREAD}")
        nodes.start()
        for change, qos in itertools.product((replace, overlap), (1, 2)):
            with self.subTest(change.__name__, publish_qos=qos):
                with RawClient(nodes.ports[0]) as publisher, RawClient(nodes.ports[-1]) as subscriber:
                    self.check_changes(publisher, subscriber, change, qos)
        with RawClient(nodes.ports[0]) as client:
            self.check_end_of_no_local(client)

    def test_loses_no_message_on_one_thread(self):
        self.check_nodes(1, io_threads=1)

    def test_loses_no_message_on_several_threads(self):
        self.check_nodes(1, io_threads=3)

    def test_loses_no_message_from_another_node(self):
        self.check_nodes(3, io_threads=1)


if __name__ == "__main__":
    unittest.main()
