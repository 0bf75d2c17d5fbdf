#!/usr/bin/env python3
"""Runs the stages of tests/stages.toml.

  ./dev test                   the gate: what has to pass before a change lands
  ./dev test changed           the stages that the changed files need, from both tiers
  ./dev test all [PART ...]    the gate and the second tier, or some parts of them
  ./dev test STAGE ...         these stages
"""

import argparse
import os
import pathlib
import random
import subprocess
import sys

from testing import changes, orphans, plan as plans, record
from testing.changes import Selection
from testing.plan import GATE, Plan, PlanError
from testing.run import Run

TOP = pathlib.Path(__file__).resolve().parent.parent
INTERRUPTED = 130


def known(kind: str, words: list[str], names: list[str]) -> list[str]:
    for word in words:
        if word not in names:
            raise PlanError(f"there is no {kind} `{word}`; the {kind}s are: {' '.join(names)}")
    return words


def choose(plan: Plan, options: argparse.Namespace) -> Selection:
    words = options.words
    os.environ[changes.SINCE] = options.since
    changed = changes.changed_paths(plan.top)
    if words == ["changed"]:
        selection = changes.select(plan, changed)
    elif words[:1] == ["all"]:
        selection = dict.fromkeys(plan.stages_of(*known("part", words[1:], plan.parts) or plan.parts))
    else:
        words = [name for word in words for name in plan.former.get(word, [word])]
        selection = dict.fromkeys(known("stage", words, list(plan.stages)) or plan.stages_of(GATE))
    wanted = record.missing(plan) if options.rest else plan.stages
    return {name: modules for name, modules in selection.items() if name in wanted}


def show(plan: Plan, selection: Selection) -> None:
    name_width, part_width = max(map(len, plan.stages)), max(map(len, plan.parts))
    for stage in (plan.stages[name] for name in selection):
        print(f"{stage.name:{name_width}}  {stage.part:{part_width}}  {stage.about}")


def prepare(plan: Plan, selection: Selection, jobs: int) -> None:
    """Installs what the stages need beyond the gate, and sets the variables of their commands."""
    if groups := sorted({group for name in selection for group in plan.stages[name].packages}):
        subprocess.run([plan.top / "dev", "packages", *groups], check=True)
    # Searches of two runs must not overlap, so the first seed is not taken from the clock.
    os.environ.setdefault("NEW_SEED", str(random.randrange(10**6, 10**9)))
    os.environ.update(TOP=str(plan.top), PYTHON=sys.executable, JOBS=str(jobs), PYTHONHASHSEED="1")
    os.environ["GODWIT_BIN"] = str(plan.top / "build/release/bin/godwit")
    # A test must not see a tree with half of its rooms and call that a success.
    os.environ["GODWIT_COMPLETE"] = "1"


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev test", description=__doc__,
                                     formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("words", nargs="*", help=argparse.SUPPRESS)
    parser.add_argument("--list", action="store_true", help="name the stages, and run nothing")
    parser.add_argument("--rest", action="store_true", help="leave out what has passed on this commit")
    parser.add_argument("--since", metavar="COMMIT", default="", help="find the changed files by this commit")
    parser.add_argument("--jobs", type=int, default=1, help="the processors to use")
    options = parser.parse_intermixed_args()
    try:
        if options.jobs < 1:
            raise PlanError("--jobs is at least 1")
        plan = plans.read(TOP)
        selection = choose(plan, options)
        if options.list:
            show(plan, selection)
            return 0
        if not selection:
            print("No stage has to run.")
            return 0
        print(f"Stages: {' '.join(selection)}. Each job has its log in build/test.", flush=True)
        prepare(plan, selection, options.jobs)
        with orphans.ended_afterwards():
            return 0 if Run(plan, selection, options.jobs, in_all=options.words[:1] == ["all"]).run() else 1
    except (PlanError, subprocess.CalledProcessError) as error:
        print(f"dev: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("dev: interrupted", file=sys.stderr)
        return INTERRUPTED


if __name__ == "__main__":
    sys.exit(main())
