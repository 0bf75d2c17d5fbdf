"""Faults of a cluster with edge nodes. Its clients move between both kinds of node."""

from collections.abc import Callable

from checker.nemesis import Fault, Nemesis, NodeFailed
from checker.strikes import members, network

# Nodes rely on the routes of a shard without a majority only if they have run for some seconds.
RUN_IN_SECONDS = (3, 4)
# All leases end in this time, and publishes for the lost shards begin to be refused.
OUTAGE_SECONDS = (9, 12)


def grow_to_five(nemesis: Nemesis):
    members.add_empty(nemesis, nemesis.nodes, nemesis.spares)
    nemesis.wait(RUN_IN_SECONDS)


def kill_two_of_five(nemesis: Nemesis, nodes: list):
    five = nodes + nemesis.spares
    victims = nemesis.chance.sample(five, 2)
    for node in victims:
        node.kill()
    nemesis.wait(OUTAGE_SECONDS)
    for node in five + nemesis.edges:
        if node not in victims and not node.is_ready():
            raise NodeFailed(f"node {node.number} is not ready although three of five storage nodes run")
    for node in victims:
        node.start()
    members.wait_until_even(nemesis, five)
    members.remove_spares(nemesis, nodes)


def of_edges(name: str, row: str, kind: str, told: str, strike: Callable, victims: int = 1) -> Fault:
    return Fault(name, row, kind, told, victims, strike, elects=False, on_links=kind == "cut",
                 needs_edges=True, hits_edges=True)


FAULTS = [
    of_edges("edge-kill", "R01", "kill", "kill -9 of an edge node", Nemesis.kill),
    of_edges("edge-again", "R03", "kill", "kill -9 of an edge node, and again while it starts", Nemesis.kill_again),
    of_edges("edge-restart", "R04", "stop", "two edge nodes are asked to stop, one after the other", Nemesis.stop, 2),
    of_edges("edge-pause", "R05", "pause", "an edge node stands still for longer than its lease", Nemesis.pause),
    of_edges("edge-cut", "R30", "cut", "an edge node does not reach the others, nor they it", network.cut_off),
    Fault("two-of-five", "R02", "kill", "kill -9 of two of five storage nodes, beside two edge nodes", 3,
          kill_two_of_five, on_links=False, needs_edges=True, prepare=grow_to_five),
]
