"""Short stalls and a busy machine, which a node has to survive without losing its lease."""

import contextlib

from bench.harness.storms import busy_machine
from checker.nemesis import BEYOND_LEASE_SECONDS, Fault, Nemesis

STALL_SECONDS = (1, 1)
# Stalls repeat after this time, so that they meet every phase of the lease requests.
BETWEEN_SECONDS = (0.5, 1.5)
STALLS = 3


def stall(nemesis: Nemesis, victims: list) -> None:
    for _ in range(STALLS):
        nemesis.pause(victims, STALL_SECONDS)
        nemesis.wait(BETWEEN_SECONDS)


def stall_disk(nemesis: Nemesis, victims: list) -> None:
    disks = [nemesis.place(node).disk for node in victims]
    for _ in range(STALLS):
        with contextlib.ExitStack() as stalled:
            for disk in disks:
                disk.tell("hang")
                stalled.callback(disk.tell, "restore")
            nemesis.wait(STALL_SECONDS)
        nemesis.wait(BETWEEN_SECONDS)


def occupy(nemesis: Nemesis, _: list) -> None:
    with busy_machine(), busy_machine():
        nemesis.wait(BEYOND_LEASE_SECONDS)


FAULTS = [
    Fault("busy", "R05", "slow", "two other processes spin on each processor", 3, occupy,
          elects=False, is_mild=True),
    Fault("stall", "R05", "pause", "a node stands still for a second, three times", 1, stall,
          elects=False, is_mild=True),
    Fault("disk-stall", "R22", "pause", "the disk of a node does not answer for a second, three times", 1,
          stall_disk, elects=False, on_disks=True, is_mild=True),
    Fault("disk-stall-all", "R22", "pause", "all disks do so at once", 3, stall_disk,
          elects=False, on_disks=True, is_mild=True),
]
