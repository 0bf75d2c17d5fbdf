"""The chart takes a cluster to five copies and back, and leaves room for a failure in each rollout."""

import http.server
import json
import pathlib
import tempfile
import threading
import unittest

import helm
from api_stand_in import ApiStandIn, Handler

THREE = "replicaCount: 5\nrolloutGuard: {waitSeconds: 0}\n"
FIVE = THREE + "cluster: {copies: 5}\n"
RESTART = "image: {tag: other}\n"


class NodeHandler(Handler):
    """A node that is ready, and agrees to each number of copies."""

    def do_GET(self):
        self._answer(200, self.server.page if self.path == "/cluster" else "ready")

    def do_POST(self):
        self.server.asked.append(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["copies"])
        self._answer(200, {})


def events_of(manifest, job: str) -> list:
    return manifest.find("Job", job)["metadata"]["annotations"]["helm.sh/hook"].split(",")


class FiveCopies(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.api = self.enterContext(ApiStandIn(self.folder))
        self.node = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), NodeHandler))
        threading.Thread(target=self.node.serve_forever, args=(0.01,)).start()
        self.addCleanup(self.node.shutdown)
        self.install(FIVE)

    def install(self, values: str):
        self.api.hold(helm.render(values))
        self.api.show_pods("rrrrr")

    def asked_by(self, job: str, manifest, refusal="", **page) -> list:
        """Runs the Job, and returns the numbers of copies that it has asked for."""
        self.node.asked, self.node.page = [], {"copies": 5, "is_spread": True, "failures_tolerated": 2} | page
        done = self.api.run_job(manifest.find("Job", job), TOKEN_FILE=self.folder / "token",
                                NODE_URLS=f"http://127.0.0.1:{self.node.server_port}")
        self.assertEqual((done.returncode, done.stderr), (1 if refusal else 0, ""), done.stdout)
        self.assertIn(refusal, done.stdout)
        return self.node.asked

    def test_no_pod_restarts_and_the_budget_leaves_room_for_a_failure(self):
        five = helm.render(FIVE)
        self.assertEqual(five.set["spec"], helm.render(THREE).set["spec"])
        self.assertEqual(five.find("PodDisruptionBudget")["spec"]["maxUnavailable"], 1)

    def test_the_job_asks_unless_five_copies_vote(self):
        five = helm.render(THREE + "cluster: {copies: 5, threeCopies: true}")
        self.assertEqual(events_of(five, "godwit-copies"), ["post-install", "post-upgrade", "post-rollback"])
        self.assertEqual([self.asked_by("godwit-copies", five, **page) for page in ({}, {"is_spread": False}, {"copies": 3})],
                         [[], [5], [5]])

    def test_the_guard_goes_back_without_lookup_and_only_from_the_charts_own_five(self):
        three = helm.render(THREE)
        self.assertEqual(self.asked_by("godwit-guard", three), [3])
        self.assertEqual(self.asked_by("godwit-guard", three, is_spread=False), [])
        self.install(THREE)
        self.assertEqual(self.asked_by("godwit-guard", three), [])

    def test_an_upgrade_goes_back_with_and_without_the_guard(self):
        guarded, notes = self.api.dry_run(THREE)
        self.assertIn("pre-upgrade", events_of(guarded, "godwit-guard"))
        self.assertIn("goes back to three", notes)
        self.assertEqual(guarded.set["metadata"]["annotations"]["godwit/copies"], "3")
        unguarded, _ = self.api.dry_run("{replicaCount: 5, rolloutGuard: {enabled: false}}")
        self.assertEqual(self.asked_by("godwit-copies", unguarded), [3])

    def test_a_rollout_begins_only_if_two_nodes_may_fail_or_as_a_repair(self):
        changed = helm.render(FIVE + RESTART)
        self.asked_by("godwit-guard", changed)
        self.asked_by("godwit-guard", helm.render(FIVE), failures_tolerated=1)
        for pods, refusal in {"rrrrr": "five running voters", "drrrr": "godwit-0 is not ready", "ooood": ""}.items():
            self.api.show_pods(pods)
            self.asked_by("godwit-guard", changed, refusal, failures_tolerated=1)

    def test_the_notes_of_a_larger_cluster_do_not_advise_three_copies(self):
        self.assertNotIn("copies 3", self.api.dry_run("{replicaCount: 7, cluster: {copies: 5}}")[1])

    def test_what_cannot_work_is_explained(self):
        for values, words in {"cluster: {copies: 4}": "copies.*must be one of",
                              "{replicaCount: 4, cluster: {copies: 5}}": "at least 5",
                              "replicaCount: 4": "five pods have to stay",
                              FIVE + "image: {tag: 0.3.0}": "0.4.0 or later",
                              FIVE + "config: {http: {certificate_file: a}}": "needs the generated token",
                              FIVE + "podDisruptionBudget: {maxUnavailable: 2}": "must be one of",
                              FIVE + "persistence: {retention: {whenScaled: Delete}}": "must be Retain"}.items():
            with self.subTest(values), self.assertRaisesRegex(helm.Refused, words):
                self.api.dry_run(values)


if __name__ == "__main__":
    unittest.main()
