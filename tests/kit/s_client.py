"""Runs `openssl s_client`, because Python's ssl has neither pre-shared keys nor DTLS."""

import contextlib
import os
import subprocess

from kit.broker import DEADLINE_SECONDS, readable


def psk_flags(identity, key):
    return "-psk_identity", identity, "-psk", key.encode().hex()


def psk_lines(**keys):
    """Returns the text of a psk_file. The keys are texts, because coap-client takes no others."""
    return "".join(f"{identity}:{key.encode().hex()}\n" for identity, key in keys.items())


class SClient:
    def __init__(self, port, *flags):
        command = ["openssl", "s_client", "-quiet", "-connect", f"127.0.0.1:{port}", *flags]
        self._process = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, bufsize=0)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._process.kill()
        self._process.communicate()

    def receive(self):
        """Returns the next bytes, or none if the connection has ended."""
        if not readable([self._process.stdout], DEADLINE_SECONDS):
            raise AssertionError("s_client has received nothing")
        return os.read(self._process.stdout.fileno(), 4096)

    def ask(self, data):
        with contextlib.suppress(BrokenPipeError):
            self._process.stdin.write(data)
        return self.receive()

    def alert(self):
        """Waits for the end, and returns the number of the server's alert."""
        self._process.wait(DEADLINE_SECONDS)
        return int(self._process.stderr.read().partition(b"SSL alert number ")[2].split()[0])
