"""Measures what the loads of a fleet cost, beside version 0.2.0, and prints one table.

  fleet.py                                   all loads
  fleet.py --loads fleet,thin --only this    for tuning
  fleet.py --peers --write                   makes the tables of docs/performance.md and results.md, with RabbitMQ and NATS

Exit status: 0 fine, whatever the figures are; 1 a message was lost, or a run has failed; 2 it could
not begin.
"""

import argparse
import contextlib
import dataclasses
import functools
import itertools
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from collections.abc import Callable, Mapping, Sequence

from bench.costs import figures, others
from bench.costs.figures import RELEASED, THIS, Figures
from bench.costs.loads import LOADS, Load
from bench.costs.nodes import Nodes
from bench.costs.traffic import WARMUP_SECONDS, Generators
from bench.harness import measure, procfs, programs
from bench.harness.broker import BrokerFailed, PortSource
from faults.marks import replaced
from faults.reports import version_of
from kit import released
from kit.raw_client import Closed
from run import raise_descriptor_limit

DOCS = programs.TOP / "docs"
RESULTS = programs.BENCH / "results.md"
OPEN_FILES = 4096
# The test kit raises AssertionError for what it did not expect of a broker.
FAILURES = (measure.LoadFailed, BrokerFailed, Closed, AssertionError, OSError, subprocess.SubprocessError)


@dataclasses.dataclass(frozen=True)
class Suite:
    """Says what `./dev bench NAME` measures, and what its tables show.

    `page` belongs to the manual, and compares this version with other brokers. `record` compares it
    with the release and the floor.
    """

    name: str
    release: str
    page: pathlib.Path
    loads: Mapping[str, Load]
    loads_of_page: Sequence[str]
    loads_of_record: Sequence[str]  # These include the loads of the page.
    columns: Mapping[str, str]
    seconds: int
    warmup_seconds: float
    # A cluster starts this many runs before its own, and comes to rest beside them.
    started_ahead: int
    peers: Sequence[others.Comparison] = ()
    floors: Sequence[others.Comparison] = ()
    record: pathlib.Path = RESULTS

    @property
    def mark(self) -> str:
        return f"<!-- made by ./dev bench {self.name} --peers --write -->"

    def comparisons(self, arguments: argparse.Namespace) -> list[others.Comparison]:
        wanted = [*(() if arguments.only else self.floors), *(self.peers if arguments.peers else ())]
        return [one for one in wanted if one.load in arguments.loads]

    def write(self, results: Mapping[str, figures.Rounds], about_page: str, about_record: str) -> None:
        ours = {THIS, RELEASED, *(one.kind.title() for one in self.floors)}
        peers = {name for by_program in results.values() for name in by_program} - ours
        for_users = figures.table_of_manual(figures.only(results, self.loads_of_page, {THIS, *peers}), self.columns)
        for_us = figures.table(figures.only(results, self.loads_of_record, ours), self.columns)
        for file, lines in ((self.page, [*for_users, "", about_page]), (self.record, [*for_us, "", about_record])):
            file.write_text(replaced(file.read_text(), self.mark, lines))


WRITTEN_LOADS = ("fleet", "fleet-alone", "paced", "firmware", "pairs")
FLEET = Suite(
    name="fleet", release=released.SECOND_RELEASE, page=DOCS / "performance.md", loads=LOADS,
    loads_of_page=WRITTEN_LOADS, loads_of_record=WRITTEN_LOADS, columns=figures.COLUMNS,
    seconds=3, warmup_seconds=WARMUP_SECONDS, started_ahead=3,
    peers=[others.Comparison("pairs", kind, others.pairs) for kind in (others.RabbitMq, others.Nats)])


def turns(names: Sequence[str], rounds: int) -> list[str]:
    """Returns the order A B B A A B, in which a machine that drifts favours neither."""
    return [name for number in range(rounds) for name in names[::-1 if number % 2 else 1]]


class Session:
    """Collects the figures and failures of all runs. A failed run does not stop the others."""

    def __init__(self, suite: Suite, generators: Generators) -> None:
        self._suite = suite
        self._generators = generators
        self._ports = PortSource()
        self.results: dict[str, figures.Rounds] = {}
        self.failures: list[str] = []

    def compare(self, loads: Sequence[str], godwits: dict[str, pathlib.Path], rounds: int | None,
                settings: Sequence[str]) -> None:
        known = self._suite.loads
        runs = [(load, name) for load in loads for name in turns(list(godwits), rounds or known[load].rounds)]
        with contextlib.ExitStack() as stack:
            fresh = (stack.enter_context(Nodes(godwits[name], self._ports, known[load].nodes,
                                               known[load].settings_of(name, settings))) for load, name in runs)
            started = list(itertools.islice(fresh, self._suite.started_ahead))
            for load, name in runs:
                started += itertools.islice(fresh, 1)
                self.note(load, name, functools.partial(self._use_up, known[load], started.pop(0)))

    def add_others(self, comparisons: Sequence[others.Comparison]) -> None:
        for one in comparisons:
            self.note(one.load, one.kind.title(), functools.partial(one.run, self._generators))

    def _use_up(self, load: Load, nodes: Nodes) -> Figures:
        try:
            load.come_to_rest(nodes)
            return load.measure(nodes, self._generators)
        finally:
            with contextlib.closing(nodes):
                nodes.check_alive()  # A node's last words explain more than a client's.

    def note(self, load: str, program: str, run: Callable[[], Figures]) -> None:
        rounds = self.results.setdefault(load, {}).setdefault(program, [])
        began = time.monotonic()
        try:
            rounds.append(run())
            said = figures.row(load, program, rounds[-1], self._suite.columns)
            if program == THIS and (dropped := rounds[-1].get("dropped")):
                raise measure.LoadFailed(f"lost {dropped:.0f}")
        except FAILURES as error:
            said = f"FAILED {load}, {program}: {str(error) or type(error).__name__}"
            self.failures.append(said)
        print(f"{time.monotonic() - began:3.0f} s {said}", file=sys.stderr, flush=True)


def parse(words: Sequence[str], suite: Suite) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog=f"./dev bench {suite.name}", description=__doc__.splitlines()[0],
                                     allow_abbrev=False)
    parser.add_argument("--loads", type=lambda text: text.split(","), metavar="A,B", help=", ".join(suite.loads))
    parser.add_argument("--godwit", metavar="PROGRAM", default=programs.RELEASE / "godwit",
                        help="this version; else that of ./dev build")
    parser.add_argument("--released", metavar="PROGRAM", help=f"what it is compared with; else {suite.release}")
    parser.add_argument("--only", choices=(THIS, RELEASED), help="measure one of the two programs")
    parser.add_argument("--rounds", type=int, metavar="N", help="of every load; else three or one, by the load")
    parser.add_argument("--seconds", type=int, default=suite.seconds, metavar="N",
                        help=f"of a steady phase; else {suite.seconds}")
    parser.add_argument("--set", action="append", default=[], dest="settings", metavar="KEY=VALUE",
                        help="an option of this version, which the released program does not get; may be repeated")
    parser.add_argument("--peers", action="store_true", help="measure other brokers too, with the loads that they can take")
    parser.add_argument("--write", action="store_true", help=f"write the tables of docs/{suite.page.name} and {suite.record.name}")
    arguments = parser.parse_args(words)
    if unknown := [name for name in arguments.loads or () if name not in suite.loads]:
        parser.error(f"there is no load {unknown[0]!r}, only {', '.join(suite.loads)}")
    if not 1 <= arguments.seconds <= 60 or (arguments.rounds is not None and arguments.rounds < 1):
        parser.error("--seconds goes from 1 to 60, and --rounds begins at 1")
    if wrong := [setting for setting in arguments.settings if setting.find("=") < 1]:
        parser.error(f"--set takes KEY=VALUE, not {wrong[0]!r}")
    if arguments.write and (arguments.loads or arguments.only or arguments.settings):
        parser.error("--write replaces the whole table, so it goes with none of --loads, --only and --set")
    arguments.loads = arguments.loads or list(suite.loads_of_record if arguments.write else suite.loads)
    if arguments.peers and not any(one.load in arguments.loads for one in suite.peers):
        arguments.loads += [one.load for one in suite.peers[:1]]
    return arguments


def copy_programs(arguments: argparse.Namespace, folder: pathlib.Path, release: str) -> dict[str, pathlib.Path]:
    """Copies are measured, so that a build meanwhile changes nothing."""
    copies = {}
    for name, given in ((RELEASED, arguments.released), (THIS, arguments.godwit)):
        if arguments.only in (None, name):
            (folder / name).mkdir()
            copies[name] = (pathlib.Path(shutil.copy(given, folder / name / "godwit")) if given
                            else released.release_in(release, folder / name))
    return copies


def measured_on() -> str:
    machine = procfs.machine()
    return f"Measured on {machine['cores']} cores of {machine['cpu']}"


def circumstances(godwits: dict[str, pathlib.Path]) -> str:
    versions = [f"*{name}* is {version_of(program)}" for name, program in godwits.items()]
    return f"{measured_on()}; {', and '.join(versions)}."


def main(suite: Suite) -> int:
    arguments = parse(sys.argv[1:], suite)
    comparisons = suite.comparisons(arguments)
    # SIGTERM also stops the running brokers.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(130))
    with tempfile.TemporaryDirectory(prefix=f"bench-{suite.name}-") as folder:
        try:
            if raise_descriptor_limit() < OPEN_FILES:
                raise programs.Missing(f"it needs {OPEN_FILES} open files")
            for file in (suite.page, suite.record):
                if arguments.write and suite.mark not in file.read_text():
                    raise programs.Missing(f"{file} has no line {suite.mark}")
            for one in comparisons:
                one.kind.prepare()
            programs.find_own("godwit_load", None)
            godwits = copy_programs(arguments, pathlib.Path(folder), suite.release)
            about = circumstances(godwits)
            about_page = f"{measured_on()}, with {version_of(godwits[THIS])}." if arguments.write else ""
        except (programs.Missing, unittest.SkipTest, OSError, subprocess.SubprocessError) as error:
            print(f"{suite.name}: {error}", file=sys.stderr)
            return 2
        generator = godwits.get(RELEASED) or godwits[THIS]
        session = Session(suite, Generators(generator, arguments.seconds, suite.warmup_seconds))
        session.compare(arguments.loads, godwits, arguments.rounds, arguments.settings)
        session.add_others(comparisons * (arguments.rounds or 1))
    lines = [*figures.table(session.results, suite.columns), "", about]
    if arguments.settings:
        lines.append(f"*{THIS}* has {', '.join(arguments.settings)}.")
    print("", *lines, *session.failures, sep="\n")
    if arguments.write and not session.failures:
        suite.write(session.results, about_page, about)
    return 1 if session.failures else 0


if __name__ == "__main__":
    sys.exit(main(FLEET))
