"""Starts etcd, the API server, the controllers, the scheduler, kube-proxy and CoreDNS."""

import json
import pathlib
import secrets

from k8s.kube.api import Api
from k8s.kube.network import API_SERVICE, ROUTER, SERVICES
from k8s.kube.processes import serve, wait_until
from kit.certificates import RSA, Authority

URL = f"https://{ROUTER}:6443"
# The resolver has no cache of its own, and knows no name outside the cluster.
COREFILE = """
cluster.local {{
    kubernetes {{
        kubeconfig {kubeconfig} test
        ttl 30
    }}
}}
. {{
    template ANY ANY {{
        rcode NXDOMAIN
    }}
}}
"""


def write_kubeconfig(path: pathlib.Path, authority: str, token: str) -> None:
    path.touch(mode=0o600)
    path.write_text(json.dumps({
        "apiVersion": "v1", "kind": "Config", "current-context": "test",
        "clusters": [{"name": "test", "cluster": {"server": URL, "certificate-authority": authority}}],
        "users": [{"name": "test", "user": {"token": token}}],
        "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}]}))


def start(folder: pathlib.Path, kubeconfig: pathlib.Path) -> Api:
    """All parts log in as the administrator. Pods have only the rights of their service accounts."""
    def part(name: str, *flags: str) -> None:
        serve(folder / f"{name}.log", name, *flags)

    folder.mkdir()
    authority, token = Authority(folder), secrets.token_hex()
    server = authority.issue("api", key=RSA,
                             names=f"IP:{ROUTER},IP:{API_SERVICE},DNS:kubernetes.default.svc")
    (folder / "tokens").write_text(f"{token},admin,admin,system:masters\n")
    (folder / "Corefile").write_text(COREFILE.format(kubeconfig=kubeconfig))
    write_kubeconfig(kubeconfig, authority.certificate, token)

    part("etcd", "--data-dir=/run/etcd", "--listen-client-urls=http://127.0.0.1:2379",
         "--advertise-client-urls=http://127.0.0.1:2379", "--listen-peer-urls=http://127.0.0.1:2380")
    part("kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", f"--advertise-address={ROUTER}",
         f"--tls-cert-file={server.certificate}", f"--tls-private-key-file={server.key}",
         f"--token-auth-file={folder / 'tokens'}", "--authorization-mode=RBAC",
         f"--service-account-issuer={URL}", f"--service-account-key-file={server.key}",
         f"--service-account-signing-key-file={server.key}", f"--service-cluster-ip-range={SERVICES}",
         "--kubelet-preferred-address-types=InternalIP")
    api = Api(URL, authority.certificate, token)
    wait_until(lambda: api.answers("/readyz"), "the API server")

    login, alone = f"--kubeconfig={kubeconfig}", ("--leader-elect=false", "--secure-port=0")
    part("kube-controller-manager", login, *alone, f"--root-ca-file={authority.certificate}",
         "--flex-volume-plugin-dir=/run/plugins")
    part("kube-scheduler", login, *alone)
    part("kube-proxy", login, "--masquerade-all", "--conntrack-max-per-core=0", "--oom-score-adj=0",
         "--hostname-override=machine-1", f"--bind-address={ROUTER}")
    part("coredns", "-conf", str(folder / "Corefile"))
    return api
