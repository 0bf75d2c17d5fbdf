"""What the chart does depends on what Kubernetes already has."""

import pathlib
import re
import subprocess
import tempfile
import unittest

import helm
from api_stand_in import ApiStandIn


class Installation(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.api = self.enterContext(ApiStandIn(self.folder))

    def run_job(self, manifest, job="godwit-keygen") -> subprocess.CompletedProcess:
        candidates = tempfile.mkdtemp(dir=self.folder)
        for name, text in helm.candidates(manifest).items():
            pathlib.Path(candidates, name).write_bytes(text)
        return self.api.run_job(manifest.find("Job", job), CANDIDATES=candidates)

    def assert_refused(self, values: str, words: str):
        with self.assertRaisesRegex(helm.Refused, words):
            self.api.dry_run(values)

    def test_the_job_keeps_the_secrets_of_the_first_rendering(self):
        first = helm.render()
        for manifest, outcome in ((first, "is created"), (helm.render(), "exists, and is kept")):
            done = self.run_job(manifest)
            self.assertEqual((done.returncode, done.stderr), (0, ""))
            self.assertRegex(done.stdout, rf"^(The Secret \S+ {outcome}\.\n){{3}}$")
            self.assertEqual(self.api.secrets, helm.generated_secrets(first))

    def test_the_job_fails_with_the_answer_if_it_is_refused(self):
        (self.folder / "token").write_text("expired")
        done = self.run_job(helm.render())
        self.assertEqual(done.returncode, 1)
        self.assertIn("forbidden", done.stderr)

    def test_a_password_is_shown_only_when_it_comes_into_force(self):
        manifest, notes = self.api.dry_run()
        self.run_job(manifest)
        self.assertIn(f"Password: {self.api.secrets['godwit-credentials']['password']}\n", notes)
        manifest, notes = self.api.dry_run()
        self.assertNotIn("Password:", notes)
        self.assertNotIn("godwit-keygen", [job["metadata"]["name"] for job in manifest.all("Job")])
        self.assertNotIn("Password:", self.api.dry_run(side="client")[1])

    def test_a_secret_must_exist_and_have_its_key(self):
        values = "auth: {existingSecret: users}\n"
        self.assert_refused(values, "The Secret users is missing")
        self.api.dry_run(values + "checkSecrets: false")
        self.api.secrets["users"] = {"password": ""}
        self.assert_refused(values, "The Secret users lacks the key passwords")
        self.api.secrets["users"] = {"passwords": ""}
        self.api.dry_run(values)

    def test_scaling_down_names_the_members_to_remove(self):
        self.api.hold(helm.render("{replicaCount: 5, ordinals: {start: 7}}"))
        notes = self.api.dry_run("ordinals: {start: 7}")[1]
        self.assertEqual(re.findall("cluster remove (.*)", notes), ["godwit-11", "godwit-10"])
        self.assertEqual(notes.count("\n  kubectl "), 3)

    def test_upgrades_that_would_stop_a_cluster_are_refused(self):
        self.api.hold(helm.render())
        self.assert_refused("ordinals: {start: 1}", "must stay 0")
        self.assert_refused("replicaCount: 1", "cluster remove --to-one")
        self.api.dry_run("{replicaCount: 1, cluster: {othersRemoved: true}}")
        del self.api.secrets["godwit-certificates"]
        self.assert_refused("", "would not trust a new one")

    def test_a_node_alone_grows_with_the_id_of_its_store(self):
        self.api.hold(helm.render("replicaCount: 1"))
        self.assert_refused("", "create secret generic godwit-cluster .*/data/node/FORMAT")
        self.api.secrets["godwit-cluster"] = {"id": ""}
        manifest, notes = self.api.dry_run()
        self.assertEqual(list(helm.candidates(manifest)), ["godwit-certificates"])
        self.assertIn("delete pod godwit-0", notes)

    def test_the_guard_refuses_only_what_would_stop_a_second_pod(self):
        base = "rolloutGuard: {waitSeconds: 0}\nordinals: {start: 8}\n"
        changed = base + "image: {tag: other}\n"
        self.api.hold(helm.render(base))
        for values, cases in {
                base: {"drr": "", "odr": "", "dor": "restart godwit-9", "drrr": "remove godwit-11"},
                changed: {"rrr": "", "ood": "", "ddd": "", "r": "", "oor": "about to restart godwit-9",
                          "-rr": "while godwit-8", "rtr": "while godwit-9", "drd": "restart godwit-9"},
                changed + "updateStrategy: {rollingUpdate: {partition: 2}}": {"drd": "", "drr": "restart godwit-10"}}.items():
            manifest = helm.render(values)
            for pods, words in cases.items():
                with self.subTest(values=values, pods=pods):
                    self.api.show_pods(pods)
                    done = self.run_job(manifest, "godwit-guard")
                    self.assertEqual((done.returncode, done.stderr), (1 if words else 0, ""), done.stdout)
                    self.assertIn(words, done.stdout)

    def test_the_guard_passes_a_first_installation_but_nothing_that_it_cannot_see(self):
        manifest = helm.render("rolloutGuard: {waitSeconds: 0}")
        self.assertEqual(self.run_job(manifest, "godwit-guard").returncode, 0)
        (self.folder / "token").write_text("expired")
        done = self.run_job(manifest, "godwit-guard")
        self.assertEqual(done.returncode, 1)
        self.assertIn("forbidden", done.stdout)

    def test_an_upgrade_skips_the_guard_only_if_helm_sees_settled_pods(self):
        self.api.hold(helm.render())
        for pods, side, is_guarded in (("rrr", "server", False), ("orr", "server", True), ("rrr", "client", True)):
            self.api.show_pods(pods)
            job = self.api.dry_run(side=side)[0].find("Job", "godwit-guard")
            self.assertEqual("pre-upgrade" in job["metadata"]["annotations"]["helm.sh/hook"], is_guarded)


if __name__ == "__main__":
    unittest.main()
