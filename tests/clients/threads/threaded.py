"""The tests of threads share these nodes, and a load that knows which messages were acknowledged."""

import concurrent.futures
import contextlib
import itertools
import threading

from kit import mqtt_packets as mqtt
from kit.administration import AdminOfCluster
from kit.members import KEPT, SHARDS, alone, with_settings
from kit.raw_client import Closed
from kit.threads import expect_workers, several

PUBLISHERS = 4
WINDOW = 10
MESSAGES_MAX = 50_000  # A publisher ends after so many.


class ThreadsTest(AdminOfCluster):
    def make_threaded(self, count, **settings):
        nodes = self.make_steered(**{"limits.queue_messages_max": 1_000_000}, **settings)[:count]
        if count == 1:
            nodes[0].command = alone(nodes[0].command)
        return nodes

    def start_with(self, nodes, *threads):
        """Starts the nodes, which take these numbers of threads of each kind in turn."""
        for node, count in zip(nodes, itertools.cycle(threads)):
            node.command = with_settings(node.command, several(count, node.command != alone(node.command)))
            node.start()
        self.wait_until_ready(*nodes)
        for node, count in zip(nodes, itertools.cycle(threads)):
            expect_workers(self.metrics_of(node), min(count, SHARDS))
        return nodes

    def metrics_of(self, node):
        return self.wait(lambda: node.page("metrics"), "the metrics")

    def admitted(self, node, client_id, **settings):
        """A node may refuse a client while a shard elects its leader."""
        def attempt():
            client, answer = self.attempt(node, client_id, **settings)
            return answer.reason == 0 and client

        return self.wait(attempt, f"a connection of {client_id}")


class Flows:
    """Publishers send to absent sessions in turn, at QoS 1. Twelve sessions reach every shard."""

    def __init__(self, test, nodes, name="data", readers=12):
        self._test = test
        self._owed = {f"{name}-{number}": [] for number in range(readers)}
        self._is_over = threading.Event()
        for reader in self._owed:
            client = test.admitted(nodes[0], reader, **KEPT)
            test.assertEqual(client.subscribe(reader, qos=1), [1])
            client.disconnect()
        self._publishers = [test.admitted(nodes[number % len(nodes)], f"to-{name}-{number}") for number in range(PUBLISHERS)]

    @property
    def acknowledged(self):
        return sum(map(len, self._owed.values()))

    @contextlib.contextmanager
    def running(self):
        with concurrent.futures.ThreadPoolExecutor(PUBLISHERS) as pool:
            runs = [pool.submit(self._publish, *one) for one in enumerate(self._publishers)]
            try:
                yield self
            finally:
                self._is_over.set()
            for one in runs:
                one.result()

    def wait_for_more(self, count=200):
        wanted = self.acknowledged + count
        self._test.wait(lambda: self.acknowledged >= wanted, f"{count} further acknowledgements")

    def _publish(self, publisher, client):
        unanswered = {}
        with contextlib.suppress(Closed, ConnectionError):
            for number, reader in zip(range(MESSAGES_MAX), itertools.cycle(self._owed)):
                unanswered[client.send_publish(reader, b"%d %d" % (publisher, number), 1)] = reader, number
                if len(unanswered) < WINDOW:
                    continue
                answer = client.receive()
                if answer.kind != mqtt.PUBACK or self._is_over.is_set():
                    return
                reader, number = unanswered.pop(answer.packet_id)
                if answer.reason < 0x80:
                    self._owed[reader].append((publisher, number))

    def check(self, node):
        """Each session has all that was acknowledged, and in the order of each publisher."""
        for reader, owed in self._owed.items():
            client, missing, came = self._test.admitted(node, reader, **KEPT), set(owed), {}
            with contextlib.suppress(TimeoutError):
                while missing:
                    message = tuple(map(int, client.receive_message().payload.split()))
                    missing.discard(message)
                    came[message] = True
            self._test.assertEqual(missing, set(), f"lost for {reader}")
            self._test.assertEqual(sorted(came, key=lambda one: one[0]), sorted(came), f"the order for {reader}")
            client.cut()
