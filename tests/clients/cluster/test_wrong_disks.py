"""A process with a member's name and without that member's disk changes nothing in the cluster."""

import shutil
import unittest

from kit.members import Data, MembersTest, address_of, copy_folder, events, ids_seen_by, put_back, set_aside


class WrongDisks(MembersTest):
    def setUp(self):
        super().setUp()
        self.nodes = self.start_nodes()
        self.data = Data(self, self.nodes[0])

    def expect_unharmed(self, ids=(1, 2, 3)):
        self.wait_until_whole(*self.nodes)
        for node in self.nodes:
            self.wait(lambda: ids_seen_by(node) == list(ids), f"the ids {ids}")
        self.data.check(self.nodes[2])

    def disk_of_another_cluster(self, folder):
        others = self.start_nodes(folder=folder)
        for node in others:
            node.kill()
        return others[2].folder

    def test_the_disk_of_another_cluster(self):
        third = self.nodes[2]
        foreign, own = self.disk_of_another_cluster(self.new_folder()), set_aside(third)
        put_back(third, foreign)
        self.expect_no_start(third, "this store is of the cluster", "a wrong volume is mounted")
        put_back(third, own)
        third.start()
        self.expect_unharmed()

    def test_the_disk_of_another_cluster_with_the_same_id(self):
        first, _, third = self.nodes
        folder = self.new_folder()
        shutil.copy(first.folder.parent / "cluster-id", folder)
        foreign, own = self.disk_of_another_cluster(folder), set_aside(third)
        put_back(third, foreign)
        third.start()
        self.expect_wait(first, "other_cluster", third, "the wrong volume with its own")
        self.assertFalse(third.is_ready())
        put_back(third, own)
        third.start()
        self.expect_unharmed()

    def test_a_disk_that_was_copied_from_another_node(self):
        _, second, third = self.nodes
        second.kill()
        copy = copy_folder(second, second.folder.with_suffix(".copy"))
        second.start()
        put_back(third, copy)
        self.expect_no_start(third, f"this is the directory of {address_of(second)}", "starts with an empty one")
        shutil.rmtree(third.folder)
        third.start()
        self.expect_unharmed((1, 2, 4))

    def test_the_old_disk_of_a_node_that_was_replaced(self):
        third = self.nodes[2]
        old = set_aside(third)
        third.start()
        self.wait_until_whole(*self.nodes)
        new = set_aside(third)
        put_back(third, old)
        self.expect_no_start(third, "store_is_replaced", "or with a new, empty directory")
        # The store remembers it, so that the next start needs no other node to tell.
        self.expect_no_start(third, "the cluster has removed the node of this directory, or has replaced it")
        self.assertEqual(len(events(third, "store_is_replaced")), 1)
        put_back(third, new)
        third.start()
        self.expect_unharmed((1, 2, 4))

    def test_a_second_process_with_an_empty_directory(self):
        twin = self.make_twin(self.nodes[2])
        self.expect_twin_refused(twin)
        self.expect_no_member(twin)
        self.expect_unharmed()

    def test_a_second_process_with_a_copy_of_the_directory(self):
        third = self.nodes[2]
        twin = self.make_twin(third)
        third.kill()
        copy_folder(third, twin.folder)
        third.start()
        self.wait_until_whole(*self.nodes)
        self.wait(lambda: all(node.view()["nodes"][2]["reaches"] == [1, 2] for node in self.nodes),
                  "the third node to reach both others")
        self.expect_twin_refused(twin)
        self.assertFalse(twin.is_ready())
        self.expect_unharmed()

    def expect_twin_refused(self, twin):
        twin.start()
        for node in self.nodes[:2]:
            self.expect_refusal(node, "node_twice", "stop one of them")
        self.wait(lambda: any("stop one of them" in one["detail"]
                              for one in events(twin, "peer_unreachable")), "advice in the twin's log")


if __name__ == "__main__":
    unittest.main()
