"""Makes a job of each module in a release's `FOLDERS`. tests/stages.toml names this in `jobs_from`."""

import os
import pathlib
import shlex
import sys
from dataclasses import dataclass

from kit.released import VERSIONS
from releases import judge, lists, trees
from testing import jobs, reports
from testing.plan import Lane, PlanError
from testing.reports import Outcome

FOLDERS = ("clients", "connectors", "identity")
ENVIRONMENT = {"GODWIT_CONNECTOR_MESSAGES": "3000"}


@dataclass(frozen=True)
class ReleasedModule:
    release: str
    tree: pathlib.Path
    file: pathlib.Path
    listed: lists.Lists

    @property
    def module(self) -> str:
        """Such as `test_http` in tests/clients, and `identity/test_http` elsewhere."""
        folder = self.file.relative_to(self.tree / "tests").parts[0]
        return f"{folder}/{self.file.stem}".removeprefix("clients/")

    @property
    def name(self) -> str:
        return f"{self.release}/{self.module}"

    @property
    def why_left_out(self) -> str | None:
        return lists.reason_in(self.listed.left_out, self.release, self.module)

    @property
    def _report(self) -> pathlib.Path:
        return self.tree / "build" / f"{self.module.replace('/', '-')}.json"

    def verdicts(self) -> list[Outcome]:
        """Judges the last run. The release in their names keeps these tests apart from today's."""
        differences = [each for each in self.listed.differences
                       if self.release in each.releases and self.module in each.modules]
        outcomes = [each._replace(test=each.test.replace(self.file.stem, self.module, 1))
                    for each in reports.read(self._report)]
        return [each._replace(test=f"{self.release}/{each.test}")
                for each in judge.verdicts(self.module, outcomes, differences)]

    def new_job(self, stage: str) -> jobs.Job:
        """Forgets the last run. The job imports only the helpers of its own release."""
        self._report.unlink(missing_ok=True)
        command = shlex.join([sys.executable, str(jobs.RUN_MODULE), str(self._report), str(self.file), "*"])
        lane = Lane.LAST if lists.reason_in(self.listed.last, self.release, self.module) else Lane.WAITS
        path = os.pathsep.join(str(self.tree / folder) for folder in ("tests", "tools"))
        # Exit code 1 stands for failed tests, which are left to the judge.
        return jobs.Job(stage, self.name, lane, jobs.shell(f"{command} || test $? = 1"), self.tree,
                        ENVIRONMENT | {"PYTHONPATH": path}, self.verdicts)


def modules() -> list[ReleasedModule]:
    listed, found = lists.read(), []
    for commit, release in VERSIONS.items():
        tree = trees.tree_of(commit, [each for each in listed.cuts if release in each.releases])
        its = [ReleasedModule(release, tree, file, listed)
               for folder in FOLDERS for file in sorted(tree.glob(f"tests/{folder}/**/test_*.py"))]
        if not its or len({each.module for each in its}) < len(its):
            raise PlanError(f"{tree} has no client tests, or two modules of one name")
        found += its
    lists.check(listed, {(each.release, each.module) for each in found})
    return found


def of_stage(stage: str) -> list[jobs.Job]:
    try:
        return [each.new_job(stage) for each in modules() if not each.why_left_out]
    except PlanError as error:
        # This stage fails, and the others go on.
        command = jobs.shell(f"echo {shlex.quote(f'FAILED: {error}')}; false")
        return [jobs.Job(stage, "trees and lists", Lane.WAITS, command, trees.TOP)]
