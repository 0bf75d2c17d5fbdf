"""The brokers that the clients are tried with. A door is the port that serves a transport."""

import os
import pathlib
import socket
import subprocess
import tempfile
import time
from dataclasses import dataclass

from clients.matrix import certificates
from kit.broker import DEADLINE_SECONDS, Broker
from kit.broker_cluster import BrokerCluster
from kit.reserved_ports import reserve_ports
from kit.spreader import Spreader

HOST = "127.0.0.1"
TRANSPORTS = ("tcp", "tls", "ws", "wss")
MOSQUITTO = "/usr/sbin/mosquitto"

GODWIT_LISTENER = '[[listener.{kind}]]\nbind = "127.0.0.1:0"\n'
GODWIT_CERTIFICATE = 'certificate_file = "{folder}/server.pem"\nkey_file = "{folder}/server.key"\n'

MOSQUITTO_CONFIG = """
per_listener_settings false
allow_anonymous true
persistence false
log_dest stderr
set_tcp_nodelay true
max_queued_messages 0
"""


@dataclass(frozen=True)
class Doors:
    """The data that clients need to connect to a broker."""

    ports: dict  # Ports by transport; a missing transport is not served.
    ca_file: str
    key_hash: str  # Hash of the server's public key.
    host: str = HOST


class Server:
    """A broker with certificates in a folder of its own."""

    def __init__(self):
        self._folder = tempfile.TemporaryDirectory(prefix="godwit-matrix-")
        self.folder = pathlib.Path(self._folder.name)
        certificates.make(self.folder)

    def doors(self, ports):
        return Doors(ports, str(self.folder / "ca.pem"), certificates.key_hash(self.folder))

    def remove(self):
        self._folder.cleanup()


class Godwit(Server):
    name = "Godwit"

    def config(self, transports):
        config = ""
        for kind in transports:
            if kind != "tcp":
                config += GODWIT_LISTENER.format(kind=kind)
            if kind in ("tls", "wss"):
                config += GODWIT_CERTIFICATE.format(folder=self.folder)
        return config

    def start(self, transports=TRANSPORTS):
        self._broker = Broker(config=self.config(transports), flags=["--allow-anonymous"])
        self._broker.start()
        ports = {}
        for event in self._broker.events("listener_ready"):
            if event["kind"] in TRANSPORTS:
                ports[event["kind"]] = int(event["address"].rsplit(":", 1)[1])
        return self.doors(ports)

    def log(self):
        return self._broker.log()

    def stop(self):
        """Stops the broker. Returns the faults in its log and exit code; empty if all is well."""
        code = self._broker.stop()
        faults = self._broker.faults()
        self._broker.remove()
        self.remove()
        return faults + ([f"exit code {code}"] if code else [])


class GodwitCluster(Godwit):
    """Three nodes behind one port for each transport; each connection goes to the next node."""

    name = "Godwit, three nodes"

    def start(self, transports=TRANSPORTS):
        self._cluster = BrokerCluster(self.config(transports)).start()
        self._doors = {kind: Spreader(self._cluster.ports[kind]) for kind in transports}
        return self.doors({kind: door.port for kind, door in self._doors.items()})

    def log(self):
        return self._cluster.log()

    def stop(self):
        for door in self._doors.values():
            door.stop()
        faults = self._cluster.stop()
        self.remove()
        return faults


class Mosquitto(Server):
    """Debian's Mosquitto, which shows whether a failure is the client's."""

    name = "Mosquitto"

    def start(self, transports=TRANSPORTS):
        ports = dict(zip(transports, reserve_ports(len(transports))))
        if self._started_on(ports):
            return self.doors(ports)
        raise AssertionError("mosquitto does not start")

    def _config(self, ports):
        # Started as root, Mosquitto would switch to a user who cannot read our key.
        text = MOSQUITTO_CONFIG + ("user root\n" if os.getuid() == 0 else "")
        for kind, port in ports.items():
            text += f"listener {port} {HOST}\n"
            if kind in ("ws", "wss"):
                text += "protocol websockets\n"
            if kind in ("tls", "wss"):
                text += f"certfile {self.folder}/server.pem\nkeyfile {self.folder}/server.key\n"
        return text

    def _started_on(self, ports):
        config = self.folder / "mosquitto.conf"
        config.write_text(self._config(ports), encoding="ascii")
        with (self.folder / "mosquitto.log").open("w", encoding="ascii") as log:
            self._process = subprocess.Popen(
                [MOSQUITTO, "-c", str(config)], stdin=subprocess.DEVNULL, stdout=log, stderr=log
            )
        deadline = time.monotonic() + DEADLINE_SECONDS
        waiting = set(ports.values())
        while waiting and time.monotonic() < deadline and self._process.poll() is None:
            port = next(iter(waiting))
            try:
                socket.create_connection((HOST, port), 1).close()
                waiting.remove(port)
            except OSError:
                time.sleep(0.01)
        if waiting and self._process.poll() is None:
            self._process.kill()
            self._process.wait()
        return not waiting

    def stop(self):
        self._process.terminate()
        code = self._process.wait(DEADLINE_SECONDS)
        self.remove()
        return [f"exit code {code}"] if code else []
