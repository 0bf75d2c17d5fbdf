"""Measures the cost of storing messages for offline clients, and the time of recovery.

The clients' journal is in memory if possible. On the measured disk, it would be synced together
with the broker's own files.
"""

import contextlib
import os
import pathlib
import statistics
import tempfile
import time

from bench.harness import measure, procfs
from bench.harness.measure import SETTLE_SECONDS, sum_of_faults

MEMORY = pathlib.Path("/dev/shm")
FSYNCS = 60
# A single message may take this long in addition to the disk's time.
BESIDE_FSYNC_US = 200
# Compaction counts as finished when the size of the files has not changed for this long.
STILL_SECONDS = 3.0
COMPACTION_SECONDS = 60
# These limits allow for millions of messages, and for brokers that write a file for each.
LIMIT_SECONDS = 900
READY_SECONDS = 300
# A store may pause, and so may a growing queue (2.8 s were seen at four million messages). A
# message counts as lost only after this many seconds of silence.
PATIENT = {"drain": 10}
ASKED_SESSIONS = 1000


@contextlib.contextmanager
def journal():
    """Yields the path at which godwit_load may create its journal."""
    place = MEMORY if os.access(MEMORY, os.W_OK) else None
    with tempfile.TemporaryDirectory(prefix="bench-journal-", dir=place) as folder:
        yield str(pathlib.Path(folder) / "journal")


def fsync_times_us(folder: pathlib.Path) -> list:
    """Returns the times that the disk takes to make small writes durable."""
    path = folder / "fsync-probe"
    times = []
    file = os.open(path, os.O_CREAT | os.O_WRONLY, 0o600)
    try:
        for _ in range(FSYNCS):
            os.write(file, b"x" * 128)
            began = time.perf_counter_ns()
            os.fdatasync(file)
            times.append((time.perf_counter_ns() - began) / 1e3)
    finally:
        os.close(file)
        path.unlink()
    return times


def disk_bytes(folder: pathlib.Path) -> int:
    """Returns the disk space of all files below `folder`. Skips files that vanish meanwhile."""
    total = 0
    for path in folder.rglob("*"):
        with contextlib.suppress(FileNotFoundError):
            total += path.lstat().st_blocks * 512
    return total


def disk_bytes_when_still(folder: pathlib.Path) -> int:
    """Returns disk_bytes() after background work has ended."""
    deadline = time.monotonic() + COMPACTION_SECONDS
    size, since = disk_bytes(folder), time.monotonic()
    while time.monotonic() < min(deadline, since + STILL_SECONDS):
        time.sleep(0.1)
        now = disk_bytes(folder)
        if now != size:
            size, since = now, time.monotonic()
    return size


def fetch(load, broker, **options) -> list:
    """Reconnects all clients and returns the results, if the broker has persistent sessions."""
    return [load.run(mode="drain", **options)] if "kept" not in broker.spec.lacks else []


def to_one_away(window: int, key: str, beside_us=BESIDE_FSYNC_US):
    """Publishes at QoS 1 to an offline subscriber, which fetches everything afterwards.
    `answer_in_fsyncs` is the median time to an acknowledgement minus `beside_us`, in fsyncs."""

    def run(load, broker, depth):
        # The disk is timed before and after: it has other users, and is sometimes ten times slower.
        fsyncs = fsync_times_us(broker.directory)
        with journal() as file:
            options = {"qos": 1, "window": window, "kept": "subscribers", "journal": file,
                       **PATIENT}
            result = load.run(mode="durable", seconds=depth.seconds, **options)
            fsyncs += fsync_times_us(broker.directory)
            fetched = fetch(load, broker, **options)
        result["faults"] = sum_of_faults([result, *fetched])
        result["key"] = result[key]
        result["rate"] = result["answered_per_s"]
        result["load_cpu_us_per_delivery"] = result["load_cpu_us_per_publish"]
        result["fsync_us"] = fsync = statistics.median(fsyncs)
        result["answer_in_fsyncs"] = (result["answer_p50_us"] - beside_us) / fsync
        return result

    return run


def weigh(broker) -> dict:
    time.sleep(SETTLE_SECONDS)
    at_once = disk_bytes(broker.directory)
    return {"ram": procfs.pss_bytes(broker.pids), "disk_at_once": at_once,
            "disk": disk_bytes_when_still(broker.directory)}


def queue(load, broker, depth):
    """Measures the size of a queued message, then fetches all messages.

    The size is the slope between a long and a longer queue, so that fixed costs (caches, buffers, a
    log's first file) do not count.
    """
    few, many = depth.offline
    weights, results = [], []
    with journal() as file:
        options = {"qos": 1, "window": 500, "kept": "subscribers", "journal": file,
                   "limit": LIMIT_SECONDS, **PATIENT}
        for count in (few, many - few):
            results.append(load.run(mode="durable", count=count, **options))
            weights.append(weigh(broker))
        fetched = load.run(mode="drain", **options)
    slope = {name: (weights[1][name] - weights[0][name]) / (many - few) for name in weights[0]}
    return {
        "key": slope["ram"],
        "size": many,
        "rate": fetched["delivered_per_s"],
        "faults": sum_of_faults([*results, fetched]),
        "disk_bytes_at_once": slope["disk_at_once"],
        "disk_bytes": slope["disk"],
        "store_cpu_us": results[1]["broker_cpu_us_per_publish"],
        "stored_per_s": results[1]["answered_per_s"],
        "fetch_cpu_us": fetched["broker_cpu_us_per_delivery"],
        "fetch_us": 1e6 / max(1.0, fetched["delivered_per_s"]),
    }


def start(load, broker, depth):
    """Measures the start after a crash, with `depth.kept` sessions and as many retained messages.
    Afterwards it checks all of the messages and some of the sessions."""
    count = depth.kept
    sessions = {"mode": "connrate", "kept": "subscribers", "subscriptions": 1, "qos": 1}
    made = load.run(count=count, concurrency=1000, limit=LIMIT_SECONDS, **sessions)
    stored = load.run(mode="retain", count=count, qos=1, window=500, limit=LIMIT_SECONDS)
    time.sleep(SETTLE_SECONDS)
    broker.kill()
    broker.start(READY_SECONDS)
    seconds = broker.start_seconds
    fetched = load.run(mode="fetch", filter="bench/#", expect=count, **PATIENT)
    asked = min(count, ASKED_SESSIONS)
    again = load.run(count=asked, **sessions)
    again["faults"] |= measure.faults_of({"sessions_lost": asked - again["sessions_present"]})
    return {
        "key": seconds,
        "size": count,
        "rate": count / seconds,
        "faults": sum_of_faults([made, stored, fetched, again]),
        "sessions_made_per_s": made["connects_per_s"],
        "stored_per_s": count / stored["elapsed_s"],
        "ram_bytes_after": procfs.pss_bytes(broker.pids),
    }
