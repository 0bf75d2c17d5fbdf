"""Ten publishers send to a hundred subscribers, half of which stop reading. The process has a hard
limit of 256 MB. The waiting messages must neither slow the other subscribers nor kill the
broker."""

import contextlib
import dataclasses
import math
import os
import pathlib
import signal

from bench.harness import measure
from faults import others
from faults.cycle import Cycle, judged
from faults.disks import Ext4, NoDisk
from faults.kill9 import LOAD_LASTS
from faults.scene import Scene
from faults.story import Story

MIB = 1024 * 1024
MEMORY = pathlib.Path("/sys/fs/cgroup/memory")
LIMIT_BYTES = 256 * MIB
HALF = 50
TRAFFIC = {"prefix": "others", "client_id": "others", "topology": "fanin", "publishers": 10,
           "subscribers": HALF, "qos": 1, "rate": 500}


class StalledSubscribers(Story):
    """The stalled subscribers have persistent sessions, which get the same messages as the rest."""

    TIMES_MAX = others.P99_TIMES_MAX
    CYCLES_PER_DIRECTORY = 1
    SETTINGS = {"limits.memory_budget_bytes": "96 MiB", "storage.memory_bytes": "32 MiB",
                "limits.queue_messages_max": 100000, "limits.queue_bytes_max": "64 MiB"}
    PROTOCOL = 5  # The broker refuses publishes at its budget, which MQTT 3.1.1 cannot express.
    BEFORE_SECONDS = 2
    SECONDS = 10
    DISK_MIB = 512

    def __init__(self, spec, *arguments, **more):
        super().__init__(spec, *arguments, **more)
        self._group = MEMORY / f"faults-{os.getpid()}"
        enter = f'echo $$ >{self._group}/cgroup.procs && exec "$@"'
        self.spec = dataclasses.replace(self.spec,
                                        command=["sh", "-c", enter, "sh", *self.spec.command])

    @contextlib.contextmanager
    def place(self):
        try:
            self._group.mkdir()
            (self._group / "memory.limit_in_bytes").write_text(str(LIMIT_BYTES))
        except OSError as error:
            raise NoDisk(f"no memory limit by control groups: {error}") from None
        try:
            with Ext4(self.DISK_MIB, allocated=True) as folder:
                yield folder
        finally:
            self._group.rmdir()

    def cycle(self, stage: Scene, number: int) -> Cycle:
        with stage.listening("others/#", HALF, qos=1, kept="subscribers",
                             limit=self.SECONDS * others.TRIES + measure.LIMIT_SECONDS) as half:
            p99, before = others.usual(lambda: self._traffic(stage, self.BEFORE_SECONDS))
            result = stage.struck(lambda: self._stall(stage, half), LOAD_LASTS)
            found = judged([result, stage.everybody_back()], 0)
            times, after = others.compared(p99, lambda: self._traffic(stage, self.SECONDS),
                                           self.TIMES_MAX)
        found.faults = measure.sum_of_faults([{"faults": found.faults}, *before, *after])
        peak = int((self._group / "memory.max_usage_in_bytes").read_text())
        found.note = (f"{self.SECONDS} s, others' p99 {p99 / 1000:.1f} ms × {times:.1f}, "
                      f"{peak / MIB:.0f} MiB with files")
        return found

    @staticmethod
    def _traffic(stage: Scene, seconds: float) -> dict:
        return stage.beside(warmup=0.2, seconds=seconds, limit=seconds + measure.LIMIT_SECONDS,
                            **TRAFFIC)

    @staticmethod
    def _stall(stage: Scene, half) -> int:
        half.send_signal(signal.SIGSTOP)
        return stage.publishes().in_flight


class ShortStall(StalledSubscribers):
    """The form for every test run, which shows times but does not judge them."""

    TIMES_MAX = math.inf
    BEFORE_SECONDS = 0.5
    SECONDS = 2


class LongStall(StalledSubscribers):
    BEFORE_SECONDS = 5
    SECONDS = 600
    DISK_MIB = 2048
