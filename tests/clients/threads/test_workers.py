"""Nodes with workers lose nothing with odd numbers of threads, in a stall, beside a hot shard or in a stop."""

import concurrent.futures
import contextlib
import http.client
import os
import time
import unittest

from kit import mqtt_packets as mqtt
from kit.broker import DEADLINE_SECONDS
from kit.members import KEPT, Data
from kit.metrics_page import sum_of
from kit.paused_thread import paused_thread
from kit.raw_client import Closed, RawClient
from kit.reserved_ports import HOST
from kit.threads import cpu_by_thread
from threaded import Flows, ThreadsTest

STALL_SECONDS = 3
PROBE_SECONDS = 0.1
STORMERS = 4
CONNECTS_MAX = 2000  # Each of them ends after so many.


def probe(node, path):
    with contextlib.closing(http.client.HTTPConnection(HOST, node.ports.http, timeout=DEADLINE_SECONDS)) as connection:
        connection.request("GET", path)
        return connection.getresponse().status


def storm(node, connects):
    """Clients with wills take each other's sessions and vanish, until the node no longer listens."""
    for number in range(CONNECTS_MAX):
        try:
            with RawClient(node.ports.mqtt) as client:
                client.connect(f"storm-{number % 50}", will=mqtt.Will("gone", b"x", 1), **KEPT)
                connects.append(number)
                client.send_subscribe("gone", qos=1)
        except ConnectionRefusedError:
            return
        except (Closed, ConnectionError):
            continue


class Cases:
    def test_the_number_of_threads_changes_after_a_stop_and_after_a_kill(self):
        nodes = self.start_with(self.make_threaded(self.NODES), 1, 2, 4)
        data = Data(self, nodes[0], "early")
        self.stop(*nodes)
        self.start_with(nodes, 4, 1, 3)
        for name, threads in (("first", (3, 4, 1)), ("second", (1, 2, 2))):
            with Flows(self, nodes, name).running() as flows:
                flows.wait_for_more()
                for node in nodes:
                    node.kill()
            self.start_with(nodes, *threads)
            flows.check(nodes[-1])
        data.check_all(nodes[-1])

    def test_pings_and_probes_are_answered_while_a_worker_stands_still(self):
        self.stall("shard-1")

    def test_clients_stay_while_no_worker_can_step_in(self):
        """A node of a cluster renews no lease then, so it pauses its clients (docs/clustering.md)."""
        self.stall("shard-0", "shard-1", answers_pings=self.NODES == 1)

    def stall(self, *workers, answers_pings=True):
        nodes = self.start_with(self.make_threaded(self.NODES), 2)
        here, flows = nodes[0], Flows(self, nodes)
        clients = [self.admitted(here, f"pinger-{number}", **KEPT) for number in range(8)]
        with contextlib.ExitStack() as load:
            # The load begins in the pause, since a busy worker might be caught with a lock in its hands.
            with contextlib.ExitStack() as pauses:
                for name in workers:
                    pauses.enter_context(paused_thread(here.process.pid, name))
                load.enter_context(flows.running())
                end = time.monotonic() + STALL_SECONDS
                while time.monotonic() < end:
                    for client in clients if answers_pings else ():
                        client.ping()
                    self.assertEqual([probe(here, "/livez"), probe(here, "/metrics")], [200, 200])
                    self.assertIn(probe(here, "/readyz"), (200, 503))
                    time.sleep(PROBE_SECONDS)
            for client in clients:
                client.ping()
            flows.wait_for_more()
        self.wait_until_ready(*nodes)
        flows.check(here)

    def test_a_stop_in_a_storm_is_orderly(self):
        nodes, connects = self.start_with(self.make_threaded(self.NODES), 3), []
        with Flows(self, nodes).running() as flows, concurrent.futures.ThreadPoolExecutor(STORMERS) as pool:
            storms = [pool.submit(storm, nodes[0], connects) for _ in range(STORMERS)]
            flows.wait_for_more()
            self.wait(lambda: len(connects) > 50, "the storm")
            self.stop(nodes[0])
        for one in storms:
            one.result()
        self.start_with(nodes[:1], 3)
        flows.check(nodes[0])


class ThreeNodes(Cases, ThreadsTest):
    NODES = 3


class Alone(Cases, ThreadsTest):
    NODES = 1

    def test_more_threads_than_shards_and_cores_serve(self):
        [node] = self.make_threaded(1)
        node.command = ["taskset", "--cpu-list", str(min(os.sched_getaffinity(0))), *node.command]
        self.start_with([node], 64)
        self.wait_for_event(node, "too_many_threads")
        self.assertLessEqual(node.metric("godwit_process_granted_cpus"), 1)
        Data(self, node).check_all(node)
        self.stop(node)

    def test_a_hot_shard_leaves_room_for_others(self):
        [node] = self.start_with(self.make_threaded(1), 4)
        with Flows(self, [node], "hot", readers=1).running() as flows:
            flows.wait_for_more(3000)
            Data(self, node).check_all(node)
        flows.check(node)

    def test_the_metrics_have_the_time_of_each_thread(self):
        [node] = self.start_with(self.make_threaded(1), 1)
        before = cpu_by_thread(self.metrics_of(node))
        Data(self, node)
        after, later = cpu_by_thread(self.metrics_of(node)), self.metrics_of(node)
        for name in ("io-0", "commit", "service"):
            self.assertGreater(after[name], before[name], name)
        self.assertLessEqual(sum(after.values()), sum_of(later, "godwit_process_cpu_seconds_total"))
        load = self.admin_at(node).items("/nodes")[0]["load"]
        self.assertEqual({one["thread"] for one in load["threads"]}, set(after))
        self.assertTrue(0 < load["synced_microseconds"] < load["uptime_microseconds"], load)


if __name__ == "__main__":
    unittest.main()
