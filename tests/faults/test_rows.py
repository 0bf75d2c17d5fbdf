"""Runs a few faults of each row in every test run, and tests that the judge notices losses."""

import concurrent.futures
import os
import shutil
import time
import unittest

from bench.harness import durable, measure, programs, settings
from bench.harness.broker import Broker, PortSource
from faults import catalogue, cycle, kill9, power, scene
from faults.disks import Ext4, NoDisk
from kit.seeds import SEED, seeded

BROKERS = settings.load(programs.BENCH / "bench.toml").brokers
GODWIT = programs.find_godwit(os.environ.get("GODWIT_BIN"))
# The clients are in full flow when their journal has grown by this many bytes.
JOURNAL_GROWS = 200_000
DEADLINE_SECONDS = 30
AT_A_TIME = 2
# The test kills the clients until two kills have caused repeated deliveries, at most this often.
# A kill causes none if the clients have acknowledged everything and have sent no new publish yet.
KILLS_MAX = 8


def places() -> dict:
    return {"@GODWIT@": str(GODWIT), "@LOAD@": str(programs.find_own("godwit_load", GODWIT))}


def wait_for_growth(path: str, size: int):
    deadline = time.monotonic() + DEADLINE_SECONDS
    while os.path.getsize(path) < size + JOURNAL_GROWS:
        if time.monotonic() > deadline:
            raise AssertionError("the clients do not get on")
        time.sleep(0.005)


def run_row(number: str, seed: int):
    """Returns the cycles of the row's short form, or the reason why it cannot run."""
    story_class, wanted = catalogue.BY_NUMBER[number].run_in("short")
    harm = story_class(BROKERS["godwit"].configured("durable"), places(), seed)
    try:
        return cycle.run(harm, wanted)
    except NoDisk as reason:
        return str(reason)


@unittest.skipIf(GODWIT is None, "there is no godwit: build the release, or set GODWIT_BIN")
class Godwit(unittest.TestCase):
    """Has a test for each row of the catalogue that has a short form. The tests mostly wait for
    disks and clients, so some run in parallel."""

    wanted = []  # Numbers of the rows whose tests are selected.

    @classmethod
    def setUpClass(cls):
        cls.pool = concurrent.futures.ProcessPoolExecutor(AT_A_TIME)
        cls.addClassCleanup(cls.pool.shutdown, cancel_futures=True)
        cls.runs = {number: cls.begin(number) for number in cls.wanted}

    @classmethod
    def begin(cls, number: str) -> concurrent.futures.Future:
        return cls.pool.submit(run_row, number, SEED)

    @seeded()
    def check(self, row):
        if row.measures:
            concurrent.futures.wait(self.runs.values())
        run = self.runs.get(row.number) or self.begin(row.number)
        found = run.result()
        if isinstance(found, str):
            self.skipTest(found)
        self.assertEqual([each.faults for each in found if each.faults], [])
        self.assertEqual(sum(each.valid for each in found), row.short)

    def test_gives_clients_that_were_killed_what_they_missed(self):
        # The broker stays up, so this also shows that the clients resend and count correctly.
        spec = BROKERS["godwit"].configured("durable")
        clients = scene.clients_of(spec, protocol=5)
        broker = Broker(spec, places(), PortSource(), settle_seconds=0)
        with broker, durable.journal() as journal:
            load = measure.Load(places()["@LOAD@"], broker)
            repeats = []
            while sum(count > 0 for count in repeats) < 2:
                self.assertLess(len(repeats), KILLS_MAX, f"too few kills caused repeats: {repeats}")
                traffic = load.start(mode="durable", online=2, journal=journal, **clients)
                self.assertIn("measuring", traffic.stdout.readline())
                wait_for_growth(journal, os.path.getsize(journal))
                measure.end(traffic)
                result = load.run(mode="drain", journal=journal, **clients)
                self.assertEqual(result["faults"], {})
                repeats.append(result["repeats"])
        self.assertEqual(broker.bad_end, "")

    def test_clients_that_outlive_their_process_keep_to_their_rate(self):
        spec = BROKERS["godwit"].configured("durable")
        with Broker(spec, places(), PortSource(), settle_seconds=0) as broker, durable.journal() as journal:
            load = measure.Load(places()["@LOAD@"], broker)
            result = load.run(mode="durable", online=2, journal=journal, rate=200, count=100,
                              **scene.clients_of(spec, protocol=5))
            self.assertEqual(scene.publishes(journal).answered, 100)
        self.assertGreaterEqual(result["elapsed_s"], 99 / 200)


def add_test(row):
    setattr(Godwit, f"test_{row.number}_{row.story.__name__}", lambda self: self.check(row))


for each_row in catalogue.ROWS:
    if each_row.short:
        add_test(each_row)


def load_tests(_, tests, __):
    """Notes which rows are selected. unittest calls this function with the selected tests."""
    names = " ".join(str(test) for suite in tests for test in suite)
    Godwit.wanted = [row.number for row in catalogue.ROWS
                     if row.short and not row.measures and f"test_{row.number}_" in names]
    return tests


class Killed(kill9.Kill9):
    CLIENTS = {"drain": 1}  # The test expects losses, so it waits only briefly for messages.


class CutOffWhileTheDiskHangs(power.ForgetfulDisk):
    """The power fails as soon as a publish is acknowledged that cannot be on disk. At a random
    moment, a fast disk may already have everything that was acknowledged."""

    # At full speed, the broker stops reading a moment after the disk hangs, or even before. The
    # clients end after `drain` seconds of silence, which a busy machine must not cause.
    CLIENTS = {"rate": 500, "drain": 5}

    def cycle(self, stage, number):
        self._stage = stage
        return super().cycle(stage, number)

    def fell(self, broker):
        self._disk.tell("hang")
        try:
            begun = self._stage.publishes().begun
            self._stage.wait_until(lambda: self._stage.publishes().answered > begun,
                                   "an acknowledgement while the disk hangs")
        finally:
            super().fell(broker)


class Judge(unittest.TestCase):
    """Tests that the judge reports real losses."""

    @unittest.skipUnless(shutil.which(BROKERS["mosquitto"].command[0]), "there is no Mosquitto")
    def test_convicts_a_broker_that_writes_only_when_it_stops(self):
        harm = Killed(BROKERS["mosquitto"].configured("durable"), places(), seed=1)
        [found] = cycle.run(harm, 1)
        self.assertTrue(found.failed)
        self.assertGreater(found.faults["lost"], 0)
        self.assertGreater(found.faults["sessions_lost"], 0)

    @unittest.skipIf(GODWIT is None, "there is no godwit")
    @seeded()
    def test_notices_acknowledgements_that_come_a_moment_too_early(self):
        spec = BROKERS["godwit"].configured("durable")
        early = spec.with_settings({"listener.tcp.durability": "memory"})
        try:
            [found] = cycle.run(CutOffWhileTheDiskHangs(early, places(), SEED), 1)
        except NoDisk as reason:
            self.skipTest(str(reason))
        self.assertGreater(found.faults.get("lost", 0), 0, found.faults)

    def test_a_power_loss_takes_what_was_written_and_not_synced(self):
        disk = Ext4(size_mib=64)
        try:
            folder = self.enterContext(disk)
        except NoDisk as reason:
            self.skipTest(str(reason))
        with open(folder / "log", "wb", buffering=0) as log:
            log.write(b"synced")
            os.fsync(log)
            log.write(b", only written")
        disk.cut_power()
        disk.restore_power()
        self.assertEqual((folder / "log").read_bytes(), b"synced")

    def test_asks_of_a_broker_only_what_it_can(self):
        nats = scene.clients_of(BROKERS["nats"], protocol=5)
        self.assertEqual((nats["protocol"], nats["qos"]), (4, 1))
        self.assertEqual(scene.clients_of(BROKERS["mosquitto"], protocol=5)["window"], 20)
        godwit = scene.clients_of(BROKERS["godwit"], protocol=5)
        self.assertEqual((godwit["protocol"], godwit["qos"], godwit["mixed_qos"]), (5, 2, 1))


if __name__ == "__main__":
    unittest.main()
