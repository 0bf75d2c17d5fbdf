"""Measures clients that a fault does not concern. They must hardly notice the fault."""

from bench.harness import measure
from faults.scene import Scene

P99_TIMES_MAX = 2
# Other work on the machine only adds time, so the best of several tries shows the broker's share.
TRIES = 3


def p99_us(stage: Scene) -> float:
    """Returns the p99 latency of clients that do not need the disk."""
    result = stage.beside(mode="pubsub", seconds=1, warmup=0.1, rate=1000, prefix="beside",
                          client_id="beside")
    if result["faults"]:
        raise measure.LoadFailed(f"QoS 0 suffers from the disk: {result['faults']}")
    return result["latency_p99_us"]


def usual(meet) -> tuple:
    """Calls `meet()` several times before the fault. Returns the lowest p99 and the results."""
    results = [meet() for _ in range(TRIES)]
    return min(each["latency_p99_us"] for each in results), results


def compared(before_us: float, meet, times_max=P99_TIMES_MAX) -> tuple:
    """Returns the p99 as a multiple of `before_us`, and the results. Fails above `times_max`."""
    results = []
    while len(results) < TRIES:
        results.append(meet())
        times = results[-1]["latency_p99_us"] / before_us
        if times <= times_max:
            return times, results
    raise measure.LoadFailed(f"the others' p99 is {times:.1f} times {before_us / 1000:.1f} ms")
