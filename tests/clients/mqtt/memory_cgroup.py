"""Makes a memory cgroup below the test's own, or skips the test."""

import pathlib
import tempfile
import unittest

from kit.broker import run

MOUNT = pathlib.Path("/sys/fs/cgroup")


class MemoryCgroup:
    """Programs that start with `wrapper` run in a child of the limited group, as those of a pod do."""

    def __init__(self, test, limit_bytes):
        if not run("version").stdout.rstrip().endswith(("release)", "debug)")):
            raise unittest.SkipTest("a sanitizer takes memory that the broker does not count")
        groups = dict(line.split(":", 2)[1:] for line in pathlib.Path("/proc/self/cgroup").read_text().splitlines())
        is_v1 = "memory" in groups
        own = f"{MOUNT}/memory{groups['memory']}" if is_v1 else f"{MOUNT}{groups.get('', '')}"
        try:
            self.folder = pathlib.Path(tempfile.mkdtemp(prefix="godwit-test-", dir=own))
            test.addCleanup(self.folder.rmdir)
            with open(self.folder / ("memory.limit_in_bytes" if is_v1 else "memory.max"), "r+") as limit:
                limit.write(str(limit_bytes))
            # Swap would hide that the limit is exceeded.
            swap = self.folder / ("memory.swappiness" if is_v1 else "memory.swap.max")
            if swap.exists():
                swap.write_text("0")
            child = self.folder / "child"
            child.mkdir()
            test.addCleanup(child.rmdir)
        except OSError as error:
            raise unittest.SkipTest(f"no memory cgroup can be made here: {error}") from error
        self.wrapper = ["sh", "-c", 'echo $$ >"$0" && exec "$@"', str(child / "cgroup.procs")]
