"""Measures CoAP beside MQTT: the node's CPU time for a publish, and its memory for an observer.

One loop drives both protocols against one node, in alternating rounds. Each device has one publish under way.
No publish is repeated, so the socket of the node must hold one of each device: `net.core.rmem_max` has to be 2 MiB or more.
"""

import argparse
import contextlib
import ctypes
import itertools
import socket
import statistics
import sys
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

from bench.harness import procfs
from kit import coap, mqtt_packets
from kit.broker import DEADLINE_SECONDS, Broker, readable, table, wait_until
from kit.members import KEPT
from kit.raw_client import RawClient

PAYLOAD = b"x" * 256
TOPIC = "a/b"
PUBLISHES_A_ROUND = 20  # Each device sends so many.
WARM_OBSERVERS = 200  # These come before the first reading of the memory.
JOINING_AT_ONCE = 32
USER, KEY = b"bench", b"sixteen-byte-key"
CONFIG = (coap.LISTENER + table("listener.coaps", bind="127.0.0.1:0", psk_file="keys") + table("coap", dtls_peers_max=100_000)
          + table("limits", queue_messages_max=1_000_000, queue_bytes_max="1 GiB"))


@contextlib.contextmanager
def godwit() -> Iterator[tuple[Broker, contextlib.ExitStack]]:
    """Yields a node, and a stack for its clients."""
    with contextlib.ExitStack() as stack:
        broker = Broker(config=CONFIG, flags=["--allow-anonymous"])
        stack.callback(broker.remove)
        broker.write("keys", f"{USER.decode()}:{KEY.hex()}\n")
        stack.callback(broker.start().stop)
        yield broker, stack


def mqtt_client(broker: Broker, name: str = "", topic: str = "") -> RawClient:
    """Returns a client, whose session is durable if it has a name."""
    client = RawClient(broker.port)
    if client.connect(name, keep_alive=0, **(KEPT if name else {})).reason or topic and client.subscribe(topic, qos=1) != [1]:
        sys.exit("the node has refused an MQTT client")
    return client


def coap_exchange(number: int) -> tuple[bytes, set[bytes]]:
    """Returns a publish and the answers that confirm it. Id and token differ, so that it is no repeat."""
    names = (number % 65536, number.to_bytes(4, "big"))
    return (coap.Message(coap.CON, coap.POST, *names, coap.options_of(f"/ps/{TOPIC}"), PAYLOAD).encode(),
            {coap.Message(coap.ACK, "2.04", *names).encode()})


def mqtt_exchange(number: int) -> tuple[bytes, set[bytes]]:
    packet_id = (number % 65535 + 1).to_bytes(2, "big")
    return (mqtt_packets.packet(mqtt_packets.PUBLISH, 2, mqtt_packets.text(TOPIC) + packet_id + b"\0" + PAYLOAD),
            {mqtt_packets.packet(mqtt_packets.PUBACK, 0, packet_id + reason) for reason in (b"", b"\x10")})


class Way:
    def __init__(self, peers: list[socket.socket], exchange: Callable[[int], tuple[bytes, set[bytes]]]) -> None:
        self._peers, self._exchanges = peers, map(exchange, itertools.count())
        for peer in peers:
            peer.settimeout(DEADLINE_SECONDS)

    def measure(self, pid: int) -> float:
        """Returns the microseconds of CPU time for a publish in one round."""
        before = procfs.exact_cpu_seconds([pid])
        for question, answers in itertools.islice(self._exchanges, PUBLISHES_A_ROUND):
            for peer in self._peers:
                peer.send(question)
            for peer in self._peers:
                if (got := peer.recv(2048)) not in answers:
                    sys.exit(f"unexpected answer: {got!r}")
        return 1e6 * (procfs.exact_cpu_seconds([pid]) - before) / PUBLISHES_A_ROUND / len(self._peers)


def summary(values: list[float]) -> str:
    return f"{statistics.median(values):.2f} ({min(values):.2f} to {max(values):.2f})"


def print_publishes(devices: int, rounds: int, is_stored: bool) -> None:
    with godwit() as (broker, stack):
        if is_stored:
            mqtt_client(broker, "reader", TOPIC).disconnect()
        port = broker.ports_of("coap")[0]
        ways = [Way([stack.enter_context(coap.Device(port)).socket for _ in range(devices)], coap_exchange),
                Way([stack.enter_context(mqtt_client(broker)).socket for _ in range(devices)], mqtt_exchange)]
        costs: dict[Way, list[float]] = {way: [] for way in ways}
        for _ in range(rounds + 1):
            for way in ways:
                costs[way].append(way.measure(broker.process.pid))
            ways.reverse()
        wanted = is_stored * len(ways) * (rounds + 1) * PUBLISHES_A_ROUND * devices
        wait_until(lambda: broker.metric("godwit_queue_messages") == wanted, f"{wanted} stored messages")
    by_coap, by_mqtt = (values[1:] for values in costs.values())  # The first round warms the node up.
    print(f"| {'a session on disk' if is_stored else 'nobody'} | {summary(by_coap)} | {summary(by_mqtt)} "
          f"| {summary([one / other for one, other in zip(by_coap, by_mqtt)])} |", flush=True)


@ctypes.CFUNCTYPE(ctypes.c_uint, *[ctypes.c_void_p] * 3, ctypes.c_uint, ctypes.c_void_p, ctypes.c_uint)
def give_key(*arguments: int) -> int:
    _, _, identity, _, key, _ = arguments
    ctypes.memmove(identity, USER + b"\0", len(USER) + 1)
    ctypes.memmove(key, KEY, len(KEY))
    return len(KEY)


class DtlsSocket:
    """Speaks DTLS with a pre-shared key on a connected socket, by libssl. Python's `ssl` has no DTLS."""

    _library = ctypes.CDLL("libssl.so.3")
    _library.DTLS_client_method.restype = _library.SSL_CTX_new.restype = _library.SSL_new.restype = ctypes.c_void_p
    _context = ctypes.c_void_p(_library.SSL_CTX_new(ctypes.c_void_p(_library.DTLS_client_method())))
    _library.SSL_CTX_set_cipher_list(_context, b"PSK-AES128-CCM8")
    _library.SSL_CTX_set_psk_client_callback(_context, give_key)

    def __init__(self, plain: socket.socket) -> None:
        self._plain, self._seconds = plain, DEADLINE_SECONDS
        self._session = ctypes.c_void_p(self._library.SSL_new(self._context))
        plain.setblocking(False)
        self._library.SSL_set_fd(self._session, plain.fileno())
        self._finish(self._library.SSL_connect)

    def _finish(self, call: Callable[..., int], *arguments: object) -> int:
        deadline = time.monotonic() + self._seconds
        while (result := call(self._session, *arguments)) <= 0:
            if time.monotonic() > deadline:
                raise TimeoutError("the node does not answer over DTLS")
            readable([self._plain], 0.5)
        return result

    def settimeout(self, seconds: float) -> None:
        self._seconds = seconds

    def send(self, data: bytes) -> None:
        self._finish(self._library.SSL_write, data, len(data))

    def recv(self, size: int) -> bytes:
        buffer = ctypes.create_string_buffer(size)
        return ctypes.string_at(buffer, self._finish(self._library.SSL_read, buffer, size))

    def forget(self) -> socket.socket:
        """Frees the session without telling the node, and returns the plain socket."""
        self._library.SSL_free(self._session)
        return self._plain


def observer(kind: str, port: int, number: int, is_durable: bool) -> socket.socket:
    device = coap.Device(port)
    if kind == "coaps":
        device.socket = DtlsSocket(device.socket)
    device.observe(f"/ps/a/{number}" + f"?client=d{number}" * is_durable)
    return device.socket.forget() if kind == "coaps" else device.socket


def print_memory(title: str, kind: str, is_durable: bool, count: int) -> None:
    with godwit() as (broker, stack), ThreadPoolExecutor(JOINING_AT_ONCE) as pool:
        port = broker.ports_of(kind)[0]

        def join(number: int) -> socket.socket:
            if kind == "tcp":
                return mqtt_client(broker, f"d{number}" * is_durable, f"a/{number}").socket
            return observer(kind, port, number, is_durable)

        sizes = []
        for numbers in (range(-WARM_OBSERVERS, 0), range(count)):
            for peer in pool.map(join, numbers):
                stack.enter_context(peer)
            sizes.append(broker.resident_bytes())
        if kind != "tcp":
            wait_until(lambda: broker.metric("godwit_coap_observations") == WARM_OBSERVERS + count, "all observations")
    print(f"| {title} | {'durable' if is_durable else 'anonymous, not kept'} | {(sizes[1] - sizes[0]) / count:,.0f} |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--devices", type=int, default=1000, help="publishers of each protocol; 0: none")
    parser.add_argument("--rounds", type=int, default=8)
    parser.add_argument("--observers", type=int, default=10_000, help="each has a topic of its own; 0: none")
    options = parser.parse_args()
    if options.devices:
        print(f"CPU time of the node for a publish of {len(PAYLOAD)} bytes from {options.devices:,} devices, as median and range:\n")
        print("| Receiver | CoAP, confirmable, µs | MQTT, QoS 1, µs | Ratio |\n|---|---:|---:|---:|")
        for is_stored in (False, True):
            print_publishes(options.devices, options.rounds, is_stored)
    if options.observers:
        print(f"\nGrowth of the node's resident memory with {options.observers:,} observers, without the kernel's sockets:\n")
        print("| Protocol | Session | Bytes each |\n|---|---|---:|")
        for row in (("MQTT", "tcp", False), ("CoAP", "coap", False), ("MQTT", "tcp", True), ("CoAP", "coap", True),
                    ("CoAP with DTLS", "coaps", True)):
            print_memory(*row, options.observers)


if __name__ == "__main__":
    main()
