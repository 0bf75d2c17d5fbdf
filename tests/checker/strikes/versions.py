"""Nodes that change their program one after the other, to an earlier version and back."""

from checker.nemesis import Fault, Nemesis
from checker.strikes.members import add_empty, remove, serve_at


def roll(nemesis: Nemesis, nodes: list):
    for program in (nemesis.previous, nemesis.godwit):
        for node in nodes:
            node.stop()
            nemesis.wait_for_end(node, 0)
            node.command[0] = str(program)
            node.start()
            nemesis.wait_until(lambda: all(one.is_ready() for one in nodes), f"node {node.number} to be ready")
        nemesis.wait((1, 2))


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
]
