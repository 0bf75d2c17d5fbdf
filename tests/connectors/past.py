"""Defines and reads histories."""

import dataclasses

from connectors.harness import connector
from kit import mqtt_packets as mqtt

DELAYED = "[delayed]\nmessages_max = 1000\n"


def history(name="week", **options):
    return connector(name, "history", **{"out": ["telemetry/#"]} | options)


def readings(numbers, devices=7):
    return [(f"telemetry/d{number % devices}/t", b"%d" % number) for number in numbers]


@dataclasses.dataclass
class Past:
    topic: str
    payload: bytes
    time: int
    position: str

    @classmethod
    def of(cls, packet):
        assert packet.kind == mqtt.PUBLISH, packet
        (_, time), (_, position) = packet.properties["user_property"][-2:]
        return cls(packet.topic.split("/", 3)[3], packet.payload, int(time), position)


def take(client, count):
    return [Past.of(client.receive()) for _ in range(count)]


def by_topic(pairs):
    """Returns the payloads of each topic in their order. Only that order holds over parts."""
    topics = {}
    for topic, payload in pairs:
        topics.setdefault(topic, []).append(payload)
    return topics


def pairs_of(messages):
    return [(one.topic, one.payload) for one in messages]
