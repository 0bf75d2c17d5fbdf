"""Faults of a cluster with three copies of each shard. Each ends with the three nodes that it began with."""

import collections
import concurrent.futures
import contextlib
import time
from collections.abc import Callable, Iterator

from checker.nemesis import BEYOND_LEASE_SECONDS, Fault, Nemesis, NodeFailed
from checker.strikes.files import empty
from checker.strikes.members import command, serve_at
from kit import spread
from kit.metrics_page import sum_of

ZONES = 3
RECOPY_SECONDS = 10
DEAD_SECONDS = (0.1, 2)
# A kill is left out if its moment does not come in this time.
MOMENT_SECONDS_MAX = 20
LOOK_SECONDS = 0.03
EXIT_REMOVED = 2  # A node ends so if it was removed while it was dead.
DROPPED = "godwit_replicas_dropped_total"
TOLERATED = "godwit_cluster_failures_tolerated"
TO_MOVE = "godwit_cluster_replicas_to_move"


def states_at(node) -> dict:
    return {one["address"]: one["state"] for one in node.view().get("nodes", ()) if one["id"]}


def start_empty(nemesis: Nemesis, seen_by, new: list):
    for node in new:
        if node.folder.exists():
            empty(node.folder)
        node.start()
    nemesis.wait_until(lambda: all(node.address in states_at(seen_by) for node in new), "the new nodes to be members")


def settle(nemesis: Nemesis, nodes: list):
    """Waits until these nodes have exactly the copies that they should, and sends the clients to them."""
    def has_no_other_replicas():
        held = spread.replicas_held(nodes[0])
        return all(node.metric("godwit_shards") == held.get(node.address) != 0 for node in nodes)

    spread.wait_until_settled(nodes)
    nemesis.wait_until(has_no_other_replicas, "each node to have a share of the replicas, and no others")
    serve_at(nemesis, nodes)


@contextlib.contextmanager
def removal(nemesis: Nemesis, staying: list, leaving: list) -> Iterator[None]:
    """Removes the nodes together while the block runs. The first node that stays is asked."""
    def has_begun():
        states = states_at(staying[0])
        return states and all(states.get(node.address) in (None, "being removed") for node in leaving)

    with concurrent.futures.ThreadPoolExecutor(len(leaving)) as pool:
        commands = [pool.submit(command, nemesis, staying[0], "remove", node.address) for node in leaving]
        nemesis.wait_until(has_begun, "the removals to begin")
        serve_at(nemesis, staying)
        yield
        for one in commands:
            one.result()
    for node in leaving:
        nemesis.wait_for_end(node, 0, EXIT_REMOVED)
    settle(nemesis, staying)


def shrink_to_three(nemesis: Nemesis, leaving: list):
    with removal(nemesis, nemesis.nodes, leaving):
        pass


class Kills:
    """Kills one node at a time while replicas move, and only while the cluster says that one may fail."""

    def __init__(self, nemesis: Nemesis):
        self._nemesis = nemesis
        self.counts: collections.Counter = collections.Counter()

    def during_moves(self, staying: list, givers: list, takers: list):
        """The first node that stays is spared, because it is asked."""
        for moment, candidates in self._nemesis.chance.sample([("move", givers + takers), ("drop", givers)], 2):
            candidates = [node for node in candidates if node is not staying[0]]
            if victim := self._wait_for(moment, staying[0], candidates):
                self._kill(victim, victim not in staying)
                self.counts[moment] += 1

    def _wait_for(self, moment: str, asked, candidates: list):
        """Returns a node that has a replica without a vote, or one that has just dropped a replica."""
        dropped: dict = {}
        deadline = time.monotonic() + MOMENT_SECONDS_MAX
        while time.monotonic() < deadline and asked.metric(TO_MOVE):
            for node in self._nemesis.chance.sample(candidates, len(candidates)):
                if not (page := node.page("metrics")):
                    continue
                if moment == "drop":
                    count = sum_of(page, DROPPED)
                    has_come, dropped[node] = count > dropped.get(node, count), count
                else:
                    has_come = any(sum_of(page, "godwit_replicas", one) for one in ("learning", "receiving", "following"))
                if has_come and sum_of(page, TOLERATED):
                    return node
            time.sleep(LOOK_SECONDS)
        return None

    def _kill(self, victim, may_end: bool):
        victim.kill()
        self._nemesis.wait(DEAD_SECONDS)
        victim.start()
        self._nemesis.wait_until(lambda: victim.is_ready() or not victim.runs, f"node {victim.number} to be back",
                                 spread.MOVES_SECONDS)
        if not victim.runs and not may_end:
            raise NodeFailed(f"node {victim.number} ended with {victim.process.returncode} after a kill in a move")


def to_nine_and_back(nemesis: Nemesis, nodes: list):
    kills, running, spares = Kills(nemesis), list(nodes), nemesis.spares
    first = nemesis.chance.randint(1, len(spares) - 1)
    if first < 3:  # A sixth node would spread the cluster by itself.
        spread.ask_for_copies(nemesis.godwit, nodes[0])
    for new in (spares[:first], spares[first:]):
        start_empty(nemesis, running[0], new)
        kills.during_moves(running + new, running, new)
        running += new
        settle(nemesis, running)
    order = nemesis.chance.sample(spares, len(spares))
    for two in map(list, zip(order[::2], order[1::2])):
        running = [node for node in nemesis.chance.sample(running, len(running)) if node not in two]
        with removal(nemesis, running, two):
            kills.during_moves(running, two, running)
    serve_at(nemesis, nemesis.nodes)
    print(f"nine: {kills.counts['move']} kills during moves, {kills.counts['drop']} right after drops", flush=True)
    if not kills.counts:
        raise NodeFailed("no kill has met a move or a drop")


def grow_by(count: int) -> Callable:
    def grow(nemesis: Nemesis):
        spread.ask_for_copies(nemesis.godwit, nemesis.nodes[0])
        start_empty(nemesis, nemesis.nodes[0], nemesis.spares[:count])
        settle(nemesis, nemesis.nodes + nemesis.spares[:count])

    return grow


def expect_service(nemesis: Nemesis, nodes: list, shards: int):
    """The leases of the dead nodes end first, so that no node is ready merely by what it had."""
    nemesis.wait(BEYOND_LEASE_SECONDS)
    nemesis.wait_until(lambda: all(node.is_ready() for node in nodes)
                       and sum(node.metric("godwit_shards_led") for node in nodes) == shards,
                       f"the {len(nodes)} nodes that run to be ready, and to lead all shards")


def outlive(nemesis: Nemesis, nodes: list, victims: list):
    """Kills the victims. The others have to serve every shard."""
    shards = sum(spread.replicas_held(nodes[0]).values()) // 3
    for node in victims:
        node.kill()
    expect_service(nemesis, [node for node in nodes if node not in victims], shards)


def stay_dead(nemesis: Nemesis, nodes: list):
    """Any two of five nodes share shards, so the second death is harmless only with the new copies."""
    spares = nemesis.spares[:2]
    dead, *others = nemesis.chance.sample(nodes + spares, 5)
    dead.kill()
    settle(nemesis, others)
    outlive(nemesis, others, others[-1:])
    for node in (others[-1], dead):
        node.start()
    nemesis.wait_until(lambda: spread.replicas_held(others[0]).get(dead.address), f"node {dead.number} to get replicas",
                       spread.MOVES_SECONDS)
    settle(nemesis, nodes + spares)
    shrink_to_three(nemesis, spares)


def lose_zone(nemesis: Nemesis, nodes: list):
    nine = nodes + nemesis.spares
    victims = [node for node in nine if node.zone == nodes[0].zone]
    outlive(nemesis, nine, victims)
    for node in victims:
        node.start()
    settle(nemesis, nine)
    shrink_to_three(nemesis, nemesis.spares)


FAULTS = [
    Fault("nine", "R09", "kill", "3 → 9 → 3 nodes with three copies, with kills during moves and drops; nodes leave in "
          "pairs", 3, to_nine_and_back, on_links=False, spreads=True),
    Fault("recopy", "R09", "kill", "one of five nodes stays dead until its copies are made anew, a second dies, and both "
          "return", 3, stay_dead, on_links=False, spreads=True, prepare=grow_by(2),
          settings=(f"cluster.recopy_after_seconds={RECOPY_SECONDS}",)),
    Fault("zone", "R02", "kill", "kill -9 of a whole zone: three of nine nodes", 3, lose_zone, on_links=False,
          spreads=True, prepare=grow_by(6), zones=ZONES),
]
