"""Runs client tests of the releases against today's program, and judges them. It builds nothing.

GODWIT_BIN names the program; without it the builds below build/ are tried.
"""

import argparse
import collections
import os
import sys
import time

from kit.broker import TOP, program
from releases import suites
from releases.suites import ReleasedModule
from testing import jobs, skips
from testing.plan import PlanError, matches
from testing.processes import Lanes
from testing.reports import FAILED, PASSED, SKIPPED, Outcome
from testing.summary import Row, Summary

STAGE = "releases"


def choose(words: list[str]) -> list[ReleasedModule]:
    modules, chosen = suites.modules(), {}
    for word in words or ["*"]:
        named = {each.name: each for each in modules if matches(each.name, [word, f"{word}/*", f"*/{word}"])}
        if not named:
            raise PlanError(f"there is no release or module `{word}`")
        chosen |= named
    return list(chosen.values())


def run(modules: list[ReleasedModule], processors: int) -> list[Outcome]:
    os.environ.update(GODWIT_BIN=os.path.abspath(program()), PYTHONHASHSEED="1")
    (TOP / jobs.RESULTS / STAGE).mkdir(parents=True, exist_ok=True)
    summary, began = Summary(TOP, skips.read(TOP), in_all=True), time.monotonic()
    summary.rows[STAGE] = Row(budget=0)
    lanes = Lanes(TOP, processors, lambda _: 0)
    lanes.add([each.new_job(STAGE) for each in modules])
    verdicts = []
    try:
        while ended := lanes.next_ended():
            outcomes = ended.job.outcomes(ended.exit_code)
            summary.take(ended, outcomes, time.monotonic() - began)
            verdicts += outcomes
    finally:
        lanes.end_all()
    return verdicts


def show(verdicts: list[Outcome]) -> None:
    known = [each for each in verdicts if each.result == PASSED and each.reason]
    for each in known:
        print(f"known: {each.test} ({each.reason})")
    for each in verdicts:
        if each.result != PASSED:
            print(f"{each.result}: {each.test} ({each.reason})")
    counts = collections.Counter(each.result for each in verdicts)
    print(f"{counts[PASSED] - len(known)} passed, {len(known)} differ as listed, {counts[FAILED]} failed, "
          f"{counts[SKIPPED]} skipped. The logs are in {jobs.RESULTS}/{STAGE}.")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("words", nargs="*", metavar="NAME", help="such as 0.2.0, test_wills or '0.2.0/test_tls*'")
    parser.add_argument("--judge", action="store_true", help="judge the last results again, and run nothing")
    parser.add_argument("--jobs", type=int, default=1, help="the processors to use, with four modules on each")
    options = parser.parse_intermixed_args()
    if options.jobs < 1:
        parser.error("--jobs is at least 1")
    try:
        chosen = choose(options.words)
    except PlanError as error:
        parser.error(str(error))
    for each in chosen:
        if each.why_left_out:
            print(f"left out: {each.name} ({each.why_left_out})")
    modules = [each for each in chosen if not each.why_left_out]
    verdicts = [one for each in modules for one in each.verdicts()] if options.judge else run(modules, options.jobs)
    show(verdicts)
    allowances = skips.read(TOP)
    results = {each.result for each in verdicts
               if not (each.result == SKIPPED and skips.is_allowed(each, allowances, in_all=True))}
    return 0 if results == {PASSED} else 1


if __name__ == "__main__":
    sys.exit(main())
