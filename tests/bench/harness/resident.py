"""Measures the resident memory of a broker at rest.

The figures are Rss and not Pss, which falls when another process maps the same libraries.
"""

import time

from bench.harness import durable, procfs
from bench.harness.measure import SETTLE_SECONDS, sum_of_faults


def rest(broker, seconds: float) -> dict:
    """Waits, and returns the memory at the end and the CPU use of the last quarter."""
    time.sleep(seconds * 3 / 4)
    before = procfs.exact_cpu_seconds(broker.pids)
    time.sleep(seconds / 4)
    used = procfs.exact_cpu_seconds(broker.pids) - before
    return {"rss_bytes": procfs.rss_bytes(broker.pids),
            "anonymous_bytes": sum(procfs.status_bytes(pid, "RssAnon") for pid in broker.pids),
            "idle_cpu_percent": 100 * used / (seconds / 4)}


def empty(load, broker, depth):
    """Measures a broker without clients and messages."""
    del load
    rested = rest(broker, depth.rest_seconds / 4)  # A start leaves little to give back.
    return {"key": rested["rss_bytes"] / 1e6, "rate": 0, "faults": {},
            "anonymous_mb": rested["anonymous_bytes"] / 1e6, **rested}


def retained(load, broker, depth):
    """Stores retained messages, measures the growth after a rest, and fetches them all."""
    count = depth.retained
    before = procfs.rss_bytes(broker.pids)
    stored = load.run(mode="retain", count=count, qos=1, window=500, limit=durable.LIMIT_SECONDS)
    time.sleep(SETTLE_SECONDS)
    at_once = procfs.rss_bytes(broker.pids)
    rested = rest(broker, depth.rest_seconds - SETTLE_SECONDS)
    fetched = load.run(mode="fetch", filter="bench/#", expect=count, **durable.PATIENT)
    return {
        "key": (rested["rss_bytes"] - before) / count,
        "size": count,
        "rate": count / stored["elapsed_s"],
        "faults": sum_of_faults([stored, fetched]),
        "bytes_at_once": (at_once - before) / count,
        "store_cpu_us": stored["broker_cpu_us_per_publish"],
        **rested,
    }
