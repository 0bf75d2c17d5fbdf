"""Measures a backup of a cluster, what its clients notice of that, and the restore."""

import subprocess
import time

from bench.harness import durable, measure, procfs, storms
from bench.harness.cluster import Cluster

LIMIT_SECONDS = 1800
QUIET_SECONDS = 20
# So many sessions share the queued messages, and each stays below the default limits of a queue.
QUEUES = 2000


def seconds_of(*words: object) -> float:
    began = time.monotonic()
    subprocess.run(list(map(str, words)), check=True, capture_output=True, timeout=LIMIT_SECONDS)
    return time.monotonic() - began


def fill(load: measure.Load, cluster: Cluster, count: int) -> list[dict]:
    """Makes so many sessions and queued messages, and returns the results of the loads."""
    made = load.run(mode="connrate", kept="subscribers", subscriptions=1, qos=1, count=count, concurrency=1000,
                    prefix="idle", client_id="idle", limit=LIMIT_SECONDS)
    with durable.journal() as journal:
        queued = load.run(mode="durable", count=count, qos=1, publishers=QUEUES, subscribers=QUEUES, window=4,
                          kept="subscribers", journal=journal, limit=LIMIT_SECONDS, stall=60, drain=60)
    durable.disk_bytes_when_still(cluster.directory)
    storms.wait_until_calm(cluster)
    return [made, queued]


def of_a_full_cluster(load: measure.Load, cluster: Cluster, godwit: str, count: int) -> dict:
    """The backup goes to the disk of the nodes."""
    filled = fill(load, cluster, count)
    quiet = load.run(seconds=QUIET_SECONDS, **storms.BYSTANDERS)
    file, pids = cluster.directory / "backup", [cluster.home.process.pid]
    result: dict = {"ram_bytes": procfs.pss_bytes(pids)}
    beside = load.during(
        lambda: result.update(backup_s=seconds_of(godwit, "backup", file, "--directory", cluster.home.folder)),
        limit=LIMIT_SECONDS, seconds=LIMIT_SECONDS, **storms.BYSTANDERS)
    result["ram_bytes_after"] = procfs.pss_bytes(pids)
    cluster.end()
    return result | {"restore_s": seconds_of(godwit, "restore", file, "--directory", cluster.directory / "restored"),
                     "bytes": file.stat().st_size, "others_p99_us": quiet["latency_p99_us"],
                     "others_beside_p99_us": beside["latency_p99_us"],
                     "faults": measure.sum_of_faults([*filled, quiet, beside])}
