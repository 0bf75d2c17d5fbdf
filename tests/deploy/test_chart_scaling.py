"""The chart scales between 3 and 32 nodes, and no step of it takes the majority of a shard away."""

import base64
import json
import pathlib
import re
import subprocess
import tempfile
import unittest

import helm
from api_stand_in import SETS, ApiStandIn
from built import output_of
from chart import CHART
from kit.broker import program, wait_until
from kit.certificates import Authority
from kit.spread import MOVES_SECONDS
from pods import Pods, why_not

SHARDS = 8
SMALL = f"config: {{storage: {{shards: {SHARDS}, ballast_bytes: 0}}}}\n"
OWN_TOKENS = "admin: {existingSecret: tokens}\n"


def pod_of(job: dict) -> dict:
    return job["spec"]["template"]


class Rendering(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.api = self.enterContext(ApiStandIn(self.folder))

    def assert_refused(self, values: str, words: str):
        with self.assertRaisesRegex(helm.Refused, words):
            self.api.dry_run(values)

    def test_three_nodes_become_32_with_their_pods_certificate_and_budget(self):
        self.api.hold(three := helm.render())
        most, _ = self.api.dry_run("{replicaCount: 32, cluster: {threeCopies: true}}")
        self.assertEqual(most.set["spec"], three.set["spec"] | {"replicas": 32})
        self.assertEqual(most.find("PodDisruptionBudget")["spec"]["maxUnavailable"], 1)

    def test_a_certificate_for_five_is_widened_as_the_readme_says(self):
        self.api.hold(helm.render())
        secret = self.api.secrets["godwit-certificates"]
        five = Authority(self.folder, "old").issue("five", names=",".join(f"DNS:godwit-{n}.godwit-nodes" for n in range(5)))
        secret["node.pem"] = pathlib.Path(five.certificate).read_text()
        self.api.dry_run("replicaCount: 5")
        self.assert_refused("replicaCount: 6", "lacks the name godwit-5.godwit-nodes")
        for name, text in secret.items():
            (self.folder / f"part-{name}").write_text(text)
        commands = re.search(r"(?m)^hosts=.*\n.*\n.*", (CHART / "README.md").read_text())[0]
        script = f'NAMESPACE=mq; part() {{ cat "$0/part-$1"; }}; {commands}; echo "$for_all"'
        widened = subprocess.check_output(["bash", "-c", script, self.folder], stderr=subprocess.PIPE)
        secret["node.pem"] = base64.b64decode(widened).decode()
        self.api.dry_run("{replicaCount: 32, edge: {enabled: true}}")

    def test_no_pod_of_nine_goes_without_the_job(self):
        self.api.hold(helm.render("replicaCount: 9"))
        self.api.show_pods("r" * 9)
        manifest, notes = self.api.dry_run("{replicaCount: 7, rolloutGuard: {waitSeconds: 0}}")
        job = manifest.find("Job", "godwit-guard")
        self.assertIn("pre-upgrade", job["metadata"]["annotations"]["helm.sh/hook"])
        self.assertNotIn("delete pvc", notes)
        for pods, words in (("rrrrrrrrr", "none of the first three nodes answers"), ("rrrrrrdrr", "godwit-6 is not ready")):
            self.api.show_pods(pods)
            done = self.api.run_job(job)
            self.assertEqual((done.returncode, done.stderr), (1, ""))
            self.assertIn(words, done.stdout)
        unguarded = "replicaCount: 7\nrolloutGuard: {enabled: false}\n"
        self.assert_refused(unguarded, "from 9 to 7 pods could take the majority")
        self.api.dry_run(unguarded + "cluster: {othersRemoved: true}")

    def test_three_copies_are_remembered_below_six_nodes(self):
        self.api.hold(helm.render("replicaCount: 9"))
        five, _ = self.api.dry_run("replicaCount: 5")
        self.api.find(f"{SETS}/godwit").update(spec=five.set["spec"], metadata=five.set["metadata"])
        self.assert_refused("{replicaCount: 5, persistence: {retention: {whenScaled: Delete}}}", "must be Retain")

    def test_the_job_may_delete_no_claim_of_a_pod_that_stays(self):
        for values, names in {"replicaCount: 30": [["data-godwit-30", "data-godwit-31"]], "replicaCount: 32": [],
                              "rolloutGuard: {deleteClaims: false}": []}.items():
            rules = helm.render(values).find("Role", "godwit-guard")["rules"]
            self.assertEqual([rule["resourceNames"] for rule in rules if rule["verbs"] != ["get"]], names)

    def test_the_job_gets_only_a_token_that_the_nodes_take(self):
        for values, names in {"": ["godwit-credentials"], OWN_TOKENS: [], "config: {http: {certificate_file: a}}": [],
                              "admin: {existingSecret: tokens, jobTokenSecret: own}": ["own"]}.items():
            volumes = pod_of(helm.render(values).find("Job", "godwit-guard"))["spec"].get("volumes", [])
            self.assertEqual([one["secret"]["secretName"] for one in volumes], names)

    def test_zones_and_patience_reach_the_nodes_and_so_do_the_jobs(self):
        manifest = helm.render("""
            cluster: {threeCopies: true, zoneLabel: a/zone}
            config: {cluster: {recopy_after_seconds: 90}}
            networkPolicy: {adminFrom: [{ipBlock: {cidr: 192.0.2.0/24}}]}""")
        self.assertIn({"name": "GODWIT_CLUSTER__ZONE", "valueFrom": {"fieldRef": {"fieldPath": "metadata.labels['a/zone']"}}},
                      manifest.container["env"])
        self.assertIn("recopy_after_seconds = 90\n", manifest.files("config", {})["godwit.toml"])
        for name in ("godwit-guard", "godwit-copies"):
            self.assertIn({"podSelector": {"matchLabels": pod_of(manifest.find("Job", name))["metadata"]["labels"]}},
                          manifest.find("NetworkPolicy")["spec"]["ingress"][-1]["from"])

    def test_what_cannot_work_is_explained(self):
        for values, words in {"replicaCount: 33": "at most 32",
                              "{replicaCount: 1, cluster: {threeCopies: true}}": "at least three nodes",
                              OWN_TOKENS + "cluster: {threeCopies: true}": "needs the generated token",
                              "admin: {jobTokenSecret: own}": "needs admin.existingSecret",
                              "{replicaCount: 6, persistence: {retention: {whenScaled: Delete}}}": "must be Retain"}.items():
            with self.assertRaisesRegex(helm.Refused, words):
                helm.render(values)


@unittest.skipIf(why_not(), why_not())
class Jobs(unittest.TestCase):
    """The scripts of the Jobs run in the network of the first of five real nodes."""

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        five = helm.render(SMALL + "replicaCount: 5")
        secrets = helm.generated_secrets(five)
        self.token = secrets["godwit-credentials"]["token"]
        self.pods = self.enterContext(Pods(five, self.folder, program(), secrets))
        self.api = self.enterContext(self.pods.call_inside(0, lambda: ApiStandIn(self.folder)))
        self.api.hold(five)
        self.api.show_pods("rrrrr")
        for number in range(5):
            self.pods.start(number)
        self.pods.wait_until_ready(range(5))

    def run_job(self, name: str, values: str, token: str, status: int = 0) -> str:
        (file := self.folder / "job.token").write_text(token)
        done = self.api.run_job(helm.render(SMALL + values).find("Job", name), self.pods.inside(0), TOKEN_FILE=file)
        self.assertEqual((done.returncode, done.stderr), (status, ""), done.stdout)
        return done.stdout

    def held(self) -> list:
        page = output_of(*self.pods.inside(0, "curl", "-sS", "--noproxy", "*", "http://127.0.0.1:9883/cluster"))
        return [one.get("replicas_held") for one in json.loads(page)["nodes"]]

    def test_with_copies_everywhere_pods_go_as_members_and_without_a_token(self):
        self.api.show_pods("rrrdr")
        self.run_job("godwit-guard", "", token="")
        self.assertEqual((len(self.held()), self.api.deleted), (5, []))

    def test_a_sixth_pod_that_starts_is_awaited_and_removed(self):
        self.api.show_pods("rrrrrd")
        said = self.run_job("godwit-guard", "replicaCount: 5\nrolloutGuard: {waitSeconds: 5}", self.token)
        self.assertIn("godwit-5 may still join", said)
        self.pods.scale_up(6)
        self.assertIn("godwit-5 is removed", self.run_job("godwit-guard", "replicaCount: 5", self.token))

    def test_with_three_copies_the_nodes_are_removed_first_or_the_step_is_refused(self):
        self.run_job("godwit-copies", "cluster: {threeCopies: true}", self.token)
        wait_until(lambda: sum(self.held()) == 3 * SHARDS, "three copies", MOVES_SECONDS)
        for token, words in (("", "could take the majority of a shard away"), ("godwit_wrong", "cannot be removed: The token")):
            said = self.run_job("godwit-guard", "rolloutGuard: {waitSeconds: 2}", token, status=1)
            self.assertRegex(said, f"refused: .*{words}")
            self.assertEqual(re.findall(r"cluster remove (\S+)", said), ["godwit-3", "godwit-4"])
        self.assertEqual((len(self.held()), self.api.deleted), (5, []))

        self.assertRegex(self.run_job("godwit-guard", "", self.token), r"\d replicas have to move")
        self.assertEqual(self.held(), [SHARDS] * 3)
        self.api.show_pods("rrr--")
        self.run_job("godwit-guard", "", token="")  # Helm may have given up, and the upgrade is repeated.
        self.assertEqual(sorted(self.api.deleted), [f"persistentvolumeclaims/data-godwit-{number}" for number in (3, 4)])


if __name__ == "__main__":
    unittest.main()
