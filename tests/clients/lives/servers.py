"""The brokers that a life is played to, each on free ports of the loopback interface."""

import contextlib
import functools
import itertools
import time
from collections.abc import Callable, Iterator

from clients.matrix import servers
from kit import mqtt_packets as mqtt
from kit.broker import Broker, wait_until
from kit.broker_cluster import BrokerCluster
from kit.raw_client import RawClient

MARKERS = "$witness/all"
WILLS = "+/t/will/+"
NO_RETAINED_READS = "\ngodwit_retained_read_bytes 0\n"
SETTINGS = "allow_duplicate_messages true\nmax_inflight_messages 0\nsys_interval 0\n"


class Served:
    """A broker with a witness at each node: a client that observes which messages have arrived.

    All messages between two nodes take one path, so a marker arrives after all earlier messages.
    """

    publishes_wills_at_takeover = True

    def __init__(self, ports: list[int]) -> None:
        self._ports = ports
        self.faults: list[str] = []  # Faults in the broker's log and exit code; `stop` sets them.
        self._places = itertools.count(1)
        self._wills: set[str] = set()  # Topics of the wills that were published.
        self._witnesses = [RawClient(port) for port in ports]
        for number, witness in enumerate(self._witnesses):
            witness.connect(f"witness{number}", keep_alive=0)
            witness.subscribe(MARKERS, WILLS)

    def place(self) -> str:
        """A name that no other life at this broker has."""
        return f"L{next(self._places)}"

    def ports(self) -> Iterator[int]:
        """Returns the nodes' ports in a cycle, so that each connection goes to the next node."""
        return itertools.cycle(self._ports)

    def flush(self) -> None:
        """Waits until all messages sent so far have reached the nodes of their receivers."""
        for witness in self._witnesses:
            witness.send_publish(MARKERS)
        for witness in self._witnesses:
            for _ in self._witnesses:
                self._wills |= set(_topics_before_marker(witness))

    def finish_retained_reads(self) -> None:
        """Waits until no subscription reads retained messages. Mosquitto reads them at once."""

    def has_published_will(self, topic: str, seconds: float) -> bool:
        """Waits at most `seconds` for the will. Returns whether it was published."""
        deadline = time.monotonic() + seconds
        while topic not in self._wills and time.monotonic() < deadline:
            self.flush()
        return topic in self._wills

    def stop(self) -> None:
        for witness in self._witnesses:
            witness.socket.close()


def _topics_before_marker(witness: RawClient) -> Iterator[str]:
    while (topic := witness.expect(mqtt.PUBLISH).topic) != MARKERS:
        yield topic


def _wait_for_retained_reads(metrics: Callable[[], str]) -> None:
    """A read that finds nothing ends without a packet, so only the node can tell."""
    wait_until(lambda: NO_RETAINED_READS in metrics(), "the end of the retained reads")


class Node(Served):
    def __init__(self, *flags: str) -> None:
        self._broker = Broker(flags=["--allow-anonymous", *flags]).start()
        super().__init__([self._broker.port])

    def finish_retained_reads(self) -> None:
        _wait_for_retained_reads(lambda: self._broker.http("/metrics")[1])

    def stop(self) -> None:
        super().stop()
        code = self._broker.stop()
        self.faults = self._broker.faults() + ([f"exit code {code}"] if code else [])
        self._broker.remove()


class Cluster(Served):
    def __init__(self) -> None:
        self._cluster = BrokerCluster().start()
        super().__init__(self._cluster.ports["tcp"])

    def finish_retained_reads(self) -> None:
        for node in self._cluster.nodes:
            _wait_for_retained_reads(functools.partial(node.page, "metrics"))

    def stop(self) -> None:
        super().stop()
        self.faults = self._cluster.stop()


class Mosquitto(Served):
    """The reference broker.

    It sends a copy for each matching subscription, so that the record shows what each subscription
    got.

    `settings` are further lines of its configuration.
    """

    publishes_wills_at_takeover = False

    def __init__(self, settings: str = "") -> None:
        self._server = _ConfiguredMosquitto(SETTINGS + settings)
        super().__init__([self._server.start(("tcp",)).ports["tcp"]])

    def stop(self) -> None:
        super().stop()
        self.faults = self._server.stop()


class _ConfiguredMosquitto(servers.Mosquitto):
    def __init__(self, settings: str) -> None:
        super().__init__()
        self._settings = settings

    def _config(self, ports: dict[str, int]) -> str:
        return self._settings + super()._config(ports)


BROKERS = {
    "memory": lambda: Node("--set", "storage.enabled=false"),
    "disk": Node,
    "cluster": Cluster,
}


@contextlib.contextmanager
def running(name: str) -> Iterator[tuple[Served, Served]]:
    """Runs the broker of that name and Mosquitto, and yields both."""
    with contextlib.ExitStack() as stack:
        reference = Mosquitto()
        stack.callback(reference.stop)
        broker = BROKERS[name]()
        stack.callback(broker.stop)
        yield broker, reference
