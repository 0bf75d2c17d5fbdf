"""Measures the nodes and the load every few seconds, and writes each sample at once."""

import collections
import contextlib
import csv
import dataclasses
import math
import os
import pathlib
import re
import threading
import time

from kit.amqp import child_of
from kit.metrics_page import SAMPLE

SAMPLE_SECONDS = 5
PHASE_SECONDS = 0.9  # Drivers act at full seconds, and samples are taken between.
KINDS = re.compile(r"^# TYPE (\w+) (?:gauge|counter)$", re.MULTILINE)
OF_THE_KERNEL = ("memory", "anonymous_memory", "amqp_memory", "disk", "files", "threads")


@dataclasses.dataclass(frozen=True)
class Use:
    """What a node uses at one moment, together with its AMQP process. A killed node has no Use."""

    seconds: float
    memory: int
    anonymous_memory: int
    disk: int
    files: int


def disk_bytes(folder):
    """Counts allocated blocks, as du does."""
    total = 0
    for parent, _, names in os.walk(folder):
        for name in names:
            with contextlib.suppress(FileNotFoundError):
                total += os.lstat(os.path.join(parent, name)).st_blocks * 512
    return total


def family_of(node):
    """Returns the folders in /proc of a node and of its AMQP process."""
    child = child_of(node.log.read_text(errors="replace").splitlines())
    return [pathlib.Path(f"/proc/{pid}") for pid in (node.process.pid, child)]


def ask_kernel(node):
    """Returns the values of OF_THE_KERNEL, or nothing if the node does not run."""
    try:
        family = family_of(node)
        states = [dict(re.findall(r"^(\w+):\s+(\d+)", (one / "status").read_text(), re.MULTILINE)) for one in family]
        resident = [int(state["VmRSS"]) << 10 for state in states]
        return {"memory": sum(resident), "amqp_memory": resident[1],
                "anonymous_memory": sum(int(state["RssAnon"]) << 10 for state in states),
                "disk": disk_bytes(node.folder), "files": sum(len(os.listdir(one / "fd")) for one in family),
                "threads": sum(int(state["Threads"]) for state in states)}
    except (OSError, LookupError):
        return {}


def sums_of(page):
    """Maps each metric to the sum over its labels."""
    sums = collections.defaultdict(float)
    for name, _, value in SAMPLE.findall(page):
        sums[name] += float(value)
    return {name: f"{value:.12g}" for name, value in sums.items()}


class Sampler:
    """A context manager. It fills its lists, and nodes.csv and paths.csv in the folder."""

    def __init__(self, load, folder, clock):
        self.uses = {node.number: [] for node in load.cluster.everyone}
        self.p99 = []  # Pairs of the time and the p99 since the sample before, in seconds.
        self.tallies = []  # Pairs of the time and the tallies of all paths.
        self._load, self._folder, self._clock = load, folder, clock
        self._ending = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)

    def __enter__(self):
        self._thread.start()
        return self

    def __exit__(self, *_):
        self._ending.set()
        self._thread.join()

    def _run(self):
        spared = self._load.cluster.spared
        while not (metrics := KINDS.findall(spared.page("metrics"))) and not self._ending.wait(1):
            pass
        with (open(self._folder / "nodes.csv", "w", buffering=1, newline="") as of_nodes,
              open(self._folder / "paths.csv", "w", buffering=1, newline="") as of_paths):
            nodes = csv.DictWriter(of_nodes, ["seconds", "node", *OF_THE_KERNEL, *metrics], extrasaction="ignore")
            paths = csv.DictWriter(of_paths, ["seconds", "p99_seconds", "owed", *self._load.ledger])
            nodes.writeheader()
            paths.writeheader()
            while not self._ending.is_set():
                nodes.writerows(map(self._sample_node, self._load.cluster.everyone))
                paths.writerow(self._sample_paths())
                self._ending.wait(SAMPLE_SECONDS - (time.monotonic() - PHASE_SECONDS) % SAMPLE_SECONDS)

    def _sample_node(self, node):
        seconds = round(self._clock(), 1)
        row = ask_kernel(node)
        if row:
            self.uses[node.number].append(Use(seconds, row["memory"], row["anonymous_memory"], row["disk"], row["files"]))
            with contextlib.suppress(Exception):  # The node may die in the middle of its page.
                row |= sums_of(node.page("metrics"))
        return {"seconds": seconds, "node": node.number, **row}

    def _sample_paths(self):
        seconds, waiting, tallies = round(self._clock(), 1), self._load.latencies, self._load.ledger.tallies()
        self.tallies.append((seconds, tallies))
        row = {"seconds": seconds, "owed": sum(tally.owed for tally in tallies.values())}
        if latencies := sorted(waiting.popleft() for _ in range(len(waiting))):
            row["p99_seconds"] = round(latencies[math.ceil(0.99 * len(latencies)) - 1], 6)
            self.p99.append((seconds, row["p99_seconds"]))
        return row | {name: tally.arrived for name, tally in tallies.items()}
