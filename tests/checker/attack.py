"""Performs one run: starts three nodes and their clients, injects faults in turn, and judges."""

import contextlib
import dataclasses
import itertools
import pathlib
import random
import subprocess
import time
from collections.abc import Sequence

from bench.harness.broker import PortSource
from checker import remains
from checker.crowd import Crowd, Judgement
from checker.ground import Ground
from checker.links import Links
from checker.nemesis import Fault, Nemesis, NodeFailed
from kit.broker import wait_until
from kit.metrics_page import NotServed
from kit.nodes import EVERYWHERE_NODES_MAX, LocalCluster, Ports, put_into_zones
from kit.spread import NotSpread
from kit.threads import as_flags, expect_workers, several

TOP = pathlib.Path(__file__).resolve().parents[2]
EVIDENCE = TOP / "build" / "checker"
# The queues of offline sessions must not drop messages, because the judge would count them as lost.
SETTINGS = ["--set", "limits.queue_messages_max=10000000", "--set", "limits.queue_bytes_max=4 GiB"]
EDGES = 2
SPREAD_NODES = 9
THIEF = "of sessions"  # The password of clients/thief.h.
CALM_SECONDS = (1.0, 3.0)
# Before a fault, clients publish as fast as they are acknowledged for this long, so that the fault
# hits many unacknowledged publishes.
HURRY_SECONDS = (0.1, 0.6)
# After this share of the faults, the run waits until clients and rates are back to normal, because
# the judge must see a recovery.
CALM_SHARE = 0.5
PUBLISHES = "godwit_publish_received_total"
LEASE_DISCONNECTS = "godwit_lease_disconnects_total"
HEAD = ("row", "fault", "in flight", "answered after s", "pause s", "acknowledged", "lost", "again",
        "with cause", "elections", "rate before")


@dataclasses.dataclass(frozen=True)
class Programs:
    godwit: pathlib.Path
    checker: pathlib.Path
    previous: pathlib.Path | None = None  # An earlier godwit.


@dataclasses.dataclass(frozen=True)
class Plan:
    seed: int
    faults: list
    seconds: float  # New faults begin only during this time.
    strikes_max: int = 10**9  # The largest number of faults.
    rate: int = 1500
    readers: str = "many"  # Or "few": see clients/plan.h.
    lease_milliseconds: int | None = None  # The nodes' default if None.
    threads: Sequence[int] = ()  # The nodes take these numbers of threads of each kind in turn.


@dataclasses.dataclass
class Struck:
    """A fault that took place."""

    fault: Fault
    nodes: list
    elections: int = 0
    rate: float = 0  # Publishes a second that the nodes received in the calm before the fault.
    false_alarms: int = 0  # Clients that a mild fault has disconnected, because a lease expired.

    @property
    def elected_nobody(self) -> bool:
        """Returns whether the fault required an election and none took place."""
        return self.fault.elects and self.elections == 0


class Found:
    """The result of a run."""

    def __init__(self, struck: list, judgement: Judgement, trouble: str = ""):
        """`trouble` says why the run ended early, or what it left behind in the nodes."""
        self.struck = struck
        self.trouble = trouble
        self.judgement = judgement
        self.wrong = [trouble] * bool(trouble) + judgement.violations + [
            f"false alarm: {each.false_alarms} clients lost their lease at fault {number}, {each.fault.name}"
            for number, each in enumerate(struck, 1) if each.false_alarms]
        self.weaknesses = judgement.weaknesses + [
            f"INVALID: nobody else was elected at the {each.fault.name}"
            for each in struck if each.elected_nobody]
        self.status = 1 if self.wrong else 3 if self.weaknesses else 0

    def table(self) -> str:
        rows = [HEAD, self._row("", "before any", self.judgement.parts[0], "", "")]
        for each, part in zip(self.struck, self.judgement.parts[1:]):
            where = " ".join(str(node.number) for node in each.nodes)
            rows.append(self._row(each.fault.row, f"{each.fault.name} {where}", part,
                                  str(each.elections), f"{each.rate:,.0f}"))
        widths = [max(map(len, column)) for column in zip(*rows)]
        lines = ["  ".join([row[0].ljust(widths[0]), row[1].ljust(widths[1])]
                           + [word.rjust(width) for word, width in zip(row[2:], widths[2:])])
                 for row in rows]
        return "\n".join(["", *lines, "", *self.wrong, *self.weaknesses])

    @staticmethod
    def _row(number: str, name: str, part: dict, elections: str, rate: str) -> tuple:
        after = part.get("answered_after")
        return (number, name, str(part.get("in_flight", "")),
                "" if after is None else "never" if after < 0 else f"{after:.1f}",
                f"{part['pause']:.1f}", f"{part['acknowledged']:,}", str(part["lost"]),
                str(part["duplicated"]), str(part["again"] - part["duplicated"]), elections, rate)

    def sentence(self) -> str:
        return {0: "nothing was wrong", 1: "FAILED", 3: "NOT JUDGED: too little happened"}[self.status]


def user_file(godwit: pathlib.Path, folder: pathlib.Path) -> pathlib.Path:
    """Writes a password file with one user. All other clients are anonymous."""
    file = folder / "passwords"
    subprocess.run([godwit, "passwd", "--scram", "--stdin", file, "thief"], check=True,
                   input=THIEF.encode(), capture_output=True)
    return file


def make_cluster(godwit: pathlib.Path, folder: pathlib.Path, users: pathlib.Path,
                 on_links: bool, faults: Sequence[Fault] = ()) -> LocalCluster:
    """Returns a cluster whose nodes reach each other through the ports of Links, or directly."""
    edges = EDGES if any(fault.needs_edges for fault in faults) else 0
    count = SPREAD_NODES if any(fault.spreads for fault in faults) else EVERYWHERE_NODES_MAX
    source = PortSource()
    ports = [Ports(source.take(), source.take(), source.take(), source.take() if on_links else None)
             for _ in range(count + edges)]
    settings = [*SETTINGS, "--password-file", str(users)]
    for setting in {setting for fault in faults for setting in fault.settings}:
        settings += ["--set", setting]
    cluster = LocalCluster(str(godwit), folder, ports[:count], settings)
    put_into_zones(cluster.all_nodes, max((fault.zones for fault in faults), default=0))
    for its in ports[count:]:
        cluster.add_edge(its)
    return cluster


def serving(cluster) -> list:
    """Returns the nodes that clients use between faults. The history numbers them in this order."""
    return cluster.nodes + cluster.edges


def found_with(program: pathlib.Path, cluster: LocalCluster):
    """Lets an earlier program found the cluster, which then has a feature level that it knows."""
    for node in cluster.nodes:
        node.command[0] = str(program)
    cluster.start()
    cluster.wait_until_ready()
    cluster.stop()
    for node in cluster.nodes:
        node.command[0] = cluster.godwit


def elections(cluster) -> dict:
    """Maps each node's pid to the number of elections that it has won since its start."""
    return {node.process.pid: node.metric("godwit_raft_leaderships_total") for node in cluster.nodes}


def total(cluster, metric: str) -> float:
    return sum(node.metric(metric) for node in serving(cluster))


def strike(struck: Struck, cluster, harm: Nemesis, crowd: Crowd):
    fault, nodes = struck.fault, struck.nodes
    if fault.prepare:
        fault.prepare(harm)
    began, received = time.monotonic(), total(cluster, PUBLISHES)
    harm.wait(CALM_SECONDS)
    struck.rate = (total(cluster, PUBLISHES) - received) / (time.monotonic() - began)
    before = elections(cluster)
    disconnected = total(cluster, LEASE_DISCONNECTS)
    crowd.tell("hurry")
    harm.wait(HURRY_SECONDS)
    crowd.tell(f"fault {fault.kind} {serving(cluster).index(nodes[0]) + 1 if len(nodes) == 1 else 0}")
    fault.strike(harm, nodes)
    cluster.wait_until_ready()
    harm.wait_until_whole()
    crowd.tell("healed")
    if harm.chance.random() < CALM_SHARE:
        crowd.tell("calm")
    struck.elections = int(sum(count - before.get(pid, 0)
                               for pid, count in elections(cluster).items()))
    if fault.is_mild:
        struck.false_alarms = int(total(cluster, LEASE_DISCONNECTS) - disconnected)


def attack(plan: Plan, programs: Programs, folder: pathlib.Path) -> Found:
    """Runs the plan. The history, the nodes' data and their logs stay in `folder`."""
    folder.mkdir(parents=True)
    history = folder / "history"
    history.touch()  # The judge needs the file even if the cluster never accepts a client.
    # The relays take CPU time from the nodes, and so limit the rate.
    on_links = any(fault.on_links for fault in plan.faults)
    cluster = make_cluster(programs.godwit, folder, user_file(programs.godwit, folder), on_links, plan.faults)
    if plan.lease_milliseconds is not None:
        for node in cluster.all_nodes + cluster.edges:
            node.command += ["--set", f"cluster.lease_milliseconds={plan.lease_milliseconds}"]
    for node, count in zip(cluster.all_nodes, itertools.cycle(plan.threads)):
        node.command += as_flags(several(count))
    relays = Links(cluster.all_nodes + cluster.edges, plan.seed) if on_links else contextlib.nullcontext()
    struck = []
    trouble = ""
    with ground_of(plan, cluster, programs) as ground, relays as links:
        try:
            if any(fault.needs_previous for fault in plan.faults):
                found_with(programs.previous, cluster)
            cluster.start()
            cluster.wait_until_ready()
            for node, count in zip(cluster.nodes, itertools.cycle(plan.threads)):
                expect_workers(wait_until(lambda: node.page("metrics"), "the metrics"), count)
            before = remains.measured(serving(cluster))
            ports = [node.ports.mqtt for node in serving(cluster)]
            with Crowd(str(programs.checker), history, ports, seed=plan.seed, rate=plan.rate,
                       readers=plan.readers, thief=THIEF) as crowd:
                harm = Nemesis(cluster, links, crowd, plan.seed, ground, programs.previous)
                for fault in faults_of(plan, harm):
                    struck.append(Struck(fault, harm.victims_of(fault)))
                    strike(struck[-1], cluster, harm, crowd)
                    if fault.is_last:
                        break
                crowd.finish()
            trouble = "\n".join(remains.wait_for_none(serving(cluster), before))
        except (RuntimeError, NodeFailed, NotServed, NotSpread, subprocess.TimeoutExpired) as error:
            trouble = str(error)
        finally:
            cluster.stop()
    return Found(struck, Judgement(str(programs.checker), history), trouble)


def ground_of(plan: Plan, cluster, programs: Programs):
    """Returns a context with faulty disks, if one of the faults needs them."""
    if any(fault.on_disks for fault in plan.faults):
        return Ground(cluster.nodes, programs.godwit.parent, plan.seed)
    return contextlib.nullcontext()


def faults_of(plan: Plan, harm: Nemesis):
    """Yields all faults in rounds, each round in a new order, until the time is over."""
    order = random.Random(plan.seed)
    deadline = time.monotonic() + plan.seconds
    rounds = iter(lambda: order.sample(plan.faults, len(plan.faults)), None)
    for fault in itertools.islice(itertools.chain.from_iterable(rounds), plan.strikes_max):
        if time.monotonic() > deadline:
            break
        yield fault
    harm.wait(CALM_SECONDS)
