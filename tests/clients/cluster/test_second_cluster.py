"""The first three nodes lose their volumes together, while a further node has the cluster's data."""

import time
import unittest

from kit.members import Data, MembersTest, put_back, set_aside, status_of, with_settings
from kit.raw_client import RawClient


class EmptySeeds(MembersTest):
    def setUp(self):
        super().setUp()
        *self.seeds, self.further = nodes = self.make_nodes(count=4)
        self.start(*nodes)
        self.wait_until_even(*nodes)
        founded_by = time.time()
        self.data = Data(self, self.further)
        self.further.kill()
        self.disks = [set_aside(node) for node in self.seeds]
        self.wait(lambda: int(time.time()) > founded_by, "a later second than that of the founding")

    def expect_all_to_wait(self, reason, other, advice):
        for node in self.seeds:
            self.expect_wait(node, reason, other, advice)
            self.wait(lambda: node.metric("godwit_not_ready", reason) == 1, f"the readiness {reason}")
            self.assertFalse(node.is_ready())
        self.assertIn(advice, status_of(self.seeds[0]).stdout)

    def expect_data_with_former_disks(self):
        for node, disk in zip(self.seeds, self.disks):
            put_back(node, disk)
        self.start(*self.seeds)
        self.wait_until_whole(*self.seeds, self.further)
        self.data.check_all(self.seeds[0])

    def test_found_no_cluster_if_that_is_forbidden(self):
        for node in self.seeds:
            node.command = with_settings(node.command, {"cluster.may_found": "false"})
        self.start(*self.seeds)
        self.expect_all_to_wait("founding_forbidden", self.seeds[0], "cluster.may_found")
        self.further.start()
        self.expect_data_with_former_disks()

    def test_stop_serving_when_they_meet_the_older_cluster(self):
        self.start(*self.seeds)
        self.wait_until_whole(*self.seeds)
        with RawClient(self.seeds[0].ports.mqtt) as client:
            self.assertEqual(client.connect("early", keep_alive=0).reason, 0)
            self.further.start()
            client.expect_closed()
        self.expect_all_to_wait("older_cluster", self.further, "Delete nothing")
        self.expect_wait(self.further, "other_cluster", self.seeds[0], "Delete nothing")
        self.expect_data_with_former_disks()


if __name__ == "__main__":
    unittest.main()
