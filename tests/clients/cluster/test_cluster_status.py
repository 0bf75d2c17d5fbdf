"""`godwit cluster status` prints what one node knows, or says why it cannot."""

import http.server
import json
import threading
import unittest

from kit.broker import BrokerTest, run
from kit.members import GROUPS, MembersTest, address_of, status_of
from kit.reserved_ports import HOST, reserve_ports

EXIT_FAILURE, EXIT_USAGE = 1, 2


class Table(MembersTest):
    def test_has_a_row_for_each_member(self):
        first, _, third = nodes = self.start_nodes()

        def rows():
            return [line.split() for line in status_of(first).stdout.splitlines()]

        whole = ["up", str(GROUPS), "of", str(GROUPS), "vote"]
        self.wait(lambda: [row[3:8] for row in rows()[1:]] == [whole] * 3, "three whole nodes")
        page = json.loads(status_of(first, "--json").stdout)
        head, *members = rows()
        self.assertEqual(head, ["ADDRESS", "ID", "DISK", "STATE", "REPLICAS", "LEADS", "CLIENTS"])
        self.assertEqual([row[:3] for row in members],
                         [[address_of(node), str(node.number), its["disk"][:8]]
                          for node, its in zip(nodes, page["nodes"])])
        third.kill()
        self.wait(lambda: rows()[3][3] == "down", "the third node to be down")


class NoCluster(BrokerTest):
    def expect_failure(self, port):
        done = run("cluster", "status", "--http", f"{HOST}:{port}")
        self.assertEqual((done.returncode, done.stdout), (EXIT_FAILURE, ""))
        self.assertIn(f"{HOST}:{port}", done.stderr)
        self.assertIn("http.bind of a node", done.stderr)

    def test_a_node_alone_says_so(self):
        done = run("cluster", "status", "--http", f"{HOST}:{self.start_open_broker().http_port}")
        self.assertEqual((done.returncode, done.stdout),
                         (0, "This node is alone: it has no cluster.members.\n"))

    def test_a_closed_port(self):
        self.expect_failure(*reserve_ports(1))

    def test_the_port_for_mqtt(self):
        self.expect_failure(self.start_open_broker().port)

    def test_another_http_server(self):
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response(status)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_):
                pass

        server = self.enterContext(http.server.HTTPServer((HOST, 0), Handler))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        for status, body in ((404, b"no"), (200, b"<html>"), (200, b"{}"), (200, b'{"nodes": 7}'),
                             (200, b"[" * 10000)):
            with self.subTest(status=status, body=body[:20]):
                self.expect_failure(server.server_port)

    def test_an_address_that_is_none(self):
        for address in ("", HOST, f"{HOST}:", f"{HOST}:0", f"{HOST}:65536", f"{HOST}:port"):
            with self.subTest(address):
                done = run("cluster", "status", "--http", address)
                self.assertEqual(done.returncode, EXIT_USAGE)
                self.assertIn("HOST:PORT", done.stderr)


if __name__ == "__main__":
    unittest.main()
