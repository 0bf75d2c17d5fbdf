"""A real Mosquitto connects as a bridge, with its defaults."""

import unittest

from clients.matrix.servers import Mosquitto
from kit import mqtt_packets as mqtt
from kit.broker import BrokerTest, spread_over
from kit.broker_cluster import BrokerCluster
from kit.raw_client import RawClient

VERSIONS = ("mqttv31", "mqttv311", "mqttv50")


class Bridge(Mosquitto):
    def __init__(self, port, version):
        super().__init__()
        self._bridge = (f"connection {version}\naddress 127.0.0.1:{port}\ntopic # both 1\n"
                        f"bridge_protocol_version {version}\n")

    def _config(self, ports):
        return super()._config(ports) + self._bridge


class Bridges(BrokerTest):
    def test_a_node_with_its_store(self):
        broker = self.start_open_broker()
        self.check(broker.port, broker.port)

    def test_a_node_in_memory_with_several_threads(self):
        flags = ["--allow-anonymous", "--set", "storage.enabled=false"]
        broker = self.start_broker(flags=flags + spread_over(3))
        self.check(broker.port, broker.port)

    def test_three_nodes(self):
        cluster = BrokerCluster().start()
        self.addCleanup(lambda: self.assertEqual(cluster.stop(), []))
        self.check(*cluster.ports["tcp"][:2])

    def check(self, bridge_port, client_port):
        for version in VERSIONS:
            with self.subTest(version), RawClient(client_port) as here:
                here.connect()
                here.publish(f"{version}/ready", b"yes", qos=1, retain=True)
                bridge = Bridge(bridge_port, version)
                port = bridge.start(("tcp",)).ports["tcp"]
                try:
                    with RawClient(port) as there:
                        there.connect()
                        there.subscribe(f"{version}/ready")
                        there.receive_message()  # The bridge has subscribed.
                        self.exchange(here, there, f"{version}/talk")
                finally:
                    bridge.stop()

    def exchange(self, here, there, topic):
        """Each message arrives once with its RETAIN. An echo would come before a later one."""
        no_local, retain_as_published, no_retained = 4, 8, 32
        for client in (here, there):
            client.subscribe(topic, qos=1 | no_local | retain_as_published | no_retained)
        for number, (sender, receiver) in enumerate([(there, here), (here, there)] * 3):
            retain = number >= 4
            sender.publish(topic, b"%d" % number, qos=1, retain=retain)
            message = receiver.receive_message()
            self.assertEqual((message.payload, message.retain), (b"%d" % number, retain))


class WillBelowSys(BrokerTest):
    def test_is_dropped_and_logged(self):
        broker = self.start_open_broker()
        with RawClient(broker.port) as watcher:
            watcher.connect()
            watcher.subscribe("$SYS/state", "state", qos=1)
            for topic in ("$SYS/state", "state"):
                with RawClient(broker.port) as client:
                    will = mqtt.Will(topic, b"0", qos=1)
                    self.assertEqual(client.connect("device", will=will).reason, 0)
            self.assertEqual(watcher.receive_message().topic, "state")
        broker.wait_for_event("will_dropped", client="device")


if __name__ == "__main__":
    unittest.main()
