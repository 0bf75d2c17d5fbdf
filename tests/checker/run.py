"""Attacks a cluster of three nodes and judges it by what its clients saw.

  run.py --seconds 300                     all faults, in any order
  run.py --seconds 60 --faults kill,pause  only these; --list names all
  run.py --seed 7                          the same clients and the same plan of faults again

Exit status: 0 nothing was wrong; 1 something was; 2 it could not begin; 3 too little happened to
say so. README.md says how to read the table and what is judged.
"""

import argparse
import pathlib
import shutil
import signal
import sys
import time

from checker import attack, ground, record, strikes
from faults import reports
from kit.seeds import seed_of_a_search

HERE = pathlib.Path(__file__).resolve().parent
TOP = HERE.parent.parent
RELEASE = TOP / "build" / "release" / "bin"


def parse_arguments():
    parser = argparse.ArgumentParser(prog="./dev check-cluster", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=float, default=120, metavar="N",
                        help="so long new faults begin (120); the last one and the end come on top")
    parser.add_argument("--strikes", type=int, default=attack.Plan.strikes_max, metavar="N",
                        help="end after so many faults, if --seconds are not over before")
    parser.add_argument("--faults", metavar="A,B",
                        help="only these, in turn; else all but the upgrades, those with edge nodes (`edges`) "
                             "and those with three copies (`spread`) or five (`pair`)",
                        default=",".join(fault.name for fault in strikes.FAULTS
                                         if not (fault.needs_previous or fault.needs_edges or fault.spreads)))
    parser.add_argument("--previous", type=pathlib.Path, metavar="PATH",
                        help="the earlier broker of the upgrades, such as that of ./dev previous 59292b3")
    parser.add_argument("--seed", type=int, metavar="S",
                        help="decides who the clients are and what strikes when; "
                             "else GODWIT_TEST_SEED, or another each time")
    parser.add_argument("--rate", type=int, default=1500, metavar="N",
                        help="publishes a second, between faults (1500)")
    parser.add_argument("--readers", choices=("many", "few"), default="many",
                        help="few: one fast reader for most messages, which allows a higher rate")
    parser.add_argument("--lease", type=int, metavar="MS", help="cluster.lease_milliseconds of the nodes")
    parser.add_argument("--threads", type=int, nargs="+", default=(), metavar="N",
                        help="threads of each kind; the nodes take several numbers in turn")
    parser.add_argument("--list", action="store_true", help="tell the faults, and end")
    parser.add_argument("--keep", action="store_true",
                        help="keep history and data of a run without violations too")
    parser.add_argument("--counts", type=pathlib.Path, metavar="FILE",
                        help="add the faults to those of earlier runs in this file")
    parser.add_argument("--write", action="store_true",
                        help="write the counts of this version to results.md and docs/durability.md")
    parser.add_argument("--godwit", type=pathlib.Path, default=RELEASE / "godwit", metavar="PATH",
                        help="the broker, with godwit_checker beside it; else those of the release")
    return parser.parse_args()


def fail(text: str):
    print(f"check-cluster: {text}", file=sys.stderr)
    sys.exit(2)


def chosen(arguments) -> list:
    """Returns the faults that the command line selects."""
    with_edges = [fault.name for fault in strikes.FAULTS if fault.needs_edges and not fault.needs_previous]
    spreading = [fault.name for fault in strikes.FAULTS if fault.spreads and not fault.stands_alone]
    names = [name for word in arguments.faults.split(",") if word
             for name in {"edges": with_edges, "spread": spreading}.get(word, [word])]
    unknown = [name for name in names if name not in strikes.BY_NAME]
    if unknown or not names:
        fail(f"no fault {', '.join(unknown) or 'at all'}; --list names them")
    if len(set(names)) > 1 and (lone := [name for name in names if strikes.BY_NAME[name].stands_alone]):
        fail(f"{lone[0]} goes with no other fault")
    if arguments.previous is None and any(strikes.BY_NAME[name].needs_previous for name in names):
        fail("an upgrade needs --previous")
    if set(names) & set(with_edges) and any(name == "alone" or strikes.BY_NAME[name].needs_previous for name in names):
        fail("edge nodes run neither beside an earlier version nor beside a node alone")
    if set(names) & set(spreading) and (unfit := set(names) & strikes.OF_COPIES_EVERYWHERE):
        fail(f"a cluster with three copies of each shard cannot do {', '.join(sorted(unfit))}")
    return possible([strikes.BY_NAME[name] for name in names])


def possible(faults: list) -> list:
    """Returns the faults that this machine can inject. Faulty disks need root."""
    skipped = [fault.name for fault in faults if fault.on_disks]
    reason = ground.why_not() if skipped else ""
    if not reason:
        return faults
    print(f"skipped: {', '.join(skipped)} ({reason})")
    return [fault for fault in faults if not fault.on_disks] or fail("nothing is left")


def find_programs(arguments) -> attack.Programs:
    programs = attack.Programs(arguments.godwit, arguments.godwit.parent / "godwit_checker", arguments.previous)
    for program in (programs.godwit, programs.checker):
        if not program.exists():
            fail(f"there is no {program}; ./dev check-cluster builds it")
    return programs


def list_faults():
    for fault in strikes.FAULTS:
        print(f"{fault.name:14} {fault.row}  {fault.told}")
    print("\nDone elsewhere, in part or not at all:", *(gap.told for gap in strikes.GAPS), sep="\n")


def main() -> int:
    arguments = parse_arguments()
    if arguments.list:
        list_faults()
        return 0
    faults, programs = chosen(arguments), find_programs(arguments)
    # SIGTERM also stops the nodes.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(130))
    seed = arguments.seed if arguments.seed is not None else seed_of_a_search()
    folder = attack.EVIDENCE / f"seed-{seed}"
    shutil.rmtree(folder, ignore_errors=True)
    began = time.monotonic()
    print(f"--seed {seed}, everything is in {folder}", flush=True)
    plan = attack.Plan(seed, faults, arguments.seconds, arguments.strikes, arguments.rate,
                       arguments.readers, arguments.lease, arguments.threads)
    if arguments.counts:
        record.REPORT.begin_run(arguments.counts, reports.version_of(programs.godwit))
    found = attack.attack(plan, programs, folder)
    print(found.table())
    print(f"{time.monotonic() - began:.0f} s; {found.sentence()}")
    if arguments.counts:
        record.add(arguments.counts, found)
        record.REPORT.end_run(arguments.counts, sys.argv[1:], has_passed=found.status == 0)
        if arguments.write:
            record.write(arguments.counts)
    if found.status == 0 and not arguments.keep:
        shutil.rmtree(folder)
    return found.status


if __name__ == "__main__":
    sys.exit(main())
