"""Measures a message to a shared group against one to a plain subscriber, beside version 0.2.0.

  fan-in   500 publishers with 2 in flight each; one plain subscriber, or a group of four
  paced    the same clients at 2,000 messages a second
  pool     16 publishers with 60 in flight each; a plain subscriber for each, or a group of 16

The clients are spread over three nodes, and use QoS 1. CPU time is the sum over the nodes.
A missed target is printed. The exit status is 1 only if a message was lost or a run has failed.
"""

import argparse
import pathlib
import signal
import sys
import tempfile
import unittest

from bench.costs import figures, traffic
from bench.costs.figures import RELEASED, THIS, Figures, number
from bench.costs.nodes import Nodes
from bench.harness import programs
from bench.harness.broker import PortSource
from faults.marks import line
from fleet import FAILURES, FLEET, circumstances, copy_programs, turns

MULTIPLE_MAX = 1.5
PLAIN, GROUP = "plain", "group"
# Each load has the options of its publishers, the topology of its plain subscribers, and the size of its group.
LOADS = {"fan-in": ({"publishers": 500, "window": 2}, "fanin", 4),
         "paced": ({"publishers": 500, "rate": 2000}, "fanin", 4),
         "pool": ({"publishers": 16, "window": 60}, "pairs", 16)}
HEAD = ("Load", "Program", "Plain, CPU µs", "Group, CPU µs", f"Multiple (at most {MULTIPLE_MAX})",
        "Plain, entries", "Group, entries", "Plain, a second", "Group, a second")


def compare(nodes: Nodes, generators: traffic.Generators, load: str, rounds: int) -> tuple[Figures, Figures]:
    """Returns the medians of the plain subscribers and of the group."""
    publishers, topology, members = LOADS[load]
    receivers = {PLAIN: {"topology": topology}, GROUP: {"topology": "shared", "subscribers": members}}
    found: figures.Rounds = {PLAIN: [], GROUP: []}
    for turn, kind in enumerate(turns(list(found), rounds)):
        # A group outlives its members for a while, so each run has topics of its own.
        found[kind].append(traffic.by_godwit_load(nodes, generators, qos=1, protocol=5, ports=nodes.all_ports,
                                                  prefix=f"{load}-{turn}", **publishers, **receivers[kind]))
    return figures.summary(found[PLAIN]), figures.summary(found[GROUP])


def row(load: str, program: str, plain: Figures, group: Figures) -> str:
    multiple = group["cpu_us"] / plain["cpu_us"]
    verdict = " MISSED" if program == THIS and multiple > MULTIPLE_MAX else ""
    return line([f"`{load}`", program, number(plain["cpu_us"]), number(group["cpu_us"]), f"{multiple:.2f}{verdict}",
                 *(number(one[name]) for name in ("entries", "rate") for one in (plain, group))])


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./dev bench groups", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--godwit", metavar="PROGRAM", default=programs.RELEASE / "godwit")
    parser.add_argument("--released", metavar="PROGRAM", help="what it is compared with; else 0.2.0")
    parser.add_argument("--only", choices=(THIS, RELEASED), help="measure one of the two programs")
    parser.add_argument("--loads", type=lambda text: text.split(","), default=list(LOADS), metavar="A,B")
    parser.add_argument("--rounds", type=int, choices=range(1, 21), default=3, metavar="N", help="of every load (3)")
    parser.add_argument("--seconds", type=int, choices=range(1, 61), default=3, metavar="N", help="of a round (3)")
    arguments = parser.parse_args()
    if set(arguments.loads) - set(LOADS):
        parser.error(f"the loads are {', '.join(LOADS)}")
    return arguments


def main() -> int:
    arguments = parse_arguments()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(130))  # The nodes have to end too.
    with tempfile.TemporaryDirectory(prefix="bench-groups-") as folder:
        try:
            godwits = copy_programs(arguments, pathlib.Path(folder), FLEET.release)
        except (unittest.SkipTest, OSError) as error:
            print(f"groups: {error}", file=sys.stderr)
            return 2
        print(circumstances(godwits), "", line(HEAD), line(["---"] * 2 + ["---:"] * (len(HEAD) - 2)), sep="\n")
        status = 0
        for program, godwit in godwits.items():
            generators = traffic.Generators(godwit, arguments.seconds)
            try:
                with Nodes(godwit, PortSource(), 3, ()) as nodes:
                    nodes.wait_until_at_rest()
                    for load in arguments.loads:
                        print(row(load, program, *compare(nodes, generators, load, arguments.rounds)), flush=True)
            except FAILURES as error:
                print(f"FAILED {program}: {error!r}", flush=True)
                status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
