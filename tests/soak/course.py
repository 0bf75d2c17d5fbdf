"""Performs one run: starts the cluster and its load, strikes in turn, and lets the readers catch up."""

import contextlib
import itertools
import threading
import time

from checker.links import Links
from checker.nemesis import NodeFailed
from kit.broker import wait_until
from soak import gateway_paths, mqtt_paths, visitors
from soak.cluster import PATIENCE_SECONDS, Cluster
from soak.drivers import Load
from soak.harm import FAULTS, Harm, Struck, period_of
from soak.judge import Record, parts_of
from soak.ledger import MESSAGES, Ledger
from soak.samples import Sampler

PROGRESS_SECONDS = 60
# A message is lost if it is still owed when nothing owed has arrived for this long.
CATCH_UP_SECONDS = 120
LOST_NUMBERS_MAX = 1000


class Course:
    def __init__(self, godwit, folder, seconds, seed):
        self.interrupted = threading.Event()
        self._godwit, self._folder, self._seed = godwit, folder, seed
        self._ledger = Ledger()
        self._record = Record(seconds)
        self._began = time.monotonic()

    def _clock(self):
        return time.monotonic() - self._began

    def _say(self, words):
        with contextlib.suppress(OSError):  # The terminal may be gone.
            print(f"{int(self._clock()) // 60:3}:{int(self._clock()) % 60:02}  {words}", flush=True)

    def run(self):
        record = self._record
        with contextlib.ExitStack() as stack:
            target = stack.enter_context(gateway_paths.Target(self._ledger["connector"]))
            self._cluster = cluster = Cluster(self._godwit, self._folder, target.url)
            links = stack.enter_context(Links(cluster.everyone, self._seed))
            log = stack.enter_context(open(self._folder / "drivers.log", "w", buffering=1))
            stack.callback(lambda: record.troubles.extend(cluster.end()))
            self._load = load = Load(cluster, self._ledger, self._seed, log)
            stack.callback(load.end)
            try:
                self._start()
                self._soak(Harm(cluster, links, target, self._seed))
            except (AssertionError, RuntimeError, NodeFailed) as failure:
                record.troubles.append(f"the run could not go on: {failure}")
            self._catch_up()
        record.troubles += load.troubles
        record.final = self._ledger.tallies()
        return record

    def _start(self):
        load, seconds = self._load, self._record.planned_seconds
        self._cluster.found()
        mqtt_paths.add_to(load)
        gateway_paths.add_to(load)
        visitors.add_to(load, seldom_seconds=seconds / parts_of(seconds) / 5)
        for reader in load.readers:
            reader.thread.start()
        wait_until(lambda: all(reader.is_subscribed for reader in load.readers), "the readers", PATIENCE_SECONDS)
        self._say("the cluster is ready, and the clock starts")
        self._began = time.monotonic()
        for writer in load.writers:
            writer.thread.start()

    def _soak(self, harm):
        record = self._record
        period = period_of(record.planned_seconds)
        with Sampler(self._load, self._folder, self._clock) as sampler, self._reporting():
            record.spared, record.uses, record.p99 = self._cluster.spared.number, sampler.uses, sampler.p99
            record.tallies = sampler.tallies
            try:
                for due, (name, victims) in zip(itertools.count(period / 2, period), harm.rounds()):
                    if not self._watch_until(due):
                        break
                    self._strike(harm, name, victims)
            finally:
                record.seconds = min(self._clock(), record.planned_seconds)

    def _watch_until(self, due):
        """Returns whether the run goes on. A node that ends by itself fails the run, and is started again."""
        while not self.interrupted.is_set() and self._clock() < self._record.planned_seconds:
            for node in (node for node in self._cluster.everyone if not node.runs):
                self._record.troubles.append(
                    f"node {node.number} has ended by itself with {node.process.returncode} after {self._clock():.0f} s")
                self._say(self._record.troubles[-1])
                node.start()
                self._cluster.wait_until_healed()
            if self._clock() >= due:
                return True
            self.interrupted.wait(1)
        return False

    def _strike(self, harm, name, victims):
        began, number = self._clock(), victims[0].number if victims else None
        self._load.note(f"FAULT {name} {number or ''}")
        try:
            FAULTS[name](harm, victims)
            self._cluster.wait_until_healed()
        finally:
            self._record.struck.append(Struck(name, number, began, self._clock()))
        self._say(f"fault {name}{f' of node {number}' if number else ''}: healed after {self._clock() - began:.0f} s")

    @contextlib.contextmanager
    def _reporting(self):
        ending = threading.Event()

        def report():
            while not ending.wait(PROGRESS_SECONDS):
                self._say(self._progress())

        threading.Thread(target=report, daemon=True).start()
        try:
            yield
        finally:
            ending.set()

    def _progress(self):
        tallies = self._ledger.tallies()
        uses = [f"{use.memory / 2**20:.1f} MiB of memory, {use.disk / 2**20:.1f} MiB of disk, {use.files} files"
                for use in self._record.uses[self._record.spared][-1:]]
        return (f"{sum(tallies[name].arrived for name in MESSAGES):,} messages, {self._ledger.owed():,} under way, "
                f"{tallies['new-ids'].arrived:,} visitors; the spared node has {''.join(uses)}")

    def _catch_up(self):
        self._load.end_writers()
        self._say(f"the load has ended; waiting for {self._ledger.owed():,} messages")
        fewest, since = self._ledger.owed(), time.monotonic()
        while (owed := self._ledger.owed()) and time.monotonic() - since < CATCH_UP_SECONDS:
            if owed < fewest:
                fewest, since = owed, time.monotonic()
            time.sleep(1)
        for name, path in self._ledger.items():
            if numbers := path.owed_numbers():
                self._load.note(f"LOST {name}: {numbers[:LOST_NUMBERS_MAX]}")
