"""Runs one node or several from one configuration file, which may be the example of a page."""

import pathlib
import re
import signal
import subprocess

from kit.broker import BROKEN, DEADLINE_SECONDS, TOP, parse_logfmt, program, wait_until
from kit.nodes import LocalCluster, Node, Ports
from kit.reserved_ports import reserve_ports

CHEAP = ["--set", "storage.ballast_bytes=0", "--set", "storage.shards=6"]


def example_of(page, replacements=None, language="toml", number=0):
    """Returns an example of a page below docs. Each text to replace must occur in it."""
    text = (TOP / "docs" / page).read_text(encoding="utf-8")
    found = re.findall(rf"^```{language}\n(.*?)^```", text, re.DOTALL | re.MULTILINE)[number]
    for old, new in (replacements or {}).items():
        if old not in found:
            raise AssertionError(f"the example of {page} has no {old}")
        found = found.replace(old, str(new))
    return found


class NodeSet:
    """One node or three, open to every client. They share a file, and keep their ports over restarts."""

    SUBJECT = ""  # A failed wait shows the lines of the log that have this word.

    def __init__(self, folder, count=1):
        self.folder = pathlib.Path(folder)
        self._killed = set()
        ports = [Ports(*reserve_ports(3)) for _ in range(count)]
        self.ports = [one.mqtt for one in ports]
        self.port = self.ports[0]
        flags = ["--config", self.configure(""), *CHEAP]
        if count > 1:
            self.nodes = LocalCluster(program(), self.folder, ports, flags, count).nodes
        else:
            data = self.folder / "node-1"
            flags += ["--directory", str(data), "--bind", f"127.0.0.1:{self.port}",
                      "--http-bind", f"127.0.0.1:{ports[0].http}"]
            self.nodes = [Node(1, [program(), "serve", "--development", *flags], data, ports[0])]
        for node in self.nodes:
            node.command.insert(0, "nohup")  # Otherwise SIGHUP ends a node that runs with --development.

    def write(self, name, text):
        """Writes a file beside the configuration, and returns its path."""
        path = self.folder / name
        path.parent.mkdir(exist_ok=True)
        path.touch(0o600)
        path.write_text(text, encoding="utf-8")
        return str(path)

    def configure(self, config):
        return self.write("godwit.toml", config)

    def running(self):
        return [node for node in self.nodes if node.runs]

    def start(self):
        """Starts the nodes that do not run, and waits until all are ready."""
        for node in self.nodes:
            if not node.runs:
                self._check_end(node)
                node.start()
        self.wait(lambda: self.running() != self.nodes or all(node.is_ready() for node in self.nodes), "the start")
        if self.running() != self.nodes:
            raise AssertionError(f"a node does not start:\n{self.log()}")
        return self

    def kill(self, node=None):
        node = node or self.nodes[0]
        self._killed.add(node.process)
        node.kill()

    def stop(self):
        """Stops the nodes in an orderly way. Fails if one has crashed or does not stop."""
        running = self.running()
        for node in running:
            node.stop()
        for node in running:
            try:
                node.process.wait(DEADLINE_SECONDS)
            except subprocess.TimeoutExpired:
                node.kill()
        for node in self.nodes:
            self._check_end(node)

    def _check_end(self, node):
        if node.process is not None:
            code = 0 if node.process in self._killed else node.process.returncode
            log = node.log.read_text(errors="replace")
            if code or any(mark in log for mark in BROKEN):
                raise AssertionError(f"node {node.number} has ended with {code}:\n{log[-8000:]}")

    def reload(self, config):
        """Gives the running nodes a new file, and waits until they have applied it."""
        self.configure(config)
        for node in self.running():
            before = node.metric("godwit_config_reloads_total", outcome="applied")
            node.process.send_signal(signal.SIGHUP)
            self.wait(lambda: node.metric("godwit_config_reloads_total", outcome="applied") > before, "a reload")

    def log(self):
        return "".join(node.log.read_text(errors="replace") for node in self.nodes)

    def events(self, event, **fields):
        found = [parse_logfmt(line) for line in self.log().splitlines() if event in line]
        return [one for one in found if {"event": event, **fields}.items() <= one.items()]

    def wait(self, condition, what, seconds=DEADLINE_SECONDS):
        """Works as `wait_until`, and a failure shows what the nodes have logged."""
        try:
            return wait_until(condition, what, seconds)
        except AssertionError as error:
            lines = [line for line in self.log().splitlines() if self.SUBJECT in line or "level=info" not in line]
            raise AssertionError("\n".join([str(error), *lines[-30:]])) from None
