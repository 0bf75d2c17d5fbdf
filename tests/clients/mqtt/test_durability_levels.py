"""listener.*.durability: the answers that a publisher gets while the disk is busy (P-16)."""

import unittest

from kit import mqtt_packets as mqtt
from kit.broker import BrokerTest, table
from kit.paused_thread import paused_thread
from kit.raw_client import RawClient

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


if __name__ == "__main__":
    unittest.main()
