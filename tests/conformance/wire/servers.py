"""The servers that the rows run against, and the Visit through which a row uses one."""

import itertools
import pathlib
import selectors
import socket
import subprocess
import tempfile
import threading
import time

from kit import mqtt_packets as mqtt
from kit.broker import DEADLINE_SECONDS, Broker, wait_until
from kit.broker_cluster import BrokerCluster
from kit.reserved_ports import reserve_ports
from kit.threads import as_flags, expect_workers, several
from wire_client import WireClient

MOSQUITTO = "/usr/sbin/mosquitto"
MOSQUITTO_CONFIG = """
listener {port} 127.0.0.1
allow_anonymous true
persistence false
sys_interval 0
log_dest stderr
log_type error
set_tcp_nodelay true
max_packet_size 4194304
"""

# The mute server never answers, so waiting longer shows nothing more.
MUTE_DEADLINE_SECONDS = 0.2
THREADS = 3


class Visit:
    """One row's use of a server. It has its own names, and closes its connections at the end.

    With `strict`, a "should" of the standard counts as a "must".

    With `is_spread`, the connections are at several nodes or threads. Packets may then still be in flight
    after the answer to a ping, and a request that involves other nodes is answered after later
    requests.

    Two visits with the same `serial` have the same names.
    """

    ASIDE = "$"  # No filter of a row matches a topic that begins so.
    # These settings make a persistent session, in 5.0 and in 3.1.1.
    KEPT = {"clean": False, "properties": {"session_expiry_interval": 300}}
    _serials = itertools.count(1)

    def __init__(self, ports, deadline, strict, is_spread=False, serial=None):
        self.host = "127.0.0.1"
        self._ports = ports  # The ports of a cluster take turns.
        self.deadline = deadline
        self.strict = strict
        self.is_spread = is_spread
        self._serial = serial or next(self._serials)
        self._markers = itertools.count(1)
        self._clients = []

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for client in self._clients:
            client.socket.close()

    @property
    def port(self):
        """The port for the next connection."""
        return next(self._ports)

    def id(self, name="client"):
        """A client id that no other row uses."""
        return f"{name}{self._serial}"

    def topic(self, rest):
        """A topic or filter below a level that no other row uses."""
        return f"row{self._serial}/{rest}"

    def raw(self, version=mqtt.V5):
        """Returns a connection on which nothing was sent yet."""
        client = WireClient(self, version)
        self._clients.append(client)
        return client

    def connect(self, name="client", version=mqtt.V5, **settings):
        """Returns a connected client. Its `connack` holds the server's answer."""
        client = self.raw(version)
        client.connack = client.connect(self.id(name), **settings)
        if client.connack.reason:
            raise AssertionError(f"CONNECT was refused: {client.connack}")
        return client

    def subscriber(self, *filters, name="subscriber", version=mqtt.V5, qos=2, **settings):
        """Returns a client that is subscribed to these filters below the row's own level."""
        client = self.connect(name, version, **settings)
        for code in client.subscribe(*map(self.topic, filters), qos=qos):
            if code > 2:
                raise AssertionError(f"SUBSCRIBE was refused: {code:#x}")
        return client

    def at_subscribe(self, client, *filters, options=2, properties=None):
        """Returns the messages that SUBSCRIBE brings, up to a retained marker requested after it.

        The messages must be few: a server may send many in portions, with others in between.
        """
        marker = f"{self.ASIDE}marker{self._serial}/{next(self._markers)}"
        self.connect("marker").publish(marker, b"marker", qos=1, retain=True)
        return client.at_subscribe(filters, marker, options, properties)

    def retained(self, filter_):
        """Returns {topic: payload} of the retained messages that a new subscriber gets."""
        found = self.at_subscribe(self.connect("finder"), self.topic(filter_))
        return {message.topic: message.payload for message in found}

    @staticmethod
    def until(condition, what):
        """Polls until the condition holds, for events that depend on the server's clock."""
        deadline = time.monotonic() + DEADLINE_SECONDS
        while not condition():
            if time.monotonic() > deadline:
                raise TimeoutError(f"waited for {what}")
            time.sleep(0.05)


class Godwit:
    strict = True
    deadline = DEADLINE_SECONDS
    options = {}

    def start(self):
        self._broker = Broker(flags=["--allow-anonymous", *as_flags(self.options)])
        self.port = self._broker.start().port
        self._is_spread = self._broker.events("starting")[0]["io_threads"] != "1"
        return self

    def visit(self, deadline=None):
        return Visit(itertools.repeat(self.port), deadline or self.deadline, self.strict, self._is_spread)

    def stop(self):
        """Stops the broker. Returns the faults in its log and exit code; empty if all is well."""
        code = self._broker.stop()
        faults = self._broker.faults()
        self._broker.remove()
        return faults + ([f"exit code {code}"] if code else [])


class GodwitThreads(Godwit):
    """One node with several threads of each kind."""

    options = several(THREADS, in_cluster=False)

    def expect_workers(self):
        expect_workers(self._broker.http("/metrics")[1], THREADS)


class GodwitCluster:
    """Three nodes; each connection goes to the next node."""

    strict = True
    deadline = DEADLINE_SECONDS
    edges = 0
    threads = ()

    def start(self):
        self._cluster = BrokerCluster(edges=self.edges, threads=self.threads).start()
        self._ports = itertools.cycle(self._cluster.ports["tcp"])
        return self

    def visit(self, deadline=None):
        return Visit(self._ports, deadline or self.deadline, self.strict, is_spread=True)

    def stop(self):
        return self._cluster.stop()


class GodwitClusterThreads(GodwitCluster):
    """Two nodes with several threads of each kind, and one with the defaults."""

    threads = (THREADS, 2)

    def expect_workers(self):
        for node, count in zip(self._cluster.nodes, self.threads):
            expect_workers(wait_until(lambda: node.page("metrics"), "the metrics"), count)


class GodwitEdges(GodwitCluster):
    """Two edge nodes before three storage nodes; each connection goes to the next edge node."""

    edges = 2


class Mosquitto:
    strict = False
    deadline = DEADLINE_SECONDS

    @staticmethod
    def version():
        said = subprocess.run([MOSQUITTO, "-h"], capture_output=True, text=True, check=False)
        return said.stdout.split("\n")[0].removeprefix("mosquitto version ")

    def start(self):
        self._folder = tempfile.TemporaryDirectory(prefix="godwit-mosquitto-")
        if self._started_on(reserve_ports(1)[0]):
            return self
        raise AssertionError("mosquitto does not start")

    def _started_on(self, port):
        self.port = port
        config = pathlib.Path(self._folder.name) / "mosquitto.conf"
        config.write_text(MOSQUITTO_CONFIG.format(port=port), encoding="ascii")
        self._process = subprocess.Popen(
            [MOSQUITTO, "-c", str(config)],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
        )
        deadline = time.monotonic() + DEADLINE_SECONDS
        while time.monotonic() < deadline and self._process.poll() is None:
            try:
                socket.create_connection(("127.0.0.1", port), 1).close()
                return True
            except OSError:
                time.sleep(0.01)
        return False

    def visit(self, deadline=None):
        return Visit(itertools.repeat(self.port), deadline or self.deadline, self.strict)

    def stop(self):
        self._process.terminate()
        code = self._process.wait(DEADLINE_SECONDS)
        self._folder.cleanup()
        return [f"exit code {code}"] if code else []


class Mute:
    """A server that accepts and reads, but never answers and never closes."""

    strict = True
    deadline = MUTE_DEADLINE_SECONDS

    def start(self):
        self._listener = socket.create_server(("127.0.0.1", 0), backlog=512)
        self.port = self._listener.getsockname()[1]
        self._stopped, self._stop = socket.socketpair()
        self._thread = threading.Thread(target=self._serve)
        self._thread.start()
        return self

    def _serve(self):
        with selectors.DefaultSelector() as selector:
            selector.register(self._listener, selectors.EVENT_READ)
            selector.register(self._stopped, selectors.EVENT_READ)
            while True:
                ready = [key.fileobj for key, _ in selector.select()]
                if self._stopped in ready:
                    break
                for connection in ready:
                    self._serve_one(connection, selector)
            for key in list(selector.get_map().values()):
                key.fileobj.close()

    def _serve_one(self, connection, selector):
        if connection is self._listener:
            selector.register(connection.accept()[0], selectors.EVENT_READ)
            return
        try:
            data = connection.recv(65536)
        except ConnectionError:
            data = b""
        if not data:  # The client has gone.
            selector.unregister(connection)
            connection.close()

    def visit(self, deadline=None):
        return Visit(itertools.repeat(self.port), deadline or self.deadline, self.strict)

    def stop(self):
        self._stop.close()
        self._thread.join()
        return []
