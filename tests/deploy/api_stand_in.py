"""As much of an API server as a dry run of Helm and the chart's Jobs need, on a loopback port."""

import base64
import http.server
import json
import os
import pathlib
import ssl
import subprocess
import threading

import conda_tools
import helm
from chart import CHART
from kit.certificates import Authority
from manifest import Manifest

TOKEN = "a-token"
JOB_SECONDS_MAX = 180
RESOURCES = {
    "v1": {"configmaps": "ConfigMap", "persistentvolumeclaims": "PersistentVolumeClaim", "secrets": "Secret",
           "serviceaccounts": "ServiceAccount", "services": "Service"},
    "apps/v1": {"deployments": "Deployment", "statefulsets": "StatefulSet"},
    "batch/v1": {"cronjobs": "CronJob", "jobs": "Job"},
    "rbac.authorization.k8s.io/v1": {"roles": "Role", "rolebindings": "RoleBinding"},
    "networking.k8s.io/v1": {"networkpolicies": "NetworkPolicy"},
    "policy/v1": {"poddisruptionbudgets": "PodDisruptionBudget"},
}
SECRETS = "/api/v1/namespaces/mq/secrets"
FOUNDED = "/api/v1/namespaces/mq/configmaps/godwit-founded"
RESTORED = "/api/v1/namespaces/mq/configmaps/godwit-restored"
SETS = "/apis/apps/v1/namespaces/mq/statefulsets"


def discovery() -> dict:
    """Returns the answers, by path, from which a client learns what there is."""
    groups = [{"name": name.split("/")[0], "versions": [{"groupVersion": name, "version": "v1"}]}
              for name in RESOURCES if name != "v1"]
    answers = {"/version": {"gitVersion": f"v{conda_tools.KUBERNETES}"},
               "/api": {"versions": ["v1"]}, "/apis": {"groups": groups},
               SETS: {"apiVersion": "apps/v1", "kind": "StatefulSetList", "items": []}}
    for version, kinds in RESOURCES.items():
        answers["/api/v1" if version == "v1" else f"/apis/{version}"] = {
            "groupVersion": version,
            "resources": [{"name": name, "kind": kind, "namespaced": True}
                          for name, kind in kinds.items()]}
    return answers


class Handler(http.server.BaseHTTPRequestHandler):
    disable_nagle_algorithm = True

    def do_GET(self):
        found = self.server.find(self.path.partition("?")[0])
        if self.headers["Authorization"] != f"Bearer {TOKEN}":
            self._answer(403, {"message": "forbidden"})
        else:
            self._answer(200 if found else 404, found)

    def do_POST(self):
        secret = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        name = secret["metadata"]["name"]
        if (self.path, self.headers["Authorization"]) != (SECRETS, f"Bearer {TOKEN}"):
            self._answer(403, {"message": "forbidden"})
        elif name in self.server.secrets:
            self._answer(409, {})
        else:
            self.server.secrets[name] = secret["stringData"]
            self._answer(201, secret)

    def do_PATCH(self):
        patch = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        data = {FOUNDED: self.server.founded, RESTORED: self.server.restored}.get(self.path.partition("?")[0])
        if data is None or self.headers["Content-Type"] != "application/merge-patch+json":
            self._answer(403, {"message": "forbidden"})
        else:
            data |= patch["data"]
            self._answer(200, {"data": data})

    def do_DELETE(self):
        self.server.deleted.append(self.path.partition("?")[0].removeprefix("/api/v1/namespaces/mq/"))
        self._answer(200, {})

    def _answer(self, status: int, body):
        text = json.dumps(body, separators=(",", ":")).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def log_message(self, *_):
        pass


class ApiStandIn(http.server.ThreadingHTTPServer):
    """It has `secrets`, and may have a StatefulSet. `folder` becomes that of a service account."""

    def __init__(self, folder: pathlib.Path):
        super().__init__(("127.0.0.1", 0), Handler)
        self.secrets = {}
        self.deleted = []
        self.founded, self.restored = {}, {}  # These are the keys that pods have put into those ConfigMaps.
        self._folder = folder
        self._answers = discovery()
        own = Authority(folder).issue("api")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(own.certificate, own.key)
        self.socket = context.wrap_socket(self.socket, server_side=True)
        (folder / "ca.crt").symlink_to("ca.pem")
        (folder / "token").write_text(TOKEN)
        cluster = {"server": f"https://127.0.0.1:{self.server_port}",
                   "certificate-authority": "ca.crt"}
        self._kubeconfig = folder / "kubeconfig"
        self._kubeconfig.write_text(json.dumps({
            "clusters": [{"name": "test", "cluster": cluster}],
            "users": [{"name": "test", "user": {"token": TOKEN}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
            "current-context": "test"}))
        threading.Thread(target=self.serve_forever, args=(0.01,)).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def find(self, path: str):
        if path == FOUNDED and self.founded:
            return {"data": self.founded}
        secret = self.secrets.get(path.removeprefix(f"{SECRETS}/"))
        if secret is not None:
            data = {key: base64.b64encode(text.encode()).decode() for key, text in secret.items()}
            return {"apiVersion": "v1", "kind": "Secret", "data": data}
        return self._answers.get(path)

    def hold(self, manifest: Manifest):
        """Pretends that the release `godwit` is installed."""
        self.secrets |= helm.generated_secrets(manifest)
        manifest.set["metadata"]["annotations"] |= {"meta.helm.sh/release-name": "godwit",
                                                    "meta.helm.sh/release-namespace": "mq"}
        self._answers[f"{SETS}/godwit"] = manifest.set

    def show_pods(self, pods: str):
        """A letter a pod: `r` is ready, `o` ready but outdated, `t` terminating, `d` down, `-` missing."""
        held = self._answers[f"{SETS}/godwit"]
        held["metadata"]["generation"] = 1
        held["spec"]["replicas"] = len(pods)
        held["status"] = {"observedGeneration": 1, "updateRevision": "new",
                          "readyReplicas": sum(map(pods.count, "rot")),
                          "updatedReplicas": sum(map(pods.count, "rd"))}
        for number, state in enumerate(pods, held["spec"].get("ordinals", {}).get("start", 0)):
            metadata = {"labels": {"controller-revision-hash": "old" if state == "o" else "new"}}
            self._answers[f"/api/v1/namespaces/mq/pods/godwit-{number}"] = state != "-" and {
                "metadata": metadata | ({"deletionTimestamp": "now"} if state == "t" else {}),
                "status": {"conditions": [{"type": "Ready", "status": str(state != "d")}]}}

    def account_variables(self) -> dict:
        """Returns the variables that lead a pod's script here."""
        return {"ACCOUNT": self._folder, "KUBERNETES_SERVICE_HOST": "127.0.0.1", "KUBERNETES_SERVICE_PORT": str(self.server_port)}

    def run_job(self, job: dict, inside=(), **given) -> subprocess.CompletedProcess:
        """Runs the Job's script on this machine. It asks for nodes only `inside` the network of a pod."""
        (container,) = job["spec"]["template"]["spec"]["containers"]
        variables = {one["name"]: one["value"] for one in container["env"]} | self.account_variables() | {
            "PATH": os.environ["PATH"], "TOKEN_FILE": os.devnull}
        if not inside:
            variables["NODE_URLS"] = ""
        return subprocess.run([*inside, *container["command"]], env=variables | given, capture_output=True, text=True,
                              check=False, timeout=JOB_SECONDS_MAX)

    def dry_run(self, values="", side="server") -> tuple[Manifest, str]:
        """Returns the objects and the notes that Helm would make of what is here."""
        release = json.loads(helm.run(
            "install", "godwit", CHART, f"--dry-run={side}", "--disable-openapi-validation",
            "--output=json", values=values, kubeconfig=self._kubeconfig))
        texts = [part["manifest"] for part in (release, *release["hooks"])]
        return Manifest("\n---\n".join(texts)), release["info"]["notes"]
