"""Crowds that misbehave move no leader, and a client that was connected before is still served.

GODWIT_TEST_CROWD sets the number of connections of a crowd.
"""

import os
import resource
import socket
import tempfile
import unittest

from kit import certificates, mqtt_packets as mqtt, tls_client
from kit.broker import wait_until
from kit.broker_cluster import BrokerCluster
from kit.raw_client import RawClient
from kit.tls_broker import listener

CROWD = int(os.environ.get("GODWIT_TEST_CROWD", "600"))
# The bystander has a message delivered after this many connections of the crowd.
BETWEEN_MESSAGES = 100
SLOW_KEY = ("rsa:4096",)
KEPT = {"session_expiry_interval": 600}


class CrowdsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
        folder = tempfile.TemporaryDirectory(prefix="godwit-test-")
        cls.addClassCleanup(folder.cleanup)
        cls.authority = certificates.Authority(folder.name)
        cls.server = cls.authority.issue("server", key=SLOW_KEY)

    def setUp(self):
        self.cluster = BrokerCluster(listener(self.server)).start()
        self.addCleanup(lambda: self.assertEqual(self.cluster.stop(), []))
        self.publisher, self.subscriber = self.client(0), self.client(1)
        self.assertEqual(self.publisher.connect("publisher", keep_alive=0).reason, 0)
        self.assertEqual(self.subscriber.connect("subscriber", keep_alive=0).reason, 0)
        self.subscriber.subscribe("others", qos=1)
        self.lost_before = self.metric("godwit_raft_quorum_lost_total")

    def client(self, number, kind="tcp", **settings):
        ports = self.cluster.ports[kind]
        client = RawClient(ports[number % len(ports)], **settings)
        self.addCleanup(client.socket.close)
        return client

    def metric(self, name):
        return sum(node.metric(name) for node in self.cluster.nodes)

    def check_bystanders(self):
        self.assertEqual(self.publisher.publish("others", b"still here", qos=1), 0)
        self.assertEqual(self.subscriber.receive_message().payload, b"still here")

    def crowd(self):
        """Yields the numbers of the crowd's members, and serves the bystanders in between."""
        for number in range(CROWD):
            yield number
            if number % BETWEEN_MESSAGES == 0:
                self.check_bystanders()

    def check_unharmed(self):
        self.check_bystanders()
        self.assertEqual(self.client(0).connect("newcomer").reason, 0)
        self.assertEqual(self.metric("godwit_raft_quorum_lost_total"), self.lost_before)

    def test_a_client_that_connects_and_hangs_up_in_a_loop_leaves_nothing(self):
        for number in self.crowd():
            client = self.client(number)
            client.send(mqtt.Connect("restless", clean=False, properties=KEPT).encode())
            client.cut()
        wait_until(lambda: self.metric("godwit_connections") == 2, "only the bystanders")
        # A CONNECT of the crowd may still be on its way to the shard, and take over before the CONNACK.
        wait_until(lambda: self.client(0).connect("restless", clean=False).reason == 0, "a CONNACK")
        self.check_unharmed()

    def test_clients_that_never_read_keep_no_newcomer_outside(self):
        for number in self.crowd():
            client = self.client(number, receive_buffer=1024)
            client.send(mqtt.Connect(f"deaf{number}", keep_alive=0, properties=KEPT).encode())
            client.send_subscribe("deaf", qos=1)
        wait_until(lambda: self.metric("godwit_subscriptions") > CROWD, "the subscriptions")
        for _ in range(20):
            self.assertEqual(self.publisher.publish("deaf", bytes(1000), qos=1), 0)
        self.check_unharmed()

    def test_of_a_crowd_with_one_client_id_one_stays(self):
        for number in self.crowd():
            self.client(number).send(mqtt.Connect("twin", clean=False, properties=KEPT).encode())
        wait_until(lambda: self.metric("godwit_connections") == 3, "one twin and the bystanders")
        self.check_unharmed()

    def test_handshakes_with_a_slow_key_are_all_answered(self):
        hello = tls_client.ByHand(tls_client.context(self.authority)).begin()
        begun = []
        for number in self.crowd():
            begun.append(self.client(number, "tls").socket)
            begun[-1].sendall(hello)
        for plain in begun:
            self.assertTrue(plain.recv(1, socket.MSG_PEEK))
            plain.close()
        self.check_unharmed()


if __name__ == "__main__":
    unittest.main()
