"""Normalizes two records of the same window where the standard leaves something open."""

import dataclasses
from collections import Counter
from collections.abc import Iterator, Sequence

from clients.lives.heard import Answer, Heard, Message
from clients.lives.life import Connect, Publish, Step, Subscribe, Unsubscribe


def one_copy(heard: Sequence[Heard], own: Sequence[Step]) -> Iterator[Heard]:
    """Joins Mosquitto's copies for several subscriptions (MQTT-3.3.4-2 and -4, E-042, E-064).

    The copies of a shared subscription stay separate (E-025). The retained messages for which the
    client's `own` steps ask also stay separate: each subscription gets one.
    """
    asks = any(isinstance(step, Subscribe) for step in own)
    copies: dict[tuple[str, str], Message] = {}
    for one in heard:
        if isinstance(one, Answer) or one.topic.startswith("s/") or (asks and one.retain):
            yield one
        else:
            key = one.topic, one.payload
            copies[key] = _joined(copies[key], one) if key in copies else one
    yield from copies.values()


def _joined(one: Message, other: Message) -> Message:
    return dataclasses.replace(
        one,
        qos=max(one.qos, other.qos),
        retain=one.retain or other.retain,
        identifiers=tuple(sorted(one.identifiers + other.identifiers)),
    )


class RetainedInOneBreath:
    """Normalizes retained messages for a client that resumes, or sends more behind its SUBSCRIBE.

    These messages come with the options that the subscription has by then (MQTT-3.8.4-8). A message
    is left out if it was replaced meanwhile, or if its subscription has gone (MQTT-3.10.4-3). They
    look like messages that the same steps publish and, after a resume, like messages that were
    forwarded with Retain As Published. The number still to come is unknown.

    `late` holds the payloads of the messages that may come again, also in later windows.
    """

    def __init__(self, own: Sequence[Step], late: set[str]) -> None:
        self._late = late
        asked = [one.filter for step in own if isinstance(step, Subscribe) for one in step.subscriptions]
        is_repeated = len(set(asked)) < len(asked)
        resumes = any(isinstance(step, Connect) for step in own)
        self._is_open = resumes or (bool(asked) and (len(own) > 1 or is_repeated))
        published = [step for step in own if isinstance(step, Publish) and step.retain]
        self._published = {(step.topic, "" if step.empty else str(step.serial)) for step in published}
        # This is the last payload of each topic. Earlier ones may be replaced before they are read.
        self._last = {step.topic: "" if step.empty else str(step.serial) for step in published}
        left = {one for step in own if isinstance(step, Unsubscribe) for one in step.filters}
        self._has_gone = bool(left & set(asked))

    def alike(self, expected: list[Heard], got: list[Heard]) -> tuple[list[Heard], list[Heard]]:
        if self._is_open:
            expected, got = list(self._once(expected)), list(self._once(got))
            self._late |= {one.payload for one in expected if _is_retained(one)}
            expected = [one for one in expected if not self._may_be_missing(one)]
        more = Counter(got) - Counter(expected)
        for one in more.elements():
            if _is_retained(one) and one.payload in self._late:
                got = [*got]
                got.remove(one)
        return expected, got

    def _once(self, heard: Sequence[Heard]) -> Iterator[Heard]:
        """Yields each retained message once, without its options, and other packets unchanged."""
        seen = set()
        for one in heard:
            if _is_retained(one) or self._is_published(one):
                one = Message(one.topic, one.payload, 0, retain=True)
                if one in seen:
                    continue
                seen.add(one)
            yield one

    def _may_be_missing(self, one: Heard) -> bool:
        if not _is_retained(one):
            return False
        if self._last.get(one.topic, one.payload) != one.payload:
            return True
        return self._has_gone and not self._is_published(one)

    def _is_published(self, one: Heard) -> bool:
        return isinstance(one, Message) and (one.topic, one.payload) in self._published


def _is_retained(one: Heard) -> bool:
    return isinstance(one, Message) and one.retain


def with_identifiers_of(got: Sequence[Heard], expected: Sequence[Heard]) -> Iterator[Heard]:
    """Accepts the identifiers of all matching subscriptions (MQTT-3.3.4-4).

    For a queued message, Mosquitto sends only the identifiers of the subscriptions that queued it.
    """
    by_rest = {_without_identifiers(one): one for one in got}
    for one in expected:
        other = by_rest.get(_without_identifiers(one), one)
        if isinstance(one, Message) and not Counter(one.identifiers) - Counter(other.identifiers):
            one = other
        yield one


def _without_identifiers(one: Heard) -> Heard:
    return dataclasses.replace(one, identifiers=()) if isinstance(one, Message) else one
