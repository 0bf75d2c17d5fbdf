"""Checks in the metrics what the nodes still hold after all clients, sessions and faults are gone
(I14), and whether the nodes agree (I13)."""

import time

PATIENCE_SECONDS = 30
# These metrics count state of clients, so they must return to zero.
GONE = ("godwit_connections", "godwit_sessions", "godwit_subscriptions", "godwit_shared_groups",
        "godwit_queue_messages", "godwit_queue_bytes", "godwit_in_flight_bytes",
        "godwit_outbox_bytes", "godwit_topic_alias_bytes")
# A node may exceed its values from before the first client by this much. The store has 64 MB of
# memory, and each of 64 shards has 1 MB of messages. Each table of the store is an open file; a
# connection leaked at each change of clients would add hundreds of files.
MORE_MAX = {"godwit_process_open_fds": 60, "godwit_process_resident_memory_bytes": 200 << 20,
            "godwit_store_table_bytes": 200 << 20, "godwit_store_log_bytes": 200 << 20}
SAME = ("godwit_retained_messages", "godwit_shards")
OF_REPLICAS = ("godwit_store_", "godwit_shards")  # Metrics that begin so say nothing about an edge node.


def measured(nodes: list) -> dict:
    """Maps each metric to its values on all nodes that have it. Edge nodes come last."""
    return {name: [node.metric(name) for node in nodes if not (node.is_edge and name.startswith(OF_REPLICAS))]
            for name in (*GONE, *MORE_MAX, *SAME)}


def wrong(before: dict, now: dict) -> list:
    """Returns a sentence for each violation."""
    found = [f"I14 left over: {name} is {sum(now[name]):,.0f}" for name in GONE if sum(now[name])]
    for name, more in MORE_MAX.items():
        found += [f"I14 left over: {name} of node {number} was {first:,.0f} and is {last:,.0f}"
                  for number, (first, last) in enumerate(zip(before[name], now[name]), start=1)
                  if last > first + more]
    found += [f"I13 disagreement: {name} is {now[name]}" for name in SAME if len(set(now[name])) > 1]
    return found


def wait_for_none(nodes: list, before: dict) -> list:
    """Waits for all violations to disappear, and returns those that remain at the deadline."""
    deadline = time.monotonic() + PATIENCE_SECONDS
    while (found := wrong(before, measured(nodes))) and time.monotonic() < deadline:
        time.sleep(0.2)
    return found
