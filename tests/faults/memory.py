"""The process gets no more memory, or is killed for lack of memory."""

import resource
import time

from bench.harness import procfs
from bench.harness.broker import BrokerFailed
from faults.kill9 import NEVER, Kill9

ENDS_SECONDS = 20


def take_memory(pid: int):
    """Limits the process to the memory that it has now."""
    data = procfs.status_bytes(pid, "VmData")
    resource.prlimit(pid, resource.RLIMIT_DATA, (data, data))


class NoMoreMemory(Kill9):
    """An allocation fails at some point soon. The broker must not continue with half-done work."""

    AGAIN_EVERY = NEVER

    def fell(self, broker):
        take_memory(broker.pids[0])
        began = time.monotonic()
        status = broker.wait_for_end(ENDS_SECONDS)
        if status >= 0:
            raise BrokerFailed(f"ended with {status} for want of memory")
        self.note = f"ended by signal {-status} after {time.monotonic() - began:.1f} s"
