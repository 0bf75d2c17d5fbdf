"""At a limit, a persistent session's resend at QoS 2 passes only if its first attempt was accepted (P-6)."""

import tempfile
import unittest

from kit import mqtt_packets as mqtt
from kit.broker import BrokerTest, table, wait_until
from kit.node_set import NodeSet
from kit.raw_client import Closed, RawClient
from kit.small_disk import MEBIBYTE, WANTS_HALF, SmallDisk
from kit.threads import as_flags

QUOTA_EXCEEDED = 0x97
CLOSED = "closed without PUBREC"
REFUSALS = {mqtt.V5: QUOTA_EXCEEDED, mqtt.V311: CLOSED}
KEPT = {"clean": False, "properties": {"session_expiry_interval": 600}}
PACKET_IDS = {"accepted": 7, "refused": 8}
# Threads would divide the limit, and the messages of $SYS would count towards it.
THREE_RETAINED = "io_threads = 1\nsys_interval_seconds = 0\n" + table("limits", retained_messages_max=3)


class ResendsAtLimits(BrokerTest):
    retain = False

    def client(self, port, client_id, version=mqtt.V5, **settings):
        client = self.enterContext(RawClient(port, version=version))
        self.assertEqual(client.connect(client_id, **settings).reason, 0)
        return client

    def leave_subscribed(self, port, client_id, topic_filter):
        client = self.client(port, client_id, **KEPT)
        client.subscribe(topic_filter, qos=2)
        client.disconnect()

    def attempt(self, port, version, name, dup=False):
        """Publishes on a new connection, and returns the answer. Only a resend goes on to PUBREL."""
        with self.client(port, f"sender-{version}", version, **KEPT) as sender:
            number = sender.send_publish(f"t/{version}/{name}", b"x", 2, self.retain, dup=dup, number=PACKET_IDS[name])
            try:
                reason = sender.expect(mqtt.PUBREC).reason
            except Closed:
                return CLOSED
            if dup and reason == 0:
                sender.acknowledge(mqtt.PUBREL, number)
                self.assertEqual(sender.expect(mqtt.PUBCOMP).reason, 0)
            return reason

    def check_resends(self, ports, reach_limit):
        """First attempts go to the first port, and resends to the last."""
        first, last = ports[0], ports[-1]
        self.leave_subscribed(first, "absent", "t/#")
        watcher = self.client(last, "watcher")
        watcher.subscribe("t/#")
        for version in REFUSALS:
            self.assertEqual(self.attempt(first, version, "accepted"), 0)
        reach_limit()
        for version, refusal in REFUSALS.items():
            self.assertEqual(self.attempt(first, version, "refused"), refusal)
            self.assertEqual(self.attempt(last, version, "accepted", dup=True), 0)
            with self.subTest(version=version):
                for _ in range(2):  # A refused resend must not make its packet id known.
                    self.assertEqual(self.attempt(last, version, "refused", dup=True), refusal)
        readers = {"live": watcher, "queued": self.client(first, "absent", **KEPT)}
        if self.retain:
            readers["retained"] = self.client(last, "late")
            readers["retained"].subscribe("t/#")
        accepted = [f"t/{version}/accepted" for version in REFUSALS]
        for way, reader in readers.items():
            with self.subTest(way):
                self.assertCountEqual([reader.receive_message().topic for _ in accepted], accepted)
                reader.expect_silence()

    def check_retained_limit(self, node_count):
        nodes = NodeSet(self.enterContext(tempfile.TemporaryDirectory()), node_count)
        self.addCleanup(nodes.stop)
        nodes.configure(THREE_RETAINED)
        nodes.start()

        def take_last_place():
            self.assertEqual(self.client(nodes.port, "filler").publish("filling", b"x", qos=1, retain=True), 0)
            nodes.wait(lambda: all(node.metric("godwit_retained_messages") == 3 for node in nodes.nodes), "the limit")

        self.retain = True
        self.check_resends(nodes.ports, take_last_place)

    def fill_until_refused(self, port, payload):
        self.leave_subscribed(port, "hoarder", "filling")
        filler = self.client(port, "filler")
        wait_until(lambda: filler.publish("filling", payload, qos=1) == QUOTA_EXCEEDED, "a refusal")

    def test_the_retained_limit_holds_on_one_node(self):
        self.check_retained_limit(1)

    def test_the_retained_limit_holds_for_a_resend_at_another_node(self):
        self.check_retained_limit(3)

    def test_the_reserve_of_the_disk_holds(self):
        settings = as_flags(WANTS_HALF | {"storage.ballast_bytes": 0})
        broker = self.make_broker(flags=["--allow-anonymous", "--directory", "data", *settings])
        disk = SmallDisk(self, broker.folder / "data")
        broker.start(disk.wrapper)

        def fill_disk():
            disk.fill_beyond_half()
            broker.wait_for_event("disk_space_low")
            self.fill_until_refused(broker.port, b"x")

        self.check_resends(broker.ports, fill_disk)

    def test_the_budget_of_a_store_in_memory_holds(self):
        broker = self.start_open_broker(config=table("limits", memory_budget_bytes=16 * MEBIBYTE),
                                        flags=["--set", "storage.enabled=false"])

        def fill_store():
            self.fill_until_refused(broker.port, bytes(MEBIBYTE // 2))
            broker.wait_for_event("memory_store_full")

        self.check_resends(broker.ports, fill_store)


if __name__ == "__main__":
    unittest.main()
