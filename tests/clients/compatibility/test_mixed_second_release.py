"""Nodes of the second release run beside nodes of this version, also at feature level 2.

test_mixed_versions.py has the first release, which knows level 1 alone.
"""

import unittest

from golden_lists import LISTS, GoldenTest, after_a_visit
from golden_nodes import GoldenNodes
from golden_steering import store_access
from golden_store import leave_unfinished
from kit.broker import program
from kit.members import events
from kit.released import SECOND_RELEASE, VERSIONS, release_in

STORE = f"{SECOND_RELEASE}-cluster.tar.xz"


class Rolling(GoldenTest):
    def setUp(self):
        self.old, self.new = str(release_in(SECOND_RELEASE, self.new_folder())), program()

    def start_with(self, folder, *programs):
        self.nodes = GoldenNodes(folder, len(programs))
        self.addCleanup(self.nodes.kill)
        for node, its in zip(self.nodes.nodes, programs):
            node.command[0] = its
        self.nodes.start()
        return self.nodes.nodes

    def roll(self, its, *nodes):
        """Restarts the nodes with another program, one after the other."""
        for node in nodes:
            self.nodes.stop(node)
            node.command[0] = its
            node.start()
            self.nodes.wait_until_whole()

    def test_an_upgrade_keeps_all_that_the_release_has_stored(self):
        first, second, third = self.start_with(self.unpacked(STORE), self.old, self.old, self.old)
        self.roll(self.new, first)
        self.check(self.nodes, LISTS[STORE])
        self.roll(self.new, second, third)
        self.check(self.nodes, after_a_visit(LISTS[STORE]))
        self.nodes.stop()

    def test_a_roll_back_keeps_all_that_this_version_has_stored(self):
        first, second, third = self.start_with(self.new_folder(), self.new, self.old, self.new)
        store_access(self.nodes)
        self.roll(self.new, second)
        for client in leave_unfinished(self.nodes).all:
            client.socket.close()
        self.roll(self.old, first, second, third)
        self.assertEqual(events(first, "starting")[-1]["version"], VERSIONS[SECOND_RELEASE])
        self.nodes.wait(lambda: first.view().get("level") == 2, "level 2")
        self.check(self.nodes, LISTS[STORE])
        self.nodes.stop()


if __name__ == "__main__":
    unittest.main()
