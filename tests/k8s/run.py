"""Runs the chart and the image on a real Kubernetes, which it starts on this machine.

  ./dev k8s                       everything once
  ./dev k8s chart                 installations, upgrades and wrong input
  ./dev k8s volume --times 20     one group of stories, or one story, under load
  ./dev k8s shell                 a shell in which kubectl and helm speak to that Kubernetes

Exit status: 0 nothing was wrong; 1 something was; 2 it could not begin.
"""

import argparse
import concurrent.futures
import pathlib
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest

import images
import installations
import totals
from checker.attack import Programs
from faults import counts
from k8s.kube import sandbox
from k8s.kube.cluster import Cluster, why_not
from stories import STORIES
from trial import Trial

HERE = pathlib.Path(__file__).resolve().parent
TOP = HERE.parent.parent
GROUPS = ["chart", *dict.fromkeys(story.group for story in STORIES)]
NAMES = list(dict.fromkeys([*GROUPS, *(story.name for story in STORIES), "shell"]))
TIMES_A_RELEASE_MAX = 5


def positive(text: str) -> int:
    if int(text) < 1:
        raise ValueError(text)
    return int(text)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./dev k8s", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="NAME", help=", ".join(NAMES))
    parser.add_argument("--times", type=positive, default=1, metavar="N", help="how often a story is played (1)")
    parser.add_argument("--together", type=positive, default=1, metavar="N",
                        help="how many releases run side by side (1)")
    parser.add_argument("--rate", type=positive, default=300, metavar="N",
                        help="publishes a second at each release (300)")
    parser.add_argument("--only", default="", metavar="WORD", help="run the tests of `chart` with this in their name")
    parser.add_argument("--write", action="store_true",
                        help="add all runs since the last --write to the table in docs; alone, it runs nothing")
    parser.add_argument("--godwit", type=pathlib.Path, default=TOP / "build/release/bin/godwit", metavar="PATH",
                        help="the broker, with godwit_checker beside it")
    parser.add_argument("--inside", type=pathlib.Path, help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    if unknown := set(arguments.names) - set(NAMES):
        parser.error(f"there is no {unknown.pop()}; choose from {', '.join(NAMES)}")
    if not arguments.names and not arguments.write:
        arguments.names = GROUPS
    return arguments


def plan_trials(arguments: argparse.Namespace, tags: list[str]) -> list[Trial]:
    trials = []
    for story in (one for name in arguments.names for one in STORIES if name in (one.group, one.name)):
        if story.image not in tags:
            print(f"skipped: {story.name} (there is no image of the first release)")
            continue
        trials += [Trial(story, min(left, TIMES_A_RELEASE_MAX), arguments.rate, random.randrange(10**6))
                   for left in range(arguments.times, 0, -TIMES_A_RELEASE_MAX)]
    return trials


def play(trials: list[Trial], cluster: Cluster, programs: Programs, together: int) -> bool:
    sums: dict = {}
    with concurrent.futures.ThreadPoolExecutor(together) as pool:
        running = {pool.submit(trial.run, cluster, programs): trial for trial in trials}
        for done in concurrent.futures.as_completed(running):
            done.result()
            trial = running[done]
            for finding in [f"FAILED: {one}" for one in trial.wrong] + trial.weaknesses:
                print(f"{trial.name}: {finding}", flush=True)
            counts.add_to(sums, {trial.story.name: totals.of(trial)})
            counts.add(totals.UNWRITTEN, trial.story.name, totals.of(trial))
    print("", *totals.table(sums), sep="\n")
    return not any(trial.wrong for trial in trials)


def run_inside(arguments: argparse.Namespace) -> bool:
    archives = {path.stem: path for path in arguments.inside.glob("*.tar")}
    cluster = Cluster(arguments.inside, list(archives.values()))
    programs = Programs(arguments.godwit, arguments.godwit.with_name("godwit_checker"))
    passed = True
    if "shell" in arguments.names:
        subprocess.run(["bash"], check=False)
    if "chart" in arguments.names:
        suite = installations.suite(cluster, programs.godwit, list(archives), arguments.only)
        passed = unittest.TextTestRunner(verbosity=2).run(suite).wasSuccessful()
    if trials := plan_trials(arguments, list(archives)):
        passed &= play(trials, cluster, programs, arguments.together)
    return passed


def run_outside(godwit: pathlib.Path) -> int:
    """Does what needs the network, and then starts this program again in the sandbox."""
    if reason := why_not() or images.why_not():
        print(f"skipped: {reason}", file=sys.stderr)
        return 2
    (TOP / "build" / "k8s").mkdir(parents=True, exist_ok=True)
    folder = pathlib.Path(tempfile.mkdtemp(prefix="run-", dir=TOP / "build" / "k8s"))
    images.provide(godwit, folder)
    print(f"Kubernetes starts. After a failure, the logs stay in {folder}", flush=True)
    status = sandbox.run([sys.executable, *sys.argv, f"--inside={folder}"])
    if status == 0:
        shutil.rmtree(folder)
    return status


def main() -> int:
    arguments = parse_arguments()
    if arguments.inside:
        return 0 if run_inside(arguments) else 1
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: sys.exit(130))
    status = run_outside(arguments.godwit) if arguments.names else 0
    if arguments.write:
        totals.write()
    return status


if __name__ == "__main__":
    sys.exit(main())
