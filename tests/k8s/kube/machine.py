"""A machine is a node of Kubernetes: a kubelet and a containerd in namespaces of their own."""

import json
import pathlib

from k8s.kube import network, sandbox
from k8s.kube.processes import run, serve, wait_until

PAUSE_IMAGE = "localhost/test:pause"
CONTAINERD = """
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
grpc.address = "{socket}"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{pause}"
disable_apparmor = true
restrict_oom_score_adj = true
cni = {{ bin_dir = "/usr/lib/cni", conf_dir = "{folder}/cni" }}
"""
# The script gets the machine's folder as $0, and the flags of the kubelet.
BOOT = """
set -e
mkdir -p "$0/lib" "$0/log" /run/containerd /run/netns
mount --bind "$0/lib" /var/lib
mount --bind "$0/log" /var/log
mount -t tmpfs tmpfs /run/containerd
mount -t tmpfs tmpfs /run/netns
mount --make-rshared /
containerd --config "$0/containerd.toml" >"$0/containerd.log" 2>&1 &
until [ -S "$1" ]; do sleep 0.1; done
shift
exec kubelet --config "$0/kubelet.json" "$@"
"""


class Machine:
    def __init__(self, number: int, parent: pathlib.Path) -> None:
        self.name = f"machine-{number}"
        self._number = number
        self._folder = parent / self.name
        self._socket = pathlib.Path(f"/run/{self.name}.sock")

    def start(self, kubeconfig: pathlib.Path) -> None:
        """Each machine is a zone of its own."""
        network.connect(self.name, self._number)
        self._write_settings()
        serve(self._folder / "kubelet.log", "nsenter", f"--net=/run/netns/{self.name}", sandbox.ENTER,
              self.name, "sh", "-c", BOOT, self._folder, self._socket, f"--kubeconfig={kubeconfig}",
              f"--hostname-override={self.name}", f"--node-ip={network.machine_address(self._number)}",
              f"--node-labels=topology.kubernetes.io/zone=zone-{self._number}")
        wait_until(self._socket.exists, f"containerd on {self.name}")

    def load(self, image: pathlib.Path) -> None:
        self._ctr("images", "import", "--no-unpack", image)

    def kill(self, container: str) -> None:
        """Sends SIGKILL to a container, whose id stands in the status of its pod."""
        self._ctr("tasks", "kill", "--signal", "SIGKILL", container.removeprefix("containerd://"))

    def _ctr(self, *words: object) -> None:
        run("ctr", "--address", self._socket, "--namespace", "k8s.io", *words)

    def _write_settings(self) -> None:
        (self._folder / "cni").mkdir(parents=True)
        (self._folder / "containerd.toml").write_text(
            CONTAINERD.format(socket=self._socket, pause=PAUSE_IMAGE, folder=self._folder))
        (self._folder / "cni" / "pods.conf").write_text(json.dumps({
            "cniVersion": "0.4.0", "name": "pods", "type": "ptp",
            "ipam": {"type": "host-local", "subnet": network.pod_range(self._number),
                     "routes": [{"dst": "0.0.0.0/0"}]}}))
        (self._folder / "kubelet.json").write_text(json.dumps({
            "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
            "containerRuntimeEndpoint": f"unix://{self._socket}",
            "clusterDNS": [network.ROUTER], "clusterDomain": "cluster.local", "resolvConf": "",
            # Only the sandbox can reach a kubelet.
            "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}},
            "authorization": {"mode": "AlwaysAllow"},
            # The kubelet is a guest: it takes the host's swap and free space as they are.
            "oomScoreAdj": 0, "failSwapOn": False,
            "evictionHard": {"nodefs.available": "0%"}, "imageGCHighThresholdPercent": 100,
            "volumePluginDir": "/run/plugins"}))
