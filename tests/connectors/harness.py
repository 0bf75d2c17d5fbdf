"""Starts nodes that have connectors, and waits for what those do."""

import json
import pathlib
import re
import signal
import subprocess
import tempfile
import unittest

from connectors.traffic import Collector, Publisher
from kit.broker import BROKEN, DEADLINE_SECONDS, TOP, parse_logfmt, program, wait_until
from kit.metrics_page import NotServed, sum_of
from kit.nodes import LocalCluster, Node, Ports
from kit.raw_client import RawClient
from kit.reserved_ports import reserve_ports

CHEAP = ["--set", "storage.ballast_bytes=0", "--set", "storage.shards=6"]
COLLECTORS = '\n[[queue]]\nclient_id = "collector-*"\nmessages_max = 3000000\nbytes_max = "1 GiB"\n'


def connector(name, kind, **options):
    """Returns a table [[connector]]. `in_` stands for `in`."""
    options = {"name": name, "kind": kind, "pause_seconds_max": 1} | options
    return "[[connector]]\n" + "".join(f"{key.rstrip('_')} = {json.dumps(value)}\n" for key, value in options.items())


def example(page, replacements=None, language="toml"):
    """Returns the first example of a page in docs/connectors. Each text to replace must occur in it."""
    text = (TOP / "docs" / "connectors" / page).read_text(encoding="utf-8")
    found = re.search(rf"^```{language}\n(.*?)^```", text, re.DOTALL | re.MULTILINE).group(1)
    for old, new in (replacements or {}).items():
        if old not in found:
            raise AssertionError(f"the example of {page} has no {old}")
        found = found.replace(old, str(new))
    return found


class Godwit:
    """One node or three, open to every client. They share a file, and keep their ports over restarts."""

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
        return self.write("godwit.toml", config + COLLECTORS)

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
        """Works as `wait_until`, and a failure shows what the connectors have logged."""
        try:
            return wait_until(condition, what, seconds)
        except AssertionError as error:
            lines = [line for line in self.log().splitlines() if "connector" in line or "level=info" not in line]
            raise AssertionError("\n".join([str(error), *lines[-30:]])) from None

    def _samples(self, name, figure):
        for node in self.running():
            try:
                yield node, sum_of(node.page("metrics"), f"godwit_connector_{figure}", connector=name)
            except NotServed:
                pass  # Only the owner has the series.

    def figure(self, name, figure):
        """Returns godwit_connector_FIGURE of a connector. Waits until a node serves it."""
        return sum(self.wait(lambda: dict(self._samples(name, figure)), f"{figure} of {name}").values())

    def wait_for_figure(self, name, figure, value):
        self.wait(lambda: self.figure(name, figure) == value, f"{figure} of {name} to be {value}")

    def _only_node(self, name, figure):
        def only():
            found = [node for node, value in self._samples(name, figure) if value]
            return len(found) == 1 and found[0]

        return self.wait(only, f"{name} to be {figure} on one node")

    def owner(self, name):
        return self._only_node(name, "owned")

    def wait_until_up(self, name):
        """Waits until the connector has reached its target. Returns its owner."""
        return self._only_node(name, "up")

    def errors(self, name, text=""):
        """Returns the connector's failures and warnings that contain the text."""
        return [one["error"] for event in ("connector_failed", "connector_warning")
                for one in self.events(event, connector=name) if text in one["error"]]

    def wait_for_error(self, name, text=""):
        return self.wait(lambda: self.errors(name, text), f"an error of {name} with {text!r}")[0]

    def publish(self, messages):
        """Returns when each (topic, payload) is acknowledged."""
        Publisher(self.ports).send(messages)


class ConnectorTest(unittest.TestCase):
    """Everything that these functions start ends with the test."""

    def make_folder(self):
        return pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="godwit-connector-")))

    def make_godwit(self, nodes=1):
        godwit = Godwit(self.make_folder(), nodes)
        self.addCleanup(godwit.stop)
        return godwit

    def start_godwit(self, config="", nodes=1, files=None):
        """`files` maps names to texts, which are written beside the configuration."""
        godwit = self.make_godwit(nodes)
        for name, text in (files or {}).items():
            godwit.write(name, text)
        godwit.configure(config)
        return godwit.start()

    def client(self, port, *filters, **login):
        """Returns a connected raw client that has subscribed to the filters at QoS 1."""
        client = self.enterContext(RawClient(port))
        self.assertEqual(client.connect(keep_alive=0, **login).reason, 0)
        if filters:
            self.assertEqual(client.subscribe(*filters, qos=1), [1] * len(filters))
        return client

    def collect(self, godwit, *filters):
        return self.enterContext(Collector(godwit.ports, *filters))
