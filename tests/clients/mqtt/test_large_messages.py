"""Large packets fit into a queue, and a cluster refuses those that it cannot replicate."""

import unittest

from kit.broker import run, table
from kit.broker_cluster import BrokerCluster
from kit.raw_client import RawClient

QUOTA_EXCEEDED = 0x97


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

    def test_a_cluster_warns_of_its_limit_and_refuses_beyond_it(self):
        cluster = BrokerCluster(table("limits", maximum_packet_size="40 MiB")).start()
        self.addCleanup(lambda: self.assertEqual(cluster.stop(), []))
        self.assertIn("event=cluster_message_limit", cluster.nodes[0].log.read_text())
        with RawClient(cluster.ports["tcp"][0]) as client:
            self.assertEqual(client.connect().reason, 0)
            self.assertEqual(client.publish("t", bytes(33 << 20), qos=1), QUOTA_EXCEEDED)


if __name__ == "__main__":
    unittest.main()
