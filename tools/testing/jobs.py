"""Turns builds and stages into jobs. A job is one process, with a log and a report."""

import importlib
import json
import os
import pathlib
import re
import subprocess
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import Any

from testing import changes, reports
from testing.plan import Build, Lane, Module, Plan, Stage
from testing.reports import FAILED, PASSED, Outcome

RESULTS = "build/test"
PROGRAM = re.compile(r"\b(build/\w+)/(bin/\w+)")
RUN_MODULE = pathlib.Path(__file__).resolve().with_name("run_module.py")


@dataclass
class Job:
    owner: str  # The stage or the build.
    name: str
    lane: Lane
    command: list[str]
    directory: pathlib.Path
    environment: dict[str, str] = field(default_factory=dict)
    # Without this function the job counts as one test.
    read_outcomes: Callable[[], list[Outcome]] | None = None

    def file(self, top: pathlib.Path, ending: str) -> pathlib.Path:
        return file_of(top, self.owner, self.name, ending)

    def outcomes(self, exit_code: int) -> list[Outcome]:
        found = self.read_outcomes() if self.read_outcomes else [Outcome(self.name, PASSED)]
        if exit_code != 0 and not any(each.result == FAILED for each in found):
            # The program crashed, or it failed after its tests, for example with a leak.
            others = found if self.read_outcomes else []
            return [*others, Outcome(self.name, FAILED, f"it ended with {exit_code}")]
        return found or [Outcome(self.name, FAILED, "it ran no test")]


def file_of(top: pathlib.Path, owner: str, name: str, ending: str) -> pathlib.Path:
    return top / RESULTS / owner / (re.sub(r"[^\w.]+", "-", name).strip("-") + ending)


def shell(command: str) -> list[str]:
    return ["bash", "-euo", "pipefail", "-c", command]


def owner_of(build: str) -> str:
    return f"build-{build}"


def of_build(top: pathlib.Path, build: Build) -> Job:
    return Job(owner_of(build.name), f"build {build.name}", Lane.BUILDS, shell(build.command), top)


def _of_module(top: pathlib.Path, stage: Stage, module: Module) -> Job:
    report = file_of(top, stage.name, module.name, ".json")
    command = [sys.executable, str(RUN_MODULE), str(report), module.path, module.only, *module.without]
    lanes = dict.fromkeys(stage.last, Lane.LAST) | dict.fromkeys(stage.alone, Lane.ALONE)
    lane = lanes.get(module.name, stage.lane)
    return Job(stage.name, module.name, lane, command, top, {}, lambda: reports.read(report))


def _of_ctest_test(top: pathlib.Path, stage: Stage, test: dict[str, Any]) -> Job:
    properties = {each["name"]: each["value"] for each in test["properties"]}
    command = test.get("command") or shell(f"echo {test['name']} is not built; false")
    job = Job(stage.name, test["name"], stage.lane, command, pathlib.Path(properties["WORKING_DIRECTORY"]))
    if "gtest" in properties.get("LABELS", []):
        report = job.file(top, ".xml")
        job.environment["GTEST_OUTPUT"] = f"xml:{report}"
        job.read_outcomes = lambda: reports.read_gtest(report)
    return job


def _of_ctest(top: pathlib.Path, stage: Stage) -> Iterator[Job]:
    """CTest only lists the tests, so that they share the processors with those of other stages."""
    options = [word for name, value in stage.ctest.items() for word in (f"--{name}", value)]
    listed = subprocess.run(["ctest", "--show-only=json-v1", *options], cwd=top, text=True,
                            capture_output=True, check=False)
    tests = json.loads(listed.stdout)["tests"] if listed.returncode == 0 else []
    if not tests:
        yield Job(stage.name, "ctest", stage.lane, shell("echo CTest lists no test; false"), top)
    yield from (_of_ctest_test(top, stage, test) for test in tests)


def _is_untouched(top: pathlib.Path, job: Job, rooms: set[str]) -> bool:
    """Says whether the job runs a program of a build that links none of these rooms."""
    program = PROGRAM.search(" ".join(job.command))
    if not program:
        return False
    inputs = subprocess.run(["ninja", "-C", program[1], "-t", "inputs", program[2]], cwd=top, text=True,
                            capture_output=True, check=False)
    return inputs.returncode == 0 and not any(f"libroom_{room}.a" in inputs.stdout for room in rooms)


def of_stage(plan: Plan, stage: Stage, only_for: set[str] | None) -> list[Job]:
    """The builds of the stage must be finished. `only_for` is its entry in a Selection."""
    rooms = {room for path in only_for or () if (room := changes.room_of_source(path))}
    found = [_of_module(plan.top, stage, module) for module in plan.modules[stage.name]
             if only_for is None or rooms or module.path in only_for]
    if only_for is None or rooms:
        found += [Job(stage.name, name, stage.lane, shell(command), plan.top)
                  for name, command in stage.checks.items()]
        found += _of_ctest(plan.top, stage) if stage.ctest else []
        found += importlib.import_module(stage.jobs_from).of_stage(stage.name) if stage.jobs_from else []
    if rooms:
        found = [job for job in found if not _is_untouched(plan.top, job, rooms)]
    for job in found:
        job.environment |= {name: os.path.expandvars(value) for name, value in stage.environment.items()}
    return found
