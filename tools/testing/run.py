"""Runs the selected stages: each as soon as its builds are finished."""

import shutil
import time

from testing import jobs, record, reports, skips
from testing.changes import Selection
from testing.plan import Lane, Plan, matches
from testing.processes import Ended, Lanes
from testing.reports import FAILED, Outcome
from testing.summary import Row, Summary


class Run:
    def __init__(self, plan: Plan, selection: Selection, processors: int, in_all: bool) -> None:
        self._plan, self._selection = plan, selection
        self._summary = Summary(plan.top, skips.read(plan.top), in_all)
        self._lanes = Lanes(plan.top, processors, self._rank)
        self._commit = record.commit_of(plan.top)
        self._began = time.monotonic()
        self._waiting = [plan.stages[name] for name in selection]
        self._built: dict[str, bool] = {}
        self._open_jobs: dict[str, int] = {}

    def run(self) -> bool:
        """Returns whether everything has passed."""
        builds = [build for build in self._plan.builds.values()
                  if any(build.name in stage.builds for stage in self._waiting)]
        budgets = {jobs.owner_of(build.name): build.cpu_seconds for build in builds}
        for owner, budget in (budgets | {stage.name: stage.cpu_seconds for stage in self._waiting}).items():
            self._summary.rows[owner] = Row(budget)
            shutil.rmtree(self._plan.top / jobs.RESULTS / owner, ignore_errors=True)
            (self._plan.top / jobs.RESULTS / owner).mkdir(parents=True)
        self._lanes.add([jobs.of_build(self._plan.top, build) for build in builds])
        try:
            self._begin_stages()
            while ended := self._lanes.next_ended():
                self._take(ended)
        finally:
            self._lanes.end_all()
        return self._summary.show(time.monotonic() - self._began)

    def _rank(self, job: jobs.Job) -> int:
        first = self._plan.first
        return next((rank for rank, pattern in enumerate(first) if matches(job.name, [pattern])), len(first))

    def _begin_stages(self) -> None:
        for stage in list(self._waiting):
            built = [self._built.get(jobs.owner_of(name)) for name in stage.builds]
            if None in built:
                continue
            self._waiting.remove(stage)
            if all(built):
                found = jobs.of_stage(self._plan, stage, self._selection[stage.name])
                self._open_jobs[stage.name] = len(found)
                self._lanes.add(found)
            else:
                self._summary.rows[stage.name].outcomes.append(Outcome("all", FAILED, "a build failed"))
                self._note(stage.name)

    def _take(self, ended: Ended) -> None:
        job = ended.job
        outcomes = job.outcomes(ended.exit_code)
        reports.write(job.file(self._plan.top, ".json"), outcomes)
        self._summary.take(ended, outcomes, time.monotonic() - self._began)
        if job.lane is Lane.BUILDS:
            self._built[job.owner] = ended.exit_code == 0
            self._begin_stages()
            return
        self._open_jobs[job.owner] -= 1
        if self._open_jobs[job.owner] == 0:
            self._note(job.owner)

    def _note(self, stage: str) -> None:
        """A failure always counts. A success counts only if the whole stage ran on one commit."""
        has_passed = self._summary.counts_for_all(stage)
        if self._commit and record.commit_of(self._plan.top) == self._commit:
            if not has_passed or self._selection[stage] is None:
                record.note(self._plan.top, self._commit, stage, has_passed)
