"""Leaves the backlogs of two connectors and some dead letters in a golden store."""

from connectors.targets.webhook import HANG, Request
from golden_nodes import GoldenNodes
from golden_steering import KEPT
from kit.raw_client import RawClient

HELD_ID = "held-id"  # This file lies beside the stores, and has the id of the message that got no answer.
LARGE = 40_000  # A payload of this size is stored by reference.
CONNECTORS = """
[connectors]
hosts = ["$target"]

[[connector]]
name = "erp"
kind = "webhook"
url = "http://$target/erp"
out = ["orders/#"]
pause_seconds_max = 1

[[queue]]
client_id = "careful"
dead_letters = true
"""


def answer_to(request: Request) -> int | str:
    return {"delivered": 200, "rejected": 422}.get(request.messages[0]["payload"], HANG)


def store_backlogs(nodes: GoldenNodes) -> None:
    """The connector of the file waits for an answer. The stored one is paused, because it names a fixed port."""
    nodes.hook.answer = answer_to
    nodes.hook.start()
    nodes.ctl("connectors", "set", "audit", "kind=webhook", f"url=http://{nodes.target}/audit", "out=orders/+",
              "batch_messages_max=10", "pause_seconds_max=1")
    nodes.wait(lambda: [one["is_subscribed"] for one in nodes.ctl("connectors", "list")["items"]] == [True] * 2,
               "the subscriptions of the connectors")
    nodes.ctl("connectors", "pause", "audit")
    nodes.wait(lambda: nodes.ctl("connectors", "show", "audit")["state"] == "paused", "the pause")
    with RawClient(nodes.ports[0]) as publisher:
        publisher.connect("publisher")
        for payload in (b"delivered", b"rejected", b"held", b"o" * LARGE, b"waits"):
            publisher.publish("orders/new", payload, qos=2)
    nodes.wait(lambda: nodes.ctl("connectors", "show", "erp")["waiting"] == 3
               and nodes.hook.requests and answer_to(nodes.hook.requests[-1]) == HANG, "a request without an answer")
    (nodes.folder / HELD_ID).write_text(nodes.hook.requests[-1].messages[0]["id"], encoding="ascii")


def store_dead_letters(nodes: GoldenNodes) -> None:
    """Adds two letters of a client to the one that the webhook has rejected."""
    with RawClient(nodes.ports[-1]) as client:
        client.connect("careful", **KEPT)
        client.subscribe("letters", qos=2)
        client.disconnect()
    with RawClient(nodes.ports[0]) as publisher:
        publisher.connect("publisher")
        publisher.publish("letters", b"short", qos=2, properties={"content_type": "text/plain"})
        publisher.publish("letters", b"l" * LARGE, qos=2)
    nodes.ctl("queues", "clear", "careful")
    nodes.wait(lambda: len(nodes.ctl("dead", "list")["items"]) == 3, "the dead letters")
