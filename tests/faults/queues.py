"""The queues of offline sessions grow to hundreds of megabytes, the broker dies, and the clients
fetch everything. Then the disk space must be free again."""

import time

from bench.harness.durable import disk_bytes
from faults.cycle import Cycle, judged
from faults.scene import Scene
from faults.story import READY_SECONDS, Story

LOAD_LASTS = (8, 9)
LEFT_SHARE_MAX = 0.1
# The store is compacted after some time without writes.
FREE_SECONDS = 90


class LongQueues(Story):
    """All subscribers are offline while the messages are published."""

    CYCLES_PER_DIRECTORY = 1
    CLIENTS = {"size": 4000}

    def cycle(self, stage: Scene, number: int) -> Cycle:
        broker = stage.broker
        result = stage.struck(broker.kill, LOAD_LASTS, online=0)
        peak = disk_bytes(broker.directory)
        broker.start(READY_SECONDS)
        found = judged([result, stage.everybody_back()], broker.start_seconds)
        began = time.monotonic()
        stage.wait_until(lambda: disk_bytes(broker.directory) <= peak * LEFT_SHARE_MAX,
                         f"less than a tenth of {peak / 1e6:.0f} MB on disk", FREE_SECONDS)
        found.note = f"{peak / 1e6:.0f} MB, free after {time.monotonic() - began:.0f} s"
        return found
