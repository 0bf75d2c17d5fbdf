"""Measures what a rebalance costs the clients that stay."""

import contextlib
import selectors
import socket
import struct
import subprocess
import time

from bench.harness import measure, storms
from bench.harness.broker import BrokerFailed
from bench.harness.cluster import Cluster

CLIENTS = 6000
QUIET_SECONDS = 20
LIMIT_SECONDS = 600
CONNACK, DISCONNECT = 0x20, 0xE0


def connect_packet(client_id: bytes) -> bytes:
    """Returns a CONNECT of MQTT 5.0 without keep alive, for a session that lasts an hour."""
    body = (b"\0\4MQTT\5\0\0\0\5\x11" + struct.pack(">IH", 3600, len(client_id)) + client_id)
    return bytes([0x10, len(body)]) + body


class Followers:
    """Idle clients that follow the server reference of a DISCONNECT."""

    def __init__(self) -> None:
        self._selector = selectors.DefaultSelector()
        self.connacks = 0

    def close(self) -> None:
        for key in list(self._selector.get_map().values()):
            key.fileobj.close()

    def connect(self, client_id: bytes, port: int) -> None:
        connection = socket.create_connection(("127.0.0.1", port))
        connection.sendall(connect_packet(client_id))
        self._selector.register(connection, selectors.EVENT_READ, client_id)

    def serve(self, seconds: float) -> None:
        for key, _ in self._selector.select(seconds):
            packet = key.fileobj.recv(4096)
            if packet[:1] == bytes([CONNACK]) and packet[3] == 0:
                self.connacks += 1
            elif packet[:1] == bytes([DISCONNECT]) and b":" in packet:
                self._selector.unregister(key.fileobj).fileobj.close()
                self.connect(key.data, int(packet.rpartition(b":")[2]))
            else:
                raise BrokerFailed(f"{key.data!r} has got {packet!r}")


def of_one_full_node(load: measure.Load, cluster: Cluster, godwit: str) -> dict:
    """All clients begin at the first node. Steady clients publish there meanwhile."""
    with contextlib.closing(Followers()) as followers:
        for number in range(CLIENTS):
            followers.connect(b"follower-%d" % number, cluster.home.ports.mqtt)
            while followers.connacks < number - 100:
                followers.serve(1)
        while followers.connacks < CLIENTS:
            followers.serve(1)
        storms.wait_until_calm(cluster)
        quiet = load.run(seconds=QUIET_SECONDS, **storms.BYSTANDERS)
        result: dict = {}

        def rebalance() -> None:
            began = time.monotonic()
            words = [godwit, "cluster", "rebalance", "--directory", str(cluster.home.folder)]
            with subprocess.Popen(words, stdout=subprocess.DEVNULL) as command:
                while command.poll() is None:
                    followers.serve(0.1)
            result.update(elapsed_s=time.monotonic() - began, reconnects=followers.connacks - CLIENTS,
                          connections=[int(node.metric("godwit_connections")) for node in cluster.nodes])

        beside = load.during(rebalance, limit=LIMIT_SECONDS, seconds=LIMIT_SECONDS, **storms.BYSTANDERS)
    return result | {"others_p99_us": quiet["latency_p99_us"], "others_beside_p99_us": beside["latency_p99_us"],
                     "faults": measure.sum_of_faults([quiet, beside])}
