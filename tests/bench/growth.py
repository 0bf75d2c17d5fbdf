#!/usr/bin/env python3
"""Measures what should grow with the nodes. docs/performance.md has the results.

  growth.py backlog [--parts N]      each node's share of a group's and a connector's backlog
  growth.py payload                  how often a large payload for one session crosses the network
  growth.py cpu                      a node's CPU time for a message, among three nodes and among nine
  growth.py retained [--count N] [--bytes N]   memory, start and reading of retained messages

GODWIT_BIN names another program.
"""

import argparse
import contextlib
import itertools
import pathlib
import random
import re
import sys
import threading
import time
from collections.abc import Iterable, Iterator

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[2] / name) for name in ("tests", "tools")]

from bench.costs import steady  # noqa: E402
from bench.costs.nodes import Nodes  # noqa: E402
from bench.costs.traffic import Generators  # noqa: E402
from bench.harness.broker import PortSource  # noqa: E402
from connectors.traffic import whole_packets  # noqa: E402
from kit import mqtt_packets as mqtt  # noqa: E402
from kit.broker import program  # noqa: E402
from kit.members import KEPT, MembersTest, alone  # noqa: E402
from kit.nodes import Node  # noqa: E402
from kit.raw_client import RawClient  # noqa: E402

SHARDS = {"storage.shards": 64}
WINDOW = 500
READY_SECONDS = 600


@contextlib.contextmanager
def workshop() -> Iterator[MembersTest]:
    """Its nodes end with the block."""
    shop = MembersTest()
    shop.setUp()
    try:
        yield shop
    finally:
        shop.doCleanups()


def connected(node: Node, client_id: str = "", **settings: object) -> RawClient:
    client = RawClient(node.ports.mqtt)
    if client.connect(client_id, keep_alive=0, **settings).reason:
        raise RuntimeError(f"node {node.number} refuses a client")
    return client


def receive(client: RawClient, buffer: bytearray, count: int) -> list[bytes]:
    """Returns the bodies of at least so many packets."""
    found: list[bytes] = []
    while len(found) < count:
        if not (data := client.socket.recv(1 << 20)):
            raise RuntimeError("the node has closed the connection")
        buffer += data
        found += [body for _, body in whole_packets(buffer)]
    return found


def publish(node: Node, messages: Iterable[tuple[str, bytes]], retain: bool = False) -> None:
    """Returns when each has a PUBACK without an error."""
    with connected(node) as client:
        buffer, packets = bytearray(), []

        def flush() -> None:
            client.send(b"".join(packets))
            if any(len(body) > 2 and body[2] >= 0x80 for body in receive(client, buffer, len(packets))):
                raise RuntimeError("a message was refused")
            packets.clear()

        for topic, payload in messages:
            packets.append(mqtt.packet(mqtt.PUBLISH, 2 | retain, mqtt.text(topic) + (len(packets) + 1).to_bytes(2, "big") + b"\0" + payload))
            if len(packets) == WINDOW:
                flush()
        flush()


def mebibytes(node: Node, field: str = "VmRSS") -> int:
    return int(re.findall(field + r":\s*(\d+)", pathlib.Path(f"/proc/{node.process.pid}/status").read_text())[0]) >> 10


def backlog(options: argparse.Namespace) -> None:
    count = 60_000
    with workshop() as shop:
        file = shop.new_folder() / "godwit.toml"
        file.write_text(f'[limits]\nqueue_messages_max = {10 * count}\nqueue_bytes_max = "1 GiB"\n'
                        f'[[group]]\nsubscription = "$share/*"\nparts = {options.parts}\n'
                        f'[[connector]]\nname = "copy"\nkind = "webhook"\nurl = "http://127.0.0.1:{shop.make_nodes()[0].ports.http}/"\n'
                        f'out = ["connector/#"]\nparts = {options.parts}\n')
        nodes = shop.make_nodes(SHARDS, count=9)
        for node in nodes:
            node.command += ["--config", str(file)]
        shop.start(*nodes)
        shop.spread(*nodes)
        member = connected(nodes[0], "member", **KEPT)
        member.subscribe("$share/g/group/#", qos=1)
        member.disconnect()

        def stored() -> list[float]:
            return [node.metric("godwit_commit_bytes_total") for node in nodes]

        for name in ("group", "connector"):
            before = stored()
            publish(nodes[0], ((f"{name}/{number % 5_000}", random.randbytes(1_000)) for number in range(count)))
            held = [now - one for now, one in zip(stored(), before)]
            print(f"{name}: shares of the written bytes", *(f"{one / sum(held):.3f}" for one in sorted(held)))


def payload(_: argparse.Namespace) -> None:
    with workshop() as shop:
        nodes = shop.start_spread(7, SHARDS)

        def sent() -> float:
            return sum(node.metric("godwit_peer_sent_bytes_total", stream="snapshot") for node in nodes)

        for size in (33 << 10, 1 << 20):
            before, count = sent(), 98  # Each pair of nodes has two turns.
            for number in range(count):
                with connected(nodes[number % 7], f"{size}-{number}", **KEPT) as device:
                    device.subscribe(f"{size}/{number}", qos=1)
                    publish(nodes[number // 7 % 7], [(f"{size}/{number}", random.randbytes(size))])
                    device.receive_message()
                    device.disconnect()
            print(f"{size >> 10} KiB: {(sent() - before) / size / count:.2f} times")


def cpu(_: argparse.Namespace) -> None:
    """The rate grows with the nodes."""
    found: dict[tuple[int, int], float] = {}
    for beat, count in itertools.product((20, 10), (3, 9)):
        with Nodes(pathlib.Path(program()), PortSource(), count, ("storage.ballast_bytes=0", f"beat_milliseconds={beat}")) as nodes:
            (steady.spread_and_rest if count > 3 else Nodes.wait_until_at_rest)(nodes)
            traffic = steady.Traffic(steady.TELEMETRY, 1_000 * count // 3)
            rounds = [traffic(nodes, Generators(nodes.godwit, seconds=6, warmup_seconds=2)) for _ in range(3)]
        middle = sorted(rounds, key=lambda one: one["cpu_us"])[1]
        found[beat, count] = middle["cpu_us"] / count
        print(f"beat {beat} ms, {count} nodes, {middle['rate']:,.0f} a second: {found[beat, count]:.0f} µs a node and message, "
              f"{middle['cores'] * count:.2f} busy cores, PUBACK {middle['answer_ms']:.0f} / {middle['answer_p99_ms']:.0f} ms, "
              f"{found[beat, count] / found[beat, 3]:.2f} of three nodes", flush=True)


def read(node: Node, topic_filter: str, count: int) -> float:
    with connected(node) as client:
        begun = time.monotonic()
        client.send_subscribe(topic_filter)
        receive(client, bytearray(), count + 1)
        return time.monotonic() - begun


def worst_ping(node: Node, readers: int, seconds: float) -> float:
    """Returns the longest wait of a client while others read everything."""
    until, worst = time.monotonic() + seconds, 0.0

    def drain() -> None:
        with connected(node) as client:
            client.send_subscribe("#")
            while time.monotonic() < until and client.socket.recv(1 << 20):
                pass

    threads = [threading.Thread(target=drain) for _ in range(readers)]
    with connected(node) as client:
        for thread in threads:
            thread.start()
        while (begun := time.monotonic()) < until:
            client.ping()
            worst = max(worst, time.monotonic() - begun)
            time.sleep(0.01)
    for thread in threads:
        thread.join()
    return worst


def retained(options: argparse.Namespace) -> None:
    limits = {"limits.retained_messages_max": 3 * options.count, "limits.retained_bytes_max": 3 * options.count * (options.bytes + 200)}
    with workshop() as shop:
        node = shop.make_nodes(SHARDS | limits)[0]
        node.command = alone(node.command)
        shop.start(node)
        shop.wait_until_ready(node)
        publish(node, ((f"small/{number}/state", random.randbytes(100)) for number in range(100_000)), True)
        begun = time.monotonic()
        publish(node, ((f"fleet/{number // 100_000}/{number}/state", random.randbytes(options.bytes)) for number in range(options.count)), True)
        print(f"written in {time.monotonic() - begun:.0f} s: {mebibytes(node)} MiB, at most {mebibytes(node, 'VmHWM')}", flush=True)
        shop.stop(node)
        begun = time.monotonic()
        shop.start(node)
        shop.wait(node.is_ready, "the start", READY_SECONDS)
        print(f"ready in {time.monotonic() - begun:.1f} s: {mebibytes(node)} MiB", flush=True)
        for name, topics in (("small ones", "small/#"), ("of the others", f"fleet/{options.count // 200_000}/#")):
            print(f"100,000 {name} read in", *(f"{read(node, topics, 100_000):.3f} s" for _ in range(3)))
        print(f"beside 100 readers of #: a ping takes at most {worst_ping(node, 100, 5) * 1000:.0f} ms; {mebibytes(node)} MiB")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("what", choices=("backlog", "payload", "cpu", "retained"))
    parser.add_argument("--parts", type=int, default=32)
    parser.add_argument("--count", type=int, default=5_000_000, help="a multiple of 100,000")
    parser.add_argument("--bytes", type=int, default=1_000)
    options = parser.parse_args()
    {"backlog": backlog, "payload": payload, "cpu": cpu, "retained": retained}[options.what](options)


if __name__ == "__main__":
    main()
