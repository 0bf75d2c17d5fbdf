"""Puts the parts of the cluster together. Afterwards `kubectl` and `helm` speak to it."""

import os
import pathlib
import shutil
import threading

import conda_tools
from k8s.kube import control_plane, network, sandbox, volumes
from k8s.kube.api import is_ready
from k8s.kube.machine import Machine
from k8s.kube.processes import wait_until

MACHINES = 3
FROM_DEBIAN = ("catatonit", "containerd", "etcd", "ip", "iptables", "nft", "runc", "/usr/lib/cni/ptp")


def why_not() -> str:
    """Installs what comes from conda-forge, and says what is missing."""
    if os.geteuid() != 0:
        return "namespaces and containers need root"
    missing = [name for name in FROM_DEBIAN if not shutil.which(name)]
    missing += [name for name in conda_tools.PACKAGES if not conda_tools.find(name)]
    return f"these are missing (tests/k8s/README.md): {', '.join(missing)}" if missing else ""


class Cluster:
    """A cluster can only be made in the sandbox, and lasts as long as that."""

    def __init__(self, folder: pathlib.Path, images: list[pathlib.Path]) -> None:
        sandbox.expect_inside()
        self.folder = folder
        kubeconfig = folder / "kubeconfig"
        self._set_environment(kubeconfig)
        network.make_router()
        self.api = control_plane.start(folder / "control-plane", kubeconfig)
        threading.Thread(target=volumes.provide, args=(self.api, folder / "volumes"), daemon=True).start()
        self.machines = {one.name: one for one in (Machine(n + 1, folder) for n in range(MACHINES))}
        for machine in self.machines.values():
            machine.start(kubeconfig)
            for image in images:
                machine.load(image)
        wait_until(self._takes_pods, "the machines")

    def _set_environment(self, kubeconfig: pathlib.Path) -> None:
        """No setting of the user may lead to another cluster or to a proxy."""
        for name in list(os.environ):
            if name.startswith(("HELM_", "KUBE")) or name.lower().endswith("_proxy"):
                del os.environ[name]
        programs = self.folder / "bin"
        programs.mkdir()
        for name in conda_tools.PACKAGES:
            (programs / name).symlink_to(conda_tools.find(name))
        os.environ.update(KUBECONFIG=str(kubeconfig), HOME=str(self.folder),
                          PATH=f"{programs}:{os.environ['PATH']}")

    def _takes_pods(self) -> bool:
        machines = self.api.items("/api/v1/nodes")
        return sum(is_ready(one) and not one["spec"].get("taints") for one in machines) == MACHINES

    def make_namespace(self, name: str) -> None:
        """The namespace admits only pods of the strictest Pod Security level."""
        self.api.create("/api/v1/namespaces", {"metadata": {
            "name": name, "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}})
