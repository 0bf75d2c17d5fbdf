"""Reads data about processes and the machine from /proc."""

import contextlib
import os
import pathlib
import time
from collections.abc import Sequence

from source_tree import try_git

TICKS_PER_SECOND = os.sysconf("SC_CLK_TCK")


def stat_fields(pid: int | str) -> list | None:
    """Returns the fields of /proc/PID/stat from the state on, or None if the process is gone. For a
    thread, pass `PID/task/TID`."""
    try:
        text = pathlib.Path(f"/proc/{pid}/stat").read_text()
    except OSError:
        return None
    fields = text[text.rindex(")") + 2:].split()
    return None if fields[0] in "ZX" else fields


def start_time(pid: int) -> str | None:
    """Returns the start time, which distinguishes a process from a later one with the same pid."""
    fields = stat_fields(pid)
    return fields[19] if fields else None


def descendants(root: int) -> list:
    """Returns the process and all its descendants, parents first."""
    children = {}
    for name in os.listdir("/proc"):
        fields = stat_fields(int(name)) if name.isdigit() else None
        if fields:
            children.setdefault(int(fields[1]), []).append(int(name))
    found, waiting = [], [root]
    while waiting:
        pid = waiting.pop(0)
        found.append(pid)
        waiting += children.get(pid, [])
    return found


def cpu_seconds(pids) -> float:
    """Returns the user and system time of all threads."""
    ticks = 0
    for pid in pids:
        fields = stat_fields(pid)
        if fields:
            ticks += int(fields[11]) + int(fields[12])
    return ticks / TICKS_PER_SECOND


def exact_cpu_seconds(pids) -> float:
    """Returns the CPU time of all threads, also of ended ones, to the nanosecond. Clock ticks are
    too coarse for work in short bursts, which they hit either always or never."""
    total = 0.0
    for pid in pids:
        with contextlib.suppress(OSError):  # The process is gone.
            total += time.clock_gettime(~pid << 3 | 2)  # Python lacks clock_getcpuclockid(3).
    return total


def cores_in_use(pids: Sequence[int], seconds: float) -> list[float]:
    """Sleeps, and returns the cores that each process has used meanwhile."""
    def used() -> list[float]:
        return [exact_cpu_seconds([pid]) for pid in pids]

    began, before = time.monotonic(), used()
    time.sleep(seconds)
    took, after = time.monotonic() - began, used()
    return [(new - old) / took for old, new in zip(before, after)]


def named_cpu_seconds(pid: int) -> list:
    """Returns the name and the exact CPU time of each live thread."""
    times = []
    for task in pathlib.Path(f"/proc/{pid}/task").iterdir():
        try:
            times.append(((task / "comm").read_text().strip(), int((task / "schedstat").read_text().split()[0]) / 1e9))
        except OSError:
            continue  # The thread has ended.
    return times


def thread_cpu_seconds(pids) -> dict:
    """Maps the id of each thread to its user and system time."""
    times = {}
    for pid in pids:
        for task in pathlib.Path(f"/proc/{pid}/task").glob("*"):
            fields = stat_fields(f"{pid}/task/{task.name}")
            if fields:
                times[int(task.name)] = (int(fields[11]) + int(fields[12])) / TICKS_PER_SECOND
    return times


def written_bytes(pid: int) -> int:
    """Returns the bytes that the process has written to files on a disk, in whole pages."""
    return int(field_of(f"/proc/{pid}/io", "write_bytes"))


def forget_peak(pids):
    """Resets the peak that peak_rss_bytes() returns."""
    for pid in pids:
        pathlib.Path(f"/proc/{pid}/clear_refs").write_text("5")


def rss_bytes(pids) -> int:
    return sum(status_bytes(pid, "VmRSS") for pid in pids)


def peak_rss_bytes(pids) -> int:
    return sum(status_bytes(pid, "VmHWM") for pid in pids)


def status_bytes(pid: int, name: str) -> int:
    return int(field_of(f"/proc/{pid}/status", name).split()[0]) * 1024


def pss_bytes(pids) -> int:
    """Returns the memory in use. A shared page is divided among the processes that share it."""
    total = 0
    for pid in pids:
        try:
            lines = pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text().splitlines()
        except OSError:
            continue
        total += sum(int(line.split()[1]) * 1024 for line in lines if line.startswith("Pss:"))
    return total


def field_of(path: str, name: str) -> str:
    for line in pathlib.Path(path).read_text().splitlines():
        if line.startswith(name):
            return line.split(":", 1)[1].strip()
    return "unknown"


def commit_of(folder: pathlib.Path) -> str:
    commit = try_git(folder, "rev-parse", "--short", "HEAD") or "unknown"
    return commit + (" with changes" if try_git(folder, "status", "--porcelain", "-uno") else "")


def machine() -> dict:
    return {
        "cpu": field_of("/proc/cpuinfo", "model name"),
        "cores": os.cpu_count(),
        "memory": field_of("/proc/meminfo", "MemTotal"),
        "kernel": os.uname().release,
        "load_average": round(os.getloadavg()[0], 2),
    }
