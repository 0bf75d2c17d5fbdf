"""Servers on loopback that stand between a connector and its target, or in the target's place."""

import contextlib
import socket
import threading

from kit.broker import readable


class Server:
    """Within `with`, runs `serve(socket)` on a thread for each connection to `port`."""

    def __init__(self, serve):
        self._serve = serve
        self._listener = socket.create_server(("127.0.0.1", 0))
        self._acceptor = threading.Thread(target=self._accept, daemon=True)
        self.port = self._listener.getsockname()[1]
        self.connections = []

    def __enter__(self):
        self._acceptor.start()
        return self

    def __exit__(self, *_):
        self._listener.shutdown(socket.SHUT_RDWR)
        self._acceptor.join()
        self._listener.close()
        self.cut()

    def cut(self):
        """Ends the open connections."""
        for connection in list(self.connections):
            with contextlib.suppress(OSError):
                connection.shutdown(socket.SHUT_RDWR)

    def _accept(self):
        with contextlib.suppress(OSError):
            while True:
                connection = self._listener.accept()[0]
                connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                self.connections.append(connection)
                threading.Thread(target=self._run, args=[connection], daemon=True).start()

    def _run(self, connection):
        with connection, contextlib.suppress(OSError):
            self._serve(connection)


class Proxy(Server):
    """Passes connections on to a port. `swallowed` counts the bytes that it has kept back."""

    def __init__(self, target_port):
        super().__init__(self._lead)
        self._target_port = target_port
        self._hanging = ()
        self._last_words = None
        self.swallowed = 0

    def hang(self):
        """Swallows all bytes, and closes nothing."""
        self._hanging = ("answers", "requests")

    def hang_after(self, words):
        """Swallows the bytes of the target from the next request with these words on."""
        self._last_words = words

    def resume(self):
        """Passes bytes again. A stream that has lost some stays silent until the connector closes it."""
        self._hanging = ()

    def _lead(self, client):
        with socket.create_connection(("127.0.0.1", self._target_port)) as target:
            target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            ways = {client: ("requests", target), target: ("answers", client)}
            broken = set()
            while True:
                for source in readable(list(ways), None):
                    way, to = ways[source]
                    data = source.recv(1 << 16)
                    if source is client and self._last_words and self._last_words in data:
                        self._hanging, self._last_words = ("answers",), None
                    if not data:
                        if source is client or not (broken or self._hanging):
                            return
                        del ways[target]
                        broken.add("requests")
                    elif way in self._hanging or way in broken:
                        broken.add(way)
                        self.swallowed += len(data)
                    else:
                        to.sendall(data)
