#!/usr/bin/env python3
"""Switches on each planted bug of the rooms' mutant.h and checks that a scenario or seed finds it.

  mutants.py [--build DIR] [--seeds N] [--cpu-seconds N] [--jobs N] [name or number ...]
  mutants.py --renew NUMBER    searches the bug anew, and keeps the shrunk script that finds it
  mutants.py --clean DIR       checks that no program or library of a build has a planted bug

A bug is found when a scenario, a kept script (tests/data/cluster/planted) or one of N seeds of a
simulator fails with it, also by a CHECK. Fails if one survives, or if its script has gone STALE.
Only the number of seeds limits a search, so the speed of the machine does not change the result.
A search that is killed, as after --cpu-seconds, fails as UNDECIDED.
"""

import argparse
import concurrent.futures
import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
from dataclasses import dataclass

TOP = pathlib.Path(__file__).resolve().parent.parent.parent
ROW = re.compile(r"^\s*k(\w+) = (\d+),\s*// (.*)$", re.MULTILINE)
ENUMERATOR = re.compile(r"^\s*k\w+ =", re.MULTILINE)
SEEDS = 10000
STORM_SEEDS = 500  # A storm takes far longer than a seed of the other simulators.
# This limit only ends a search that hangs. Such a search says nothing about its bug.
CPU_SECONDS = 3600
NOT_STARTED = (126, 127)  # prlimit ends with these if it cannot run the program.
OF_THE_BROKER = 300  # Bugs from this number on do not concern consensus.
SCRIPTS = TOP / "tests" / "data" / "cluster" / "planted"
# godwit_cluster_sim searches a bug with the first theme that has it, and otherwise with "alone".
THEMES = {
    "founding": {501, 502, 503, 508},
    "disks": {*range(504, 520)},
    "scaling": {*range(520, 531), *range(532, 540)},
    "copies": {724, 743},
    "many": {540, 738, 762},
    "moves": {*range(541, 560)},
    "three": {211, *range(332, 337), 340, 341, 344, 346, *range(359, 400), *range(412, 430), *range(600, 610),
              620, 621, 704, *range(706, 710), 711, 712, 715, 716, 718, 731, 736, 737, 739, *range(746, 755), 756, 757,
              759, 760, 764},
    "outage": {755, 761},
}
OF_THE_MODEL = {*range(382, 385), *range(417, 421)}  # These bugs show without any fault.
# These bugs need a script of a cluster, most of them with edge nodes, witnesses or workers.
OF_CLUSTER_SCENARIOS = {369, 393, *range(610, 620), *range(650, 670), 710, 713, 714, 717, 719, 722, 723,
                        *range(725, 731), *range(732, 736), *range(740, 743)}
OF_STORMS = {395, 427}  # These bugs need a load that makes a node slow.
OF_THE_STORE = {422, 423}  # These bugs show without any fault, in a single node with its store.
# These bugs run only when they are named. They take tens of thousands of seeds or are never found,
# because another rule compensates for them, or because all clients here are the same user (342:
# tests/checker/planted.py).
RARE = {336, 341, 342, 343, 363, 367, 370, 375, 377, 378, 379, 380, 381, 386, 387, 388, 389, 390, 391, 392, 394, 413, 414, 421, 749}
# A search for these bugs begins at a seed that is known to find them, which saves minutes. If a
# change of the broker makes that seed miss, the search goes on from there.
FIRST_SEEDS = {208: 1978, 212: 135683624, 418: 1135, 420: 2803}
OF_THE_COMMIT_CYCLE = {210}  # Scenarios and godwit_sim have their own disk.
OF_THE_GROUPS = range(330, 340)  # These bugs concern shared groups, whose homes are fronts.
OF_GROUP_SCENARIOS = range(640, 646)  # These bugs need a script with a busy shared group.
# Bugs from this number on do not concern shards, and godwit_session_sim has no fronts.
OF_THE_FRONTS = 400


class Undecided(Exception):
    """A search has neither found its bug nor played all its seeds."""


@dataclass(frozen=True)
class Mutant:
    name: str
    number: int
    text: str


def read_mutants(top=TOP):
    mutants = []
    for header in sorted([*top.glob("cluster/**/mutant.h"), *top.glob("broker/**/mutant.h")]):
        source = header.read_text(encoding="utf-8")
        rows = ROW.findall(source)
        if len(rows) != len(ENUMERATOR.findall(source)):
            raise ValueError(f"{header}: write each planted bug on one line: kName = 1,  // Text.")
        mutants += [Mutant(name, int(number), text) for name, number, text in rows]
    return sorted(mutants, key=lambda mutant: mutant.number)


def run(words, options):
    """Returns (found nothing, output)."""
    done = subprocess.run(["prlimit", f"--cpu={options.cpu_seconds}", "--core=0", *words],
                          capture_output=True, text=True, check=False, cwd=TOP)
    if done.returncode == -signal.SIGKILL:
        raise Undecided(f"{pathlib.Path(words[0]).name} was killed before its end; "
                        f"it may use {options.cpu_seconds} CPU seconds")
    if done.returncode in NOT_STARTED:
        raise OSError(done.stderr)
    return done.returncode == 0, done.stdout + done.stderr


def first_match(pattern, text, otherwise):
    found = re.search(pattern, text, re.MULTILINE)
    return found.group(1) if found else otherwise


def find_by_seed(program, mutant, options, seeds=SEEDS):
    """Returns the simulator's failure message, or None if it did not fail."""
    fine, said = run([str(options.build / "bin" / program), "--mutant", str(mutant.number),
                      "--first", str(FIRST_SEEDS.get(mutant.number, 1)),
                      "--count", str(options.seeds or seeds)], options)
    if fine:
        return None
    otherwise = f"{program}: {said[-200:].strip()}"
    return first_match(r"((?:FAILED|aborted): seed .*)$", said, otherwise).replace("FAILED: ", "")


def find_in_cluster(theme: str, mutant: Mutant, options: argparse.Namespace) -> str | None:
    """Plays the bug's script if it has one, and otherwise seeds. Either must pass without the bug."""
    program = str(options.build / "bin" / "godwit_cluster_sim")
    script = SCRIPTS / f"{mutant.number}.txt"
    is_kept = script.exists() and not options.renew
    with tempfile.TemporaryDirectory() as found:
        search = ["--theme", theme, "--stop", "--found", found, "--shrink", "200" if options.renew else "0"]
        words = ["--replay", str(script)] if is_kept else ["--first", "1", "--count", str(options.seeds or SEEDS), *search]
        fine, said = run([program, "--mutant", str(mutant.number), *words], options)
        if fine and is_kept:
            raise Undecided(f"{script.name} is STALE; ./dev mutants --renew {mutant.number} makes a new one")
        if fine:
            return None
        if options.renew:
            script.write_bytes(min(pathlib.Path(found).iterdir()).read_bytes())
        if script.exists() and not run([program, "--replay", str(script)], options)[0]:
            raise Undecided(f"{script.name} fails without the bug too")
        seed = first_match(r"^FAILED: seed (\d+)", said, "")
        if seed and not run([program, "--mutant", "0", "--first", seed, "--count", "1", *search], options)[0]:
            raise Undecided(f"seed {seed} of the theme {theme} fails without the bug too")
    return str(first_match(r"^FAILED: (.{,160})", said, said[-200:].strip()))


def find_by_scenario(mutant, options):
    fine, said = run([str(options.build / "bin" / "raft_scenarios"), "--mutant", str(mutant.number)],
                     options)
    if fine:
        return None
    played = re.findall(r"^running (\S+)", said, re.MULTILINE)
    return "scenario " + first_match(r"^FAILED (\S+)", said, played[-1] if played else "?")


def find_by_cluster_scenario(mutant, options):
    fine, said = run([str(options.build / "bin" / "cluster_scenarios"), "--gtest_fail_fast",
                      "--mutant", str(mutant.number)], options)
    return None if fine else "scenario " + first_match(r"^\[  FAILED  \] (\S+)", said, said[-200:].strip())


def find(mutant, options):
    """Returns the scenario or seed that found the bug, or None."""
    found = None
    if mutant.number in OF_CLUSTER_SCENARIOS or mutant.number in OF_GROUP_SCENARIOS:
        return find_by_cluster_scenario(mutant, options)
    if mutant.number in OF_STORMS:
        return find_by_seed("godwit_storm_sim", mutant, options, STORM_SEEDS)
    if mutant.number in OF_THE_MODEL:
        return find_by_seed("model_check_nodes", mutant, options)
    if mutant.number in OF_THE_STORE:
        return find_by_seed("model_check_store", mutant, options)
    for theme, numbers in THEMES.items():
        if mutant.number in numbers:
            return find_in_cluster(theme, mutant, options)
    if mutant.number < OF_THE_BROKER and mutant.number not in OF_THE_COMMIT_CYCLE:
        found = (find_by_scenario(mutant, options)
                 or find_by_seed("godwit_sim", mutant, options))
    if mutant.number < OF_THE_FRONTS and mutant.number not in OF_THE_GROUPS:
        found = found or find_by_seed("godwit_session_sim", mutant, options)
    return found or find_in_cluster("alone", mutant, options)


def verdict(mutant, options):
    """Returns whether the bug was found, and the words for its line."""
    try:
        how = find(mutant, options)
    except Undecided as why:
        return False, f"UNDECIDED: {why}"
    return how is not None, how or "SURVIVES"


def planted_symbols(build):
    """Returns the number of a build's programs and libraries, and those with planted bugs."""
    found = []
    files = list((build / "bin").glob("*")) + list(build.rglob("lib*.a"))
    for file in files:
        if file.is_file():
            said = subprocess.run(["nm", "--no-sort", str(file)], capture_output=True, text=True, check=False)
            if "planted_mutant" in said.stdout or "plant_mutant" in said.stdout:
                found.append(str(file))
    return len(files), found


def check_clean(build):
    count, found = planted_symbols(build)
    for file in found:
        print(f"{file} has planted bugs")
    print(f"{count} programs and libraries, {len(found)} with planted bugs")
    return 1 if found or count == 0 else 0


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--build", type=pathlib.Path, default=TOP / "build" / "mutants")
    parser.add_argument("--seeds", type=int, help=f"of each search ({SEEDS}, or {STORM_SEEDS} storms)")
    parser.add_argument("--cpu-seconds", type=int, default=CPU_SECONDS)
    parser.add_argument("--jobs", type=int, default=os.cpu_count())
    parser.add_argument("--renew", action="store_true")
    parser.add_argument("--clean", type=pathlib.Path, metavar="DIR")
    parser.add_argument("names", nargs="*", metavar="name")
    options = parser.parse_args()
    if options.clean:
        return check_clean(options.clean.resolve())
    options.build = options.build.resolve()
    mutants = [mutant for mutant in read_mutants()
               if (mutant.number not in RARE if not options.names
                   else mutant.name in options.names or str(mutant.number) in options.names)]
    missed = 0
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        for mutant, (is_found, how) in zip(mutants, pool.map(lambda one: verdict(one, options), mutants)):
            missed += not is_found
            print(f"{mutant.number} {mutant.name}: {how}", flush=True)
    print(f"{len(mutants) - missed} of {len(mutants)} planted bugs found")
    return 1 if missed or not mutants else 0


if __name__ == "__main__":
    sys.exit(main())
