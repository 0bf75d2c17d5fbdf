"""The topics below $SYS count what they count in Mosquitto."""

import time
import unittest

from kit.broker import DEADLINE_SECONDS, BrokerTest, wait_until
from kit.broker_cluster import BrokerCluster
from kit.raw_client import RawClient

KEPT = {"clean": False, "properties": {"session_expiry_interval": 600}}


class Counts(BrokerTest):
    def test_packets_publishes_and_absent_clients(self):
        brokers = [
            self.start_open_broker(flags=["--set", "sys_interval_seconds=1", *flags])
            for flags in ([], ["--set", "storage.enabled=false"])
        ]
        for broker in brokers:
            with RawClient(broker.port) as client:
                client.connect("absent", **KEPT)
                client.publish("a", qos=2)
                client.ping()
                client.disconnect()
        # The 7 are CONNECT, PUBLISH, PUBREL, PINGREQ and DISCONNECT, and the reader's CONNECT and
        # SUBSCRIBE.
        wanted = {"messages/received": b"7", "publish/messages/received": b"1",
                  "clients/connected": b"1", "clients/disconnected": b"1", "clients/total": b"2"}
        for broker in brokers:
            with RawClient(broker.port) as reader:
                reader.connect("reader")
                reader.subscribe("$SYS/broker/#")
                found = {}
                deadline = time.monotonic() + DEADLINE_SECONDS
                while not wanted.items() <= found.items():
                    self.assertLess(time.monotonic(), deadline, found)
                    message = reader.receive_message()
                    found[message.topic.removeprefix("$SYS/broker/")] = message.payload
            # The 6 are two CONNACK, and PUBREC, PUBCOMP, PINGRESP and SUBACK.
            self.assertEqual(broker.metric("godwit_other_packets_sent_total"), 6)

    def test_the_nodes_of_a_cluster_count_each_absent_client_once(self):
        cluster = BrokerCluster().start()
        self.addCleanup(lambda: self.assertEqual(cluster.stop(), []))

        def wait_for_absent(count):
            def absent():
                return sum(node.metric("godwit_shard_sessions_absent") for node in cluster.nodes)

            wait_until(lambda: absent() == count, f"{count} absent clients")

        ports = cluster.ports["tcp"]
        for name in "abc":
            with RawClient(ports[0]) as client:
                client.connect(name, **KEPT)
        wait_for_absent(3)
        with RawClient(ports[1]) as back, RawClient(ports[2]) as anew:
            back.connect("a", **KEPT)
            anew.connect("b")
            wait_for_absent(1)
        wait_for_absent(2)


if __name__ == "__main__":
    unittest.main()
