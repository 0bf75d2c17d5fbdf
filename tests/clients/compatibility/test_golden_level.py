"""Golden stores keep their format until `godwit cluster raise-level`, and all their content after it."""

import unittest

from golden_lists import LISTS, GoldenTest
from kit.members import steer
from kit.released import SECOND_RELEASE, THIRD_RELEASE
from own_network import in_own_network


def formats_in(folder):
    return {file.read_text().splitlines()[1] for file in folder.glob("node-*/FORMAT")}


class GoldenLevel(GoldenTest):
    def check_raised(self, name, count):
        new = self.start(self.new_folder(), 1)
        new.stop()
        folder = self.unpacked(name)
        stored = formats_in(folder)
        nodes = self.start(folder, count)
        self.assertEqual(formats_in(folder), stored)
        # The command is refused until the node has heard of the version of each member.
        nodes.wait(lambda: steer(nodes.nodes[-1], "raise-level").returncode == 0, "the newest level")
        self.assertEqual(formats_in(folder), formats_in(new.folder))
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
