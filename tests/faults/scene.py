"""Runs a broker with clients that outlive it.

Five publishers use QoS 1 and five use QoS 2. Four subscribers receive from all of them; two are
online during the fault and two are offline. After each fault all clients reconnect as the standard
demands, and godwit_load judges by the journal of everything that its clients received.
"""

import contextlib
import dataclasses
import json
import random
import time

from bench.harness import durable, measure

LOAD_SECONDS_MAX = 30
EVENT_SECONDS = 20
CLIENTS = {"topology": "fanin", "publishers": 10, "subscribers": 4, "size": 64}
# Each record of the journal begins with its event (tests/bench/load/journal.h).
RECORD_BYTES = 16
PUBLISHED, ANSWERED, REFUSED = 1, 4, 5


def clients_of(spec, protocol: int) -> dict:
    """Returns the client options that this broker supports."""
    lacks = set(spec.lacks)
    options = {"protocol": 4 if "mqtt5" in lacks else protocol,
               "window": 20 if "qos2-wide" in lacks else 50}
    return CLIENTS | options | ({"qos": 1} if "qos2" in lacks else {"qos": 2, "mixed_qos": 1})


@dataclasses.dataclass
class Publishes:
    """The counts of the publishes so far, by state."""

    begun: int
    answered: int  # Publishes whose acknowledgement is complete.
    refused: int

    @property
    def in_flight(self) -> int:
        return self.begun - self.answered - self.refused


def publishes(journal: str) -> Publishes:
    """Counts the publishes in the clients' journal."""
    with open(journal, "rb") as file:
        data = file.read()
    events = data[:len(data) // RECORD_BYTES * RECORD_BYTES:RECORD_BYTES]
    return Publishes(*(events.count(event) for event in (PUBLISHED, ANSWERED, REFUSED)))


class Scene:
    """A broker and its clients. The journal carries the clients' state from run to run."""

    def __init__(self, broker, load, journal: str, chance: random.Random, clients: dict):
        self.broker = broker
        self.chance = chance
        self.journal = journal
        self._load = load
        self._clients = {**clients, "journal": journal}

    def struck(self, blow, lasts: tuple, **options) -> dict:
        """Runs the clients, calls `blow()` after a random time in the range `lasts`, and returns
        the result. The publishers continue until `blow()` returns."""
        wanted = {"mode": "durable", "online": 2, "seconds": LOAD_SECONDS_MAX,
                  "until_input_ends": 1} | options
        traffic = self._load.start(**self._clients | wanted)
        try:
            if not json.loads(traffic.stdout.readline() or "{}").get("measuring"):
                raise measure.LoadFailed("the clients did not come up")
            time.sleep(self.chance.uniform(*lasts))
            self.broker.check_alive()  # A crash must not be mistaken for the injected fault.
            in_flight = blow()
            # The broker's death ends the run by itself. If the clients were told to stop at the
            # same time, they could mistake the death for a normal end.
            if not self.broker.has_ended:
                traffic.stdin.close()
            line = traffic.stdout.readline()
            traffic.wait(measure.LIMIT_SECONDS)
        finally:
            measure.end(traffic)
        if not line:
            raise measure.LoadFailed(f"ended with {traffic.returncode}")
        result = json.loads(line)
        if self.broker.has_ended:
            # Some clients may have disconnected just before, so they do not recognize the death.
            return result | {"disconnects": 0}
        # The clients do not know when the fault hit a broker that survives it.
        return result | {"in_flight": in_flight or 0}

    def beside(self, **options) -> dict:
        """Runs other clients, whose sessions by default end with their connections."""
        return self._load.run(**options)

    def others_during(self, work, **options) -> dict:
        """Measures clients with light traffic from the start of `work()` to its end."""
        return self._load.during(work, **measure.OTHERS | options)

    @contextlib.contextmanager
    def listening(self, topic_filter: str, count: int, **options):
        """Yields the process of `count` clients that only subscribe."""
        clients = self._load.start(mode="idle", filter=topic_filter, connections=count,
                                   client_id="listening", **options)
        try:
            if not json.loads(clients.stdout.readline() or "{}").get("ready"):
                raise measure.LoadFailed("those who only hear did not come up")
            yield clients
        finally:
            measure.end(clients)

    def publishes(self) -> Publishes:
        return publishes(self.journal)

    def wait_until(self, condition, what: str, seconds: float = EVENT_SECONDS):
        """Waits until `condition()` is true, and fails after `seconds`."""
        deadline = time.monotonic() + seconds
        while not condition():
            if time.monotonic() > deadline:
                raise measure.LoadFailed(f"waited {seconds} s in vain: {what}")
            time.sleep(0.02)

    def everybody_back(self, **options) -> dict:
        """Reconnects all clients, resends open publishes, fetches queued messages, and judges."""
        return self._load.run(**durable.PATIENT | self._clients | {"mode": "drain"} | options)
