"""Measures the HTTP door beside MQTT and floor_relay, for docs/performance.md.

One loop drives all three, and each connection has one publish under way. The floor gets a PUBLISH
that is as long as the HTTP request.
"""

import argparse
import base64
import contextlib
import dataclasses
import pathlib
import re
import resource
import shutil
import socket
import statistics
import subprocess
import sys
import time
from collections.abc import Iterator

from bench.harness import procfs
from kit import mqtt_packets
from kit.broker import Broker, program, wait_until
from kit.reserved_ports import reserve_ports

CONNECTIONS = 200
ROUNDS = 50
ONE_BY_ONE = 300
REPETITIONS = 7
PAYLOAD = b"x" * 256
LOGIN = "Authorization: Basic " + base64.b64encode(b"bench:secret").decode()
CONFIG = """[access]\nfirst_user = "bench:secret"\n[listener.http]\nbind = "127.0.0.1:0"
[limits]\nqueue_messages_max = 1000000\nqueue_bytes_max = "1 GiB"\n"""


def request(line: str, body: bytes = b"") -> bytes:
    return (f"{line} HTTP/1.1\r\nHost: localhost\r\n{LOGIN}\r\n"
            f"Content-Length: {len(body)}\r\n\r\n").encode() + body


def publish(topic: str, payload: bytes) -> bytes:
    return mqtt_packets.packet(mqtt_packets.PUBLISH, 2, mqtt_packets.text(topic) + b"\0\1" + payload)


def exchange(peers: list[socket.socket], question: bytes, answer: bytes) -> None:
    for peer in peers:
        peer.send(question)
    for peer in peers:
        if not (got := peer.recv(4096)).startswith(answer):
            sys.exit(f"unexpected answer: {got!r}")


def dial(port: int) -> socket.socket:
    return socket.create_connection(("127.0.0.1", port))


def mqtt_peers(port: int) -> list[socket.socket]:
    peers = [dial(port) for _ in range(CONNECTIONS)]
    hello = mqtt_packets.Connect(version=4, keep_alive=0, user_name="bench", password=b"secret")
    exchange(peers, hello.encode(), b"\x20\2\0\0")
    return peers


@dataclasses.dataclass
class Way:
    name: str
    pid: int
    peers: list[socket.socket]
    question: bytes
    answer: bytes = b"\x40\2\0\1"

    def measure(self) -> tuple[float, float]:
        """Returns the CPU time of a publish, and the median round trip of a single one."""
        before = procfs.exact_cpu_seconds([self.pid])
        for _ in range(ROUNDS):
            exchange(self.peers, self.question, self.answer)
        cpu = (procfs.exact_cpu_seconds([self.pid]) - before) / ROUNDS / CONNECTIONS
        trips = []
        for _ in range(ONE_BY_ONE):
            began = time.perf_counter()
            exchange(self.peers[:1], self.question, self.answer)
            trips.append(time.perf_counter() - began)
        return cpu, statistics.median(trips)


@contextlib.contextmanager
def godwit() -> Iterator[Broker]:
    broker = Broker(config=CONFIG)
    broker.start()
    try:
        yield broker
    finally:
        broker.stop()
        broker.remove()


@contextlib.contextmanager
def floor(*store: str) -> Iterator[tuple[int, int]]:
    [port] = reserve_ports(1)
    with subprocess.Popen([pathlib.Path(program()).with_name("floor_relay"), str(port), "turn", *store]) as relay:
        try:
            wait_until(lambda: socket.socket().connect_ex(("127.0.0.1", port)) == 0, "floor_relay")
            yield relay.pid, port
        finally:
            relay.kill()


def print_publishes(is_queued: bool) -> None:
    with godwit() as broker, floor(*[str(broker.folder)] * is_queued) as (floor_pid, floor_port):
        web = [dial(broker.ports_of("http_door")[0]) for _ in range(CONNECTIONS)]
        if is_queued:
            exchange(web[:1], request("POST /v1/queues/q?filter=a/b"), b"HTTP/1.1 200")
        post = request("POST /v1/topics/a/b", PAYLOAD)
        ways = [Way("HTTP", broker.process.pid, web, post, b"HTTP/1.1 200"),
                Way("MQTT", broker.process.pid, mqtt_peers(broker.port), publish("a/b", PAYLOAD)),
                Way("floor", floor_pid, mqtt_peers(floor_port), publish("a/b", post[10:]))]
        runs = [[way.measure() for way in ways] for _ in range(REPETITIONS)]
    for way, results in zip(ways, zip(*runs)):
        cpu, trip = (1e6 * statistics.median(column) for column in zip(*results))
        print(f"| {'a queue on disk' if is_queued else 'nobody'} | {way.name} | {cpu:.1f} µs | {trip:.0f} µs |")


def print_saturated() -> None:
    """The loop above is slower than the broker, which therefore sleeps between requests."""
    if shutil.which("wrk") is None:
        print("\nskipped: the saturated broker (apt install wrk)")
        return
    with godwit() as broker:
        broker.write("post.lua", f'wrk.method = "POST"\nwrk.body = "{PAYLOAD.decode()}"\n')
        command = ["wrk", "-t1", f"-c{CONNECTIONS}", "-d2", "-s", "post.lua", "-H", LOGIN,
                   f"http://127.0.0.1:{broker.ports_of('http_door')[0]}/v1/topics/a/b"]
        costs = []
        for _ in range(REPETITIONS):
            before = procfs.exact_cpu_seconds([broker.process.pid])
            report = subprocess.check_output(command, cwd=broker.folder, text=True)
            if "Non-2xx" in report or "errors" in report:
                sys.exit(report)
            [count] = re.findall(r"(\d+) requests in", report)
            costs.append(1e6 * (procfs.exact_cpu_seconds([broker.process.pid]) - before) / int(count))
    print(f"\nUnder wrk, a publish for nobody takes {statistics.median(costs):.1f} µs "
          f"({min(costs):.1f} to {max(costs):.1f}).")


def print_streams(count: int) -> None:
    with godwit() as broker:
        port, streams = broker.ports_of("http_door")[0], []
        for number in range(-100, count):  # The first streams warm the process up.
            if number == 0:
                before = broker.resident_bytes()
            streams.append(dial(port))
            exchange(streams[-1:], request(f"GET /v1/events?filter=a/{number}"), b"HTTP/1.1 200")
        print(f"\n{count:,} idle streams take {(broker.resident_bytes() - before) / count:,.0f} bytes each.")
        streams.clear()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--streams", type=int, default=10_000)
    streams = parser.parse_args().streams
    _, files = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (files, files))
    print("| Receiver | Way | CPU a publish | One by one, p50 |\n|---|---|---:|---:|")
    print_publishes(is_queued=False)
    print_publishes(is_queued=True)
    print_saturated()
    print_streams(streams)


if __name__ == "__main__":
    main()
