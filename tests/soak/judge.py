"""Judges a run by its record. It needs no node."""

import dataclasses
import itertools
import math
import statistics

from soak.harm import FAULTS
from soak.ledger import ACTS, Tally
from soak.samples import SAMPLE_SECONDS

GROWTH_PERCENT_MAX = 5
# In a shorter run, histories and caches still fill during the second quarter.
GROWTH_SECONDS_MIN = 3600
PART_SECONDS_MAX = 600
SAMPLED_SHARE_MIN = 0.25
RESOURCES = {"memory": ("resident memory, MiB", 1 << 20), "disk": ("disk, MiB", 1 << 20), "files": ("open files", 1)}
SHOWN = {"anonymous_memory": ("memory without mapped files, MiB (not judged)", 1 << 20)}
PASSED, FAILED, NOT_JUDGED = 0, 1, 3


@dataclasses.dataclass
class Record:
    """What a run has seen. Times count from the start of the load."""

    planned_seconds: float
    seconds: float = 0
    spared: int = 0
    uses: dict = dataclasses.field(default_factory=dict)  # The samples of each node.
    p99: list = dataclasses.field(default_factory=list)
    struck: list = dataclasses.field(default_factory=list)
    tallies: list = dataclasses.field(default_factory=list)  # Pairs of a time and the tallies of all paths.
    final: dict = dataclasses.field(default_factory=dict)  # The tallies after the readers have caught up.
    troubles: list = dataclasses.field(default_factory=list)

    def quarter(self, number):
        """Returns the samples of the spared node in a quarter, from 1 to 4."""
        return [use for use in self.uses.get(self.spared, ())
                if number - 1 <= 4 * use.seconds / self.seconds < number] if self.seconds else []


def parts_of(seconds):
    return max(4, math.ceil(seconds / PART_SECONDS_MAX))


def arrivals_by_part(record, name):
    count = parts_of(record.planned_seconds)
    ends = [end for end in (record.planned_seconds * part / count for part in range(count + 1)) if end <= record.seconds]
    sums = [max((tallies[name].arrived for seconds, tallies in record.tallies if seconds <= end), default=0) for end in ends]
    return [after - before for before, after in itertools.pairwise(sums)]


def means_of(record, resource):
    """Returns the mean of each quarter, or None for a quarter with too few samples."""
    needed = max(1, SAMPLED_SHARE_MIN * record.seconds / 4 / SAMPLE_SECONDS)
    return [statistics.fmean(getattr(use, resource) for use in uses) if len(uses) >= needed else None
            for uses in map(record.quarter, (1, 2, 3, 4))]


def growth_percent(means):
    _, second, _, last = means
    return 100 * (last - second) / second if second and last else None


class Verdict:
    """`wrong` has a sentence for each violation, and `unjudged` for each reason why the run proves too little."""

    def __init__(self, record):
        self.record = record
        self.wrong, self.unjudged = list(record.troubles), []
        if record.seconds < record.planned_seconds:
            self.unjudged.append(f"the run has ended after {record.seconds:.0f} of {record.planned_seconds:.0f} s")
        if missing := sorted(FAULTS.keys() - {each.name for each in record.struck}):
            self.unjudged.append(f"these faults never struck: {', '.join(missing)}")
        for name, tally in record.final.items():
            self._judge_path(name, tally)
        if record.seconds < GROWTH_SECONDS_MIN:
            self.unjudged.append(f"growth is judged only in a run of {GROWTH_SECONDS_MIN // 60} minutes or more")
        else:
            self._judge_growth()
        self.status = FAILED if self.wrong else NOT_JUDGED if self.unjudged else PASSED

    def _judge_path(self, name, tally: Tally):
        if tally.owed:
            self.wrong.append(f"LOST: {tally.owed:,} acknowledged messages of {name}")
        if tally.foreign:
            self.wrong.append(f"FOREIGN: {tally.foreign:,} messages of {name} were never sent")
        arrivals = arrivals_by_part(self.record, name)
        if silent := [str(part) for part, count in enumerate(arrivals, start=1) if not count]:
            self.wrong.append(f"SILENT: {name} carried nothing in part {', '.join(silent)} of {len(arrivals)}")

    def _judge_growth(self):
        for resource in RESOURCES:
            percent = growth_percent(means_of(self.record, resource))
            if percent is None:
                self.unjudged.append(f"{resource} of the spared node has too few samples")
            elif percent > GROWTH_PERCENT_MAX:
                self.wrong.append(f"GROWTH: {resource} of the spared node is {percent:.1f} % higher in the last quarter")

    def sentence(self):
        return {PASSED: "Nothing acknowledged was lost, and nothing grew by more than "
                        f"{GROWTH_PERCENT_MAX} %.", FAILED: "FAILED.", NOT_JUDGED: "NOT JUDGED in full."}[self.status]

    def tables(self):
        """Returns the figures and the findings as Markdown."""
        record = self.record
        lines = [f"| Mean of node {record.spared} | Quarter 1 | 2 | 3 | 4 | 4 against 2 |", "|---|--:|--:|--:|--:|--:|"]
        for resource, (title, unit) in (RESOURCES | SHOWN).items():
            means = means_of(record, resource)
            percent = growth_percent(means)
            cells = ["" if mean is None else f"{mean / unit:.1f}" for mean in means]
            lines.append(f"| {title} | {' | '.join(cells)} | {'' if percent is None else f'{percent:+.1f} %'} |")
        lines += ["", "| Path | Acknowledged | Arrived or done | Fewest in a part | Lost |", "|---|--:|--:|--:|--:|"]
        for name, tally in record.final.items():
            acknowledged, lost = ("", "") if name in (*ACTS, "qos0") else (f"{tally.acknowledged:,}", f"{tally.owed:,}")
            fewest = min(arrivals_by_part(record, name), default=0)
            lines.append(f"| `{name}` | {acknowledged} | {tally.arrived:,} | {fewest:,} | {lost} |")
        counts = ", ".join(f"`{name}` {sum(each.name == name for each in record.struck)}" for name in FAULTS)
        findings = [f"- {finding}" for finding in self.wrong + self.unjudged]
        return "\n".join([*lines, "", f"Faults: {counts}.", "", *findings, *[""] * bool(findings), self.sentence()])
