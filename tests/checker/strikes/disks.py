"""Disks that lose power, fail, fill up, or are slow."""

import time

from checker.nemesis import BEYOND_LEASE_SECONDS, Fault, Gap, Nemesis
from faults.disk_error import EXIT_DISK, EXIT_REFUSED, take_files, take_length
from faults.failing_calls import ACTIONS, KINDS, PASSES
from faults.full_disk import take_space
from faults.power import stand_still

FULL_SECONDS = (2, 6)
NEEDS_FILES_SECONDS = 10
SLOW = "delay 20"  # Fifty writes or flushes a second.
SLOW_SECONDS = (4, 8)


def fall(nemesis: Nemesis, victims: list, cut):
    """Cuts the power of all victims at the same moment. `cut(place)` cuts it for one node."""
    stand_still([node.process.pid for node in victims])
    for node in victims:
        cut(nemesis.place(node))
    for node in victims:
        node.kill()
        nemesis.place(node).restore()
    nemesis.bring_back(victims)


def lose_power(nemesis: Nemesis, victims: list):
    fall(nemesis, victims, lambda place: place.files.cut_power())


def forget(nemesis: Nemesis, victims: list):
    fall(nemesis, victims, lambda place: place.disk.tell("cut"))


def fail_sync(nemesis: Nemesis, victims: list):
    """Fails one fsync. The power loss that follows discards the data that it should have synced."""
    [victim] = victims
    place = nemesis.place(victim)
    place.calls.strike(nemesis.chance.randint(1, PASSES["sync"]), "error", "sync")
    nemesis.wait_for_end(victim, EXIT_DISK)
    place.files.cut_power()
    place.restore()
    nemesis.bring_back(victims)


def fail_disk(nemesis: Nemesis, victims: list):
    """Fails all writes, or limits the number or the size of the node's files. If the node does not
    reach the limit for a while, its writes fail instead."""
    [victim] = victims
    place, pid = nemesis.place(victim), victim.process.pid
    nemesis.chance.choice((lambda: place.disk.tell("errors"), lambda: take_files(pid),
                           lambda: take_length(pid, place.folder)))()
    if nemesis.lasts(victim, NEEDS_FILES_SECONDS):
        place.disk.tell("errors")
    nemesis.wait_for_end(victim, EXIT_DISK)
    place.restore()
    nemesis.bring_back(victims)


def fail_call(nemesis: Nemesis, victims: list):
    """Makes the node die, get an error or pause at one of its system calls."""
    [victim] = victims
    calls = nemesis.place(victim).calls
    kind, action = nemesis.chance.choice(KINDS[1:]), nemesis.chance.choice(ACTIONS)
    seconds = nemesis.chance.uniform(*BEYOND_LEASE_SECONDS)
    calls.strike(nemesis.chance.randint(1, PASSES[kind]), action, kind, seconds)
    nemesis.wait_until(lambda: calls.is_struck, f"node {victim.number} to {kind}")
    time.sleep(seconds)
    if not victim.runs:
        nemesis.wait_for_end(victim, -9, EXIT_DISK, EXIT_REFUSED)
        victim.start()


def fill(nemesis: Nemesis, victims: list):
    """Fills the disk almost or completely. Frees the space before it restarts a node that
    exited."""
    [victim] = victims
    neighbour = nemesis.place(victim).folder / "neighbour"
    take_space(neighbour, nemesis.chance.choice((0, 0.06)))
    nemesis.wait(FULL_SECONDS)
    neighbour.unlink()
    if not victim.runs:
        nemesis.wait_for_end(victim, EXIT_DISK)
        victim.start()


def slow_down(nemesis: Nemesis, victims: list):
    [victim] = victims
    disk = nemesis.place(victim).disk
    disk.tell(SLOW)
    nemesis.wait(SLOW_SECONDS)
    disk.tell("delay 0")


def hang(nemesis: Nemesis, victims: list):
    [victim] = victims
    disk = nemesis.place(victim).disk
    disk.tell("hang")
    nemesis.wait(BEYOND_LEASE_SECONDS)
    disk.tell("restore")


FAULTS = [
    Fault("power", "R12", "kill", "a node loses its power: its file system ends without its log",
          1, lose_power, on_disks=True),
    Fault("power-all", "R13", "kill", "all nodes lose their power at once", 3, lose_power,
          on_disks=True),
    Fault("forget", "R14", "kill", "the disk of a node loses its power, and forgets any of the "
          "sectors that were not flushed", 1, forget, on_disks=True),
    Fault("forget-all", "R14", "kill", "all disks do so at once", 3, forget, on_disks=True),
    Fault("sync-error", "R16", "kill", "one fsync of a node fails (EIO), then its power goes", 1,
          fail_sync, on_disks=True),
    Fault("full", "R17", "pause", "the disk of a node is full, almost or wholly, and has room again",
          1, fill, elects=False, on_disks=True),
    Fault("disk-error", "R18", "kill", "the disk of a node takes nothing any more (EIO); or there are "
          "no more open files (EMFILE), or no longer ones (EFBIG)", 1, fail_disk, on_disks=True),
    Fault("call", "R10", "pause", "a node dies, is told of an error or stands still at one of its "
          "calls to the disk or to a client", 1, fail_call, elects=False, on_disks=True),
    Fault("slow", "R21", "pause", "the disk of a node does 50 writes or flushes a second", 1,
          slow_down, elects=False, on_disks=True, is_mild=True),
    Fault("hang", "R22", "pause", "the disk of a node does not answer for longer than a lease", 1,
          hang, elects=False, on_disks=True),
]

GAPS = [
    Gap("R10", "death, error or pause at a call to the disk",
        "under load; the calls of a start are had with a node alone (tests/faults)"),
    Gap("R12, R13", "loss of power", "of ext4; not of other file systems"),
    Gap("R15", "every state that a loss of power can leave",
        "by simulation: tests/sim/cluster, tests/sim/session", "done"),
    Gap("R21", "a slow disk", "how long others wait for it is shown, and not judged"),
    Gap("R22", "a disk that hangs", "for one second, and for six to nine, not for a minute"),
]
