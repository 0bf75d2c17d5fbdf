"""Measures how long a fleet takes to log in after its node was killed and started again.

Each client has its own ES256 token or drawn secret, and a persistent session. All connect to the
restarted node, over plain TCP. The times count from the start of the process. The CPU time is that
of all nodes once the node is ready, so it includes the connection and the session.

Exit status: 0 fine, also when a figure is missed; 1 a client was refused, did not get in, or lost
its session; 2 it could not begin.
"""

import argparse
import collections
import contextlib
import os
import selectors
import signal
import socket
import struct
import sys
import tempfile
import time

from bench.harness import procfs, programs
from faults.marks import line
from identity.harness import UNAVAILABLE, Godwit, authenticator
from identity.tokens import AUDIENCE, ISSUER, JwksServer, Signer
from kit import mqtt_packets as mqtt
from run import raise_descriptor_limit

KINDS = {"tokens": "ES256 tokens", "secrets": "drawn secrets"}
UNDER_WAY_MAX = 1000
SERVER_BUSY = 0x89
RETRY_SECONDS = 0.25
LIMIT_SECONDS = 600
SPARE_FILES = 2000


class Fleet(contextlib.ExitStack):
    """The clients stay connected until the fleet is closed."""

    def __init__(self, port: int, connects: list[bytes]):
        super().__init__()
        self._port = port
        self._waiting = collections.deque((0.0, connect) for connect in connects)
        self._selector = self.enter_context(selectors.DefaultSelector())
        self.resumed = 0
        self.retries = 0

    def log_in(self) -> None:
        deadline = time.monotonic() + LIMIT_SECONDS
        under_way = self._selector.get_map()
        while self._waiting or under_way:
            now = time.monotonic()
            if now > deadline:
                sys.exit(f"logins: {len(self._waiting) + len(under_way)} clients are not in after {LIMIT_SECONDS} s")
            while self._waiting and self._waiting[0][0] <= now and len(under_way) < UNDER_WAY_MAX:
                self._connect(self._waiting.popleft()[1])
            for key, _ in self._selector.select(RETRY_SECONDS):
                self._selector.unregister(key.fd)
                self._read_answer(*key.data)

    def _connect(self, connect: bytes) -> None:
        client = self.enter_context(socket.socket())
        # Closing with a reset frees the port for the next round.
        client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        client.connect(("127.0.0.1", self._port))
        client.sendall(connect)
        self._selector.register(client, selectors.EVENT_READ, (client, connect))

    def _read_answer(self, client: socket.socket, connect: bytes) -> None:
        present, reason = 0, UNAVAILABLE
        with contextlib.suppress(ConnectionError):
            if answer := client.recv(4096):
                cursor = mqtt.Cursor(answer[1:])
                cursor.variable()
                present, reason = cursor.take(2)
        self.resumed += present
        if reason in (UNAVAILABLE, SERVER_BUSY):
            client.close()
            self.retries += 1
            self._waiting.append((time.monotonic() + RETRY_SECONDS, connect))
        elif reason:
            sys.exit(f"logins: a client was refused with {reason:#x}")


def start_with_tokens(godwit: Godwit, names: list[str], stack: contextlib.ExitStack) -> dict[str, str]:
    signer = Signer("ES256")
    provider = stack.enter_context(JwksServer(signer))
    godwit.configure(authenticator("fleet", "jwt", jwks_url=provider.url, issuer=ISSUER, audience=AUDIENCE,
                                   roles_claim="roles"))
    godwit.start()
    return {name: signer.token(name, roles=["sensor"]) for name in names}


def start_with_secrets(godwit: Godwit, names: list[str]) -> dict[str, str]:
    godwit.access["password_file"] = godwit.write("passwords", "")
    godwit.configure("")
    godwit.start()
    secrets = godwit.folder / "secrets.txt"
    godwit.ctl("users", "import", godwit.write("names.txt", "\n".join(names)), "--secrets", str(secrets))
    return dict(entry.split(":", 1) for entry in secrets.read_text().splitlines())


def measure(kind: str, nodes: int, clients: int) -> list[str]:
    with contextlib.ExitStack() as stack:
        godwit = Godwit(stack.enter_context(tempfile.TemporaryDirectory(prefix="godwit-logins-")), nodes)
        stack.callback(godwit.stop)
        for node in godwit.nodes:  # Tests take fewer shards than the default.
            at = node.command.index("storage.shards=6")
            del node.command[at - 1:at + 1]
        names = [f"thing{number}" for number in range(clients)]
        passwords = start_with_tokens(godwit, names, stack) if kind == "tokens" else start_with_secrets(godwit, names)
        connects = [mqtt.Connect(name, clean=False, keep_alive=0, user_name=name, password=passwords[name].encode(),
                                 properties={"session_expiry_interval": 3600}).encode() for name in names]
        with Fleet(godwit.port, connects) as fleet:
            fleet.log_in()
            godwit.kill()

        began = time.monotonic()
        godwit.start()
        ready = time.monotonic() - began
        pids = [node.process.pid for node in godwit.nodes]
        cpu_before = procfs.exact_cpu_seconds(pids)
        with Fleet(godwit.port, connects) as fleet:
            fleet.log_in()
            elapsed = time.monotonic() - began
            cpu = procfs.exact_cpu_seconds(pids) - cpu_before
        if fleet.resumed != clients:
            sys.exit(f"logins: {clients - fleet.resumed} sessions were lost")
        return [KINDS[kind], str(nodes), f"{ready:.1f} s", f"{elapsed:.1f} s", f"{1e6 * cpu / clients:,.0f} µs",
                f"{fleet.retries:,}"]


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev bench logins", description=__doc__.splitlines()[0])
    parser.add_argument("--godwit", metavar="PATH", help="the broker; else that of ./dev build")
    parser.add_argument("--clients", type=int, default=15_000)
    parser.add_argument("--kinds", nargs="+", choices=KINDS, default=list(KINDS))
    parser.add_argument("--nodes", nargs="+", type=int, choices=(1, 3), default=[1, 3])
    arguments = parser.parse_args()
    if arguments.clients < 1:
        parser.error("--clients must be at least 1")
    godwit = programs.find_godwit(arguments.godwit)
    if godwit is None or raise_descriptor_limit() < arguments.clients + SPARE_FILES:
        print(f"logins: it needs a release build and {arguments.clients + SPARE_FILES} open files", file=sys.stderr)
        return 2
    os.environ["GODWIT_BIN"] = str(godwit)
    # SIGTERM also stops the running brokers.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(130))
    head = [f"{arguments.clients:,} clients with", "Nodes", "Ready after", "All in after", "CPU time a login", "Retries"]
    print(line(head), line(["---"] + ["---:"] * (len(head) - 1)), sep="\n", flush=True)
    for kind in arguments.kinds:
        for nodes in arguments.nodes:
            print(line(measure(kind, nodes, arguments.clients)), flush=True)
    return 0


if __name__ == "__main__":
    sys.exit(main())
