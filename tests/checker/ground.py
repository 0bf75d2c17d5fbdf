"""Gives each node a faulty disk, and a library that injects faults into its system calls."""

import contextlib
import pathlib
import shutil

from faults.disks import Ext4, FaultyDisk, NoDisk
from faults.failing_calls import Orders

DISK_MIB = 2048
# The store's memory is small, so that nodes need new files all the time. The ballast is for a full
# disk.
SETTINGS = ["--set", "storage.memory_bytes=8 MiB", "--set", "storage.ballast_bytes=32 MiB"]


def why_not() -> str:
    """Returns the reason why this machine cannot have faulty disks, or "" if it can."""
    try:
        with FaultyDisk(seed=0, size_mib=16) as device, Ext4(device=device):
            return ""
    except NoDisk as reason:
        return str(reason)


class Place:
    """The folder, disk and injected call faults of one node."""

    def __init__(self, folder: pathlib.Path, disk: FaultyDisk, files: Ext4):
        self.folder = folder
        self.disk = disk
        self.files = files
        self.calls = Orders()

    def restore(self):
        """Restores the disk and recovers its file system. The node must not be running."""
        self.files.detach()
        self.disk.tell("restore")
        self.files.attach()


class Ground:
    """A context manager around the life of a cluster. `places` maps each node number to its Place.
    On exit, the contents of the disks are copied to the nodes' folders."""

    def __init__(self, nodes: list, programs: pathlib.Path, seed: int):
        self.places = {}
        self._nodes = nodes
        self._programs = programs
        self._seed = seed
        self._all = contextlib.ExitStack()

    def __enter__(self):
        with contextlib.ExitStack() as cleaned:
            # All disks start before any mount, because each holds the mounts that exist at its
            # start.
            disks = [FaultyDisk(self._seed + node.number, DISK_MIB) for node in self._nodes]
            devices = [cleaned.enter_context(disk) for disk in disks]
            for node, disk, device in zip(self._nodes, disks, devices):
                files = Ext4(device=device)
                place = Place(cleaned.enter_context(files), disk, files)
                node.folder.symlink_to(place.folder)
                cleaned.callback(self._bring_home, node, place)
                node.command = [*place.calls.obeyed_by(self._programs), *node.command, *SETTINGS]
                self.places[node.number] = place
            self._all = cleaned.pop_all()
        return self

    def __exit__(self, *_):
        self._all.close()

    @staticmethod
    def _bring_home(node, place: Place):
        node.folder.unlink()
        with contextlib.suppress(OSError):  # The run may have ended in the middle of a fault.
            shutil.copytree(place.folder, node.folder, ignore=shutil.ignore_patterns("control"))
