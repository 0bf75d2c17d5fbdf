"""Retained payloads leave the memory, and come back from the disk of any replica."""

import pathlib
import unittest

from bench import growth
from clients.cluster.large_payloads import PayloadTest, digests, stored_by
from faults.failing_calls import Orders
from kit.broker import program
from kit.members import alone
from kit.seeds import noise

CACHE_BYTES = 16 << 10
SMALL_CACHE = {"limits.retained_cache_bytes": CACHE_BYTES}
VALUES = {f"state/{number}": b"%04d" % number * 250 for number in range(300)} | {
    "state/small": b"on", "state/large": noise(300 << 10, 1)}


class RetainedTest(PayloadTest):
    def write(self, node):
        publisher = self.admitted(node, "")
        for topic, payload in VALUES.items():
            self.assertEqual(publisher.publish(topic, payload, 1, True, {"content_type": topic}), 0)

    def expect_values(self, node, qos=1):
        reader = self.admitted(node, "")
        reader.subscribe("state/#", qos=qos)
        got = [reader.receive_message() for _ in VALUES]
        self.assertEqual(sorted((one.topic, one.properties["content_type"], *digests([one.payload])) for one in got),
                         sorted((topic, topic, *digests([payload])) for topic, payload in VALUES.items()))
        reader.expect_silence()
        self.assertGreater(node.metric("godwit_retained_bytes"), sum(map(len, VALUES.values())))
        self.assertLess(node.metric("godwit_retained_memory_bytes"), CACHE_BYTES + 100 * len(VALUES))


class OnDisk(RetainedTest):
    def test_a_node_alone_reads_them_back_for_clients_and_operators_also_after_a_kill(self):
        for threads in (1, 3):
            with self.subTest(threads=threads):
                node = self.make_steered(io_threads=threads, **SMALL_CACHE)[0]
                node.command = alone(node.command)
                self.start(node)
                self.wait_until_ready(node)
                self.write(node)
                self.expect_values(node, qos=0)
                node.kill()
                self.start(node)
                self.wait_until_ready(node)
                self.expect_values(node)
                self.expect_retained(node, "state/7", VALUES["state/7"])
                admin = self.admin_at(node)
                self.assertEqual(admin.get("/retained/message", topic="state/8", payload_bytes=8)["payload"], "00080008")
                for shown in (0, 4):
                    listed = admin.items("/retained", filter="state/+", payload_bytes=shown)
                    self.assertEqual({one["topic"]: one["payload_bytes"] for one in listed},
                                     {topic: len(payload) for topic, payload in VALUES.items()})
                self.assertIn("0299", [one["payload"] for one in listed])

    def test_a_start_reads_more_of_them_than_one_turn_of_each_shard(self):
        values = {f"many/{number}": b"%040d" % number for number in range(5_000)}
        node = self.make_steered(io_threads=2, **SMALL_CACHE)[0]
        node.command = alone(node.command)
        self.start(node)
        self.wait_until_ready(node)
        growth.publish(node, values.items(), retain=True)
        self.stop(node)
        self.start(node)
        self.wait_until_ready(node)
        reader = self.admitted(node, "")
        reader.subscribe("many/#")
        self.assertEqual({one.topic: one.payload for one in (reader.receive_message() for _ in values)}, values)
        reader.expect_silence()

    def test_other_clients_are_served_while_the_disk_answers_no_read(self):
        orders, count = Orders(), 200
        node = self.make_nodes(SMALL_CACHE | {"storage.memory_bytes": "8 MiB"})[0]
        node.command = [*orders.obeyed_by(pathlib.Path(program()).parent), *alone(node.command)]
        self.start(node)
        self.wait_until_ready(node)
        writer = self.admitted(node, "")
        for number in range(count):  # They exceed the store's own cache, and each second one lies in pieces.
            self.assertEqual(writer.publish(f"state/{number}", noise((20, 200)[number % 2] << 10, number), 1, True), 0)
        # A flush reads the file that it has written, and writes stop if flushes lag. A restart leaves none due.
        self.stop(node)
        self.start(node)
        self.wait_until_ready(node)
        other = self.admitted(node, "")
        other.subscribe("live", qos=1)
        orders.strike(1, "pause", "read", pause_seconds=3600)
        self.admitted(node, "").subscribe("state/#")
        tasks = pathlib.Path(f"/proc/{node.process.pid}/task")
        self.wait(lambda: any((one / "comm").read_text() == "row-reader\n" and "nanosleep" in (one / "wchan").read_text()
                              for one in tasks.iterdir()), "a read to hang")
        self.assertEqual(self.admitted(node, "").publish("live", b"still served", 1, True), 0)
        self.assertEqual(other.receive_message().payload, b"still served")
        self.assertLess(node.metric("godwit_retained_disk_reads_total"), count)
        node.kill()

    def test_an_edge_node_and_nodes_without_the_shard_ask_a_replica_also_when_one_is_dead(self):
        nodes = self.start_spread(5, SMALL_CACHE)
        self.write(nodes[0])
        edge, = self.start_edges(nodes[0], 1)
        self.expect_values(nodes[4])
        nodes[1].kill()
        self.expect_values(edge)


class LargePayloads(RetainedTest):
    def test_go_only_to_the_replicas_of_their_shard(self):
        nodes = self.start_spread(5)
        self.absent(nodes[0], "device", "firmware")
        payloads = [noise(size, size) for size in (40 << 10, 1 << 20)]
        self.publish(nodes[0], "firmware", *payloads)
        self.wait(lambda: sum(stored_by(node)[0] == 2 for node in nodes) >= 3, "three copies")
        # Only the publisher's node may have one without a replica.
        self.assertLessEqual(sum(stored_by(node)[0] > 0 for node in nodes[1:]), 3)
        self.expect_queue(min(nodes, key=stored_by), "device", payloads)


if __name__ == "__main__":
    unittest.main()
