"""When something is wrong with a cluster, the commands name the cause and what to do."""

import concurrent.futures
import http.server
import json
import threading
import unittest

from kit.administration import AdminOfCluster
from kit.broker import run
from kit.members import SHARDS, address_of, lose_disk, status_of, steer, with_settings
from kit.reserved_ports import HOST

EXIT_DEGRADED, EXIT_OUTAGE = 7, 8
RUNBOOK = '"Recover from a lost majority" in docs/operations/backup.md'


class Advice(AdminOfCluster):
    def start_even(self, count, **settings):
        nodes = self.make_steered(count, **settings)
        self.start(*nodes)
        self.wait_until_even(*nodes)
        return nodes

    def expect_status(self, node, exit_code, *words):
        def fits():
            done = status_of(node, "--check")
            self.assertIn(done.returncode, (0, 1, EXIT_DEGRADED, EXIT_OUTAGE), done.stderr)
            return done.returncode == exit_code and all(word in done.stdout for word in words)

        self.wait(fits, f"the exit code {exit_code} with {words}")

    def test_two_of_five_nodes_are_dead(self):
        nodes = self.start_even(5)
        self.expect_status(nodes[0], 0)
        voters = [set(shard["voters"]) for shard in self.admin_at(nodes[0]).items("/shards")]
        dead = [node for node in nodes[1:] if address_of(node) in voters[0]][:2]
        names = sorted(map(address_of, dead))
        lost = sum(set(names) <= some for some in voters)
        dead[0].kill()
        self.expect_status(nodes[0], EXIT_DEGRADED, f"{address_of(dead[0])} is down. Start it")
        dead[1].kill()
        for node in set(nodes) - set(dead):
            self.expect_status(node, EXIT_OUTAGE, f"\n{lost} shard", "Start at least 1 of", ", ".join(names), RUNBOOK)
        self.assertEqual(status_of(nodes[0]).returncode, 0)
        dead[1].start()
        self.expect_status(nodes[0], EXIT_DEGRADED)

    def test_a_majority_of_the_disks_is_lost(self):
        first, second, third = self.start_nodes()
        lose_disk(second)
        lose_disk(third)
        self.start(second, third)
        self.assertIn(RUNBOOK, self.wait_for_event(first, "cluster_waits", reason="empty")["detail"])
        self.expect_status(first, EXIT_OUTAGE, f"{SHARDS} shards have no leader", "Start at least 1 of")
        self.expect_status(second, EXIT_DEGRADED, RUNBOOK)

    def test_cluster_self_is_changed(self):
        third = self.start_nodes()[2]
        third.kill()
        third.command = with_settings(third.command, {"cluster.self": f"localhost:{third.ports.cluster}"})
        self.expect_no_start(third, f"If cluster.self was changed, set it back to {address_of(third)}")

    def test_two_removals_at_one_node(self):
        """Of four nodes only one can go, so the second is refused however fast the first is."""
        nodes = self.start_even(4)
        admin = self.admin_at(nodes[0])
        admin.call("POST", "/cluster/remove", name=address_of(nodes[3]))
        self.assertRegex(admin.problem("POST", "/cluster/remove", name=address_of(nodes[2])).detail,
                         "one at a time|--to-one")
        self.expect_end(nodes[3])

    def test_two_removals_at_two_nodes(self):
        nodes = self.start_even(4)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            done = sorted(pool.map(lambda at: steer(nodes[at], "remove", address_of(nodes[at + 2])), (0, 1)),
                          key=lambda one: one.returncode)
        self.assertEqual([one.returncode for one in done], [0, 1])
        self.assertRegex(done[1].stderr, "one at a time|--to-one")


class Rebalance(unittest.TestCase):
    """Real nodes take 40 s to give up, so a server plays their pages."""

    def test_nine_clients_have_moved_but_not_evenly(self):
        def page(clients, is_rebalancing):
            return {"rebalancing": is_rebalancing,
                    "nodes": [{"state": "up", "replicas": {"copying": 0}, "clients": count, "moves_clients": False}
                              for count in clients]}

        # The command reads at most five pages a second, and has to see five quiet seconds.
        pages = iter([{}, page([9, 0, 0], True), *[page([3, 5, 1], True)] * 26, page([3, 5, 1], False)])

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.rfile.read(int(self.headers.get("Content-Length", 0)))
                self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + json.dumps(next(pages)).encode())

            do_POST = do_GET

        server = self.enterContext(http.server.HTTPServer((HOST, 0), Handler))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        done = run("cluster", "rebalance", "--http", f"{HOST}:{server.server_port}")
        self.assertEqual(done.returncode, 1)
        self.assertIn("They stay uneven. 6 of them went to other nodes", done.stderr)


if __name__ == "__main__":
    unittest.main()
