"""The packets that a client receives, without details that matter only to one connection."""

from dataclasses import dataclass

NAMES = ("", "CONNECT", "CONNACK", "PUBLISH", "PUBACK", "PUBREC", "PUBREL", "PUBCOMP", "SUBSCRIBE",
         "SUBACK", "UNSUBSCRIBE", "UNSUBACK", "PINGREQ", "PINGRESP", "DISCONNECT", "AUTH")


def _serial(payload: str) -> int | None:
    """Returns the serial of the step that a message comes from."""
    return int(payload) if payload else None


@dataclass(frozen=True, order=True)
class Answer:
    """Any packet except PUBLISH, or the end of the connection."""

    kind: str
    what: str = ""
    to: int = 0  # The serial of the step that it answers.
    payload: str = ""  # In a PUBREL, the payload of the message that it releases.

    @property
    def serial(self) -> int | None:
        return _serial(self.payload)

    def __str__(self) -> str:
        said = f"{self.kind} {self.what}".rstrip() + (f" to {self.to}" if self.to else "")
        return said + (f" of \"{self.payload}\"" if self.payload else "")


@dataclass(frozen=True, order=True)
class Message:
    topic: str
    payload: str  # The serial of the step that it comes from, or nothing.
    qos: int
    retain: bool = False
    dup: bool = False
    has_its_id: bool = True  # Whether a resent message has its earlier packet id.
    identifiers: tuple[int, ...] = ()

    @property
    def serial(self) -> int | None:
        return _serial(self.payload)

    def __str__(self) -> str:
        said = f"PUBLISH {self.topic} \"{self.payload}\" QoS {self.qos}"
        said += " RETAIN" * self.retain + " DUP" * self.dup + " with another id" * (not self.has_its_id)
        ids = ",".join(map(str, self.identifiers))
        return said + (f", identifiers {ids}" if ids else "")


Heard = Answer | Message
