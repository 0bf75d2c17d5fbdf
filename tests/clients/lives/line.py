"""A connection of a life's client."""

from kit.raw_client import RawClient


class Line(RawClient):
    """A connection that buffers its packets and sends them in one piece."""

    def __init__(self, port: int, version: int, seconds: float) -> None:
        super().__init__(port, version=version)
        self.socket.settimeout(seconds)
        self._unsent = b""

    def send(self, data: bytes) -> None:
        self._unsent += data

    def flush(self) -> None:
        data, self._unsent = self._unsent, b""
        try:
            self.socket.sendall(data)
        except (ConnectionResetError, BrokenPipeError):
            pass  # The next read reports the closed connection.
