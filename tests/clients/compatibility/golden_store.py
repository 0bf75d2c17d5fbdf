"""Makes golden stores: what a version of the broker leaves on disk, for all later ones to open.

  own_network.py ./dev python golden_store.py tests/data/golden/0123abc-KIND.tar.xz

  alone, cluster, five, six    so many nodes; a cluster has three, and six are spread
  replaced-cluster             a node was replaced before
  backup, six-backup           a backup of three or six running nodes

GODWIT_BIN names the program, and the name of the archive says what is made. The clients are in the middle
of everything when the broker is killed, on all nodes at once. What each of them must get when it comes
back is in a list beside the stores, 0123abc.toml, which no program generates. A store that exists is never
made anew: a later version gets stores of its own, and a new list if its clients differ.
"""

import io
import pathlib
import shutil
import sys
import tarfile
import tempfile
import time
from collections.abc import Callable

import own_network
from golden_connectors import CONNECTORS, HELD_ID, store_backlogs, store_dead_letters
from golden_identity import AUTHENTICATOR, SECRET, SECRET_FILE, sensor_with_a_will, store_identities
from golden_nodes import TEMPLATE, GoldenNodes
from golden_outboxes import send_parcels, slow_disks, store_receivers, unfinished_in
from golden_steering import ACK, FOR_EVER, KEPT, store_access, store_more_access, store_queues, store_sessions
from kit import mqtt_packets as mqtt
from kit.broker import run
from kit.members import GROUPS, lose_disk, votes_of
from kit.raw_client import RawClient
from kit.spread import wait_until_settled

NODE_COUNTS = {"alone": 1, "cluster": 3, "replaced-cluster": 3, "five": 5, "six": 6, "backup": 3, "six-backup": 6}
BACKUP = "godwit.backup"
# The nodes of a backup have these files, and so the backup has them too.
ACCESS_FILES = {
    "passwords": "carol:SCRAM-SHA-256$4096:bTM8y76p9kzcFijrLRYv/A==$HSnkbDOrejT+t4p+JAo6olg4cyzQP6rf+Bc6hnN3R5Q="
                 ":lT55av9GQ2HnnJi3jJwym2CXkU5WPBWQBU1xmNyBNJ0=\n",
    "rules": "allow everyone any #\n",
}

STATE_IS_WRITTEN_SECONDS = 5.5  # Longer than a shard waits to write its state.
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
            is_of_this_run = path.parent == folder and (path.suffix == ".log" or path.name == "godwit.toml")
            if is_of_this_run or path.is_socket() or path.name.startswith(("LOG", "LOCK")):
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
    if len(nodes.nodes) == 6:
        wait_until_settled(nodes.nodes)
    store_access(nodes)
    store_identities(nodes)
    store_receivers(nodes)
    nodes.stop()
    nodes.start()
    if kind == "replaced-cluster":
        lose_disk(nodes.nodes[-1])
        nodes.nodes[-1].start()
        nodes.wait_until_whole()
    if kind == "five":
        nodes.wait(lambda: votes_of(*nodes.nodes) == [3 * GROUPS // 5] * 5, "the nodes to share the votes")


def leave_unfinished(nodes: GoldenNodes, pause: Callable[[], None] = lambda: None) -> Clients:
    """Stores the rest of 2cb411c.toml after `store_access`. Some of the returned clients are still connected."""
    store_sessions(nodes)
    store_queues(nodes)
    clients = Clients(nodes.ports)
    fill(nodes, clients, pause)
    store_more_access(nodes)
    return clients


def back_up(file: pathlib.Path, *flags: str | pathlib.Path) -> None:
    done = run("backup", str(file), *map(str, flags))
    if done.returncode != 0:
        raise AssertionError(done.stderr)


def back_up_stopped(folder: pathlib.Path) -> None:
    """Makes one backup of all stores in the folder, beside them."""
    first, *others = sorted(folder.glob("node-?"))
    back_up(folder / BACKUP, "--stopped", "--accept-loss", "--directory", first, *(f"--with={one}" for one in others))


def copy_files_beside(source: pathlib.Path, folder: pathlib.Path) -> None:
    """Copies what neither a store nor a backup has: the configuration, and what clients keep in mind."""
    for name in (ACK, HELD_ID, SECRET_FILE, TEMPLATE):
        if (source / name).exists():
            shutil.copy(source / name, folder)


def work_until_killed(nodes: GoldenNodes, backup: pathlib.Path | None) -> None:
    store_backlogs(nodes)
    store_dead_letters(nodes)
    # Changes after the pause may be only in the log; earlier changes are in the state as well.
    clients = leave_unfinished(nodes, lambda: time.sleep(STATE_IS_WRITTEN_SECONDS))
    clients.all.append(sensor_with_a_will(nodes.ports[-1], "valve", 0))
    sensor_with_a_will(nodes.ports[0], "fan", WILL_SECONDS).cut()
    sender = clients.kept("courier")
    with slow_disks(nodes) as stop_disks:
        send_parcels(sender)
        stop_disks()
        if backup:
            back_up(backup, "--directory", nodes.nodes[-1].folder)
    for client in clients.all:
        client.socket.close()


def make(kind: str, archive: pathlib.Path, work: pathlib.Path) -> None:
    is_backup = kind.endswith("backup")
    stores, copy = work / "nodes", work / "copy"
    stores.mkdir()
    copy.mkdir()
    for name, text in ACCESS_FILES.items():
        (work / name).write_text(text, encoding="ascii")
    (stores / TEMPLATE).write_text(AUTHENTICATOR + CONNECTORS, encoding="ascii")
    (stores / SECRET_FILE).write_text(SECRET, encoding="ascii")
    nodes = GoldenNodes(stores, NODE_COUNTS[kind], access_settings(work) if is_backup else {})
    try:
        prepare(kind, nodes)
        work_until_killed(nodes, copy / BACKUP if is_backup else None)
    finally:
        nodes.kill()
    if is_backup:
        copy_files_beside(stores, copy)
    else:
        shutil.copytree(stores, copy, ignore=shutil.ignore_patterns("control"), dirs_exist_ok=True)
        back_up_stopped(copy)
    found = unfinished_in(copy / BACKUP)
    print(found)
    if not all(found.values()):
        sys.exit("Some of the work has finished too early. Try again.")
    pack(copy if is_backup else stores, archive)


def main() -> None:
    archive = pathlib.Path(sys.argv[1] if len(sys.argv) == 2 else "")
    kind = archive.name.removesuffix(".tar.xz").partition("-")[2]
    if kind not in NODE_COUNTS or archive.exists() or not own_network.is_entered():
        sys.exit(f"{__doc__}\nName such an archive that does not exist, and run this through own_network.py.")
    with tempfile.TemporaryDirectory(prefix="godwit-golden-") as work:
        make(kind, archive, pathlib.Path(work))
    print(f"{archive}: {archive.stat().st_size} bytes")


if __name__ == "__main__":
    main()
