"""Defines a story, which injects one kind of fault repeatedly.

A story is a class with a `cycle()`. This file has what all stories share: brokers with their
directories, clients, and the evidence that a failed cycle leaves.
"""

import contextlib
import pathlib
import random
import shutil

from bench.harness import durable, measure
from bench.harness.broker import Broker, BrokerFailed, PortSource
from faults import scene
from faults.cycle import Cycle
from faults.disks import Ext4, NoDisk

TOP = pathlib.Path(__file__).resolve().parent.parent.parent
READY_SECONDS = 120


class Story:
    """The base of all stories. It checks that the broker of `spec` keeps what it acknowledges."""

    # This many cycles share a directory, because a recovery must cope with what the last one left.
    CYCLES_PER_DIRECTORY = 10
    # These Godwit options are added to the usual options.
    SETTINGS = {}
    PROTOCOL = 0  # The MQTT protocol level, 4 or 5; 0 means both in turn.
    CLIENTS = {}  # Options of godwit_load that override the usual options.

    def __init__(self, spec, programs: dict, seed: int, evidence: pathlib.Path | None = None,
                 forgiven=()):
        self.spec = spec.with_settings(self.SETTINGS)
        self.programs = programs
        self.chance = random.Random(seed)
        self._ports = PortSource()
        self._evidence = evidence  # A failed cycle leaves its directory and journal here.
        self._forgiven = tuple(forgiven)
        self._directories = 0
        self.note = ""  # A remark on the last fault, for the table.

    def cycle(self, stage: scene.Scene, number: int) -> Cycle:
        """Injects fault `number` (from 1) in this directory. The broker runs before and after."""
        raise NotImplementedError

    @contextlib.contextmanager
    def place(self):
        """Yields the parent folder of the broker's directory, or None for the default. The folder
        is on a disk in memory if possible, because other programs may block the real disk for
        seconds."""
        with contextlib.ExitStack() as disk:
            folder = None
            with contextlib.suppress(NoDisk):
                folder = disk.enter_context(Ext4())
            yield folder

    def cycles(self):
        """Yields cycles forever. A directory is not used again after a failed cycle."""
        while True:
            self._directories += 1
            with self.place() as place, durable.journal() as journal:
                # Clients connect as soon as they can, without waiting for the broker to settle.
                broker = Broker(self.spec, self.programs, self._ports, place=place,
                                settle_seconds=0)
                with broker:
                    yield from self._in_one_directory(broker, journal)

    def _in_one_directory(self, broker, journal: str):
        load = measure.Load(self.programs["@LOAD@"], broker)
        clients = scene.clients_of(self.spec, self.PROTOCOL or 4 + self._directories % 2)
        stage = scene.Scene(broker, load, journal, self.chance, clients | self.CLIENTS)
        for number in range(1, self.CYCLES_PER_DIRECTORY + 1):
            found = self.cycle(stage, number)
            found.forgiven = self._forgiven
            last = number == self.CYCLES_PER_DIRECTORY or found.failed
            if last:
                broker.end()
                found.faults |= {broker.bad_end: 1} if broker.bad_end else {}
            if found.failed:
                self._keep(broker, journal)
            yield found
            if last:
                return

    def _keep(self, broker, journal: str):
        if self._evidence is None:
            return
        shutil.rmtree(self._evidence, ignore_errors=True)
        shutil.copytree(broker.directory, self._evidence / "broker", ignore=shutil.ignore_patterns("control"))
        shutil.copy(journal, self._evidence / "journal")


FAILURES = (BrokerFailed, measure.LoadFailed)
