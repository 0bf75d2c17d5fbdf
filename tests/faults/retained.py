"""Many subscribers fetch all retained messages at once. Each must get them all, other clients must
hardly notice, and the broker must need little memory."""

from bench.harness import measure, procfs
from faults import others
from faults.cycle import Cycle, judged
from faults.kill9 import LOAD_LASTS
from faults.scene import Scene
from faults.story import READY_SECONDS, Story

MIB = 1024 * 1024
GROWS_BYTES_EACH_MAX = 2 * MIB  # Limit per subscriber: twice what may wait for its socket.
STORE_SECONDS = 400


class AllRetained(Story):
    """Fetches the retained messages after a kill, which they must survive."""

    CYCLES_PER_DIRECTORY = 1
    MESSAGES = 100_000
    SUBSCRIBERS = 20

    def cycle(self, stage: Scene, number: int) -> Cycle:
        broker = stage.broker
        stored = stage.beside(mode="retain", prefix="kept", count=self.MESSAGES, qos=1, window=500,
                              limit=STORE_SECONDS)
        result = stage.struck(broker.kill, LOAD_LASTS)
        broker.start(READY_SECONDS)
        found = judged([result, stage.everybody_back()], broker.start_seconds)
        p99, quiet = others.usual(lambda: stage.beside(seconds=1, warmup=0.2, **measure.OTHERS))
        memory = procfs.rss_bytes(broker.pids)
        procfs.forget_peak(broker.pids)
        fetched = []
        times, beside = others.compared(
            p99, lambda: stage.others_during(lambda: fetched.append(self._fetch(stage))))
        grown = procfs.peak_rss_bytes(broker.pids) - memory
        if grown > GROWS_BYTES_EACH_MAX * self.SUBSCRIBERS:
            raise measure.LoadFailed(f"the broker grew by {grown / MIB:.0f} MiB")
        found.faults = measure.sum_of_faults(
            [{"faults": found.faults}, stored, *quiet, *beside, *fetched])
        found.note = (f"{self.SUBSCRIBERS} × {self.MESSAGES:,} in {fetched[-1]['elapsed_s']:.1f} s, "
                      f"others' p99 {p99 / 1000:.1f} ms × {times:.1f}, {grown / MIB:.0f} MiB more")
        return found

    def _fetch(self, stage: Scene) -> dict:
        """Fetches at the lowest priority: two cores are too few for broker, readers and others."""
        return stage.beside(behind=True, mode="fetch", filter="kept/#", expect=self.MESSAGES,
                            subscribers=self.SUBSCRIBERS, drain=10, limit=STORE_SECONDS)


class MillionRetained(AllRetained):
    MESSAGES = 1_000_000
    SUBSCRIBERS = 100
