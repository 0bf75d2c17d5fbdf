"""A real API server with the controllers of StatefulSets and Jobs, on loopback ports.

There is no machine. A test says which pods are ready, and runs the script of a Job on this machine
with the token of the Job's service account.
"""

import contextlib
import json
import os
import pathlib
import secrets
import shutil
import subprocess
import tempfile
import unittest

import conda_tools
from k8s.kube.api import Api, Object
from k8s.kube.processes import wait_until
from kit.certificates import RSA, Authority
from kit.folder_lock import locked
from kit.reserved_ports import reserve_ports
from source_tree import TOP


class ControlPlane(contextlib.AbstractContextManager):
    def __enter__(self):
        with contextlib.ExitStack() as self._stack:
            self._folder = pathlib.Path(self._stack.enter_context(tempfile.TemporaryDirectory()))
            self._start()
            self._stack = self._stack.pop_all()
        return self

    def __exit__(self, *_):
        self._stack.close()

    def _serve(self, name: str, *flags: str):
        with locked(TOP / "build" / "conda"):
            program = conda_tools.find(name) if name in conda_tools.PACKAGES else shutil.which(name)
        if not program:
            raise unittest.SkipTest(f"there is no {name}")
        with open(self._folder / f"{name}.log", "wb") as log:
            server = subprocess.Popen([program, *flags], env={}, stdout=log, stderr=log)
        self._stack.callback(self._stack.enter_context(server).kill)

    def _start(self):
        self._port, *others = reserve_ports(3)
        url = f"https://127.0.0.1:{self._port}"
        store, peers = (f"http://127.0.0.1:{port}" for port in others)
        authority, token = Authority(self._folder), secrets.token_hex()
        own = authority.issue("api", key=RSA)
        (self._folder / "ca.crt").symlink_to(authority.certificate)
        (self._folder / "tokens").write_text(f"{token},admin,admin,system:masters\n")
        self.kubeconfig = self._folder / "kubeconfig"
        self.kubeconfig.write_text(json.dumps({
            "clusters": [{"name": "test", "cluster": {"server": url, "certificate-authority": "ca.crt"}}],
            "users": [{"name": "test", "user": {"token": token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
            "current-context": "test"}))

        self._serve("etcd", f"--data-dir={self._folder / 'etcd'}", "--unsafe-no-fsync",
                    f"--listen-client-urls={store}", f"--advertise-client-urls={store}",
                    f"--listen-peer-urls={peers}", f"--initial-advertise-peer-urls={peers}",
                    f"--initial-cluster=default={peers}")
        self._serve("kube-apiserver", f"--etcd-servers={store}", "--bind-address=127.0.0.1",
                    f"--secure-port={self._port}", "--advertise-address=127.0.0.1",
                    "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.96.0.0/16",
                    f"--tls-cert-file={own.certificate}", f"--tls-private-key-file={own.key}",
                    f"--token-auth-file={self._folder / 'tokens'}", "--authorization-mode=RBAC",
                    f"--service-account-issuer={url}", f"--service-account-key-file={own.key}",
                    f"--service-account-signing-key-file={own.key}")
        self.api = Api(url, authority.certificate, token)
        wait_until(lambda: self.api.answers("/readyz"), "the API server")
        self._serve("kube-controller-manager", f"--kubeconfig={self.kubeconfig}", "--leader-elect=false",
                    "--secure-port=0", "--controllers=statefulset,job,serviceaccount", "--kube-api-qps=500")

    def set_status(self, pod: Object, **status):
        self.api.patch("/api/v1/namespaces/{namespace}/pods/{name}/status".format(**pod["metadata"]),
                       {"status": status})

    def start_script(self, pod_spec: Object, namespace: str) -> subprocess.Popen:
        account = f"/api/v1/namespaces/{namespace}/serviceaccounts/{pod_spec['serviceAccountName']}"
        (self._folder / "token").write_text(self.api.create(f"{account}/token", {"spec": {}})["status"]["token"])
        (container,) = pod_spec["containers"]
        variables = {one["name"]: one["value"] for one in container["env"]} | {
            "PATH": os.environ["PATH"], "ACCOUNT": self._folder, "NODE_URLS": "",
            "KUBERNETES_SERVICE_HOST": "127.0.0.1", "KUBERNETES_SERVICE_PORT": str(self._port)}
        return subprocess.Popen(container["command"], env=variables, stdout=subprocess.PIPE,
                                stderr=subprocess.STDOUT, text=True)
