"""Reads tests/stages.toml: the builds, the stages, and the Python modules of each stage."""

import enum
import fnmatch
import pathlib
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

FILE = "tests/stages.toml"
GATE = "gate"


class PlanError(Exception):
    """The file or the command line is wrong. The message says how."""


class Lane(enum.Enum):
    BUILDS = "builds"  # One at a time, at low priority.
    COMPUTES = "computes"  # One for each processor, at low priority, because no real clock matters.
    WAITS = "waits"  # Several for each processor, because they mostly wait for programs and timers.
    LAST = "last"  # One for each processor, after all others, because they judge times.
    ALONE = "alone"  # One at a time, at the very end, because they need the whole machine.


@dataclass(frozen=True)
class Build:
    name: str
    command: str
    cpu_seconds: int


@dataclass(frozen=True)
class Stage:
    name: str
    about: str
    part: str
    lane: Lane
    cpu_seconds: int
    builds: list[str] = field(default_factory=list)
    packages: list[str] = field(default_factory=list)
    environment: dict[str, str] = field(default_factory=dict)
    paths: list[str] = field(default_factory=list)
    checks: dict[str, str] = field(default_factory=dict)
    ctest: dict[str, str] = field(default_factory=dict)
    python: list[str] = field(default_factory=list)
    python_again: list[str] = field(default_factory=list)
    last: list[str] = field(default_factory=list)
    alone: list[str] = field(default_factory=list)
    jobs_from: str = ""


@dataclass(frozen=True)
class Module:
    """These tests of a Python module run in one process."""

    path: str
    only: str = "*"
    without: tuple[str, ...] = ()

    @property
    def name(self) -> str:
        name = self.path.removeprefix("tests/").removesuffix(".py")
        return name if self.only == "*" else f"{name}:{self.only}"


@dataclass(frozen=True)
class Plan:
    top: pathlib.Path
    builds: dict[str, Build]
    stages: dict[str, Stage]
    modules: dict[str, list[Module]]
    first: list[str]
    former: dict[str, list[str]]

    @property
    def parts(self) -> list[str]:
        return list(dict.fromkeys(stage.part for stage in self.stages.values()))

    def stages_of(self, *parts: str) -> list[str]:
        return [name for name, stage in self.stages.items() if stage.part in parts]


def matches(name: str, patterns: list[str] | tuple[str, ...]) -> bool:
    return any(fnmatch.fnmatchcase(name, pattern) for pattern in patterns)


def _expand(top: pathlib.Path, entry: str) -> list[Module]:
    pattern, _, only = entry.partition(":")
    paths = sorted((top / "tests").glob(f"{pattern}.py"))
    if not paths:
        raise PlanError(f"{FILE}: there is no module `{pattern}`")
    return [Module(path.relative_to(top).as_posix(), only or "*") for path in paths]


def _divide(top: pathlib.Path, entries: list[tuple[str, str]]) -> Iterator[tuple[str, Module]]:
    """Gives each test to one entry and its stage. Entries that name tests come first, and those with `*` last."""
    taken: dict[str, tuple[str, ...]] = {}
    for entry, name in sorted(entries, key=lambda each: (":" not in each[0], "*" in each[0], -len(each[0]))):
        for module in _expand(top, entry):
            before = taken.get(module.path, ())
            if "*" not in before:
                yield name, Module(module.path, module.only, before)
                taken[module.path] = (*before, module.only)


def _modules(top: pathlib.Path, stages: dict[str, Stage]) -> dict[str, list[Module]]:
    own = [(entry, name) for name, stage in stages.items() for entry in stage.python]
    again = [[(entry, name) for entry in stage.python_again] for name, stage in stages.items()]
    modules: dict[str, list[Module]] = {name: [] for name in stages}
    for entries in (own, *again):
        for name, module in _divide(top, entries):
            modules[name].append(module)
    for name, stage in stages.items():
        if unknown := {*stage.last, *stage.alone} - {module.name for module in modules[name]}:
            raise PlanError(f"{FILE}: the stage {name} gives a lane to `{min(unknown)}`, which it does not run")
    return modules


def _stage(name: str, table: dict[str, Any], builds: dict[str, Build]) -> Stage:
    table["lane"] = Lane(table.get("lane"))
    stage = Stage(name, **table)
    if unknown := set(stage.builds) - builds.keys():
        raise PlanError(f"{FILE}: the stage {name} needs `{min(unknown)}`, which is no build")
    if not (stage.checks or stage.ctest or stage.python or stage.python_again or stage.jobs_from):
        raise PlanError(f"{FILE}: the stage {name} has no tests")
    return stage


def read(top: pathlib.Path) -> Plan:
    try:
        tables = tomllib.loads((top / FILE).read_text(encoding="utf-8"))
        builds = {name: Build(name, **table) for name, table in tables.get("build", {}).items()}
        stages = {name: _stage(name, table, builds) for name, table in tables["stage"].items()}
    except (TypeError, ValueError) as error:
        raise PlanError(f"{FILE}: {error}") from error
    return Plan(top, builds, stages, _modules(top, stages), tables.get("first", []),
                tables.get("former", {}))
