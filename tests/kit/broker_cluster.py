"""Runs three nodes as one broker, for tests that are written for a single node.

    cluster = BrokerCluster().start()
    cluster.ports["tcp"]      # one port for each node
    cluster.stop()            # returns the faults found
"""

import collections
import pathlib
import signal
import tempfile

from kit.broker import BROKEN, parse_logfmt, program, wait_until
from kit.nodes import NODES, LocalCluster, Ports
from kit.reserved_ports import reserve_ports
from kit.threads import as_flags, several

LISTENER_KINDS = ("tcp", "tls", "ws", "wss", "coap", "coaps", "amqp", "amqps")


class BrokerCluster:
    """Three nodes. Each gets `config` besides its cluster settings.

    `prepare(folder)` may put stores into the folder before the nodes start. With `edges`, so many
    edge nodes run too, and `ports` has only theirs. `threads` gives each node its number of threads of each kind.
    """

    def __init__(self, config="", prepare=lambda folder: None, edges=0, threads=()):
        self._threads = threads
        self._edges = edges
        self._config = config
        self._prepare = prepare
        self._kills = collections.Counter()
        self._folder = tempfile.TemporaryDirectory(prefix="godwit-cluster-")

    @property
    def nodes(self):
        return self._cluster.nodes + self._cluster.edges

    def start(self):
        self.folder = folder = pathlib.Path(self._folder.name)
        self._prepare(folder)
        config = folder / "godwit.toml"
        config.write_text(self._config, encoding="utf-8")
        numbers = iter(reserve_ports(3 * NODES))
        ports = [Ports(next(numbers), next(numbers), next(numbers)) for _ in range(NODES)]
        self._cluster = LocalCluster(program(), folder, ports, ["--config", str(config)])
        for node, count in zip(self.nodes, self._threads):
            node.command += as_flags(several(count))
        for _ in range(self._edges):
            self._cluster.add_edge(Ports(*reserve_ports(3)))
        self._cluster.start()
        try:
            self._cluster.wait_until_ready()
        except RuntimeError as error:
            self._cluster.stop()
            logs = "\n".join(node.log.read_text(errors="replace") for node in self.nodes)
            raise AssertionError(f"three nodes do not start:\n{logs}") from error
        ready = [self._events(node, "listener_ready") for node in self._cluster.edges or self.nodes]
        self.ports = {
            kind: [int(event["address"].rsplit(":", 1)[1])
                   for events in ready for event in events if event["kind"] == kind]
            for kind in LISTENER_KINDS
        }
        return self

    def port_of(self, node, kind):
        """Returns the port of a listener in the node's latest start."""

        def since_start():
            ready = [one for one in self._events(node, "listener_ready") if one["kind"] == kind]
            return ready[self._kills[node.number]:]

        return int(wait_until(since_start, f"a listener {kind}")[-1]["address"].rsplit(":", 1)[1])

    def kill(self, node):
        """Ends a node with SIGKILL, which `stop` does not take for a fault."""
        node.kill()
        self._kills[node.number] += 1

    @staticmethod
    def _events(node, name):
        fields = [parse_logfmt(line) for line in node.log.read_text(errors="replace").splitlines()]
        return [one for one in fields if one.get("event") == name]

    def log(self):
        """Returns the log lines of all nodes, each behind its node's number."""
        return [f"node {node.number}: {line}" for node in self.nodes
                for line in node.log.read_text(errors="replace").splitlines()]

    def end(self):
        """Stops the nodes in an orderly way. Their folders stay until `stop`."""
        self._cluster.stop()

    def stop(self):
        """Stops the nodes.

        Returns the faults in their logs and exit codes; empty if all is well.
        """
        self.end()
        faults = []
        for node in self.nodes:
            lines = node.log.read_text(errors="replace").splitlines()
            if any(mark in line for line in lines for mark in BROKEN):
                faults += lines
            is_killed = self._kills[node.number] and node.process.returncode == -signal.SIGKILL
            if node.process.returncode and not is_killed:
                faults.append(f"node {node.number}: exit code {node.process.returncode}")
        self._folder.cleanup()
        return faults
