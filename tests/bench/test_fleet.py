"""Tests the arithmetic, the table and the command line of fleet.py, and the places of written tables."""

import contextlib
import dataclasses
import io
import pathlib
import re
import tempfile
import unittest

import fleet
from bench import storm
from bench.costs import figures, traffic
from bench.costs.loads import LOADS
from bench.harness import programs
from bench.harness.measure import LoadFailed
from bench.steady_fleet import STEADY
from faults.marks import END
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

    def test_the_readme_describes_every_load(self) -> None:
        text = (programs.BENCH / "README.md").read_text()
        self.assertEqual([name for name in LOADS if f"`{name}`" not in text], [])

    def test_every_part_of_the_storm_has_a_place_for_its_table(self) -> None:
        self.assertEqual([part for part in storm.PARTS if storm.page_of(part) is None], [])


def written(suite: fleet.Suite, file: pathlib.Path) -> list[dict[str, str]]:
    """Returns the rows of the suite's table in a file, with their cells by the heads of the columns."""
    lines = file.read_text().partition(suite.mark)[2].partition(END)[0].splitlines()
    head, _, *rows = ([cell.strip(" `") for cell in line.split("|")[1:-1]] for line in lines if line.startswith("|"))
    return [dict(zip(head, row, strict=True)) for row in rows]


class WrittenTablesTest(unittest.TestCase):
    def test_users_get_godwit_beside_its_peers_and_the_record_gets_the_rest(self) -> None:
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        suite = dataclasses.replace(STEADY, page=folder / "page.md", record=folder / "record.md",
                                    loads_of_page=["a"], loads_of_record=["a", "b"])
        for file in (suite.page, suite.record):
            file.write_text(f"{suite.mark}\nold\n{END}\n")
        ours = [{"cpu_us": us, "syncs": 3, "elections": count} for us, count in ((50.0, 0), (60, 2), (90, 0))]
        suite.write({"a": {"released": [{"cpu_us": 120}], "this": ours, "floor": [{"cpu_us": 6}], "Peer 1": [{"cpu_us": 7}]},
                     "b": {"this": ours}}, "About the page.", "About the record.")
        self.assertEqual([(row["Load"], row["Broker"], row["CPU µs"], row["Also"]) for row in written(suite, suite.page)],
                         [("a", "Godwit", "60", "elections: 2"), ("a", "Peer 1", "7", "")])
        self.assertNotRegex(suite.page.read_text(), "release|Syncs|record|old")
        self.assertEqual([(row["Load"], row["Program"], row["Share of the release"]) for row in written(suite, suite.record)],
                         [("a", "released", ""), ("a", "this", "0.50"), ("a", "floor", "0.05"), ("b", "this", "")])

    def test_each_page_describes_its_loads(self) -> None:
        for suite in (fleet.FLEET, STEADY):
            text = suite.page.read_text().partition(suite.mark)[0]
            self.assertEqual([name for name in suite.loads_of_page if f"`{name}`" not in text], [])

    def test_each_page_and_the_record_are_of_the_same_runs(self) -> None:
        for suite in (fleet.FLEET, STEADY):
            recorded = {row["Load"]: row for row in written(suite, suite.record) if row["Program"] == figures.THIS}
            shown = {row["Load"]: row for row in written(suite, suite.page) if row["Broker"] == "Godwit"}
            self.assertEqual((list(recorded), list(shown)), (fleet.parse(["--write"], suite).loads, list(suite.loads_of_page)))
            for load, row in shown.items():
                for head in row.keys() - {"Broker", "Also"}:
                    self.assertEqual(row[head], recorded[load][head], (load, head))

    def test_the_readme_lists_every_command_that_a_page_of_figures_gives(self) -> None:
        listed = (programs.BENCH / "README.md").read_text().partition("## Renewing the figures")[2].partition("\n## ")[0]
        commands = [command for page in fleet.DOCS.glob("*.md") if page.name != "building.md"
                    for command in re.findall(r"(?m)^    (.*\./dev (?:bench|python tests/bench/).*)", page.read_text())]
        self.assertGreater(len(commands), 20)
        self.assertEqual([command for command in commands if f"`{command}" not in listed], [])


if __name__ == "__main__":
    unittest.main()
