"""Measures what a message of the fleet load costs each thread of three nodes, with and without workers.

An earlier program, one thread and four workers take turns, each time as a new cluster. The figures
are medians of the rounds, in µs of CPU time a message, summed over the nodes. All clients use the
first node. A missed target is printed. The exit status is 1 only if a run has failed.
"""

import argparse
import collections
import contextlib
import itertools
import pathlib
import shutil
import signal
import sys
import tempfile

from bench.costs import figures
from bench.costs.figures import Figures, number
from bench.costs.loads import LOADS
from bench.costs.nodes import Nodes
from bench.costs.traffic import Generators
from bench.harness import procfs, programs
from bench.harness.broker import PortSource
from faults.marks import line
from fleet import FAILURES, circumstances, turns
from kit.metrics_page import NotServed
from run import raise_descriptor_limit

EARLIER, ONE, FOUR = "earlier", "one thread", "four workers"
SETTINGS = {EARLIER: (), ONE: ("shard_threads=1",), FOUR: ("shard_threads=4",)}
WORKERS = [f"shard-{index}" for index in range(4)]
OWN_ROWS = ("io-", "shard-", "peers", "commit")
EXCHANGE, OTHERS, SUM, RATE = "io-0 as the exchange", "other threads", "all threads", "messages a second"
SHARES = {"busiest": ("The busiest worker, of the workers' time", 0.30),
          "exchange": ("The exchange, of the node's time", 0.15),
          "exchanges": ("The three exchanges, of the three nodes' time", None),
          "first": ("All of io-0 with its clients, of the node's time", None)}
MULTIPLE_MAX = 1.3
STARTED_AHEAD = 2


class TimedNodes(Nodes):
    """Keeps the times of each node's threads whenever the counters are read."""

    def __init__(self, *arguments) -> None:
        super().__init__(*arguments)
        self._readings: list[list[collections.Counter]] = []

    def counters(self) -> Figures:
        counters = super().counters()
        self._readings.append([self._times_of(node) for node in self.nodes])
        return counters

    @staticmethod
    def _times_of(node) -> collections.Counter:
        """The kernel is asked, since an earlier program has no metrics of its threads."""
        times: collections.Counter = collections.Counter()
        with contextlib.suppress(NotServed):  # Only a node with workers has an exchange.
            times[EXCHANGE] = node.metric("godwit_shard_exchange_cpu_seconds_total")
        for name, seconds in procfs.named_cpu_seconds(node.process.pid):
            times[name if name.startswith(OWN_ROWS) else OTHERS] += seconds
            times[SUM] += seconds
        return times

    def spent(self) -> list[collections.Counter]:
        """Returns the seconds of each node between the last two readings."""
        return [after - before for before, after in zip(*self._readings[-2:])]


def shares_of(spent: list[collections.Counter]) -> Figures:
    """Each share is that of the node where it is highest. A share that a node lacks is left out."""
    shares = {"first": max(one["io-0"] / one[SUM] for one in spent)}
    if all(one[EXCHANGE] for one in spent):
        shares["exchange"] = max(one[EXCHANGE] / one[SUM] for one in spent)
        shares["exchanges"] = sum(one[EXCHANGE] for one in spent) / sum(one[SUM] for one in spent)
    workers = [[one[name] for name in WORKERS] for one in spent]
    if all(map(sum, workers)):
        shares["busiest"] = max(max(its) / sum(its) for its in workers)
    return shares


def measure(nodes: TimedNodes, generators: Generators) -> Figures:
    with contextlib.closing(nodes):
        nodes.wait_until_at_rest()
        found = LOADS["fleet"].measure(nodes, generators)
    total = sum(nodes.spent(), collections.Counter())
    return ({name: found["cpu_us"] * seconds / total[SUM] for name, seconds in total.items()}
            | shares_of(nodes.spent()) | {RATE: found["rate"], "elections": found.get("elections", 0)})


def take_turns(godwits: dict[str, pathlib.Path], rounds: int, seconds: int) -> figures.Rounds:
    found: figures.Rounds = {name: [] for name in godwits}
    order, ports = turns(list(godwits), rounds), PortSource()
    with contextlib.ExitStack() as stack:
        fresh = (stack.enter_context(TimedNodes(godwits[name], ports, 3, SETTINGS[name])) for name in order)
        started = list(itertools.islice(fresh, STARTED_AHEAD))
        for name in order:
            started += itertools.islice(fresh, 1)
            found[name].append(measure(started.pop(0), Generators(godwits[ONE], seconds)))
            print(f"{name}: {number(found[name][-1][SUM])} µs", file=sys.stderr, flush=True)
    return found


def verdict(title: str, most: float | None, value: float | None, rounds: list[float]) -> str:
    if value is None:
        return line([title, "", "", number(most), "NOT MEASURED"])
    said = "" if most is None else "met" if value <= most else "MISSED"
    return line([title, f"{value:.3f}", f"{min(rounds):.2f} to {max(rounds):.2f}", number(most), said])


def report(found: figures.Rounds) -> list[str]:
    medians = {name: figures.summary(rounds) for name, rounds in found.items()}
    threads = sorted({name for its in medians.values() for name in its if name.startswith(OWN_ROWS)})
    lines = [line(["CPU µs a message", *medians]), line(["---", *["---:"] * len(medians)])]
    lines += [line([name, *(number(its.get(name)) for its in medians.values())])
              for name in (*threads, OTHERS, SUM, RATE, "elections")]
    lines += ["", line(["Figure", "Median", "Rounds", "At most", "Verdict"]), line(["---", *["---:"] * 3, "---"])]
    for title, name, base, most in (("One thread, as a multiple of the earlier program", ONE, EARLIER, 1),
                                    ("Four workers, as a multiple of one thread", FOUR, ONE, MULTIPLE_MAX)):
        if base in found:
            lines.append(verdict(title, most, medians[name][SUM] / medians[base][SUM],
                                 [one[SUM] / other[SUM] for one, other in zip(found[name], found[base])]))
    lines += [verdict(title, most, medians[FOUR].get(name), [one[name] for one in found[FOUR] if name in one])
              for name, (title, most) in SHARES.items()]
    return [*lines, "", "The last four are shares with four workers. That of a node is the highest of the three."]


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev bench threads", description=__doc__)
    parser.add_argument("earlier", nargs="?", metavar="EARLIER", help="a program to compare one thread with")
    parser.add_argument("--godwit", metavar="PROGRAM", default=programs.RELEASE / "godwit")
    parser.add_argument("--rounds", type=int, choices=range(1, 21), default=3, metavar="N", help="of each kind (3)")
    parser.add_argument("--seconds", type=int, choices=range(1, 61), default=4, metavar="N", help="of a round (4)")
    arguments = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(130))  # The nodes have to end too.
    raise_descriptor_limit()
    with tempfile.TemporaryDirectory(prefix="bench-threads-") as folder:
        try:
            # Copies are measured, so that a build meanwhile changes nothing.
            copies = {name: pathlib.Path(shutil.copy(given, f"{folder}/{name}"))
                      for name, given in ((EARLIER, arguments.earlier), (figures.THIS, arguments.godwit)) if given}
            print(circumstances(copies), end="\n\n", flush=True)
            this = copies.pop(figures.THIS)
            print(*report(take_turns(copies | {ONE: this, FOUR: this}, arguments.rounds, arguments.seconds)), sep="\n")
        except FAILURES as error:
            print(f"FAILED: {str(error) or type(error).__name__}", file=sys.stderr)
            return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
