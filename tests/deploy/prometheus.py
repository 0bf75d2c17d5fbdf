"""Runs a real Prometheus whose alert rules need seconds where the deployed ones need minutes."""

import json
import math
import pathlib
import re
import subprocess
import urllib.error
import urllib.parse
import urllib.request

import yaml

ALERTS = pathlib.Path(__file__).resolve().parents[2] / "deploy" / "prometheus" / "alerts.yaml"
SCRAPE_SECONDS = 1
RANGE_SECONDS_MIN, RANGE_SECONDS_MAX = 5, 60
ANSWER_SECONDS = 30
MINUTES = {"m": 1, "h": 60, "d": 24 * 60}


def rules():
    return [rule for group in yaml.safe_load(ALERTS.read_text())["groups"] for rule in group["rules"]]


def shortened(expression, units="mhd"):
    """Turns each minute of a range in these units into a second, within bounds that suit the scrape interval."""
    def seconds(found):
        return f"[{min(max(int(found[1]) * MINUTES[found[2]], RANGE_SECONDS_MIN), RANGE_SECONDS_MAX)}s]"

    return re.sub(rf"\[(\d+)([{units}])\]", seconds, expression)


def hurried(rule):
    """Returns a rule that fires at its second evaluation at the latest."""
    return rule | {"expr": shortened(rule["expr"])} | ({"for": "1ms"} if "for" in rule else {})


class Prometheus:
    """`jobs` maps the name of each job to its addresses, where nothing has to listen yet."""

    def __init__(self, folder, address, jobs):
        interval = f"{SCRAPE_SECONDS}s"
        (folder / "rules.yaml").write_text(yaml.safe_dump(
            {"groups": [{"name": "godwit", "rules": [hurried(rule) for rule in rules()]}]}))
        (folder / "prometheus.yaml").write_text(yaml.safe_dump({
            "global": {"scrape_interval": interval, "evaluation_interval": interval},
            "rule_files": ["rules.yaml"],
            "scrape_configs": [{"job_name": job, "static_configs": [{"targets": targets}]}
                               for job, targets in jobs.items()],
        }))
        self._address = address
        self.log = folder / "prometheus.log"
        with self.log.open("w") as log:
            self._process = subprocess.Popen(
                ["prometheus", f"--config.file={folder / 'prometheus.yaml'}",
                 f"--storage.tsdb.path={folder / 'data'}", f"--web.listen-address={address}"],
                stdout=log, stderr=log)

    def stop(self):
        self._process.kill()
        self._process.wait()

    def is_ready(self):
        if self._process.poll() is not None:
            raise AssertionError(f"Prometheus has ended:\n{self.log.read_text()}")
        try:
            with urllib.request.urlopen(f"http://{self._address}/-/ready", timeout=ANSWER_SECONDS):
                return True
        except OSError:
            return False

    def get(self, route, **parameters):
        """Returns the data of an answer of the API. An expression that is wrong fails the test."""
        url = f"http://{self._address}/api/v1/{route}?{urllib.parse.urlencode(parameters)}"
        try:
            with urllib.request.urlopen(url, timeout=ANSWER_SECONDS) as answer:
                return json.load(answer)["data"]
        except urllib.error.HTTPError as error:
            with error:
                raise AssertionError(f"{parameters}: {error.read().decode()}") from None

    def ask(self, expression, at=""):
        """Returns (labels, value) of each series that has a number now, or had one `at` that time."""
        series = self.get("query", query=expression, time=at)["result"]
        found = [(one["metric"], float(one["value"][1])) for one in series]
        return [(labels, value) for labels, value in found if math.isfinite(value)]
