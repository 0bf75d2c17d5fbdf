"""Starts the broker under test, finds its ports in its log, stops it, and checks how it ended.

GODWIT_BIN names the program; without it the builds below build/ are tried. Each broker keeps its
files in a temporary folder, and the system chooses every port.
"""

import json
import os
import pathlib
import re
import selectors
import signal
import subprocess
import tempfile
import time
import unittest
import urllib.error
import urllib.request

from kit.metrics_page import sum_of
from kit.output import Output
from kit.threads import thread_variables

TOP = pathlib.Path(__file__).resolve().parent.parent.parent
# The deadline is long because sanitizers are slow and machines are shared. Nothing waits this long
# when all is well.
DEADLINE_SECONDS = float(os.environ.get("GODWIT_TEST_DEADLINE", "30"))

FIELD = re.compile(r'([a-z_]+)=("(?:\\.|[^"\\])*"|[^" ]*)(?: |$)')
BROKEN = ("Sanitizer", "runtime error:", "CHECK", "terminate called")

# Programs inherit an ignored SIGHUP but no handler, so the tests also hold under nohup.
if signal.getsignal(signal.SIGHUP) == signal.SIG_IGN:
    signal.signal(signal.SIGHUP, lambda *_: None)


def program():
    """The path of the broker under test."""
    if "GODWIT_BIN" in os.environ:
        return os.environ["GODWIT_BIN"]
    for preset in ("release", "debug", "asan"):
        candidate = TOP / "build" / preset / "bin" / "godwit"
        if candidate.exists():
            return str(candidate)
    raise AssertionError("no godwit program: build it, or set GODWIT_BIN")


def environment(**variables):
    """Returns our environment without the tests' GODWIT_…, which the broker takes for options."""
    ours = {name: value for name, value in os.environ.items() if not name.startswith("GODWIT_")}
    return ours | variables


def run(*arguments, input_text=None, cwd=None, env=None, seconds=DEADLINE_SECONDS):
    """Runs a subcommand to its end. `env` adds to the usual environment."""
    return subprocess.run(
        [program(), *arguments],
        input=input_text,
        cwd=cwd,
        env=environment(**(env or {})),
        capture_output=True,
        text=True,
        timeout=seconds,
        check=False,
    )


def readable(sockets, seconds):
    """Returns those that can be read within the time. `select.select` takes no descriptor above 1,023."""
    with selectors.DefaultSelector() as selector:
        for one in sockets:
            selector.register(one, selectors.EVENT_READ)
        return [key.fileobj for key, _ in selector.select(seconds)]


def wait_until(condition, what, seconds=DEADLINE_SECONDS):
    """Waits until `condition()` is true, or fails. A long wait asks less often, to save CPU time."""
    began = time.monotonic()
    while True:
        value = condition()
        if value:
            return value
        waited = time.monotonic() - began
        if waited > seconds:
            raise AssertionError(f"waited {seconds} s for {what}")
        time.sleep(min(0.01 + waited / 10, 0.1))


def parse_logfmt(line):
    """Returns the fields of a log line, or no fields if the line is not logfmt."""
    fields = {}
    at = 0
    while at < len(line):
        match = FIELD.match(line, at)
        if match is None:
            return {}
        key, value = match.groups()
        if value.startswith('"'):
            value = re.sub(r"\\(.)", r"\1", value[1:-1])
        fields[key] = value
        at = match.end()
    return fields


def table(name, /, **options):
    """Returns a table of a configuration file. A JSON string is also a TOML string."""
    head = f"[[{name}]]\n" if "." in name else f"[{name}]\n"  # `listener.tcp` may repeat.
    lines = [f"{key} = {json.dumps(value)}\n" for key, value in options.items()]
    return head + "".join(lines)


SPREAD = 'connection_placement = "spread"\n'  # By default a few clients share one thread.


def spread_over(io_threads):
    """Returns the flags that start `io_threads` I/O threads and spread clients over them."""
    return ["--io-threads", str(io_threads), "--set", "connection_placement=spread"]


class Broker:
    """One running broker. `config`: the text of its configuration file."""

    def __init__(self, config="", flags=(), bind=("127.0.0.1:0",), http_bind="127.0.0.1:0"):
        self._folder = tempfile.TemporaryDirectory(prefix="godwit-test-")
        self.folder = pathlib.Path(self._folder.name)
        self._config = config
        self._flags = list(flags)
        for address in bind:
            self._flags += ["--bind", address]
        if http_bind is not None:
            self._flags += ["--http-bind", http_bind]
        if not any("--directory" in flag or "storage." in flag for flag in self._flags):
            self._flags += ["--directory", "godwit-data", "--set", "storage.ballast_bytes=0"]
        self._output = None
        self._told_to_stop = False
        self.process = None
        self.expected_exit_code = 0

    def write(self, name, text):
        """Writes a file into the broker's folder, for use in its configuration.

        Returns the path.
        """
        path = self.folder / name
        path.write_text(text, encoding="utf-8")
        return str(path)

    def launch(self, wrapper=()):
        """Starts the broker without waiting until it is ready. `wrapper` is a command prefix."""
        config = self.configure(self._config)
        command = [*wrapper, program(), "serve", "--config", config, *self._flags]
        self.process = subprocess.Popen(
            command,
            cwd=self.folder,
            env=environment(**thread_variables(command)),
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE,
            text=True,
            errors="replace",
        )
        self._output = Output(self.process.stderr)

    def start(self, wrapper=()):
        self.launch(wrapper)
        self.wait_for_event("ready")
        self.ports = self.ports_of("tcp")
        self.port = self.ports[0] if self.ports else None
        http = self.events("listener_ready", kind="http")
        self.http_port = self._port(http[0]) if http else None
        return self

    def restart(self):
        """Starts the broker again after `join`, with the same files and an empty log."""
        self._told_to_stop = False
        return self.start()

    def ports_of(self, kind):
        """The ports of the listeners of a kind, in the order of the configuration."""
        return [self._port(event) for event in self.events("listener_ready", kind=kind)]

    @staticmethod
    def _port(event):
        return int(event["address"].rsplit(":", 1)[1])

    def log(self):
        return self._output.lines() if self._output else []

    def events(self, name, **fields):
        """The log's events of that name with these fields."""
        found = [parse_logfmt(line) for line in self.log()]
        wanted = {"event": name, **fields}
        return [event for event in found if wanted.items() <= event.items()]

    def wait_for_event(self, name, **fields):
        wanted = {"event": name, **fields}.items()
        line = self._output.wait_for(lambda one: wanted <= parse_logfmt(one).items(), DEADLINE_SECONDS)
        if line is None:
            raise AssertionError("\n".join([f"no event={name} {fields} in the log:", *self.log()]))
        return parse_logfmt(line)

    def wait_for_count(self, name, count, **fields):
        """Waits until the log has `count` such events, because log lines may arrive late."""
        wait_until(lambda: len(self.events(name, **fields)) == count, f"{count} events {name}")

    def http(self, path):
        """Returns (status, body) of a GET request."""
        url = f"http://127.0.0.1:{self.http_port}{path}"
        try:
            with urllib.request.urlopen(url, timeout=DEADLINE_SECONDS) as answer:
                return answer.status, answer.read().decode()
        except urllib.error.HTTPError as error:
            with error:
                return error.code, error.read().decode()

    def metric(self, name, **labels):
        """The sum of all samples of that name that carry these labels. Fails if there is none."""
        return sum_of(self.http("/metrics")[1], name, **labels)

    def configure(self, config):
        """Rewrites the broker's configuration file."""
        self._config = config
        return self.write("godwit.toml", config)

    def reload(self):
        """Makes the broker read its files again (SIGHUP). Returns whether it applied them."""

        def count(outcome):
            return self.metric("godwit_config_reloads_total", outcome=outcome)

        before = {outcome: count(outcome) for outcome in ("applied", "refused")}
        self.process.send_signal(signal.SIGHUP)
        wait_until(
            lambda: any(count(outcome) > seen for outcome, seen in before.items()), "a reload"
        )
        return count("applied") > before["applied"]

    def sanitized(self):
        """Returns whether the build has a sanitizer, which keeps freed memory for a while."""
        return json.loads(self.http("/version")[1])["build"] not in ("release", "debug")

    def resident_bytes(self):
        """Returns the resident memory of the process, as the kernel reports it."""
        status = pathlib.Path(f"/proc/{self.process.pid}/status").read_text(encoding="ascii")
        return int(re.search(r"VmRSS:\s+(\d+) kB", status).group(1)) * 1024

    def signal(self, number=signal.SIGTERM):
        self._told_to_stop = True
        self.process.send_signal(number)

    def stop(self):
        """Stops the broker unless it is already stopping. Returns the exit code."""
        if self.process.poll() is None and not self._told_to_stop:
            self.signal()
        return self.join()

    def join(self):
        try:
            code = self.process.wait(DEADLINE_SECONDS)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()
            code = "killed: it did not stop"
        self._output.join(DEADLINE_SECONDS)
        self.process.stderr.close()
        return code

    def remove(self):
        self._folder.cleanup()

    def faults(self):
        """Returns malformed log lines, or the whole log after a crash or sanitizer report."""
        log = self.log()
        if any(mark in line for line in log for mark in BROKEN):
            return log
        return [line for line in log if not line.startswith("time=")]


class BrokerTest(unittest.TestCase):
    """Base of tests whose brokers are stopped and checked after each test."""

    def start_broker(self, **settings):
        broker = self.make_broker(**settings)
        broker.start()
        return broker

    def start_open_broker(self, **settings):
        """Starts a broker that allows anonymous clients to connect and do everything."""
        return self.start_broker(flags=["--allow-anonymous", *settings.pop("flags", [])], **settings)

    def make_broker(self, **settings):
        broker = Broker(**settings)
        self.addCleanup(broker.remove)
        self.addCleanup(self._finish, broker)
        return broker

    def _finish(self, broker):
        if broker.process is None:
            return
        code = broker.stop()
        self.assertEqual(broker.faults(), [])
        self.assertEqual(code, broker.expected_exit_code, "\n".join(broker.log()))
