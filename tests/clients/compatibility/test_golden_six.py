"""The stores of six nodes with three copies of each shard open, and none of their content is missing."""

import unittest

from golden_lists import LISTS, GoldenTest
from kit.members import ids_seen_by
from kit.spread import wait_until_settled
from own_network import in_own_network


class GoldenSix(GoldenTest):
    @in_own_network
    def test_every_store_of_six_nodes(self):
        for name in self.names_of("six"):
            with self.subTest(name):
                nodes = self.start(self.unpacked(name), 6)
                wait_until_settled(nodes.nodes)
                self.assertEqual(sorted(ids_seen_by(nodes.nodes[-1])), [1, 2, 3, 4, 5, 6])
                self.check_with_a_restart(nodes, LISTS[name])


if __name__ == "__main__":
    unittest.main()
