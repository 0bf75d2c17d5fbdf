"""Measures what it costs to replace a node that has lost its disk, and what an idle cluster costs."""

import shutil
import time

from bench.harness import durable, measure, procfs, storms
from bench.harness.broker import BrokerFailed
from bench.harness.cluster import Cluster

MESSAGE_BYTES = 4096
# So many sessions reach every shard, and each stays below the default limits of a queue.
SESSIONS = 256
LIMIT_SECONDS = 1800
QUIET_SECONDS = 20


def replace_last_node(cluster: Cluster) -> dict:
    """Starts the last node, which has been killed, with an empty directory, and waits for it."""
    node = cluster.nodes[-1]
    shutil.rmtree(node.folder)
    began = time.monotonic()
    node.start()
    while not node.is_ready():
        for one in cluster.nodes:
            if not one.runs:
                tail = one.log.read_text(errors="replace").splitlines()[-4:]
                raise BrokerFailed(f"node {one.number} has ended: {' | '.join(tail)}")
        if time.monotonic() > began + LIMIT_SECONDS:
            raise BrokerFailed(f"node {node.number} was not filled: {node.view()}")
        time.sleep(0.1)
    return {"elapsed_s": time.monotonic() - began}


def kill_last_node(cluster: Cluster) -> None:
    """Returns when the other nodes lead all shards, so that no election is measured afterwards."""
    *others, node = cluster.nodes
    shards = others[0].metric("godwit_shards")
    node.kill()
    deadline = time.monotonic() + LIMIT_SECONDS
    while (sum(other.metric("godwit_shards_led") for other in others) < shards
           or others[0].view()["nodes"][-1]["state"] != "down"):
        if time.monotonic() > deadline:
            raise BrokerFailed("the other nodes did not take over")
        time.sleep(0.1)
    cluster.wait_until_ready(others)


def of_an_empty_cluster(cluster: Cluster) -> float:
    """Returns the seconds until a node is whole that starts at once after its kill."""
    cluster.nodes[-1].kill()
    return replace_last_node(cluster)["elapsed_s"]


def of_a_full_cluster(load: measure.Load, cluster: Cluster, mebibytes: int) -> dict:
    """Queues messages, replaces a node beside steady clients of the other two, and fetches all."""
    with durable.journal() as file:
        queues = {"qos": 1, "publishers": SESSIONS, "subscribers": SESSIONS, "size": MESSAGE_BYTES,
                  "window": 4, "kept": "subscribers", "journal": file, "limit": LIMIT_SECONDS,
                  "stall": 60, "drain": 60}
        filled = load.run(mode="durable", count=(mebibytes << 20) // MESSAGE_BYTES, **queues)
        durable.disk_bytes_when_still(cluster.directory)
        storms.wait_until_calm(cluster)
        quiet = load.run(seconds=QUIET_SECONDS, **storms.BYSTANDERS)
        kill_last_node(cluster)
        result: dict = {}
        beside = load.during(lambda: result.update(replace_last_node(cluster)), limit=LIMIT_SECONDS,
                             seconds=LIMIT_SECONDS, **storms.BYSTANDERS)
        beside["faults"].pop("duplicate_flags", None)  # A new leader does not know what was sent.
        storms.wait_until_calm(cluster)
        copied = cluster.nodes[-1].replicas()["copied_bytes"]
        fetched = load.run(mode="drain", **queues)
    return result | {"copied_bytes": copied, "others_p99_us": quiet["latency_p99_us"],
                     "others_beside_p99_us": beside["latency_p99_us"],
                     "faults": measure.sum_of_faults([filled, quiet, beside, fetched])}


def idle_cpu_shares(clusters: list[Cluster], seconds: float) -> list[float]:
    """Returns the share of one core that the nodes of each cluster take while they have no clients."""
    before, began = [procfs.exact_cpu_seconds(one.pids) for one in clusters], time.monotonic()
    time.sleep(seconds)
    after, passed = [procfs.exact_cpu_seconds(one.pids) for one in clusters], time.monotonic() - began
    return [(end - start) / passed for start, end in zip(before, after)]
