"""Measures the work of a node in clusters of several sizes, with three copies of each shard.

Each cluster gets the same fleet, whose clients are spread evenly over its nodes: absent sessions with
a subscription each, and pairs of a publisher and a persistent subscriber at QoS 1. Each node has the
same number of messages in flight. A node's figure is divided by the sessions or messages of the whole
cluster, so it falls if more nodes share the work.

A client of a larger cluster thus has more in flight, which saves system calls. A second load avoids
that: it has the same number of pairs for each node, and one message in flight for each pair.

A missed target is printed. The exit status is 1 only if a message was lost or a run has failed.
"""

import argparse
import pathlib
import shutil
import signal
import statistics
import sys
import tempfile
import time
from collections.abc import Sequence

from bench.costs import projection, shares
from bench.costs.figures import THIS, number
from bench.costs.nodes import Nodes
from bench.harness import programs
from bench.harness.broker import PortSource
from faults.marks import line
from fleet import FAILURES, circumstances
from kit.nodes import EVERYWHERE_NODES_MAX, NODES, NODES_MAX

SETTINGS = ("storage.ballast_bytes=0",)
ROWS = {"replicas": "Replicas of shards", "leaders": "Shards led",
        "session_bytes": "Session memory, bytes a session", "resident_bytes": "Resident memory, bytes a session",
        "disk_bytes": "On disk, bytes a session", "stored_bytes": "Bytes stored a message",
        "cpu_us": "CPU µs a message", "single_cpu_us": "CPU µs a message, one in flight a client",
        "batches": "Batches a message", "idle_percent": "Idle, % of a core"}
TOTALS = {"rate": "All nodes: messages a second", "elections": "All nodes: elections under load"}
# The mean of nine nodes may be this share of the mean of three.
TARGETS = {"session_bytes": 0.4, "disk_bytes": 0.4, "stored_bytes": 0.4, "cpu_us": 0.55, "single_cpu_us": 0.55}
IDLE_PERCENT_MAX = 2
FIVE = 5
FIVE_TO_THREE_MAX = 1.8  # A message may take so many times the CPU with five copies.


def measure_cluster(godwit: pathlib.Path, count: int, arguments: argparse.Namespace, copies: int = 3) -> shares.Shares:
    with Nodes(godwit, PortSource(), count, SETTINGS) as nodes:
        if arguments.everywhere:
            nodes.wait_until_at_rest()
        else:
            shares.spread_and_rest(nodes, str(godwit), copies)
        found = shares.of_idleness(nodes) | shares.of_sessions(nodes, arguments.sessions)
        same_fleet, one_each = (
            shares.medians([shares.of_messages(nodes, pairs, window, arguments.seconds) for _ in range(arguments.rounds)])
            for pairs, window in ((arguments.pairs, count), (arguments.pairs * count, 1)))
        return found | same_fleet | {"single_cpu_us": one_each["cpu_us"],
                                     "elections": same_fleet["elections"] + one_each["elections"]}


def ratios(values: list[float], base: list[float]) -> list[float]:
    """Returns the ratio of the means, and that of the largest values."""
    return [of(values) / of(base) if of(base) else float("nan") for of in (statistics.mean, max)]


def table(found: dict[int, shares.Shares]) -> list[str]:
    least, *others = found
    head = ["A node: mean (largest)", *(f"{count} nodes" for count in found), *(f"{count} to {least}" for count in others)]
    lines = [line(head), line(["---", *["---:"] * (len(head) - 1)])]
    for name, title in ROWS.items():
        lines.append(line([
            title, *(f"{number(statistics.mean(one[name]))} ({number(max(one[name]))})" for one in found.values()),
            *("{:.2f} ({:.2f})".format(*ratios(found[count][name], found[least][name])) for count in others)]))
    return lines + [line([title, *(number(sum(one[name])) for one in found.values()), *[""] * len(others)])
                    for name, title in TOTALS.items()]


def verdicts(found: dict[int, shares.Shares]) -> list[str]:
    judged = [(f"{ROWS[name]}, 9 to 3", ratios(found[9][name], found[3][name])[0], target)
              for name, target in TARGETS.items() if {3, 9} <= found.keys()]
    judged.append((f"{ROWS['idle_percent']}, largest", max(max(one["idle_percent"]) for one in found.values()),
                   IDLE_PERCENT_MAX))
    return [f"- {what}: {figure:.2f}; at most {target}: {'met' if figure <= target else 'MISSED'}"
            for what, figure, target in judged]


def cost_of_five_copies(three: shares.Shares, five: shares.Shares) -> list[str]:
    lines = []
    for name in ("cpu_us", "single_cpu_us", "stored_bytes"):
        ratio = ratios(five[name], three[name])[0]
        lines.append(f"- {ROWS[name]}, all {len(five[name])} nodes: {number(sum(three[name]))} with three copies, "
                     f"{number(sum(five[name]))} with five: {ratio:.2f}; at most {FIVE_TO_THREE_MAX}: "
                     f"{'met' if ratio <= FIVE_TO_THREE_MAX else 'MISSED'}")
    return lines


def sizes(text: str) -> list[int]:
    return sorted(set(map(int, text.split(","))))


def parse(words: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./dev bench nodes", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--godwit", type=pathlib.Path, metavar="PROGRAM", default=programs.RELEASE / "godwit")
    parser.add_argument("--nodes", type=sizes, default=[3, 5, 9], metavar="A,B", help="the sizes of the clusters (3,5,9)")
    parser.add_argument("--sessions", type=int, default=18_000, metavar="N", help="of absent clients (18,000)")
    parser.add_argument("--pairs", type=int, default=450, metavar="N", help="also the messages in flight a node (450)")
    parser.add_argument("--rounds", type=int, default=3, metavar="N", help="of messages, whose median counts (3)")
    parser.add_argument("--seconds", type=int, choices=range(1, 61), default=4, metavar="N", help="of a round (4)")
    parser.add_argument("--everywhere", action="store_true", help="keep a copy on every node, for comparison")
    parser.add_argument("--five-copies", action="store_true", help="also measure five copies, from five nodes on")
    arguments = parser.parse_args(words)
    if arguments.five_copies and (arguments.everywhere or arguments.nodes[-1] < FIVE):
        parser.error("--five-copies needs five nodes, and does not go with --everywhere")
    most = EVERYWHERE_NODES_MAX if arguments.everywhere else NODES_MAX
    if not NODES <= arguments.nodes[0] <= arguments.nodes[-1] <= most:
        parser.error(f"--nodes go from {NODES} to {most}")
    if min(arguments.sessions, arguments.pairs, arguments.rounds) < 1:
        parser.error("--sessions, --pairs and --rounds begin at 1")
    if not arguments.godwit.is_file():
        parser.error(f"there is no {arguments.godwit}")
    return arguments


def main() -> int:
    arguments = parse(sys.argv[1:])
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(130))  # The nodes have to end too.
    found, compared = {}, []
    with tempfile.TemporaryDirectory(prefix="bench-nodes-") as folder:
        godwit = pathlib.Path(shutil.copy(arguments.godwit, folder))  # A build meanwhile changes nothing.
        about = circumstances({THIS: godwit})
        for count in arguments.nodes:
            began = time.monotonic()
            try:
                measured = measure_cluster(godwit, count, arguments)
                if arguments.five_copies and count >= FIVE:
                    compared += cost_of_five_copies(measured, measure_cluster(godwit, count, arguments, FIVE))
                found[count] = measured
                print(f"{count} nodes took {time.monotonic() - began:.0f} s", file=sys.stderr, flush=True)
            except FAILURES as error:
                print(f"FAILED with {count} nodes: {error}", flush=True)
    if found:
        fleet = f"The fleet has {arguments.sessions:,} absent sessions and {arguments.pairs:,} pairs."
        print("", *table(found), "", f"{about} {fleet}", "", *verdicts(found), *compared, sep="\n")
    if found and not arguments.everywhere:
        print("", *projection.table(found[max(found)]), sep="\n")
    return 0 if len(found) == len(arguments.nodes) else 1


if __name__ == "__main__":
    sys.exit(main())
