"""Measures the extra costs of three nodes: when idle, for a broadcast, and when a node dies."""

import statistics
import time

from bench.harness import durable, measure, procfs

# After a start, leadership still moves to the preferred nodes for a while.
CALM_SECONDS = 15
IDLE_SECONDS = 4
LOOKS = 5
BROADCASTS = 20
# A node is down for this long while clients of the other nodes publish.
AWAY_SECONDS = 6
DEATH_RATE = 5000  # Messages per second at QoS 1, and as many at QoS 2.
BROADCAST_BYTES = 65536


def idle(load, cluster, depth):
    """Measures CPU use without clients. The lowest sample counts, because noise only adds."""
    del load, depth
    time.sleep(CALM_SECONDS)
    shares = []
    for _ in range(LOOKS):
        before = procfs.exact_cpu_seconds(cluster.pids)
        time.sleep(IDLE_SECONDS)
        seconds = procfs.exact_cpu_seconds(cluster.pids) - before
        shares.append(100 * seconds / IDLE_SECONDS / len(cluster.nodes))
    return {"key": min(shares), "rate": 0, "size": int(cluster.metric("godwit_shards_led")),
            "faults": {}}


def broadcast(load, cluster, depth):
    """Publishes to offline persistent sessions. The figure is how often each message is written to
    a disk for each shard and node, according to the nodes' byte counters."""
    sessions = load.run(mode="connrate", count=depth.connects, kept="subscribers", subscriptions=1,
                        filter="bench/#", qos=1)
    before = cluster.metric("godwit_commit_bytes_total")
    sent = load.run(qos=1, size=BROADCAST_BYTES, window=1, count=BROADCASTS)
    written = cluster.metric("godwit_commit_bytes_total") - before
    copies = written / BROADCASTS / BROADCAST_BYTES
    places = cluster.metric("godwit_shards_led") * len(cluster.nodes)
    return {
        "key": copies / places,
        "size": depth.connects,
        "rate": sent["delivered_per_s"],
        "faults": measure.sum_of_faults([sessions, sent]),
        "written_bytes": written / BROADCASTS,
    }


def death(load, cluster, depth):
    """Kills a node while clients of the other nodes publish at a steady rate. The figure is the
    longest wait for an acknowledgement, counted from the time when the message was due."""
    waits, results = [], []
    for number in range(depth.deaths):
        *_, victim = cluster.nodes

        def strike(victim=victim):
            time.sleep(1)
            victim.kill()
            time.sleep(AWAY_SECONDS)

        def beside(strike=strike, name=f"second-{number}"):
            results.append(publish(load, strike, 2, name))

        results.append(publish(load, beside, 1, f"first-{number}"))
        waits.append(max(each["answer_max_us"] for each in results[-2:]) / 1e6)
        victim.start()
        cluster.wait_until_ready(cluster.nodes)
        time.sleep(CALM_SECONDS)
    for result in results:
        # A new leader does not know which messages were already sent.
        result["faults"].pop("duplicate_flags", None)
    answered = sum(each["answered"] for each in results)
    return {"key": max(waits), "size": depth.deaths, "rate": answered / sum(waits),
            "faults": measure.sum_of_faults(results), "median_wait_s": statistics.median(waits)}


def publish(load, work, qos: int, name: str) -> dict:
    return load.during(work, qos=qos, rate=DEATH_RATE, publishers=10, kept="all", warmup=0.5,
                       prefix=name, client_id=name, **durable.PATIENT)
