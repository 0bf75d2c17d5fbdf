"""Reads the lists of tests/data/golden, and holds running nodes to one of them."""

import pathlib
import tempfile
import tomllib
import unittest
from typing import Any

import golden_store
from golden_backlogs import Table, ask, check_connectors, check_dead_letters, check_retry
from golden_clients import LAST, LONG_SECONDS, come_back, credentials
from golden_nodes import GoldenNodes
from golden_steering import ACK
from kit import mqtt_packets as mqtt
from kit.broker import TOP
from kit.http_door import DoorClient, login, payloads_of
from kit.raw_client import RawClient
from kit.scram import Scram

GOLDEN = TOP / "tests" / "data" / "golden"
NO_SUBSCRIBERS = 0x10


def read_list(path: pathlib.Path) -> Table:
    listed = tomllib.loads(path.read_text(encoding="utf-8"))
    if "clients_of" in listed:
        earlier = read_list(GOLDEN / listed["clients_of"])
        listed["client"] = earlier["client"] | listed["client"]
        for kind in ("login", "queue"):
            listed[kind] = earlier.get(kind, []) + listed.get(kind, [])
    return listed


LISTS = {name: one for one in map(read_list, sorted(GOLDEN.glob("*.toml"))) for name in one["stores"]}


def kind_of(name: str) -> str:
    """Returns the last word of an archive's name. Any other store is that of a node alone."""
    word = name.removesuffix(".tar.xz").rpartition("-")[2]
    return word if word in golden_store.NODE_COUNTS else "alone"


def without(table: Table, *keys: str) -> Table:
    return {key: value for key, value in table.items() if key not in keys}


def after_a_visit(listed: Table) -> Table:
    """Returns the list of a store whose clients have come back: they are subscribed, and only dead letters wait."""
    clients = {name: {key: its[key] for key in ("version", "user", "token", "hears", "identifier") if key in its}
               for name, its in listed["client"].items() if not its.get("new")}
    return without(listed, "grant") | {
        "client": clients,
        "queue": [without(one, "gets", "held") for one in listed.get("queue", ())],
        "connector": {name: {"hears": its["hears"]} for name, its in listed.get("connector", {}).items()},
    }


class GoldenTest(unittest.TestCase):
    """Base of tests that open golden stores."""

    def names_of(self, kind: str) -> list[str]:
        names = [name for name in LISTS if kind_of(name) == kind]
        self.assertTrue(names)
        return names

    def new_folder(self) -> pathlib.Path:
        return pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="godwit-golden-")))

    def unpacked(self, name: str) -> pathlib.Path:
        folder = self.new_folder()
        golden_store.unpack(GOLDEN / name, folder)
        return folder

    def start(self, folder: pathlib.Path, count: int, settings: Table | None = None) -> GoldenNodes:
        nodes = GoldenNodes(folder, count, settings)
        self.addCleanup(nodes.kill)
        nodes.start()
        return nodes

    def check(self, nodes: GoldenNodes, listed: Table) -> None:
        """Takes what waits for the clients, which is gone afterwards."""
        for client_id, its in listed.get("grant", {}).items():
            self.check_grant(nodes, client_id, its)
        come_back(self, nodes.ports, listed["client"])
        for kind, items in listed.get("stored", {}).items():
            self.check_stored(nodes, kind, items)
        for number, one in enumerate(listed.get("login", ())):
            self.check_login(nodes.ports[number % len(nodes.ports)], {"client_id": f"visitor-{number}"} | one)
        self.check_queues(nodes, listed.get("queue", ()))
        if "dead" in listed:
            check_dead_letters(self, nodes, listed["dead"]["letters"])
        if listed.get("connector"):
            check_connectors(self, nodes, listed["connector"])

    def check_with_a_restart(self, nodes: GoldenNodes, listed: Table) -> None:
        self.check(nodes, listed)
        nodes.stop()
        nodes.start()
        self.check(nodes, after_a_visit(listed))
        if "dead" in listed:
            check_retry(self, nodes, listed["dead"])
        nodes.stop()

    def check_grant(self, nodes: GoldenNodes, client_id: str, its: Table) -> None:
        """The client is still away, so its stored grant decides which of the offered topics enter its queue."""
        with RawClient(nodes.ports[0]) as publisher:
            publisher.connect("publisher")
            for topic in its["offered"]:
                publisher.publish(topic, b"offered", qos=2)
        shown = ask(nodes, "clients", "show", client_id)["login"]
        self.assertEqual({key: shown[key] for key in its["login"]}, its["login"])

    def check_stored(self, nodes: GoldenNodes, kind: str, wanted: list[Table]) -> None:
        shown = [item | {"ends": (item.get("expires_in_seconds") or 0) > LONG_SECONDS}
                 for item in nodes.ctl(kind, "list")["items"] if item.get("source") not in ("file", "default")]
        self.assertEqual([{key: item[key] for key in wanted[0]} for item in shown], wanted)

    def check_login(self, port: int, its: Table) -> None:
        with RawClient(port) as client:
            client_id = its["client_id"]
            answer = (self.connect_by_scram(client, client_id, **credentials(its)) if its.get("scram")
                      else client.connect(client_id, **credentials(its)))
            self.assertEqual(answer.reason, its.get("reason", 0), its)
            for topic, reason in its.get("publishes", {}).items():
                self.assertEqual(client.publish(topic, qos=1) & ~NO_SUBSCRIBERS, reason, (its, topic))

    @staticmethod
    def connect_by_scram(client: RawClient, client_id: str, user_name: str, password: bytes) -> Any:
        scram = Scram(user_name, password.decode())
        method = {"authentication_method": "SCRAM-SHA-256"}
        client.send(mqtt.Connect(client_id=client_id, version=mqtt.V5,
                                 properties=method | {"authentication_data": scram.first()}).encode())
        proof = scram.last(client.expect(mqtt.AUTH).properties["authentication_data"])
        client.send(mqtt.packet(mqtt.AUTH, 0, b"\x18" + mqtt.properties(method | {"authentication_data": proof})))
        return client.expect(mqtt.CONNACK)

    def check_queues(self, nodes: GoldenNodes, queues: list[Table]) -> None:
        """A last message is published before any queue is read, so only stored filters can bring it."""
        port = nodes.door_ports[-1]
        for topic in {its["hears"] for its in queues}:
            with DoorClient(port) as door:
                door.publish(topic, LAST)
        for its in queues:
            wanted = [one.encode() if isinstance(one, str) else bytes.fromhex(one["hex"]) for one in its.get("gets", ())]
            ack = (nodes.folder / ACK).read_text(encoding="ascii") if its.get("held") else ""
            with DoorClient(port, login(its["user"], f"{its['user']}-secret") if "user" in its else None) as door:
                self.assertEqual(self.read_queue(door, its["name"], ack), [*wanted, LAST], its)

    def read_queue(self, door: DoorClient, name: str, ack: str) -> list[bytes]:
        """Settles `ack`, and then takes the messages up to the last one."""
        got: list[bytes] = []
        while True:
            is_done = LAST in got
            batch = door.fetch(name, "unused", ack=ack, max=0 if is_done else 100, wait=0 if is_done else 20)
            self.assertEqual((batch["created"], batch["acknowledged"]), (False, bool(ack)), got)
            if is_done:
                return got
            self.assertTrue(batch["messages"], f"queue {name} ends after {got}")
            got, ack = got + payloads_of(batch), batch["ack"]
