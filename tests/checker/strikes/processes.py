"""Nodes that die, stop or pause."""

import signal

from checker.nemesis import Fault, Gap, Nemesis
from faults.memory import take_memory

STARVES_SECONDS = 10
BY_SIGNAL = [-number for number in signal.valid_signals()]


def kill_beside_pause(nemesis: Nemesis, victims: list):
    """Leaves the cluster without a majority for some seconds. Then a node that was paused must
    decide together with a node that is reading its log."""
    paused, killed = victims
    killed.process.kill()
    killed.process.wait()
    nemesis.pause([paused])
    killed.start()


def starve(nemesis: Nemesis, victims: list):
    """Makes an allocation fail soon. A node that needs no more memory is killed, as the kernel does
    when memory runs out."""
    [victim] = victims
    take_memory(victim.process.pid)
    if nemesis.lasts(victim, STARVES_SECONDS):
        victim.process.kill()
    nemesis.wait_for_end(victim, *BY_SIGNAL)
    nemesis.bring_back(victims)


FAULTS = [
    Fault("kill", "R01", "kill", "kill -9 of a node", 1, Nemesis.kill),
    Fault("kill-two", "R02", "kill", "kill -9 of two nodes at once", 2, Nemesis.kill),
    Fault("kill-all", "R02", "kill", "kill -9 of all nodes at once, which start in any order", 3,
          Nemesis.kill),
    Fault("kill-again", "R03", "kill", "kill -9 of a node, and again while it starts", 1,
          Nemesis.kill_again),
    Fault("restart", "R04", "stop", "a node is asked to stop, and started again", 1, Nemesis.stop),
    Fault("rolling", "R04", "stop", "all nodes are asked to stop, one after the other", 3, Nemesis.stop),
    Fault("pause", "R05", "pause", "a node stands still for longer than its lease", 1,
          Nemesis.pause),
    Fault("pause-kill", "R05", "pause", "a node stands still, and another one is killed meanwhile", 2,
          kill_beside_pause),
    Fault("memory", "R06", "kill", "a node gets no more memory, and ends by itself or is killed", 1, starve),
]

GAPS = [
    Gap("R05", "nodes stand still", "for one second, and for six to nine; for a minute a node "
        "alone (tests/faults)"),
]
