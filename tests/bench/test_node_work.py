"""Tests the arithmetic of node_work.py and groups.py."""

import unittest

from bench import groups, node_work
from bench.costs import projection, shares


def cluster(values: list[float]) -> shares.Shares:
    return dict.fromkeys([*node_work.ROWS, *node_work.TOTALS], values)


class Arithmetic(unittest.TestCase):
    FOUND = {3: cluster([20, 20, 20]), 9: cluster([9] * 8 + [18])}

    def test_a_busy_node_shows_beside_the_mean(self) -> None:
        self.assertIn("| CPU µs a message | 20 (20) | 10 (18) | 0.50 (0.90) |", node_work.table(self.FOUND))

    def test_each_target_is_judged_by_itself(self) -> None:
        self.assertEqual([one.split()[-1] for one in node_work.verdicts(self.FOUND)],
                         ["MISSED", "MISSED", "MISSED", "met", "met", "MISSED"])

    def test_the_calculation_divides_the_work_of_all_nodes_by_32(self) -> None:
        self.assertRegex("\n".join(projection.table(self.FOUND[9])), r"34,375 a second × 90 µs .* 3.09 cores")

    def test_elections_of_one_round_stay_visible(self) -> None:
        rounds: list[shares.Shares] = [{"cpu_us": [one, 1], "elections": [one, 0]} for one in (0, 4, 0)]
        self.assertEqual(shares.medians(rounds), {"cpu_us": [0, 1], "elections": [4, 0]})

    def test_a_dear_group_is_marked(self) -> None:
        plain = {"cpu_us": 10.0, "entries": 1, "rate": 1}
        self.assertIn("1.60 MISSED", groups.row("pool", "this", plain, plain | {"cpu_us": 16}))


if __name__ == "__main__":
    unittest.main()
