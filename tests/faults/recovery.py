"""A broker is killed repeatedly while it starts. In the end it must start and have all data, and
its directory must not have grown with every kill."""

import time

from bench.harness.durable import disk_bytes
from faults.cycle import Cycle, judged
from faults.kill9 import LOAD_LASTS
from faults.scene import Scene
from faults.story import READY_SECONDS, Story

# The kill comes after this share of a start's duration, so some kills come after the start.
AFTER_SHARE = (0.0, 1.3)
GROWS_TIMES = 1.5
GROWS_BYTES = 64 * 1024 * 1024  # This margin allows for one more write-ahead log.


class DeathsInRecovery(Story):
    """Kills the broker under load, and then DEATHS times in a row while it starts."""

    CYCLES_PER_DIRECTORY = 1
    DEATHS = 200

    def cycle(self, stage: Scene, number: int) -> Cycle:
        broker = stage.broker
        result = stage.struck(broker.kill, LOAD_LASTS)
        before = disk_bytes(broker.directory)
        for _ in range(self.DEATHS):
            broker.launch()
            time.sleep(self.chance.uniform(*AFTER_SHARE) * broker.start_seconds)
            broker.check_alive()
            broker.kill()
        after = disk_bytes(broker.directory)
        broker.start(READY_SECONDS)
        found = judged([result, stage.everybody_back()], broker.start_seconds)
        found.injected = self.DEATHS + 1
        found.note = f"{before / 1e6:.0f} MB before, {after / 1e6:.0f} after"
        if after > before * GROWS_TIMES + GROWS_BYTES:
            found.faults["disk_grew"] = 1
        return found


class FewDeathsInRecovery(DeathsInRecovery):
    DEATHS = 10
