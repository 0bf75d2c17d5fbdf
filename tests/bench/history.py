#!/usr/bin/env python3
"""Measures histories and delayed messages. docs/history.md has the results.

  history.py cost              writing and reading a history, beside the queue of an absent session
  history.py large [--count N] memory at rest, and the last hundred of one topic
  history.py scans             the p99 of a publisher on three nodes, alone and beside ten scans
  history.py delayed           100,000 messages that are due in one second, over a kill of a leader

GODWIT_BIN names another program.
"""

import argparse
import collections
import pathlib
import random
import statistics
import subprocess
import sys
import threading
import time

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[2] / name) for name in ("tests", "tools")]

from bench.growth import WINDOW, connected, mebibytes, publish, receive, workshop  # noqa: E402
from bench.harness.procfs import cpu_seconds  # noqa: E402
from kit import mqtt_packets as mqtt  # noqa: E402
from kit.broker import program  # noqa: E402
from kit.members import KEPT, MembersTest, alone  # noqa: E402
from kit.nodes import Node  # noqa: E402

DEVICES = 100_000
CONFIG = ('[limits]\nqueue_messages_max = 100000000\nqueue_bytes_max = "16 GiB"\n[delayed]\nmessages_max = 200000\n'
          '[[connector]]\nname = "h"\nkind = "history"\nout = ["h/#"]\nqueue_messages_max = 100000000\n')


def start(shop: MembersTest, count: int) -> list[Node]:
    file = shop.new_folder() / "godwit.toml"
    file.write_text(CONFIG)
    nodes = shop.make_nodes({"storage.shards": 16})[:count]
    for node in nodes:
        node.command = [*(alone(node.command) if count == 1 else node.command), "--config", str(file)]
    shop.start(*nodes)
    shop.wait_until_ready(*nodes)
    shop.wait(lambda: any('godwit_connector_up{connector="h"} 1' in node.page("metrics") for node in nodes), "the history")
    if count > 1:
        shop.wait(lambda: min(one["shards_led"] for one in nodes[0].view()["nodes"]) == 5, "every node to lead")
    return nodes


def fill(node: Node, root: str, count: int) -> None:
    """Each device sends in turn. A PUBACK of success has four bytes."""
    packets = [mqtt.packet(mqtt.PUBLISH, 2, mqtt.text(f"{root}/d{device}/state") + (device % WINDOW + 1).to_bytes(2, "big") + b"\0"
                           + b'{"temp": %.2f, "humidity": %.1f, "battery": %d, "state": "running"}'
                           % (random.gauss(20, 3), random.gauss(50, 9), random.randrange(100))) for device in range(DEVICES)]
    windows = [b"".join(packets[at:at + WINDOW]) for at in range(0, DEVICES, WINDOW)]
    with connected(node) as client, client.socket.makefile("rb") as answers:
        for at in range(count // WINDOW):
            client.send(windows[at % len(windows)])
            if answers.read(4 * WINDOW)[::4] != b"\x40" * WINDOW:
                raise RuntimeError("a message was refused")


def reader(node: Node, *words: str) -> subprocess.Popen[bytes]:
    return subprocess.Popen([program(), "sub", "-h", "127.0.0.1", "-p", str(node.ports.mqtt), *words], stdout=subprocess.DEVNULL)


def cost(_: argparse.Namespace) -> None:
    count = 1_000_000
    with workshop() as shop:
        [node] = start(shop, 1)
        with connected(node, "absent", **KEPT) as absent:
            absent.subscribe("q/#", qos=1)
        for _round in range(2):
            for root, name in (("q", "queue"), ("h", "history")):
                before = cpu_seconds([node.process.pid])
                fill(node, root, count)
                print(f"into the {name}: {(cpu_seconds([node.process.pid]) - before) / count * 1e6:.2f} us of CPU time a message", flush=True)
        for name, words in (("queue", ("-c", "-i", "absent", "-q", "1", "-t", "q/#")), ("history", ("--history", "h"))):
            begun = time.monotonic()
            if reader(node, *words, "-C", str(2 * count)).wait():
                raise RuntimeError("the reader has failed")
            print(f"out of the {name}: {2 * count / (time.monotonic() - begun):,.0f} messages a second")


def last_hundreds(node: Node, count: int) -> str:
    times = []
    for device in random.sample(range(DEVICES), 20):
        with connected(node) as client:
            begun = time.monotonic()
            client.send_subscribe(f"$history/h/last-100/h/d{device}/state")
            receive(client, bytearray(), 1 + min(100, count // DEVICES))
            times.append(1000 * (time.monotonic() - begun))
    return f"the last hundred of a topic in {times[0]:.0f} ms at first, {statistics.median(times):.0f} ms in the median, {max(times):.0f} at most"


def large(options: argparse.Namespace) -> None:
    with workshop() as shop:
        [node] = start(shop, 1)
        print(f"empty: {mebibytes(node)} MiB")
        fill(node, "h", options.count)
        print(f"when written: {mebibytes(node)} MiB")
        time.sleep(60)  # An idle store gives its memtables and its cache back within this time.
        print(f"at rest: {mebibytes(node)} MiB;", last_hundreds(node, options.count), flush=True)
        shop.stop(node)
        shop.start(node)
        shop.wait_until_ready(node)
        print(f"after a restart: {mebibytes(node)} MiB;", last_hundreds(node, options.count))
        print(f"on disk: {sum(one.stat().st_size for one in node.folder.rglob('*.sst')) >> 20} MiB")


def p99_of_pubacks(node: Node, seconds: float) -> float:
    times, end = [], time.monotonic() + seconds
    with connected(node) as client:
        while (begun := time.monotonic()) < end:
            client.publish("h/live", b"1", 1)
            times.append(1000 * (time.monotonic() - begun))
            time.sleep(0.002)
    return statistics.quantiles(times, n=100)[98]


def scans(_: argparse.Namespace) -> None:
    with workshop() as shop:
        nodes = start(shop, 3)
        fill(nodes[0], "h", 1_000_000)
        time.sleep(3)

        def total(name: str) -> float:
            return sum(node.metric(name) for node in nodes)

        for _round in range(3):
            quiet, losses = p99_of_pubacks(nodes[0], 5), total("godwit_leaders_lost_total")
            readers = [reader(nodes[number % 3], "--history", "h") for number in range(10)]
            shop.wait(lambda: total("godwit_history_readers") == 10, "the readers")  # Their own start is no load on a node.
            p99_of_pubacks(nodes[0], 0.5)
            read = total("godwit_history_messages_read_total")
            busy = p99_of_pubacks(nodes[0], 5)
            read = total("godwit_history_messages_read_total") - read
            for one in readers:
                one.kill()
                one.wait()
            print(f"p99 {quiet:.2f} ms alone, {busy:.2f} ms beside ten scans of {read / 5:,.0f} messages a second in all;",
                  f"{total('godwit_leaders_lost_total') - losses:.0f} leaders lost", flush=True)


def delayed(_: argparse.Namespace) -> None:
    count = 100_000
    with workshop() as shop:
        nodes = start(shop, 3)
        due = time.time() + 12
        earliest = {}

        def message(number: int) -> tuple[str, bytes]:
            seconds = int(due - (now := time.time())) + 1
            earliest[number] = now + seconds
            return f"$delayed/{seconds}/h/d{number}", b"%d" % number

        publish(nodes[0], map(message, range(count)))
        threading.Timer(due + 0.5 - time.time(), nodes[1].kill).start()
        time.sleep(max(0.0, due + 2 - time.time()))
        shop.wait(lambda: nodes[0].metric("godwit_delayed_messages") == 0, "the last message")
        with connected(nodes[2]) as client:
            client.subscribe("$history/h/first/#")
            got = [client.receive() for _ in range(count)]
            client.expect_silence()
        late = [int(one.properties["user_property"][0][1]) / 1000 - earliest[int(one.payload)] for one in got]
        print(f"{sum(times == 1 for times in collections.Counter(one.payload for one in got).values()):,} came once,",
              f"{1000 * min(late):.0f} ms to {max(late):.1f} s after their time, {statistics.median(late):.2f} s in the median")


def main() -> None:
    measures = {"cost": cost, "large": large, "scans": scans, "delayed": delayed}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("what", choices=measures)
    parser.add_argument("--count", type=int, default=10_000_000, help="a multiple of 100,000")
    options = parser.parse_args()
    measures[options.what](options)


if __name__ == "__main__":
    main()
