"""Measures the AMQP listener beside MQTT at QoS 1 and RabbitMQ's quorum queues, on one node each.

Each link has its own connection. A sender's messages of 256 bytes go to one durable receiver. CPU
time, writes and memory are those of all processes of a broker. The ways take turns.
"""

import argparse
import contextlib
import dataclasses
import json
import statistics
import subprocess
import sys
from collections.abc import Iterator

from bench.costs.others import RabbitMq
from bench.harness import procfs
from bench.harness.broker import PortSource
from clients.matrix import build
from kit.amqp import LISTENER
from kit.broker import TOP, Broker, table, wait_until

PAYLOAD_BYTES = 256
PAIRS_MAX = 50
LOADS = ((1, 1), (1, 64), (PAIRS_MAX, 1), (PAIRS_MAX, 16))  # Each has its pairs, and the messages in flight of a pair.
QUEUES = sum(pairs for pairs, _ in LOADS)  # Each pair has a new one, because the last acknowledgements of a load may be lost.
IN_FLIGHT_MAX = max(in_flight for _, in_flight in LOADS)
REPETITIONS = 3
SOURCES = tuple(str(TOP / "tests" / "bench" / name) for name in ("amqp_load/main.cc", "load/wire.cc", "load/wire.h"))
GENERATOR = build.Target("amqp_load", SOURCES, "amqp_load", (
    *build.CXX, "-O2", f"-I{TOP}", *SOURCES[:2], "-o", str(build.OUT / "amqp_load"), "-lqpid-proton"))
DEFINITIONS = {
    "vhosts": [{"name": "/"}],
    "users": [{"name": "bench", "password": "bench", "tags": ""}],
    "permissions": [{"user": "bench", "vhost": "/", "configure": ".*", "read": ".*", "write": ".*"}],
    "queues": [{"name": f"q{number}", "vhost": "/", "durable": True, "auto_delete": False,
                "arguments": {"x-queue-type": "quorum"}} for number in range(QUEUES)],
}


class RabbitMqForAmqp(RabbitMq):
    NODES = 1
    FILES = {"plugins": "[rabbitmq_amqp1_0].", "definitions.json": json.dumps(DEFINITIONS),
             "rabbitmq.conf": "listeners.tcp.1 = 127.0.0.1:@PORT@\nload_definitions = @DIR@/definitions.json\n"}

    def _accepts_a_client(self) -> bool:
        return self.has_short_quorum_queues()

    def has_short_quorum_queues(self) -> bool:
        return [(one["type"], one["durable"], one["messages"] <= IN_FLIGHT_MAX)
                for one in self.queues("type", "durable", "messages")] == [("quorum", True, True)] * QUEUES


@dataclasses.dataclass
class Way:
    name: str
    pids: list[int]
    protocol: str
    port: int
    prefix: str = "q"

    @contextlib.contextmanager
    def generator(self, kind: str, queues: list[int]) -> Iterator[subprocess.Popen]:
        addresses = [f"{self.prefix}{number}" for number in queues]
        command = [str(build.OUT / GENERATOR.output), self.protocol, str(self.port), kind, *addresses]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as generator:
            self._answer(generator)
            yield generator

    def _answer(self, generator: subprocess.Popen) -> list[str]:
        return generator.stdout.readline().split() or sys.exit(f"{self.name}: the load has failed")

    def _used(self, generator: subprocess.Popen) -> tuple[float, float, float]:
        return (procfs.exact_cpu_seconds(self.pids), sum(map(procfs.written_bytes, self.pids)),
                procfs.exact_cpu_seconds([generator.pid]))

    def run(self, generator: subprocess.Popen, in_flight: int, seconds: float) -> tuple[float, ...]:
        """Returns the figures of a row."""
        before = self._used(generator)
        print(in_flight, seconds, file=generator.stdin, flush=True)
        messages, seconds, wait = map(float, self._answer(generator))
        cpu, written, own = (now - then for now, then in zip(self._used(generator), before))
        if written < messages * PAYLOAD_BYTES:
            sys.exit(f"{self.name} wrote {written / messages:.0f} bytes a message; TMPDIR must be on a disk")
        return 1e6 * cpu / messages, messages / seconds, 1e3 * wait, written / messages, own / seconds

    def connection_bytes(self, count: int) -> float:
        with self.generator("senders", [0] * PAIRS_MAX):  # The first connections warm the processes up.
            before = procfs.rss_bytes(self.pids)
            with self.generator("senders", [0] * count):
                return (procfs.rss_bytes(self.pids) - before) / count


def godwit(stack: contextlib.ExitStack, protocol: str) -> Way:
    is_amqp = protocol == "amqp"
    broker = Broker(config=table("access", first_user="bench:bench") + LISTENER * is_amqp)
    stack.callback(broker.remove)
    stack.callback(broker.start().stop)
    if is_amqp:
        broker.wait_for_event("amqp_process_started")
    return Way(f"Godwit, {protocol.upper()}", procfs.descendants(broker.process.pid), protocol,
               broker.ports_of("amqp" if is_amqp else "tcp")[0])


def print_load(ways: list[Way], queues: list[int], in_flight: int, seconds: float) -> None:
    with contextlib.ExitStack() as stack:
        loaded = [(way, stack.enter_context(way.generator("pairs", queues))) for way in ways]
        _warming, *runs = [[way.run(generator, in_flight, seconds) for way, generator in loaded] for _ in range(1 + REPETITIONS)]
    for way, results in zip(ways, zip(*runs)):
        cpu, rate, wait, written, own = map(statistics.median, zip(*results))
        print(f"| {len(queues)} × {in_flight} | {way.name} | {cpu:.1f} µs ({min(results)[0]:.1f} to {max(results)[0]:.1f}) "
              f"| {rate:,.0f} | {wait:.2f} ms | {written:,.0f} B | {own:.0%} |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=float, default=1.5, help="the length of each run")
    parser.add_argument("--connections", type=int, default=500, help="the connections whose memory is measured")
    parser.add_argument("--without-rabbitmq", action="store_true")
    options = parser.parse_args()
    build.OUT.mkdir(parents=True, exist_ok=True)
    build.build(GENERATOR)
    with contextlib.ExitStack() as stack:
        ways = [godwit(stack, "amqp"), godwit(stack, "mqtt")]
        if not options.without_rabbitmq:
            rabbit = RabbitMqForAmqp(stack, PortSource())
            ways.append(Way(rabbit.title(), rabbit.pids, "amqp", rabbit.ports["tcp"], "/amq/queue/q"))
        for way in ways:
            print(f"{way.name}: a connection with an idle sender takes {way.connection_bytes(options.connections) / 1000:.1f} KB.")
        print("\n| Pairs × in flight | Way | CPU a message | Messages a second | Acknowledged, p50 | Written a message "
              "| Generator busy |\n|---|---|---:|---:|---:|---:|---:|")
        unused = iter(range(QUEUES))
        for pairs, in_flight in LOADS:
            print_load(ways, [next(unused) for _ in range(pairs)], in_flight, options.seconds)
        if not options.without_rabbitmq:
            wait_until(rabbit.has_short_quorum_queues, "RabbitMQ to drop what was accepted")


if __name__ == "__main__":
    main()
