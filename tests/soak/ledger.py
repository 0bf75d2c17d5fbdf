"""Remembers which messages were acknowledged and which have arrived, in one byte for each."""

import dataclasses
import threading

from kit.seeds import noise

ACKNOWLEDGED, ARRIVED = 1, 2
PADDING_BYTES = 450  # Written in hexadecimal, it still fits into one datagram of CoAP.


@dataclasses.dataclass(frozen=True)
class Tally:
    """The state of a path at one moment."""

    acknowledged: int = 0
    arrived: int = 0  # A message that comes again counts once.
    owed: int = 0  # These were acknowledged, and have not arrived.
    foreign: int = 0  # Payloads that nobody has sent on this path.


class Path:
    """One way from a sender to a receiver. Its messages are numbered from 0."""

    def __init__(self, name):
        self.name = name
        self.topic = f"soak/{name}"
        self._states = bytearray()
        self._foreign = 0
        self._lock = threading.Lock()

    def begin(self):
        """Returns the number of a new message."""
        with self._lock:
            self._states.append(0)
            return len(self._states) - 1

    def payload(self, number):
        return f"{self.name} {number} {noise(PADDING_BYTES, number).hex()}".encode()

    def acknowledge(self, number):
        with self._lock:
            self._states[number] |= ACKNOWLEDGED

    def arrive(self, payload):
        """Takes a payload as its receiver got it. A changed one is no arrival."""
        words = payload.split(b" ")
        number = int(words[1]) if len(words) == 3 and words[1].isdigit() else -1
        with self._lock:
            if 0 <= number < len(self._states) and payload == self.payload(number):
                self._states[number] |= ARRIVED
            else:
                self._foreign += 1

    def count(self):
        """Notes an act that has succeeded, on a path that carries acts instead of messages."""
        with self._lock:
            self._states.append(ACKNOWLEDGED | ARRIVED)

    def is_owed(self, number):
        return self._states[number] == ACKNOWLEDGED

    def owed_numbers(self):
        return [number for number, state in enumerate(bytes(self._states)) if state == ACKNOWLEDGED]

    def tally(self):
        with self._lock:
            owed, early, both = map(self._states.count, (ACKNOWLEDGED, ARRIVED, ACKNOWLEDGED | ARRIVED))
            return Tally(owed + both, early + both, owed, self._foreign)


MESSAGES = ("tcp", "tls-qos2", "websocket", "qos0", "group", "tenant", "delayed", "retained", "wills", "absent",
            "http", "coap", "amqp", "connector", "history")
ACTS = ("new-ids", "new-http", "new-coap", "new-amqp", "history-readers", "lists", "new-tenants", "backups")


class Ledger(dict):
    """Maps the name of each path to it. All exist from the start, so one without a driver is silent."""

    def __init__(self):
        super().__init__({name: Path(name) for name in MESSAGES + ACTS})

    def tallies(self):
        return {name: path.tally() for name, path in self.items()}

    def owed(self):
        return sum(tally.owed for tally in self.tallies().values())
