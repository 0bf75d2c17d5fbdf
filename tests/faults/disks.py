"""Provides small disks for fault injection: ext4 on a loop device on a file.

Only this process and its children see the mounts, so the mounts vanish however the process ends.
"""

import contextlib
import ctypes
import fcntl
import functools
import os
import pathlib
import struct
import subprocess
import sys
import tempfile
import time

from bench.harness.durable import MEMORY

CLONE_NEWNS = 0x00020000
MS_REC, MS_PRIVATE = 0x4000, 0x40000
# The ioctl is the kernel's _IOR('X', 125, __u32). Its flag stops all writes, even of the journal.
FS_IOC_SHUTDOWN = 0x8004587D
NO_LOG_FLUSH = 2
MIB = 1024 * 1024
BUSY_SECONDS = 20


class NoDisk(Exception):
    """This machine does not allow the tests to mount a disk."""


def called(*command):
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise NoDisk(f"{' '.join(map(str, command))}: {done.stderr.strip()}")


@functools.cache
def hide_mounts():
    """Makes later mounts private to this process, so that they vanish when it ends."""
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.unshare(CLONE_NEWNS) or libc.mount(b"none", b"/", None, MS_REC | MS_PRIVATE, None):
        raise NoDisk(f"mounts of our own: {os.strerror(ctypes.get_errno())}")


class Ext4:
    """A context manager that yields the folder of a new file system. `device` is a file to use
    instead of a new one. With `allocated`, this process takes the disk's memory now, so that the
    memory is not charged to the process that writes there."""

    def __init__(self, size_mib: int = 4096, device: pathlib.Path | None = None, allocated=False):
        self._size = size_mib * MIB
        self._allocated = allocated
        self._device = device
        self._all = contextlib.ExitStack()
        self.folder = None

    def __enter__(self) -> pathlib.Path:
        hide_mounts()
        with contextlib.ExitStack() as cleaned:
            memory = MEMORY if os.access(MEMORY, os.W_OK) else None
            top = cleaned.enter_context(
                tempfile.TemporaryDirectory(prefix="faults-disk-", dir=memory))
            if self._device is None:
                self._device = pathlib.Path(top, "image")
                with open(self._device, "wb") as image:
                    image.truncate(self._size)
                    if self._allocated:
                        os.posix_fallocate(image.fileno(), 0, self._size)
            called("mkfs.ext4", "-q", "-F", "-m", "0", "-E", "nodiscard", self._device)
            self.folder = pathlib.Path(top, "mounted")
            self.folder.mkdir()
            self.attach()
            cleaned.callback(self.detach)
            self._all = cleaned.pop_all()
        return self.folder

    def __exit__(self, *_):
        self._all.close()

    def attach(self):
        called("mount", "-o", "loop", self._device, self.folder)

    def detach(self):
        """Unmounts with retries: threads of a killed process may still be closing their files."""
        deadline = time.monotonic() + BUSY_SECONDS
        while True:
            try:
                return called("umount", self.folder)
            except NoDisk as problem:
                if "busy" not in str(problem) or time.monotonic() > deadline:
                    raise
                time.sleep(0.01)

    def cut_power(self):
        """Discards all data that was not synced, and stops all further writes."""
        top = os.open(self.folder, os.O_RDONLY)
        try:
            fcntl.ioctl(top, FS_IOC_SHUTDOWN, struct.pack("I", NO_LOG_FLUSH))
        finally:
            os.close(top)

    def restore_power(self):
        """Remounts the file system, which recovers as after a power loss. No file may be open."""
        self.detach()
        self.attach()


class FaultyDisk:
    """A context manager that yields a device file for `Ext4`. See faulty_disk.py."""

    PROGRAM = pathlib.Path(__file__).resolve().parent / "faulty_disk.py"

    def __init__(self, seed: int, size_mib: int = 1024):
        self._arguments = [str(size_mib * MIB), str(seed)]
        self._process = None
        self._folder = None

    def __enter__(self) -> pathlib.Path:
        hide_mounts()
        self._folder = tempfile.TemporaryDirectory(prefix="faults-disk-")
        file = pathlib.Path(self._folder.name, "disk")
        file.touch()
        self._process = subprocess.Popen([sys.executable, self.PROGRAM, *self._arguments, file],
                                         stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        try:
            self.tell("restore")
        except NoDisk:
            self.__exit__()
            raise
        return file

    def __exit__(self, *_):
        self._process.stdin.close()
        self._process.wait()
        self._process.stdout.close()
        subprocess.run(["umount", f"{self._folder.name}/disk"], capture_output=True, check=False)
        self._folder.cleanup()

    def tell(self, order: str):
        """Sends `cut`, `restore`, `errors`, `hang` or `delay MS`, and waits until it applies."""
        with contextlib.suppress(BrokenPipeError):
            self._process.stdin.write(order + "\n")
            self._process.stdin.flush()
        if self._process.stdout.readline() != "done\n":
            raise NoDisk("the faulty disk has ended")
