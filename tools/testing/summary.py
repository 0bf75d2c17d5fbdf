"""Collects what the jobs have found, and prints it as they end and once more at the end."""

import collections
import pathlib
import re
from dataclasses import dataclass, field

from testing import skips
from testing.processes import Ended
from testing.reports import FAILED, PASSED, SKIPPED, Outcome

FAILURE = re.compile(r"^(FAIL|ERROR|FAILED): |: Failure$|Sanitizer|error: |SURVIVES|survives")
FAILURE_LINES_MAX = 40
FAILURES_SHOWN_MAX = 10
LINE_CHARACTERS_MAX = 300


def clock(seconds: float) -> str:
    return f"{round(seconds) // 60}:{round(seconds) % 60:02}"


def excerpt(log: pathlib.Path) -> list[str]:
    """Returns the lines around the first sign of a failure, or else the last ones."""
    lines = log.read_text(encoding="utf-8", errors="replace").splitlines()
    signs = (max(0, number - 3) for number, line in enumerate(lines) if FAILURE.search(line))
    first = next(signs, max(0, len(lines) - FAILURE_LINES_MAX))
    return [line[:LINE_CHARACTERS_MAX] for line in lines[first:first + FAILURE_LINES_MAX]]


@dataclass
class Row:
    """The results of one stage or build."""

    budget: int
    cpu_seconds: float = 0
    outcomes: list[Outcome] = field(default_factory=list)

    def having(self, result: str) -> list[Outcome]:
        return [each for each in self.outcomes if each.result == result]


class Summary:
    def __init__(self, top: pathlib.Path, allowances: list[skips.Allowance], in_all: bool) -> None:
        self._top, self._allowances, self._in_all = top, allowances, in_all
        self._failed_logs: list[pathlib.Path] = []
        self.rows: dict[str, Row] = {}

    def take(self, ended: Ended, outcomes: list[Outcome], seconds: float) -> None:
        job, row = ended.job, self.rows[ended.job.owner]
        if any(each.result == FAILED for each in outcomes):
            self._failed_logs.append(job.file(self._top, ".log"))
        outcomes = [self._judged(each) for each in outcomes]
        row.cpu_seconds += ended.cpu_seconds
        row.outcomes += outcomes
        word = "FAILED" if any(each.result == FAILED for each in outcomes) else "ok"
        print(f"{clock(seconds):>6}  {word:6} {job.owner}: {job.name} "
              f"({clock(ended.seconds)}, CPU {clock(ended.cpu_seconds)})", flush=True)

    def _judged(self, outcome: Outcome) -> Outcome:
        if outcome.result != SKIPPED or skips.is_allowed(outcome, self._allowances, self._in_all):
            return outcome
        return Outcome(outcome.test, FAILED, f"skipped, which {skips.FILE} does not allow: {outcome.reason}")

    def counts_for_all(self, stage: str) -> bool:
        row = self.rows[stage]
        return not row.having(FAILED) and all(
            skips.is_allowed(each, self._allowances, in_all=True) for each in row.having(SKIPPED))

    def show(self, seconds: float) -> bool:
        """Returns whether everything has passed."""
        for log in self._failed_logs[:FAILURES_SHOWN_MAX]:
            print(f"\n==== from {log.relative_to(self._top)}", *excerpt(log), sep="\n")
        print(f"\n{'':24}{'tests':>6}{'CPU':>8}{'budget':>8}")
        for name, row in self.rows.items():
            word = "FAILED" if row.having(FAILED) else "ok"
            remark = "  over its budget" if row.cpu_seconds > row.budget else ""
            print(f"{word:7}{name:17}{len(row.outcomes):6}{clock(row.cpu_seconds):>8}"
                  f"{clock(row.budget):>8}{remark}")
        cpu_seconds = sum(row.cpu_seconds for row in self.rows.values())
        print(f"{clock(seconds)} on the clock, {clock(cpu_seconds)} of CPU time\n")
        counts: collections.Counter[str] = collections.Counter()
        for result in (PASSED, SKIPPED, FAILED):
            for name, row in self.rows.items():
                counts[result] += len(row.having(result))
                for each in row.having(result) if result != PASSED else []:
                    print(f"{result}: {name}: {each.test}" + (each.reason and f" ({each.reason})"))
        print(f"{counts[PASSED]} passed, {counts[FAILED]} failed, {counts[SKIPPED]} skipped")
        return counts[FAILED] == 0
