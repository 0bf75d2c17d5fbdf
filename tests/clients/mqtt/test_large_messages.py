"""Large packets fit into a queue, and only a cluster below feature level 3 refuses the largest."""

import unittest

from kit.administration import WithClients
from kit.broker import program, run
from kit.members import KEPT, MembersTest, events, steer
from kit.released import SECOND_RELEASE, release_in
from kit.seeds import noise

QUOTA_EXCEEDED = 0x97
LARGE_PACKETS = {"limits.maximum_packet_size": "40 MiB"}
LARGE_BYTES = 33 << 20


class LargeMessagesTest(unittest.TestCase):
    def queue_bytes_max(self, *settings):
        flags = [word for setting in settings for word in ("--set", f"limits.{setting}")]
        done = run("config", "show", "--allow-anonymous", *flags)
        self.assertEqual(done.returncode, 0, done.stderr)
        return next(line for line in done.stdout.splitlines() if "queue_bytes_max =" in line)

    def test_a_queue_holds_the_largest_packet_unless_its_size_is_set(self):
        self.assertIn('"64 MiB"', self.queue_bytes_max("maximum_packet_size=20MiB"))
        self.assertIn('"101 MiB"', self.queue_bytes_max("maximum_packet_size=100MiB"))
        self.assertIn('"64 MiB"',
                      self.queue_bytes_max("maximum_packet_size=100MiB", "queue_bytes_max=64MiB"))


class InACluster(WithClients, MembersTest):
    def test_a_new_one_delivers_what_a_node_alone_does(self):
        first, second, third = self.start_nodes(LARGE_PACKETS)
        payload = noise(LARGE_BYTES)
        self.absent(second, "reader", "t")
        self.assertEqual(self.connected(first, "publisher").publish("t", payload, qos=1), 0)
        self.assertTrue(self.connected(third, "reader", **KEPT).receive_message().payload == payload)
        self.assertEqual(events(first, "cluster_message_limit"), [])

    def test_one_below_level_3_warns_of_its_limit_and_refuses_beyond_it(self):
        first, *_ = nodes = self.make_nodes(LARGE_PACKETS)
        release = release_in(SECOND_RELEASE, self.new_folder())
        for node in nodes:
            node.command[0] = str(release)
        self.start(*nodes)
        self.wait_until_whole(*nodes)
        self.stop(*nodes)
        for node in nodes:
            node.log.unlink()  # The release has warned too.
            node.command[0] = program()
        self.start(*nodes)
        self.wait_until_even(*nodes)
        self.assertIn("raise-level", self.wait_for_event(first, "cluster_message_limit")["detail"])
        publisher, payload = self.connected(first, "publisher"), noise(LARGE_BYTES)
        self.assertEqual(publisher.publish("t", payload, qos=1), QUOTA_EXCEEDED)

        self.wait(lambda: steer(first, "raise-level").returncode == 0, "the rise")
        self.wait(lambda: publisher.publish("t", payload, qos=1) == 0, "the end of the limit")


if __name__ == "__main__":
    unittest.main()
