"""The chart forbids founding after the first start, with neither a hook nor a second rendering."""

import os
import pathlib
import tempfile
import unittest

import helm
from api_stand_in import ApiStandIn

VARIABLE = "GODWIT_CLUSTER__MAY_FOUND"
WAITS = 75


def parts_of(manifest) -> dict:
    return {one["kind"]: one for one in manifest.documents if one["metadata"]["name"].startswith("godwit-founded")}


def sources_of(manifest) -> list:
    return [one["valueFrom"]["configMapKeyRef"] for one in manifest.container["env"] if one["name"] == VARIABLE and "valueFrom" in one]


def forbidding(manifest) -> dict:
    return {sources_of(manifest)[0]["key"]: "false"}


class Rendering(unittest.TestCase):
    def test_the_choice_changes_the_configmap_and_no_pod(self):
        once, always, never = (helm.render(f"cluster: {{founding: {choice}}}") for choice in ("null", "always", "never"))
        self.assertEqual([always.set, never.set], [once.set] * 2)
        self.assertTrue(sources_of(once)[0]["optional"])
        self.assertNotIn("data", parts_of(once)["ConfigMap"])
        self.assertNotIn("helm.sh/hook", str(parts_of(once)))
        self.assertEqual(parts_of(always), {})
        self.assertEqual([one["data"] for one in parts_of(never).values()], [forbidding(never)])

    def test_own_settings_released_images_and_a_node_alone_get_nothing(self):
        for values in ("config: {cluster: {may_found: true}}", "config: {cluster: {may_found: false}}", "replicaCount: 1",
                       f"extraEnv: [{{name: {VARIABLE}, value: 'true'}}]", "image: {tag: 0.1.0}", "image: {tag: v0.3.0}"):
            with self.subTest(values):
                manifest = helm.render(values)
                self.assertEqual((parts_of(manifest), sources_of(manifest)), ({}, []))
        with self.assertRaisesRegex(helm.Refused, "0.4.0 or later"):
            helm.render("{image: {tag: 0.3.0}, cluster: {founding: never}}")

    def test_another_image_has_its_own_job_and_key(self):
        first, other = helm.render(), helm.render(f"image: {{registry: 'a.example:5000', digest: 'sha256:{'0' * 64}'}}")
        self.assertNotEqual(*(parts_of(one)["Job"]["metadata"]["name"] for one in (first, other)))
        self.assertNotEqual(forbidding(first), forbidding(other))
        self.assertRegex(*forbidding(other), r"^[-.\w]{1,253}$")


class Job(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.api = self.enterContext(ApiStandIn(self.folder))
        self.manifest = helm.render()
        self.api.hold(self.manifest)

    def run_job(self, pods: str, sample="# may_found = true") -> int:
        """The script ends with WAITS where it would sleep."""
        for name, text in {"godwit": f"echo '{sample}'", "sleep": f"exit {WAITS}"}.items():
            (self.folder / name).write_text(f"#!/bin/sh\n{text}\n")
            (self.folder / name).chmod(0o755)
        self.api.show_pods(pods)
        done = self.api.run_job(parts_of(self.manifest)["Job"], PATH=f"{self.folder}:{os.environ['PATH']}")
        self.assertEqual(done.stderr, "")
        return done.returncode

    def test_it_waits_until_all_pods_of_a_cluster_are_ready(self):
        for pods in ("", "r", "ddd", "rrrddd"):
            self.assertEqual((self.run_job(pods), self.api.founded), (WAITS, {}), pods)
        self.assertEqual((self.run_job("rrr"), self.api.founded), (0, forbidding(self.manifest)))

    def test_a_new_image_does_not_allow_founding_again(self):
        self.api.founded["earlier"] = "false"
        self.assertEqual((self.run_job("ddd"), self.api.founded), (0, {"earlier": "false"} | forbidding(self.manifest)))

    def test_a_program_without_the_option_never_gets_it(self):
        self.assertEqual((self.run_job("rrr", sample="[cluster]"), self.api.founded), (0, {}))

    def test_it_outlasts_a_refusal(self):
        (self.folder / "token").write_text("expired")
        self.assertEqual((self.run_job("rrr"), self.api.founded), (WAITS, {}))


if __name__ == "__main__":
    unittest.main()
