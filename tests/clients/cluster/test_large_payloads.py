"""A node stores a large payload once, however many sessions wait for it, and only as long as they do."""

import base64
import pathlib
import unittest

from clients.cluster.large_payloads import MIB, PIECE_BYTES, PayloadTest, directory_bytes
from kit.broker import run
from kit.members import alone, lose_disk
from kit.seeds import noise

MANY_SHARDS = {"storage.shards": 64}
DEVICES = [f"device-{number}" for number in range(48)]
WRITTEN_BYTES_MAX = 16 * MIB
SHOWN_BYTES = 100
POLYNOMIAL = 0x82F63B78


def written_by(node):
    """A tmpfs counts only in `wchar`."""
    lines = pathlib.Path(f"/proc/{node.process.pid}/io").read_text().splitlines()
    counts = dict(line.split(": ") for line in lines)
    return max(int(counts["write_bytes"]), int(counts["wchar"]))


def crc32c(data):
    table = range(256)
    for _ in range(8):
        table = [one >> 1 ^ POLYNOMIAL * (one & 1) for one in table]
    crc = 0xFFFFFFFF
    for byte in data:
        crc = crc >> 8 ^ table[crc & 0xFF ^ byte]
    return crc ^ 0xFFFFFFFF


def twin_of(payload, at):
    """Changes five bytes from `at` on by the polynomial, which leaves the CRC-32C as it is."""
    changed = int.from_bytes(payload, "little") ^ (POLYNOMIAL << 1 | 1) << 8 * at
    return changed.to_bytes(len(payload), "little")


class StoredOnce(PayloadTest):
    def test_in_a_cluster_through_a_kill_until_the_last_acknowledgement(self):
        self.follow_firmware(self.make_steered(**MANY_SHARDS))

    def test_in_a_node_alone_through_a_kill_until_the_last_acknowledgement(self):
        node = self.make_steered(**MANY_SHARDS)[0]
        node.command = alone(node.command)
        self.follow_firmware([node])

    def follow_firmware(self, nodes):
        self.start(*nodes)
        self.wait_until_ready(*nodes)
        payloads = self.broadcast(nodes)
        self.expect_shown(nodes[-1], payloads)
        for node in nodes:
            node.kill()
        self.start(*nodes)
        self.wait_until_ready(*nodes)
        self.expect_stored(nodes, payloads)
        self.expect_retained(nodes[-1], "firmware", payloads[-1])
        for number, device in enumerate(DEVICES[1:]):
            self.expect_queue(nodes[number % len(nodes)], device, payloads)

        # This payload's use ends later than that of the others would, so it shows that they stay.
        passing = noise(MIB, len(payloads))
        self.publish(nodes[0], "passing", passing, retain=True)
        self.expect_stored(nodes, [*payloads, passing])
        self.publish(nodes[0], "passing", b"", retain=True)
        self.expect_stored(nodes, payloads)
        self.assertGreater(min(map(directory_bytes, nodes)), len(payloads) * MIB)
        self.expect_queue(nodes[-1], DEVICES[0], payloads)
        self.publish(nodes[0], "firmware", b"", retain=True)
        self.expect_stored(nodes, [])
        self.expect_directories_below(nodes, MIB)

    def broadcast(self, nodes):
        """Returns the payloads that all devices have in their queues. The last one is retained."""
        for device in DEVICES:
            self.absent(nodes[0], device, "firmware", qos=2)
        payloads = []
        for number, (qos, retain) in enumerate([(1, False), (2, False), (1, True)]):
            before = {node: written_by(node) for node in nodes}
            payloads.append(noise(MIB, number))
            self.publish(nodes[number % len(nodes)], "firmware", payloads[-1], qos=qos, retain=retain)
            admin = self.admin_at(nodes[0])
            self.wait(lambda: admin.column("messages", "/queues", limit=100) == [len(payloads)] * len(DEVICES),
                      "the message in all queues")
            for node in nodes:
                self.wait(lambda: written_by(node) - before[node] >= MIB // 2, "the payload on disk")
                self.assertLessEqual(written_by(node) - before[node], WRITTEN_BYTES_MAX)
            self.expect_stored(nodes, payloads)
        return payloads

    def expect_shown(self, node, payloads):
        admin = self.admin_at(node)
        queue = admin.get("/sessions/{client_id}/queue", client_id=DEVICES[0], payload_bytes=SHOWN_BYTES)
        shown = [one["message"] for one in queue["items"]]
        shown.append(admin.get("/retained/message", topic="firmware", payload_bytes=SHOWN_BYTES))
        self.assertEqual(
            [(one["payload_bytes"], one["truncated"], base64.b64decode(one["payload_base64"])) for one in shown],
            [(len(one), True, one[:SHOWN_BYTES]) for one in [*payloads, payloads[-1]]])


class Copies(PayloadTest):
    READERS = DEVICES[:12]

    def fill(self, node):
        """Queues payloads that share size and checksum, and others at the bounds of a piece."""
        original = noise(PIECE_BYTES + 100)
        twins = [original, *(twin_of(original, at) for at in (len(original) - 5, 0, PIECE_BYTES - 2))]
        self.assertEqual(crc32c(b"123456789"), 0xE3069283)
        self.assertEqual((len(set(twins)), len(set(map(crc32c, twins)))), (len(twins), 1))
        self.queued = [*twins, *(noise(size, size) for size in (32 << 10, PIECE_BYTES, PIECE_BYTES + 1, MIB))]
        self.retained = noise(MIB, 1)
        self.payloads = [*self.queued, self.retained]
        for reader in self.READERS:
            self.absent(node, reader, "queued")
        self.publish(node, "queued", *self.queued)
        self.publish(node, "retained", self.retained, retain=True)

    def check(self, nodes):
        self.expect_stored(nodes, self.payloads)
        for number, reader in enumerate(self.READERS):
            self.expect_queue(nodes[number % len(nodes)], reader, self.queued)
        self.expect_retained(nodes[-1], "retained", self.retained)

    def test_outlive_all_disks_that_they_were_written_to(self):
        nodes = self.start_nodes()
        self.fill(nodes[0])
        for node in nodes:
            lose_disk(node)
            node.start()
            self.wait_until_whole(*nodes)
        self.check(nodes)

    def test_are_in_a_backup_once_and_come_back_from_it(self):
        nodes, place = self.start_nodes(), self.new_folder()
        self.fill(nodes[0])
        file = place / "backup"
        done = run("backup", str(file), "--directory", str(nodes[1].folder))
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertTrue(file.read_bytes().startswith(b"godwit backup 3\n"))
        self.assertAlmostEqual(file.stat().st_size, sum(map(len, self.payloads)), delta=PIECE_BYTES // 2)
        for node in nodes:
            lose_disk(node)

        done = run("restore", str(file), "--directory", str(place / "node-1"))
        self.assertEqual(done.returncode, 0, done.stderr)
        identity = dict(line.split() for line in (place / "node-1" / "FORMAT").read_text().splitlines())
        (place / "cluster-id").write_text(identity["cluster"])
        self.check(self.start_nodes(folder=place))


if __name__ == "__main__":
    unittest.main()
