#!/usr/bin/env python3
"""Simulates a disk with a write cache and faults on demand, as the file behind a loop device.

  faulty_disk.py SIZE SEED MOUNTPOINT     MOUNTPOINT: an empty file, which becomes the disk

Like a real disk it may forget what was written since the last flush. Speaks the kernel's FUSE
protocol (linux/fuse.h) for one file, and obeys lines of its standard input, each answered by
`done`:

  cut          the power fails: some sectors of what was not flushed stay old, and nothing works
  restore      the power returns
  errors       writes and flushes fail
  hang         nothing is answered any more
  delay MS     each write and flush takes MS milliseconds longer

`restore` also ends errors and hanging, and `cut` fails the requests that hang. The program exits
when its input ends. Then all requests fail, so that no process waits for the disk forever.
"""

import ctypes
import errno
import os
import random
import select
import struct
import sys
import time

GETATTR, SETATTR, OPEN, READ, WRITE = 3, 4, 14, 15, 16
STATFS, RELEASE, FSYNC, FLUSH, INIT, DESTROY = 17, 18, 20, 25, 26, 38
FORGET, INTERRUPT, BATCH_FORGET = 2, 36, 42
UNANSWERED = {FORGET, INTERRUPT, BATCH_FORGET}
BIG_WRITES = 1 << 5
REQUEST = struct.Struct("=IIQQIIII")
ANSWER = struct.Struct("=IiQ")
TRANSFER = struct.Struct("=QQIIQII")  # Reads and writes have the same header.
ATTRIBUTES = struct.Struct("=QIIQQQQQQIIIIIIIIII")
WRITE_MAX = 128 * 1024
SECTOR = 512
CLONE_NEWNS = 0x00020000


class Cache:
    """The disk's data, with an undo record for each write since the last flush."""

    def __init__(self, size: int, chance: random.Random):
        self._file = os.memfd_create("disk")
        os.ftruncate(self._file, size)
        self._chance = chance
        self._undo = []

    def read(self, offset: int, size: int) -> bytes:
        return os.pread(self._file, size, offset)

    def write(self, offset: int, data):
        self._undo.append((offset, os.pread(self._file, len(data), offset)))
        os.pwrite(self._file, data, offset)

    def flush(self):
        self._undo.clear()

    def forget(self):
        """Loses unflushed data as a disk may: all writes, all but the first, or random sectors."""
        kept = self._chance.choice((0, self._chance.random()))
        first = self._chance.choice((0, self._chance.randrange(len(self._undo) + 1)))
        for offset, old in reversed(self._undo[first:]):
            for at in range(0, len(old), SECTOR):
                if self._chance.random() >= kept:
                    os.pwrite(self._file, old[at:at + SECTOR], offset + at)
        self._undo.clear()


class Disk:
    """Answers the kernel's FUSE requests."""

    def __init__(self, size: int, seed: int):
        self._size = size
        self._cache = Cache(size, random.Random(seed))
        self._works = True
        self._is_cut = False
        self.hangs = False
        self._delay = 0.0
        self._answers = {
            INIT: self._init, GETATTR: self._attributes, SETATTR: self._attributes,
            READ: self._read, WRITE: self._write, FSYNC: self._flush,
            OPEN: lambda _: bytes(16), STATFS: lambda _: bytes(80),
            RELEASE: lambda _: b"", FLUSH: lambda _: b"", DESTROY: lambda _: b"",
        }

    def obey(self, words: list):
        order = words[0]
        if order == "cut":
            self._cache.forget()
            self._is_cut = True
        self._works = order not in ("cut", "errors") and (order == "restore" or self._works)
        self._is_cut = self._is_cut and order != "restore"
        self.hangs = order == "hang" or (order not in ("cut", "restore") and self.hangs)
        self._delay = float(words[1]) / 1000 if order == "delay" else self._delay

    def answer(self, request: memoryview) -> bytes | None:
        _, kind, number, *_ = REQUEST.unpack_from(request)
        if kind in UNANSWERED:
            return None
        body, problem = b"", 0
        try:
            respond = self._answers.get(kind)
            if respond is None:
                raise OSError(errno.ENOSYS, "")
            body = respond(request[REQUEST.size:])
        except OSError as error:
            problem = -error.errno
        return ANSWER.pack(ANSWER.size + len(body), problem, number) + body

    def _init(self, _) -> bytes:
        return struct.pack("=IIIIHHIIHHI28x", 7, 31, WRITE_MAX, BIG_WRITES, 16, 12, WRITE_MAX, 1, 0,
                           0, 0)

    def _attributes(self, _) -> bytes:
        return ATTRIBUTES.pack(0, 0, 0, 1, self._size, self._size // SECTOR, 0, 0, 0, 0, 0, 0,
                               0o100600, 1, 0, 0, 0, 4096, 0)

    def _read(self, body) -> bytes:
        _, offset, size, *_ = TRANSFER.unpack_from(body)
        if self._is_cut:
            raise OSError(errno.EIO, "")
        return self._cache.read(offset, size)

    def _write(self, body) -> bytes:
        _, offset, size, *_ = TRANSFER.unpack_from(body)
        self._work()
        self._cache.write(offset, body[TRANSFER.size:TRANSFER.size + size])
        return struct.pack("=II", size, 0)

    def _flush(self, _) -> bytes:
        self._work()
        self._cache.flush()
        return b""

    def _work(self):
        if self._delay:
            time.sleep(self._delay)
        if not self._works:
            raise OSError(errno.EIO, "")


def mounted(mountpoint: str) -> int:
    """Mounts the disk, and returns the descriptor on which the kernel sends its requests."""
    device = os.open("/dev/fuse", os.O_RDWR)
    options = f"fd={device},rootmode=100600,user_id=0,group_id=0"
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.mount(b"faulty_disk", os.fsencode(mountpoint), b"fuse", 0, options.encode()):
        raise OSError(ctypes.get_errno(), "mount")
    # This process must not hold later mounts on this disk: unmounting them would wait for itself.
    if libc.unshare(CLONE_NEWNS):
        raise OSError(ctypes.get_errno(), "unshare")
    return device


def main():
    size, seed, mountpoint = int(sys.argv[1]), int(sys.argv[2]), sys.argv[3]
    disk = Disk(size, seed)
    device = mounted(mountpoint)
    buffer = memoryview(bytearray(WRITE_MAX + 4096))
    while True:
        ready, _, _ = select.select([sys.stdin] if disk.hangs else [device, sys.stdin], [], [])
        if sys.stdin in ready:
            words = sys.stdin.readline().split()
            if not words:
                return
            disk.obey(words)
            print("done", flush=True)
        if device in ready:
            answer = disk.answer(buffer[:os.readv(device, [buffer])])
            if answer is not None:
                os.write(device, answer)


if __name__ == "__main__":
    main()
