#!/usr/bin/python3
"""Three nodes of Godwit on this machine, as one cluster: `./dev cluster` runs this, tests use it.

    cluster = LocalCluster(godwit, folder)
    cluster.start()
    cluster.wait_until_ready()
    cluster.nodes[1].kill()

Every node has a folder, a log and ports of its own. Data stays there: the next start goes on with it.
"""

import argparse
import dataclasses
import os
import pathlib
import secrets
import signal
import subprocess
import sys
import time
import urllib.error
import urllib.request

NODES = 3
READY_SECONDS = 60


@dataclasses.dataclass
class Ports:
    """Of one node."""

    mqtt: int = 1883
    http: int = 9883
    cluster: int = 7000  # Where the other nodes find it.
    cluster_bind: int | None = None  # Where it listens, if a test has put something in between.


def in_a_row(first=Ports()):
    """For all nodes, each next to those of the one before."""
    return [Ports(first.mqtt + i, first.http + i, first.cluster + i) for i in range(NODES)]


class Node:
    """One process, started and ended any number of times."""

    def __init__(self, number, command, folder, ports):
        self.number = number
        self.command = command
        self.folder = folder
        self.ports = ports
        self.log = folder.with_suffix(".log")
        self.process = None

    def start(self):
        self.folder.mkdir(parents=True, exist_ok=True)
        # Godwit would take GODWIT_… for its own options.
        environment = {k: v for k, v in os.environ.items() if not k.startswith("GODWIT_")}
        with open(self.log, "ab") as log:
            self.process = subprocess.Popen(
                self.command, stderr=log, env=environment, start_new_session=True
            )

    @property
    def runs(self):
        return self.process is not None and self.process.poll() is None

    def page(self, name):
        """Of its HTTP server; empty if it does not answer, or with an error."""
        try:
            url = f"http://127.0.0.1:{self.ports.http}/{name}"
            with urllib.request.urlopen(url, timeout=2) as answer:
                return answer.read().decode()
        except (urllib.error.URLError, OSError):
            return ""

    def is_ready(self):
        return self.page("readyz") == "ok\n"

    def metric(self, name, label_value=""):
        """The sum over all labels, or over the rows that have this value."""
        lines = [line.split() for line in self.page("metrics").splitlines()]
        return sum(
            float(line[1])
            for line in lines
            if len(line) == 2
            and line[0].split("{")[0] == name
            and (not label_value or f'"{label_value}"' in line[0])
        )

    def kill(self):
        """With -9."""
        self.process.kill()
        self.process.wait()

    def stop(self):
        if self.runs:
            self.process.send_signal(signal.SIGTERM)

    def wait(self):
        if self.process is not None:
            self.process.wait()


class LocalCluster:
    """Nodes on loopback addresses that let every client of this machine in."""

    def __init__(self, godwit, folder, ports=None, arguments=()):
        folder = pathlib.Path(folder)
        ports = ports or in_a_row()
        members = " ".join(f"127.0.0.1:{one.cluster}" for one in ports)
        cluster_id = self._cluster_id(folder)
        self.nodes = []
        for number, its in enumerate(ports, start=1):
            settings = {
                "cluster.members": members,
                "cluster.self": f"127.0.0.1:{its.cluster}",
                "cluster.bind": f"127.0.0.1:{its.cluster_bind or its.cluster}",
                "cluster.id": cluster_id,
            }
            command = [godwit, "serve", "--development"]
            command += ["--directory", str(folder / f"node-{number}")]
            command += ["--bind", f"127.0.0.1:{its.mqtt}", "--http-bind", f"127.0.0.1:{its.http}"]
            for name, value in settings.items():
                command += ["--set", f"{name}={value}"]
            command += arguments
            self.nodes.append(Node(number, command, folder / f"node-{number}", its))

    @staticmethod
    def _cluster_id(folder):
        file = folder / "cluster-id"
        if not file.exists():
            folder.mkdir(parents=True, exist_ok=True)
            file.write_text(secrets.token_hex(16))
        return file.read_text()

    def start(self):
        for node in self.nodes:
            node.start()

    def wait_until_ready(self, seconds=READY_SECONDS):
        """Raises if a node ends, or does not let clients in by then."""
        deadline = time.monotonic() + seconds
        waiting = list(self.nodes)
        while waiting:
            # None is ready without the others.
            for one in self.nodes:
                if not one.runs:
                    raise RuntimeError(f"node {one.number} has ended; see {one.log}")
            node = waiting[0]
            if node.is_ready():
                waiting.pop(0)
            elif time.monotonic() > deadline:
                raise RuntimeError(f"node {node.number} is not ready; see {node.log}")
            else:
                time.sleep(0.05)

    def stop(self):
        """All at once, in good order."""
        for node in self.nodes:
            node.stop()
        for node in self.nodes:
            node.wait()


def main():
    parser = argparse.ArgumentParser(
        prog="./dev cluster", description="Three nodes on this machine; Ctrl-C stops them."
    )
    parser.add_argument("nodes", nargs="?", type=int, choices=[NODES], default=NODES)
    parser.add_argument("--godwit", required=True, help=argparse.SUPPRESS)
    parser.add_argument("--folder", default="godwit-cluster", help="where they keep their data")
    parser.add_argument("--port", type=int, default=Ports.mqtt, help="of the first; the others follow")
    parser.add_argument("--http-port", type=int, default=Ports.http, help="the same, of its metrics")
    parser.add_argument("--cluster-port", type=int, default=Ports.cluster,
                        help="the same, for the other nodes")
    arguments = parser.parse_args()

    # Whatever ends this, nodes do not stay behind; a shell ignores SIGINT for what runs in the background.
    for ending in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(ending, signal.default_int_handler)
    ports = in_a_row(Ports(arguments.port, arguments.http_port, arguments.cluster_port))
    cluster = LocalCluster(arguments.godwit, arguments.folder, ports)
    cluster.start()
    try:
        cluster.wait_until_ready()
        for node in cluster.nodes:
            print(
                f"node {node.number}   mqtt://127.0.0.1:{node.ports.mqtt}   "
                f"http://127.0.0.1:{node.ports.http}/metrics   data {node.folder}   log {node.log}"
            )
        print("Ctrl-C stops them; what they keep stays for the next time.", flush=True)
        for node in cluster.nodes:
            node.wait()
    except KeyboardInterrupt:
        print("\nstopping")
    except RuntimeError as error:
        print(f"dev: {error}", file=sys.stderr)
        return 1
    finally:
        cluster.stop()
    return 0


if __name__ == "__main__":
    sys.exit(main())
