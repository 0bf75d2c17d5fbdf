"""The cluster of the soak: five storage nodes with three copies of each shard, and an edge node."""

import json
import subprocess

from checker.attack import SETTINGS
from kit import certificates, spread, tls_broker, tls_client
from kit.broker import BROKEN, environment, table, wait_until
from kit.nodes import LocalCluster, Ports
from kit.reserved_ports import HOST, reserve_ports

STORAGE_NODES = 5
SHARDS = 5  # Under this light load, the logs of 64 shards would still be filling at the end.
# A starved machine is no fault of the broker, so only a wait of this length fails the run.
PATIENCE_SECONDS = 300
# Whatever is kept for a time is kept for at most this long, so it is level within the first quarter.
KEEP_SECONDS = 600
LISTENERS = ("tcp", "tls", "ws", "http", "coap", "amqp", "acme", "globex")
TENANTS = ("acme", "globex")  # Each has the clients of the listener with its name.


def shared_tables(hook_url):
    return "".join([
        table("storage", shards=SHARDS, ballast_bytes=0, memory_bytes="16 MiB"),
        table("delayed", messages_max=100_000),
        table("amqp", session_expiry_seconds=KEEP_SECONDS),
        table("[connector]", name="hook", kind="webhook", url=hook_url, out=["soak/connector"], batch_messages_max=100,
              pause_seconds_max=2),
        table("[connector]", name="timed", kind="history", out=["soak/history/#"], keep_seconds=KEEP_SECONDS, parts=SHARDS),
        table("[connector]", name="counted", kind="history", out=["devices/#"], queue_messages_max=2000, parts=SHARDS),
        *(table("[tenant]", name=name, listener=name, connections_max=1000, sessions_max=10_000) for name in TENANTS),
    ])


class Cluster(LocalCluster):
    """`node.listeners` maps each of LISTENERS to its port, which stays the same over restarts."""

    def __init__(self, godwit, folder, hook_url):
        ports = [Ports(*reserve_ports(3)) for _ in range(STORAGE_NODES + 1)]
        # Relays before all nodes would cost half as much CPU time as the nodes.
        ports[STORAGE_NODES - 1].cluster_bind, = reserve_ports(1)
        super().__init__(str(godwit), folder, ports[:STORAGE_NODES], SETTINGS, STORAGE_NODES)
        self.add_edge(ports[-1])
        self.everyone = self.nodes + self.edges
        self.spared, self.relayed = self.nodes[0], self.nodes[-1]
        authority = certificates.Authority(folder)
        self.tls = tls_client.context(authority)
        certificate = authority.issue("server")
        for node in self.everyone:
            self._configure(node, shared_tables(hook_url), certificate)

    @staticmethod
    def _configure(node, text, certificate):
        node.listeners = dict(zip(LISTENERS, [node.ports.mqtt, *reserve_ports(len(LISTENERS) - 1)]))
        for name, port in node.listeners.items():
            bind = f"{HOST}:{port}"
            if name == "tls":
                text += tls_broker.listener(certificate, bind=bind)
            else:
                text += table(f"listener.{'tcp' if name in TENANTS else name}", bind=bind, name=name)
        file = node.folder.with_suffix(".toml")
        file.write_text(text, encoding="utf-8")
        at = node.command.index("--bind")
        node.command[at:at + 2] = ["--config", str(file)]

    def found(self):
        self.start()
        self.wait_until_ready()
        wait_until(lambda: all(node.is_whole() for node in self.nodes), "the copies of all nodes", PATIENCE_SECONDS)
        spread.ask_for_copies(self.godwit, self.spared)
        self.wait_until_healed()
        wait_until(self._connectors_have_subscribed, "the connectors", PATIENCE_SECONDS)

    def ask(self, node, *words):
        """Runs a command of the program at a storage node. Ctrl-C does not reach it."""
        return subprocess.run([self.godwit, *words, "--directory", node.folder], env=environment(), capture_output=True,
                              text=True, check=False, timeout=PATIENCE_SECONDS, start_new_session=True)

    def _connectors_have_subscribed(self):
        """A node whose start is slow becomes ready without them."""
        shown = (self.ask(self.spared, "ctl", "connectors", "show", name, "--json") for name in ("hook", "timed", "counted"))
        return all(done.returncode == 0 and json.loads(done.stdout)["is_subscribed"] for done in shown)

    def wait_until_ready(self, seconds=PATIENCE_SECONDS):
        super().wait_until_ready(seconds)

    def wait_until_healed(self):
        self.wait_until_ready()
        spread.wait_until_settled(self.nodes, PATIENCE_SECONDS)

    def end(self):
        """Stops the nodes, and returns a sentence for each that has crashed or did not stop in order."""
        troubles = []
        for kind in (self.edges, self.nodes):
            running = [node for node in kind if node.runs]
            for node in running:
                node.stop()
            for node in running:
                try:
                    node.process.wait(PATIENCE_SECONDS)
                except subprocess.TimeoutExpired:
                    node.kill()
                if node.process.returncode:
                    troubles.append(f"node {node.number} has stopped with {node.process.returncode}")
        for node in (node for node in self.everyone if node.process):
            with open(node.log, errors="replace") as log:
                if line := next((line for line in log if any(mark in line for mark in BROKEN)), None):
                    troubles.append(f"the log of node {node.number} has: {line.strip()}")
        return troubles
