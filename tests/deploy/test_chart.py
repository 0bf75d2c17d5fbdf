"""The rendered chart is valid and stable, and wrong values are refused."""

import copy
import json
import pathlib
import re
import tempfile
import tomllib
import unittest

import yaml

import api_types
import chart
import chart_values
import helm
import release
from manifest import Manifest

HERE = pathlib.Path(__file__).resolve().parent
TOP = HERE.parent.parent
EVERY_VALUE = (HERE / "every_value.yaml").read_text()
PRODUCTION = (chart.CHART / "examples" / "production.yaml").read_text()
ODD_NAMES = ("n", "on", "1e3", "a.b", "a-b", "x" * 53, "x" * 52 + "y")


def below(tree, key: str):
    """Yields every value of that key, at any depth."""
    if isinstance(tree, dict):
        if key in tree:
            yield tree[key]
        tree = list(tree.values())
    if isinstance(tree, list):
        for branch in tree:
            yield from below(branch, key)


class Types(unittest.TestCase):
    # Each of these fields gets an `x` at its end.
    MISSPELT = {"StatefulSet": "livenessProbe", "Certificate": "rotationPolicy",
                "PodMonitor": "targetLabel", "PrometheusRule": "for"}

    @classmethod
    def setUpClass(cls):
        every = helm.render(EVERY_VALUE)
        manifests = {"default": helm.render(), "every": every,
                     "alone": helm.render("{replicaCount: 1, fullnameOverride: 'no'}"),
                     "plain": Manifest((TOP / "deploy" / "kubernetes.yaml").read_text())}
        for example in (chart.CHART / "examples").iterdir():
            manifests[example.stem] = helm.render(example.read_text())
        lists = {name: manifest.documents for name, manifest in manifests.items()}
        cls.valid = list(lists)
        for kind, field in cls.MISSPELT.items():
            text = json.dumps(every.find(kind)).replace(f'"{field}"', f'"{field}x"')
            lists[kind] = [json.loads(text)]
        lists["mistyped"] = [copy.deepcopy(every.set)]
        lists["mistyped"][0]["spec"]["replicas"] = "3"
        cls.faults = api_types.faults(lists)

    def test_all_objects_fit_their_types(self):
        for name in self.valid:
            with self.subTest(name):
                self.assertFalse(self.faults[name])

    def test_a_misspelt_field_and_a_wrong_type_are_found(self):
        for kind, field in self.MISSPELT.items():
            self.assertIn(f"""'"{field}x"' does not exist""", self.faults[kind])
        self.assertIn("'string' is not assignable to type 'number'", self.faults["mistyped"])


class Rendering(unittest.TestCase):
    def test_the_derived_files_are_current(self):
        for path, text in chart.derived_files(helm.program()):
            self.assertTrue(path.read_text() == text, f"{path} is stale: run tools/chart.py")

    def test_helm_lint_finds_nothing(self):
        helm.run("lint", "--strict", chart.CHART, values=EVERY_VALUE)

    def test_only_the_candidates_differ_between_two_renderings(self):
        pairs = zip(helm.render().documents, helm.render().documents, strict=True)
        (different,) = [first for first, second in pairs if first != second]
        self.assertEqual(different["kind"], "Secret")
        self.assertIn("helm.sh/hook", different["metadata"]["annotations"])

    def test_an_option_restarts_the_pods_and_scaling_does_not(self):
        three, four, five, changed = (helm.render(values).set["spec"]["template"] for values in (
            "", "replicaCount: 4", "replicaCount: 5", "config: {io_threads: 2}"))
        self.assertEqual([four, five], [three, three])
        self.assertNotEqual(changed, three)

    def test_threads_follow_the_cpu_limit_or_else_the_request_and_own_settings_win(self):
        for values, expected in {
            "config: {io_threads: auto, shard_threads: 2}": ["500", "auto"],
            "resources: {requests: {cpu: 6.5}}": ["6500", "auto"],
            "resources: {requests: {cpu: '0'}}": ["1", "auto"],
            "resources: {limits: {cpu: 8}}": ["auto"],
            "autoThreads: false": [],
            "autoThreads: null": [],
            f"image: {{digest: 'sha256:{'0' * 64}'}}": [],
            f"image: {{digest: 'sha256:{'0' * 64}', tag: 0.3.0}}": ["500", "auto"],
            "image: {tag: 0.1.0}": [],
            "resources: null": ["1000", "auto"],
            "config: {default_threads: few, auto_millicores_max: 0}": [],
            "extraEnv: [{name: GODWIT_DEFAULT_THREADS, value: few}]": ["500", "few"],
        }.items():
            variables = helm.render(values).set["spec"]["template"]["spec"]["containers"][0]["env"]
            found = [one["value"] for one in variables if re.search("THREADS|MILLICORES", one["name"])]
            self.assertEqual(found, expected, values)

    def test_options_keep_their_types_and_characters(self):
        config = {"sys_interval_seconds": 0, "access": {"allow_anonymous": False},
                  "limits": {"queue_bytes_max": "1 GiB", "retained_bytes_max": 2**40},
                  "mqtt": {"response_information": 'a "b" \\ <ü>\n[log] {{ . }} %c'},
                  "delayed": {"messages_max": 5}, "tenants": {"required": True}, "group": [{"parts": 2}, {"parts": 3}],
                  "tenant": [{"name": "acme", "user": "acme-*"}, {"name": "globex", "sessions_max": 5}],
                  "tls": {"certificate": [{"key_file": "a"}, {"key_file": "b"}],
                          "session_tickets": True}}
        text = helm.render(json.dumps({"config": config})).files("config", {})["godwit.toml"]
        self.assertEqual(json.dumps(tomllib.loads(text), sort_keys=True),
                         json.dumps(config, sort_keys=True))

    def test_every_list_and_map_may_be_null(self):
        nulls = [f"--set={'.'.join(value.path)}=null"
                 for value in chart_values.parse((chart.CHART / "values.yaml").read_text())
                 if isinstance(value.default, (dict, list)) and "issuerRef" not in value.path]
        helm.run("template", chart.CHART, *nulls, values=EVERY_VALUE)

    def test_the_values_of_the_first_chart_are_enough(self):
        """`--reuse-values` has no others."""
        manifest = helm.render("{backup: null, restore: null, edge: null, connectors: null, rolloutGuard: null, updateStrategy: null, statefulSetAnnotations: null,"
                               " cluster: {threeCopies: null, zoneLabel: null, copies: null, founding: null},"
                               " admin: {jobTokenSecret: null}, auth: {filesSecret: null},"
                               " listeners: {coap: null, coaps: null, amqp: null, amqps: null, mqtts: {pskSecretName: null}},"
                               " service: {type: LoadBalancer, coap: null, loadBalancerIP: null, externalIPs: null}}")
        self.assertIn({"name": "WAIT_SECONDS", "value": "90"}, next(below(manifest.find("Job", "godwit-guard"), "env")))

    def test_addresses_strategy_and_annotations_reach_only_their_objects(self):
        manifest = helm.render(EVERY_VALUE)
        coap = manifest.find("Service", "godwit-coap")["spec"]
        self.assertEqual(coap.pop("externalIPs"), ["192.0.2.2"])
        others = [one for one in manifest.documents if one["kind"] != "Deployment"]  # It has its own strategy.
        service = manifest.find("Service", "godwit")["spec"]
        for place, key, value in ((service, "loadBalancerIP", "192.0.2.1"), (service, "externalIPs", ["192.0.2.2"]),
                                  (manifest.set["spec"]["updateStrategy"], "rollingUpdate", {"partition": 2}),
                                  (manifest.set["metadata"]["annotations"], "reload", "true")):
            self.assertEqual([place[key], *below(others, key)], [value, value])

    def test_no_pod_asks_for_an_id_on_openshift(self):
        text = helm.run("template", chart.CHART, values=(chart.CHART / "examples" / "openshift.yaml").read_text())
        self.assertEqual(set(re.findall(r"runAs\w+:|fsGroup:", text)), {"runAsNonRoot:"})

    def test_odd_release_names_give_valid_and_distinct_names(self):
        names = []
        for name in ODD_NAMES:
            manifest = helm.render("service: {perPod: {enabled: true}}", name)
            self.assertEqual(set(below(manifest.documents, "app.kubernetes.io/instance")), {name})
            self.assertLessEqual(len(manifest.set["metadata"]["name"]), 52)
            names += {one["metadata"]["name"] for one in manifest.documents}
        self.assertEqual(len(names), len(set(names)))
        for name in names:
            self.assertRegex(name, "^[a-z][-a-z0-9]{0,61}[a-z0-9]$")

    def test_names_that_only_go_reads_as_other_types_are_quoted(self):
        for name in ("n", "1e3"):
            text = helm.run("template", name, chart.CHART, values="fullnameOverride: 'y'")
            self.assertEqual(re.findall(rf"(?m).*[:-] (?:{name}|y)(?:$|[,}}])", text), [])

    def test_two_releases_select_nothing_of_each_other(self):
        for values in (EVERY_VALUE, PRODUCTION):
            one, other = helm.render(values), helm.render(values, "godwit-b")
            selectors = [*below(one.documents, "matchLabels"), *below(one.all("Service"), "selector")]
            for labels in below(other.documents, "labels"):
                self.assertEqual([each for each in selectors if each.items() <= labels.items()], [])

    def test_the_pods_of_hooks_are_not_taken_for_nodes(self):
        manifest = helm.render()
        for pod in (manifest.find("Pod"), *(job["spec"]["template"] for job in manifest.all("Job"))):
            self.assertNotIn("app", pod["metadata"]["labels"])

    def test_the_manifest_keeps_what_cannot_change_since_the_first_release(self):
        manifest = Manifest((TOP / "deploy" / "kubernetes.yaml").read_text())
        mutable = ("replicas", "template", "persistentVolumeClaimRetentionPolicy")
        claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "20Gi"}}}
        self.assertEqual(
            {key: value for key, value in manifest.set["spec"].items() if key not in mutable},
            {"serviceName": "godwit-nodes", "podManagementPolicy": "Parallel",
             "selector": {"matchLabels": {"app": "godwit"}},
             "volumeClaimTemplates": [{"metadata": {"name": "data"}, "spec": claim}]})
        variables = manifest.environment("godwit-0", {"godwit-cluster": {"id": ""}})
        self.assertEqual(variables["GODWIT_STORAGE__DIRECTORY"], "/data/node")
        self.assertEqual(variables["GODWIT_CLUSTER__MEMBERS"].split(),
                         [f"godwit-{number}.godwit-nodes:7000" for number in range(3)])

    def test_the_packed_chart_has_the_dashboards_the_alerts_and_its_version(self):
        with tempfile.TemporaryDirectory() as folder:
            packed = release.make_chart(helm.program(), "1.2.3~4", pathlib.Path(folder))
            manifest = helm.render(PRODUCTION, chart=packed)
        self.assertEqual(manifest.container["image"], "godwit:1.2.3-4")
        self.assertEqual(manifest.find("PrometheusRule")["spec"],
                         yaml.safe_load((TOP / "deploy/prometheus/alerts.yaml").read_text()))
        dashboards = manifest.find("ConfigMap", "godwit-dashboards")
        self.assertEqual({name: json.loads(text) for name, text in dashboards["data"].items()},
                         {path.name: json.loads(path.read_text())
                          for path in TOP.glob("deploy/grafana/*.json")})
        # `kubectl apply` copies an object into an annotation, which has this limit.
        self.assertLess(len(json.dumps(dashboards)), 256 * 1024)


class WrongValues(unittest.TestCase):
    def assert_refused(self, cases: dict):
        for values, words in cases.items():
            with self.subTest(values), self.assertRaisesRegex(helm.Refused, words):
                helm.render(values)

    def test_wrong_types_and_unknown_keys_are_named(self):
        self.assert_refused({
            "replicaCount: three": "replicaCount.*string",
            "replicas: 3": "replicas.*not allowed",
            "image: {tag: 1.10}": "tag.*number",
            "image: {repository: null}": "image.*repository",
            "auth:": "missing property 'auth'|auth is required",
            "service: {type: Public}": "type.*must be one of",
            "resources: {limit: {memory: 1Gi}}": "limit.*not allowed",
            "podLabels: {billed: yes}": "billed.*boolean",
            "fullnameOverride: My_Broker": "fullnameOverride.*pattern",
            "config: {storage: {shard: 8}}": "shard.*not allowed",
            "config: {log: {level: off}}": "level.*boolean"})

    def test_what_cannot_work_is_explained(self):
        self.assert_refused({
            "replicaCount: 0": "must be 3 to 32",
            "replicaCount: 2": "Two nodes cannot found",
            "replicaCount: 33": "at most 32",
            "config: {drain_seconds: 60}": "must be above 65",
            "config: {storage: {directory: /a}}": "storage.directory would have no effect",
            "config: {listener: {ws: {path: /}}}": "not enabled",
            "listeners: {mqtt: {enabled: false}}": "No client could connect",
            "listeners: {wss: {enabled: true}}": "needs tls.clients",
            "listeners: {https: {enabled: true}}": "needs tls.clients",
            "listeners: {amqps: {enabled: true}}": "needs tls.clients",
            "listeners: {coaps: {enabled: true}}": "or its pskSecretName",
            "listeners: {ws: {enabled: true, port: 1883}}": "another listener",
            "tls: {clients: {certManager: {enabled: true}}}": "needs issuerRef",
            "tls: {admin: {secretName: a}}": "needs ingress.admin",
            "ingress: {websocket: {host: a}}": "needs listeners.ws",
            "metrics: {podMonitor: {enabled: true}, serviceMonitor: {enabled: true}}": "twice",
            "commonLabels: {app: a}": "selects the nodes"})


class HttpDoor(unittest.TestCase):
    def test_its_ports_are_not_named_like_that_of_the_administration(self):
        manifest = helm.render("""
            listeners: {http: {enabled: true}, https: {enabled: true}}
            tls: {clients: {secretName: server}}
            service: {type: NodePort, nodePorts: {http: 30080}}""")
        (ports,) = below(manifest.set, "ports")
        numbers = {port["name"]: port["containerPort"] for port in ports}
        self.assertEqual((len(numbers), numbers["http"]), (len(ports), 9883))
        offered = {port["name"]: (numbers[port["targetPort"]], port.get("nodePort"))
                   for port in manifest.find("Service", "godwit")["spec"]["ports"]}
        self.assertEqual(offered, {"mqtt": (1883, None), "http-door": (8080, 30080), "https-door": (8443, None)})
        self.assertIn("/tls", below(manifest.set, "mountPath"))


class Authenticators(unittest.TestCase):
    def test_the_example_reaches_the_file_and_both_kinds_of_node_get_the_secret(self):
        values = re.search(r"## Authenticators.*?```yaml\n(.*?)```", (chart.CHART / "README.md").read_text(), re.DOTALL)[1]
        manifest = helm.render(values + "edge: {enabled: true}")
        self.assertEqual(tomllib.loads(manifest.files("config", {})["godwit.toml"]), yaml.safe_load(values)["config"])
        for nodes in (manifest.set, manifest.find("Deployment")):
            self.assertIn("/authenticators", below(nodes, "mountPath"))
            self.assertIn("logins", below(nodes, "secretName"))


class Connectors(unittest.TestCase):
    def test_the_example_reaches_the_file_and_only_storage_nodes_get_the_secret(self):
        values = re.search(r"## Connectors\n.*?```yaml\n(.*?)```", (chart.CHART / "README.md").read_text(), re.DOTALL)[1]
        manifest = helm.render(values + "edge: {enabled: true}")
        self.assertEqual(tomllib.loads(manifest.files("config", {})["godwit.toml"]), yaml.safe_load(values)["config"])
        self.assertIn("/connectors", below(manifest.set, "mountPath"))
        self.assertIn("targets", below(manifest.set, "secretName"))
        self.assertNotIn("targets", below(manifest.find("Deployment"), "secretName"))
        self.assertEqual(manifest.find("NetworkPolicy")["spec"]["policyTypes"], ["Ingress"])


class CoapAndAmqp(unittest.TestCase):
    def test_udp_has_its_own_service_and_reaches_both_kinds_of_node(self):
        manifest = helm.render("""
            edge: {enabled: true}
            listeners: {coaps: {enabled: true, port: 1883, pskSecretName: keys}, amqp: {enabled: true}}
            service: {type: LoadBalancer, annotations: {internal: "true"}, nodePorts: {coaps: 30684}}""")
        tcp, udp = (manifest.find("Service", name) for name in ("godwit", "godwit-coap"))
        self.assertEqual([port["name"] for port in tcp["spec"]["ports"]], ["amqp", "mqtt"])
        self.assertEqual([(port["protocol"], port["nodePort"]) for port in udp["spec"]["ports"]], [("UDP", 30684)])
        self.assertEqual([one["spec"].get("sessionAffinity") for one in (tcp, udp)], [None, "ClientIP"])
        for key in ("selector", "annotations"):
            self.assertEqual(*below([tcp, udp], key))
        self.assertIn({"port": 5684, "protocol": "UDP"}, manifest.find("NetworkPolicy")["spec"]["ingress"][1]["ports"])
        for nodes in (manifest.set, manifest.find("Deployment")):
            self.assertIn({"name": "coaps", "containerPort": 5684, "protocol": "UDP"}, next(below(nodes, "ports")))
            self.assertEqual([one["value"] for one in next(below(nodes, "env")) if "COAPS" in one["name"]],
                             ["*:5684", "/psk-coaps/keys"])
            self.assertEqual({"/psk-coaps", "/tls"} & set(below(nodes, "mountPath")), {"/psk-coaps"})

    def test_the_affinity_of_coap_is_a_value(self):
        def affinity(values):
            spec = helm.render(f"{{listeners: {{coap: {{enabled: true}}}}, service: {{coap: {values}}}}}").find("Service", "godwit-coap")["spec"]
            return spec["sessionAffinity"], "sessionAffinityConfig" in spec

        self.assertEqual(affinity("{sessionAffinity: None}"), ("None", False))
        for reused in ("null", "{sessionAffinity: null}"):
            self.assertEqual(affinity(reused), ("ClientIP", True))
        self.assertRaisesRegex(helm.Refused, "sessionAffinity", affinity, "{sessionAffinity: Cookie}")

    def test_coap_alone_and_with_reused_values_leaves_no_service_without_ports(self):
        manifest = helm.render("{listeners: {mqtt: {enabled: false}, coap: {enabled: true, port: null}},"
                               " service: {coap: null, perPod: {enabled: true}}}")
        self.assertEqual({one["metadata"]["name"]: one["spec"]["ports"][0]["port"] for one in manifest.all("Service")},
                         {"godwit-admin": 9883, "godwit-nodes": 7000, "godwit-coap": 5683})

    def test_the_certificate_names_the_service_for_coap(self):
        manifest = helm.render("{listeners: {coaps: {enabled: true}},"
                               " tls: {clients: {certManager: {enabled: true, issuerRef: {name: a}}}}}")
        self.assertLess({"godwit", "godwit-coap"}, set(manifest.find("Certificate")["spec"]["dnsNames"]))


if __name__ == "__main__":
    unittest.main()
