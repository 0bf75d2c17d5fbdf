"""Runs the clients of the soak, each in a thread that outlives every failure."""

import collections
import itertools
import random
import threading
import time

from kit import mqtt_packets as mqtt
from kit import tls_client, websocket_client
from kit.raw_client import RawClient

RETRY_SECONDS = 0.5
WAVE_SECONDS = 2  # Writers send in waves. What comes together costs the nodes less.
# Clients move on after this time. Otherwise they would all gather at the node that is never struck.
STAY_SECONDS = (20, 40)


class Refused(Exception):
    """The broker has refused something, as it may during a fault."""


def check(reason):
    if reason >= 0x80:
        raise Refused(f"reason code {reason:#x}")


def lasting(seconds):
    """Returns the settings of a CONNECT for a session that outlasts its connection."""
    return {"clean": False, "properties": {"session_expiry_interval": seconds}}


class Driver:
    """Calls `work(driver)` again and again, each time with a random node, until `ending` is set."""

    def __init__(self, load, name, work, ending):
        self.load, self.name = load, name
        self.chance = random.Random(f"{load.seed} {name}")
        self.is_subscribed = False
        self.node = None
        self._work, self._ending = work, ending
        self.thread = threading.Thread(target=self._run, name=name, daemon=True)

    def _run(self):
        while not self._ending.is_set():
            self.node = self.chance.choice(self.load.cluster.everyone)
            try:
                self._work(self)
            except Exception as failure:  # A driver that only fails leaves its path silent, which the judge finds.
                self.load.note(f"{self.name} at node {self.node.number}: {failure!r:.300}")
                self._ending.wait(RETRY_SECONDS)

    def rest(self, seconds):
        """Waits for the next multiple of `seconds`. So drivers act together, and their writes share syncs."""
        self._ending.wait(seconds - time.monotonic() % seconds)

    def stay(self, pace_seconds=0):
        """Yields at this pace for as long as the client is to stay at its node."""
        until = time.monotonic() + self.chance.uniform(*STAY_SECONDS)
        while time.monotonic() < until and not self._ending.is_set():
            yield
            if pace_seconds:
                self.rest(pace_seconds)

    def port(self, listener):
        return self.node.listeners[listener]

    def open(self, listener="tcp"):
        """Returns an MQTT client before its CONNECT."""
        wraps = {"tls": tls_client.wrap(self.load.cluster.tls), "ws": websocket_client.wrap()}
        return RawClient(self.port(listener), wrap=wraps.get(listener, lambda plain: plain))


def leave(client):
    """Unlike RawClient.disconnect, this does not wait for the broker to close the connection."""
    client.send(mqtt.packet(mqtt.DISCONNECT, 0, b""))


class Load:
    """All drivers. Readers start before the writers and end after them."""

    def __init__(self, cluster, ledger, seed, log):
        self.cluster, self.ledger, self.seed = cluster, ledger, seed
        self.latencies = collections.deque()  # The seconds from PUBLISH to its answer, until they are sampled.
        self.troubles = []
        self.readers, self.writers = [], []
        self._log = log
        self._ids = itertools.count()
        self._writers_end, self._readers_end = threading.Event(), threading.Event()

    def new_id(self):
        return f"device-{next(self._ids):08}"

    def note(self, text):
        self._log.write(f"{time.strftime('%FT%TZ', time.gmtime())} {text}\n")

    def add_reader(self, name, work):
        """`work` sets `is_subscribed` once messages are kept for it."""
        self.readers.append(Driver(self, f"reader of {name}", work, self._readers_end))

    def add_writer(self, name, work):
        self.writers.append(Driver(self, f"writer of {name}", work, self._writers_end))

    def end_writers(self):
        self._end(self._writers_end, self.writers)

    def end(self):
        self.end_writers()
        self._end(self._readers_end, self.readers)

    @staticmethod
    def _end(ending, drivers):
        ending.set()
        for driver in drivers:
            if driver.thread.is_alive():
                driver.thread.join()
