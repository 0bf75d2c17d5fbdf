"""Measures the delay of many devices beside a client that sends a hundred times its rate.

The devices publish at QoS 1 to ten subscribers, and stay within the rate that every client has. The flooder publishes at
QoS 0 to four subscribers of its own, as far as its socket takes the bytes. Each run has a new node with one I/O thread.
The four ways take turns, and each figure is the median of the rounds.
"""

import argparse
import concurrent.futures
import contextlib
import os
import socket
import threading
import time

from bench.connector_costs import PAYLOAD_BYTES, compare, judge, load, start_godwit
from bench.harness import procfs
from kit import mqtt_packets as mqtt
from kit.broker import program, table
from kit.raw_client import RawClient

EXCESS = 100
READERS = 4
STEP_SECONDS = 0.01
PACKET = mqtt.packet(mqtt.PUBLISH, 0, mqtt.text("flood") + bytes(PAYLOAD_BYTES))


def flood(flooder: socket.socket, readers: list[socket.socket], per_second: int, stop: threading.Event) -> float:
    """Returns the messages a second that each reader has got."""
    batch = memoryview(PACKET * round(per_second * STEP_SECONDS))
    unsent, room, received = batch, bytearray(1 << 20), 0
    began = due = time.monotonic()
    while not stop.wait(due - time.monotonic()):
        due += STEP_SECONDS
        with contextlib.suppress(BlockingIOError):
            unsent = unsent[flooder.send(unsent):] or batch
        for reader in readers:
            with contextlib.suppress(BlockingIOError):
                received += reader.recv_into(room)
    return received / len(PACKET) / len(readers) / (time.monotonic() - began)


def measure(options: argparse.Namespace, name: str, excess: int) -> tuple[float, float, float]:
    config = "io_threads = 1\n" + table("[rate]", client_id="exempt") + table("[rate]", messages_per_second=options.rate)
    with contextlib.ExitStack() as stack:
        broker = start_godwit(stack, config=config)
        clients = [stack.enter_context(RawClient(broker.port, version=mqtt.V311)) for _ in range(1 + READERS)]
        for number, client in enumerate(clients):
            client.connect(f"reader{number}" if number else name, keep_alive=0)
            if number:
                client.subscribe("flood")
            client.socket.setblocking(False)
        flooder, *readers = (client.socket for client in clients)
        stop = threading.Event()
        pool = stack.enter_context(concurrent.futures.ThreadPoolExecutor())
        passed = pool.submit(flood, flooder, readers, excess * options.rate, stop)
        try:
            result = load(options, port=broker.port, publishers=options.devices, rate=options.messages)
        finally:
            stop.set()
        return result["latency_p99_us"], result["latency_p50_us"], passed.result()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--godwit", help="the program to measure")
    parser.add_argument("--load", help="a godwit_load to use")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=float, default=3, help="the length of a run")
    parser.add_argument("--devices", type=int, default=500)
    parser.add_argument("--messages", type=int, default=5_000, help="the messages a second of all devices together")
    parser.add_argument("--rate", type=int, default=1_000, help="messages_per_second of each client")
    options = parser.parse_args()
    os.environ["GODWIT_BIN"] = os.path.abspath(options.godwit or program())
    print(", ".join(f"{name}: {value}" for name, value in procfs.machine().items()), __doc__, sep="\n\n")
    ways = {"silent": lambda: measure(options, "flooder", 0),
            "at its rate": lambda: measure(options, "flooder", 1),
            "flooding, limited": lambda: measure(options, "flooder", EXCESS),
            "flooding, unlimited": lambda: measure(options, "exempt", EXCESS)}
    silent, lawful, limited, unlimited = compare(options, ways, "Delivery, p99 in µs", "p50 in µs",
                                                 "Flooder's messages a second, with its burst")
    for name, before in [("silent", silent), ("at its rate", lawful)]:
        judge(f"Against the client when it is {name}, the p99 changes by {limited / before - 1:+.0%} "
              f"({unlimited / before - 1:+.0%} without the limit); the target is at most +20%", limited <= 1.2 * before)


if __name__ == "__main__":
    main()
