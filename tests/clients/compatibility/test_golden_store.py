"""Stores of earlier versions (tests/data/golden) open, and none of their content is missing.

Every client in the list beside a store reconnects and gets its listed messages, each exactly once.
Then the broker restarts, and none of these messages comes again. The stores of more nodes are in
test_golden_five.py and test_golden_six.py, and the backups in test_golden_backup.py.
"""

import unittest

from golden_lists import GOLDEN, LISTS, GoldenTest


class GoldenStore(GoldenTest):
    def check_all(self, kind, count):
        for name in self.names_of(kind):
            with self.subTest(name):
                self.check_with_a_restart(self.start(self.unpacked(name), count), LISTS[name])

    def test_every_store_of_a_node_alone(self):
        self.check_all("alone", 1)

    def test_every_store_of_a_cluster(self):
        self.check_all("cluster", 3)

    def test_every_store_has_a_list(self):
        self.assertEqual(set(LISTS), {path.name for path in GOLDEN.glob("*.tar.xz")})


if __name__ == "__main__":
    unittest.main()
