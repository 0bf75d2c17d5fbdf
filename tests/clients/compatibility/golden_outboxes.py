"""Catches messages on their way between shards, for a golden store. It needs strace.

A PUBREC follows the write that puts a message into an outbox. A later write gives the message to its
destination, and a third one takes it out of the outbox (P-3). Slow disks leave time for a kill in between.
"""

import contextlib
import io
import pathlib
import signal
import struct
import subprocess
import time
from collections.abc import Callable, Iterator

from golden_nodes import GoldenNodes
from golden_steering import KEPT
from kit import mqtt_packets as mqtt
from kit.paused_thread import threads
from kit.raw_client import RawClient

WRITE_MILLISECONDS = 200
ROUNDS = 3
HEAVY = 300_000  # A payload of this size has two pieces.
RECEIVERS = ("depot-1", "depot-2")
CHUNK, BEGIN, ROWS = 3, 1, 2  # A kind of record in a backup, and two kinds of chunk.
RETAINED_TABLE = 4


def store_receivers(nodes: GoldenNodes) -> None:
    for name in RECEIVERS:
        with RawClient(nodes.ports[0]) as client:
            client.connect(name, **KEPT)
            client.subscribe("parcels/#", qos=2)
            client.disconnect()


@contextlib.contextmanager
def slow_disks(nodes: GoldenNodes) -> Iterator[Callable[[], None]]:
    """Delays each write of the nodes, and kills them at the end. Yields a function that stops all writing."""
    attached = [f"--attach={thread}" for node in nodes.nodes for thread in threads(node.process.pid, "commit")]
    with subprocess.Popen(["strace", "--output=/dev/null", "--trace=write",
                           f"--inject=write:delay_enter={WRITE_MILLISECONDS}ms", *attached], stderr=subprocess.PIPE) as strace:
        try:
            for _ in attached:
                if b"attached" not in (line := strace.stderr.readline()):
                    raise AssertionError(line)
            yield lambda: strace.send_signal(signal.SIGSTOP)
        finally:
            for node in nodes.nodes:
                node.process.kill()
            strace.kill()


def send_parcels(sender: RawClient) -> None:
    """Returns at the last PUBREC. By then each round has come a step less far than the one before."""
    for number in range(1, ROUNDS + 1):
        time.sleep(WRITE_MILLISECONDS / 1000)
        sender.send_publish("parcels/heavy", b"%d" % number * HEAVY, qos=2, number=10 + number)
        sender.send_publish("parcels/plain", b"plain %d" % number, qos=2, number=20 + number)
        sender.send_publish("parcels/kept", b"kept %d" % number, qos=2, retain=True, number=30 + number)
    for _ in range(3 * ROUNDS):
        sender.expect(mqtt.PUBREC)


def rows_of(backup: pathlib.Path) -> Iterator[tuple[int, bytes, bytes]]:
    """Yields shard, key and value of each row but the retained messages (docs/internals/backup.md)."""
    records, shard = io.BytesIO(backup.read_bytes()), -1
    records.readline()
    while head := records.read(5):
        size, kind = struct.unpack(">IB", head)
        body = records.read(size - 1)[:-4]
        if kind == CHUNK:
            shard += body[1] == BEGIN
            rows = io.BytesIO(body[14:-4] if body[1] == ROWS else b"")
            while table := rows.read(1):
                key, value = (rows.read(int.from_bytes(rows.read(4))) for _ in range(2))
                if table[0] != RETAINED_TABLE:
                    yield shard, key, value


def unfinished_in(backup: pathlib.Path) -> dict[str, int]:
    """Counts the rows that a golden store only has by good timing (broker/records/rows/keys.h)."""
    rows = list(rows_of(backup))
    leaving = [(int.from_bytes(key[2:10]), value) for _, key, value in rows if key.startswith(b"o\x01")]
    arrived = [any(shard == to and key.startswith(b"b") and payload in bodies for shard, key, bodies in rows)
               for payload in (b"plain %d" % number for number in range(1, ROUNDS + 1))
               for to, message in leaving if payload in message]
    return {
        "in an outbox alone": arrived.count(False),
        "in an outbox and at their destination": arrived.count(True),
        "large in an outbox": sum(b"parcels/heavy" in message for _, message in leaving),
        "retained in an outbox": sum(b"parcels/kept" in message for _, message in leaving),
        "wills with a grant": sum(key.startswith(b"v") and b"gone/oslo" in value for _, key, value in rows),
    }
