"""Relays TCP connections, and can delay or change their data."""

import asyncio
import contextlib
import socket
import struct
import threading

CHUNK_BYTES = 1 << 16
# A linger time of zero makes a close reset the connection, which the peer sees as an error.
AT_ONCE = struct.pack("ii", 1, 0)


class Joint:
    """Two joined connections, which look like one connection to their remote ends."""

    def __init__(self, near: tuple, far: tuple, ways: tuple):
        """`near` and `far` are each a pair of reader and writer."""
        self._sides = (near, far)
        self._ways = ways
        self._is_half = False

    async def serve(self):
        """Relays data until one side ends, then closes the other side."""
        (near_reader, near_writer), (far_reader, far_writer) = self._sides
        pumps = [asyncio.ensure_future(self._pump(near_reader, far_writer, self._ways[0])),
                 asyncio.ensure_future(self._pump(far_reader, near_writer, self._ways[1]))]
        try:
            await asyncio.wait(pumps, return_when=asyncio.FIRST_COMPLETED)
            if self._is_half:
                await asyncio.wait(pumps)
        finally:
            for pump in pumps:
                pump.cancel()
            for _, writer in self._sides:
                writer.close()

    async def _pump(self, reader, writer, way):
        """Copies data through `way`. The end of the stream passes through `way` too."""
        try:
            while data := await reader.read(CHUNK_BYTES):
                data = await way.passed(data)
                if not writer.is_closing():
                    writer.write(data)
                    await writer.drain()
        except OSError:
            pass
        await way.passed(b"")

    @property
    def is_whole(self) -> bool:
        return not any(writer.is_closing() for _, writer in self._sides)

    def reset(self):
        for _, writer in self._sides:
            self._abort(writer)

    def forget(self, side: int):
        """Aborts one side. The other side may continue to send, and gets no reply."""
        self._is_half = True
        self._abort(self._sides[side][1])

    @staticmethod
    def _abort(writer):
        writer.get_extra_info("socket").setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, AT_ONCE)
        writer.transport.abort()


class Relay:
    """Listens on ports and forwards connections. Subclasses decide which data passes. All
    connections run in the relay's own thread."""

    def __init__(self, ports: dict):
        """`ports` maps each listening port to its target port."""
        self.joints = []  # In the order of their arrival, so that a seed decides a choice.
        self._ports = ports
        self._servers = []
        self._loop = asyncio.new_event_loop()
        self._thread = threading.Thread(target=self._loop.run_forever, daemon=True)

    def __enter__(self):
        self._thread.start()
        for port, to in self._ports.items():
            self._do(self._listen(port, to))
        return self

    def __exit__(self, *_):
        self._do(self._end())
        self._loop.call_soon_threadsafe(self._loop.stop)
        self._thread.join()
        self._loop.close()

    def _do(self, work):
        return asyncio.run_coroutine_threadsafe(work, self._loop).result()

    async def _listen(self, port: int, to: int):
        async def accepted(reader, writer):
            # The relay cancels all tasks when it ends.
            with contextlib.suppress(asyncio.CancelledError):
                await self._connect(reader, writer, to)

        self._servers.append(await asyncio.start_server(accepted, "127.0.0.1", port))

    async def _end(self):
        for server in self._servers:
            server.close()
        tasks = [task for task in asyncio.all_tasks() if task is not asyncio.current_task()]
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)

    async def _connect(self, reader, writer, to: int):
        try:
            far = await asyncio.open_connection("127.0.0.1", to)
        except OSError:
            writer.close()
            return
        joint = Joint((reader, writer), far, self.ways(writer.get_extra_info("peername")[1], to))
        self.joints.append(joint)
        try:
            await joint.serve()
        finally:
            self.joints.remove(joint)

    def ways(self, from_port: int, to: int) -> tuple:
        """Returns both directions of a new connection. Each has `async passed(data)`."""
        raise NotImplementedError
