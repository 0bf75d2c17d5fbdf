"""Runs the nodes that write or open a golden store: one to six, each with an HTTP door."""

import json
import pathlib
import string
import subprocess
from collections.abc import Callable
from typing import Any

import own_network
from connectors.targets.webhook import Webhook
from kit.broker import BROKEN, program, run, wait_until
from kit.members import SMALL, alone, log_of, with_settings
from kit.nodes import NODES, LocalCluster, Node, Ports
from kit.reserved_ports import HOST, reserve_ports

# The stores name the addresses of the nodes after the third, so these need their own network.
FURTHER_PORTS = [7004, 7005, 7006]
HOOK_PORT = 7010  # A stored connector names it.
TEMPLATE = "godwit.toml.in"  # This configuration may lie beside the stores. Its $target is the address of `hook`.


class GoldenNodes:
    """Nodes whose directories are `node-1` and so on in `folder`. They accept anonymous clients."""

    def __init__(self, folder: pathlib.Path, count: int, settings: dict[str, Any] | None = None) -> None:
        if count > NODES and not own_network.is_entered():
            raise AssertionError("more than three nodes have fixed ports; run the command through own_network.py")
        ports = [Ports(*reserve_ports(2), cluster) for cluster in reserve_ports(NODES) + FURTHER_PORTS]
        self.folder = folder
        self.nodes: list[Node] = LocalCluster(program(), folder, ports, SMALL, count).nodes
        self.ports = [node.ports.mqtt for node in self.nodes]
        self.door_ports = reserve_ports(count)
        for node, port in zip(self.nodes, self.door_ports):
            node.command = with_settings(alone(node.command) if count == 1 else node.command,
                                         {"listener.http.bind": f"{HOST}:{port}"} | (settings or {}))
        self.hook = Webhook()
        if own_network.is_entered():
            self.hook.port = HOOK_PORT
        self.target = f"{HOST}:{self.hook.port}"
        if (folder / TEMPLATE).exists():
            self._configure(string.Template((folder / TEMPLATE).read_text(encoding="utf-8")))

    def _configure(self, template: string.Template) -> None:
        file = self.folder / "godwit.toml"
        file.write_text(template.substitute(target=self.target), encoding="utf-8")
        for node in self.nodes:
            node.command += ["--config", str(file)]

    def start(self) -> None:
        for node in self.nodes:
            node.start()
        self.wait_until_whole()

    def wait_until_whole(self) -> None:
        is_alone = len(self.nodes) == 1
        self.wait(lambda: all(node.is_ready() and (is_alone or node.is_whole()) for node in self.nodes),
                  "the nodes to be ready with all replicas")

    def wait(self, condition: Callable[[], Any], what: str) -> Any:
        """Returns the condition's value. Fails with the logs if the time is up, and at once if a node has ended."""
        try:
            value = wait_until(lambda: not all(node.runs for node in self.nodes) or condition(), what)
            if not all(node.runs for node in self.nodes):
                raise AssertionError("a node has ended")
            return value
        except AssertionError as error:
            raise AssertionError("\n".join([str(error), *map(log_of, self.nodes)])) from None

    def try_ctl(self, *words: str, input_text: str | None = None) -> subprocess.CompletedProcess[str]:
        return run("ctl", *words, "--json", "--directory", str(self.nodes[-1].folder), input_text=input_text)

    def ctl(self, *words: str, input_text: str | None = None) -> Any:
        """Runs `godwit ctl` at the last node, and returns its answer."""
        done = self.try_ctl(*words, input_text=input_text)
        if done.returncode != 0:
            raise AssertionError(f"godwit ctl {' '.join(words)}: {done.stderr}")
        return json.loads(done.stdout)

    def kill(self) -> None:
        """Kills the nodes that run, all at once."""
        running = [node for node in self.nodes if node.runs]
        for node in running:
            node.process.kill()
        for node in running:
            node.wait()

    def stop(self, *some: Node) -> None:
        """Stops these nodes or else all gracefully, and fails unless they end well."""
        nodes = some or self.nodes
        for node in nodes:
            node.stop()
        wait_until(lambda: not any(node.runs for node in nodes), "the nodes to end")
        for node in nodes:
            if node.process.returncode != 0 or any(mark in log_of(node) for mark in BROKEN):
                raise AssertionError(f"exit code {node.process.returncode}:\n{log_of(node)}")
