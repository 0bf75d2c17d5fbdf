"""A proxy that passes each connection to the next of several servers, as a load balancer does.

    spreader = Spreader([port, other_port])
    connect_to(spreader.port)
    spreader.stop()

One thread moves all bytes, so what a client sends on one connection and then on another reaches the
servers in that order.
"""

import asyncio
import itertools
import socket
import threading

HOST = "127.0.0.1"
CHUNK_BYTES = 1 << 16


async def _copy(source, to):
    """Copies until `source` ends, and then ends the stream of `to`."""
    while data := await source.read(CHUNK_BYTES):
        to.write(data)
        await to.drain()
    to.write_eof()


class Spreader:
    def __init__(self, ports):
        self._next = itertools.cycle(ports)
        self._tasks = set()
        self._listener = socket.create_server((HOST, 0), backlog=512)
        self.port = self._listener.getsockname()[1]
        self._stopped, self._stop = socket.socketpair()
        self._stopped.setblocking(False)
        self._thread = threading.Thread(target=lambda: asyncio.run(self._serve()))
        self._thread.start()

    def stop(self):
        """Stops the proxy and ends its open connections."""
        self._stop.close()
        self._thread.join()
        self._stopped.close()

    async def _serve(self):
        async with await asyncio.start_server(self._lead, sock=self._listener):
            await asyncio.get_running_loop().sock_recv(self._stopped, 1)

    async def _lead(self, from_client, to_client):
        # asyncio holds this task only while it reads from the client. The garbage collector would
        # then close the socket on any thread, and `finally` would take the descriptor's number out
        # of the event loop when a new connection may have that number.
        task = asyncio.current_task()
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)
        ends = [to_client]
        try:
            from_server, to_server = await asyncio.open_connection(HOST, next(self._next))
            ends.append(to_server)
            await asyncio.gather(_copy(from_client, to_server), _copy(from_server, to_client))
        except OSError:
            pass  # One side has gone, so the other side is closed too.
        finally:
            for end in ends:
                end.close()  # The socket closes after the remaining bytes are sent.
