"""The bench of threads judges the worst node, and passes nothing that it has not measured."""

import collections
import unittest

from threads import EARLIER, EXCHANGE, FOUR, ONE, SUM, WORKERS, report, shares_of


def node(exchange, *workers):
    return collections.Counter({SUM: 100, "io-0": 40, EXCHANGE: exchange, **dict(zip(WORKERS, workers))})


def verdicts(*nodes):
    lines = report({EARLIER: [{SUM: 10}], ONE: [{SUM: 9}], FOUR: [{SUM: 11} | shares_of(list(nodes))]})
    return [line.split("|")[-2].strip() for line in lines[-8:-4]]


class Verdicts(unittest.TestCase):
    def test_the_worst_node_counts(self):
        self.assertEqual(verdicts(node(10, 5, 5, 5, 5), node(15, 8, 4, 4, 4)), ["met", "met", "MISSED", "met"])

    def test_a_node_without_workers_has_no_shares(self):
        self.assertEqual(verdicts(node(0))[2:], ["NOT MEASURED"] * 2)


if __name__ == "__main__":
    unittest.main()
