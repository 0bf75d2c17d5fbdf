"""In a memory cgroup the broker refuses or drops with a reason before the kernel kills it."""

import json
import subprocess
import unittest

from bench import growth
from kit.administration import WithClients
from kit.broker import BrokerTest, environment, program
from kit.members import MembersTest, events
from kit.seeds import noise
from memory_cgroup import MemoryCgroup

LIMIT = 512 << 20
PAYLOAD = noise(128 << 10)
TOO_MANY = LIMIT * 5 // 4 // len(PAYLOAD)  # So many payloads do not fit into the limit.
QUOTA_EXCEEDED = 0x97


class MemoryLimit(WithClients, BrokerTest):
    def setUp(self):
        self.cgroup = MemoryCgroup(self, LIMIT)

    def start(self, *flags):
        return self.make_broker(flags=["--allow-anonymous", *flags]).start(self.cgroup.wrapper)

    def fill(self, publisher, prefix, topics=TOO_MANY, retain=False):
        """Publishes until the broker refuses, and returns its reason."""
        reasons = (publisher.publish(f"{prefix}/{number % topics}", PAYLOAD, qos=1, retain=retain)
                   for number in range(TOO_MANY))
        return next((reason for reason in reasons if reason >= 0x80), None)

    def stall_readers(self, broker, count, qos, **settings):
        for number in range(count):
            self.connected(broker, f"stalled-{number}", f"stalled/{number}", qos=qos, keep_alive=0,
                           receive_buffer=4096, **settings)

    def test_the_log_and_config_show_say_what_was_found_and_chosen(self):
        broker = self.start()
        budget = int(broker.wait_for_event("resources", cgroup_memory_bytes=str(LIMIT))["memory_budget_bytes"])
        self.assertEqual(broker.events("memory_limit_too_low"), [])
        shown = json.loads(subprocess.check_output(
            [*self.cgroup.wrapper, program(), "config", "show", "--development", "--json"], env=environment()))
        self.assertEqual(shown["cgroup"]["memory_bytes"], LIMIT)
        self.assertIn({"name": "limits.memory_budget_bytes", "value": budget, "origin": "cgroup"}, shown["options"])
        self.assertTrue(broker.reload())
        broker.wait_for_event("reloaded", changed="0", need_restart="0")

    def test_a_budget_beyond_the_limit_stays_with_a_warning(self):
        broker = self.start("--set", "limits.memory_budget_bytes=1 GiB")
        broker.wait_for_event("memory_limit_too_low")
        self.assertEqual(broker.metric("godwit_memory_budget_bytes"), 1 << 30)

    def test_retained_messages_and_queues_fill_up_together(self):
        broker = self.start()
        publisher = self.connected(broker, "publisher")
        self.assertEqual(self.fill(publisher, "retained", retain=True), QUOTA_EXCEEDED)
        for number in range(128):
            self.absent(broker, f"absent-{number}", "absent")
        # Each shard gets a copy of this burst. Queues on disk need no budget, so nothing is refused.
        for _ in range(32):
            publisher.send_publish("absent", PAYLOAD[:32 << 10], qos=1)
        self.assertEqual({publisher.receive().reason for _ in range(32)}, {0})
        self.stall_readers(broker, 16, qos=1, properties={"receive_maximum": 1})
        self.assertEqual(self.fill(publisher, "stalled", 16), QUOTA_EXCEEDED)
        self.assertGreater(broker.metric("godwit_publish_refused_total"), 0)

    def test_queues_without_a_disk_are_refused(self):
        broker = self.start("--set", "storage.enabled=false")
        for number in range(16):
            self.absent(broker, f"absent-{number}", f"absent/{number}")
        self.assertEqual(self.fill(self.connected(broker, "publisher"), "absent", 16), QUOTA_EXCEEDED)
        broker.wait_for_event("memory_store_full")

    def test_full_write_buffers_drop(self):
        # A few large buffers keep small what the kernel holds for the sockets.
        broker = self.start("--set", "limits.write_buffer_max=256 MiB")
        publisher = self.connected(broker, "publisher")
        self.stall_readers(broker, 4, qos=0)
        for number in range(TOO_MANY):
            publisher.publish(f"stalled/{number % 4}", PAYLOAD)
        publisher.ping()
        self.assertGreater(broker.metric("godwit_messages_dropped_total", reason="memory_budget"), 0)

    def test_a_store_with_more_retained_messages_than_the_budget_still_serves(self):
        earlier = self.start_open_broker()
        publisher = self.connected(earlier, "publisher")
        for number in range(LIMIT // 5 // len(PAYLOAD)):
            self.assertLess(publisher.publish(f"retained/{number}", PAYLOAD, qos=1, retain=True), 0x80)
        publisher.disconnect()
        earlier.stop()
        broker = self.start("--directory", str(earlier.folder / "godwit-data"), "--set", "storage.ballast_bytes=0")
        broker.wait_for_event("memory_budget_raised")
        self.assertEqual(self.connected(broker, "reader", "retained/7").receive_message().payload, PAYLOAD)


class OfAMember(MembersTest):
    def test_it_raises_its_budget_for_the_retained_messages_that_it_has(self):
        cgroup, count, size = MemoryCgroup(self, 384 << 20), 2_400, 20 << 10
        node = self.start_nodes()[0]
        growth.publish(node, ((f"many/{number}", bytes(size)) for number in range(count)), retain=True)
        self.wait(lambda: node.metric("godwit_retained_bytes") >= count * size, "its replicas to have them")
        self.stop(node)
        node.command = [*cgroup.wrapper, *node.command]
        self.start(node)
        self.wait_until_ready(node)
        [raised] = events(node, "memory_budget_raised")
        self.assertGreater(int(raised["memory_budget_bytes"]), count * size)


if __name__ == "__main__":
    unittest.main()
