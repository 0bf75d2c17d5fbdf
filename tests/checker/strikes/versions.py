"""Nodes that change their program one after the other, to an earlier version and back."""

import subprocess

from checker.nemesis import Fault, Nemesis, NodeFailed
from checker.strikes.members import add_empty, remove, serve_at


def restart_with(nemesis: Nemesis, program: object, nodes: list) -> None:
    for node in nodes:
        node.stop()
        nemesis.wait_for_end(node, 0)
        node.command[0] = str(program)
        node.start()
        nemesis.wait_until(lambda: all(one.is_ready() for one in nodes), f"node {node.number} to be ready")
    nemesis.wait((1, 2))


def roll(nemesis: Nemesis, nodes: list):
    for program in (nemesis.previous, nemesis.godwit):
        restart_with(nemesis, program, nodes)


def roll_and_rise(nemesis: Nemesis, nodes: list) -> None:
    """The second round takes the nodes in the opposite order, so each kind is once ahead of the other."""
    members, asked = nodes + nemesis.edges, nodes[0]
    roll(nemesis, members)
    roll(nemesis, members[::-1])
    nemesis.wait_until(lambda: asked.view().get("available_level"), "a higher level to be available")
    level = asked.view()["available_level"]
    done = subprocess.run([nemesis.godwit, "cluster", "raise-level", "--directory", asked.folder],
                          capture_output=True, text=True, check=False)
    if done.returncode != 0 or any(node.metric("godwit_cluster_level") != level for node in members):
        raise NodeFailed(f"not all nodes have level {level}: {done.stdout}{done.stderr}")


def roll_five(nemesis: Nemesis, nodes: list):
    fourth, fifth = nemesis.spares
    add_empty(nemesis, nodes, nemesis.spares)
    roll(nemesis, [fifth, fourth, *nodes])
    remove(nemesis, [*nodes, fourth], fifth)
    remove(nemesis, nodes, fourth)
    serve_at(nemesis, nemesis.nodes)


FAULTS = [
    Fault("upgrade", "R07", "stop", "three nodes are rolled back to 0.1.0 and upgraded again", 3, roll,
          on_links=False, needs_previous=True),
    Fault("upgrade-five", "R07", "stop", "five nodes are rolled back to an earlier build and upgraded again", 3,
          roll_five, on_links=False, needs_previous=True),
    Fault("upgrade-rise", "R07", "stop", "storage and edge nodes go to 0.3.0 and forth twice, and the level rises", 3,
          roll_and_rise, on_links=False, needs_previous=True, needs_edges=True, is_last=True),
]
