"""Acknowledgements for messages that the broker has not sent."""

import struct
import unittest

from kit import mqtt_packets as mqtt
from kit.administration import AdminOfOne
from kit.members import KEPT


class UnknownPacketIds(AdminOfOne):
    def test_only_a_successful_pubrec_gets_a_pubrel(self):
        self.start_with_admin()
        for name, settings in (("in a front", {}), ("in a shard", KEPT)):
            with self.subTest(name):
                client = self.connected(self.broker, name, **settings)
                for packet_id, reason in ((7, 0x80), (8, 0x97), (9, 0)):
                    client.send(mqtt.packet(mqtt.PUBREC, 0, struct.pack(">HB", packet_id, reason)))
                first = client.expect(mqtt.PUBREL)
                self.assertEqual((first.packet_id, first.reason), (9, 0x92))
                client.expect_silence()


if __name__ == "__main__":
    unittest.main()
