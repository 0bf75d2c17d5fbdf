"""The disk returns errors. Its contents are then unknown, so the broker must exit at once."""

import os
import pathlib
import resource
import subprocess
import time

from bench.harness.broker import BrokerFailed
from faults.kill9 import NEVER
from faults.power import ForgetfulDisk, PowerLoss

# The manual documents these exit statuses.
EXIT_REFUSED = 2
EXIT_DISK = 3
ENDS_SECONDS = 1.0
ENDS_LATER_SECONDS = 20  # The broker exits only when it needs a new or a longer file.


def ended_by_disk(broker, seconds: float = ENDS_SECONDS) -> str:
    """Waits for the broker to exit with EXIT_DISK, and returns a note on how long that took."""
    since = time.monotonic()
    status = broker.wait_for_end(seconds)
    if status != EXIT_DISK:
        raise BrokerFailed(f"ended with {status} after an error of its disk")
    return f"ended after {(time.monotonic() - since) * 1000:.0f} ms"


def take_files(pid: int):
    """Limits the process to its current number of open files."""
    limit = len(os.listdir(f"/proc/{pid}/fd"))
    resource.prlimit(pid, resource.RLIMIT_NOFILE, (limit, limit))


def take_length(pid: int, data: pathlib.Path):
    """Limits the size of the process's files to a little more than the newest log in `data`."""
    log = max((data / "rows").glob("*.log"))
    limit = log.stat().st_size + 100_000
    resource.prlimit(pid, resource.RLIMIT_FSIZE, (limit, limit))


class FailedSync(PowerLoss):
    """One fsync fails and syncs nothing. The power loss that follows discards its data, so the
    broker must not have acknowledged that data."""

    AGAIN_EVERY = NEVER
    CALLS = "fsync,fdatasync"

    def fell(self, broker):
        command = ["strace", "-f", "-q", "-e", f"trace={self.CALLS}", "-e", "signal=none",
                   "-e", f"inject={self.CALLS}:error=EIO:when=1", "-p", str(broker.pids[0])]
        with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as tracer:
            try:
                for line in tracer.stderr:
                    if "INJECTED" in line:
                        break
                self.note = ended_by_disk(broker)
            finally:
                tracer.terminate()
        self._disk.cut_power()
        self._disk.restore_power()


class FailedDisk(ForgetfulDisk):
    """All writes to the disk fail, or the broker reaches a limit on the number or the size of its
    files. Later everything works again."""

    # With little memory, the store needs new files all the time.
    SETTINGS = {"storage.memory_bytes": "8 MiB"}
    AGAIN_EVERY = NEVER

    def fell(self, broker):
        blow = self.chance.choice((self._errors, self._no_more_files, self._no_longer_files))
        self.note = f"{blow(broker)}: {ended_by_disk(broker, ENDS_LATER_SECONDS)}"
        super().fell(broker)

    def _errors(self, _) -> str:
        self._disk.tell("errors")
        return "errors"

    @staticmethod
    def _no_more_files(broker) -> str:
        take_files(broker.pids[0])
        return "open files"

    @staticmethod
    def _no_longer_files(broker) -> str:
        take_length(broker.pids[0], broker.directory / "data")
        return "length of files"
