"""Fills nine nodes with connections, among a million sessions, and kills one node.

All devices have a persistent session with one subscription and a Keep Alive of 60 s, and publish 256 bytes at QoS 1
every two minutes. A tenth of them leaves before the kill, so that eight nodes have room for the others.
It takes a quarter of an hour and 8 GB of memory.

The exit status is 1 if an acknowledged message was lost, if a connection broke that the kill has not ended, or if a
client of the dead node was away for more than a minute. It is 1 too if one of these clients has lost its session, or
one of 20,000 absent clients, which return at the end.
"""

import argparse
import concurrent.futures
import contextlib
import json
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Sequence

from bench.costs import shares
from bench.costs.figures import THIS, number
from bench.costs.nodes import Nodes
from bench.costs.traffic import Generators, faultless
from bench.harness import measure, procfs, programs
from bench.harness.broker import PortSource
from faults.marks import line
from fleet import FAILURES, circumstances
from kit import spread

NODES = 9
GENERATORS = 10  # Each has the same limit of open files as a node.
BACKENDS = 2  # Those of a generator share its devices' messages.
AWAY_SECONDS_MAX = 60
ABSENT_SAMPLE = 20_000
LIMIT_SECONDS = 3_000
SETTINGS = ("storage.ballast_bytes=0", "limits.queue_messages_max=1000000")
GROUPS = '[[group]]\nsubscription = "$share/*"\nparts = 3\n'
HEAD = ["Phase", "Seconds", "Connections", "Messages a second", "PUBACK p50 / p99 / longest, ms", "Busy cores of a node",
        "MiB of a node: mean (largest)", "Elections"]


class Run:
    def __init__(self, nodes: Nodes, arguments: argparse.Namespace, ending: contextlib.ExitStack) -> None:
        self._nodes, self._arguments, self._ending = nodes, arguments, ending
        self._generators: list[subprocess.Popen] = []
        self._reports: list[dict] = []
        self.notes: list[str] = []
        self._killed_with_node = 0

    def play(self) -> None:
        nodes, seconds = self._nodes, self._arguments.seconds
        print(line(HEAD), line(["---", *["---:"] * (len(HEAD) - 1)]), sep="\n")
        self._phase("empty", lambda: time.sleep(min(seconds, shares.IDLE_SECONDS)))
        self._phase(f"{self._absent():,} absent sessions are made", lambda: self._visit(self._absent()))
        self._phase("the devices connect", self._connect)
        self._phase("steady", lambda: time.sleep(seconds))
        self._phase("a tenth leaves", lambda: self._finish(self._generators.pop()))
        self._phase("one node is dead", self._be_dead)
        self._phase("it returns", self._return)
        self._phase("steady again", lambda: time.sleep(seconds))
        for generator in self._generators:
            generator.stdin.close()
        while self._generators:
            self._finish(self._generators.pop())
        nodes.check_alive()
        self._judge()
        sample = min(self._absent(), ABSENT_SAMPLE)
        if (present := self._visit(sample)) != sample:
            raise measure.LoadFailed(f"only {present:,} of {sample:,} absent clients have found their sessions")

    def _each(self) -> int:
        """Returns the devices of one generator. Eight nodes keep a hundredth of their places free."""
        places = int(re.findall(r"event=connections_limit connections=(\d+)", self._nodes.home.log.read_text())[0])
        return int(0.99 * places * (NODES - 1) / (GENERATORS - 1)) - BACKENDS

    def _absent(self) -> int:
        return max(GENERATORS, self._arguments.sessions - GENERATORS * (self._each() + BACKENDS))

    def _visit(self, count: int) -> int:
        """So many of the absent clients connect, subscribe and leave. Returns how many had a session."""
        return faultless(Generators.load(self._nodes).run(
            mode="connrate", count=count, subscriptions=1, kept="subscribers", qos=1, protocol=5, ports=self._nodes.all_ports,
            client_id="absent", prefix="absent", concurrency=min(self._each(), 4_000), limit=LIMIT_SECONDS))["sessions_present"]

    def _connect(self) -> None:
        load = Generators.load(self._nodes)
        for index in range(GENERATORS):
            generator = load.start(
                mode="devices", connections=self._each(), subscribers=BACKENDS, topology="shared", subscriptions=1,
                kept="all", qos=1, protocol=5, size=256, keep_alive=self._arguments.keep_alive, concurrency=400,
                ports=self._nodes.all_ports, client_id=f"fleet{index}-", prefix=f"fleet{index}", drain=AWAY_SECONDS_MAX,
                limit=LIMIT_SECONDS)
            self._ending.callback(measure.end, generator)
            self._generators.append(generator)
        for generator in self._generators:
            self._read(generator)

    def _be_dead(self) -> None:
        self._killed_with_node = int(self._nodes.home.metric("godwit_connections"))
        self._nodes.home.kill()
        time.sleep(self._arguments.seconds)

    def _return(self) -> None:
        self._nodes.home.start()
        self.notes.append(f"The node was ready {self._nodes.wait_until_ready([self._nodes.home]):.0f} s after its start.")
        spread.wait_until_settled(self._nodes.nodes, LIMIT_SECONDS)

    def _read(self, generator: subprocess.Popen) -> dict:
        if not (text := generator.stdout.readline()):
            raise measure.LoadFailed(f"a generator has ended with {generator.wait()}")
        self._reports.append(report := json.loads(text))
        return report

    def _finish(self, generator: subprocess.Popen) -> None:
        generator.stdin.close()
        self._read(generator)
        generator.wait()

    def _sums(self, name: str) -> dict[int, float]:
        """Maps the process of each running node to a metric."""
        running = [node for node in self._nodes.nodes if node.runs]
        with concurrent.futures.ThreadPoolExecutor(NODES) as pool:
            return dict(zip((node.process.pid for node in running), pool.map(lambda node: node.metric(name), running)))

    def _phase(self, title: str, work: Callable[[], object]) -> None:
        """Prints a row. Its percentiles are those of the generator that was worst off."""
        first, elections = len(self._reports), self._sums("godwit_raft_leaderships_total")
        began, cpu = time.monotonic(), {pid: procfs.exact_cpu_seconds([pid]) for pid in self._nodes.pids}
        work()
        took, pids = time.monotonic() - began, self._nodes.pids
        cores = sum(procfs.exact_cpu_seconds([pid]) - cpu.get(pid, 0) for pid in pids) / took / len(pids)
        for generator in self._generators:
            print(file=generator.stdin, flush=True)
        for generator in self._generators:
            self._read(generator)
        reports = self._reports[first:]
        memory = [procfs.rss_bytes([pid]) >> 20 for pid in pids]
        answers = (max((one[f"answer_{which}_us"] for one in reports), default=0) / 1000 for which in ("p50", "p99", "max"))
        won = sum(count - elections.get(pid, 0) for pid, count in self._sums("godwit_raft_leaderships_total").items())
        print(line([title, f"{took:.0f}", f"{sum(self._sums('godwit_connections').values()):,.0f}",
                    f"{sum(one['accepted'] for one in reports) / took:,.0f}", " / ".join(map(number, answers)) if reports else "",
                    f"{cores:.2f}", f"{sum(memory) // len(memory):,} ({max(memory):,})", f"{won:.0f}"]), flush=True)

    def _judge(self) -> None:
        def total(name: str) -> int:
            return sum(one[name] for one in self._reports)

        away = max(one["away_max_us"] for one in self._reports) / 1e6
        print("", f"{total('accepted'):,} messages were acknowledged, and {total('not_accepted'):,} refused. "
                  f"{total('delivered'):,} were delivered, and {total('repeats'):,} once more.",
              f"{total('returned'):,} clients came back, the last after {away:.0f} s.", *self.notes, sep="\n")
        last = [{"faults": measure.faults_of(one) | ({"away": one["away"]} if one["away"] else {})}
                for one in self._reports if "lost" in one]
        faultless({"faults": measure.sum_of_faults(last)})
        if total("returned") != self._killed_with_node:
            raise measure.LoadFailed(f"the kill has ended {self._killed_with_node:,} connections, which is another number")
        if not total("accepted") or away > AWAY_SECONDS_MAX:
            raise measure.LoadFailed(f"no message was acknowledged, or a client was away for more than {AWAY_SECONDS_MAX} s")


def parse(words: Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./dev bench large", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--godwit", type=pathlib.Path, metavar="PROGRAM", default=programs.RELEASE / "godwit")
    parser.add_argument("--sessions", type=int, default=1_000_000, metavar="N", help="connected or absent (1,000,000)")
    parser.add_argument("--connections-max", type=int, default=19_132, metavar="N",
                        help="of a node, unless its limit of open files allows fewer (19,132)")
    parser.add_argument("--keep-alive", type=int, default=60, metavar="SECONDS", help="half the time between publishes (60)")
    parser.add_argument("--seconds", type=int, default=60, metavar="N", help="of each steady phase, and of the death (60)")
    parser.add_argument("--logs", type=pathlib.Path, metavar="FOLDER", help="keeps the logs of the nodes there")
    arguments = parser.parse_args(words)
    if min(arguments.keep_alive, arguments.seconds) < 1 or arguments.connections_max < 20:
        parser.error("--keep-alive and --seconds begin at 1, and --connections-max at 20")
    return arguments


def keep_logs(nodes: Nodes, folder: pathlib.Path) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    for node in nodes.nodes:
        shutil.copy(node.log, folder / f"node-{node.number}.log")


def main() -> int:
    arguments = parse(sys.argv[1:])
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(130))  # The nodes have to end too.
    with contextlib.ExitStack() as ending:
        folder = pathlib.Path(ending.enter_context(tempfile.TemporaryDirectory(prefix="bench-large-")))
        godwit = pathlib.Path(shutil.copy(arguments.godwit, folder))  # A build meanwhile changes nothing.
        (folder / "godwit.toml").write_text(GROUPS)
        nodes = Nodes(godwit, PortSource(), NODES, (*SETTINGS, f"limits.connections_max={arguments.connections_max}"))
        for node in nodes.nodes:
            node.command += ["--config", str(folder / "godwit.toml")]
        print(circumstances({THIS: godwit}), end="\n\n")
        ending.enter_context(nodes)
        if arguments.logs:
            ending.callback(keep_logs, nodes, arguments.logs)
        try:
            shares.spread_and_rest(nodes, str(godwit))
            Run(nodes, arguments, ending).play()
        except FAILURES as error:
            print(f"FAILED: {error}")
            return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
