"""Nodes with the stores of an earlier version pass all their content on to empty nodes."""

import unittest

from golden_lists import LISTS, GoldenTest
from kit.members import lose_disk


class GoldenFilling(GoldenTest):
    def test_every_store_of_a_cluster_fills_an_empty_node(self):
        for name in self.names_of("cluster"):
            with self.subTest(name):
                nodes = self.start(self.unpacked(name), 3)
                for node in nodes.nodes:
                    lose_disk(node)
                    node.start()
                    nodes.wait_until_whole()
                self.check(nodes, LISTS[name])
                nodes.stop()


if __name__ == "__main__":
    unittest.main()
