"""Tests the figures, the verdicts and the command line of steady_fleet.py."""

import contextlib
import io
import os
import pathlib
import time
import unittest

import fleet
from bench.costs import figures, others, steady
from bench.costs.figures import RELEASED, THIS
from bench.costs.nodes import Nodes
from bench.costs.traffic import Generators
from bench.harness import procfs, programs
from bench.harness.broker import PortSource
from bench.harness.measure import LoadFailed
from bench.steady_fleet import STEADY

GODWIT = pathlib.Path("godwit")
RESULT = {"faults": {}, "answered_per_s": 1000, "delivered_per_s": 900, "missed_slots": 0,
          "answer_p50_us": 4000, "answer_p99_us": 13000, "latency_p50_us": 5000}


def figures_of(load: str, **changes: object) -> figures.Figures:
    traffic = STEADY.loads[load].measure
    assert isinstance(traffic, steady.Traffic)
    return traffic.figures(RESULT | changes, cores=1.5, nodes=3)


class FiguresTest(unittest.TestCase):
    def test_cpu_time_is_that_of_all_nodes_and_cores_are_those_of_one(self) -> None:
        self.assertEqual(figures_of("commands-beat"), {"cpu_us": 1500, "cores": 0.5, "rate": 1000, "answer_ms": 4,
                                                       "answer_p99_ms": 13, "delivery_ms": 5})

    def test_the_member_furthest_from_an_even_share_counts(self) -> None:
        for least, most, percent in ((240, 275, 10), (0, 334, 100)):
            found = figures_of("telemetry-200", share_min=least, share_max=most, share_mean=250)
            self.assertEqual(found["uneven_percent"], percent)

    def test_idle_nodes_are_compared_by_their_cores(self) -> None:
        table = figures.table({"idle": {RELEASED: [{"cores": 0.02}], THIS: [{"cores": 0.01}]}}, STEADY.columns)
        self.assertEqual(table[-1].split(" | ")[2:5], ["", "0.50", "0.01"])

    def test_exact_cpu_time_is_the_clock_of_the_process(self) -> None:
        times = [time.process_time(), procfs.exact_cpu_seconds([os.getpid()]), time.process_time()]
        self.assertEqual(times, sorted(times))


class LossTest(unittest.TestCase):
    def test_only_the_overload_has_a_figure_for_lost_messages(self) -> None:
        self.assertEqual(figures_of("narrow-8000", faults={"lost": 7})["dropped"], 7)
        with self.assertRaisesRegex(LoadFailed, "lost 7"):
            figures_of("narrow-200", faults={"lost": 7})

    def test_unanswered_messages_do_not_pass_as_dropped(self) -> None:
        with self.assertRaisesRegex(LoadFailed, "unanswered 2"):
            figures_of("narrow-8000", faults={"lost": 7, "unanswered": 2})

    def test_drops_fail_this_version_and_not_the_release(self) -> None:
        session = fleet.Session(STEADY, Generators(GODWIT, 1))
        with contextlib.redirect_stderr(io.StringIO()):
            for program, dropped in ((RELEASED, 9), (THIS, 0), (THIS, 7), (THIS, 0)):
                session.note("narrow-8000", program, lambda: {"dropped": dropped})
        self.assertEqual(session.failures, ["FAILED narrow-8000, this: lost 7"])
        self.assertIn("dropped: 7", figures.table(session.results)[-1])


class RunTest(unittest.TestCase):
    def test_the_release_never_gets_a_beat(self) -> None:
        for load in STEADY.loads.values():
            self.assertEqual(load.settings_of(RELEASED, ["beat_milliseconds=5"]), [])

    def test_a_given_setting_replaces_that_of_the_load(self) -> None:
        load = STEADY.loads["commands-beat"]
        self.assertEqual(load.settings_of(THIS, []), ["beat_milliseconds=20"])
        self.assertEqual(load.settings_of(THIS, ["beat_milliseconds=5"]), ["beat_milliseconds=5"])

    def test_a_node_alone_gets_the_beat_and_nothing_else_of_a_cluster(self) -> None:
        with contextlib.closing(Nodes(GODWIT, PortSource(), 1, ["beat_milliseconds=5"])) as nodes:
            self.assertEqual([word for word in nodes.home.command if word.startswith(("cluster.", "beat"))], ["beat_milliseconds=5"])

    def test_floor_and_peers_take_only_the_chosen_loads(self) -> None:
        for words, kinds in (("telemetry-200", [others.Floor]), ("telemetry-200 --only this", []),
                             ("telemetry-200 --peers", [others.Floor, others.RabbitMq4]),
                             ("waiting,idle-nine --peers", [others.RabbitMq4])):
            arguments = fleet.parse(["--loads", *words.split()], STEADY)
            self.assertEqual([one.kind for one in STEADY.comparisons(arguments)], kinds, words)

    def test_wrong_options_are_refused(self) -> None:
        for words in ("--loads thin", "--set beat", "--set =1", "--write --set beat_milliseconds=5"):
            with self.subTest(words), contextlib.redirect_stderr(io.StringIO()), self.assertRaises(SystemExit):
                fleet.parse(words.split(), STEADY)

    def test_the_readme_describes_every_load(self) -> None:
        text = (programs.BENCH / "README.md").read_text()
        self.assertEqual([name for name in STEADY.loads if f"`{name}`" not in text], [])


def rows_of(page: pathlib.Path) -> list[list[str]]:
    return [[cell.strip(" `").replace(",", "") for cell in line.split("|")[1:-1]]
            for line in page.read_text().splitlines() if line.startswith("| ")]


class SizingTest(unittest.TestCase):
    def test_the_formulas_predict_the_measured_cores(self) -> None:
        sizing = {row[0]: row[1:] for row in rows_of(fleet.DOCS / "operations" / "sizing.md")}
        head, *table = [row for row in rows_of(STEADY.page) if len(row) > 2]
        measured = {row[0]: float(row[head.index("Cores of a node")]) for row in table if row[1] == "Godwit"}
        loads = [name for name in STEADY.loads if name in sizing]
        self.assertGreaterEqual(len(loads), 3)
        for name in loads:
            with self.subTest(name):
                nodes, rate, beat, rounds, cores = map(float, sizing[name])
                column = [1, 3].index(int(nodes))
                is_command = name.startswith("commands")
                delivery = sizing["delivery of a command µs" if is_command else "delivery of telemetry µs"][column]
                microseconds = rounds * float(sizing["round µs"][column]) + rate * float(delivery)
                self.assertEqual(rounds, rate if rate < 150 * nodes else 1000 / beat * (nodes if is_command else 1))
                self.assertAlmostEqual(cores, 0.02 + microseconds / 1e6 / nodes, places=2)
                self.assertAlmostEqual(cores, measured[name], delta=0.3 * measured[name])


if __name__ == "__main__":
    unittest.main()
