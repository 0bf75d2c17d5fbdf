"""The chart's edge nodes: what selects them, what they are called, and which values are refused."""

import base64
import os
import pathlib
import re
import subprocess
import tempfile
import unittest

import helm
from api_stand_in import ApiStandIn
from chart import CHART
from kit.certificates import Authority
from manifest import variables_of

ON = "edge: {enabled: true}\n"
DOMAIN = "godwit-edge-nodes.mq.svc"
STORAGE, EDGE, BOTH = ["StatefulSet"], ["Deployment"], ["Deployment", "StatefulSet"]


def selected(manifest, selector):
    """Returns the kinds of the objects whose pods have these labels."""
    pods = [(one["kind"], one["spec"].get("template", one)) for kind in (*BOTH, "Job", "Pod")
            for one in manifest.all(kind)]
    labels = selector.get("matchLabels", selector)
    return [kind for kind, pod in pods if labels.items() <= pod["metadata"]["labels"].items()]


def edge_pod(manifest):
    return manifest.find("Deployment")["spec"]["template"]["spec"]


def names_in(certificate):
    said = subprocess.check_output(["openssl", "x509", "-noout", "-ext", "subjectAltName"],
                                   input=certificate, text=True)
    return re.findall(r"DNS:([^,\s]+)", said)


class Objects(unittest.TestCase):
    def test_their_values_change_nothing_of_the_storage_nodes(self):
        both = "{podAntiAffinity: hard, extraEnv: [{name: A, value: a}], nodeSelector: {pool: all}, edge: {%s}}"
        without, manifest = helm.render(both % ""), helm.render(
            both % "enabled: true, resources: {limits: {memory: 9Gi}}, extraEnv: [{name: B, value: b}]")
        self.assertEqual((without.all("Deployment"), without.set), ([], manifest.set))
        pod = edge_pod(manifest)
        (container,) = pod["containers"]
        self.assertEqual([one["name"] for one in container["env"][-2:]], ["A", "B"])
        self.assertEqual(container["resources"], {"limits": {"memory": "9Gi"}})
        self.assertEqual(pod["nodeSelector"], {"pool": "all"})
        (term,) = pod["affinity"]["podAntiAffinity"]["preferredDuringSchedulingIgnoredDuringExecution"]
        self.assertEqual(selected(manifest, term["podAffinityTerm"]["labelSelector"]), EDGE)

    def test_each_object_selects_its_kind_of_node(self):
        manifest = helm.render(ON + "metrics: {podMonitor: {enabled: true}}")
        found = {f"{one['kind']} {one['metadata']['name']}": selected(manifest, one["spec"]["selector"])
                 for one in manifest.documents if "selector" in one.get("spec", {})}
        self.assertEqual(found, {
            "Service godwit": BOTH, "PodMonitor godwit": BOTH,
            "StatefulSet godwit": STORAGE, "PodDisruptionBudget godwit": STORAGE,
            "Service godwit-nodes": STORAGE, "Service godwit-admin": STORAGE,
            "Deployment godwit-edge": EDGE, "PodDisruptionBudget godwit-edge": EDGE,
            "Service godwit-edge-nodes": EDGE})
        policy = manifest.find("NetworkPolicy")["spec"]
        for place in (policy, *policy["ingress"][0]["from"]):
            self.assertEqual(selected(manifest, place["podSelector"]), BOTH)
        (endpoint,) = manifest.find("PodMonitor")["spec"]["podMetricsEndpoints"]
        self.assertIn({"action": "replace", "replacement": "godwit", "targetLabel": "job"}, endpoint["relabelings"])

    def test_the_example_gives_them_the_clients_and_scales_by_what_is_scraped(self):
        manifest = helm.render((CHART / "examples" / "edge.yaml").read_text())
        self.assertEqual(selected(manifest, manifest.find("Service", "godwit")["spec"]["selector"]), EDGE)
        scaler = manifest.find("HorizontalPodAutoscaler")["spec"]
        self.assertNotIn("replicas", manifest.find("Deployment", scaler["scaleTargetRef"]["name"])["spec"])
        self.assertEqual(scaler["metrics"][0]["pods"]["target"]["averageValue"], "50000")
        selector = manifest.find("ServiceMonitor")["spec"]["selector"]
        (term,) = selector["matchExpressions"]
        services = {one["metadata"]["name"]: one["metadata"]["labels"] for one in manifest.all("Service")}
        self.assertEqual({name for name, labels in services.items() if labels[term["key"]] in term["values"]
                          and selector["matchLabels"].items() <= labels.items()}, {"godwit-admin", "godwit-edge-nodes"})

    def test_what_cannot_work_is_explained(self):
        for values, words in {
            ON + "replicaCount: 1": "need a cluster",
            "edge: {enabled: true, replicaCount: 31}": "replicaCount.*30",
            "edge: {enabled: true, replicaCount: 0, takesAllClients: true}": "No client could connect",
            "edge: {enabled: true, autoscaling: {minReplicas: 11}}": "above maxReplicas",
            "edge: {enabled: true, replicaCount: null, autoscaling: null}": "reset-then-reuse-values",
            "config: {cluster: {role: edge}}": "Set edge.enabled",
        }.items():
            with self.subTest(values), self.assertRaisesRegex(helm.Refused, words):
                helm.render(values)


class Names(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_a_pod_is_named_after_its_address(self):
        manifest = helm.render(ON)
        (container,) = edge_pod(manifest)["containers"]
        (self.folder / "godwit").symlink_to("/usr/bin/printenv")
        variables = variables_of(container, "pod", helm.generated_secrets(manifest))
        for address, label in (("192.0.2.7", "192-0-2-7"), ("2001:db8::7", "2001-db8--7")):
            said = subprocess.check_output([*container["command"], "GODWIT_CLUSTER__SELF"], text=True, env={
                **variables, "POD_IP": address, "PATH": f"{self.folder}:{os.environ['PATH']}"})
            self.assertEqual(said, f"{label}.{DOMAIN}:7000\n")

    def test_the_certificates_name_them(self):
        self.assertIn(f"*.{DOMAIN}", names_in(helm.generated_secrets(helm.render())["godwit-certificates"]["node.pem"]))
        managed = helm.render(ON + "tls: {cluster: {certManager: {enabled: true}}}")
        self.assertIn(f"*.{DOMAIN}", managed.find("Certificate", "godwit-cluster")["spec"]["dnsNames"])

    def test_an_earlier_certificate_is_refused_until_it_is_widened_as_the_readme_says(self):
        api = self.enterContext(ApiStandIn(self.folder))
        api.hold(helm.render())
        api.dry_run(ON)
        secret = api.secrets["godwit-certificates"]
        earlier = Authority(self.folder, "earlier").issue("node", names="DNS:one,DNS:two")
        secret["node.pem"] = pathlib.Path(earlier.certificate).read_text()
        with self.assertRaisesRegex(helm.Refused, f"lacks the name ..{DOMAIN}"):
            api.dry_run(ON)

        for name, text in secret.items():
            (self.folder / f"part-{name}").write_text(text)
        commands = re.search(r"(?m)^names=.*\n.*\n.*", (CHART / "README.md").read_text())[0]
        script = f'NAMESPACE=mq; part() {{ cat "$0/part-$1"; }}; {commands}; echo "$widened"'
        widened = subprocess.check_output(["bash", "-c", script, self.folder], stderr=subprocess.PIPE)
        secret["node.pem"] = base64.b64decode(widened).decode()
        self.assertEqual(names_in(secret["node.pem"]), ["one", "two", f"*.{DOMAIN}"])
        api.dry_run(ON)


if __name__ == "__main__":
    unittest.main()
