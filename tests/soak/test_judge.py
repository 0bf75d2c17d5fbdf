"""The judge of the soak finds what is planted in the record of a faultless run."""

import dataclasses
import functools
import math
import unittest
import xml.etree.ElementTree

from soak import judge, plot
from soak.harm import FAULTS, Struck
from soak.ledger import ACTS, MESSAGES, Ledger, Path, Tally
from soak.samples import Use

SECONDS = 7200
STEP_SECONDS = 15
MIB = 1 << 20


def steady(seconds):
    """The memory warms up in the first quarter, and the disk is a sawtooth whose teeth do not fit a quarter."""
    return Use(seconds, min(50 + seconds / 30, 100) * MIB, 30 * MIB, (20 + seconds % 410 / 41) * MIB, 100)


def carry(path, arrives=True):
    number = path.begin()
    path.acknowledge(number)
    if arrives:
        path.arrive(path.payload(number))


@functools.cache
def tallies_of_a_run(seconds):
    return [(at, dict.fromkeys(Ledger(), Tally(at, at))) for at in range(0, seconds, 60)]


def record_of(seconds=SECONDS, use=steady, ledger=None):
    times = range(0, seconds, STEP_SECONDS)
    return judge.Record(
        SECONDS, seconds, spared=1, uses={1: [*map(use, times)], 2: [*map(steady, times)]}, p99=[(at, 0.01) for at in times],
        struck=[Struck(name, 2, 100 * at, 100 * at + 9) for at, name in enumerate(FAULTS)],
        tallies=tallies_of_a_run(seconds), final=(ledger or Ledger()).tallies())


class Judge(unittest.TestCase):
    def check(self, record, status, *words):
        """Each finding must have its word."""
        verdict = judge.Verdict(record)
        findings = verdict.wrong + verdict.unjudged
        self.assertEqual((verdict.status, len(findings)), (status, len(words)), findings)
        for finding, word in zip(findings, words):
            self.assertIn(word, finding)
            self.assertIn(finding, verdict.tables())

    def test_a_warm_up_and_a_sawtooth_pass(self):
        self.check(record_of(), judge.PASSED)

    def test_one_lost_message_fails_on_each_path(self):
        for name in MESSAGES:
            with self.subTest(name):
                ledger = Ledger()
                for arrives in (True, False, True):
                    carry(ledger[name], arrives)
                self.check(record_of(ledger=ledger), judge.FAILED, f"LOST: 1 acknowledged messages of {name}")

    def test_a_changed_payload_is_no_arrival(self):
        ledger = Ledger()
        carry(ledger["tcp"], arrives=False)
        ledger["tcp"].arrive(ledger["tcp"].payload(0)[:-1])
        self.check(record_of(ledger=ledger), judge.FAILED, "LOST: 1", "FOREIGN: 1")

    def test_a_path_that_is_silent_for_one_part_fails(self):
        for index, name in enumerate(MESSAGES + ACTS):
            with self.subTest(name):
                record, part = record_of(), index % 12
                record.tallies = [(at, tallies | {name: Tally(arrived=at - min(max(at - 600 * part, 0), 600))})
                                  for at, tallies in record.tallies]
                self.check(record, judge.FAILED, f"SILENT: {name} carried nothing in part {part + 1} of 12")

    def test_growth_fails_above_five_percent(self):
        def growing(resource, percent, seconds):
            factor = 1 + percent / 100 * (seconds - SECONDS * 3 / 8) / (SECONDS / 2)
            return dataclasses.replace(steady(seconds), **{resource: getattr(steady(seconds), resource) * factor})

        for resource in judge.RESOURCES:
            with self.subTest(resource):
                self.check(record_of(use=functools.partial(growing, resource, 3.5)), judge.PASSED)
                self.check(record_of(use=functools.partial(growing, resource, 6.5)), judge.FAILED, f"GROWTH: {resource}")

    def test_a_quarter_without_samples_is_not_judged(self):
        record = record_of()
        del record.uses[1][-100:]
        self.check(record, judge.NOT_JUDGED, *judge.RESOURCES)

    def test_an_interrupted_run_is_no_success(self):
        self.check(record_of(6000), judge.NOT_JUDGED, "after 6000 of 7200 s")
        self.check(record_of(900), judge.NOT_JUDGED, "after 900 of 7200 s", "growth")

    def test_a_missing_fault_is_no_success(self):
        record = record_of()
        self.check(record, judge.NOT_JUDGED, f"never struck: {record.struck.pop().name}")

    def test_a_trouble_fails(self):
        self.check(dataclasses.replace(record_of(), troubles=["node 3 has ended"]), judge.FAILED, "node 3")


class Paths(unittest.TestCase):
    def test_only_an_acknowledged_message_is_owed_and_a_repeat_pays_for_no_other(self):
        path = Path("any")
        _, early, repeated, lost = (path.begin() for _ in range(4))
        path.arrive(path.payload(early))
        for number in (early, repeated, lost):
            path.acknowledge(number)
        for payload in (path.payload(repeated), path.payload(repeated), Path("other").payload(lost), path.payload(4), b""):
            path.arrive(payload)
        self.assertEqual(path.tally(), Tally(acknowledged=3, arrived=2, owed=1, foreign=3))
        self.assertEqual(path.owed_numbers(), [lost])


class Picture(unittest.TestCase):
    def test_it_names_each_fault_and_keeps_its_lines_inside(self):
        for record in (record_of(), judge.Record(SECONDS, 1)):
            root = xml.etree.ElementTree.fromstring(plot.picture(record))
            self.assertLessEqual({f"{each.name} 2" for each in record.struck}, {element.text for element in root})
            width, height = map(float, root.get("viewBox").split()[2:])
            for x, y in (point.split(",") for element in root for point in element.get("points", "").split()):
                self.assertTrue(0 <= float(x) <= width and 0 <= float(y) <= height, (x, y))

    def test_thinning_keeps_a_peak(self):
        points = plot.thinned([(at, math.inf if at == 1234 else 1) for at in range(5000)])
        self.assertLessEqual(len(points), plot.POINTS_MAX)
        self.assertIn((1234, math.inf), points)


if __name__ == "__main__":
    unittest.main()
