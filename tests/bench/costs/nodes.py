"""Runs a fresh cluster or a node alone for one measurement, and reads its counters."""

import pathlib
import time
from collections.abc import Sequence

from bench.costs.figures import Figures, counters_of, growth
from bench.harness import measure, procfs, storms
from bench.harness.broker import PortSource
from bench.harness.cluster import Cluster
from kit.broker import wait_until
from kit.nodes import Node

# The leaders of a new cluster move for at least this long, with pauses of seconds.
SPREADING_SECONDS = 15
CALM_SECONDS = 0.4
# Writes have settled when no node has written more than this for longer than it defers a save.
SETTLED_BYTES = 64 << 10
SETTLED_SECONDS = 3
LOOK_SECONDS = 0.1
NO_STORE = "storage.enabled=false"


def _without_cluster(command: list[str]) -> list[str]:
    return [word for word, following in zip(command, [*command[1:], ""])
            if not word.startswith("cluster.") and not following.startswith("cluster.")]


def _metrics_of(node: Node) -> str:
    return wait_until(lambda: node.page("metrics"), f"the metrics of node {node.number}")


class Nodes(Cluster):
    """The nodes have the default settings but for `settings`. Clients use the first node by default."""

    def __init__(self, godwit: pathlib.Path, ports: PortSource, count: int, settings: Sequence[str]) -> None:
        super().__init__(None, {"@GODWIT@": str(godwit)}, ports, count=count, settings=[])
        if count == 1:
            self.home.command = _without_cluster(self.home.command)
        for node in self.nodes:
            node.command += [word for setting in settings for word in ("--set", setting)]
        self.godwit = godwit
        self._made = time.monotonic()

    def __enter__(self) -> "Nodes":
        """Only starts the nodes, so that they can come to rest while others are measured."""
        self._cluster.start()
        return self

    def wait_until_at_rest(self) -> None:
        self.check_alive()
        self.wait_until_ready(self.nodes)
        if len(self.nodes) > 1:
            time.sleep(max(0, self._made + SPREADING_SECONDS - time.monotonic()))
            wait_until(lambda: all(node.is_whole() for node in self.nodes), "all replicas")
            storms.wait_until_calm(self, CALM_SECONDS)

    @property
    def subscriber_ports(self) -> dict:
        return self.ports

    @property
    def all_ports(self) -> str:
        """Returns the option `ports` that spreads the clients of godwit_load over all nodes."""
        return ",".join(str(node.ports.mqtt) for node in self.nodes)

    def check_alive(self) -> None:
        for node in self.nodes:
            if not node.runs:
                tail = node.log.read_text(errors="replace").splitlines()[-4:]
                raise measure.LoadFailed(f"node {node.number} has ended: {' | '.join(tail)}")

    def end(self) -> None:
        """Kills the nodes: a graceful stop takes time, and nobody needs their stores."""
        for node in self.nodes:
            if node.runs:
                node.kill()

    def close(self) -> None:
        self.__exit__()

    def counters(self) -> Figures:
        """The first node counts the messages, so the CPU time is read right after its page."""
        self.check_alive()
        pages = "\n".join(map(_metrics_of, reversed(self.nodes)))
        times = {"cpu_us": procfs.cpu_seconds(self.pids) * 1e6, "seconds": time.monotonic()}
        return times | counters_of(pages, len(self.nodes) > 1, NO_STORE not in self.home.command)

    def since(self, before: Figures) -> Figures:
        return growth(before, self.counters())

    def settled_writes(self) -> list[int]:
        """Waits until the nodes have ceased to write, and returns the bytes that each has written."""
        since = began = time.monotonic()
        last = now = list(map(procfs.written_bytes, self.pids))
        while time.monotonic() < since + SETTLED_SECONDS:
            if since > began + measure.LIMIT_SECONDS:
                raise measure.LoadFailed("the nodes do not cease to write")
            time.sleep(LOOK_SECONDS)
            self.check_alive()
            now = list(map(procfs.written_bytes, self.pids))
            if any(new - old > SETTLED_BYTES for old, new in zip(last, now)):
                last, since = now, time.monotonic()
        return now
