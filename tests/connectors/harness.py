"""Starts nodes that have connectors, and waits for what those do."""

import json
import pathlib
import tempfile
import unittest

from connectors.traffic import Collector, Publisher
from kit import mqtt_packets as mqtt
from kit.administration import Admin
from kit.broker import run
from kit.leaders import leaders_are_at_rest
from kit.metrics_page import NotServed, sum_of
from kit.node_set import NodeSet, example_of
from kit.raw_client import RawClient

COLLECTORS = '\n[[queue]]\nclient_id = "collector-*"\nmessages_max = 3000000\nbytes_max = "1 GiB"\n'


def connector(name, kind, **options):
    """Returns a table [[connector]]. `in_` stands for `in`."""
    options = {"name": name, "kind": kind, "pause_seconds_max": 1} | options
    return "[[connector]]\n" + "".join(f"{key.rstrip('_')} = {json.dumps(value)}\n" for key, value in options.items())


def example(page, replacements=None, language="toml"):
    """Returns the first example of a page in docs/connectors."""
    return example_of(f"connectors/{page}", replacements, language)


class Godwit(NodeSet):
    """These nodes have connectors."""

    SUBJECT = "connector"

    def configure(self, config):
        return super().configure(config + COLLECTORS)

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

    def stream(self, messages, retain=False):
        """Publishes each (topic, payload) at QoS 0, and returns when the broker has read all."""
        with RawClient(self.running()[0].ports.mqtt) as client:
            client.connect(keep_alive=0)
            client.send(b"".join(mqtt.packet(mqtt.PUBLISH, int(retain), mqtt.text(topic) + b"\0" + payload)
                                 for topic, payload in messages))
            client.ping()

    def ctl(self, *words, code=0):
        """Returns the output, or with --json its value."""
        done = run("ctl", *words, "--directory", str(self.running()[0].folder))
        if done.returncode != code:
            raise AssertionError(f"ctl {words} has ended with {done.returncode}: {done.stdout}{done.stderr}")
        return json.loads(done.stdout) if "--json" in words else done.stdout + done.stderr

    def expect_status(self, name, **wanted):
        """Waits until `connectors show` has these values, and returns all."""
        seen = {}

        def has_them():
            seen.update(self.ctl("connectors", "show", name, "--json"))
            return wanted.items() <= seen.items()

        try:
            self.wait(has_them, f"{name} to show {wanted}")
        except AssertionError as error:
            raise AssertionError(f"{error}\nIt shows {seen}") from None
        return seen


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
        godwit.start()
        if nodes == 3:
            admin = Admin(godwit.nodes[0].ports.http, None)
            godwit.wait(lambda: leaders_are_at_rest(admin), "the leaders to come to rest")
        return godwit

    def client(self, port, *filters, **login):
        """Returns a connected raw client that has subscribed to the filters at QoS 1."""
        client = self.enterContext(RawClient(port))
        self.assertEqual(client.connect(keep_alive=0, **login).reason, 0)
        if filters:
            self.assertEqual(client.subscribe(*filters, qos=1), [1] * len(filters))
        return client

    def collect(self, godwit, *filters):
        return self.enterContext(Collector(godwit.ports, *filters))
