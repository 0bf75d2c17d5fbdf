"""Kills a broker under load, restarts it, and checks that it has what it acknowledged."""

import time

from faults.cycle import Cycle, judged
from faults.scene import Scene
from faults.story import READY_SECONDS, Story

# These ranges are the seconds from the first publish to the kill. By then, every effect of a
# publish has occurred many times. Only the state of sessions is written later, about once a second.
LOAD_LASTS = (0.05, 0.35)
LONGER = (0.35, 1.2)
AGAIN_AFTER = (0.0, 0.25)
NEVER = 10**9


class Kill9(Story):
    """In every AGAIN_EVERY-th cycle the broker runs longer, and is also killed while it starts and
    while it delivers its stored messages."""

    AGAIN_EVERY = 3
    LASTS, LONGER = LOAD_LASTS, LONGER

    def fell(self, broker):
        """Injects the fault that ends the broker. The broker can be started again afterwards."""
        broker.kill()

    def cycle(self, stage: Scene, number: int) -> Cycle:
        broker = stage.broker
        again = number % self.AGAIN_EVERY == 0
        lasts = self.LONGER if again else self.LASTS
        results = [stage.struck(lambda: self.fell(broker), lasts)]
        deaths = 1
        if again:
            broker.launch()
            time.sleep(self.chance.uniform(*AGAIN_AFTER))
            self.fell(broker)
            broker.start(READY_SECONDS)
            results.append(stage.struck(lambda: self.fell(broker), AGAIN_AFTER, mode="drain"))
            deaths += 2
        broker.start(READY_SECONDS)
        seconds = broker.start_seconds
        results.append(stage.everybody_back())
        found = judged(results, seconds)
        found.injected, found.note = deaths, self.note
        return found


class ManyIds(Kill9):
    """One client publishes to another until the packet ids wrap around."""

    AGAIN_EVERY = 2
    LASTS = LONGER = (6, 8)
    CLIENTS = {"publishers": 1, "subscribers": 1, "mixed_qos": 0, "window": 1000}
    PROTOCOL = 4  # MQTT 5.0 would limit the client to fewer messages in flight.

    def cycle(self, stage: Scene, number: int) -> Cycle:
        found = super().cycle(stage, number)
        found.note = f"{stage.publishes().begun:,} ids"
        return found
