"""Nodes that do not agree on the time of day."""

import pathlib

from bench.harness.wall_clock import TIMES, WallClock
from checker.nemesis import Fault, Nemesis

EACH_SECONDS = (1, 2)


def give_clock(nemesis: Nemesis, node) -> WallClock:
    """Restarts the node with an adjustable wall clock, which lasts until its next start."""
    clock = WallClock()
    usual = node.command
    node.command = [*clock.believed_by(pathlib.Path(usual[0]).parent), *usual]
    nemesis.stop([node])  # stop() also starts the node again.
    node.command = usual
    return clock


def jump(nemesis: Nemesis, victims: list):
    clocks = [give_clock(nemesis, node) for node in victims]
    for _ in range(nemesis.chance.randint(3, 5)):
        for clock in clocks:
            clock.set(*nemesis.chance.choice(list(TIMES.values())))
        nemesis.wait(EACH_SECONDS)
    for clock in clocks:
        clock.set(0, 0)


FAULTS = [
    Fault("clocks", "R38", "clock", "the wall clocks of all nodes jump by an hour, a day or a year, each "
          "another way", 3, jump, elects=False),
]
