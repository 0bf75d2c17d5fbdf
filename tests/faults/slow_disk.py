"""The disk is slow, or does not answer at all. Publishers wait for it, and clients that do not need
the disk are served as usual."""

import contextlib
import time

from bench.harness import measure, procfs
from faults import others
from faults.cycle import Cycle, judged
from faults.disks import Ext4, FaultyDisk
from faults.kill9 import LOAD_LASTS
from faults.scene import Scene
from faults.story import Story

MIB = 1024 * 1024
# Publishers are much faster than this disk, but their messages must not pile up in memory.
GROWS_BYTES_MAX = 64 * MIB
# On a busy machine, one acknowledgement may take longer than the fault is meant to last.
ANSWER_SECONDS_MAX = 10


class SlowDisk(Story):
    """The disk does fifty writes or flushes a second."""

    ORDER = "delay 20"
    SECONDS = 4

    @contextlib.contextmanager
    def place(self):
        self._disk = FaultyDisk(self.chance.randrange(10**6))
        with self._disk as file, Ext4(device=file) as folder:
            yield folder

    def cycle(self, stage: Scene, number: int) -> Cycle:
        result = stage.struck(lambda: self._bad_times(stage), LOAD_LASTS, drain=self.SECONDS + 10)
        found = judged([result, stage.everybody_back()], 0)
        found.note = self.note
        return found

    def _bad_times(self, stage: Scene) -> int:
        pids = stage.broker.pids
        memory = procfs.rss_bytes(pids)
        procfs.forget_peak(pids)
        self._disk.tell(self.ORDER)
        try:
            before = stage.publishes()
            p99 = others.p99_us(stage)
            settled = stage.publishes()
            time.sleep(self.SECONDS / 2)
            after = self.look_again(stage, settled.answered)
        finally:
            self._disk.tell("delay 0")
            self._disk.tell("restore")
        grown = procfs.peak_rss_bytes(pids) - memory
        if grown > GROWS_BYTES_MAX:
            raise measure.LoadFailed(f"the broker grew by {grown / MIB:.0f} MiB")
        self.judge(after.answered - settled.answered)
        self.note = (f"{after.answered - before.answered:,} answered meanwhile, "
                     f"p99 of QoS 0 {p99 / 1000:.1f} ms")
        return before.in_flight

    def look_again(self, stage: Scene, answered: int):
        deadline = time.monotonic() + ANSWER_SECONDS_MAX
        while (found := stage.publishes()).answered == answered and time.monotonic() < deadline:
            time.sleep(0.1)
        return found

    def judge(self, answered: int):
        """Judges the number of publishes acknowledged after the first second of the fault."""
        if not answered:
            raise measure.LoadFailed("a slow disk is no reason to answer nobody")


class ShortSlowDisk(SlowDisk):
    SECONDS = 1


class HangingDisk(SlowDisk):
    """The disk does not answer for some seconds, so publishers get no acknowledgement."""

    ORDER = "hang"

    def look_again(self, stage: Scene, answered: int):
        return stage.publishes()

    def judge(self, answered: int):
        if answered:
            raise measure.LoadFailed("the broker answers while its disk does not")
