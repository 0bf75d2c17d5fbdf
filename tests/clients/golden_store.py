#!/usr/bin/env python3
"""Makes golden stores: what this version of the broker leaves on disk, for all later ones to open.

  golden_store.py alone tests/data/golden/0123abc-alone.tar.xz
  golden_store.py cluster tests/data/golden/0123abc-cluster.tar.xz
  golden_store.py replaced tests/data/golden/0123abc-cluster-replaced.tar.xz    # a node was replaced before

Its clients are in the middle of everything when the broker is killed, on all nodes at once. What
each of them must get when it comes back is in a list beside the stores, 0123abc.toml, which is
written by hand. test_golden_store.py opens a copy of each store. One that exists is never made anew: a later
version gets stores of its own, and a new list if its clients differ.
"""

import io
import pathlib
import sys
import tarfile
import time

import mqtt_packets as mqtt
from broker import Broker, wait_until
from broker_cluster import BrokerCluster
from members import lose_disk
from raw_client import RawClient

# The content of a store must not depend on when the store is opened.
FOR_EVER = 0xFFFFFFFF
KEPT = {"clean": False, "properties": {"session_expiry_interval": FOR_EVER}}
DIRECTORY = "godwit-data"
SMALL = "[storage]\nballast_bytes = 0\nshards = 4\n"
FLAGS = ["--allow-anonymous", "--directory", DIRECTORY]
BESIDE_STORES = (".log", ".toml")  # Files beside the nodes' stores in a cluster's folder.

STATE_IS_WRITTEN_SECONDS = 1.5  # Longer than a shard waits to write its state.
WILL_SECONDS = 10  # Longer than the rest of `fill`, so that the will is due after the kill.
PROPERTIES = {"content_type": "text/plain", "user_property": ("from", "a shop")}
LONG = 40_000  # A subscriber reads two retained messages of this size at once.


class Clients:
    """The clients of a single node, or of three nodes that take connections in turn."""

    def __init__(self, ports):
        self._ports = ports
        self.all = []

    def new(self, client_id, version=mqtt.V5, **settings):
        client = RawClient(self._ports[len(self.all) % len(self._ports)], version=version)
        self.all.append(client)
        client.connect(client_id, **settings)
        return client

    def kept(self, client_id, **settings):
        properties = KEPT["properties"] | settings.pop("properties", {})
        return self.new(client_id, clean=False, properties=properties, **settings)


def will(topic, delay_seconds):
    return mqtt.Will(topic, b"gone", qos=1, properties={"will_delay_interval": delay_seconds})


def fill(clients):
    """Every client leaves something unfinished."""
    publisher = clients.new("publisher")
    for qos in range(3):
        publisher.publish(f"kept/{qos}", b"qos %d" % qos, qos=qos, retain=True)
    for number in range(1, 6):
        publisher.publish(f"long/{number}", b"%d" % number * LONG, qos=1, retain=True)
    away = clients.kept("away")
    away.subscribe("news", "wills/#", qos=2, properties={"subscription_identifier": 7})
    clients.new("old", version=mqtt.V311, clean=False).subscribe("news", qos=1)
    busy = clients.kept("busy", properties={"receive_maximum": 3})
    busy.subscribe("work", qos=2)
    # One lamp has a job in flight. Jobs that arrive while both are away wait for the group.
    first = clients.kept("lamp-1")
    first.subscribe("$share/lamps/jobs", qos=1)
    publisher.publish("jobs", b"in flight", qos=1)
    first.expect(mqtt.PUBLISH)
    clients.kept("lamp-2").subscribe("$share/lamps/jobs", qos=1)
    clients.kept("late", will=will("wills/late", WILL_SECONDS))
    clients.kept("hopeful", will=will("wills/hopeful", FOR_EVER))
    for client in clients.all:
        if client not in (publisher, busy):
            client.cut()
    # Later changes are only in the log; earlier changes are in the state as well.
    time.sleep(STATE_IS_WRITTEN_SECONDS)

    publisher.publish("news", b"a", qos=1, properties=PROPERTIES)
    publisher.publish("news", b"b", qos=2)
    publisher.publish("news", b"c" * 2000, qos=1)
    for payload in (b"waits 1", b"waits 2"):
        publisher.publish("jobs", payload, qos=1)
    for qos, payload in [(1, b"not acknowledged"), (2, b"not received"), (2, b"not completed")]:
        publisher.publish("work", payload, qos=qos)
    messages = [busy.expect(mqtt.PUBLISH) for _ in range(3)]
    busy.acknowledge(mqtt.PUBREC, messages[2].packet_id)
    busy.expect(mqtt.PUBREL)
    publisher.publish("work", b"not sent", qos=1)
    shop = clients.kept("shop")
    shop.send_publish("news", b"a chair", qos=2, number=5)
    shop.expect(mqtt.PUBREC)
    clients.kept("mourned", will=will("wills/mourned", FOR_EVER))
    curious = clients.kept("curious", properties={"receive_maximum": 2})
    curious.subscribe("long/#", qos=1)
    for _ in range(2):
        curious.expect(mqtt.PUBLISH)


def pack(directory, archive):
    """Archives the stores without owner data and without files that are made anew at a start."""
    tops = [path for path in directory.iterdir() if path.suffix not in BESIDE_STORES]
    paths = [path for top in tops for path in (top, *top.rglob("*"))]
    with tarfile.open(archive, "w:xz", format=tarfile.USTAR_FORMAT) as tar:
        for path in sorted(paths):
            if path.name.startswith(("LOG", "LOCK")):
                continue
            entry = tarfile.TarInfo(str(path.relative_to(directory)))
            if path.is_dir():
                entry.type, entry.mode = tarfile.DIRTYPE, 0o700
                tar.addfile(entry)
            else:
                data = path.read_bytes()
                entry.size, entry.mode = len(data), 0o600
                tar.addfile(entry, io.BytesIO(data))


def unpack(archive, directory):
    with tarfile.open(archive) as tar:
        tar.extractall(directory)


def make_alone(archive):
    broker = Broker(config=SMALL, flags=FLAGS)
    try:
        clients = Clients([broker.start().port])
        fill(clients)
        broker.process.kill()
        broker.join()
        pack(broker.folder / DIRECTORY, archive)
    finally:
        broker.remove()


def make_cluster(archive, is_replaced=False):
    cluster = BrokerCluster(SMALL).start()
    try:
        if is_replaced:
            last = cluster.nodes[-1]
            lose_disk(last)
            last.start()
            wait_until(last.is_ready, "the last node to be filled")
        clients = Clients(cluster.ports["tcp"])
        fill(clients)
        for node in cluster.nodes:
            node.process.kill()
        for node in cluster.nodes:
            node.wait()
        pack(cluster.folder, archive)
    finally:
        cluster.stop()


MAKERS = {"alone": make_alone, "cluster": make_cluster,
          "replaced": lambda archive: make_cluster(archive, is_replaced=True)}


def main():
    kind, archive = sys.argv[1:] if len(sys.argv) == 3 else (None, "")
    if kind not in MAKERS or pathlib.Path(archive).exists():
        sys.exit(f"{__doc__}\nName an archive that does not exist.")
    MAKERS[kind](archive)
    print(f"{archive}: {pathlib.Path(archive).stat().st_size} bytes")


if __name__ == "__main__":
    main()
