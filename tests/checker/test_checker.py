"""Attacks a cluster in every test run, and tests that the judge notices violations."""

import dataclasses
import os
import pathlib
import shutil
import tempfile
import time
import unittest

from bench.harness import programs, settings
from bench.harness.broker import Broker, PortSource
from checker import attack, ground, strikes, tricks
from checker.crowd import judged
from checker.tamper import Tamper
from kit.released import THIRD_RELEASE, first_release_in, release_in
from kit.seeds import SEED, seeded

GODWIT = programs.find_godwit(os.environ.get("GODWIT_BIN"))
CHECKER = GODWIT and GODWIT.parent / "godwit_checker"
BROKERS = settings.load(programs.BENCH / "bench.toml").brokers
SECONDS_MAX = 120
NO_DISKS = ground.why_not()
NO_GODWIT = "there is no godwit: build the release, or set GODWIT_BIN"
# An attack with too little in flight proves nothing, so the test tries up to this many.
ATTACKS_MAX = 3
PAIR_PAUSE_SECONDS_MAX = 6
TRICK_SECONDS = 1.5


@unittest.skipIf(GODWIT is None, NO_GODWIT)
class Cluster(unittest.TestCase):
    """Runs the same attacks each time, as far as timing allows. ./dev check-cluster runs all other
    attacks."""

    def test_keeps_its_word_without_a_node(self):
        self.attack("kill", "cut", threads=(3, 1, 2))

    def test_keeps_its_word_when_a_node_loses_its_disk(self):
        self.attack("lose-disk", threads=(1, 2, 3))

    def test_keeps_its_word_with_one_thread_on_every_node(self):
        self.attack("kill", "cut", "lose-disk", threads=(1,))

    def test_keeps_its_word_with_four_threads_on_every_node(self):
        self.attack("kill", "cut", "lose-disk", threads=(4,))

    def test_keeps_its_word_while_nodes_come_and_go(self):
        self.attack("grow", "scale", "shrink", "alone")

    def test_keeps_its_word_when_edge_nodes_fail(self):
        self.attack("edge-kill", "edge-restart", "edge-pause", "edge-cut")

    def test_keeps_its_word_when_storage_nodes_die_beside_edge_nodes(self):
        self.attack("kill", "two-of-five")

    def test_keeps_its_word_with_three_copies_from_three_nodes_to_nine_and_back(self):
        self.attack("nine")

    def test_keeps_its_word_with_three_copies_when_a_node_stays_dead(self):
        self.attack("recopy")

    def test_keeps_its_word_with_three_copies_when_a_zone_dies(self):
        self.attack("zone")

    def test_keeps_its_word_with_five_copies_when_each_pair_loses_its_disks(self):
        def check(found):
            pause = max(part["pause"] for part in found.judgement.parts[1:])
            print(f"{found.table()}\nThe clients of other nodes have paused for at most {pause:.1f} s.", flush=True)
            self.assertEqual(len(found.struck), len(strikes.pairs.PAIRS))
            self.assertLessEqual(pause, PAIR_PAUSE_SECONDS_MAX)

        self.attack("pair", rounds=len(strikes.pairs.PAIRS), check=check)

    def test_keeps_its_word_through_a_roll_back_and_an_upgrade(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.attack("upgrade", previous=first_release_in(folder))

    def test_keeps_its_word_with_edge_nodes_from_the_last_release_to_the_newest_level(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.attack("upgrade-rise", previous=release_in(THIRD_RELEASE, folder))

    def test_keeps_its_word_and_its_leaders_in_a_storm(self):
        self.attack("storm")

    @unittest.skipIf(NO_DISKS, NO_DISKS)
    def test_keeps_its_word_when_all_disks_forget_what_they_may(self):
        self.attack("forget-all")

    @seeded()
    def attack(self, *names, previous=None, threads=(), rounds=1, check=lambda found: None):
        faults = [strikes.BY_NAME[name] for name in names]
        for seed in range(SEED, SEED + ATTACKS_MAX):
            plan = attack.Plan(seed, faults, rounds * SECONDS_MAX, strikes_max=rounds * len(faults), threads=threads)
            folder = attack.EVIDENCE / f"test-{'+'.join(names)}-{seed}"
            shutil.rmtree(folder, ignore_errors=True)  # A failed run leaves its folder.
            found = attack.attack(plan, attack.Programs(GODWIT, CHECKER, previous), folder)
            flags = f" --threads {' '.join(map(str, threads))}" if threads else ""
            told = f"{folder}: --seed {seed} --faults {','.join(names)}{flags}\n{found.table()}"
            self.assertEqual(found.wrong, [], told)
            check(found)
            shutil.rmtree(folder)
            if found.status == 0:
                return
        self.fail(f"too little happened, {ATTACKS_MAX} times: {found.weaknesses}")


@unittest.skipIf(GODWIT is None, NO_GODWIT)
class Judge(unittest.TestCase):
    """Tests that the judge reports real violations."""

    def test_finds_every_trick(self):
        for trick, invariant in Tamper.TRICKS.items():
            with self.subTest(trick):
                done, found = tricks.attempt(GODWIT, trick, 500, SECONDS_MAX, times=5)
                self.assertGreaterEqual(done, 5)
                self.assertIn(invariant, found.invariants())

    def test_reports_a_lease_that_expires_in_a_mild_fault(self):
        too_long = dataclasses.replace(strikes.BY_NAME["pause"], is_mild=True)
        plan = attack.Plan(1, [too_long], SECONDS_MAX, strikes_max=1, lease_milliseconds=2500)
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "run"
        found = attack.attack(plan, attack.Programs(GODWIT, CHECKER, None), folder)
        self.assertRegex("\n".join(found.wrong), r"^false alarm: \d+ clients .* fault 1, pause$")

    def test_has_nothing_against_a_relay_that_changes_nothing(self):
        _, found = tricks.attempt(GODWIT, "drop", 10**9, TRICK_SECONDS)
        self.assertEqual(found.violations, [])

    @unittest.skipUnless(shutil.which(BROKERS["mosquitto"].command[0]), "there is no Mosquitto")
    def test_convicts_a_broker_that_writes_only_when_it_stops(self):
        found = set()
        for _ in range(ATTACKS_MAX):  # Sometimes no offline session has a queued message.
            with Broker(BROKERS["mosquitto"].configured("durable"), {}, PortSource()) as broker:
                def dies(crowd, broker=broker):
                    time.sleep(TRICK_SECONDS)
                    crowd.tell("hurry")
                    crowd.tell("fault kill 1")
                    broker.kill()
                    broker.start()
                    crowd.tell("healed")

                found |= judged(CHECKER, [broker.ports["tcp"]], dies).invariants()
            if {"I1", "I9"} <= found:
                return
        self.fail(f"only of {found}")


if __name__ == "__main__":
    unittest.main()
