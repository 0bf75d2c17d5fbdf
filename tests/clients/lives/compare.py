"""Compares what a broker's clients received with Mosquitto's record of the same life."""

import dataclasses
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence

from clients.lives import rules
from clients.lives.alike import RetainedInOneBreath, one_copy, with_identifiers_of
from clients.lives.heard import Answer, Heard, Message
from clients.lives.life import (
    Connect, Cut, Disconnect, Life, Publish, Step, Subscribe, Unsubscribe, bursts,
)
from clients.lives.play import Window

SESSION_TAKEN_OVER = "0x8e"
# Steps that change what a client gets.
CHANGES = (Connect, Subscribe, Unsubscribe, Cut, Disconnect)
IN_ORDER = ("PUBACK", "PUBREC")


class Judge:
    """Judges one play of a life, and remembers its earlier windows."""

    def __init__(self, life: Life, expected: Sequence[Window]) -> None:
        self._bursts = bursts(life.steps)
        self._expected = expected
        self._published = {step.serial: step for step in life.steps if isinstance(step, Publish)}
        self._left_open = rules.left_open(life)
        self._had: dict[str, Counter[str]] = defaultdict(Counter)  # Messages that are left open.
        self._left_behind: dict[str, set[str]] = defaultdict(set)
        self._retained: dict[str, set[str]] = defaultdict(set)
        self._late: dict[str, set[str]] = defaultdict(set)  # Retained messages that may come again.

    def lacks(self, place: int, window: Window) -> bool:
        """Returns whether the window still lacks an expected packet."""
        return any(
            Counter(expected) - Counter(got)
            for expected, got in (self._both(place, name, heard) for name, heard in window.items())
        ) or any(
            one.payload not in {other.payload for other in heard if isinstance(other, Message)}
            for name, heard in window.items()
            for one in self._awaited_of_left_open(place, name)
        )

    def differences(self, place: int, window: Window) -> list[str]:
        """Returns the differences as text. Windows must be passed in their order."""
        found = []
        for name, heard in sorted(window.items()):
            found += [f"{name} {what}" for what in self._differences(place, name, heard)]
            found += [f"{name} {what}" for what in self._of_left_open(name, heard)]
            found += [f"{name} {what}" for what in self._missing_of_left_open(place, name)]
        self._remember(place, window)
        return found

    def _differences(self, place: int, name: str, heard: list[Heard]) -> Iterator[str]:
        expected, got = self._both(place, name, heard)
        missing, more = Counter(expected) - Counter(got), Counter(got) - Counter(expected)
        yield from (f"did not get: {one}" for one in missing.elements())
        yield from (f"got: {one}" for one in more.elements())
        if not missing and not more and self._in_order(expected) != self._in_order(got):
            yield "got the same in another order"

    def _of_left_open(self, name: str, heard: list[Heard]) -> Iterator[str]:
        """Messages that are left open come once at most, or once for each subscription."""
        for one in heard:
            if isinstance(one, Message) and one.serial in self._left_open and not (one.dup or one.retain):
                self._had[name][one.payload] += 1
                if self._had[name][one.payload] == 1 + max(1, self._copies(name, one.payload)):
                    yield f"got too often: {one}"

    def _copies(self, name: str, payload: str) -> int:
        """Counts Mosquitto's copies of a message; it sends one for each subscription."""
        return sum(isinstance(one, Message) and one.payload == payload
                   for window in self._expected for one in window[name])

    def _missing_of_left_open(self, place: int, name: str) -> Iterator[str]:
        yield from (f"did not get: {one}" for one in self._awaited_of_left_open(place, name))

    def _awaited_of_left_open(self, place: int, name: str) -> Iterator[Message]:
        """Yields the left-open messages that Mosquitto sent, if the client changed nothing since.
        """
        said = [step for burst in self._bursts[: place + 1] for step in burst if step.client == name]
        changed = max((step.serial for step in said if isinstance(step, CHANGES)), default=0)
        for one in self._expected[place][name]:
            if isinstance(one, Message) and one.serial in self._left_open & self._published.keys():
                if one.serial > changed and not self._had[name][one.payload]:
                    yield one

    def _both(self, place: int, name: str, heard: list[Heard]) -> tuple[list[Heard], list[Heard]]:
        """Returns the expected and the received packets, reduced to what must be equal."""
        burst = self._bursts[place]
        if burst[0].client == name and _leaves_at_once(burst):
            return [], []
        own = burst if burst[0].client == name else []
        for one in heard + self._expected[place][name]:
            if isinstance(one, Message) and one.retain:
                self._retained[name].add(one.payload)
        expected = list(one_copy(list(self._compared(name, self._expected[place][name])), own))
        got = list(self._compared(name, heard))
        expected, got = RetainedInOneBreath(own, self._late[name]).alike(expected, got)
        if any(isinstance(step, Connect) for step in own):
            expected = list(with_identifiers_of(got, expected))
        return expected, got

    def _compared(self, name: str, heard: list[Heard]) -> Iterator[Heard]:
        released = set()
        for one in heard:
            # There is a PUBREL for each copy, so the messages say how many there have to be.
            if one.serial in self._left_open or one in released:
                continue
            if isinstance(one, Answer) and one.kind == "PUBREL":
                released.add(one)
            if isinstance(one, Answer):
                # The PUBREL of a retained message depends on its QoS, which may be left open.
                if one.what == SESSION_TAKEN_OVER or one.payload in self._retained[name]:
                    continue
            elif one.payload in self._left_behind[name]:
                one = dataclasses.replace(one, dup=False, has_its_id=True)
            yield one

    def _in_order(self, heard: list[Heard]) -> dict[tuple, list]:
        """Groups messages by publisher, topic and QoS (MQTT-4.6.0-5), answers by kind (-2 and -3).
        """
        rows = defaultdict(list)
        for one in heard:
            if isinstance(one, Answer):
                if one.kind in IN_ORDER:
                    rows[one.kind,].append(one)
            elif one.serial in self._published:
                step = self._published[one.serial]
                rows[step.client, one.topic, step.qos, one.retain].append(one.serial)
        return rows

    def _remember(self, place: int, window: Window) -> None:
        """Notes the messages that a client may or may not have got, if it left without waiting."""
        burst = self._bursts[place]
        if _leaves_at_once(burst):
            name = burst[0].client
            both = window[name] + self._expected[place][name]
            self._left_behind[name] |= {one.payload for one in both if isinstance(one, Message)}
            self._left_behind[name] |= {str(step.serial) for step in burst}


def _leaves_at_once(burst: Sequence[Step]) -> bool:
    return len(burst) > 1 and isinstance(burst[-1], (Cut, Disconnect))
