"""Turns a cluster over to three or five copies of each shard, and waits until no replica is to move."""

import subprocess
import time
from collections.abc import Sequence

from kit.nodes import Node

MOVES_SECONDS = 120
LOOK_SECONDS = 0.25


class NotSpread(AssertionError):
    """The cluster has refused the copies, or its replicas have not reached their places in time."""


def ask_for_copies(godwit: str, node: Node, copies: int = 3) -> None:
    """Repeats a refused command, because the node's view of the others may be a second old."""
    deadline = time.monotonic() + MOVES_SECONDS
    while not {"is_spread": True, "copies": copies}.items() <= node.view().items():
        done = subprocess.run([godwit, "cluster", "copies", str(copies), "--directory", node.folder],
                              capture_output=True, text=True, check=False, timeout=MOVES_SECONDS)
        if done.returncode not in (0, 1) or time.monotonic() > deadline:
            raise NotSpread(f"`godwit cluster copies {copies}` has ended with {done.returncode}: {done.stderr.strip()}")
        time.sleep(LOOK_SECONDS)


def replicas_held(seen_by: Node) -> dict[str, int]:
    """Maps the address of each storage node to the number of shards that are placed on it."""
    return {one["address"]: one["replicas_held"] or 0 for one in seen_by.view().get("nodes", ())}


def why_unsettled(nodes: Sequence[Node]) -> str:
    """Returns "" if these nodes are ready, and agree that they have all replicas and that none is to move."""
    addresses, versions = {node.address for node in nodes}, set()
    for node in nodes:
        view = node.view()
        if not view.get("is_spread") or not node.is_ready():
            return f"node {node.number} is not a ready node of a spread cluster"
        if view["replicas_to_move"]:
            return f"node {node.number} sees {view['replicas_to_move']} replicas to move"
        for one in view["nodes"]:
            if not (_only_votes(one) if one["address"] in addresses else not one["replicas_held"]):
                return f"node {node.number} sees {one}"
        versions.add(view["version"])
    return "" if len(versions) == 1 else f"the nodes have the states {sorted(versions)}"


def _only_votes(member: dict) -> bool:
    replicas = member["replicas"]
    return member["state"] == "up" and bool(replicas) and not any(
        replicas[kind] for kind in ("following", "copying", "missing"))


def wait_until_settled(nodes: Sequence[Node], seconds: float = MOVES_SECONDS) -> None:
    deadline = time.monotonic() + seconds
    while why := why_unsettled(nodes):
        if ended := [node for node in nodes if not node.runs]:
            raise NotSpread(f"node {ended[0].number} has ended; see {ended[0].log}")
        if time.monotonic() > deadline:
            raise NotSpread(f"the replicas are not in their places after {seconds} s: {why}")
        time.sleep(LOOK_SECONDS)
