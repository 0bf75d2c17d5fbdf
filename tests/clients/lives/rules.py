"""The allowed differences from Mosquitto's record, each with its statement of the standard.

Messages that a rule of `LEFT_OPEN` names get a weaker check: no client gets them twice, and a
client that changed nothing meanwhile gets them if it does from Mosquitto.
"""

from collections.abc import Callable, Iterator

from clients.lives.life import (
    Connect, Cut, Disconnect, Life, Publish, Subscribe, Unsubscribe, bursts,
)


def forwarded_at_publish_or_at_pubrel(life: Life) -> Iterator[int]:
    """MQTT-4.3.3-8, E-072: a message of QoS 2 may be passed on when it comes, as Godwit does, or when
    it is released, as Mosquitto does. It matters if something happens between the two."""
    for burst in bursts(life.steps):
        for place, step in enumerate(burst):
            if not isinstance(step, Publish) or step.qos != 2:
                continue
            behind = burst[place + 1 :]
            changes = (Subscribe, Unsubscribe, Cut, Disconnect)
            if not step.finishes or any(isinstance(other, changes) for other in behind):
                yield step.serial


def will_of_who_was_taken_over(life: Life) -> Iterator[int]:
    """MQTT-3.1.2-8, E-016: a takeover publishes the will; Mosquitto does not publish it."""
    connected: dict[str, Connect] = {}
    for step in life.steps:
        if isinstance(step, Connect):
            if step.client in connected:
                yield connected[step.client].serial
            connected[step.client] = step
        elif isinstance(step, (Cut, Disconnect)):
            connected.pop(step.client, None)


def delayed_will_of_a_session_that_ended(life: Life) -> Iterator[int]:
    """MQTT-3.1.2-8, E-015, E-018: the will is published at once; Mosquitto waits for the delay."""
    for step in life.steps:
        if isinstance(step, Connect) and step.will is not None and step.will.delay:
            yield step.serial


LEFT_OPEN: tuple[Callable[[Life], Iterator[int]], ...] = (
    forwarded_at_publish_or_at_pubrel,
    will_of_who_was_taken_over,
    delayed_will_of_a_session_that_ended,
)


def left_open(life: Life) -> frozenset[int]:
    return frozenset(serial for rule in LEFT_OPEN for serial in rule(life))
