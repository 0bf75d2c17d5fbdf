#!/usr/bin/python3
"""Runs 3 to 32 storage nodes and any edge nodes on this machine, for `./dev cluster` and for tests.

    cluster = LocalCluster(godwit, folder)
    cluster.start()
    cluster.wait_until_ready()
    cluster.nodes[1].kill()

Every node has its own folder, log and ports. The data stays in the folder for the next start.
"""

import argparse
import dataclasses
import json
import os
import pathlib
import secrets
import select
import signal
import subprocess
import sys
import time
import urllib.error
import urllib.request
from typing import Any

NODES = 3  # These found the cluster.
EVERYWHERE_NODES_MAX = 5  # A larger cluster keeps three copies of each shard.
NODES_MAX = 32
EDGES_MAX = 32
READY_SECONDS = 60
LOOK_SECONDS = 0.2


@dataclasses.dataclass
class Ports:
    """The ports of one node."""

    mqtt: int = 1883
    http: int = 9883
    cluster: int = 7000  # The other nodes connect to this port.
    cluster_bind: int | None = None  # The node listens here if a test puts a relay in between.


def in_a_row(first=Ports(), count=EVERYWHERE_NODES_MAX):
    """Returns consecutive ports for so many nodes, beginning with `first`."""
    return [Ports(first.mqtt + i, first.http + i, first.cluster + i) for i in range(count)]


class Node:
    """One node, whose process can be started and stopped any number of times."""

    def __init__(self, number, command, folder, ports):
        self.number = number
        self.command = command
        self.folder = folder
        self.ports = ports
        self.log = folder.with_suffix(".log")
        self.zone = ""
        self.process = None

    def environment(self) -> dict[str, str]:
        """Godwit would read the GODWIT_… variables as options."""
        return {k: v for k, v in os.environ.items() if not k.startswith("GODWIT_")}

    def start(self):
        self.folder.mkdir(parents=True, exist_ok=True)
        with open(self.log, "ab") as log:
            self.process = subprocess.Popen(
                self.command, stderr=log, env=self.environment(), start_new_session=True
            )

    @property
    def runs(self):
        return self.process is not None and self.process.poll() is None

    @property
    def address(self) -> str:
        return f"127.0.0.1:{self.ports.cluster}"

    @property
    def is_edge(self) -> bool:
        return "cluster.role=edge" in self.command

    def page(self, name):
        """Returns a page of the node's HTTP server, or "" after an error or a timeout."""
        try:
            url = f"http://127.0.0.1:{self.ports.http}/{name}"
            with urllib.request.urlopen(url, timeout=2) as answer:
                return answer.read().decode()
        except (urllib.error.URLError, OSError):
            return ""

    def is_ready(self):
        return self.page("readyz") == "ok\n"

    def view(self) -> dict[str, Any]:
        """Returns the node's page /cluster, or an empty one."""
        page: dict[str, Any] = json.loads(self.page("cluster") or "{}")
        return page

    def replicas(self) -> dict[str, Any]:
        """Returns what the node says about its own replicas, or nothing if it does not say yet."""
        own = [one for one in self.view().get("nodes", ()) if one["address"] == self.address]
        return (own[0].get("replicas") or {}) if own else {}

    def is_whole(self) -> bool:
        """Returns whether the node has all replicas that it is to have, and none of them is new."""
        replicas = self.replicas()
        return bool(replicas) and replicas["copying"] == replicas["missing"] == 0

    def kill(self):
        """Kills the process with SIGKILL and waits for it."""
        self.process.kill()
        self.process.wait()

    def stop(self):
        if self.runs:
            self.process.send_signal(signal.SIGTERM)

    def wait(self):
        if self.process is not None:
            self.process.wait()


def put_into_zones(nodes: list[Node], zones: int) -> None:
    """Gives the nodes zone-1, zone-2 and so on in turn. It takes effect at their next start."""
    for index, node in enumerate(nodes if zones else []):
        node.zone = f"zone-{index % zones + 1}"
        node.command += ["--set", f"cluster.zone={node.zone}"]


class LocalCluster:
    """Nodes on loopback addresses that accept every client of this machine."""

    node_class = Node

    def __init__(self, godwit, folder, ports=None, arguments=(), count=NODES):
        """There is a node for each of `ports`. The first `count` are `nodes`, which start."""
        ports = ports or in_a_row()
        self.godwit = godwit
        self._folder = pathlib.Path(folder)
        self._members = " ".join(f"127.0.0.1:{one.cluster}" for one in ports[:NODES])
        self._arguments = list(arguments)
        self.all_nodes = [self._make_node(number, its) for number, its in enumerate(ports, start=1)]
        self.nodes = self.all_nodes[:count]
        self.edges = []

    def add_edge(self, ports):
        """Returns a further edge node, which has not started. Its folder stays empty."""
        edge = self._make_node(max(EVERYWHERE_NODES_MAX, len(self.all_nodes)) + len(self.edges) + 1, ports)
        edge.command += ["--set", "cluster.role=edge"]
        self.edges.append(edge)
        return edge

    def _make_node(self, number, ports):
        settings = {
            "cluster.members": self._members,
            "cluster.self": f"127.0.0.1:{ports.cluster}",
            "cluster.bind": f"127.0.0.1:{ports.cluster_bind or ports.cluster}",
            "cluster.id": self._cluster_id(self._folder),
        }
        folder = self._folder / f"node-{number}"
        command = [self.godwit, "serve", "--development", "--directory", str(folder)]
        command += ["--bind", f"127.0.0.1:{ports.mqtt}", "--http-bind", f"127.0.0.1:{ports.http}"]
        for name, value in settings.items():
            command += ["--set", f"{name}={value}"]
        return self.node_class(number, command + self._arguments, folder, ports)

    @staticmethod
    def _cluster_id(folder):
        file = folder / "cluster-id"
        if not file.exists():
            folder.mkdir(parents=True, exist_ok=True)
            file.write_text(secrets.token_hex(16))
        return file.read_text()

    def start(self):
        for node in self.nodes + self.edges:
            node.start()

    def wait_until_ready(self, seconds=READY_SECONDS):
        """Raises an error if a node exits, or does not accept clients within `seconds`."""
        deadline = time.monotonic() + seconds
        waiting = self.nodes + self.edges
        while waiting:
            # No node becomes ready without the others.
            for one in self.nodes + self.edges:
                if not one.runs:
                    raise RuntimeError(f"node {one.number} has ended; see {one.log}")
            node = waiting[0]
            if node.is_ready():
                waiting.pop(0)
            elif time.monotonic() > deadline:
                wait = node.view().get("waits_for")
                why = f" ({wait['detail']})" if wait else ""
                raise RuntimeError(f"node {node.number} is not ready{why}; see {node.log}")
            else:
                time.sleep(0.05)

    def stop(self):
        """Stops all nodes gracefully. The edge nodes go first, because they need the others to leave."""
        for kind in (self.edges, self.all_nodes):
            for node in kind:
                node.stop()
            for node in kind:
                node.wait()


class Console:
    """Says when a node ends or is ready again, and obeys the lines of standard input."""

    COMMANDS = ("Type `kill 2` or `stop 2` to end node 2, `start 2` to start it again, `start 4` to add a "
                "node, `remove 4` to take it out, `copies 3` or `copies 5` for the copies of each shard, "
                "`rebalance` to spread the clients, `status` to see all.")

    def __init__(self, godwit: str, nodes: list[Node]) -> None:
        self._godwit = godwit
        self._nodes = {str(node.number): node for node in nodes}
        self._running = {node for node in nodes if node.runs}
        self._starting: dict[Node, str] = {}  # What each of them was last said to wait for.
        self._has_input = sys.stdin is not None
        self._typed = b""

    def run(self) -> None:
        """Returns when no node runs, and no command can start one any more."""
        self._say(self.COMMANDS)
        while self._running or self._has_input:
            for line in self._read_lines():
                self._obey(line.split())
                self._look()
            self._look()

    @staticmethod
    def _say(text: str) -> None:
        print(text, flush=True)

    def _read_lines(self) -> list[str]:
        if not self._has_input or self._is_in_background():
            time.sleep(LOOK_SECONDS)
        elif select.select([sys.stdin], [], [], LOOK_SECONDS)[0]:
            try:
                more = os.read(sys.stdin.fileno(), 4096)
            except OSError:  # nohup leaves a standard input that cannot be read.
                more = b""
            self._has_input = bool(more)
            *lines, self._typed = (self._typed + (more or b"\n")).split(b"\n")
            return [line.decode(errors="replace") for line in lines]
        return []

    @staticmethod
    def _is_in_background() -> bool:
        """A job in the background would be stopped if it read from its terminal."""
        try:
            return os.tcgetpgrp(sys.stdin.fileno()) != os.getpgrp()
        except OSError:
            return False

    def _obey(self, words: list[str]) -> None:
        node = self._nodes.get(words[1]) if len(words) == 2 else None
        if words in (["status"], ["rebalance"], ["copies", "3"], ["copies", "5"]):
            self._ask_cluster(words)
        elif node and words[0] == "remove":
            self._ask_cluster(["remove", node.address], but=node)
        elif node and words[0] == "kill" and node.runs:
            node.kill()
        elif node and words[0] == "stop" and node.runs:
            node.stop()
        elif node and words[0] == "start" and not node.runs:
            node.start()
            self._running.add(node)
            self._starting[node] = ""
        elif node and words[0] in ("kill", "stop", "start"):
            self._say(f"node {node.number} {'runs already' if node.runs else 'does not run'}")
        elif words:
            self._say(self.COMMANDS)

    def _ask_cluster(self, words: list[str], but: Node | None = None) -> None:
        """Runs `godwit cluster` against a storage node that runs."""
        node = next((node for node in self._nodes.values() if node.runs and node is not but and not node.is_edge), None)
        if node is None:
            self._say("no storage node runs")
            return
        where = (["--http", f"127.0.0.1:{node.ports.http}"] if words == ["status"]
                 else ["--directory", str(node.folder)])
        subprocess.run([self._godwit, "cluster", *words, *where], stdin=subprocess.DEVNULL, check=False)

    def _look(self) -> None:
        for node in [node for node in self._running if not node.runs]:
            self._running.remove(node)
            self._starting.pop(node, None)
            code = node.process.returncode
            how = f"by signal {-code}" if code < 0 else f"with exit code {code}; see {node.log}"
            refill = "" if node.is_edge else f"; if you delete {node.folder} first, the others fill it"
            self._say(f"node {node.number} has ended {how}. `start {node.number}` starts it again{refill}.")
        for node, told in list(self._starting.items()):
            if node.is_ready():
                del self._starting[node]
                self._say(f"node {node.number} is ready")
            elif (wait := node.view().get("waits_for")) and wait["detail"] != told:
                self._starting[node] = wait["detail"]
                self._say(f"node {node.number} waits: {wait['detail']}")


def main():
    parser = argparse.ArgumentParser(
        prog="./dev cluster", description="A cluster on this machine; Ctrl-C stops it."
    )
    parser.add_argument("nodes", nargs="?", type=int, choices=range(NODES, NODES_MAX + 1), default=NODES,
                        metavar="NODES", help=f"storage nodes that start, {NODES} to {NODES_MAX}")
    parser.add_argument("--up-to", type=int, choices=range(EVERYWHERE_NODES_MAX, NODES_MAX + 1), metavar="N",
                        default=EVERYWHERE_NODES_MAX, help="`start` can add storage nodes up to this number (5)")
    parser.add_argument("--zones", type=int, choices=range(NODES_MAX + 1), default=0, metavar="N",
                        help="the storage nodes are in so many zones, in turn")
    parser.add_argument("--edges", type=int, choices=range(EDGES_MAX + 1), default=0, metavar="N",
                        help="edge nodes beside them, whose numbers follow NODES and --up-to")
    parser.add_argument("--godwit", required=True, help=argparse.SUPPRESS)
    parser.add_argument("--folder", default="godwit-cluster", help="where they keep their data")
    parser.add_argument("--port", type=int, default=Ports.mqtt, help="of the first; the others follow")
    parser.add_argument("--http-port", type=int, default=Ports.http, help="the same, of its metrics")
    parser.add_argument("--cluster-port", type=int, default=Ports.cluster,
                        help="the same, for the other nodes")
    arguments = parser.parse_args()

    # Each of these signals must stop the nodes too. SIGINT needs a handler because a shell ignores
    # it for background jobs.
    for ending in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(ending, signal.default_int_handler)
    places = max(arguments.nodes, arguments.up_to)
    ports = in_a_row(Ports(arguments.port, arguments.http_port, arguments.cluster_port), places + arguments.edges)
    cluster = LocalCluster(arguments.godwit, arguments.folder, ports[:places], count=arguments.nodes)
    put_into_zones(cluster.all_nodes, arguments.zones)
    for its in ports[places:]:
        cluster.add_edge(its)
    cluster.start()
    try:
        cluster.wait_until_ready()
        for node in cluster.nodes + cluster.edges:
            data = "edge node" if node.is_edge else f"data {node.folder}"
            print(
                f"node {node.number}   mqtt://127.0.0.1:{node.ports.mqtt}   "
                f"http://127.0.0.1:{node.ports.http}/metrics   {data}   log {node.log}"
            )
        print("Ctrl-C stops them; what they keep stays for the next time.", flush=True)
        Console(arguments.godwit, cluster.all_nodes + cluster.edges).run()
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
