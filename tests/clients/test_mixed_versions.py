"""Nodes of the first release run beside nodes of this version, which admit nobody meanwhile."""

import subprocess
import unittest

from broker import program
from members import Data, MembersTest, address_of, ids_seen_by, lose_disk, status_of
from released import first_release


class MixedVersions(MembersTest):
    def setUp(self):
        super().setUp()
        old = self.new_folder() / "godwit"
        old.write_bytes(first_release())
        old.chmod(0o755)
        if subprocess.run([old, "version"], capture_output=True, check=False).returncode != 0:
            self.skipTest("the released program is built for another system")
        self.old, self.new = str(old), program()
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
        lose_disk(first)
        first.start()
        self.wait_until_whole(*self.nodes)
        self.assertEqual(ids_seen_by(first), [4, 2, 3])
        oldest.check_all(first)
        # The old program would take the new node for the lost one.
        second.kill()
        second.command[0] = self.old
        self.expect_no_start(second, "format version 2", "or a newer one")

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
