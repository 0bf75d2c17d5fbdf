"""The steps of the clients in a life, their text, and their grouping into bursts."""

from collections.abc import Sequence
from dataclasses import dataclass

from kit import mqtt_packets as mqtt

VERSIONS = {mqtt.V311: "3.1.1", mqtt.V5: "5.0"}


@dataclass(frozen=True, kw_only=True)
class Step:
    serial: int  # Position in the whole life; it stays when other steps are removed.
    client: str
    waits: bool = True  # Waits for all answers; if not, the client's next step follows at once.

    def words(self) -> str:
        raise NotImplementedError

    def __str__(self) -> str:
        return f"{self.serial:3} {self.client}: {self.words()}{'' if self.waits else ', and at once'}"


@dataclass(frozen=True, kw_only=True)
class Will:
    """A will. The serial of its CONNECT is its payload and the last level of its topic."""

    qos: int
    retain: bool
    delay: int


@dataclass(frozen=True, kw_only=True)
class Connect(Step):
    """A CONNECT. If the client is still connected, it takes over from that connection."""

    version: int
    clean: bool
    expiry: int | None = None  # 5.0 only; None: the property is absent.
    will: Will | None = None
    acknowledges: str = "at once"  # "later": at an Acknowledge; "half": all except PUBCOMP.

    def session_stays(self) -> bool:
        return not self.clean if self.version == mqtt.V311 else bool(self.expiry)

    def words(self) -> str:
        said = f"CONNECT {VERSIONS[self.version]} {'clean' if self.clean else 'not clean'}"
        if self.expiry is not None:
            said += f", expiry {self.expiry}"
        if self.will is not None:
            said += f", will QoS {self.will.qos}{' RETAIN' * self.will.retain}"
            said += f" after {self.will.delay} s" if self.will.delay else ""
        return said + ("" if self.acknowledges == "at once" else f", acknowledges {self.acknowledges}")


@dataclass(frozen=True, kw_only=True)
class Subscription:
    filter: str
    qos: int
    no_local: bool = False
    as_published: bool = False
    handling: int = 0

    def options(self, version: int) -> int:
        if version != mqtt.V5:
            return self.qos
        return self.qos | self.no_local << 2 | self.as_published << 3 | self.handling << 4

    def __str__(self) -> str:
        said = f"{self.filter} QoS {self.qos}{' NL' * self.no_local}{' RAP' * self.as_published}"
        return said + (f" RH {self.handling}" if self.handling else "")


@dataclass(frozen=True, kw_only=True)
class Subscribe(Step):
    subscriptions: tuple[Subscription, ...]
    identifier: int | None = None  # 5.0 only

    def words(self) -> str:
        said = "SUBSCRIBE " + "; ".join(map(str, self.subscriptions))
        return said + (f", identifier {self.identifier}" if self.identifier else "")


@dataclass(frozen=True, kw_only=True)
class Unsubscribe(Step):
    filters: tuple[str, ...]

    def words(self) -> str:
        return "UNSUBSCRIBE " + "; ".join(self.filters)


@dataclass(frozen=True, kw_only=True)
class Publish(Step):
    """A PUBLISH whose payload is the serial, or empty.

    Without `finishes` the client behaves as if the PUBACK had not come, and answers no PUBREC.
    """

    topic: str
    qos: int
    retain: bool = False
    empty: bool = False
    finishes: bool = True

    def words(self) -> str:
        said = f"PUBLISH {self.topic} QoS {self.qos}{' RETAIN' * self.retain}{' empty' * self.empty}"
        return said + ("" if self.finishes else " and never mind the answer")


@dataclass(frozen=True, kw_only=True)
class Repeat(Step):
    def words(self) -> str:
        return "repeat with DUP what is not finished"


@dataclass(frozen=True, kw_only=True)
class Release(Step):
    def words(self) -> str:
        return "PUBREL for every PUBREC"


@dataclass(frozen=True, kw_only=True)
class Acknowledge(Step):
    def words(self) -> str:
        return "acknowledge all messages, and from now on at once"


@dataclass(frozen=True, kw_only=True)
class Cut(Step):
    def words(self) -> str:
        return "lose the connection"


@dataclass(frozen=True, kw_only=True)
class Disconnect(Step):
    reason: int = 0
    expiry: int | None = None  # Only if CONNECT had one that is not 0.

    def words(self) -> str:
        said = f"DISCONNECT {self.reason:#x}" if self.reason else "DISCONNECT"
        return said + ("" if self.expiry is None else f", expiry {self.expiry}")


@dataclass(frozen=True)
class Life:
    seed: int
    steps: tuple[Step, ...]

    def __str__(self) -> str:
        return "\n".join(map(str, self.steps))


# These steps answer what has arrived, so nothing may be in flight before them.
AFTER_ANSWERS = (Connect, Repeat, Release, Acknowledge)


def bursts(steps: Sequence[Step]) -> list[list[Step]]:
    """Groups steps into bursts. A burst is sent in one piece, after all earlier answers."""
    found: list[list[Step]] = []
    for step in steps:
        if not found or not _goes_on(found[-1], step):
            found.append([])
        found[-1].append(step)
    return found


def _goes_on(burst: Sequence[Step], step: Step) -> bool:
    before = burst[-1]
    if before.waits or before.client != step.client:
        return False
    if isinstance(before, (Cut, Disconnect)) or isinstance(step, AFTER_ANSWERS):
        return False
    if isinstance(before, Publish) and before.qos == 2 and before.retain:
        return False  # Mosquitto stores it at its PUBREL, which follows the whole burst.
    if isinstance(step, (Cut, Disconnect)):
        # Without a SUBACK or UNSUBACK it is unknown whether the client is subscribed.
        return not any(isinstance(one, (Subscribe, Unsubscribe)) for one in burst)
    return True
