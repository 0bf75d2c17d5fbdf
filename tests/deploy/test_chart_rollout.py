"""No upgrade or rollback makes the real controller delete a pod while another one is down."""

import concurrent.futures
import itertools
import json
import re
import unittest

import helm
from chart import CHART
from control_plane import ControlPlane
from k8s.kube.api import is_ready
from kit.broker import wait_until

PODS = "/api/v1/namespaces/mq/pods"
SETS = "/apis/apps/v1/namespaces/mq/statefulsets"
VALUES = (CHART / "examples" / "own-secrets.yaml").read_text() + "checkSecrets: false\nrolloutGuard: {waitSeconds: 0}"
CHANGE = "--set=config.log.level=debug"


class Rollout(unittest.TestCase):
    names = (f"godwit{number}" for number in itertools.count())

    @classmethod
    def setUpClass(cls):
        cls.plane = cls.enterClassContext(ControlPlane())
        cls.api = cls.plane.api
        cls.api.create("/api/v1/namespaces", {
            "metadata": {"name": "mq", "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}})

    def setUp(self):
        self.name = next(self.names)
        self.said = ""  # What the Jobs of the last command printed.
        self.while_waiting = lambda: None

    def pods(self, component="broker") -> list:
        labels = f"app.kubernetes.io/instance={self.name},app.kubernetes.io/component={component}"
        return self.api.get(f"{PODS}?labelSelector={labels}")["items"]

    def settle(self):
        """Waits until the controller has seen everything, and has nothing to do."""
        def is_idle():
            found = self.api.get(f"{SETS}/{self.name}")
            status, pods = found["status"], self.pods()
            renewed = [pod["metadata"]["labels"]["controller-revision-hash"] == status.get("updateRevision")
                       for pod in pods]
            return ([status.get(key, 0) for key in ("observedGeneration", "replicas", "readyReplicas", "updatedReplicas")]
                    == [found["metadata"]["generation"], len(pods), sum(map(is_ready, pods)), sum(renewed)]
                    and len(pods) == found["spec"]["replicas"])

        wait_until(is_idle, "the controller")

    def set_ready(self, *positions, ready=True):
        for position in positions:
            self.plane.set_status(self.pods()[position], phase="Running", conditions=[
                {"type": "Ready", "status": str(ready), "lastTransitionTime": "2020-01-01T00:00:00Z"},
                {"type": "PodScheduled", "status": "True"}])
            self.settle()

    def down(self) -> list:
        """A pod that is replaced stays down until the test says otherwise."""
        return [position for position, pod in enumerate(self.pods()) if not is_ready(pod)]

    def expect_down(self, *positions):
        wait_until(lambda: self.settle() or self.down() == list(positions), f"the pods {positions} to be down")

    def renew(self, position):
        self.api.delete(f"{PODS}/{self.name}-{position}")
        self.expect_down(position)

    def run_guards(self):
        for pod in self.pods("guard"):
            if pod["status"]["phase"] == "Pending":
                with self.plane.start_script(pod["spec"], "mq") as script:
                    for line in script.stdout:
                        self.said += line
                        if "The change waits" in line:
                            self.while_waiting()
                self.plane.set_status(pod, phase="Failed" if script.returncode else "Succeeded")

    def helm(self, verb, *words, values=None):
        self.said = ""
        with concurrent.futures.ThreadPoolExecutor() as pool:
            command = pool.submit(helm.run, verb, self.name, *words, "--timeout=2m", values=values,
                                  kubeconfig=self.plane.kubeconfig)
            while concurrent.futures.wait([command], timeout=0.1).not_done:
                self.run_guards()
        command.result()
        self.settle()

    def upgrade(self, *flags):
        self.helm("upgrade", CHART, "--install", "--disable-openapi-validation", *flags, values=VALUES)

    def install(self, *flags):
        self.upgrade(*flags)
        self.set_ready(*self.down())

    def assert_refused(self, words: str, command, *arguments):
        before = [pod["metadata"]["uid"] for pod in self.pods()]
        with self.assertRaisesRegex(helm.Refused, f"{self.name}-guard"):
            command(*arguments)
            self.fail(f"it went through, and the pods {self.down()} are down")
        self.assertIn(f"refused: it would {words}", self.said.replace(self.name, "pod"))
        self.assertEqual([pod["metadata"]["uid"] for pod in self.pods()], before)

    def test_an_upgrade_waits_until_the_broken_pod_is_repaired(self):
        self.install()
        self.set_ready(0, ready=False)
        self.assert_refused("restart pod-2 while pod-0 is not ready", self.upgrade, CHANGE)
        self.upgrade(CHANGE, "--set=updateStrategy.type=OnDelete", "--server-side=false")
        self.renew(0)
        self.while_waiting = lambda: self.set_ready(0)
        self.upgrade(CHANGE, "--set=rolloutGuard.waitSeconds=60")
        self.assertIn("-0 is not ready", self.said)
        self.expect_down(2)

    def test_a_rollback_in_a_rollout_has_to_begin_with_the_pod_that_is_down(self):
        self.install("--set=serviceAccount.create=true")
        self.upgrade(CHANGE)
        self.set_ready(2)
        self.expect_down(1)
        self.assert_refused("restart pod-2 while pod-1 is not ready", self.helm, "rollback", "1")
        self.helm("rollback", "2")
        hold, resume = map(json.loads, re.findall("patch statefulset godwit -p '(.*)'", (CHART / "README.md").read_text()))
        self.api.patch(f"{SETS}/{self.name}", hold)
        self.helm("rollback", "1", "--no-hooks")
        self.renew(1)
        self.set_ready(1)
        self.api.patch(f"{SETS}/{self.name}", resume)
        self.expect_down(2)

    def test_pods_are_removed_and_restarted_at_once_only_by_force(self):
        self.install("--set=replicaCount=5")
        self.assert_refused("restart pod-2 while others are removed", self.upgrade, CHANGE)
        self.upgrade(CHANGE, "--set=rolloutGuard.enabled=false")
        self.expect_down(2)


if __name__ == "__main__":
    unittest.main()
