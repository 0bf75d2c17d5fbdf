"""Runs jobs side by side in their lanes, and measures them."""

import contextlib
import os
import pathlib
import signal
import subprocess
import time
from collections.abc import Callable
from dataclasses import dataclass

from testing.jobs import Job
from testing.plan import Lane

WAITING_JOBS_A_PROCESSOR = 4
# Jobs without a real clock get a tenth of the share of the others, and so never starve.
LOW_PRIORITY = 10
JOB_SECONDS_MAX = {Lane.BUILDS: 7200, Lane.COMPUTES: 7200, Lane.WAITS: 1200, Lane.LAST: 1200, Lane.ALONE: 1200}
# A job starts when no job of an earlier phase is left. The other lanes share phase 0.
PHASES = {Lane.LAST: 1, Lane.ALONE: 2}
SECONDS_TO_END = 10


@dataclass(frozen=True)
class Ended:
    job: Job
    exit_code: int
    seconds: float
    cpu_seconds: float


@dataclass
class _Running:
    job: Job
    process: subprocess.Popen[bytes]
    began: float
    deadline: float
    is_interrupted: bool = False

    def send(self, number: int) -> None:
        with contextlib.suppress(ProcessLookupError, PermissionError):
            os.killpg(self.process.pid, number)

    def interrupt(self) -> None:
        """A Python test then prints where it is, and stops the programs that it has started."""
        self.send(signal.SIGKILL if self.is_interrupted else signal.SIGINT)
        self.is_interrupted, self.deadline = True, time.monotonic() + SECONDS_TO_END


def _lower_priority() -> None:
    os.nice(LOW_PRIORITY)
    # Where the kernel shares time among sessions first, the session has to yield as well.
    with contextlib.suppress(OSError):
        pathlib.Path("/proc/self/autogroup").write_text(str(LOW_PRIORITY))


class Lanes:
    """Starts each job as soon as its lane has room; a lower rank goes first."""

    def __init__(self, top: pathlib.Path, processors: int, rank: Callable[[Job], int]) -> None:
        self._top, self._rank = top, rank
        self._room = {Lane.BUILDS: 1, Lane.COMPUTES: processors, Lane.LAST: processors, Lane.ALONE: 1,
                      Lane.WAITS: WAITING_JOBS_A_PROCESSOR * processors}
        self._queued: list[Job] = []
        self._running: dict[int, _Running] = {}
        self._is_stopping = False
        # No handler raises an exception, which could come between a job's start and its entry here.
        signal.signal(signal.SIGALRM, lambda *_: self._interrupt_jobs())
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, lambda *_: self._stop())

    def add(self, jobs: list[Job]) -> None:
        self._queued = sorted(self._queued + jobs, key=self._rank)

    def next_ended(self) -> Ended | None:
        """Waits for a job to end. Returns None if none is left."""
        for job in list(self._queued):
            if self._has_room_for(job) and not self._is_stopping:
                self._queued.remove(job)
                self._start(job)
        ended = self._wait() if self._running else None
        if self._is_stopping:
            raise KeyboardInterrupt
        return ended

    def end_all(self) -> None:
        self._stop()
        while self._running:
            self._wait()

    def _stop(self) -> None:
        self._is_stopping = True
        self._interrupt_jobs()

    def _has_room_for(self, job: Job) -> bool:
        lanes = [running.job.lane for running in self._running.values()]
        open_lanes = {*lanes, *(other.lane for other in self._queued)}
        if any(PHASES.get(lane, 0) < PHASES.get(job.lane, 0) for lane in open_lanes):
            return False
        return lanes.count(job.lane) < self._room[job.lane]

    def _start(self, job: Job) -> None:
        is_low = job.lane in (Lane.BUILDS, Lane.COMPUTES)
        with job.file(self._top, ".log").open("wb") as log:
            process = subprocess.Popen(
                job.command, cwd=job.directory, env=os.environ | job.environment,
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True,
                preexec_fn=_lower_priority if is_low else None)
        now = time.monotonic()
        self._running[process.pid] = _Running(job, process, now, now + JOB_SECONDS_MAX[job.lane])

    def _wait(self) -> Ended:
        signal.setitimer(signal.ITIMER_REAL, 1, 1)
        pid = 0
        while pid not in self._running:
            pid, status, usage = os.wait4(-1, 0)
        signal.setitimer(signal.ITIMER_REAL, 0)
        running = self._running.pop(pid)
        running.send(signal.SIGKILL)  # The job may have left processes in its group.
        code = running.process.returncode = os.waitstatus_to_exitcode(status)
        if running.is_interrupted:
            with running.job.file(self._top, ".log").open("a") as log:
                print(f"FAILED: ended by the runner after {time.monotonic() - running.began:.0f} s", file=log)
            code = code or -signal.SIGINT
        return Ended(running.job, code, time.monotonic() - running.began, usage.ru_utime + usage.ru_stime)

    def _interrupt_jobs(self) -> None:
        for running in self._running.values():
            if time.monotonic() > running.deadline or (self._is_stopping and not running.is_interrupted):
                running.interrupt()
