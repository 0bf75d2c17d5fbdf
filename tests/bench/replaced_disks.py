"""Measures how long publishers pause while three nodes get empty disks, one after the other.

Each node is killed as soon as the one before is ready. A publisher sends a message every 20 ms, and
goes to the next node when its connection ends. Half of them keep their sessions, half use QoS 2.
"""

import argparse
import itertools
import shutil
import tempfile
import threading
import time

from kit.broker import wait_until
from kit.members import KEPT
from kit.nodes import NODES, LocalCluster, Node, Ports
from kit.raw_client import Closed, RawClient
from kit.reserved_ports import reserve_ports

PUBLISHERS = 24
INTERVAL_SECONDS = 0.02
LAST_SECONDS = 5  # The run goes on so long after the last node is ready.


class Publisher(threading.Thread):
    def __init__(self, number: int, nodes: list[Node], is_over: threading.Event) -> None:
        super().__init__(name=f"publisher-{number}", daemon=True)
        self._nodes = itertools.islice(itertools.cycle(nodes), number, None)
        self._is_over = is_over
        self.qos, self.is_kept = 1 + number % 2, number % 4 >= 2
        self.acknowledged: list[float] = []

    def run(self) -> None:
        while not self._is_over.wait(INTERVAL_SECONDS):
            try:
                with RawClient(next(self._nodes).ports.mqtt) as client:
                    self._publish(client)
            except (Closed, OSError, AssertionError):
                pass  # The node was killed, or has sent DISCONNECT.

    def _publish(self, client: RawClient) -> None:
        if client.connect(self.name, **(KEPT if self.is_kept else {})).reason != 0:
            return
        while not self._is_over.wait(INTERVAL_SECONDS) and client.publish("flow", b"x", self.qos) == 0:
            self.acknowledged.append(time.monotonic())

    def longest_pause(self, since: float) -> float:
        """Counts only the part of a pause that lies after `since`."""
        return max(end - max(begin, since) for begin, end in itertools.pairwise(self.acknowledged))


def measure(cluster: LocalCluster) -> None:
    cluster.wait_until_ready()
    with RawClient(cluster.nodes[0].ports.mqtt) as reader:
        reader.connect("reader", **KEPT)
        reader.subscribe("flow", qos=2)
        reader.disconnect()
    is_over = threading.Event()
    publishers = [Publisher(number, cluster.nodes, is_over) for number in range(PUBLISHERS)]
    for one in publishers:
        one.start()
    wait_until(lambda: all(len(one.acknowledged) > 50 for one in publishers), "the first messages")

    began = time.monotonic()
    for node in cluster.nodes:
        node.kill()
        shutil.rmtree(node.folder)
        node.start()
        wait_until(node.is_ready, f"node {node.number} to be ready")
    cluster.wait_until_ready()
    ready = time.monotonic()
    wait_until(lambda: all(one.acknowledged[-1] > ready + LAST_SECONDS for one in publishers), "the last messages")
    is_over.set()

    print(f"All nodes were replaced and ready after {ready - began:.1f} s.")
    for is_kept, qos in itertools.product((False, True), (1, 2)):
        some = [one for one in publishers if (one.is_kept, one.qos) == (is_kept, qos)]
        whole, late = (max(one.longest_pause(since) for one in some) for since in (began, ready))
        print(f"  {'kept ' if is_kept else 'clean'} session, QoS {qos}: longest pause {whole:4.1f} s, "
              f"after all were ready {late:4.1f} s", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("godwit", help="the program")
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--shards", type=int, default=64)
    arguments = parser.parse_args()
    for _ in range(arguments.runs):
        with tempfile.TemporaryDirectory(prefix="godwit-disks-") as folder:
            cluster = LocalCluster(arguments.godwit, folder, [Ports(*reserve_ports(3)) for _ in range(NODES)],
                                   ["--set", f"storage.shards={arguments.shards}"])
            cluster.start()
            try:
                measure(cluster)
            finally:
                cluster.stop()


if __name__ == "__main__":
    main()
