"""The HTTP door keeps its promises while four I/O threads serve it."""

import concurrent.futures
import unittest

from kit import tls_client
from kit.broker import SPREAD, wait_until
from kit.http_door import DoorClient, DoorTest, payloads_of
from kit.raw_client import RawClient
from kit.tls_broker import TlsTest, listener

THREADS = 4
# The chance that so many names leave a thread out is below one in ten million.
NAMES = [f"n{number}" for number in range(64)]


class Threads(DoorTest, TlsTest):
    def start_threads(self, config="", shard_threads=1):
        self.start_door(f"io_threads = {THREADS}\nshard_threads = {shard_threads}\n{SPREAD}{config}")

    def by_thread(self, name):
        return [self.broker.metric(name, thread=str(thread)) for thread in range(THREADS)]

    def threads_of_queues(self):
        """Tells for each thread whether it serves one of many queues."""
        for name in NAMES:
            self.door().fetch(name, "t")
        return [count > 0 for count in self.by_thread("godwit_network_sockets")]

    def test_every_thread_serves_queues(self):
        self.start_threads()
        self.assertEqual(self.threads_of_queues(), [True] * THREADS)
        self.door().publish("t", b"1", b"2")
        one, other = self.door(), self.door()
        acks = {name: one.fetch(name, "t", max=1)["ack"] for name in NAMES[:8]}
        for name, ack in acks.items():
            self.assertEqual(payloads_of(other.fetch(name, "t", ack=ack)), [b"2"])

    def test_the_exchange_of_shard_threads_gets_no_clients(self):
        self.start_threads(shard_threads=2)
        for name in NAMES[:THREADS]:
            self.enterContext(RawClient(self.broker.port)).connect(name)
        self.assertEqual(self.threads_of_queues(), [False, True, True, True])

    def test_answered_messages_keep_their_order_on_every_thread(self):
        self.start_threads()
        streams = [self.door().listen("t", qos=1) for _ in range(THREADS)]
        self.assertEqual(self.by_thread("godwit_network_sockets"), [1] * THREADS)
        doors = [self.door() for _ in range(THREADS)]
        doors[0].fetch("q", "t")
        for number, name in enumerate(NAMES):
            key = {"Idempotency-Key": name} if number % 3 else {}
            doors[number % THREADS].topic("POST", "t", name.encode(), key).expect(200)
        for stream in streams:
            self.assertEqual([stream.event()["data"]["payload"] for _ in NAMES], NAMES)
        self.assertEqual(payloads_of(doors[0].fetch("q", "t")), [name.encode() for name in NAMES])

    def test_racing_repeats_of_a_key_are_one_message(self):
        def insist_on_all(door):
            for key in NAMES[:16]:
                wait_until(lambda: door.topic("POST", "t", key.encode(), {"Idempotency-Key": key}).status == 200, key)

        self.start_threads()
        self.door().fetch("q", "t")
        with concurrent.futures.ThreadPoolExecutor(THREADS) as pool:
            list(pool.map(insist_on_all, [self.door() for _ in range(THREADS)]))
        self.assertEqual(payloads_of(self.door().fetch("q", "t")), [name.encode() for name in NAMES[:16]])
        self.assertGreater(self.broker.metric("godwit_door_moves_total"), 0)

    def test_tls_and_its_certificate_move_with_a_connection(self):
        self.start_threads(listener(self.server, "https", client_certificates="optional", identity="common_name",
                                    client_ca_file=self.authority.certificate))
        wrap = tls_client.wrap(tls_client.context(self.authority, self.authority.issue_client("carl")))
        carl = self.enterContext(DoorClient(self.broker.ports_of("https_door")[0], wrap=wrap))
        anonymous = self.door()
        for name in NAMES[:16]:
            large = name.encode() * 20_000
            self.assertEqual([door.fetch(name, name)["created"] for door in (carl, anonymous)], [True, True])
            carl.publish(name, large)
            self.assertEqual(payloads_of(carl.fetch(name, name)), [large])

    def test_a_stop_ends_the_streams_of_all_threads(self):
        self.start_threads()
        streams = [self.door().listen("t") for _ in range(THREADS)]
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            stopped = pool.submit(self.broker.stop)
            for stream in streams:
                with stream:
                    self.assertEqual(stream.event()["data"]["error"], "unavailable")
        self.assertEqual((stopped.result(), self.broker.faults()), (0, []))


if __name__ == "__main__":
    unittest.main()
