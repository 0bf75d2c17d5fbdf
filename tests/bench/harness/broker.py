"""Starts one broker process with a fresh directory and ports, watches it, and stops it by pid."""

import collections
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import tempfile
import time

from bench.harness import procfs
from kit.threads import thread_variables

READY_SECONDS = 20
STOP_SECONDS = 15
# After the port answers, a broker may still be finishing its start.
SETTLE_SECONDS = 0.15
# Maps each transport to the placeholder for its port in commands and files.
PORT_PLACES = {"tcp": "@PORT@", "tls": "@PORT_TLS@", "ws": "@PORT_WS@", "wss": "@PORT_WSS@"}
# These ports are below the kernel's range for outgoing connections, because a run opens thousands
# of those.
PORTS = range(21000, 30000)
# A process keeps its claims to this many ports, the latest. A cluster of five nodes has twenty.
CLAIMS_MAX = 128


class BrokerFailed(Exception):
    """The broker did not start, or died."""


def environment() -> dict:
    """Returns the environment without the tests' GODWIT_… variables, which Godwit would read as
    options."""
    return {name: value for name, value in os.environ.items() if not name.startswith("GODWIT_")}


class PortSource:
    """Hands out free ports, never the same twice in a row: the last may be in TIME_WAIT.

    A port is free until its server starts, and again at each restart. So the source claims it by
    the name of an abstract Unix socket, which keeps the sources of other processes away from it.
    """

    _claims: collections.deque = collections.deque()  # Descriptors, for all sources of the process.

    def __init__(self):
        self._next = PORTS.start + os.getpid() * 997 % len(PORTS)

    def take(self) -> int:
        for _ in PORTS:
            self._next = self._next + 1 if self._next + 1 in PORTS else PORTS.start
            with socket.socket(socket.AF_UNIX) as claim, socket.socket() as probe:
                try:
                    claim.bind(f"\0godwit-test-port-{self._next}")
                    probe.bind(("127.0.0.1", self._next))
                except OSError:
                    continue
                self._claims.append(claim.detach())
            if len(self._claims) > CLAIMS_MAX:
                os.close(self._claims.popleft())
            return self._next
        raise BrokerFailed(f"no port from {PORTS.start} to {PORTS.stop - 1} is free")


class Broker:
    """A context manager that starts a broker on entry, and stops it and removes its directory on
    exit. In between, the broker may exit or be killed, and restart in the same directory."""

    def __init__(self, spec, programs: dict, ports: PortSource, wrapper=(), place=None,
                 settle_seconds=SETTLE_SECONDS):
        self.spec = spec
        self.bad_end = ""  # Describes an unclean stop; empty after a clean one.
        self._ports = ports
        self._programs = programs
        self._wrapper = list(wrapper)
        self._place = place  # The parent folder of the broker's directory.
        self._settle_seconds = settle_seconds
        self._process = None
        self._command = []
        self.directory = None
        self.start_seconds = 0.0  # Time from the last start until all ports answered.
        self.pids = []
        self.ports = {}  # Port of each transport that the broker listens on.
        self.other_port = 0  # The HTTP port, if the broker has one.
        self.ca_file = programs.get("@CA@")

    def __enter__(self):
        name = f"bench-{self.spec.name}-"
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix=name, dir=self._place))
        self.ports = {transport: self._ports.take() for transport in transports_of(self.spec)}
        self.other_port = self._ports.take()
        places = {
            "@DIR@": str(self.directory),
            "@PORT2@": str(self.other_port),
            **{PORT_PLACES[transport]: str(port) for transport, port in self.ports.items()},
            **self._programs,
        }
        for name, text in self.spec.files.items():
            write_synced(self.directory / name, fill(text, places))
        self._command = self._wrapper + [fill(word, places) for word in self.spec.command]
        try:
            self.start()
        except (BrokerFailed, OSError):
            self.stop()
            raise
        return self

    def __exit__(self, *_):
        self.stop()

    def start(self, ready_seconds=READY_SECONDS, through=()):
        """Starts or restarts the broker with the same directory and ports, and waits for the ports.
        `through` is an optional command prefix."""
        began = time.monotonic()
        self.launch(through)
        for port in self.ports.values():
            self._wait_for_port(port, began + ready_seconds)
        self.start_seconds = time.monotonic() - began
        time.sleep(self._settle_seconds)
        # A wrapper (strace) is not part of what is measured.
        self.pids = procfs.descendants(self._process.pid)[1 if self._wrapper else 0:]

    def launch(self, through=()):
        """Starts the broker without waiting, so that the caller can kill it during recovery."""
        with open(self.directory / "output", "ab") as output:
            self._process = subprocess.Popen(
                [*through, *self._command], cwd=self.directory, env=environment() | thread_variables(self._command),
                stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT, start_new_session=True)

    def _wait_for_port(self, port: int, deadline: float):
        while True:
            try:
                socket.create_connection(("127.0.0.1", port), 1).close()
                return
            except OSError:
                dead = self._process.poll() is not None
                if dead or time.monotonic() > deadline:
                    raise BrokerFailed(f"did not start: {self.output_tail()}") from None
                time.sleep(0.005)

    @property
    def subscriber_ports(self) -> dict:
        """Returns the ports for subscribers. In a cluster, they belong to another node."""
        return self.ports

    @property
    def has_ended(self) -> bool:
        return self._process is None or self._process.poll() is not None

    def check_alive(self):
        if self._process.poll() is not None:
            raise BrokerFailed(f"died with {self._process.returncode}: {self.output_tail()}")

    def wait_for_end(self, seconds: float) -> int:
        """Waits for the broker to exit by itself, as after a disk error, and returns the status."""
        process = self._process
        try:
            process.wait(seconds)
        except subprocess.TimeoutExpired:
            raise BrokerFailed(f"lives on after {seconds} s") from None
        self._forget()
        return process.returncode

    def output_tail(self) -> str:
        text = (self.directory / "output").read_text(errors="replace")
        return " | ".join(text.strip().splitlines()[-4:])[-1000:] or "no output"

    def stop(self):
        self.end()
        shutil.rmtree(self.directory, ignore_errors=True)

    def kill(self):
        """Kills the broker as in a crash: it sends nothing and writes nothing more."""
        if self._process is None:
            return
        mine = self._mine()
        self._send(mine, signal.SIGKILL)
        self._process.wait(STOP_SECONDS)
        deadline = time.monotonic() + STOP_SECONDS
        while self._left(mine):
            if time.monotonic() > deadline:
                raise BrokerFailed("did not die")
            time.sleep(0.001)
        self._forget()

    def _forget(self):
        """Forgets the pids, because other processes may soon reuse them."""
        self._process = None
        self.pids = []

    def _mine(self) -> dict:
        """Maps the pid of each process that was started to its start time."""
        pids = procfs.descendants(self._process.pid)[1 if self._wrapper else 0:]
        return {pid: procfs.start_time(pid) for pid in {*pids, *self.pids}}

    def end(self):
        """Asks the broker to stop, and waits. Its directory stays."""
        if self._process is None:
            return
        mine = self._mine()
        self._send(mine, signal.SIGTERM)
        deadline = time.monotonic() + STOP_SECONDS
        while time.monotonic() < deadline and self._left(mine):
            self._process.poll()
            time.sleep(0.01)
        if self._left(mine):
            self.bad_end = "did_not_stop"
            self._send(mine, signal.SIGKILL)
        try:
            self._process.wait(STOP_SECONDS)
        except subprocess.TimeoutExpired:
            self._process.kill()
            self._process.wait()
        status = self._process.returncode
        if not self.bad_end and status not in (self.spec.stopped_status, -signal.SIGTERM):
            self.bad_end = f"ended_with_{status}"
        self._forget()

    @staticmethod
    def _left(mine: dict) -> list:
        return [pid for pid, start in mine.items() if start and procfs.start_time(pid) == start]

    def _send(self, mine: dict, number: int):
        for pid in self._left(mine):
            try:
                os.kill(pid, number)
            except ProcessLookupError:
                pass


def write_synced(path: pathlib.Path, text: str):
    """Writes and syncs a file, so that it survives a power loss that is meant for the broker."""
    with open(path, "w") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())


def transports_of(spec) -> list:
    """Returns the transports whose port placeholder is in the broker's command or files."""
    told = " ".join([*spec.command, *spec.files.values()])
    return [transport for transport, place in PORT_PLACES.items() if place in told]


def fill(text: str, places: dict) -> str:
    for place, value in places.items():
        text = text.replace(place, value)
    return text
