"""Damages the files of a stopped node.

The node must refuse them with a helpful message, or still have all data. `godwit recover
--accept-loss` must succeed, or say that it cannot.
"""

import contextlib
import itertools
import os
import pathlib
import shutil
import subprocess
import tempfile

from bench.harness.broker import BrokerFailed, environment
from faults.cycle import Cycle, judged
from faults.disk_error import EXIT_DISK, EXIT_REFUSED
from faults.kill9 import LOAD_LASTS
from faults.scene import Scene
from faults.story import READY_SECONDS, Story

EXIT_SHARDS = 1  # A shard could not read what it needs, and the broker ends.
WRONG = "WRONG:"
BLOCK = 4096
KINDS = {"log": "rows/*.log", "table": "rows/*.sst", "manifest": "rows/MANIFEST-*",
         "current": "rows/CURRENT", "markers": "markers", "format": "FORMAT"}


def flip(path: pathlib.Path, chance):
    """Flips one bit."""
    data = bytearray(path.read_bytes())
    data[chance.randrange(len(data))] ^= 1 << chance.randrange(8)
    path.write_bytes(data)


def zero(path: pathlib.Path, chance):
    """Overwrites one block with zeros."""
    data = bytearray(path.read_bytes())
    begin = chance.randrange(0, len(data), BLOCK)
    end = min(begin + BLOCK, len(data))
    data[begin:end] = bytes(end - begin)
    path.write_bytes(data)


def cut(path: pathlib.Path, chance):
    os.truncate(path, chance.randrange(path.stat().st_size))


def remove(path: pathlib.Path, _):
    path.unlink()


HARMS = (flip, zero, cut, remove)


class Damage(Story):
    """Kills the broker under load, then damages each kind of file once in each way."""

    SETTINGS = {"storage.memory_bytes": "8 MiB"}  # Little memory forces the store to write tables.
    HARMS_EACH = len(HARMS)

    def cycle(self, stage: Scene, number: int) -> Cycle:
        broker = stage.broker
        result = stage.struck(broker.kill, LOAD_LASTS)
        broker.start(READY_SECONDS)
        broker.end()  # After a graceful stop, the end markers cover all data.
        outcomes = []
        with tempfile.TemporaryDirectory(prefix="faults-backup-") as backup:
            self._copy(stage, backup)
            for kind, harm in self._chosen():
                outcomes.append(self._damaged(stage, kind, harm))
                self._restore(stage, backup)
        broker.start(READY_SECONDS)
        found = judged([result, stage.everybody_back()], broker.start_seconds)
        found.injected = len(outcomes)
        found.note = ", ".join(f"{outcomes.count(each)} {each}" for each in sorted(set(outcomes)))
        wrong = sum(outcome.startswith(WRONG) for outcome in outcomes)
        found.faults |= {"damage_not_handled": wrong} if wrong else {}
        return found

    def _chosen(self):
        for kind in KINDS:
            yield from zip(itertools.repeat(kind), self.chance.sample(HARMS, self.HARMS_EACH))

    @staticmethod
    def _copy(stage: Scene, backup: str):
        shutil.copytree(stage.broker.directory / "data", f"{backup}/data", ignore=shutil.ignore_patterns("control"))
        shutil.copy(stage.journal, f"{backup}/journal")

    @staticmethod
    def _restore(stage: Scene, backup: str):
        shutil.rmtree(stage.broker.directory / "data")
        shutil.copytree(f"{backup}/data", stage.broker.directory / "data")
        shutil.copy(f"{backup}/journal", stage.journal)

    def _damaged(self, stage: Scene, kind: str, harm) -> str:
        """Damages one file, starts the broker, and returns the outcome in a few words."""
        data = stage.broker.directory / "data"
        files = [path for path in data.glob(KINDS[kind]) if path.stat().st_size]
        if not files:
            return "not there"
        harm(self.chance.choice(files), self.chance)
        broker = stage.broker
        try:
            broker.start(READY_SECONDS)
        except BrokerFailed as failure:
            status = broker.wait_for_end(1)
            if status not in (EXIT_REFUSED, EXIT_DISK) or str(data) not in str(failure):
                return f"{WRONG} {kind} {harm.__name__}: ended with {status}: {failure}"
            return self._recovered(broker, data)
        return self._served(stage)

    @staticmethod
    def _served(stage: Scene) -> str:
        """Checks a broker that started: it loses nothing, or it exits when it reads the damage."""
        try:
            faults = stage.everybody_back()["faults"]
        except BrokerFailed:
            status = stage.broker.wait_for_end(1)
            told = status in (EXIT_SHARDS, EXIT_DISK)
            return "seen when read" if told else f"{WRONG} ended with {status}"
        stage.broker.end()
        return f"{WRONG} served with {faults}" if faults else "harmless"

    def _recovered(self, broker, data: pathlib.Path) -> str:
        done = subprocess.run(
            [self.programs["@GODWIT@"], "recover", "--accept-loss", "--directory", str(data)],
            env=environment(), capture_output=True, text=True, check=False)
        if done.returncode in (EXIT_REFUSED, EXIT_DISK) and "backup" in done.stderr:
            return "refused for good"
        if done.returncode != 0:
            return f"{WRONG} recover ended with {done.returncode}: {done.stderr.strip()[-300:]}"
        with contextlib.suppress(BrokerFailed):
            broker.start(READY_SECONDS)
            broker.end()
            return "refused, went on with less"
        return f"{WRONG} does not start after recover"


class SomeDamage(Damage):
    """Damages each kind of file only once."""

    HARMS_EACH = 1
