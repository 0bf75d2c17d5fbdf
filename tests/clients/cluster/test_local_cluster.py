"""`./dev cluster`: three nodes that end with the command that started them, and know each other."""

import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import unittest

from kit import mqtt_packets as mqtt
from kit.broker import TOP, program, wait_until
from kit.broker_cluster import BrokerCluster
from kit.members import MembersTest, with_settings
from kit.programs import Program
from kit.raw_client import RawClient
from kit.reserved_ports import HOST, reserve_row
from kit.small_disk import WANTS_HALF, SmallDisk

SECONDS_MAX = 60
SUCCESS, QUOTA_EXCEEDED = 0x00, 0x97


class LocalCluster(unittest.TestCase):
    def test_no_node_stays_behind(self):
        for ending in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            with self.subTest(ending.name), tempfile.TemporaryDirectory() as folder:
                command, ports = self._started_in(folder)
                for port in ports:
                    socket.create_connection((HOST, port), SECONDS_MAX).close()
                with command:
                    command.send_signal(ending)
                    self.assertEqual(command.wait(SECONDS_MAX), 0)
                for port in ports:
                    with self.assertRaises(ConnectionRefusedError):
                        socket.create_connection((HOST, port), SECONDS_MAX)

    def test_a_node_whose_folder_is_deleted_is_filled(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        command = Program([*self._words(folder), "--edges", "1"], stdin=subprocess.PIPE)
        self.addCleanup(command.process.stdin.close)
        self.addCleanup(command.end)
        self.addCleanup(command.process.terminate)

        def type_in(line, answer):
            before = len(command.lines())
            print(line, file=command.process.stdin, flush=True)
            wait_until(lambda: any(answer in said for said in command.lines()[before:]), answer)

        wait_until(lambda: any("`kill 2`" in line for line in command.lines()), "the commands")
        type_in("start 2", "node 2 runs already")
        type_in("kill 9", "Type `kill 2`")
        type_in("kill 2", f"if you delete {folder}/node-2 first")
        shutil.rmtree(f"{folder}/node-2")
        type_in("start 2", "node 2 is ready")
        type_in("status", "65 of 65 vote")
        type_in("stop 6", "node 6 has ended with exit code 0")

    @staticmethod
    def _words(folder):
        first = reserve_row(18)
        return [sys.executable, str(TOP / "tools" / "local_cluster.py"), "--godwit", program(),
                "--folder", folder, "--port", str(first), "--http-port", str(first + 6),
                "--cluster-port", str(first + 12)]

    def _started_in(self, folder):
        """Starts the command, and returns it with the ports that it printed."""
        command = subprocess.Popen(self._words(folder), stdin=subprocess.DEVNULL,
                                   stdout=subprocess.PIPE, text=True, preexec_fn=ignore_interrupts)
        told = [command.stdout.readline() for _ in range(4)]
        if told[3]:
            return command, [int(line.split()[2].rsplit(":", 1)[1]) for line in told[:3]]
        command.communicate()
        raise AssertionError("three nodes do not start")


class Stop(MembersTest):
    def test_keeps_nobody_waiting_elsewhere(self):
        """SUBACK waits for all fronts of all nodes, and one of these fronts has no work left."""
        first, second, _ = self.start_nodes(
            {"io_threads": 2, "drain_seconds": 3600, "limits.close_grace_seconds": 3600})
        with RawClient(first.ports.mqtt) as vanished, RawClient(second.ports.mqtt) as other:
            vanished.connect("vanished")  # The client never closes its socket, so the node waits.
            other.connect("other")
            first.stop()
            vanished.expect(mqtt.DISCONNECT)
            # The idle front hears of the stop with the other, and has taken a turn after one SUBACK.
            other.subscribe("new")
            other.subscribe("newer")
            self.assertGreater(first.metric("godwit_network_sockets"), 0)

    def test_hands_its_shards_over_whatever_its_clients_do(self):
        cluster = BrokerCluster("drain_seconds = 1\n").start()
        self.addCleanup(cluster.stop)
        first, *others = cluster.nodes
        with RawClient(first.ports.mqtt) as vanished:
            vanished.connect("vanished")
            first.stop()
            first.process.wait(SECONDS_MAX)
            # Without a handover, the others would first have to notice that the node is missing.
            self.assertEqual(sum(node.metric("godwit_shards_led") for node in others), 64)


class ClusterPage(unittest.TestCase):
    def test_every_node_knows_the_others(self):
        cluster = BrokerCluster().start()
        self.addCleanup(cluster.stop)
        first, _, third = cluster.nodes
        with RawClient(third.ports.mqtt) as client:
            client.connect("client")
            self._wait_for(first, lambda nodes: [node["clients"] for node in nodes] == [0, 0, 1])
        self._wait_for(first, lambda nodes: [node["state"] for node in nodes] == ["up"] * 3
                       and [node["reaches"] for node in nodes] == [[2, 3], [1, 3], [1, 2]]
                       and sum(node["shards_led"] for node in nodes) == 64)
        third.kill()
        self._wait_for(first, lambda nodes: [node["state"] for node in nodes] == ["up", "up", "down"]
                       and [nodes[2][name] for name in ("clients", "shards_led", "reaches")] == [0, 0, []])

    def _wait_for(self, node, holds):
        deadline = time.monotonic() + SECONDS_MAX
        while not ((nodes := node.view().get("nodes")) and holds(nodes)):
            self.assertLess(time.monotonic(), deadline, nodes)
            time.sleep(0.1)


class FullDisks(MembersTest):
    def test_are_everybodys_affair_if_no_majority_has_space(self):
        """P-6: a message is refused before any processing, also at a node that has space."""
        first, *others = nodes = self.make_nodes()
        for node in others:
            node.command = [*SmallDisk(self, node.folder).fill_beyond_half().wrapper, *node.command]
        self.start(*nodes)
        self.wait_until_whole(*nodes)
        usual = others[0].command
        self._wait_for_answer(first, SUCCESS)
        self._restart(others[0], with_settings(usual, WANTS_HALF))
        # While the others have space, the full node leaves the load balancer.
        self.wait(lambda: others[0].metric("godwit_not_ready", "disk_space") == 1 and not others[0].is_ready(),
                  "the full node to leave")
        self._restart(others[1], with_settings(others[1].command, WANTS_HALF))
        # When all nodes refuse, all stay ready, so that subscribers can empty their queues.
        self.wait_until_ready(*nodes)
        self._wait_for_answer(first, QUOTA_EXCEEDED)
        self.wait(lambda: [node["state"] for node in first.view().get("nodes", ())]
                  == ["up", "lacks space", "lacks space"], "the states of the nodes")
        self._restart(others[0], usual)
        self.wait_until_ready(others[0])
        self._wait_for_answer(first, SUCCESS)

    def _restart(self, node, command):
        node.kill()
        node.command = command
        node.start()

    def _wait_for_answer(self, node, wanted):
        with RawClient(node.ports.mqtt) as client:
            client.connect("publisher")
            self.wait(lambda: client.publish("topic", b"value", qos=1) == wanted, f"the answer {wanted:#x}")


def ignore_interrupts():
    """Ignores SIGINT, as a shell does for a background command."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)


if __name__ == "__main__":
    unittest.main()
