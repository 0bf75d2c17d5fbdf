"""Makes golden stores: what a version of the broker leaves on disk, for all later ones to open.

  golden_store.py tests/data/golden/0123abc-alone.tar.xz
  golden_store.py tests/data/golden/0123abc-cluster.tar.xz             # three nodes
  golden_store.py tests/data/golden/0123abc-replaced-cluster.tar.xz    # a node was replaced before
  golden_store.py tests/data/golden/0123abc-backup.tar.xz              # a backup of three nodes
  own_network.py ./dev python golden_store.py tests/data/golden/0123abc-five.tar.xz

GODWIT_BIN names the program, and the name of the archive says what is made. The clients are in the middle
of everything when the broker is killed, on all nodes at once. What each of them must get when it comes
back is in a list beside the stores, 0123abc.toml, which no program generates. A store that exists is never
made anew: a later version gets stores of its own, and a new list if its clients differ.
"""

import io
import pathlib
import sys
import tarfile
import tempfile
import time
from collections.abc import Callable

from golden_nodes import GoldenNodes
from golden_steering import ACK, FOR_EVER, KEPT, store_access, store_more_access, store_queues, store_sessions
from kit import mqtt_packets as mqtt
from kit.broker import run
from kit.members import GROUPS, lose_disk, votes_of
from kit.raw_client import RawClient

NODE_COUNTS = {"alone": 1, "cluster": 3, "replaced-cluster": 3, "five": 5, "backup": 3}
BACKUP = "godwit.backup"
# The nodes of a backup have these files, and so the backup has them too.
ACCESS_FILES = {
    "passwords": "carol:SCRAM-SHA-256$4096:bTM8y76p9kzcFijrLRYv/A==$HSnkbDOrejT+t4p+JAo6olg4cyzQP6rf+Bc6hnN3R5Q="
                 ":lT55av9GQ2HnnJi3jJwym2CXkU5WPBWQBU1xmNyBNJ0=\n",
    "rules": "allow everyone any #\n",
}

STATE_IS_WRITTEN_SECONDS = 1.5  # Longer than a shard waits to write its state.
WILL_SECONDS = 10  # Longer than the rest of `fill`, so that the will is due after the kill.
PROPERTIES = {"content_type": "text/plain", "user_property": ("from", "a shop")}
LONG = 40_000  # A subscriber reads two retained messages of this size at once.


class Clients:
    """The clients of a single node, or of several nodes that take connections in turn."""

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


def fill(nodes: GoldenNodes, clients: Clients, pause: Callable[[], None]) -> None:
    """Every client leaves something unfinished. `pause` is called half-way."""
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
    cut = {"away", "old", "lamp-1", "lamp-2", "late", "hopeful"}
    nodes.wait(lambda: cut <= {one["client_id"] for one in nodes.ctl("sessions", "list", "--state", "absent")["items"]},
               "the end of the connections that were cut")
    pause()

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


def pack(folder: pathlib.Path, archive: pathlib.Path) -> None:
    """Archives a folder without owner data, logs, and the files that are made anew at a start."""
    with tarfile.open(archive, "w:xz", format=tarfile.USTAR_FORMAT) as tar:
        for path in sorted(folder.rglob("*")):
            is_log_of_node = path.parent == folder and path.suffix == ".log"
            if is_log_of_node or path.is_socket() or path.name.startswith(("LOG", "LOCK")):
                continue
            entry = tarfile.TarInfo(str(path.relative_to(folder)))
            if path.is_dir():
                entry.type, entry.mode = tarfile.DIRTYPE, 0o700
                tar.addfile(entry)
            else:
                data = path.read_bytes()
                entry.size, entry.mode = len(data), 0o600
                tar.addfile(entry, io.BytesIO(data))


def unpack(archive: pathlib.Path, folder: pathlib.Path) -> None:
    """Puts the stores where GoldenNodes has them. Some archives are the directory of one node."""
    with tarfile.open(archive) as tar:
        tar.extractall(folder / "node-1" if "FORMAT" in tar.getnames() else folder)


def access_settings(folder: pathlib.Path) -> dict[str, pathlib.Path]:
    return {"access.password_file": folder / "passwords", "access.rules_file": folder / "rules"}


def prepare(kind: str, nodes: GoldenNodes) -> None:
    """Starts the nodes, and gives them a past. The restart moves rows into the tables of RocksDB."""
    nodes.start()
    store_access(nodes)
    nodes.stop()
    nodes.start()
    if kind == "replaced-cluster":
        lose_disk(nodes.nodes[-1])
        nodes.nodes[-1].start()
        nodes.wait_until_whole()
    if kind == "five":
        nodes.wait(lambda: votes_of(*nodes.nodes) == [3 * GROUPS // 5] * 5, "the nodes to share the votes")


def leave_unfinished(nodes: GoldenNodes, pause: Callable[[], None] = lambda: None) -> Clients:
    """Stores all that follows `store_access`. Some of the returned clients are still connected."""
    store_sessions(nodes)
    store_queues(nodes)
    clients = Clients(nodes.ports)
    fill(nodes, clients, pause)
    store_more_access(nodes)
    return clients


def back_up(nodes: GoldenNodes, folder: pathlib.Path) -> None:
    done = run("backup", str(folder / BACKUP), "--directory", str(nodes.nodes[-1].folder))
    if done.returncode != 0:
        raise AssertionError(done.stderr)
    (nodes.folder / ACK).rename(folder / ACK)


def make(kind: str, archive: pathlib.Path, work: pathlib.Path) -> None:
    for name, text in ACCESS_FILES.items():
        (work / name).write_text(text, encoding="ascii")
    nodes = GoldenNodes(work / "nodes", NODE_COUNTS[kind], access_settings(work) if kind == "backup" else {})
    kept = work / "backup" if kind == "backup" else nodes.folder
    try:
        prepare(kind, nodes)
        # Changes after the pause are only in the log; earlier changes are in the state as well.
        clients = leave_unfinished(nodes, lambda: time.sleep(STATE_IS_WRITTEN_SECONDS))
        if kind == "backup":
            kept.mkdir()
            back_up(nodes, kept)
    finally:
        nodes.kill()
    for client in clients.all:
        client.socket.close()
    pack(kept, archive)


def main() -> None:
    archive = pathlib.Path(sys.argv[1] if len(sys.argv) == 2 else "")
    kind = archive.name.removesuffix(".tar.xz").partition("-")[2]
    if kind not in NODE_COUNTS or archive.exists():
        sys.exit(f"{__doc__}\nName such an archive that does not exist.")
    with tempfile.TemporaryDirectory(prefix="godwit-golden-") as work:
        make(kind, archive, pathlib.Path(work))
    print(f"{archive}: {archive.stat().st_size} bytes")


if __name__ == "__main__":
    main()
