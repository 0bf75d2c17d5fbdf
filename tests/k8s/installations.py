"""Installs the chart in the ways that users do, right and wrong."""

import json
import re
import secrets
import unittest

from checker.attack import THIEF, user_file
from helm_release import CHART, CURRENT, PREVIOUS, REPOSITORY, VALUES, Release, flags_of, ids_of
from k8s.kube.processes import Failed, run, wait_until
from kit.certificates import CLIENT, SERVER, Authority
from kit.released import FIRST_RELEASE
from scheduled_backups import ScheduledBackups
from source_tree import TOP

FIRST_USER = ("-u", "admin", "--password-file", "/credentials/password")
SESSION = ("sub", "-i", "meter", "-c", "-q", 1, "-t", "readings")


def suite(cluster, godwit, tags, word):
    Chart.cluster, Chart.godwit, Chart.tags = cluster, godwit, tags
    loader = unittest.TestLoader()
    loader.testNamePatterns = [f"*{word}*"]
    return loader.loadTestsFromTestCase(Chart)


class Chart(ScheduledBackups, unittest.TestCase):
    def setUp(self):
        namespace = f"chart-{secrets.token_hex(3)}"
        self.cluster.make_namespace(namespace)
        self.release = Release(self.cluster, namespace)
        self.folder = self.cluster.folder / self.id().rpartition(".")[2]
        self.folder.mkdir()

    def tearDown(self):
        (self.folder / "pods.log").write_text(self.release.describe())
        self.release.kubectl("delete", "namespace", self.release.namespace, "--wait=false")

    def follow(self, notes):
        """Runs the three commands of the notes as they are printed."""
        commands = re.findall(r"^  (kubectl .*)", notes, re.MULTILINE)
        self.assertEqual(len(commands), 3, notes)
        self.assertIn("Hello from Godwit", [run("sh", "-c", one) for one in commands][-1])

    def queue_message(self, login=FIRST_USER):
        self.release.godwit(0, *SESSION, "-E", *login)
        self.release.godwit(0, "pub", "-q", 1, "-t", "readings", "-m", 42, *login)

    def expect_message(self, ordinal=0, login=FIRST_USER):
        self.assertEqual(self.release.godwit(ordinal, *SESSION, "-C", 1, "-W", 30, *login), "42\n")

    def refusal_of(self, act, *words):
        with self.assertRaises(Failed) as caught:
            act(*words)
        return str(caught.exception).partition("\n")[2]

    def generated_secrets(self):
        found = self.release.kubectl("get", "secret", "godwit-credentials", "godwit-cluster",
                                     "godwit-certificates", "--output=json")
        return [one["data"] for one in json.loads(found)["items"]]

    def test_three_commands_lead_to_a_message_and_the_password_is_shown_once(self):
        notes = self.release.helm("install", CHART, f"--set=image.repository={REPOSITORY},image.tag={CURRENT}")
        self.follow(notes)
        self.assertEqual(len({pod["spec"]["nodeName"] for pod in self.release.pods()}), 3)
        [password] = re.findall(r"Password: (\S+)", notes)
        through_service = ("pub", "-h", "godwit", "-t", "a", "-m", "b", "-q", 1)
        self.release.godwit(0, *through_service, "-u", "admin", "-P", password)
        self.assertRegex(self.refusal_of(self.release.godwit, 0, *through_service), "(?i)authorized")
        self.assertNotIn(password, self.release.upgrade({}) + self.release.describe())
        self.assertIn("Succeeded", self.release.helm("test"))
        self.assertIn("The cgroup allows 1 GiB", self.release.godwit(0, "config", "show"))

    def test_the_budget_refuses_a_second_eviction(self):
        def evict(name):
            eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}}
            self.release.kubectl("create", "-f", "-", "--raw",
                                 f"/api/v1/namespaces/{self.release.namespace}/pods/{name}/eviction",
                                 given=json.dumps(eviction))

        self.release.install({"preStopSeconds": 30})
        self.release.wait_until_ready()
        self.release.kubectl("wait", "pdb/godwit", "--for=condition=DisruptionAllowed")
        evict("godwit-0")
        self.assertIn("disruption budget", self.refusal_of(evict, "godwit-1"))

    def test_a_new_installation_finds_the_data_and_secrets_of_the_last(self):
        self.follow(self.release.install())
        self.queue_message()
        before = self.generated_secrets()
        self.release.helm("uninstall")
        self.release.wait_until_ready(0)
        notes = self.release.install()
        self.assertNotIn("Password:", notes)
        self.follow(notes)
        self.assertEqual(self.generated_secrets(), before)
        self.expect_message(2)

    def test_five_copies_outlive_two_volumes_and_no_second_cluster_is_founded(self):
        release = self.release
        self.follow(release.install({"replicaCount": 5, "cluster.copies": 5, "config.storage.shards": 8, "preStopSeconds": 10}))
        release.wait_until_ready(5)
        release.wait_for_copies(5)
        release.wait_until_founding_is_forbidden()
        self.queue_message()
        victims, disks = release.pods()[:2], {one["disk"] for one in release.members()}
        release.destroy(victims)
        release.wait_until_ready(5, without=victims)
        release.wait_for_copies(5)
        wait_until(lambda: len({one["disk"] for one in release.members()} - disks) == 2, "two new disks")
        self.expect_message(1)

        self.queue_message()
        before = release.pods()
        self.assertIn("at least 5", self.refusal_of(release.upgrade, {"replicaCount": 4}))
        self.assertIn("five pods have to stay", self.refusal_of(release.upgrade, {"replicaCount": 3, "cluster.copies": 3}))
        release.upgrade({"cluster.copies": 3})
        release.wait_for_copies(3)
        release.upgrade({"replicaCount": 3})
        release.wait_until_ready()
        self.assertEqual(ids_of(release.pods()), ids_of(before[:3]))
        self.expect_message(2)

        release.kubectl("scale", "statefulset/godwit", "--replicas=0")
        release.kubectl("delete", "pvc", "--selector=app=godwit")
        release.wait_until_ready(0)
        release.kubectl("scale", "statefulset/godwit", "--replicas=3")
        wait_until(lambda: [(view.get("waits_for") or {}).get("reason") for view in release.views()] == ["founding_forbidden"] * 3,
                   "three empty nodes to refuse founding")
        release.helm("uninstall")
        release.wait_until_ready(0)
        release.kubectl("delete", "pvc", "--selector=app=godwit")
        self.follow(release.install())
        release.wait_until_founding_is_forbidden()

    def test_a_backup_is_restored_as_its_page_says(self):
        self.follow(self.release.install())
        self.queue_message()
        self.release.wait_until_founding_is_forbidden()
        section = (TOP / "docs/operations/backup.md").read_text().partition("## On Kubernetes")[2]
        prologue = f'cd "$0"; kubectl() {{ command kubectl --namespace {self.release.namespace} "$@"; }}'
        run("sh", "-ec", prologue + "".join(section.split("```")[1::2]), self.folder)
        self.follow(self.release.upgrade({}))
        self.expect_message(2)

    def test_rendered_again_it_keeps_secrets_and_pods(self):
        def synchronize():
            """Argo CD runs the hooks at each time too."""
            rendered = self.release.helm("template", CHART, "--skip-tests", *flags_of(VALUES))
            self.release.kubectl("apply", "-f", "-", given=rendered)
            self.release.kubectl("wait", "job/godwit-keygen", "--for=condition=Complete", "--timeout=3m")
            self.release.kubectl("delete", "job/godwit-keygen")
            self.release.kubectl("rollout", "status", "statefulset/godwit")
            self.release.wait_until_founding_is_forbidden()
            return self.generated_secrets(), ids_of(self.release.pods())

        self.assertEqual(synchronize(), synchronize())

    def test_two_releases_in_one_namespace_one_of_four_nodes_from_ordinal_seven(self):
        other = Release(self.cluster, self.release.namespace, "godwit-b")
        for notes in (self.release.install(), other.install({"replicaCount": 4, "ordinals.start": 7})):
            self.follow(notes)
        self.assertEqual(len(self.release.members()), 3)
        self.assertCountEqual([one["address"] for one in other.members()],
                              [f"godwit-b-{ordinal}.godwit-b-nodes:7000" for ordinal in range(7, 11)])
        self.assertIn("must stay 7", self.refusal_of(other.upgrade, {"ordinals.start": 0}))

    def test_one_node_becomes_three_as_the_chart_advises(self):
        self.follow(self.release.install({"replicaCount": 1}))
        self.queue_message()
        advice = self.refusal_of(self.release.upgrade, {"replicaCount": 3})
        run("sh", "-c", re.search(r"kubectl .*", advice).group())
        notes = self.release.upgrade({"replicaCount": 3})
        run("sh", "-c", re.search(r"kubectl .* delete pod .*", notes).group())
        self.follow(notes)
        self.expect_message(2)
        self.assertIn("would stop this cluster", self.refusal_of(self.release.upgrade, {"replicaCount": 1}))

    def test_wrong_values_and_secrets_install_nothing(self):
        self.release.kubectl("create", "secret", "generic", "odd", "--from-literal=password=x")
        for values, words in (({"replicaCount": 2}, "Two nodes"), ({"replicaCount": "3"}, "integer"),
                              ({"auth.existingSecret": "absent"}, "absent is missing"),
                              ({"auth.existingSecret": "odd"}, "lacks the key passwords")):
            self.assertIn(words, self.refusal_of(self.release.install, values))
        self.assertEqual(self.release.kubectl("get", "all", "--output=name"), "")

    def test_a_pod_without_room_waits_and_the_others_say_so(self):
        """Each machine has processor time for one pod, and one machine takes none."""
        processors = int(self.cluster.api.get("/api/v1/nodes/machine-1")["status"]["allocatable"]["cpu"])
        self.release.kubectl("cordon", "machine-3")
        self.addCleanup(self.release.kubectl, "uncordon", "machine-3")
        notes = self.release.install({"resources.requests.cpu": f"{600 * processors}m"})
        wait_until(lambda: re.search("(?s)Insufficient cpu.*cluster_waits reason=silent", self.release.describe()),
                   "the scheduler and the nodes to say what is missing")
        self.release.kubectl("uncordon", "machine-3")
        self.follow(notes)
        self.release.upgrade({"replicaCount": 4})
        wait_until(lambda: len(self.release.pods()) == 4, "the fourth pod")
        self.queue_message()
        self.expect_message(1)
        self.assertEqual(self.release.pods()[3]["status"]["phase"], "Pending")

    def test_the_manifest_applies_over_that_of_the_first_release(self):
        def apply(manifest, tag):
            before = self.release.pods()
            self.release.kubectl("apply", "-f", "-", given=manifest.replace("godwit:latest", f"{REPOSITORY}:{tag}"))
            self.release.wait_until_ready(without=before)

        if PREVIOUS not in self.tags:
            self.skipTest("there is no image of the first release")
        names = ",".join(f"DNS:godwit-{ordinal}.godwit-nodes" for ordinal in range(3))
        Authority(self.folder).issue("node", names=names, usage=f"{SERVER},{CLIENT}")
        for secret in (["godwit-cluster", f"--from-literal=id={secrets.token_hex(16)}"],
                       ["godwit-users", f"--from-file={user_file(self.godwit, self.folder)}"],
                       ["godwit-certificates",
                        *(f"--from-file={self.folder / name}" for name in ("ca.pem", "node.pem", "node.key"))]):
            self.release.kubectl("create", "secret", "generic", *secret)
        login = ("-u", "thief", "-P", THIEF)
        apply(run("git", "-C", TOP, "show", f"{FIRST_RELEASE}:deploy/kubernetes.yaml"), PREVIOUS)
        self.queue_message(login)
        apply((TOP / "deploy" / "kubernetes.yaml").read_text(), CURRENT)
        self.expect_message(1, login)
