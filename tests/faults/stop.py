"""The broker is asked to stop under load, as in every upgrade."""

import time

from bench.harness.broker import BrokerFailed
from faults.kill9 import NEVER, Kill9

STOPS_SECONDS = 10


class Stop(Kill9):
    """A graceful stop must also cause no unnecessary duplicates."""

    AGAIN_EVERY = NEVER

    def fell(self, broker):
        began = time.monotonic()
        broker.end()
        seconds = time.monotonic() - began
        if broker.bad_end or seconds > STOPS_SECONDS:
            raise BrokerFailed(f"stopped after {seconds:.1f} s: {broker.bad_end or 'too late'}")
        self.note = f"stopped after {seconds:.2f} s"
