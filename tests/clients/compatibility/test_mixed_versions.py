"""Nodes of the first release run beside nodes of this version, which admit nobody meanwhile."""

import unittest

from kit.broker import program, run
from kit.members import Data, MembersTest, address_of, ids_seen_by, lose_disk, set_aside, status_of
from kit.released import first_release_in


class MixedVersions(MembersTest):
    def setUp(self):
        super().setUp()
        self.old, self.new = str(first_release_in(self.new_folder())), program()
        self.nodes = self.make_nodes()

    def start_with(self, *programs):
        for node, its in zip(self.nodes, programs, strict=True):
            node.command[0] = its
            node.start()
        self.wait_until_ready(*self.nodes)

    def change(self, node, its):
        """Stops the node in an orderly way, and starts it with another program."""
        node.stop()
        self.wait(lambda: not node.runs, f"node {node.number} to stop")
        self.assertEqual(node.process.returncode, 0)
        node.command[0] = its
        node.start()

    def test_a_rolling_upgrade_with_one_step_back(self):
        first, second, third = self.nodes
        self.start_with(self.old, self.old, self.old)
        oldest = Data(self, first, "oldest")
        steps = [(first, self.new), (second, self.new), (second, self.old), (second, self.new),
                 (third, self.new)]
        for number, (node, its) in enumerate(steps):
            data = Data(self, third, f"step-{number}")
            self.change(node, its)
            self.wait_until_ready(*self.nodes)
            data.check(node)
        self.wait_until_whole(*self.nodes)
        self.assertEqual(second.view()["level"], 1)
        lose_disk(first)
        first.start()
        self.wait_until_whole(*self.nodes)
        self.wait_for_event(second, "cluster_level_raised", to="2")
        self.assertEqual(second.metric("godwit_cluster_level"), 2)
        self.assertEqual(ids_seen_by(first), [4, 2, 3])
        oldest.check_all(first)
        # The old program would take the new node for the lost one.
        second.kill()
        second.command[0] = self.old
        self.expect_no_start(second, "format version 2", "or a newer one")
        # Nor does it get in with an empty directory.
        set_aside(second)
        second.start()
        self.expect_refusal(third, "wrong_version", "")
        self.assertFalse(second.is_ready())

    def test_a_backup_of_a_store_of_the_first_release(self):
        self.start_with(self.old, self.old, self.old)
        data = Data(self, self.nodes[0])
        self.change(self.nodes[0], self.new)
        self.wait_until_ready(*self.nodes)
        file, folder = self.new_folder() / "backup", self.nodes[0].folder
        self.assertEqual(run("backup", str(file), "--directory", str(folder)).returncode, 0)
        for node in self.nodes:
            lose_disk(node)
        self.assertEqual(run("restore", str(file), "--directory", str(folder)).returncode, 0)
        self.start_with(self.new, self.new, self.new)
        data.check_all(self.nodes[2])

    def test_an_empty_node_waits_for_the_upgrade_of_the_last_old_one(self):
        first, second, third = self.nodes
        self.start_with(self.old, self.old, self.old)
        data = Data(self, first)
        self.change(first, self.new)
        self.wait_until_ready(*self.nodes)
        lose_disk(third)
        third.command[0] = self.new
        third.start()
        for node in (first, third):
            self.expect_wait(node, "outdated", second, "Upgrade it")
        self.expect_no_member(third)
        Data(self, first, "meanwhile").check(second)

        # An old node has no ids, disks or replicas on its page.
        table = status_of(second)
        self.assertEqual(table.returncode, 0, table.stderr)
        self.assertEqual(table.stdout.splitlines()[2].split()[:5], [address_of(second), "-", "-", "up", "-"])

        self.change(second, self.new)
        self.wait_until_whole(*self.nodes)
        self.assertEqual(ids_seen_by(third), [1, 2, 4])
        data.check(third)


if __name__ == "__main__":
    unittest.main()
