"""A node that stops refers its clients to another one, so a rollout moves each of them twice at most."""

import unittest

from kit import mqtt_packets as mqtt
from kit.members import KEPT, MembersTest
from kit.raw_client import RawClient
from kit.reserved_ports import HOST

USE_ANOTHER_SERVER = 0x9C


class Rollout(MembersTest):
    def connect(self, client_id, port):
        client = self.enterContext(RawClient(port))
        self.assertEqual(client.connect(client_id, **KEPT).reason, 0)
        return client

    def wait_until_seen(self, node, is_up, nodes):
        """A rollout notices readiness by a probe, which leaves the nodes time to notice it too."""
        self.wait(lambda: all((one["state"] == "up") == is_up for other in nodes if other is not node
                              for one in other.view()["nodes"] if one["address"] == node.address),
                  "the other nodes to notice")

    def roll(self, count):
        """The second rollout follows the first at once, as a roll-back may."""
        nodes = self.make_nodes(count=count)
        for node in nodes:
            node.command += ["--set", f"cluster.client_address={HOST}:{node.ports.mqtt}"]
        self.start(*nodes)
        self.wait_until_even(*nodes)
        ports = {f"client-{node.number}": node.ports.mqtt for node in nodes}
        clients = {name: self.connect(name, port) for name, port in ports.items()}
        for _ in range(2):
            moves = dict.fromkeys(clients, 0)
            for node in reversed(nodes):
                node.stop()
                for name in [name for name, port in ports.items() if port == node.ports.mqtt]:
                    farewell = clients[name].expect(mqtt.DISCONNECT)
                    self.assertEqual(farewell.reason, USE_ANOTHER_SERVER)
                    clients[name].socket.close()
                    ports[name] = int(farewell.properties["server_reference"].rpartition(":")[2])
                    clients[name] = self.connect(name, ports[name])
                    moves[name] += 1
                self.expect_end(node)
                self.wait_until_seen(node, False, nodes)
                node.start()
                self.wait_until_ready(*nodes)
                self.wait_until_seen(node, True, nodes)
            self.assertLessEqual(max(moves.values()), 2, moves)
            for client in clients.values():
                client.ping()

    def test_of_a_node_that_is_dialed_while_it_starts(self):
        """Many threads make the start slow between the moment of listening and that of serving."""
        nodes = self.start_nodes()
        nodes[2].command += ["--set", "io_threads=64"]
        for _ in range(10):
            nodes[2].kill()
            nodes[2].start()
            self.wait(lambda: nodes[2].is_ready() or not nodes[2].runs, "the start")
            self.assertIsNone(nodes[2].process.poll())

    def test_of_three_nodes(self):
        self.roll(3)

    def test_of_five_nodes(self):
        self.roll(5)


if __name__ == "__main__":
    unittest.main()
