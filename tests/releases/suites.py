"""Makes a job of each module in a release's tests/clients. tests/stages.toml names this in `jobs_from`."""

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


@dataclass(frozen=True)
class ReleasedModule:
    release: str
    tree: pathlib.Path
    file: pathlib.Path
    listed: lists.Lists

    @property
    def name(self) -> str:
        return f"{self.release}/{self.file.stem}"

    @property
    def why_left_out(self) -> str | None:
        return lists.reason_in(self.listed.left_out, self.release, self.file.stem)

    @property
    def _report(self) -> pathlib.Path:
        return self.tree / "build" / f"{self.file.stem}.json"

    def verdicts(self) -> list[Outcome]:
        """Judges the last run. The release in their names keeps these tests apart from today's."""
        differences = [each for each in self.listed.differences
                       if self.release in each.releases and self.file.stem in each.modules]
        return [each._replace(test=f"{self.release}/{each.test}")
                for each in judge.verdicts(self.file.stem, reports.read(self._report), differences)]

    def new_job(self, stage: str) -> jobs.Job:
        """Forgets the last run. The job imports only the helpers of its own release."""
        self._report.unlink(missing_ok=True)
        command = shlex.join([sys.executable, str(jobs.RUN_MODULE), str(self._report), str(self.file), "*"])
        lane = Lane.LAST if lists.reason_in(self.listed.last, self.release, self.file.stem) else Lane.WAITS
        path = os.pathsep.join(str(self.tree / folder) for folder in ("tests", "tools"))
        # Exit code 1 stands for failed tests, which are left to the judge.
        return jobs.Job(stage, self.name, lane, jobs.shell(f"{command} || test $? = 1"), self.tree,
                        {"PYTHONPATH": path}, self.verdicts)


def modules() -> list[ReleasedModule]:
    listed, found = lists.read(), []
    for commit, release in VERSIONS.items():
        tree = trees.tree_of(commit)
        files = sorted(tree.glob("tests/clients/**/test_*.py"))
        if not files or len({file.stem for file in files}) < len(files):
            raise PlanError(f"{tree} has no client tests, or two modules of one name")
        found += [ReleasedModule(release, tree, file, listed) for file in files]
    lists.check(listed, {(each.release, each.file.stem) for each in found})
    return found


def of_stage(stage: str) -> list[jobs.Job]:
    try:
        return [each.new_job(stage) for each in modules() if not each.why_left_out]
    except PlanError as error:
        # This stage fails, and the others go on.
        command = jobs.shell(f"echo {shlex.quote(f'FAILED: {error}')}; false")
        return [jobs.Job(stage, "trees and lists", Lane.WAITS, command, trees.TOP)]
