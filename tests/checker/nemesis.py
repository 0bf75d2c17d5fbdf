"""Injects faults into nodes.

Each fault begins and ends, and the clients continue as well as they can in between. Times are
random, so that faults hit leases, elections and snapshots at any moment.
"""

import dataclasses
import random
import signal
import time
from collections.abc import Callable

# This time is longer than a node's lease (5 s), for which it may serve its clients without hearing
# from a leader.
BEYOND_LEASE_SECONDS = (6.5, 9)
AWAY_SECONDS = (0.3, 7)
# This range covers a start from its first moment until the node accepts clients.
STARTING_SECONDS = (0.05, 1.5)
EVENT_SECONDS_MAX = 30


class NodeFailed(Exception):
    """A node did not do what it must, or not in time."""


class Nemesis:
    """Injects faults into nodes, and repairs the nodes afterwards."""

    def __init__(self, cluster, links, crowd, seed: int, ground=None, previous=None):
        """`ground` is needed only for disk faults, and `previous` only for upgrades."""
        self.previous = previous
        self.nodes = cluster.nodes
        self.spares = cluster.all_nodes[len(cluster.nodes):]  # These run only during a fault.
        self.edges = cluster.edges
        self.godwit = cluster.godwit
        self.links = links
        self.crowd = crowd
        self.chance = random.Random(seed)
        self.pairs_lost = 0  # See strikes/pairs.py.
        self._cluster = cluster
        self._ground = ground

    def some(self, count: int) -> list:
        return self.chance.sample(self.nodes, count)

    def victims_of(self, fault) -> list:
        return self.chance.sample(self.edges, fault.victims) if fault.hits_edges else self.some(fault.victims)

    def place(self, node):
        """Returns the node's disk and its injected call faults (ground.py)."""
        return self._ground.places[node.number]

    def wait(self, seconds: tuple):
        time.sleep(self.chance.uniform(*seconds))

    def kill(self, victims: list):
        for node in victims:
            node.process.kill()
        for node in victims:
            node.process.wait()
        self.bring_back(victims)

    def bring_back(self, victims: list):
        """Restarts the nodes after a while, in random order."""
        self.wait(AWAY_SECONDS)
        for node in self.chance.sample(victims, len(victims)):
            node.start()

    def kill_again(self, victims: list):
        """Kills the nodes repeatedly, also while they start and catch up."""
        for _ in range(self.chance.randint(3, 6)):
            for node in victims:
                node.process.kill()
                node.process.wait()
                node.start()
            self.wait(STARTING_SECONDS)

    def stop(self, victims: list):
        """Restarts the nodes gracefully in turn. Each stops when the previous node is ready."""
        for node in victims:
            node.stop()
            self.wait_for_end(node, 0)
            node.start()
            self.wait_until_ready()

    def wait_until_ready(self):
        self._cluster.wait_until_ready()

    def wait_until_whole(self):
        """Waits until every shard has three replicas that vote."""
        self.wait_until(lambda: all(node.is_whole() for node in self.nodes),
                        "all replicas of all nodes to vote")

    @staticmethod
    def wait_until(condition: Callable, what: str, seconds: float = EVENT_SECONDS_MAX):
        deadline = time.monotonic() + seconds
        while not condition():
            if time.monotonic() > deadline:
                raise NodeFailed(f"waited {seconds} s in vain: {what}")
            time.sleep(0.02)

    @staticmethod
    def lasts(node, seconds: float) -> bool:
        """Returns whether the node still runs after `seconds`."""
        deadline = time.monotonic() + seconds
        while node.runs and time.monotonic() < deadline:
            time.sleep(0.02)
        return node.runs

    def wait_for_end(self, node, *statuses):
        """Waits for a node to exit, and checks that its exit status is one of `statuses`."""
        self.wait_until(lambda: not node.runs, f"node {node.number} to end")
        if node.process.returncode not in statuses:
            raise NodeFailed(f"node {node.number} ended with {node.process.returncode}")

    def pause(self, victims: list, seconds=BEYOND_LEASE_SECONDS):
        for node in victims:
            node.process.send_signal(signal.SIGSTOP)
        try:
            self.wait(seconds)
        finally:
            for node in victims:
                node.process.send_signal(signal.SIGCONT)

    def cut(self, ways: list, seconds=BEYOND_LEASE_SECONDS):
        self.links.cut(ways)
        self.wait(seconds)
        self.links.heal()

    def others(self, victim) -> list:
        return [node for node in self.nodes if node is not victim]


@dataclasses.dataclass(frozen=True)
class Fault:
    """A fault. `row` is its row in the catalogue of faults; `kind` is its name in the history."""

    name: str
    row: str
    kind: str
    told: str
    victims: int
    strike: Callable
    elects: bool = True  # The fault must cause an election.
    is_mild: bool = False  # No lease may expire: that would be a false alarm.
    on_disks: bool = False  # The fault needs faulty disks (ground.py), and therefore root.
    on_links: bool = True  # If no fault of a run needs the relays of links.py, the nodes do without.
    needs_previous: bool = False  # The fault runs an earlier program, which has to know the cluster's level.
    needs_edges: bool = False  # Edge nodes take clients during the whole run.
    hits_edges: bool = False  # The victims are edge nodes.
    spreads: bool = False  # The fault has six spare nodes, and leaves three copies of each shard for good.
    stands_alone: bool = False  # The fault leaves a cluster that no other fault expects.
    is_last: bool = False  # The fault cannot be repeated, so the run ends with it.
    zones: int = 0  # The nodes are in so many zones during the whole run.
    settings: tuple = ()  # They have these options during the whole run.
    prepare: Callable | None = None  # It gets the nemesis before the calm that precedes the fault.


@dataclasses.dataclass(frozen=True)
class Gap:
    """A row of the catalogue that is not tested here, or only in part."""

    row: str
    fault: str
    reason: str
    state: str = "reduced"  # The other states are `not done`, and `done` (elsewhere).

    @property
    def told(self) -> str:
        return f"{self.row}: {self.fault} ({self.state}: {self.reason})"
