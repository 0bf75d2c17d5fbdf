"""Thousands of sessions expire in the same second, and so do as many queued and retained messages.
Other clients must not wait for this, and sessions that last longer must stay intact."""

import math
import time

from bench.harness import measure
from faults.cycle import Cycle, judged
from faults.kill9 import LOAD_LASTS
from faults.scene import Scene
from faults.steps import connected
from faults.story import READY_SECONDS, Story

# The test can create this many sessions in a second, with their messages.
MADE_EACH_SECOND = 2000
STALL_MS_MAX = 200
AFTERWARDS_SECONDS = 3


class MassExpiry(Story):
    """In the first directory, the broker serves other clients at the moment of expiry. In the next,
    it is down then and finds everything expired at its start. The judged clients use MQTT 3.1.1."""

    CYCLES_PER_DIRECTORY = 1
    PROTOCOL = 4
    COUNT = 20_000

    def cycle(self, stage: Scene, number: int) -> Cycle:
        port = stage.broker.ports["tcp"]
        with connected(port, "away") as peer:
            peer.subscribe("old/#", qos=1)
        ends = time.monotonic() + self.COUNT / MADE_EACH_SECOND + 10
        made = self._made(stage, ends)
        result = stage.struck(stage.broker.kill, LOAD_LASTS)
        if self._directories % 2 == 0:
            time.sleep(max(0, ends - time.monotonic()))
        stage.broker.start(READY_SECONDS)
        found = judged([result, stage.everybody_back()], stage.broker.start_seconds)
        if self._directories % 2 == 1 and time.monotonic() > ends - 1:
            raise measure.LoadFailed("what was to end has ended before anybody looked")
        met = stage.others_during(lambda: self._live_on(port, ends))
        stall = met["latency_max_us"] / 1000
        if stall > STALL_MS_MAX:
            raise measure.LoadFailed(f"the others waited for {stall:.0f} ms")
        left = self._left(stage)
        found.faults = measure.sum_of_faults([{"faults": found.faults}, *made, met])
        found.faults |= {"not_expired": left} if left else {}
        found.note = f"{self.COUNT:,} of each, others waited {stall:.0f} ms at most"
        return found

    def _made(self, stage: Scene, ends: float) -> list:
        """Creates sessions, and retained messages that are also queued for an offline client."""
        def left() -> int:
            return math.ceil(ends - time.monotonic())

        many = {"count": self.COUNT, "protocol": 5, "qos": 1}
        return [stage.beside(mode="retain", prefix="old", window=500, expiry=left(), **many),
                stage.beside(**self._sessions(), expiry=left(), **many)]

    @staticmethod
    def _sessions() -> dict:
        return {"mode": "connrate", "kept": "subscribers", "subscriptions": 1,
                "client_id": "many", "concurrency": 500}

    @staticmethod
    def _live_on(port: int, ends: float):
        """Waits past the expiry, then reconnects the offline client, which must get no message."""
        time.sleep(max(0, ends - time.monotonic()) + AFTERWARDS_SECONDS)
        with connected(port, "away") as peer:
            time.sleep(1)
            peer.ping()

    def _left(self, stage: Scene) -> int:
        """Counts the retained messages that are left, and the sessions left in a sample."""
        again = stage.beside(**self._sessions(), count=self.COUNT // 10, protocol=5, qos=1)
        return (again["sessions_present"]
                + stage.beside(mode="fetch", prefix="old", drain=0.5)["received"])


class LargerExpiry(MassExpiry):
    COUNT = 100_000
