"""Limits hold, are told to the client where MQTT can tell it, and are counted."""

import time
import unittest

from kit import mqtt_packets as mqtt
from kit.broker import BrokerTest, wait_until
from kit.broker_cluster import BrokerCluster
from kit.raw_client import RawClient
from kit.threads import ONE_THREAD

SECONDS_MAX = 60
ID_NOT_VALID, QUOTA_EXCEEDED, PACKET_TOO_LARGE = 0x85, 0x97, 0x95


class Limits(BrokerTest):
    def start(self, **limits):
        flags = []
        for name, value in limits.items():
            flags += ["--set", f"limits.{name}={value}"]
        return self.start_open_broker(flags=flags)

    def client(self, broker, **settings):
        client = RawClient(broker.port, **settings)
        self.addCleanup(client.socket.close)
        return client

    def test_connections(self):
        broker = self.start(connections_max=2)
        first, second = self.client(broker), self.client(broker)
        first.connect("first")
        second.connect("second")
        self.assertEqual(self.client(broker).expect_closed(), [])
        self.assertEqual(broker.metric("godwit_network_refused_total", reason="limit"), 1)
        # A client that disconnects frees its place.
        second.disconnect()
        wait_until(lambda: broker.metric("godwit_network_sockets") == 1, "the socket to go")
        self.assertEqual(self.client(broker).connect("third").reason, 0)
        first.ping()

    def test_packet_size_is_announced_and_kept(self):
        broker = self.start(maximum_packet_size=4096)
        client = self.client(broker)
        answer = client.connect("client")
        self.assertEqual(answer.properties["maximum_packet_size"], 4096)
        client.publish("t", bytes(4000), qos=1)
        client.send_publish("t", bytes(4096))
        self.assertEqual(client.expect_closed()[-1].reason, PACKET_TOO_LARGE)
        self.assertEqual(
            broker.metric("godwit_connections_closed_total", reason="packet_too_large"), 1
        )

    def test_receive_maximum_is_announced(self):
        client = self.client(self.start(receive_maximum=7))
        self.assertEqual(client.connect("client").properties["receive_maximum"], 7)

    def test_client_id(self):
        broker = self.start(client_id_bytes_max=30)
        self.assertEqual(self.client(broker).connect("i" * 30).reason, 0)
        self.assertEqual(self.client(broker).connect("i" * 31).reason, ID_NOT_VALID)
        self.assertEqual(self.client(broker, version=mqtt.V311).connect("i" * 31).reason, 2)

    def test_subscriptions(self):
        client = self.client(self.start(subscriptions_max=2))
        client.connect("client")
        self.assertEqual(client.subscribe("a", "b", "c", "a"), [0, 0, QUOTA_EXCEEDED, 0])

    def test_session_expiry_is_cut_and_said(self):
        client = self.client(self.start(session_expiry_seconds_max=60))
        answer = client.connect("client", properties={"session_expiry_interval": 3600})
        self.assertEqual(answer.properties["session_expiry_interval"], 60)

    def test_retained_messages(self):
        # $SYS is off, because its messages are retained as well.
        flags = ["--set", "limits.retained_messages_max=2", "--set", "sys_interval_seconds=0", "--set", ONE_THREAD]
        broker = self.start_open_broker(flags=flags)
        publisher = self.client(broker)
        publisher.connect("publisher")
        for topic in "abca":
            publisher.publish(topic, b"x", qos=1, retain=True)
        late = self.client(broker)
        late.connect("late")
        late.subscribe("#")
        self.assertEqual({late.receive_message().topic for _ in range(2)}, {"a", "b"})
        late.expect_silence()
        self.assertEqual(broker.metric("godwit_retained_refused_total"), 1)


class RetainedByThreeNodes(unittest.TestCase):
    """Many clients publish at once at all nodes.

    Each node stores just the acknowledged messages.
    """

    LIMIT = 100
    AT_ONCE = 50
    TOPICS = 1000

    def _start(self, limits):
        cluster = BrokerCluster(f"{ONE_THREAD}\nsys_interval_seconds = 0\n[limits]\n{limits}\n").start()
        self.addCleanup(cluster.stop)
        return cluster.nodes

    def _publish_all(self, nodes, payload):
        """Publishes to all topics, and returns those that were acknowledged with success."""
        clients = []
        for number in range(self.AT_ONCE):
            clients.append(RawClient(nodes[number % len(nodes)].ports.mqtt))
            self.addCleanup(clients[-1].socket.close)
            clients[-1].connect(f"publisher-{number}")
        taken = set()
        for first in range(0, self.TOPICS, self.AT_ONCE):
            topics = [f"t/{first + number}" for number in range(self.AT_ONCE)]
            for client, topic in zip(clients, topics):
                client.send_publish(topic, payload, qos=1, retain=True)
            answers = [client.expect(mqtt.PUBACK).reason for client in clients]
            self.assertLessEqual(set(answers), {0, QUOTA_EXCEEDED})
            taken.update(topic for topic, reason in zip(topics, answers) if reason == 0)
        return taken

    def _expect_everywhere(self, nodes, topics):
        for node in nodes:
            with self.subTest(node=node.number), RawClient(node.ports.mqtt) as reader:
                reader.connect("reader")
                reader.subscribe("t/#")
                kept = {reader.receive_message().topic for _ in topics}
                self.assertEqual(kept, topics)
                reader.expect_silence()
                self.assertEqual(node.metric("godwit_retained_messages"), len(topics))

    def _restart(self, nodes):
        for node in nodes:
            node.kill()
        for node in nodes:
            node.start()
        deadline = time.monotonic() + SECONDS_MAX
        while not all(node.is_ready() for node in nodes):
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.1)

    def test_number(self):
        nodes = self._start(f"retained_messages_max = {self.LIMIT}")
        taken = self._publish_all(nodes, b"x")
        self.assertGreaterEqual(len(taken), self.LIMIT)
        self.assertLess(len(taken), self.LIMIT + len(nodes))
        self._expect_everywhere(nodes, taken)
        self._restart(nodes)
        self._expect_everywhere(nodes, taken)

    def test_bytes(self):
        nodes = self._start('retained_bytes_max = "100 KiB"')
        taken = self._publish_all(nodes, bytes(1000))
        # The size of a message includes its topic and the broker's metadata.
        self.assertGreater(len(taken), 85)
        self.assertLess(len(taken), 103 + len(nodes))
        self._expect_everywhere(nodes, taken)
        self._restart(nodes)
        self._expect_everywhere(nodes, taken)


if __name__ == "__main__":
    unittest.main()
