"""The proxy in front of a cluster keeps a connection until both of its sides have ended."""

import gc
import socket
import unittest

from kit.broker import DEADLINE_SECONDS
from kit.spreader import HOST, Spreader


class HalfClosed(unittest.TestCase):
    def setUp(self):
        self.listener = self.enterContext(socket.create_server((HOST, 0)))
        self.listener.settimeout(DEADLINE_SECONDS)
        self.spreader = Spreader([self.listener.getsockname()[1]])
        self.addCleanup(self.spreader.stop)

    def connect(self):
        """Returns the client's and the server's end of a connection through the proxy."""
        address = (HOST, self.spreader.port)
        client = self.enterContext(socket.create_connection(address, DEADLINE_SECONDS))
        server = self.enterContext(self.listener.accept()[0])
        server.settimeout(DEADLINE_SECONDS)
        return client, server

    def test_a_connection_outlasts_a_garbage_collection(self):
        client, server = self.connect()
        client.shutdown(socket.SHUT_WR)
        self.assertEqual(server.recv(1), b"")
        self.connect()  # After this, the proxy's thread has nothing left to do for the first one.
        gc.collect()
        server.sendall(b"x")
        self.assertEqual(client.recv(1), b"x")


if __name__ == "__main__":
    unittest.main()
