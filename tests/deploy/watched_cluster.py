"""Supports tests in which Prometheus scrapes three real nodes under load."""

import json
import pathlib
import re
import shutil
import subprocess
import tempfile
import time
import unittest

from connectors.targets.webhook import Webhook
from grafana import Grafana
from identity.tokens import JwksServer, Signer
from kit.broker import DEADLINE_SECONDS, environment, program
from kit.certificates import CLIENT, SERVER, Authority
from kit.members import NODES, SMALL, LocalCluster, MembersTest, Ports, log_of, with_settings
from kit.raw_client import RawClient
from kit.reserved_ports import HOST, reserve_ports
from prometheus import Prometheus, shortened

TOP = pathlib.Path(__file__).resolve().parents[2]
DASHBOARDS = {board["uid"]: board for board in
              (json.loads(path.read_text()) for path in sorted((TOP / "deploy" / "grafana").glob("*.json")))}
# A cause has to pass through the nodes, a scrape and two evaluations, and a range has to forget it.
WAIT_SECONDS = 3 * DEADLINE_SECONDS
LOOK_SECONDS = 0.2
LOAD = ["--devices", "20", "--rate", "500", "--seconds", "600"]
SETTINGS = {"storage.space_reserve_bytes_max": "16 MiB"}  # The disk of the tests may be nearly full.


def panels(kind=None):
    """Returns the panels of all dashboards, or those of one type, each with the name "uid: title"."""
    return [(f"{uid}: {panel['title']}", panel) for uid, board in DASHBOARDS.items() for panel in board["panels"]
            if panel["type"] != "row" and kind in (None, panel["type"])]


def instance_of(node):
    return f"{HOST}:{node.ports.http}"


def certified(authority, name, days=(-1, 365)):
    """Returns the settings of a node with a new certificate for the streams to the other nodes."""
    issued = authority.issue(name, usage=f"{SERVER},{CLIENT}", days=days)
    return {"cluster.ca_file": authority.certificate, "cluster.key_file": issued.key,
            "cluster.certificate_file": issued.certificate}


class SteadyClient:
    """A client program at a node. It may end when it is refused or cut off, as on a machine that stalls."""

    def __init__(self, node, command, *flags):
        self._words = [program(), command, "-h", HOST, "-p", str(node.ports.mqtt), *flags]
        self._is_wanted = True
        self._start()

    def _start(self):
        self._process = subprocess.Popen(self._words, env=environment(),
                                         stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def keep_up(self):
        if self._is_wanted and self._process.poll() is not None:
            self._start()

    def stop(self):
        self._is_wanted = False
        self._process.kill()
        self._process.wait()


@unittest.skipIf(shutil.which("prometheus") is None, "there is no prometheus")
class WatchedCluster(MembersTest):
    """Each test has three nodes of its own, which are one job of a Prometheus that all tests share."""

    @classmethod
    def setUpClass(cls):
        cls.grafana = Grafana()
        cls.addClassCleanup(cls.grafana.stop)
        cls._ports = {name: [Ports(*reserve_ports(3)) for _ in range(NODES + 2)]  # Two are for further nodes.
                      for name in unittest.defaultTestLoader.getTestCaseNames(cls)}
        jobs = {name: [f"{HOST}:{one.http}" for one in ports] for name, ports in cls._ports.items()}
        folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="godwit-prometheus-")))
        cls.prometheus = Prometheus(folder, f"{HOST}:{reserve_ports(1)[0]}", jobs)
        cls.addClassCleanup(cls.prometheus.stop)

    def setUp(self):
        """Makes the nodes. A test may change their commands before it calls `start_under_load`."""
        super().setUp()
        self.job = self._testMethodName
        self._programs = []
        self.folder = self.new_folder()
        self._cluster = LocalCluster(program(), self.folder, self._ports[self.job], SMALL)
        self.nodes = list(self._cluster.nodes)
        for node in self.nodes:
            self.configure(self._watch(node), SETTINGS)

    @staticmethod
    def configure(node, settings):
        node.command = with_settings(node.command, settings)

    def restart(self, node, settings=None):
        node.kill()
        self.configure(node, settings or {})
        node.start()

    def use_tls(self, days=(-1, 365)):
        authority = Authority(self.new_folder())
        settings = certified(authority, "node", days)
        for node in self.nodes:
            self.configure(node, settings)
        return authority

    def use_webhook(self, **options):
        """Gives each node a connector for the topic `hook`, and returns its target."""
        hook = Webhook().start()
        self.addCleanup(hook.kill)
        options = {"name": "hook", "kind": "webhook", "url": hook.url, "out": "hook", "pause_seconds_max": 1} | options
        for node in self.nodes:
            self.configure(node, {f"connector.{key}": value for key, value in options.items()})
        return hook

    def use_key_server(self):
        """Gives each node an authenticator, and returns the server of its keys."""
        server = self.enterContext(JwksServer(Signer()))
        options = {"name": "fleet", "jwks_url": server.url, "issuer": "i", "audience": "a", "jwks_refresh_seconds": 1}
        for node in self.nodes:
            self.configure(node, {f"authenticator.{key}": value for key, value in options.items()})
        return server

    def use_tenant(self, **quotas):
        """Gives each node the tenant `acme`, which takes the clients of the listener `acme`. Returns that port of the first."""
        ports = reserve_ports(len(self.nodes))
        for node, port in zip(self.nodes, ports):
            options = {"name": "acme", "listener": "acme"} | quotas
            self.configure(node, {f"tenant.{key}": value for key, value in options.items()}
                           | {"listener.ws.bind": f"{HOST}:{port}", "listener.ws.name": "acme"})
        return ports[0]

    def start_under_load(self):
        """Returns when Prometheus sees three ready nodes, and messages that go through the disks."""
        first, second, _ = self.nodes
        self.start(*self.nodes)
        self.wait_until_whole(*self.nodes)
        self.until(self.prometheus.is_ready, "Prometheus to start")
        self.subscriber = self.launch(second, "sub", "--id", "archive", "--keep-session", "-q", "1", "-t", "bench/#")
        self.launch(first, "bench", *LOAD)
        self.until(lambda: self.ask('sum(godwit_ready{job="$job"}) == 3 and on () '
                                    'rate(godwit_publish_sent_total{instance="$node", qos="1"}[1m]) > 0', second),
                   "scrapes under load")

    def start_edge(self):
        edge = self._watch(self._cluster.add_edge(self._ports[self.job][NODES]))
        edge.start()
        self.wait_until_ready(edge)
        self.nodes.append(edge)

    def start_further(self):
        node = self._watch(self._cluster.all_nodes[len(self.nodes)])
        self.configure(node, SETTINGS)
        node.start()
        self.nodes.append(node)
        return node

    def launch(self, node, command, *flags):
        """Runs a client program at the node until the end of the test."""
        client = SteadyClient(node, command, *flags)
        self._programs.append(client)
        self.addCleanup(client.stop)
        return client

    def client(self, node):
        return self.enterContext(RawClient(node.ports.mqtt))

    def filled_in(self, expression, node=None):
        """Does what Grafana does with the variables, if this job and all its instances are chosen.

        A range of days stays as it is, because a tile has it to remember nodes that are away.
        """
        values = {"job": self.job, "instance": f"({'|'.join(map(instance_of, self.nodes))})",
                  "node": instance_of(node or self.nodes[0]), "tenant": ".+", "__rate_interval": "1m"}
        return shortened(re.sub(r"\$(\w+)", lambda found: values[found[1]], expression), units="mh")

    def ask(self, expression, node=None, at=""):
        return self.prometheus.ask(self.filled_in(expression, node), at)

    def shown_by(self, tile, node=None, at=""):
        """Returns the text and the color that Grafana gives to a tile now, or gave it `at` that time."""
        answer = self.prometheus.get("query", query=self.filled_in(tile["targets"][0]["expr"], node), time=at)["result"]
        shown = self.grafana.shows(tile, [series["value"][1] for series in answer])
        self.assertEqual(len(shown), 1, tile["title"])
        return shown[0]

    def color_of(self, tile, node=None, at=""):
        return self.shown_by(tile, node, at).color

    def until(self, condition, what, meanwhile=lambda: None):
        """Waits for a condition, and calls `meanwhile` after each look. Queries take work, so looks are rare."""
        deadline = time.monotonic() + WAIT_SECONDS
        while not (value := condition()):
            if time.monotonic() > deadline:
                found = self.ask('ALERTS{job="$job"}') if self.prometheus.is_ready() else []
                alerts = sorted({labels["alertname"] for labels, _ in found})
                logs = ["\n".join([f"--- {node.log.name}", *log_of(node).splitlines()[-10:]]) for node in self.nodes]
                self.fail("\n".join([f"waited {WAIT_SECONDS} s for {what}", f"alerts: {alerts}", *logs]))
            for client in self._programs:
                client.keep_up()
            meanwhile()
            time.sleep(LOOK_SECONDS)
        return value
