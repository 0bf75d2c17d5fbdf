"""Tests the links between nodes."""

import os
import socket
import types
import unittest

from bench.harness.broker import PortSource
from checker.links import Links
from kit.seeds import SEED, seeded


class LinksTest(unittest.TestCase):
    @seeded()
    def test_end_no_connection_twice(self):
        source = PortSource()
        ports = types.SimpleNamespace(cluster=source.take(), cluster_bind=source.take())
        # The node connects to itself.
        node = types.SimpleNamespace(number=1, ports=ports,
                                     process=types.SimpleNamespace(pid=os.getpid()))
        with socket.create_server(("127.0.0.1", ports.cluster_bind)) as server, Links([node], SEED) as links:
            with socket.create_connection(("127.0.0.1", ports.cluster)) as near:
                far, _ = server.accept()
                with far:
                    near.sendall(b"x")
                    self.assertEqual(far.recv(1), b"x")
                    self.assertEqual([bytes(tape) for tape in links.tapes[1]], [b"x"])
                    # Only one side sees the end; the connection stays open for the other.
                    for _ in range(3):
                        links.forget()


if __name__ == "__main__":
    unittest.main()
