"""A node with storage.enabled = false runs its shards on a store in memory."""

import os
import unittest

from kit import mqtt_packets as mqtt
from kit.broker import BrokerTest, spread_over, table, wait_until
from kit.raw_client import RawClient

QUOTA_EXCEEDED = 0x97
PERSISTENT = {"clean": False, "properties": {"session_expiry_interval": 3600}}
MIB = 1 << 20


class InMemoryTest(BrokerTest):
    def start(self, config="", flags=()):
        self.broker = self.start_open_broker(
            config=config, flags=["--set", "storage.enabled=false", *flags])

    def client(self, client_id, **settings):
        client = self.enterContext(RawClient(self.broker.port))
        self.assertEqual(client.connect(client_id, **settings).reason, 0)
        return client

    def leave_subscribed(self, client_id, topic_filter):
        client = self.client(client_id, **PERSISTENT)
        client.subscribe(topic_filter, qos=2)
        client.disconnect()

    def test_a_session_waits_for_its_client_and_nothing_is_written(self):
        self.start()
        files = os.listdir(self.broker.folder)
        self.leave_subscribed("absent", "t")
        publisher = self.client("publisher")
        for qos in (1, 2):
            self.assertEqual(publisher.publish("t", b"%d" % qos, qos=qos), 0)
        back = self.client("absent", **PERSISTENT)
        self.assertEqual([back.receive_message().payload for _ in range(2)], [b"1", b"2"])
        self.assertEqual(os.listdir(self.broker.folder), files)
        self.assertNotIn("data", files)

    def test_queues_stay_within_the_budget_and_can_be_fetched_when_it_is_reached(self):
        self.start(table("limits", memory_budget_bytes=16 * MIB))
        self.leave_subscribed("absent", "t")
        publisher = self.client("publisher")
        payload = bytes(MIB // 4)
        accepted = 0
        while (reason := publisher.publish("t", payload, qos=1)) == 0:
            accepted += 1
            self.assertLessEqual(accepted * len(payload), 25 * MIB)  # 8 MiB are not saved yet.
        self.assertEqual(reason, QUOTA_EXCEEDED)
        self.broker.wait_for_event("memory_store_full")

        back = self.client("absent", **PERSISTENT)
        for _ in range(accepted):
            back.receive_message()
        back.expect_silence()
        wait_until(lambda: self.broker.metric("godwit_memory_store_bytes") < MIB, "an empty store")
        self.assertEqual(publisher.publish("t", payload, qos=1), 0)

    def test_retained_messages_are_spread_over_the_threads_and_held_once(self):
        self.start(table("limits", retained_messages_max=400), spread_over(2))
        publisher = self.client("publisher", **PERSISTENT)
        for number in range(300):
            qos = 1 + number % 2
            self.assertEqual(publisher.publish(f"t/{number}", bytes(10_000), qos, retain=True), 0)
        reader = self.client("reader")
        reader.subscribe("t/#")
        self.assertEqual(len({reader.receive_message().topic for _ in range(300)}), 300)
        # A queued message shows when the shards have been saved.
        self.leave_subscribed("absent", "queued")
        publisher.publish("queued", bytes(200_000), qos=1)
        wait_until(lambda: 200_000 < self.broker.metric("godwit_memory_store_bytes") < 300_000,
                   "a store with one message")

    def test_a_stop_publishes_delayed_wills_to_connected_clients(self):
        """E-023: the sessions end with the process, so their wills cannot wait."""
        self.start()
        watchers = [self.client("clean"), self.client("persistent", **PERSISTENT)]
        for watcher in watchers:
            watcher.subscribe("will", qos=1)
        for name in ("absent", "present"):
            will = mqtt.Will("will", name.encode(), qos=1, properties={"will_delay_interval": 600})
            client = self.client(name, will=will, **PERSISTENT)
            if name == "absent":
                client.cut()
                wait_until(lambda: self.broker.metric("godwit_shard_sessions_absent") == 1,
                           "the end of the connection")
        self.broker.stop()
        for watcher in watchers:
            wills = [one.payload for one in watcher.expect_closed() if one.kind == mqtt.PUBLISH]
            self.assertCountEqual(wills, [b"absent", b"present"])


if __name__ == "__main__":
    unittest.main()
