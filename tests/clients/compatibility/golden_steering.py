"""What operators and HTTP clients leave in a golden store: users, rules, bans, purges and queues.

tests/data/golden/2cb411c.toml lists what has to be found afterwards.
"""

from golden_nodes import GoldenNodes
from kit.http_door import DoorClient, login
from kit.raw_client import RawClient

FOR_EVER = 0xFFFFFFFF  # The content of a store must not depend on when the store is opened.
KEPT = {"clean": False, "properties": {"session_expiry_interval": FOR_EVER}}
ACK = "ack"  # This file lies beside the stores, and has what the reader of a queue keeps in mind.
NOT_TEXT = b"\xff\x00\xfe"


def store_access(nodes: GoldenNodes) -> None:
    """Stores users, rules and bans, and takes one of each back."""
    for user in ("ann", "eve", "mallory", "temp"):
        nodes.ctl("users", "set", user, "--stdin", input_text=f"{user}-secret\n")
    nodes.ctl("users", "remove", "eve")
    nodes.ctl("users", "reset", "temp")
    nodes.ctl("rules", "set", "20-alarms", "deny authenticated publish alarms/#")
    nodes.ctl("rules", "set", "30-taken-back", "deny everyone publish open")
    nodes.ctl("rules", "remove", "30-taken-back")
    nodes.ctl("bans", "add", "user", "mallory", "--seconds", str(FOR_EVER))
    nodes.ctl("bans", "add", "address", "192.0.2.7")
    nodes.ctl("bans", "add", "client", "forgiven")
    nodes.ctl("bans", "remove", "client", "forgiven")


def store_sessions(nodes: GoldenNodes) -> None:
    """Leaves the session of a stored user, and two that an operator has purged."""
    for client_id, user in (("meter", {"user_name": "ann", "password": b"ann-secret"}), ("cleared", {}), ("ended", {})):
        with RawClient(nodes.ports[-1]) as client:
            client.connect(client_id, **KEPT, **user)
            client.subscribe("readings", qos=1)
            client.disconnect()
    with RawClient(nodes.ports[0]) as publisher:
        publisher.connect("publisher")
        publisher.publish("readings", b"41", qos=1)
        nodes.wait(lambda: nodes.ctl("clients", "show", "cleared")["session"]["queue"]["messages"], "a reading")
        nodes.ctl("queues", "clear", "cleared")
        nodes.ctl("sessions", "end", "ended")
        publisher.publish("readings", b"42", qos=1, properties={"message_expiry_interval": FOR_EVER})


def store_queues(nodes: GoldenNodes) -> None:
    """Leaves two queues of one name. The reader of one has settled a batch and holds the next."""
    with DoorClient(nodes.door_ports[0]) as door, DoorClient(nodes.door_ports[-1], login("ann", "ann-secret")) as ann:
        ann.fetch("archive", "home/door", sessionExpiry=FOR_EVER)
        ack = door.fetch("archive", "home/#", sessionExpiry=FOR_EVER)["ack"]
        door.publish("home/door", b"settled", b"held", b"waits", NOT_TEXT)
        for _ in range(2):
            ack = door.fetch("archive", "home/#", sessionExpiry=FOR_EVER, max=1, wait=10, ack=ack)["ack"]
    (nodes.folder / ACK).write_text(ack, encoding="ascii")


def store_more_access(nodes: GoldenNodes) -> None:
    """Stores a user, a rule and a ban. Just before a kill, they may be in the log alone."""
    nodes.ctl("users", "set", "bob", "--stdin", "--scram", input_text="bob-secret\n")
    nodes.ctl("rules", "set", "10-drill", "allow user ann publish alarms/drill")
    nodes.ctl("bans", "add", "client", "pest", "--reason", "it floods")
