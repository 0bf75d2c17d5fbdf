"""The tests of backups share these commands, and a load whose messages they read back."""

import concurrent.futures
import contextlib
import threading

from kit import mqtt_packets as mqtt
from kit.broker import run
from kit.members import KEPT, MembersTest, alone
from kit.raw_client import RawClient

PUBLISHERS = 4
READERS = 8
LONG_QUEUES = {"limits.queue_messages_max": 1_000_000}


class BackupTest(MembersTest):
    def setUp(self):
        super().setUp()
        self.folder = self.new_folder()
        self.file = self.folder / "backup"

    def back_up(self, node, *flags, file=None):
        return run("backup", str(file or self.file), "--directory", str(node.folder), *flags)

    def expect(self, done, exit_code, words=""):
        self.assertEqual(done.returncode, exit_code, done.stderr)
        self.assertIn(words, done.stderr)

    def restored(self, count, *flags, file=None, settings=None):
        """Returns so many running nodes with the data of the backup."""
        place = self.new_folder()
        self.expect(run("restore", str(file or self.file), "--directory", str(place / "node-1"), *flags), 0)
        lines = (place / "node-1" / "FORMAT").read_text().splitlines()
        (place / "cluster-id").write_text(next(line.split()[1] for line in lines if line.startswith("cluster ")))
        nodes = self.make_nodes(settings, folder=place, count=max(count, 3))[:count]
        if count == 1:
            nodes[0].command = alone(nodes[0].command)
        self.start(*nodes)
        self.wait_until_ready(*nodes)
        return nodes

    def start_alone(self, settings=None):
        node = self.make_nodes(settings)[0]
        node.command = alone(node.command)
        node.start()
        self.wait_until_ready(node)
        return node

    @contextlib.contextmanager
    def flows(self, nodes):
        """Publishes at QoS 2 to absent readers, and yields the growing numbers of acknowledged messages."""
        for number in range(READERS):
            with RawClient(nodes[0].ports.mqtt) as reader:
                reader.connect(f"reader-{number}", **KEPT)
                reader.subscribe("flow/#", qos=2)
                reader.disconnect()
        acknowledged, is_over = [0] * PUBLISHERS, threading.Event()

        def publish(number):
            with RawClient(nodes[number % len(nodes)].ports.mqtt) as publisher:
                publisher.connect(f"publisher-{number}", **KEPT)
                while not is_over.is_set():
                    self.assertEqual(publisher.publish(f"flow/{number}", b"%d" % acknowledged[number], 2), 0)
                    acknowledged[number] += 1

        with concurrent.futures.ThreadPoolExecutor(PUBLISHERS) as pool:
            publishers = [pool.submit(publish, number) for number in range(PUBLISHERS)]
            try:
                self.wait(lambda: min(acknowledged) > 10, "messages")
                yield acknowledged
            finally:
                is_over.set()
            for one in publishers:
                one.result()

    def check_flows(self, node, owed):
        """Each reader gets the same messages of a flow, once and in order, and at least those that are owed."""
        for number in range(PUBLISHERS):
            with RawClient(node.ports.mqtt) as publisher:
                publisher.connect(f"publisher-{number}")
                self.assertEqual(publisher.publish(f"flow/{number}", b"last", 2), 0)
        self.assertEqual(len({self._read_flows(node, f"reader-{number}", owed) for number in range(READERS)}), 1)

    def _read_flows(self, node, client_id, owed):
        counts, open_flows = [0] * PUBLISHERS, PUBLISHERS
        with RawClient(node.ports.mqtt) as reader:
            reader.connect(client_id, **KEPT)
            while open_flows:
                packet = reader.receive()
                reader.acknowledge(mqtt.PUBREC if packet.kind == mqtt.PUBLISH else mqtt.PUBCOMP, packet.packet_id)
                if packet.kind != mqtt.PUBLISH:
                    continue
                flow = int(packet.topic.removeprefix("flow/"))
                if packet.payload == b"last":
                    self.assertGreaterEqual(counts[flow], owed[flow])
                    open_flows -= 1
                else:
                    self.assertEqual(int(packet.payload), counts[flow])
                    counts[flow] += 1
        return tuple(counts)
