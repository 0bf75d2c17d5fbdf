"""The broker dies, gets an error or pauses at exactly one of its calls to the disk or to a client.

The fault hits first under load, and then at each call of the following start. Nothing that is
visible from outside happens between two such calls.
"""

import dataclasses
import mmap
import os
import pathlib
import struct
import tempfile
import time

from bench.harness.broker import BrokerFailed
from bench.harness.durable import MEMORY
from faults.cycle import Cycle, judged
from faults.disk_error import EXIT_DISK, EXIT_REFUSED
from faults.kill9 import LOAD_LASTS
from faults.power import PowerLoss
from faults.scene import Scene
from faults.story import READY_SECONDS

LIBRARY = "failing_calls.so"
KINDS = ("any", "write", "sync", "name", "send", "read")  # The order is that of failing_calls.cc.
ACTIONS = ("kill", "error", "pause")
# Maps each action to the exit statuses that the broker may have after it.
ENDS = {"kill": (-9,), "error": (EXIT_REFUSED, EXIT_DISK), "pause": ()}
# Under load, up to this many calls of a kind pass before the fault hits.
PASSES = {"write": 300, "sync": 100, "name": 3, "send": 3000}
STRUCK_SECONDS = 20
AFTERWARDS_SECONDS = 0.2


class Orders:
    """The shared memory from which failing_calls.cc reads its orders while the broker runs."""

    LAYOUT = struct.Struct("=5Q")

    def __init__(self):
        place = MEMORY if os.access(MEMORY, os.W_OK) else None
        self._file = tempfile.NamedTemporaryFile(prefix="faults-calls-", dir=place)
        self._file.truncate(self.LAYOUT.size)
        self._memory = mmap.mmap(self._file.fileno(), self.LAYOUT.size)
        self.path = self._file.name

    def strike(self, call: int, action: str, kind: str = "any", pause_seconds: float = 0):
        """Injects a fault at the `call`th call of this kind from now on; 0 means no fault."""
        self.LAYOUT.pack_into(self._memory, 0, KINDS.index(kind), ACTIONS.index(action),
                              int(pause_seconds * 1000), call, 0)
        self._call = call

    def obeyed_by(self, programs: pathlib.Path) -> list:
        """Returns the command prefix that loads the library, which is in `programs`."""
        return ["env", f"LD_PRELOAD={programs / LIBRARY}", f"FAILING_CALLS={self.path}"]

    @property
    def is_struck(self) -> bool:
        return self.LAYOUT.unpack_from(self._memory)[-1] >= self._call


class FailingCalls(PowerLoss):
    """Twelve cycles combine each kind of call with each action. A power loss follows each fault,
    whether or not the broker survived it."""

    SETTINGS = {"storage.memory_bytes": "8 MiB"}  # With little memory, the store needs new files.
    PAUSE_SECONDS = 5
    EVERY = 10  # During a start, the fault hits one call in this many.

    def __init__(self, spec, programs, *arguments, **more):
        super().__init__(spec, programs, *arguments, **more)
        self._orders = Orders()
        told = self._orders.obeyed_by(pathlib.Path(programs["@GODWIT@"]).parent)
        self.spec = dataclasses.replace(self.spec, command=[*told, *self.spec.command])
        self._number = 0

    def cycle(self, stage: Scene, number: int) -> Cycle:
        broker = stage.broker
        kind = list(PASSES)[self._number % len(PASSES)]
        action = ACTIONS[self._number % len(ACTIONS)]
        self._number += 1
        result = stage.struck(lambda: self._strike_under_load(broker, kind, action), LOAD_LASTS,
                              drain=self.PAUSE_SECONDS + 10)
        starts = 0 if action == "pause" else self._strike_starts(broker, action)
        self._orders.strike(0, action)
        broker.start(READY_SECONDS)
        found = judged([result, stage.everybody_back()], broker.start_seconds)
        found.injected, found.note = 1 + starts, f"{action} at {kind}, and at {starts} of a start"
        return found

    def _strike_under_load(self, broker, kind: str, action: str):
        self._orders.strike(self.chance.randint(1, PASSES[kind]), action, kind, self.PAUSE_SECONDS)
        deadline = time.monotonic() + STRUCK_SECONDS
        while not self._orders.is_struck:
            if time.monotonic() > deadline:
                raise BrokerFailed(f"made no call of the kind {kind}")
            time.sleep(0.001)
        time.sleep(AFTERWARDS_SECONDS + (self.PAUSE_SECONDS if action == "pause" else 0))
        self._check_end(broker, action)
        self.fell(broker)

    def _strike_starts(self, broker, action: str) -> int:
        """Starts the broker repeatedly, with the fault at a later call each time, until the start
        makes fewer calls. Returns the number of faults."""
        count = 0
        for call in range(self.chance.randint(1, self.EVERY), 10**6, self.EVERY):
            self._orders.strike(call, action)
            try:
                broker.start(READY_SECONDS)
            except BrokerFailed:
                pass
            if not self._orders.is_struck:
                break
            self._check_end(broker, action)
            self.fell(broker)
            count += 1
        self.fell(broker)
        return count

    @staticmethod
    def _check_end(broker, action: str):
        """Checks the exit status, if the broker has exited."""
        if not broker.has_ended:
            return
        tail = broker.output_tail()
        status = broker.wait_for_end(0)
        if status not in ENDS[action]:
            raise BrokerFailed(f"ended with {status} after {action}: {tail}")


class SomeFailingCalls(FailingCalls):
    EVERY = 80


class AllFailingCalls(FailingCalls):
    EVERY = 1
