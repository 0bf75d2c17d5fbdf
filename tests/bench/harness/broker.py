"""One broker process: fresh directory and ports, started, watched, stopped by pid."""

import os
import pathlib
import shutil
import signal
import socket
import subprocess
import tempfile
import time

from harness import procfs

READY_SECONDS = 20
STOP_SECONDS = 15
# After the port answers, a broker may still be finishing its start.
SETTLE_SECONDS = 0.15
# What a client may come through, and what stands for its port in commands and files.
PORT_PLACES = {"tcp": "@PORT@", "tls": "@PORT_TLS@", "ws": "@PORT_WS@", "wss": "@PORT_WSS@"}
# Below the range the kernel gives to outgoing connections, of which there are thousands here.
PORTS = range(21000, 30000)


class BrokerFailed(Exception):
    """The broker did not start, or died."""


def environment() -> dict:
    """Ours without GODWIT_…: those are of the tests, and Godwit takes them for its options."""
    return {name: value for name, value in os.environ.items() if not name.startswith("GODWIT_")}


class PortSource:
    """Free ports, never the same twice in a row: the last run's may be in TIME_WAIT."""

    def __init__(self):
        self._next = PORTS.start + os.getpid() * 997 % len(PORTS)

    def take(self) -> int:
        while True:
            self._next = self._next + 1 if self._next + 1 in PORTS else PORTS.start
            with socket.socket() as probe:
                try:
                    probe.bind(("127.0.0.1", self._next))
                    return self._next
                except OSError:
                    continue


class Broker:
    """Use as a context: starts on entry, stops and removes its directory on exit. In between it may
    end or be killed, and start again with what it has left there."""

    def __init__(self, spec, programs: dict, ports: PortSource, wrapper=(), place=None,
                 settle_seconds=SETTLE_SECONDS):
        self.spec = spec
        self.bad_end = ""  # What was wrong with the way it stopped.
        self._ports = ports
        self._programs = programs
        self._wrapper = list(wrapper)
        self._place = place  # The folder in which its directory is made.
        self._settle_seconds = settle_seconds
        self._process = None
        self._command = []
        self.directory = None
        self.start_seconds = 0.0  # From the last start to the answer of all ports.
        self.pids = []
        self.ports = {}  # By transport; only those that the broker listens for.
        self.other_port = 0  # Of HTTP, where there is any.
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
        """Also again, in the same directory and on the same ports; through another program if told."""
        began = time.monotonic()
        self.launch(through)
        for port in self.ports.values():
            self._wait_for_port(port, began + ready_seconds)
        self.start_seconds = time.monotonic() - began
        time.sleep(self._settle_seconds)
        # A wrapper (strace) is not part of what is measured.
        self.pids = procfs.descendants(self._process.pid)[1 if self._wrapper else 0:]

    def launch(self, through=()):
        """Starts it and does not wait: whoever calls this wants to strike while it recovers."""
        with open(self.directory / "output", "ab") as output:
            self._process = subprocess.Popen(
                [*through, *self._command], cwd=self.directory, env=environment(), stdin=subprocess.DEVNULL,
                stdout=output, stderr=subprocess.STDOUT, start_new_session=True)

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
        """Those of a cluster's subscribers are of another node."""
        return self.ports

    @property
    def has_ended(self) -> bool:
        return self._process is None or self._process.poll() is not None

    def check_alive(self):
        if self._process.poll() is not None:
            raise BrokerFailed(f"died with {self._process.returncode}: {self.output_tail()}")

    def wait_for_end(self, seconds: float) -> int:
        """The exit status of one that ends by itself, as it does when its disk fails."""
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
        """As a crash: nothing is told, nothing is written any more."""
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
        """The pids may soon be those of strangers."""
        self._process = None
        self.pids = []

    def _mine(self) -> dict:
        """Exactly the processes that were started, by pid and start time."""
        pids = procfs.descendants(self._process.pid)[1 if self._wrapper else 0:]
        return {pid: procfs.start_time(pid) for pid in {*pids, *self.pids}}

    def end(self):
        """Asks it to stop, and waits; its directory stays."""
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
    """What the harness writes must outlast a loss of power that is meant for the broker."""
    with open(path, "w") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())


def transports_of(spec) -> list:
    """Those whose port the broker is told."""
    told = " ".join([*spec.command, *spec.files.values()])
    return [transport for transport, place in PORT_PLACES.items() if place in told]


def fill(text: str, places: dict) -> str:
    for place, value in places.items():
        text = text.replace(place, value)
    return text
