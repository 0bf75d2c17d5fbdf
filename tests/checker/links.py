"""Simulates the network links between nodes.

A link can be cut, so that no data arrives until it is healed. It can be slow, and its connections
can end for both sides or for one.

TCP shows a bad network in these ways, so the simulation needs neither root nor a firewall. A cut
does not end a connection; the nodes must notice it themselves. An unanswered connect in a real
network appears here as a connection that delivers nothing.
"""

import asyncio
import collections
import contextlib
import dataclasses
import math
import os
import random
import re
import socket
import struct
import time

from checker.relay import Joint, Relay

TAPE_BYTES = 1 << 16
TAPES = 8
# These constants come from sock_diag(7).
NETLINK_SOCK_DIAG, SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST = 4, 20, 1
INODE_AT = 84


def sockets_of(pid: int) -> set:
    """Returns the inodes of the sockets of a process."""
    found = set()
    with contextlib.suppress(OSError):
        for file in os.scandir(f"/proc/{pid}/fd"):
            with contextlib.suppress(OSError):
                found.update(re.findall(r"^socket:\[(\d+)\]$", os.readlink(file.path)))
    return found


def socket_between(port: int, to: int) -> str:
    """Returns the inode of the socket at `port` whose peer is at `to`, or "" if there is none.

    The function asks the kernel directly (sock_diag(7)). /proc/net/tcp has tens of thousands of
    lines after many clients have left, and nodes that all connect at once would time out while it
    is read.
    """
    host = socket.inet_aton("127.0.0.1") + bytes(12)
    no_cookie = bytes([255] * 8)
    question = (struct.pack("=BBBxI", socket.AF_INET, socket.IPPROTO_TCP, 0, 0xFFFFFFFF)
                + struct.pack(">HH", port, to) + host + host + bytes(4) + no_cookie)
    head = struct.pack("=IHHII", 16 + len(question), SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST, 0, 0)
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_SOCK_DIAG) as kernel:
        kernel.send(head + question)
        answer = kernel.recv(1 << 16)
    [kind] = struct.unpack_from("=H", answer, 4)
    return str(*struct.unpack_from("=I", answer, INODE_AT)) if kind == SOCK_DIAG_BY_FAMILY else ""


@dataclasses.dataclass(frozen=True)
class Weather:
    """The conditions for each chunk of data on a link. TCP keeps order, so a loss is a stall."""

    delay_seconds: tuple = (0, 0)
    losses: float = 0  # This share of the chunks waits for a retransmission.
    repetition_seconds: float = 0.2  # The wait doubles with each further loss.
    bytes_per_second: float = math.inf
    piece_bytes_max: float = math.inf  # A larger chunk never arrives, nor does any later data.

    def delay(self, chance: random.Random) -> float:
        seconds = chance.uniform(*self.delay_seconds)
        repetition = self.repetition_seconds
        while chance.random() < self.losses:
            seconds += repetition
            repetition *= 2
        return seconds


CLEAR = Weather()


class Way:
    """One direction of the link between two nodes."""

    def __init__(self, chance: random.Random):
        self._chance = chance
        self.is_open = asyncio.Event()
        self.is_open.set()
        self._is_clear = asyncio.Event()
        self._is_clear.set()
        self._weather = CLEAR
        self._free_at = 0.0

    def set_weather(self, weather: Weather):
        self._weather = weather
        self._is_clear.set() if weather is CLEAR else self._is_clear.clear()

    async def passed(self, data: bytes) -> bytes:
        await self.is_open.wait()
        weather = self._weather
        if weather is not CLEAR:
            now = time.monotonic()
            self._free_at = max(self._free_at, now) + len(data) / weather.bytes_per_second
            stuck = len(data) > weather.piece_bytes_max
            seconds = self._free_at - now + weather.delay(self._chance)
            await self._until_clear(math.inf if stuck else seconds)
        return data

    async def _until_clear(self, seconds: float):
        """Waits until the link is clear, but at most `seconds`."""
        with contextlib.suppress(asyncio.TimeoutError):
            await asyncio.wait_for(self._is_clear.wait(), None if seconds == math.inf else seconds)


class Taped:
    """Wraps a Way, and records the first bytes of a connection over it."""

    def __init__(self, way: Way, tapes: collections.deque):
        self._way = way
        self._tape = bytearray()
        tapes.append(self._tape)

    async def passed(self, data: bytes) -> bytes:
        self._tape += data[:TAPE_BYTES - len(self._tape)]
        return await self._way.passed(data)


class Links(Relay):
    """The links of a cluster whose nodes listen at `cluster_bind` and are reached at `cluster`.

    The connections to a node without `cluster_bind` pass no relay, and suffer no fault.
    """

    def __init__(self, nodes: list, seed: int):
        super().__init__({node.ports.cluster: node.ports.cluster_bind for node in nodes if node.ports.cluster_bind})
        self._nodes = nodes
        self._chance = random.Random(seed)
        self._ways = {(a.number, b.number): Way(self._chance) for a in nodes for b in nodes}
        # Each node's tapes hold the first bytes that it received on its latest connections.
        self.tapes = {node.number: collections.deque(maxlen=TAPES) for node in nodes}

    def ways(self, from_port: int, to: int) -> tuple:
        there = next(node.number for node in self._nodes if node.ports.cluster_bind == to)
        known_at = next(node.ports.cluster for node in self._nodes if node.number == there)
        inode = socket_between(from_port, known_at)
        for node in self._nodes:
            if inode and node.process and inode in sockets_of(node.process.pid):
                return (Taped(self._ways[node.number, there], self.tapes[there]),
                        self._ways[there, node.number])
        return Way(self._chance), Way(self._chance)  # The connecting node has died meanwhile.

    def cut(self, ways):
        """Cuts `ways`, which are pairs of node numbers: (from, to)."""
        self._do(self._set(ways, False))

    def heal(self):
        self._do(self._set(self._ways, True))
        self.slow(self._ways, CLEAR)

    async def _set(self, ways, is_open: bool):
        for way in ways:
            event = self._ways[way].is_open
            event.set() if is_open else event.clear()

    def slow(self, ways, weather: Weather):
        async def change():
            for way in ways:
                self._ways[way].set_weather(weather)

        self._do(change())

    def reset(self):
        """Resets one random connection on both sides."""
        self._do(self._end_one(Joint.reset))

    def forget(self):
        """Ends one random connection on one side. The other side is never told."""
        self._do(self._end_one(lambda joint: joint.forget(self._chance.randrange(2))))

    async def _end_one(self, end):
        whole = [joint for joint in self.joints if joint.is_whole]
        if whole:
            end(self._chance.choice(whole))
