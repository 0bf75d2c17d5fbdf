"""Measures what clients notice when a node dies, and when it only stalls."""

import contextlib
import dataclasses
import signal
import socket
import struct
import threading
import time
from collections.abc import Iterator

from bench.harness import storms
from bench.harness.cluster import Cluster
from bench.harness.rebalance import CONNACK, connect_packet

CLIENTS_A_NODE = 40
PUBLISH_SECONDS = 0.05
RETRY_SECONDS = 0.1
LIMIT_SECONDS = 30
PUBLISH, PUBACK, SUBSCRIBE, SUBACK = 0x30, 0x40, 0x80, 0x90


@dataclasses.dataclass
class Noticed:
    """What one client has noticed since `Device.forget`."""

    pause: float = 0  # The longest time until a PUBACK.
    back_at: float | None = None  # It had lost its connection, and had a new one at this time.


class Device(threading.Thread):
    """A client with a session that publishes to itself at QoS 1. After a loss it tries the next node."""

    def __init__(self, name: bytes, ports: list[int]):
        super().__init__(daemon=True)
        self.noticed = Noticed()
        self.answered_at = 0.0
        self.is_over = False
        self._name, self._ports = name, ports
        self._topic = struct.pack(">H", len(name)) + name

    def forget(self) -> None:
        self.noticed = Noticed()

    def run(self) -> None:
        attempts = 0
        while not self.is_over:
            port = self._ports[attempts % len(self._ports)]
            with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port), LIMIT_SECONDS) as line:
                line.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                self._serve(line)
            attempts += 1
            time.sleep(RETRY_SECONDS)

    def _serve(self, line: socket.socket) -> None:
        line.sendall(connect_packet(self._name))
        if self._await(line, CONNACK)[1] != 0:
            return
        if self.answered_at:
            self.noticed.back_at = self.noticed.back_at or time.monotonic()
        else:
            self._send(line, SUBSCRIBE | 2, b"\0\1\0" + self._topic + b"\1")
            self._await(line, SUBACK)
        while not self.is_over:
            began = time.monotonic()
            self._send(line, PUBLISH | 2, self._topic + b"\0\1\0x")
            self._await(line, PUBACK)
            self.answered_at = time.monotonic()
            self.noticed.pause = max(self.noticed.pause, self.answered_at - began)
            time.sleep(PUBLISH_SECONDS)

    @staticmethod
    def _send(line: socket.socket, first: int, body: bytes) -> None:
        line.sendall(bytes([first, len(body)]) + body)

    def _await(self, line: socket.socket, kind: int) -> bytes:
        """Returns the body of the next packet of that kind. All packets here are short."""
        while len(head := line.recv(2, socket.MSG_WAITALL)) == 2:
            body = line.recv(head[1], socket.MSG_WAITALL)
            if head[0] & 0xF0 == kind:
                return body
            if head[0] & 0xF0 == PUBLISH:
                self._send(line, PUBACK, body[len(self._topic):][:2])
        raise ConnectionError


def wait_until_served(devices: list[Device]) -> None:
    since = time.monotonic()
    while any(device.answered_at < since + 0.5 for device in devices):
        if time.monotonic() > since + LIMIT_SECONDS:
            raise TimeoutError("some clients are not served")
        time.sleep(0.1)


@contextlib.contextmanager
def devices_of(cluster: Cluster) -> Iterator[tuple[list[Device], list[Device]]]:
    """Yields the clients of the last node and those of the others, all of which are being served."""
    storms.wait_until_calm(cluster)
    ports = [node.ports.mqtt for node in cluster.nodes]
    devices = [Device(b"device-%d-%d" % (home, number), ports[home:] + ports[:home])
               for home in range(len(ports)) for number in range(CLIENTS_A_NODE)]
    try:
        for device in devices:
            device.start()
        wait_until_served(devices)
        for device in devices:
            device.forget()
        yield devices[-CLIENTS_A_NODE:], devices[:-CLIENTS_A_NODE]
    finally:
        for device in devices:
            device.is_over = True
        for device in devices:
            device.join()


def of_a_kill(cluster: Cluster) -> dict:
    """Kills the last node, and starts it again at the end."""
    node = cluster.nodes[-1]
    with devices_of(cluster) as (its, others):
        killed = time.monotonic()
        node.kill()
        wait_until_served(its + others)
    node.start()
    cluster.wait_until_ready(cluster.nodes)
    return {"back_s": [device.noticed.back_at - killed for device in its],
            "pause_s": max(device.noticed.pause for device in others), "others_cut": count_cut(others)}


def of_a_stall(cluster: Cluster, seconds: float) -> tuple[int, int]:
    """Pauses the last node. Returns how many of its clients and of the others were disconnected."""
    with devices_of(cluster) as (its, others):
        cluster.nodes[-1].process.send_signal(signal.SIGSTOP)
        time.sleep(seconds)
        cluster.nodes[-1].process.send_signal(signal.SIGCONT)
        wait_until_served(its + others)
    return count_cut(its), count_cut(others)


def count_cut(devices: list[Device]) -> int:
    return sum(device.noticed.back_at is not None for device in devices)
