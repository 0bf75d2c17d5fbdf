"""Many edge nodes, at once and one after the other, and those that fall silent for good."""

import signal
import time
import unittest

from kit.administration import AdminOfCluster
from kit.broker import DEADLINE_SECONDS
from kit.members import Data

SILENCE_SECONDS = 60


class Crowds(AdminOfCluster):
    def setUp(self):
        super().setUp()
        self.nodes = self.start_nodes()
        self.storage = self.nodes[0]
        self.data = Data(self, self.storage)

    def test_twenty_come_and_go_at_once(self):
        edges = self.start_edges(self.storage, 20)
        self.expect_edges(self.nodes + edges, edges)
        clients = [self.connected(edge, f"at-{edge.number}", "all/+") for edge in edges]
        for number, publisher in enumerate(clients):
            for qos in (0, 1):
                publisher.publish(f"all/{number}", b"x", qos)
                self.assertEqual({client.receive_message().topic for client in clients}, {f"all/{number}"})
        for client in clients:
            client.disconnect()
        self.stop(*edges)
        self.expect_edges(self.nodes, [])
        self.data.check_all(self.storage)

    def test_a_hundred_starts_get_a_hundred_ids_and_leave_nothing(self):
        reader, edge, ids = self.connected(self.storage, "reader", "starts"), self.make_edge(self.storage), set()
        files = self.storage.metric("godwit_process_open_fds")
        for number in range(100):
            edge.start()
            self.wait_until_ready(edge)
            ids.add(self.wait(lambda: edge.metric("godwit_cluster_node_id"), "the id"))
            with self.connected(edge, f"start-{number}") as publisher:
                self.assertEqual(publisher.publish("starts", bytes([number]), 1), 0)
            self.assertEqual(reader.receive_message().payload, bytes([number]))
            if number % 2:
                self.stop(edge)
            else:
                edge.kill()
        self.assertEqual(len(ids), 100)
        self.expect_edges(self.nodes, [])
        self.wait(lambda: self.storage.metric("godwit_process_open_fds") < files + 20, "the sockets to close")
        self.data.check_all(self.storage)

    def test_silent_ones_are_dropped_after_a_minute_and_end_if_they_wake(self):
        killed, frozen, staying = self.start_edges(self.storage, 3)
        killed.kill()
        frozen.process.send_signal(signal.SIGSTOP)
        began = time.monotonic()
        self.expect_edges([*self.nodes, staying], [staying], SILENCE_SECONDS + DEADLINE_SECONDS)
        self.assertGreater(time.monotonic() - began, SILENCE_SECONDS - 5)
        frozen.process.send_signal(signal.SIGCONT)
        self.wait(lambda: not frozen.runs, "the dropped node to end")
        self.assertEqual(frozen.process.returncode, 1)
        self.wait_for_event(frozen, "edge_dropped")
        frozen.start()
        self.wait_until_ready(frozen)
        self.data.check_all(frozen)


if __name__ == "__main__":
    unittest.main()
