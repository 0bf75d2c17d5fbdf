"""The process pauses for a while, as when its machine migrates or runs out of memory. Its clients
wait, and lose nothing."""

import os
import signal
import time

from faults.cycle import Cycle, judged
from faults.kill9 import LOAD_LASTS
from faults.scene import LOAD_SECONDS_MAX, Scene
from faults.story import Story


class Pause(Story):
    """Pauses for half a second, then for longer than an owner's lease, then for a minute."""

    SECONDS = (0.5, 6, 60)

    def cycle(self, stage: Scene, number: int) -> Cycle:
        seconds = self.SECONDS[(number - 1) % len(self.SECONDS)]
        result = stage.struck(lambda: self._pause(stage, seconds), LOAD_LASTS,
                              seconds=seconds + LOAD_SECONDS_MAX, drain=seconds + 10)
        found = judged([result, stage.everybody_back()], 0)
        found.note = f"{seconds} s"
        return found

    @staticmethod
    def _pause(stage: Scene, seconds: float) -> int:
        pids = stage.broker.pids
        for pid in pids:
            os.kill(pid, signal.SIGSTOP)
        in_flight = stage.publishes().in_flight
        try:
            time.sleep(seconds)
        finally:
            for pid in pids:
                os.kill(pid, signal.SIGCONT)
        answered = stage.publishes().answered
        stage.wait_until(lambda: stage.publishes().answered > answered, "publishes to go on")
        return in_flight


class ShortPause(Pause):
    SECONDS = (0.5,)
