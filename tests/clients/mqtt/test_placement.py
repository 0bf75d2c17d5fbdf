"""Tests which I/O thread gets a connection, and how the metrics show it."""

import unittest

from kit.broker import BrokerTest, spread_over, wait_until
from kit.raw_client import RawClient


class Placement(BrokerTest):
    def connect(self, count):
        """Connects clients one after the other.

        Two clients that connect together may go to one thread, because the first is not counted
        yet.
        """
        clients = []
        for _ in range(count):
            client = RawClient(self.broker.port)
            self.addCleanup(client.socket.close)
            self.assertEqual(client.connect().reason, 0)
            clients.append(client)
        return clients

    def on_threads(self, metric="godwit_network_sockets"):
        return [self.broker.metric(metric, thread=str(number)) for number in range(2)]

    def test_a_small_load_gathers_on_one_thread(self):
        self.broker = self.start_open_broker(flags=["--io-threads", "2"])
        clients = self.connect(20)
        self.assertEqual(self.on_threads(), [20, 0])
        for client in clients:
            client.disconnect()
        wait_until(lambda: self.on_threads() == [0, 0], "the sockets to go")
        self.assertEqual(self.on_threads("godwit_network_placed_total"), [20, 0])

    def test_beyond_the_bound_connections_are_spread(self):
        flags = ["--io-threads", "2", "--set", "gather_connections_max=10"]
        self.broker = self.start_open_broker(flags=flags)
        self.connect(14)
        self.assertEqual(self.on_threads(), [10, 4])
        self.connect(12)
        self.assertEqual(self.on_threads(), [13, 13])

    def test_spread_fills_up_whichever_has_fewer(self):
        self.broker = self.start_open_broker(flags=spread_over(2))
        clients = self.connect(10)
        self.assertEqual(self.on_threads(), [5, 5])
        for client in clients[::2]:
            client.disconnect()
        wait_until(lambda: 0 in self.on_threads(), "the sockets of one thread to go")
        self.connect(5)
        self.assertEqual(self.on_threads(), [5, 5])

    def test_time_at_work_is_told_for_each_thread(self):
        self.broker = self.start_open_broker(flags=["--io-threads", "2"])
        client = self.connect(1)[0]

        def worked():
            return [self.broker.metric("godwit_io_busy_seconds_total", thread=thread) for thread in "01"]

        before = worked()

        def first_works_more():
            client.ping()
            first, second = (now - then for now, then in zip(worked(), before))
            return first > 2 * second

        wait_until(first_works_more, "time at work")


if __name__ == "__main__":
    unittest.main()
