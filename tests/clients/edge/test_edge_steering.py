"""Operators at an edge node, its first clients, and the ways in which its clients are moved."""

import unittest

from kit import mqtt_packets as mqtt
from kit.administration import AdminOfCluster, Problem
from kit.members import KEPT

UNAVAILABLE, BANNED = 0x88, 0x8A


class Steering(AdminOfCluster):
    def test_every_route_works_at_an_edge_node_or_says_that_it_cannot(self):
        nodes = self.start_steered(**{"limits.queue_messages_max": 1})
        [edge] = self.start_edges(nodes[0], 1)
        admin = self.admin_at(edge)
        self.absent(edge, "x", "x", "$share/g/x")
        trace = admin.call("POST", "/traces", client_id="x")["id"]
        for _ in range(2):
            admin.publish("x", qos=1)
        self.wait(lambda: admin.get("/traces/{id}", id=trace)["items"], "the drop in the shard")
        self.assertEqual(admin.column("client_id", "/queues"), ["x"])
        backup = admin.call("POST", "/backups")["id"]
        admin.call("POST", "/backups/{id}/next", id=backup)
        admin.call("DELETE", "/backups/{id}", id=backup)
        self.assertIn("needs no removal", admin.problem("POST", "/cluster/remove", name=edge.address).detail)

        values = {"id": 1, "kind": "user", "filter": "$share/g/x", "level": "info", "rule": "deny everyone publish y"}
        for method, path in sorted(admin.routes(), reverse=True):
            operation = admin.document["paths"][path][method.lower()]
            names = [one["name"] for one in operation.get("parameters", ()) if one.get("required")]
            for body in operation.get("requestBody", {}).get("content", {}).values():
                names += body["schema"].get("required", ())
            try:
                admin.call(method, path, **{name: values.get(name, "x") for name in names})
            except Problem as problem:
                self.assertLess(problem.status, 500, path)
                self.assertNotIn("no replicas", problem.detail, path)

        self.stop(*nodes)
        self.assertEqual(admin.problem("GET", "/sessions").status, 503)
        self.stop(edge)

    def test_a_banned_client_never_gets_into_one_that_starts(self):
        nodes = self.start_steered()
        self.admin_at(nodes[0]).call("PUT", "/bans/{kind}/{name}", kind="client", name="outlaw")
        self.stop(*nodes)
        edge = self.make_edge(nodes[0], {"io_threads": 2, "connection_placement": "spread"})
        edge.start()
        self.expect_no_member(edge)

        def reason():
            client, answer = self.attempt(edge, "outlaw")
            client.cut()
            self.assertIn(answer.reason, (UNAVAILABLE, BANNED))
            return answer.reason

        self.assertEqual(reason(), UNAVAILABLE)
        self.start(*nodes)
        self.wait(lambda: reason() == BANNED, "the ban")

    def test_a_stop_sends_the_clients_away_one_after_the_other(self):
        nodes = self.start_nodes()
        [edge] = self.start_edges(nodes[0], 1, {"drain_seconds": 4, "cluster.rebalance_per_second": 1})
        clients = [self.connected(edge, f"c{number}", **KEPT) for number in range(20)]
        edge.stop()
        self.wait(lambda: 0 < edge.metric("godwit_connections") < len(clients), "some clients to leave")
        self.assertFalse(edge.is_ready())
        for client in clients:
            client.expect(mqtt.DISCONNECT)
            client.cut()
        self.expect_end(edge)

    def test_a_rebalance_from_a_storage_node_evens_out_the_edge_nodes(self):
        nodes = self.start_steered()
        full, _ = self.start_edges(nodes[0], 2)
        for number in range(10):
            self.connected(full, f"c{number}")
            self.connected(nodes[0], f"s{number}")
        admin = self.admin_at(nodes[0])
        admin.call("POST", "/cluster/rebalance")
        self.wait(lambda: nodes[0].view()["rebalancing"], "the rebalance")
        self.wait(lambda: not nodes[0].view()["rebalancing"] or full.metric("godwit_connections") == 5, "the moves")
        self.assertEqual([node.metric("godwit_connections") for node in (full, nodes[0])], [5, 10])


if __name__ == "__main__":
    unittest.main()
