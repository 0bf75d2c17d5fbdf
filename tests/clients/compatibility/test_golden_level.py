"""Golden stores keep their format until `godwit cluster raise-level`, and all their content after it."""

import unittest

from golden_lists import LISTS, GoldenTest
from golden_nodes import GoldenNodes
from kit.members import steer
from kit.released import SECOND_RELEASE, THIRD_RELEASE
from levels import NEWEST, formats_of
from own_network import in_own_network


class GoldenLevel(GoldenTest):
    def check_raised(self, name, count):
        nodes = GoldenNodes(self.unpacked(name), count)
        self.addCleanup(nodes.kill)
        stored = formats_of(*nodes.nodes)
        nodes.start()
        self.assertEqual(formats_of(*nodes.nodes), stored)
        # The command is refused until the node has heard of the version of each member.
        nodes.wait(lambda: steer(nodes.nodes[-1], "raise-level").returncode == 0, "the newest level")
        self.assertEqual(formats_of(*nodes.nodes), [NEWEST] * count)
        self.check_with_a_restart(nodes, LISTS[name])

    def test_of_a_node_alone(self):
        for release in (SECOND_RELEASE, THIRD_RELEASE):
            with self.subTest(release):
                self.check_raised(f"{release}-alone.tar.xz", 1)

    def test_of_a_cluster(self):
        self.check_raised(f"{THIRD_RELEASE}-cluster.tar.xz", 3)

    @in_own_network
    def test_of_six_nodes(self):
        self.check_raised(f"{THIRD_RELEASE}-six.tar.xz", 6)


if __name__ == "__main__":
    unittest.main()
