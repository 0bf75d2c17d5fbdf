"""The connectors of a golden store deliver their backlogs, and its dead letters go back to their sessions."""

import json
import unittest
from typing import Any

from golden_clients import LAST, come_back, expected
from golden_connectors import HELD_ID
from golden_nodes import GoldenNodes
from kit.raw_client import RawClient

Table = dict[str, Any]


def ask(nodes: GoldenNodes, *words: str) -> Table:
    """Repeats a command of `godwit ctl` that fails, as it may while a shard is handed over."""
    def answer() -> list[Table]:
        done = nodes.try_ctl(*words)
        return [json.loads(done.stdout)] if done.returncode == 0 else []

    return nodes.wait(answer, f"godwit ctl {' '.join(words)}")[0]


def check_dead_letters(test: unittest.TestCase, nodes: GoldenNodes, wanted: list[Table]) -> None:
    shown = [one | one["message"] for one in ask(nodes, "dead", "list")["items"]]
    test.assertEqual([{key: one[key] for key in ("session", "reason", "topic", "payload_bytes")} for one in shown], wanted)


def check_retry(test: unittest.TestCase, nodes: GoldenNodes, listed: Table) -> None:
    """A retry that a change of leader cuts short may give letters twice. Only then are copies allowed."""
    done = nodes.try_ctl("dead", "retry")
    is_cut_short = done.returncode != 0
    if is_cut_short:
        test.assertGreater(len(nodes.nodes), 1, done.stderr)
        ask(nodes, "dead", "retry")
    allowed = {"copies": is_cut_short}
    come_back(test, nodes.ports, {name: its | allowed for name, its in listed["client"].items()})
    check_connectors(test, nodes, {name: its | allowed for name, its in listed["connector"].items()})
    check_dead_letters(test, nodes, [])


def check_connectors(test: unittest.TestCase, nodes: GoldenNodes, connectors: dict[str, Table]) -> None:
    """The target is up only during this check, so the backlogs outlast whatever a test does before."""
    with RawClient(nodes.ports[0]) as publisher:
        publisher.connect("publisher")
        for topic in {its["hears"] for its in connectors.values()}:
            test.assertEqual(publisher.publish(topic, LAST, qos=2), 0)
    nodes.hook.requests.clear()
    with nodes.hook:
        for name, its in connectors.items():
            if "paused" in its:
                resume(test, nodes, name, its["paused"])
        for name, its in connectors.items():
            check_backlog(test, nodes, name, its)


def resume(test: unittest.TestCase, nodes: GoldenNodes, name: str, definition: Table) -> None:
    """The stored URL is used only in a network of the test's own. Elsewhere `connectors.hosts` forbids it."""
    shown = nodes.wait(lambda: ask(nodes, "connectors", "show", name)["definition"], f"the definition of {name}")
    test.assertEqual({key: shown.get(key) for key in definition}, definition)
    if nodes.target not in definition["url"]:
        ask(nodes, "connectors", "set", name, json.dumps(definition | {"url": f"http://{nodes.target}/{name}"}))
    nodes.wait(lambda: ask(nodes, "connectors", "show", name)["state"] == "paused", f"{name} to be paused")
    ask(nodes, "connectors", "resume", name)


def check_backlog(test: unittest.TestCase, nodes: GoldenNodes, name: str, its: Table) -> None:
    """A new owner may repeat a message, but only under the same id. The `copies` of a letter have ids of their own."""
    def arrived() -> dict[str, bytes]:
        return {one["id"]: one["payload"].encode()
                for request in nodes.hook.requests if request.path == f"/{name}" for one in request.messages}

    nodes.wait(lambda: LAST in arrived().values(), f"the last message of {name}")
    got = list(arrived().values())
    if its.get("copies"):
        got = [*dict.fromkeys(got[:-1]), got[-1]]
    test.assertEqual(got, [*(expected(one, None)["payload"] for one in its.get("gets", ())), LAST], name)
    balance = {"waiting": 0, "missing": 0} | its.get("balance", {})
    nodes.wait(lambda: balance.items() <= ask(nodes, "connectors", "show", name).items(), f"{name} to show {balance}")
    if its.get("held"):
        test.assertEqual(next(iter(arrived())), (nodes.folder / HELD_ID).read_text(encoding="ascii"))
