"""Gives a node a small file system that a test can fill, however large the machine's disk is.

It is a tmpfs in a mount namespace that a child of the test keeps. So it outlives restarts of the
node, nobody else sees it, and it vanishes however the test ends.
"""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

MEBIBYTE = 1 << 20
SIZE_MEBIBYTES = 256
# With these settings a node wants half of its disk to be free, which is the most that it can want.
WANTS_HALF = {"storage.space_reserve_percent": 50, "storage.space_reserve_bytes_max": "1024 GiB"}
WANTS_HALF_AS_WORDS = [f"{name}={value}" for name, value in WANTS_HALF.items()]
# The keeper ends when its standard input does.
KEEP = f'mount -t tmpfs -o size={SIZE_MEBIBYTES}m,mode=700 disk "$0" && echo mounted && exec cat'
ENTER = 'exec nsenter --target="$0" --mount {user} env --chdir="$PWD" "$@"'


class SmallDisk:
    """Programs that start with `wrapper` find the disk at `folder`. Skips a test that may not mount."""

    def __init__(self, test, folder):
        folder.mkdir(parents=True, exist_ok=True)
        is_root = os.geteuid() == 0
        keeper = test.enterContext(subprocess.Popen(
            ["unshare", *([] if is_root else ["--map-root-user"]), "--mount", "sh", "-c", KEEP, folder],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        if (said := keeper.stdout.readline().strip()) != "mounted":
            raise unittest.SkipTest(f"this user may not mount a tmpfs in a namespace: {said}")
        user = "" if is_root else "--user --preserve-credentials"
        self.wrapper = ["sh", "-c", ENTER.format(user=user), str(keeper.pid)]
        self._inside = pathlib.Path(f"/proc/{keeper.pid}/root{folder.resolve()}")
        # The file has no name, because a node refuses a new directory that is not empty.
        self._filler = test.enterContext(tempfile.TemporaryFile(dir=self._inside)).fileno()

    def leave_free(self, mebibytes):
        """Takes or frees room until so much is left. A running node does so too."""
        size = os.fstat(self._filler).st_size + shutil.disk_usage(self._inside).free - mebibytes * MEBIBYTE
        os.ftruncate(self._filler, size)
        os.posix_fallocate(self._filler, 0, size)

    def empty(self):
        """Gives back the room that `leave_free` took."""
        os.ftruncate(self._filler, 0)

    def fill_beyond_half(self):
        """Leaves room enough for a node with the usual settings, but not with `WANTS_HALF`."""
        self.leave_free(SIZE_MEBIBYTES // 2 - 8)
        return self
