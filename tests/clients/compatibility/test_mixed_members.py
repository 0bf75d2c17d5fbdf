"""Nodes are replaced, added and removed while the second release runs beside this version."""

import unittest

from kit.broker import program
from kit.members import Data, MembersTest, ids_seen_by, lose_disk
from kit.released import SECOND_RELEASE, release_in


class Members(MembersTest):
    def test_change_while_both_versions_run(self):
        old, new = str(release_in(SECOND_RELEASE, self.new_folder())), program()
        first, second, third, fourth, fifth = nodes = self.make_nodes(count=5)
        for node, its in zip(nodes, (old, old, old, new, old)):
            node.command[0] = its
        self.start(first, second, third)
        self.wait_until_whole(first, second, third)
        data = Data(self, first)
        lose_disk(third)
        third.command[0] = new
        third.start()
        self.wait_until_whole(first, second, third)
        self.start(fourth, fifth)
        self.wait_until_even(*nodes)
        self.wait(lambda: sorted(ids_seen_by(fifth)) == [1, 2, 4, 5, 6], "three new ids")
        self.remove(fourth, first)
        self.wait_until_even(*nodes[1:])
        Data(self, fourth, "later").check(fifth)
        data.check_all(third)


if __name__ == "__main__":
    unittest.main()
