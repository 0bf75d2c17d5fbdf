"""Tests that leftovers in the nodes are noticed."""

import pathlib
import unittest

from checker import remains

HERE = pathlib.Path(__file__).resolve().parent
METRICS = HERE.parents[1] / "docs" / "operations" / "metrics.md"
NODES = 3


def holding(name: str, values: list) -> dict:
    """Returns the metrics of three nodes, all zero except `name`."""
    return {**{each: [0] * NODES for each in remains.measured([])}, name: values}


class Remains(unittest.TestCase):
    def found(self, name: str, now: list, before=(0, 0, 0)) -> list:
        return remains.wrong(holding(name, before), holding(name, now))

    def test_are_what_clients_had(self):
        for name in remains.GONE:
            self.assertEqual(len(self.found(name, [0, 1, 0])), 1, name)
            self.assertEqual(self.found(name, [0, 0, 0]), [], name)

    def test_are_what_a_node_has_more_than_at_its_start(self):
        for name, more in remains.MORE_MAX.items():
            before = [10, 10, 10]
            self.assertEqual(self.found(name, [10, 10, 10 + more], before), [], name)
            self.assertEqual(len(self.found(name, [10, 10, 11 + more], before)), 1, name)

    def test_are_the_same_everywhere(self):
        for name in remains.SAME:
            self.assertEqual(self.found(name, [7, 7, 7]), [], name)
            self.assertEqual(len(self.found(name, [7, 7, 6])), 1, name)

    def test_are_known_to_the_manual(self):
        text = METRICS.read_text()
        for name in remains.measured([]):
            self.assertIn(f"`{name}`", text)


if __name__ == "__main__":
    unittest.main()
