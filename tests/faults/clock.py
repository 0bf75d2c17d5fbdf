"""The wall clock jumps forward and back by an hour, a day and a year, and runs ten times too fast.
The monotonic clock stays correct."""

import dataclasses
import pathlib
import time

from bench.harness.wall_clock import TIMES, WallClock
from faults.cycle import Cycle, judged
from faults.kill9 import LOAD_LASTS
from faults.scene import Scene
from faults.story import READY_SECONDS, Story

# The broker runs this long with each setting of the clock.
EACH_SECONDS = 0.5


class ClockJumps(Story):
    """Sessions last a day here. A clock that jumps by a year must not end them, neither at once nor
    at the next start."""

    def __init__(self, spec, programs, *arguments, **more):
        super().__init__(spec, programs, *arguments, **more)
        self._clock = WallClock()
        told = self._clock.believed_by(pathlib.Path(programs["@GODWIT@"]).parent)
        self.spec = dataclasses.replace(self.spec, command=[*told, *self.spec.command])

    def cycle(self, stage: Scene, number: int) -> Cycle:
        times = self.chance.sample(sorted(TIMES), 4)
        result = stage.struck(lambda: self._jump(stage, times), LOAD_LASTS)
        stage.broker.kill()  # The next start also reads data that was written under other clocks.
        stage.broker.start(READY_SECONDS)
        found = judged([result, stage.everybody_back()], stage.broker.start_seconds)
        found.injected, found.note = len(times), " ".join(times)
        return found

    def _jump(self, stage: Scene, times: list) -> int:
        in_flight = stage.publishes().in_flight
        for each in times:
            self._clock.set(*TIMES[each])
            time.sleep(EACH_SECONDS)
        # The broker stores the current time once a second.
        kept = stage.broker.directory / "data" / "clock"
        before = kept.read_bytes()
        stage.wait_until(lambda: kept.read_bytes() != before, "the time to be kept")
        return in_flight
