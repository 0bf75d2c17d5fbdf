"""Nodes that are added and taken away on purpose. Each fault ends with the three nodes it began with."""

import subprocess
import time

from checker.nemesis import Fault, Nemesis, NodeFailed
from checker.strikes.files import empty

# A node that is asked to stop has given its votes away and has ended after this time.
LEAVING_SECONDS_MAX = 5


def votes(node) -> int:
    return node.replicas().get("voting", 0)


def serve_at(nemesis: Nemesis, nodes: list):
    """Tells the clients where they may connect, as a load balancer would."""
    nemesis.crowd.tell(" ".join(["ports", *(str(node.ports.mqtt) for node in nodes + nemesis.edges)]))


def wait_until_even(nemesis: Nemesis, nodes: list, votes_a_group: int = 3):
    """Waits until these nodes are ready, and share all votes."""
    def is_even():
        groups, counts = nodes[0].metric("godwit_replicas"), [votes(node) for node in nodes]
        return (sum(counts) == votes_a_group * groups and max(counts) - min(counts) <= 1
                and all(node.is_ready() for node in nodes))

    nemesis.wait_until(is_even, f"{len(nodes)} nodes to share the votes")


def add_empty(nemesis: Nemesis, running: list, new: list):
    for node in new:
        if node.folder.exists():
            empty(node.folder)
        node.start()
    wait_until_even(nemesis, running + new)
    serve_at(nemesis, running + new)


def command(nemesis: Nemesis, node, *words: str):
    """Repeats a refused command: the node's view of the others may be a second old."""
    def is_done():
        done = subprocess.run([nemesis.godwit, "cluster", *words, "--directory", node.folder],
                              capture_output=True, check=False, timeout=120)
        return done.returncode == 0

    nemesis.wait_until(is_done, f"`godwit cluster {' '.join(words)}` to succeed")


def remove(nemesis: Nemesis, staying: list, node, *flags: str):
    serve_at(nemesis, staying)
    command(nemesis, staying[0], "remove", node.address, *flags)
    nemesis.wait_for_end(node, 0)


def grow(nemesis: Nemesis, nodes: list):
    add_empty(nemesis, nodes, nemesis.spares)
    remove_spares(nemesis, nodes)


def remove_spares(nemesis: Nemesis, nodes: list):
    fourth, fifth = nemesis.spares
    remove(nemesis, [*nodes, fourth], fifth)
    remove(nemesis, nodes, fourth)
    serve_at(nemesis, nemesis.nodes)


def scale(nemesis: Nemesis, nodes: list):
    """Does what a StatefulSet does. The two nodes come back once with their directories."""
    add_empty(nemesis, nodes, nemesis.spares)
    for comes_back in (True, False):
        serve_at(nemesis, nodes)
        began = time.monotonic()
        for node in nemesis.spares:
            node.stop()
        for node in nemesis.spares:
            nemesis.wait_for_end(node, 0)
        if (seconds := time.monotonic() - began) > LEAVING_SECONDS_MAX:
            raise NodeFailed(f"two nodes took {seconds:.1f} s to give their votes away")
        wait_until_even(nemesis, nodes)
        if comes_back:
            for node in nemesis.spares:
                node.start()
            wait_until_even(nemesis, nodes + nemesis.spares)
            serve_at(nemesis, nodes + nemesis.spares)
    for node in nemesis.spares:
        remove(nemesis, nodes, node)
    serve_at(nemesis, nemesis.nodes)


def shrink_to_one(nemesis: Nemesis, nodes: list):
    last, second, third = nodes
    remove(nemesis, [last, second], third, "--to-one")
    remove(nemesis, [last], second, "--to-one")


def shrink(nemesis: Nemesis, nodes: list):
    shrink_to_one(nemesis, nodes)
    add_empty(nemesis, nodes[:1], nodes[1:])
    serve_at(nemesis, nemesis.nodes)


def without_cluster(words: list) -> list:
    gone = {at + shift for at, word in enumerate(words) if str(word).startswith("cluster.")
            for shift in (-1, 0)}
    return [word for at, word in enumerate(words) if at not in gone]


def run_alone(nemesis: Nemesis, nodes: list):
    """The last node changes its mode twice. Each time it is killed before, and while it starts."""
    last = nodes[0]
    shrink_to_one(nemesis, nodes)
    clustered = last.command
    for words in (without_cluster(clustered), clustered):
        last.command = words
        nemesis.kill_again([last])
        if words is not clustered:
            nemesis.wait_until(last.is_ready, "the last node to run alone")
            nemesis.wait((1, 3))
    add_empty(nemesis, nodes[:1], nodes[1:])
    serve_at(nemesis, nemesis.nodes)


FAULTS = [
    Fault("grow", "R09", "stop", "two empty nodes join, and are removed by command", 3, grow,
          on_links=False),
    Fault("scale", "R09", "stop", "two nodes join, are stopped together, come back and are stopped again",
          3, scale, on_links=False),
    Fault("shrink", "R09", "stop", "two of three nodes are removed, and two empty ones join", 3, shrink,
          on_links=False),
    Fault("alone", "R09", "kill", "the last node of a cluster runs alone and grows again, with kills in "
          "between", 3, run_alone, on_links=False),
]
