"""The power fails under load. All data that was not synced is lost, even if it was written."""

import contextlib
import os
import pathlib
import signal
import time

from bench.harness import procfs
from faults.disks import Ext4, FaultyDisk
from faults.kill9 import Kill9

STOPPED_OR_IN_THE_KERNEL = "TtD"


def stand_still(pids):
    """Stops the processes, and returns when each thread can at most finish its current system call.

    A real power loss stops the processor together with the disk. A file system that is only shut
    down lets a running fdatasync return 0 for lost data (once in thirty times, seen with a program
    of twenty lines). A process that still ran would acknowledge that data.
    """
    for pid in pids:
        os.kill(pid, signal.SIGSTOP)
    while any(fields and fields[0] not in STOPPED_OR_IN_THE_KERNEL
              for pid in pids for task in pathlib.Path(f"/proc/{pid}/task").glob("*")
              if (fields := procfs.stat_fields(f"{pid}/task/{task.name}"))):
        time.sleep(0)


class PowerLoss(Kill9):
    """Kills the broker as `kill9` does, and its file system loses all data that was not synced."""

    @contextlib.contextmanager
    def place(self):
        self._disk = Ext4()
        with self._disk as folder:
            yield folder

    def fell(self, broker):
        stand_still(broker.pids)
        self._disk.cut_power()
        broker.kill()
        self._disk.restore_power()


class ForgetfulDisk(Kill9):
    """The disk loses any part of the writes that the file system has not flushed. Writes are torn,
    and later writes survive without earlier ones."""

    @contextlib.contextmanager
    def place(self):
        self._disk = FaultyDisk(self.chance.randrange(10**6))
        with self._disk as file:
            self._files = Ext4(device=file)
            with self._files as folder:
                yield folder

    def fell(self, broker):
        stand_still(broker.pids)
        self._disk.tell("cut")
        broker.kill()
        self._files.detach()
        self._disk.tell("restore")
        self._files.attach()
