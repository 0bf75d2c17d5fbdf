"""Runs clusters whose nodes all have the same planted bug (base/mutant.h), and says whether their
clients notice.

  planted.py                     every bug below
  planted.py --attacks 5 kName   only this one, with so many seeds at most

Needs build/mutants/bin/godwit (./dev build mutants godwit). Fails if one is not noticed.
"""

import argparse
import os
import pathlib
import shutil
import signal
import sys

from checker import attack, strikes
from sim.mutants import read_mutants

HERE = pathlib.Path(__file__).resolve().parent
TOP = HERE.parent.parent
SECONDS = 8
# Maps a fault to the planted bugs that it reveals. Most other bugs need states that only a
# simulator reaches.
SHOWS = {
    "kill": ["PublishesRepeats", "WillLostWithOwner", "NewIdsOnReconnect", "AsksOnlyOnce",
             "OutboxNotResent", "TakesLaneGaps"],
    "restart": ["SessionNeverPresent", "WillFiresTwice", "WillAfterDisconnect", "WindowEndsAtClose",
                "ForgetsQos2Id", "WillsMatchNobody", "FencesNobody", "RetainedReadForgotten",
                "OpensBeforeFenced", "ReturnIsLost", "RoutesOnlyAtLeader", "RetainedOnlyAtLeader",
                "RetainedStaysElsewhere", "ServesStrangers"],
    "kill-all": ["PubackBeforeCommit", "SubscriptionNotWritten",
                 "RetainedNotWritten", "LaneNotWritten", "StateNotRead", "OutboxNotWritten",
                 "StateOvertakesLog", "RoutesUnknownAtStart", "RetainedUnknownAtStart"],
    "cut": ["AppliesUncommitted"],
    "forget-all": ["NeverSyncs"],  # This fault needs root.
}


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--attacks", type=int, default=3, metavar="N", help="seeds to try (3)")
    parser.add_argument("names", nargs="*", metavar="kName")
    return parser.parse_args()


def noticed(number: int, fault: str, attacks: int) -> str:
    """Returns the finding of the first attack that noticed the bug, or ""."""
    programs = attack.Programs(TOP / "build" / "mutants" / "bin" / "godwit",
                               TOP / "build" / "release" / "bin" / "godwit_checker")
    # The nodes inherit this variable.
    os.environ["PLANTED_BUG"] = str(number)
    for seed in range(1, attacks + 1):
        folder = TOP / "build" / "checker" / f"planted-{number}-{seed}"
        shutil.rmtree(folder, ignore_errors=True)
        plan = attack.Plan(seed, [strikes.BY_NAME[fault]], SECONDS)
        try:
            found = attack.attack(plan, programs, folder)
        finally:
            shutil.rmtree(folder, ignore_errors=True)
        if found.wrong:
            # Violations come first: leftovers of clients that wait forever are only a consequence.
            return f"seed {seed}: {(found.judgement.violations or found.wrong)[0][:160]}"
    return ""


def main() -> int:
    arguments = parse_arguments()
    # SIGTERM also stops the nodes.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(130))
    numbers = {mutant.name: mutant.number for mutant in read_mutants(TOP)}
    wanted = {name.removeprefix("k") for name in arguments.names}
    missed = 0
    for fault, names in SHOWS.items():
        for name in names:
            if not wanted or name in wanted:
                how = noticed(numbers[name], fault, arguments.attacks)
                missed += not how
                print(f"{numbers[name]} {name}, {fault}: {how or 'NOT NOTICED'}", flush=True)
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
