"""Stores of earlier versions (tests/data/golden) open, and none of their content is missing.

Every client in the list beside a store reconnects and gets its listed messages, each exactly once.
Then the broker restarts, and none of these messages comes again.
"""

import tempfile
import tomllib
import unittest

import golden_store
import mqtt_packets as mqtt
from broker import TOP, BrokerTest, wait_until
from broker_cluster import BrokerCluster
from golden_store import DIRECTORY, FLAGS, KEPT, SMALL
from members import lose_disk
from raw_client import RawClient

GOLDEN = TOP / "tests" / "data" / "golden"
LISTS = [tomllib.loads(path.read_text(encoding="utf-8")) for path in sorted(GOLDEN.glob("*.toml"))]
STORES = {name: one["client"] for one in LISTS for name in one["stores"]}
LAST = b"still there"


def expected(message, identifier):
    """Returns a listed message in the form of `seen`. Anything not listed must be absent."""
    wanted = {"dup": False, "retain": False} | message
    wanted["payload"] = message["payload"].encode() * wanted.pop("times", 1)
    wanted["properties"] = dict(wanted.get("properties", {}))
    if identifier is not None:
        wanted["properties"]["subscription_identifier"] = identifier
    return wanted


def seen(message):
    names = ("topic", "qos", "payload", "dup", "retain")
    properties = dict(message.properties)
    if "user_property" in properties:
        properties["user_property"] = [list(pair) for pair in properties["user_property"]]
    return {name: getattr(message, name) for name in names} | {"properties": properties}


def by_topic(messages):
    """Sorts messages by topic, because the order between topics is free."""
    return sorted(messages, key=lambda message: message["topic"])


def without_repeats(messages):
    """Keeps each payload once and clears DUP, which does not matter then."""
    return list({one["payload"]: one | {"dup": False} for one in messages}.values())


class ComesBack:
    """A client of the list."""

    def __init__(self, test, port, name, its):
        self._test, self._its = test, its
        self.name = name
        version = its.get("version", mqtt.V5)
        self._client = RawClient(port, version=version)
        test.addCleanup(self._client.socket.close)
        is_new = its.get("new", False)
        settings = KEPT if version == mqtt.V5 and not is_new else {"clean": is_new}
        present = self._client.connect(name, **settings).session_present
        test.assertEqual(present, not is_new, name)

    def goes_on(self):
        if "subscribes" in self._its:
            self._client.subscribe(self._its["subscribes"], qos=2)
        got = self._take()
        if self._its.get("some_again"):
            got = without_repeats(got)
        identifier = self._its.get("identifier")
        wanted = [expected(one, identifier) for one in self._its.get("gets", ())]
        self._test.assertEqual(by_topic(got), by_topic(wanted), self.name)
        for one in self._its.get("repeats", ()):
            self._repeat(one)

    def _take(self):
        """Receives as many messages as the list demands, and acknowledges each completely."""
        got, payloads = [], set()
        releases = self._its.get("releases", 0)
        while len(payloads) < len(self._its.get("gets", ())) or releases > 0:
            packet = self._client.receive()
            if packet.kind == mqtt.PUBREL:
                self._client.acknowledge(mqtt.PUBCOMP, packet.packet_id)
                releases -= 1
                continue
            self._test.assertEqual(packet.kind, mqtt.PUBLISH, packet)
            got.append(seen(packet))
            payloads.add((packet.topic, packet.payload))
            if packet.qos:
                answer = mqtt.PUBACK if packet.qos == 1 else mqtt.PUBREC
                self._client.acknowledge(answer, packet.packet_id)
                releases += packet.qos == 2
        return got

    def _repeat(self, one):
        number = one["packet_id"]
        self._client.send_publish(
            one["topic"], one["payload"].encode(), qos=2, dup=True, number=number
        )
        for answer, next_step in ((mqtt.PUBREC, mqtt.PUBREL), (mqtt.PUBCOMP, None)):
            packet = self._client.expect(answer)
            self._test.assertEqual((packet.packet_id, packet.reason), (number, 0), self.name)
            if next_step:
                self._client.acknowledge(next_step, number)

    def hears_only(self, payload):
        """Expects `payload` and nothing else. A surplus message would arrive before it."""
        if "hears" in self._its:
            message = self._client.receive_message()
            self._test.assertEqual((message.topic, message.payload), (self._its["hears"], payload))
            identifier = message.properties.get("subscription_identifier")
            self._test.assertEqual(identifier, self._its.get("identifier"), self.name)
        self._client.expect_silence()

    def leaves(self):
        self._client.disconnect()


class GoldenStore(BrokerTest):
    def open_alone(self, prepare):
        broker = self.make_broker(config=SMALL, flags=FLAGS)
        prepare(broker.folder / DIRECTORY)
        self.ports = [broker.start().port]
        return broker.folder / DIRECTORY, broker.stop

    def open_cluster(self, prepare):
        cluster = BrokerCluster(SMALL, prepare=prepare).start()
        self.addCleanup(lambda: self.assertEqual(cluster.stop(), []))
        self.ports = cluster.ports["tcp"]
        return cluster.folder, cluster.end

    def come_back(self, clients):
        """Reconnects the clients one after the other, each at the next node."""
        back = []
        for name, its in clients.items():
            back.append(ComesBack(self, self.ports[len(back) % len(self.ports)], name, its))
            back[-1].goes_on()
        with RawClient(self.ports[0]) as publisher:
            publisher.connect("publisher")
            for topic in sorted({its["hears"] for its in clients.values() if "hears" in its}):
                self.assertEqual(publisher.publish(topic, LAST, qos=1), 0)
        for one in back:
            one.hears_only(LAST)
            one.leaves()

    def check(self, clients, opener, archive):
        folder, stop = opener(lambda folder: golden_store.unpack(archive, folder))
        self.come_back(clients)
        stop()
        with tempfile.NamedTemporaryFile(suffix=archive.name) as again:
            golden_store.pack(folder, again.name)
            opener(lambda folder: golden_store.unpack(again.name, folder))
        nothing_left = {
            name: {key: its[key] for key in ("version", "hears", "identifier") if key in its}
            for name, its in clients.items()
            if not its.get("new")
        }
        self.come_back(nothing_left)

    def check_all(self, opener, names):
        self.assertTrue(names)
        for name in names:
            with self.subTest(name):
                self.check(STORES[name], opener, GOLDEN / name)

    def test_every_store_of_a_node_alone(self):
        self.check_all(self.open_alone, [name for name in STORES if "cluster" not in name])

    def test_every_store_of_a_cluster(self):
        self.check_all(self.open_cluster, [name for name in STORES if "cluster" in name])

    def test_every_store_of_a_cluster_fills_an_empty_node(self):
        for name in (name for name in STORES if "cluster" in name):
            with self.subTest(name):
                cluster = BrokerCluster(SMALL, lambda folder: golden_store.unpack(GOLDEN / name, folder))
                cluster.start()
                self.addCleanup(lambda its=cluster: self.assertEqual(its.stop(), []))
                for node in cluster.nodes:
                    lose_disk(node)
                    node.start()
                    wait_until(node.is_ready, f"node {node.number} to be filled")
                self.ports = cluster.ports["tcp"]
                self.come_back(STORES[name])

    def test_every_store_has_a_list(self):
        self.assertEqual(set(STORES), {path.name for path in GOLDEN.glob("*.tar.xz")})


if __name__ == "__main__":
    unittest.main()
