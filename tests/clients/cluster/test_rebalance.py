"""`godwit cluster rebalance` spreads the connections over the nodes."""

import collections
import contextlib
import random
import subprocess
import unittest

from kit import mqtt_packets as mqtt
from kit.broker import program, readable
from kit.members import KEPT, MembersTest, steer, with_settings
from kit.raw_client import RawClient
from kit.reserved_ports import HOST

USE_ANOTHER_SERVER, SERVER_SHUTTING_DOWN = 0x9C, 0x8B


class Fleet:
    """Persistent clients that reconnect when they are sent away. `choose` maps a DISCONNECT to a port."""

    def __init__(self, test, ports, choose):
        self._test, self._choose = test, choose
        self.moves = collections.Counter()
        self.reasons = set()
        self._clients = {}
        for number, port in enumerate(ports):
            self._connect(f"device-{number}", port)
        test.addCleanup(lambda: [client.socket.close() for _, client in self._clients.values()])

    def _connect(self, name, port):
        client = RawClient(port)
        answer = client.connect(name, keep_alive=0, **KEPT)
        self._test.assertEqual((answer.reason, answer.session_present), (0, name in self.moves))
        self._clients[client.socket] = name, client

    def serve(self):
        for socket in readable(self._clients, 0.05):
            name, client = self._clients.pop(socket)
            with client:
                disconnect = client.expect(mqtt.DISCONNECT)
            self.reasons.add(disconnect.reason)
            self.moves[name] += 1
            self._connect(name, self._choose(disconnect))

    def per_port(self):
        return collections.Counter(socket.getpeername()[1] for socket in self._clients)


def follow_reference(disconnect):
    return int(disconnect.properties["server_reference"].rsplit(":", 1)[1])


class Rebalance(MembersTest):
    def make_named_nodes(self, count):
        nodes = self.make_nodes(count=count)
        for node in nodes:
            node.command = with_settings(node.command, {"cluster.client_address": f"{HOST}:{node.ports.mqtt}"})
        return nodes

    def rebalance(self, node, fleet, *flags):
        """Returns the exit code and the output of the command."""
        self.wait(lambda: sum(one["clients"] for one in node.view()["nodes"]) == fleet.per_port().total(),
                  "all clients to be counted")
        words = [program(), "cluster", "rebalance", *flags, "--directory", str(node.folder)]
        with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as command:
            with contextlib.ExitStack() as on_failure:
                on_failure.callback(command.kill)
                while command.poll() is None:
                    fleet.serve()
                on_failure.pop_all()
            return command.returncode, command.stdout.read()

    def test_clients_follow_the_reference_and_each_reconnects_once(self):
        nodes = self.make_named_nodes(3)
        self.start(*nodes)
        self.wait_until_even(*nodes)
        fleet = Fleet(self, [nodes[0].ports.mqtt] * 90, follow_reference)
        takeovers = sum(node.metric("godwit_session_takeovers_total") for node in nodes)
        code, said = self.rebalance(nodes[1], fleet, "--rate", "50")
        self.assertEqual(code, 0, said)
        self.assertIn("Connections: 30, 30, 30. They are even.", said)
        self.assertEqual(list(fleet.moves.values()), [1] * 60)
        self.assertEqual(fleet.reasons, {USE_ANOTHER_SERVER})
        self.assertEqual(nodes[0].metric("godwit_clients_moved_total"), 60)
        self.assertEqual(sum(node.metric("godwit_session_takeovers_total") for node in nodes), takeovers)

    def test_a_load_balancer_that_asks_for_readiness_spreads_them(self):
        nodes = self.start_nodes()
        self.wait_until_even(*nodes)
        chance = random.Random(1)

        def any_ready(_):
            return chance.choice([node.ports.mqtt for node in nodes if node.is_ready()])

        fleet = Fleet(self, [node.ports.mqtt for node in nodes[:2]] * 45, any_ready)
        code, said = self.rebalance(nodes[0], fleet)
        self.assertEqual(code, 0, said)
        self.assertEqual(list(fleet.per_port().values()), [30] * 3)
        self.assertEqual(list(fleet.moves.values()), [1] * 30)
        self.assertEqual(fleet.reasons, {SERVER_SHUTTING_DOWN})
        self.wait_until_ready(*nodes)

    def test_a_new_node_may_begin_it(self):
        nodes = self.make_named_nodes(4)
        self.start(*nodes[:3])
        self.wait_until_even(*nodes[:3])
        fleet = Fleet(self, [node.ports.mqtt for node in nodes[:3]] * 20, follow_reference)
        nodes[3].command = with_settings(nodes[3].command, {"cluster.rebalance_on_start": "true"})
        nodes[3].start()
        self.wait(lambda: fleet.serve() or list(fleet.per_port().values()) == [15] * 4, "even numbers")
        self.wait_for_event(nodes[3], "rebalance_ended")

    def test_it_can_be_ended_at_another_node(self):
        nodes = self.make_named_nodes(3)
        self.start(*nodes)
        self.wait_until_even(*nodes)
        fleet = Fleet(self, [nodes[0].ports.mqtt] * 90, follow_reference)
        words = [program(), "cluster", "rebalance", "--rate", "1", "--directory", str(nodes[0].folder)]
        with subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as command:
            self.wait(lambda: fleet.serve() or fleet.moves, "the first move")
            self.assertEqual(nodes[0].metric("godwit_not_ready", "rebalancing"), 1)
            self.assertEqual(steer(nodes[2], "rebalance", "--stop").returncode, 0)
            self.assertIn("They stay uneven. The rebalance was ended early", command.communicate()[1])
        self.assertEqual(command.returncode, 1)
        self.assertLess(nodes[0].metric("godwit_clients_moved_total"), 60)


if __name__ == "__main__":
    unittest.main()
