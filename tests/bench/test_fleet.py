"""Tests the arithmetic, the table and the command line of fleet.py, and the places of written tables."""

import contextlib
import io
import unittest

import fleet
from bench import storm
from bench.costs import figures, traffic
from bench.costs.loads import LOADS
from bench.harness import programs
from bench.harness.measure import LoadFailed
from kit.metrics_page import NotServed

METRICS = """
godwit_publish_received_total{qos="1"} 10
godwit_publish_sent_total{qos="1"} 10
godwit_commit_entries_total 5
godwit_commit_cycles_total{synced="yes"} 2
godwit_commit_cycles_total{synced="no"} 7
godwit_commit_bytes_total 900
godwit_peer_sent_batches_total{stream="raft"} 3
godwit_peer_sent_bytes_total{stream="raft"} 1e+06
godwit_peer_sent_bytes_total{stream="another"} 500000
godwit_raft_elections_total 0
"""


class FiguresTest(unittest.TestCase):
    def test_costs_are_the_growth_at_all_nodes_for_one_message(self) -> None:
        grown = figures.growth(figures.counters_of(METRICS, True), figures.counters_of(METRICS * 3, True))
        self.assertEqual(figures.costs(grown, 10),
                         {"entries": 1, "batches": 0.6, "syncs": 0.4, "raft_bytes": 200_000, "stored_bytes": 180})

    def test_every_stream_counts_whatever_its_name(self) -> None:
        row = figures.row("load", "this", figures.between_nodes(figures.counters_of(METRICS * 2, True)))
        self.assertIn("3 MB between nodes (another 1, raft 2)", row)

    def test_a_missing_metric_is_no_zero(self) -> None:
        with self.assertRaises(NotServed):
            figures.counters_of(METRICS.replace("entries", "rows"), True)

    def test_the_share_is_that_of_the_medians(self) -> None:
        rounds = {"released": [{"cpu_us": us} for us in (90.0, 100, 900)], "this": [{"cpu_us": 60.0}], "failed": []}
        rows = [row.split(" | ")[1:4] for row in figures.table({"fleet": rounds})[2:]]
        self.assertEqual(rows, [["released", "100", ""], ["this", "60", "0.60"]])

    def test_elections_of_one_round_stay_visible(self) -> None:
        self.assertEqual(figures.summary([{"elections": count} for count in (0, 4, 0)]), {"elections": 4})

    def test_numbers_have_no_exponent(self) -> None:
        self.assertEqual([figures.number(one) for one in (1e-6, 0.0123, 4.216, 99.99, 12345.6)],
                         ["0", "0.012", "4.22", "100", "12,346"])


class RunTest(unittest.TestCase):
    def test_the_programs_take_turns_to_be_first(self) -> None:
        self.assertEqual("".join(fleet.turns("ab", 3)), "abbaab")

    def test_a_lost_message_gives_no_figure(self) -> None:
        with self.assertRaisesRegex(LoadFailed, "lost 1"):
            traffic.reported({"faults": {"lost": 1}})

    def test_wrong_options_are_refused(self) -> None:
        for words in ("--loads fleet,none", "--rounds 0", "--seconds 0", "--write --loads thin", "--write --only this"):
            with self.subTest(words), contextlib.redirect_stderr(io.StringIO()), self.assertRaises(SystemExit):
                fleet.parse(words.split(), fleet.FLEET)

    def test_the_page_describes_its_loads(self) -> None:
        text, mark, _ = fleet.FLEET.page.read_text().partition(fleet.FLEET.mark)
        self.assertTrue(mark)
        self.assertEqual([name for name in fleet.parse(["--write"], fleet.FLEET).loads if f"`{name}`" not in text], [])

    def test_the_readme_describes_every_load(self) -> None:
        text = (programs.BENCH / "README.md").read_text()
        self.assertEqual([name for name in LOADS if f"`{name}`" not in text], [])

    def test_every_part_of_the_storm_has_a_place_for_its_table(self) -> None:
        self.assertEqual([part for part in storm.PARTS if storm.page_of(part) is None], [])


if __name__ == "__main__":
    unittest.main()
