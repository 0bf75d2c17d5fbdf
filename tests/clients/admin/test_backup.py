"""`godwit backup` and `godwit restore` bring all data into a node alone or a cluster of any size."""

import collections
import resource
import shutil
import struct
import subprocess
import unittest

from backups import LONG_QUEUES, BackupTest
from kit import mqtt_packets as mqtt
from kit.broker import TOP, program, run
from kit.members import KEPT, Data, events, lose_disk
from kit.raw_client import RawClient

GOLDEN = TOP / "tests" / "data" / "backups"
YEAR_MS = 365 * 86_400_000


def shift_clock(folder, milliseconds):
    """Rewrites the file of broker/node/store/node_time.h, whose checksum is the CRC-32C of name and times."""
    node_time, wall = struct.unpack_from(">QQ", (folder / "clock").read_bytes())
    times, crc = struct.pack(">QQ", node_time + milliseconds, wall), 0xFFFFFFFF
    for byte in b"clock" + times:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
    (folder / "clock").write_bytes(times + struct.pack(">I", crc ^ 0xFFFFFFFF))


class OfACluster(BackupTest):
    def test_has_sessions_wills_groups_users_and_rules_for_one_node_or_five(self):
        passwords, rules = self.folder / "users", self.folder / "acl"
        self.expect(run("passwd", "--scram", "--stdin", str(passwords), "meter", input_text="secret"), 0)
        rules.write_text("allow everyone any #\n")
        first, second, _ = nodes = self.start_nodes({"access.password_file": passwords, "access.rules_file": rules})
        data = Data(self, first)
        with RawClient(first.ports.mqtt) as member, RawClient(first.ports.mqtt) as dying:
            member.connect("member", **KEPT)
            member.subscribe("$share/group/jobs", "gone", qos=1)
            member.disconnect()
            dying.connect("dying", will=mqtt.Will("gone", b"will", qos=1))
            self.assertEqual(dying.publish("jobs", b"job", qos=1), 0)
            self.expect(self.back_up(second), 0, "is whole")
        self.assertEqual(self.file.stat().st_mode & 0o777, 0o600)
        self.assertEqual(second.metric("godwit_backups_total", "made"), 1)
        self.assertGreater(second.metric("godwit_backup_last_made_timestamp_seconds"), 0)
        for node in nodes:
            lose_disk(node)

        for count in (1, 5):
            with self.subTest(count):
                access = self.new_folder()
                nodes = self.restored(count, "--access-files", str(access))
                self.assertEqual((access / "passwords").read_bytes(), passwords.read_bytes())
                self.assertEqual((access / "rules").read_bytes(), rules.read_bytes())
                data.check_all(nodes[-1])
                with RawClient(nodes[-1].ports.mqtt) as member:
                    self.assertTrue(member.connect("member", **KEPT).session_present)
                    self.assertEqual({member.receive_message().payload for _ in range(2)}, {b"job", b"will"})

    def test_has_each_acknowledged_message_once_although_publishers_go_on(self):
        """A message at QoS 2 passes from its publisher's shard to those of its readers."""
        nodes = self.start_nodes(LONG_QUEUES)
        with self.flows(nodes[:2]) as acknowledged:
            owed = list(acknowledged)
            self.expect(self.back_up(nodes[2]), 0)
        self.stop(*nodes)
        self.check_flows(self.restored(1)[0], owed)

    def test_keeps_the_queue_of_a_group_whose_only_connected_member_is_clean(self):
        nodes = self.start_nodes()
        groups = [f"$share/group-{number}/jobs" for number in range(8)]
        with RawClient(nodes[0].ports.mqtt) as absent:
            absent.connect("absent", **KEPT)
            absent.subscribe(*groups, qos=1)
            absent.disconnect()
        with RawClient(nodes[0].ports.mqtt) as stuck, RawClient(nodes[0].ports.mqtt) as publisher:
            stuck.connect("stuck", properties={"receive_maximum": 1})
            stuck.subscribe(*groups, qos=1)
            publisher.connect("publisher")
            for number in range(50):
                self.assertEqual(publisher.publish("jobs", b"%d" % number, qos=1), 0)
            self.expect(self.back_up(nodes[1]), 0)
        with RawClient(self.restored(3)[0].ports.mqtt) as absent:
            absent.connect("absent", **KEPT)
            got = collections.Counter(absent.receive_message().payload for _ in range(50 * len(groups)))
            self.assertEqual(set(got.values()), {len(groups)})

    def test_without_a_majority_needs_a_stopped_node_and_an_accepted_loss(self):
        first, second, third = self.start_nodes()
        data = Data(self, first)
        self.expect(self.back_up(first), 0)  # The first node has everything afterwards.
        self.file.write_text("earlier")
        lose_disk(second)
        lose_disk(third)
        self.expect(self.back_up(first), 1, "no majority")
        self.assertEqual(first.metric("godwit_backups_total", "failed"), 1)
        self.expect(self.back_up(first, "--stopped", "--accept-loss"), 1, "LOCK")
        first.kill()
        self.expect(self.back_up(first, "--stopped"), 1, "--accept-loss")
        self.assertEqual([one.read_text() for one in self.folder.iterdir()], ["earlier"])
        self.expect(self.back_up(first, "--stopped", "--accept-loss"), 0)
        data.check_all(self.restored(3)[2])

    def test_does_not_enter_a_cluster_that_has_data(self):
        first, _, third = self.start_nodes()
        self.expect(self.back_up(first), 0)
        later = Data(self, first, "later")
        third.kill()
        self.expect(run("restore", str(self.file), "--directory", str(third.folder)), 2, "a store already")
        shutil.rmtree(third.folder)
        self.expect(run("restore", str(self.file), "--directory", str(third.folder)), 0)
        third.start()
        self.expect_wait(first, "has_data", third, "empty directory")
        self.expect_no_member(third)
        later.check(first)


class OfANodeAlone(BackupTest):
    def test_goes_through_pipes_into_a_cluster(self):
        node = self.start_alone()
        data = Data(self, node)
        words = [program(), "backup", "-", "--directory", node.folder]
        self.file.write_bytes(subprocess.run(words, capture_output=True, check=True).stdout)
        subprocess.run([program(), "restore", "-", "--directory", self.folder / "piped"],
                       input=self.file.read_bytes(), capture_output=True, check=True)
        data.check_all(self.restored(3)[1])

    def test_lets_a_client_reuse_a_packet_id_that_it_has_released_since(self):
        node = self.start_alone()
        with RawClient(node.ports.mqtt) as client:
            client.connect("client", **KEPT)
            client.subscribe("kept", qos=1)
            client.send_publish("kept", b"before", qos=2, number=7)
            client.expect_past_messages(mqtt.PUBREC)
            self.expect(self.back_up(node), 0)
        with RawClient(self.restored(1)[0].ports.mqtt) as client:
            client.connect("client", **KEPT)
            self.assertEqual(client.receive_message().payload, b"before")
            client.send_publish("kept", b"after", qos=2, number=7)
            client.expect_past_messages(mqtt.PUBREC)
            self.assertEqual(client.receive_message().payload, b"after")

    def test_has_a_message_that_is_too_large_for_a_cluster(self):
        node = self.start_alone({"limits.maximum_packet_size": "64 MiB"})
        with RawClient(node.ports.mqtt) as publisher:
            publisher.connect("publisher")
            self.assertEqual(publisher.publish("large", bytes(49 << 20), 1, retain=True), 0)
        self.expect(self.back_up(node), 0)
        self.assertGreater(self.file.stat().st_size, 49 << 20)
        self.expect(run("restore", str(self.file), "--directory", str(self.folder / "target")), 0)

    def test_keeps_the_clock_of_a_store_whose_machine_had_a_wrong_date(self):
        """Deadlines are in the time of that clock."""
        node = self.start_alone()
        self.stop(node)
        shift_clock(node.folder, YEAR_MS)
        node.start()
        self.wait_until_ready(node)
        self.expect(self.back_up(node), 0)
        self.expect(run("restore", str(self.file), "--directory", str(self.folder / "target")), 0)
        node_time, wall = struct.unpack_from(">QQ", (self.folder / "target" / "clock").read_bytes())
        self.assertAlmostEqual(node_time - wall, YEAR_MS, delta=60_000)

    def test_that_is_stopped_needs_an_accepted_loss_only_if_it_is_damaged(self):
        node = self.start_alone()
        data = Data(self, node)
        node.kill()
        self.expect(self.back_up(node), 1, "running node")
        self.expect(self.back_up(node, "--stopped"), 0)
        (node.folder / "markers").unlink()
        self.expect(self.back_up(node, "--stopped"), 1, "the store is damaged")
        self.expect(self.back_up(node, "--stopped", "--accept-loss"), 0, "Shard 3:")
        data.check_all(self.restored(1)[0])

    def test_on_a_full_disk_fails_and_leaves_the_earlier_one(self):
        node = self.start_alone()
        Data(self, node)
        self.file.write_text("earlier")
        words = [program(), "backup", "-", "--directory", node.folder]
        with open("/dev/full", "wb") as full:
            self.expect(subprocess.run(words, stdout=full, stderr=subprocess.PIPE, text=True, check=False),
                        1, "No space left")
        words[2] = self.file
        self.expect(subprocess.run(words, capture_output=True, text=True, check=False,
                                   preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (100, 100))),
                    1, "cannot write")
        self.assertEqual([one.read_text() for one in self.folder.iterdir()], ["earlier"])
        self.assertEqual(len(events(node, "backup_failed")), 2)
        self.expect(self.back_up(node, file=self.folder), 2, "no regular file")
        self.expect(self.back_up(node), 0)

    def test_that_is_not_fetched_gives_way_to_the_next(self):
        node = self.start_alone()
        with RawClient(node.ports.mqtt) as publisher:
            publisher.connect("publisher")
            for number in range(24):
                self.assertEqual(publisher.publish(f"large/{number}", bytes(500_000 + number), 1, retain=True), 0)
        words = [program(), "backup", "-", "--directory", node.folder]
        with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as stuck:
            self.wait_for_event(node, "backup_started")
            self.wait(lambda: self.back_up(node).returncode == 0, "the next backup")
            self.assertIn(b"not fetched in time", stuck.communicate()[1])
        self.assertEqual(stuck.returncode, 1)
        self.assertGreater(self.file.stat().st_size, 12_000_000)

    def test_that_is_damaged_restores_nothing(self):
        node = self.start_alone()
        Data(self, node)
        self.expect(self.back_up(node), 0)
        whole, target = self.file.read_bytes(), self.folder / "target"
        middle = len(whole) // 2
        for content, words in ((b"", "empty"), (b"\x1f\x8b\x08", "unpack"), (b"godwit backup 4\n", "later version"),
                               (whole[:middle], "cut off"), (whole[:-9], "cut off"), (whole + whole[-9:], "damaged"),
                               (whole[:middle] + bytes(64) + whole[middle + 64:], "damaged")):
            with self.subTest(words):
                self.file.write_bytes(content)
                self.expect(run("restore", str(self.file), "--directory", str(target)), 1, words)
                self.assertFalse((target / "FORMAT").exists())
        self.file.write_bytes(whole)
        self.expect(run("restore", str(self.file), "--directory", str(target)), 0)


class OfAnEarlierVersion(BackupTest):
    def test_is_restored(self):
        """Each file is the backup of three nodes with `Data`, whose sessions never expire."""
        files = list(GOLDEN.glob("*.backup"))
        self.assertTrue(files)
        for file in files:
            with self.subTest(file.name):
                Data(self, None).check_all(self.restored(1, file=file)[0])
                Data(self, None).check_all(self.restored(1, "--shards", "8", file=file, settings={"storage.shards": 8})[0])

    def test_gets_only_a_multiple_of_its_shards(self):
        target = self.folder / "target"
        for count, words in (("2", "multiple of 4"), ("6", "multiple of 4"), ("0", "1000"), ("1004", "1000")):
            self.expect(run("restore", str(GOLDEN / "format-1.backup"), "--directory", str(target), "--shards", count), 2, words)
            self.assertFalse(target.exists())


if __name__ == "__main__":
    unittest.main()
