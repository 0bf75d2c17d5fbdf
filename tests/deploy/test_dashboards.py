"""Prometheus scrapes three nodes, and the queries of panels and alerts have answers."""

import json
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.parse
import urllib.request

HERE = pathlib.Path(__file__).resolve().parent
TOP = HERE.parent.parent
sys.path[:0] = [str(TOP / "tests" / "clients"), str(TOP / "tests" / "bench"), str(TOP / "tools")]

import yaml  # noqa: E402
from broker import program  # noqa: E402
from harness.broker import PortSource  # noqa: E402
from local_cluster import LocalCluster, Ports  # noqa: E402

ALERTS = TOP / "deploy" / "prometheus" / "alerts.yaml"
DASHBOARD = TOP / "deploy" / "grafana" / "godwit.json"
ANSWER_SECONDS = 30
# Panels leave out values of 0. With that filter, an empty answer could hide a missing metric.
ONLY_POSITIVE = " > 0"


class Prometheus:
    """A Prometheus server that scrapes every second."""

    def __init__(self, folder: pathlib.Path, port: int, targets: list):
        config = {
            "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
            "rule_files": [str(ALERTS)],
            "scrape_configs": [{"job_name": "godwit", "static_configs": [{"targets": targets}]}],
        }
        (folder / "prometheus.yaml").write_text(yaml.safe_dump(config))
        self._url = f"http://127.0.0.1:{port}"
        self._process = subprocess.Popen(
            ["prometheus", f"--config.file={folder / 'prometheus.yaml'}",
             f"--storage.tsdb.path={folder / 'data'}", f"--web.listen-address=127.0.0.1:{port}"],
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def stop(self):
        self._process.terminate()
        self._process.wait()

    def ask(self, expression: str) -> list:
        query = urllib.parse.urlencode({"query": expression})
        with urllib.request.urlopen(f"{self._url}/api/v1/query?{query}", timeout=5) as answer:
            return json.load(answer)["data"]["result"]

    def wait_for(self, expression: str) -> list:
        """Waits for an answer that is not empty, and returns it."""
        deadline = time.monotonic() + ANSWER_SECONDS
        while time.monotonic() < deadline:
            try:
                if found := self.ask(expression):
                    return found
            except OSError:
                pass  # Prometheus is still starting.
            time.sleep(0.2)
        raise AssertionError(f"no answer: {expression}")


@unittest.skipIf(shutil.which("prometheus") is None, "there is no prometheus")
class Dashboards(unittest.TestCase):
    def setUp(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        ports = PortSource()
        own = [Ports(ports.take(), ports.take(), ports.take()) for _ in range(3)]
        self.cluster = LocalCluster(program(), folder / "cluster", own)
        self.addCleanup(self.cluster.stop)
        self.cluster.start()
        self.cluster.wait_until_ready()
        targets = [f"127.0.0.1:{one.http}" for one in own]
        self.prometheus = Prometheus(folder, ports.take(), targets)
        self.addCleanup(self.prometheus.stop)

    def publish(self):
        node = self.cluster.nodes[0]
        subprocess.run([program(), "pub", "-p", str(node.ports.mqtt), "-t", "a", "-q", "1", "-m", "x"],
                       check=True, capture_output=True)

    def test_every_expression_has_an_answer(self):
        self.prometheus.wait_for("sum(up) == 3")
        self.publish()
        panels = json.loads(DASHBOARD.read_text())["panels"]
        asked = [one["expr"].replace("$__rate_interval", "1m")  # Grafana uses four scrapes.
                 for panel in panels for one in panel.get("targets", [])]
        self.assertGreater(len(asked), 15)
        for expression in asked:
            with self.subTest(expression):
                self.prometheus.ask(expression)
                self.prometheus.wait_for(expression.replace(ONLY_POSITIVE, ""))
                # No panel draws a line for each of the dozens of reasons that do not occur.
                self.assertLess(len(self.prometheus.ask(expression)), 10)

    def test_alerts_are_silent_until_a_node_is_gone(self):
        self.prometheus.wait_for("sum(up) == 3")
        self.prometheus.wait_for("sum(godwit_shards_led) == max(godwit_shards)")
        rules = yaml.safe_load(ALERTS.read_text())["groups"][0]["rules"]
        for rule in rules:
            with self.subTest(rule["alert"]):
                self.prometheus.wait_for(f"absent({rule['expr']})")
        self.cluster.nodes[2].kill()
        by_name = {rule["alert"]: rule["expr"] for rule in rules}
        self.prometheus.wait_for(by_name["GodwitNodeDown"])
        self.prometheus.wait_for(by_name["GodwitNodesCutOff"])
        for node in self.cluster.nodes[:2]:
            node.kill()
        self.prometheus.wait_for(by_name["GodwitDown"])


if __name__ == "__main__":
    unittest.main()
