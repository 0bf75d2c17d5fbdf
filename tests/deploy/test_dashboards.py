"""The dashboards are what their source says, and each of their queries has an answer from real nodes."""

import re
import sys
import time
import unittest

from kit.broker import run
from watched_cluster import DASHBOARDS, TOP, WatchedCluster, instance_of, panels

sys.path.append(str(TOP / "deploy" / "grafana" / "source"))

import generate  # noqa: E402

# Plots of reasons leave out values of 0, so only a query without that filter shows a missing metric.
ONLY_POSITIVE = " > 0"
LINES_MAX = 12


class Files(unittest.TestCase):
    def test_are_what_their_source_says(self):
        there = {path: path.read_text() for path in (TOP / "deploy" / "grafana").glob("*.json")}
        self.assertTrue(there == generate.dashboards(), "run deploy/grafana/source/generate.py")

    def test_keep_the_names_that_links_rely_on(self):
        self.assertLessEqual({"godwit", "godwit-node", "godwit-cluster", "godwit-storage", "godwit-tenants"}, set(DASHBOARDS))
        for board in DASHBOARDS.values():
            self.assertLessEqual({"source", "filter"}, {one["name"] for one in board["templating"]["list"]})

    def test_use_only_their_own_variables(self):
        for uid, board in DASHBOARDS.items():
            known = {one["name"] for one in board["templating"]["list"]}
            used = set(re.findall(r"\$\{?([a-z]\w*)", str(board)))
            self.assertLessEqual(used, known, uid)

    def test_narrow_each_metric_of_a_tenant_to_the_chosen_ones(self):
        found = [matchers for _, panel in panels() for target in panel["targets"]
                 for matchers in re.findall(r"godwit_tenant_\w+(\{.*?\})?", target["expr"])]
        self.assertEqual({'tenant=~"$tenant"' in matchers for matchers in found}, {True})

    def test_leave_no_gap_and_let_no_panels_overlap(self):
        for uid, board in DASHBOARDS.items():
            places = [panel["gridPos"] for panel in board["panels"]]
            cells = sorted((place["y"] + y, place["x"] + x)
                           for place in places for y in range(place["h"]) for x in range(place["w"]))
            self.assertTrue(cells == [divmod(cell, generate.WIDTH) for cell in range(len(cells))], uid)


class Queries(WatchedCluster):
    def test_every_query_has_an_answer(self):
        # Three panels have nothing to show without a certificate, an alert and a backup.
        self.use_tls(days=(-1, 2))
        for node in self.nodes:
            self.configure(node, {"listener.coap.bind": "127.0.0.1:0", "listener.amqp.bind": "127.0.0.1:0"})
        self.use_key_server()
        self.use_webhook()
        self.use_tenant(connections_max=10)
        self.start_under_load()
        backup = run("backup", "--directory", str(self.nodes[1].folder), str(self.folder / "backup"))
        self.assertEqual(backup.returncode, 0, backup.stderr)

        self.expect_the_variables_to_offer_the_nodes()
        unanswered = [(name, target) for name, panel in panels() for target in panel["targets"]]

        def all_are_answered():
            unanswered[:] = [(name, target) for name, target in unanswered if not self.is_answered(name, target)]
            return not unanswered

        try:
            self.until(all_are_answered, "an answer to every query")
        except AssertionError as error:
            error.add_note("\n".join(f"{name}: {target['expr']}" for name, target in unanswered))
            raise

    def expect_the_variables_to_offer_the_nodes(self):
        wanted = {"job": [self.job], "instance": sorted(map(instance_of, self.nodes)), "tenant": ["acme"]}
        for board in DASHBOARDS.values():
            for variable in (one for one in board["templating"]["list"] if one["type"] == "query"):
                series, label = re.fullmatch(r"label_values\((.+), (\w+)\)", variable["query"]).groups()
                offered = self.prometheus.get(f"label/{label}/values", **{"match[]": self.filled_in(series)})
                self.assertEqual(sorted(offered), wanted[label])

    def is_answered(self, name, target):
        answer = self.ask(target["expr"].removesuffix(ONLY_POSITIVE))
        legends = [re.sub(r"\{\{(\w+)\}\}", lambda found: labels.get(found[1], "?"), target.get("legendFormat", ""))
                   for labels, _ in answer]
        self.assertEqual(len(set(legends)), len(legends), f"{name}: lines share a legend: {legends}")
        self.assertNotIn("?", "".join(legends), f"{name}: the legend names a label that is not there")
        # Grafana asks for the lines of a plot over a range of time.
        now = time.time()
        drawn = self.prometheus.get("query_range", query=self.filled_in(target["expr"]), start=now - 2, end=now, step=1)
        self.assertLessEqual(len(drawn["result"]), LINES_MAX, f"{name}: too many lines")
        return any(value != generate.NOTHING_TO_SHOW for _, value in answer)


if __name__ == "__main__":
    unittest.main()
