"""listener.*.durability: what a publisher is promised while the disk or other nodes stall (P-16)."""

import contextlib
import os
import signal
import tempfile
import unittest

from kit import mqtt_packets as mqtt
from kit.broker import BrokerTest, readable, table
from kit.node_set import NodeSet
from kit.paused_thread import paused_thread
from kit.raw_client import Closed, RawClient

KEPT = {"clean": False, "properties": {"session_expiry_interval": 600}}


class DurabilityLevels(BrokerTest):
    def setUp(self):
        listeners = [
            table("listener.tcp", bind="127.0.0.1:0"),
            table("listener.tcp", bind="127.0.0.1:0", durability="memory"),
        ]
        self.broker = self.start_open_broker(config="".join(listeners), bind=())
        self.safe, self.early = (self.client(port, f"at-{port}") for port in self.broker.ports)
        # This persistent session makes the broker write the messages to disk.
        away = self.client(self.broker.port, "away", **KEPT)
        away.subscribe("news", qos=2)
        away.disconnect()

    def client(self, port, client_id, **settings):
        client = RawClient(port)
        self.addCleanup(client.socket.close)
        client.connect(client_id, **settings)
        return client

    def test_memory_answers_qos_1_before_the_disk_and_nothing_else(self):
        with paused_thread(self.broker.process.pid, "commit"):
            self.assertEqual(self.early.publish("news", b"early", qos=1), 0)
            self.early.send_publish("news", b"twice safe", qos=2)
            self.early.send_publish("news", b"retained", qos=1, retain=True)
            self.early.expect_silence()
            self.safe.send_publish("news", b"safe", qos=1)
            self.safe.expect_silence()
        self.early.expect(mqtt.PUBREC)
        self.early.expect(mqtt.PUBACK)
        self.safe.expect(mqtt.PUBACK)
        back = self.client(self.broker.port, "away", **KEPT)
        got = {back.receive_message().payload for _ in range(4)}
        self.assertEqual(got, {b"early", b"twice safe", b"retained", b"safe"})


@contextlib.contextmanager
def paused(node):
    node.process.send_signal(signal.SIGSTOP)
    try:
        os.waitid(os.P_PID, node.process.pid, os.WSTOPPED)
        yield
    finally:
        node.process.send_signal(signal.SIGCONT)


class MemoryOnThreeNodes(unittest.TestCase):
    # The flow spans the lease. A single burst would leave the node before it misses the leaders.
    MESSAGES_MAX = 100
    INTERVAL_SECONDS = 0.05
    # Their shards differ, so that the publisher's node leads some and the paused nodes lead others.
    ABSENT = [f"away-{number}" for number in range(6)]

    def setUp(self):
        self.cluster = NodeSet(self.enterContext(tempfile.TemporaryDirectory()), 3)
        self.addCleanup(self.cluster.stop)
        self.cluster.nodes[0].command += ["--set", "listener.tcp.durability=memory"]
        self.cluster.start()

    def publish_until_closed(self, publisher):
        """Returns the numbers of the messages that got a successful PUBACK."""
        answers = []
        with contextlib.suppress(Closed, ConnectionError):
            for number in range(1, self.MESSAGES_MAX + 1):
                publisher.send_publish("news", b"%d" % number, qos=1, number=number)
                answers.append(publisher.receive())
                readable([publisher.socket], self.INTERVAL_SECONDS)
        answers += publisher.expect_closed()
        return [one.packet_id for one in answers if one.kind == mqtt.PUBACK and one.reason == 0]

    def fetch(self, client_id, last):
        """Returns the numbers in a queue up to `last`, or those that came before the deadline."""
        numbers = []

        def read():
            # A cluster that recovers may still refuse or close a connection. Nothing is
            # acknowledged, so that each attempt gets the whole queue.
            numbers.clear()
            with RawClient(self.cluster.port) as client, contextlib.suppress(Closed):
                client.connect(client_id, **KEPT)
                while last not in numbers and (packet := client.receive()).kind == mqtt.PUBLISH:
                    numbers.append(int(packet.payload))
            return last in numbers

        with contextlib.suppress(TimeoutError):
            self.cluster.wait(read, f"a connection of {client_id} that lasts")
        return numbers

    def test_acknowledged_messages_outlast_a_lost_lease(self):
        own, second, third = self.cluster.nodes
        for client_id in self.ABSENT:
            with RawClient(self.cluster.port) as away:
                away.connect(client_id, **KEPT)
                away.subscribe("news", qos=1)
                away.disconnect()
        publisher = self.enterContext(RawClient(self.cluster.port))
        publisher.connect("publisher")
        with paused(second), paused(third):
            acknowledged = self.publish_until_closed(publisher)
            self.cluster.wait(lambda: own.metric("godwit_lease_disconnects_total"), "the end of the lease")
        self.assertTrue(acknowledged, "the listener has acknowledged nothing early")
        for client_id in self.ABSENT:
            received = [one for one in self.fetch(client_id, acknowledged[-1]) if one in acknowledged]
            self.assertEqual(received, acknowledged, f"{client_id} got {len(received)} of {len(acknowledged)}")


if __name__ == "__main__":
    unittest.main()
