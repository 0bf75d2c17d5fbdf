"""Network namespaces stand in for pods: each has an address, a resolver, and its own volumes.

    with Pods(manifest, folder, program, secrets) as pods:
        pods.start(0)
        pods.probe(0, "readinessProbe")

The machine's own network has no route to the pods. Everything is removed afterwards.
"""

import concurrent.futures
import ctypes
import os
import pathlib
import shutil
import signal
import subprocess
import time

from kit.broker import wait_until
from manifest import Manifest

READY_SECONDS = 60
ZONE = "mq.svc.cluster.local"
NETWORK = "198.18.5"
# This is the entry point of deploy/Dockerfile.
ENTRYPOINT = "/usr/bin/godwit"
# This script runs a command with its own resolv.conf, in its own mount namespace. The command keeps
# the process that was started.
WITH_RESOLVER = 'mount --bind "$0" /etc/resolv.conf && exec "$@"'
# This script runs a command in the read-only root of an image, with the manifest's user and
# volumes: $0 resolver, $1 root, $2 user, $3 volumes ("FROM TO" in lines).
IN_IMAGE = """
set -e
root=$1 user=$2 volumes=$3 && shift 3
mount --bind "$root" "$root"
touch "$root/etc/resolv.conf" && mount --bind "$0" "$root/etc/resolv.conf"
mount -t proc proc "$root/proc"
echo "$volumes" | while read -r from to; do mkdir -p "$root$to" && mount --bind "$from" "$root$to"; done
mount -o remount,bind,ro "$root"
exec chroot --userspec="$user" "$root" "$@"
"""


def why_not() -> str:
    if os.geteuid() != 0:
        return "network namespaces need root"
    missing = [name for name in ("dnsmasq", "ip", "nsenter", "openssl") if not shutil.which(name)]
    return f"there is no {missing[0]}" if missing else ""


def run(*command):
    subprocess.run(command, check=True, capture_output=True)


def give_to_group(folder: pathlib.Path, group: int):
    """Gives a volume to a group, as the kubelet does for an fsGroup (OnRootMismatch).

    Only Secrets and ConfigMaps have files by then.
    """
    if folder.stat().st_gid == group:
        return
    for path in [folder, *folder.rglob("*")]:
        os.chown(path, -1, group)
        path.chmod(0o2770 if path.is_dir() else 0o440)


class Pods:
    """One pod for each replica of the StatefulSet."""

    def __init__(self, manifest: Manifest, folder: pathlib.Path, program: str, secrets: dict,
                 image_root: str = ""):
        """The pods run the program in `image_root` if that is given, and else `program`."""
        self.manifest = manifest
        self._image_root = image_root
        self._folder = folder
        self._program = program
        self._secrets = secrets
        self._prefix = f"gw{os.getpid()}"
        self._count = manifest.set["spec"]["replicas"]
        self._addresses = {}
        self._records = {}  # The address that each pod's name leads to.
        self._next_address = 10
        self._resolver = None
        self.processes = {}

    # --- network -------------------------------------------------------------------------------

    def __enter__(self):
        fabric = self._space("fabric")
        try:
            run("ip", "netns", "add", fabric)
            self._ip("fabric", "link", "add", "bridge", "type", "bridge")
            self._ip("fabric", "addr", "add", f"{NETWORK}.1/24", "dev", "bridge")
            self._ip("fabric", "link", "set", "bridge", "up")
            for number in range(self._count):
                self._connect(number)
            self._serve_names()
        except subprocess.CalledProcessError as error:
            self.__exit__()
            raise AssertionError(error.stderr.decode()) from error
        return self

    def __exit__(self, *_):
        for number in list(self.processes):
            self.kill(number)
        if self._resolver is not None:
            self._resolver.kill()
            self._resolver.wait()
        for name in ["fabric", *map(str, range(self._count))]:
            subprocess.run(["ip", "netns", "del", self._space(name)], check=False,
                           capture_output=True)

    def _space(self, name) -> str:
        return f"{self._prefix}-{name}"

    def _ip(self, space, *words):
        run("ip", "-n", self._space(space), *words)

    def scale_up(self, count: int):
        """Makes further pods, and starts them."""
        for number in range(self._count, count):
            self._count += 1
            self._connect(number)
            self.start(number)

    def _connect(self, number: int):
        run("ip", "netns", "add", self._space(number))
        self._ip("fabric", "link", "add", f"pod{number}", "type", "veth", "peer", "name", "eth0",
                 "netns", self._space(number))
        self._ip("fabric", "link", "set", f"pod{number}", "master", "bridge", "up")
        self._ip(number, "link", "set", "lo", "up")
        self._ip(number, "link", "set", "eth0", "up")
        self.move(number)

    def move(self, number: int):
        """Gives the pod another address, as a recreated pod gets."""
        if number in self._addresses:
            self._ip(number, "addr", "flush", "dev", "eth0")
        self._addresses[number] = f"{NETWORK}.{self._next_address}"
        self._next_address += 1
        self._ip(number, "addr", "add", f"{self._addresses[number]}/24", "dev", "eth0")
        self.lead_name(number, number)

    def lead_name(self, number: int, to: int | None):
        """Makes the pod's name lead to the pod `to`, or to nothing."""
        self._records[number] = self._addresses.get(to)
        self._write_names()

    def _write_names(self):
        """A headless service names every pod, whether it is ready or not."""
        service = self.manifest.set["spec"]["serviceName"]
        lines = [f"{address} {self.name(number)}.{service}.{ZONE}"
                 for number, address in self._records.items() if address]
        # The Service for clients leads to the first pod.
        lines.append(f"{self._addresses[0]} {self.manifest.set['metadata']['name']}.{ZONE}")
        (self._folder / "names").write_text("\n".join(lines) + "\n")
        if self._resolver is not None:
            self._resolver.send_signal(signal.SIGHUP)

    def _serve_names(self):
        resolver = self._folder / "resolv.conf"
        resolver.write_text(f"nameserver {NETWORK}.1\nsearch {ZONE} svc.cluster.local cluster.local\n"
                            "options ndots:5\n")
        self._resolver = subprocess.Popen(
            ["ip", "netns", "exec", self._space("fabric"), "dnsmasq", "--keep-in-foreground",
             "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--local-ttl=1", "--user=root",
             f"--addn-hosts={self._folder / 'names'}", f"--listen-address={NETWORK}.1",
             "--bind-interfaces", f"--local=/{ZONE}/", "--pid-file="],
            stderr=subprocess.DEVNULL)
        wait_until(self._resolver_takes_hangups, "dnsmasq to start")

    def _resolver_takes_hangups(self) -> bool:
        """SIGHUP, which announces new names, would end dnsmasq before it has a handler."""
        status = pathlib.Path(f"/proc/{self._resolver.pid}/status").read_text()
        caught = int(status.partition("SigCgt:")[2].split()[0], 16)
        return bool(caught & 1 << (signal.SIGHUP - 1))

    # --- pods ----------------------------------------------------------------------------------

    def name(self, number: int) -> str:
        start = self.manifest.set["spec"].get("ordinals", {}).get("start", 0)
        return f"{self.manifest.set['metadata']['name']}-{start + number}"

    def inside(self, number: int, *command) -> list:
        return ["nsenter", f"--net=/run/netns/{self._space(number)}", "unshare", "--mount", "sh",
                "-c", WITH_RESOLVER, str(self._folder / "resolv.conf"), *map(str, command)]

    def call_inside(self, number: int, function):
        """Calls the function on a thread whose new sockets are in the pod's network."""
        def call():
            with open(f"/run/netns/{self._space(number)}", "rb") as space:
                if ctypes.CDLL(None, use_errno=True).setns(space.fileno(), 0) != 0:
                    raise OSError(ctypes.get_errno(), "setns")
            return function()

        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            return pool.submit(call).result()

    def _volumes(self, number: int) -> dict:
        """Returns the local folders by their paths in the pod. Each pod has its own data."""
        folders = {}
        for mount in self.manifest.container["volumeMounts"]:
            own = self.name(number) if mount["name"] == "data" else mount["name"]
            folders[mount["mountPath"]] = folder = self._folder / own
            if not folder.exists():
                folder.mkdir()
                for name, text in self.manifest.files(mount["name"], self._secrets).items():
                    (folder / name).write_text(text)
        return folders

    def _placed(self, number: int, value: str) -> str:
        """Translates a path in a volume to its local path; other values stay unchanged."""
        if value.startswith(str(self._folder)):
            return value
        for path, folder in self._volumes(number).items():
            if value.startswith(path + "/"):
                return str(folder) + value[len(path):]
        return value

    def _in_image(self, number: int, *command) -> list:
        context = self.manifest.set["spec"]["template"]["spec"]["securityContext"]
        volumes = self._volumes(number)
        for folder in volumes.values():
            give_to_group(folder, context["fsGroup"])
        return ["nsenter", f"--net=/run/netns/{self._space(number)}", "unshare", "--mount", "sh",
                "-c", IN_IMAGE, str(self._folder / "resolv.conf"), self._image_root,
                f"{context['runAsUser']}:{context['runAsGroup']}",
                "\n".join(f"{folder} {path}" for path, folder in volumes.items()), *command]

    def _command(self, number: int, arguments) -> tuple[list, dict]:
        environment = self.manifest.environment(self.name(number), self._secrets)
        if self._image_root:
            command = self._in_image(number, ENTRYPOINT, *arguments)
        else:
            command = self.inside(number, self._program,
                                  *(self._placed(number, word) for word in arguments))
            environment = {name: self._placed(number, value) for name, value in environment.items()}
        return command, {"PATH": os.environ["PATH"], **environment}

    def start(self, number: int):
        command, environment = self._command(number, self.manifest.container["args"])
        with open(self._folder / f"{self.name(number)}.log", "ab") as log:
            self.processes[number] = subprocess.Popen(command, env=environment, stderr=log)

    def probe(self, number: int, name: str) -> bool:
        get = self.manifest.container[name]["httpGet"]
        port = next(one["containerPort"] for one in self.manifest.container["ports"]
                    if one["name"] == get["port"])
        script = ("import sys, urllib.request; "
                  "urllib.request.urlopen(sys.argv[1], timeout=1)")
        url = f"http://{self._addresses[number]}:{port}{get['path']}"
        return subprocess.run(self.inside(number, "python3", "-c", script, url), check=False,
                              capture_output=True).returncode == 0

    def wait_until_ready(self, numbers):
        deadline = time.monotonic() + READY_SECONDS
        for number in numbers:
            while not self.probe(number, "readinessProbe"):
                if self.processes[number].poll() is not None or time.monotonic() > deadline:
                    raise AssertionError(f"{self.name(number)} is not ready:\n{self.log(number)}")
                time.sleep(0.1)

    def execute(self, number: int, *arguments) -> subprocess.CompletedProcess:
        """Runs godwit in a pod, as `kubectl exec` does."""
        command, environment = self._command(number, arguments)
        return subprocess.run(command, env=environment, check=False, capture_output=True, text=True)

    def lose_volume(self, number: int):
        """Gives a pod that does not run a new, empty volume."""
        shutil.rmtree(self._folder / self.name(number))

    def kill(self, number: int):
        process = self.processes.pop(number)
        process.kill()
        process.wait()

    def stop(self, number: int) -> int:
        """Stops a pod as the kubelet does: preStop, SIGTERM, and the pod's grace period."""
        hook = self.manifest.container["lifecycle"]["preStop"]["exec"]["command"]
        subprocess.run(hook, check=True)
        process = self.processes.pop(number)
        process.terminate()
        pod = self.manifest.set["spec"]["template"]["spec"]
        return process.wait(pod["terminationGracePeriodSeconds"])

    def log(self, number: int) -> str:
        return (self._folder / f"{self.name(number)}.log").read_text(errors="replace")
