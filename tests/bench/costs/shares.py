"""Measures the share of a fleet's work that each node of a cluster does."""

import contextlib
import pathlib
import statistics
import time

from bench.costs.nodes import SPREADING_SECONDS, Nodes
from bench.costs.traffic import Generators, faultless
from bench.harness import durable, measure, procfs
from kit import spread
from kit.broker import wait_until
from kit.metrics_page import sum_of

# Each figure has a value for each node.
Shares = dict[str, list[float]]

PAYLOAD_BYTES = 256
CALM_SECONDS = 4
IDLE_SECONDS = 5
WARMUP_SECONDS = 1
METRICS = {"session_bytes": "godwit_shard_memory_bytes",
           "resident_bytes": "godwit_process_resident_memory_bytes",
           "stored_bytes": "godwit_commit_bytes_total",
           "batches": "godwit_peer_sent_batches_total",
           "published": "godwit_publish_received_total",
           "elections": "godwit_raft_leaderships_total"}


def _bytes_on_disk(folder: pathlib.Path) -> float:
    """Counts tables and write-ahead logs. The store's gauges of them are some seconds old."""
    total = 0
    for path in folder.rglob("*"):
        with contextlib.suppress(FileNotFoundError):
            total += path.stat().st_size if path.suffix in (".sst", ".log") else 0
    return total


def _read(nodes: Nodes) -> Shares:
    nodes.check_alive()
    pages = [wait_until(lambda: node.page("metrics"), f"the metrics of node {node.number}") for node in nodes.nodes]
    return {"disk_bytes": [_bytes_on_disk(node.folder) for node in nodes.nodes],
            **{figure: [sum_of(page, name) for page in pages] for figure, name in METRICS.items()}}


def _growth(before: Shares, after: Shares) -> Shares:
    return {name: [new - old for old, new in zip(before[name], after[name], strict=True)] for name in after}


def spread_and_rest(nodes: Nodes, godwit: str, copies: int = 3) -> None:
    """Returns when neither replicas nor leaders move."""
    began = time.monotonic()
    nodes.wait_until_ready(nodes.nodes)
    spread.ask_for_copies(godwit, nodes.home, copies)
    spread.wait_until_settled(nodes.nodes)
    time.sleep(max(0, began + SPREADING_SECONDS - time.monotonic()))
    elections, deadline = None, time.monotonic() + measure.LIMIT_SECONDS
    while elections != (elections := _read(nodes)["elections"]):
        if time.monotonic() > deadline:
            raise measure.LoadFailed("the leaders do not come to rest")
        time.sleep(CALM_SECONDS)


def of_idleness(nodes: Nodes) -> Shares:
    return {"idle_percent": [100 * cores for cores in procfs.cores_in_use(nodes.pids, IDLE_SECONDS)],
            "replicas": [node.metric("godwit_shards") for node in nodes.nodes],
            "leaders": [node.metric("godwit_shards_led") for node in nodes.nodes]}


def of_sessions(nodes: Nodes, sessions: int) -> Shares:
    """Persistent clients subscribe to a topic each, and leave. The figures are for one session of the cluster."""
    before = _read(nodes)
    faultless(Generators.load(nodes).run(mode="connrate", count=sessions, subscriptions=1, kept="subscribers", qos=1,
                                         ports=nodes.all_ports, client_id="absent", prefix="absent", concurrency=256))
    nodes.settled_writes()
    grown = _growth(before, _read(nodes))
    return {name: [one / sessions for one in grown[name]] for name in ("session_bytes", "resident_bytes", "disk_bytes")}


def of_messages(nodes: Nodes, pairs: int, window: int, seconds: int) -> Shares:
    """Each publisher has `window` messages in flight. The figures are for one message of the cluster."""
    cores: list[float] = []
    before = _read(nodes)
    result = faultless(Generators.load(nodes).during(
        lambda: cores.extend(procfs.cores_in_use(nodes.pids, seconds)), qos=1, size=PAYLOAD_BYTES, publishers=pairs,
        window=window, kept="subscribers", ports=nodes.all_ports, warmup=WARMUP_SECONDS, stall=30,
        **durable.PATIENT))
    if not (rate := result["delivered_per_s"]):
        raise measure.LoadFailed("nothing was delivered")
    grown = _growth(before, _read(nodes))
    counts = {name: [one / sum(grown["published"]) for one in grown[name]] for name in ("stored_bytes", "batches")}
    return counts | {"cpu_us": [1e6 * one / rate for one in cores], "rate": [rate], "elections": grown["elections"]}


def medians(rounds: list[Shares]) -> Shares:
    """Elections are summed, because a median would hide those of one round."""
    return {name: [(sum if name == "elections" else statistics.median)(values)
                   for values in zip(*(one[name] for one in rounds))] for name in rounds[0]}
