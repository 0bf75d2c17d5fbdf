"""The stores of five nodes of an earlier version open, and none of their content is missing."""

import unittest

from golden_lists import LISTS, GoldenTest
from kit.members import ids_seen_by
from own_network import in_own_network


class GoldenFive(GoldenTest):
    @in_own_network
    def test_every_store_of_five_nodes(self):
        for name in self.names_of("five"):
            with self.subTest(name):
                nodes = self.start(self.unpacked(name), 5)
                nodes.wait(lambda: all(sorted(ids_seen_by(node)) == [1, 2, 3, 4, 5] for node in nodes.nodes),
                           "the members under their former ids")
                self.check_with_a_restart(nodes, LISTS[name])


if __name__ == "__main__":
    unittest.main()
