"""Measures six edge nodes beside three storage nodes, and five storage nodes of which two are killed.

  suback      the median time of a SUBSCRIBE, before and after the edge nodes have joined
  absent      the memory of an edge node for the subscriptions of absent clients, and its start
  connected   the same for clients that are connected to a storage node
  outage      the longest wait for a PUBACK that needs none of the shards without a majority

A missed target is printed. The exit status is 1 only if a part could not be measured.
"""

import argparse
import concurrent.futures
import contextlib
import itertools
import json
import pathlib
import signal
import statistics
import sys
import time
import uuid
from collections.abc import Iterator

from bench.costs.traffic import faultless
from bench.harness import measure, procfs, programs, storms
from bench.harness.broker import BrokerFailed, PortSource
from bench.harness.cluster import Cluster
from kit.broker import wait_until
from kit.members import KEPT, votes_of
from kit.nodes import Node, Ports
from kit.outage import Outage
from kit.raw_client import Closed, RawClient

EDGES = 6
FILTERS_A_CLIENT = 100
SUBSCRIBERS, SUBSCRIBES_EACH = 60, 10
# Nodes rely on the routes of a shard without a majority only if they have run for some seconds.
RUN_IN_SECONDS = 4
OUTAGE_SECONDS = 10
PUBLISH_PAUSE_SECONDS = 0.02


def report(what: str, figure: float, target: float | None = None) -> None:
    verdict = "" if target is None else f"  at most {target:g}: {'met' if figure <= target else 'MISSED'}"
    print(f"  {what:68}{figure:12,.2f}{verdict}", flush=True)


class Nodes(Cluster):
    def __init__(self, godwit: pathlib.Path, count: int) -> None:
        self._ports = PortSource()
        super().__init__(None, {"@GODWIT@": str(godwit)}, self._ports, count=count)
        self.load = measure.Load(str(programs.find_own("godwit_load", godwit)), self)

    def start_edges(self, count: int) -> list[Node]:
        edges = [self._cluster.add_edge(Ports(*(self._ports.take() for _ in range(3)))) for _ in range(count)]
        for edge in edges:
            edge.start()
        self.wait_until_ready(edges)
        return edges

    def end(self) -> None:
        """Kills the nodes: a graceful stop takes time, and nobody needs their stores."""
        for node in self.nodes + self._cluster.edges:
            if node.runs:
                node.kill()


def suback_milliseconds(places: list[Node]) -> float:
    """One client at a time subscribes to one new filter at a time."""
    times = []
    for number in range(SUBSCRIBERS):
        with RawClient(places[number % len(places)].ports.mqtt) as client:
            client.connect(name := uuid.uuid4().hex, **KEPT)
            for item in range(SUBSCRIBES_EACH):
                began = time.perf_counter()
                if client.subscribe(f"{name}/{item}", qos=1) != [1]:
                    raise measure.LoadFailed("a SUBSCRIBE was refused")
                times.append(time.perf_counter() - began)
    return 1000 * statistics.median(times)


def suback(nodes: Nodes, _: argparse.Namespace) -> None:
    storms.wait_until_calm(nodes, 1)
    report("median SUBACK of three nodes alone, ms", alone := suback_milliseconds(nodes.nodes))
    edges = nodes.start_edges(EDGES)
    for kind, places in (("storage", nodes.nodes), ("edge", edges)):
        report(f"with six edge nodes, at the {kind} nodes, ms", beside := suback_milliseconds(places))
        report("  as a multiple", beside / alone, 1.3)


def resident_bytes(edges: list[Node]) -> float:
    return procfs.rss_bytes([edge.process.pid for edge in edges]) / len(edges)


@contextlib.contextmanager
def edges_around(nodes: Nodes, subscriptions: int) -> Iterator[None]:
    """Five edge nodes run while the subscriptions are made, and the sixth starts afterwards."""
    edges = nodes.start_edges(EDGES - 1)
    empty = resident_bytes(edges)
    yield
    report("subscriptions", subscriptions)
    report("resident bytes a subscription, at an edge node that ran meanwhile",
           (resident_bytes(edges) - empty) / subscriptions, 60)
    began = time.monotonic()
    late = nodes.start_edges(1)
    report("seconds until a further edge node is ready", time.monotonic() - began, 10)
    with RawClient(late[0].ports.mqtt) as client:  # The routes of QoS 0 may come after it is ready.
        client.connect("late")
        client.subscribe("late", qos=1)
    report("resident bytes a subscription there", (resident_bytes(late) - empty) / subscriptions, 60)
    report("bytes in the directories of the edge nodes",
           sum(path.stat().st_size for edge in edges + late for path in edge.folder.rglob("*")), 0)
    report("most bytes that one has written, with its log, in whole pages",
           max(procfs.written_bytes(edge.process.pid) for edge in edges + late))


def absent(nodes: Nodes, arguments: argparse.Namespace) -> None:
    clients = arguments.subscriptions // FILTERS_A_CLIENT
    with edges_around(nodes, clients * FILTERS_A_CLIENT):
        faultless(nodes.load.run(mode="connrate", count=clients, subscriptions=FILTERS_A_CLIENT,
                                 kept="subscribers", qos=1))


def connected(nodes: Nodes, arguments: argparse.Namespace) -> None:
    clients = arguments.subscriptions // FILTERS_A_CLIENT
    with contextlib.ExitStack() as afterwards, edges_around(nodes, clients * FILTERS_A_CLIENT):
        held = nodes.load.start(mode="idle", connections=clients, subscriptions=FILTERS_A_CLIENT, qos=1, hold=0)
        afterwards.callback(measure.end, held)
        said = json.loads(held.stdout.readline() or "{}")
        if not said.get("ready") or measure.faults_of(said):
            raise measure.LoadFailed(f"not all clients have subscribed: {said}")


def longest_wait(client: RawClient, topics: list[str]) -> float:
    """The topics take turns, so that shards which have to elect a leader are among them."""
    turns = itertools.cycle(topics)
    longest, end = 0.0, time.monotonic() + OUTAGE_SECONDS
    while (began := time.monotonic()) < end:
        if reason := client.publish(next(turns), b"x", qos=1):
            raise measure.LoadFailed(f"a publish to a shard with a majority got {reason:#x}")
        longest = max(longest, time.monotonic() - began)
        time.sleep(PUBLISH_PAUSE_SECONDS)
    return longest


def outage(nodes: Nodes, _: argparse.Namespace) -> None:
    wait_until(lambda: max(votes := votes_of(*nodes.nodes)) - min(votes) <= 1, "even votes")
    edges = nodes.start_edges(EDGES)
    storms.wait_until_calm(nodes, RUN_IN_SECONDS)
    count = 3 + EDGES
    fault = Outage(nodes.nodes, clients=2 * count)
    places = fault.survivors + edges
    with contextlib.ExitStack() as stack, concurrent.futures.ThreadPoolExecutor(count) as pool:
        clients = [stack.enter_context(RawClient(node.ports.mqtt)) for node in places]
        for client, name in zip(clients, fault.spared):
            client.connect(name)
        waits = pool.map(longest_wait, clients, [fault.spared[count:]] * count)
        fault.begin()
        report("shards without a majority", len(fault.shards))
        report("longest wait for a PUBACK, with a publisher at each node, seconds", max(waits), 3)
    report("nodes that run and are not ready", sum(not node.is_ready() for node in places), 0)


# Each part gets a new cluster of so many storage nodes.
PARTS = {"suback": (suback, 3), "absent": (absent, 3), "connected": (connected, 3), "outage": (outage, 5)}


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev bench edge", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--godwit", type=pathlib.Path, required=True, metavar="PROGRAM")
    parser.add_argument("--subscriptions", type=int, default=1_000_000, metavar="N",
                        help=f"{FILTERS_A_CLIENT} for each client (a million)")
    parser.add_argument("--parts", type=lambda text: text.split(","), default=list(PARTS), metavar="A,B")
    arguments = parser.parse_args()
    if arguments.subscriptions < FILTERS_A_CLIENT or set(arguments.parts) - set(PARTS):
        parser.error(f"it takes at least {FILTERS_A_CLIENT} subscriptions, and the parts {', '.join(PARTS)}")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(130))  # So that the nodes end too.
    status = 0
    for name in arguments.parts:
        print(name, flush=True)
        part, count = PARTS[name]
        try:
            with Nodes(arguments.godwit.resolve(), count) as nodes:
                part(nodes, arguments)
        except (AssertionError, BrokerFailed, Closed, OSError, measure.LoadFailed) as error:
            print(f"  FAILED: {error!r}", flush=True)
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
