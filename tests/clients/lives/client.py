"""One client id: the packets that it sends and receives over all connections, and its state.

The client answers as its life prescribes, not as a library would. `say` sends the steps and
`listen` receives; nothing is read between the two.
"""

import socket
import struct
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from clients.lives import life
from clients.lives.heard import NAMES, Answer, Heard, Message
from clients.lives.line import Line
from kit import mqtt_packets as mqtt
from kit.raw_client import Closed

KEEP_ALIVE_SECONDS = 600
NO_MATCHING_SUBSCRIBERS = 0x10


@dataclass
class Exchange:
    """A message of QoS 1 or 2 that this client publishes."""

    step: life.Publish
    connection: int  # Number of the connection on which the message was last sent.
    finishes: bool
    is_received: bool = False  # PUBREC has come.


class LifeClient:
    def __init__(self, name: str, place: str, ports: Iterator[int], seconds: float) -> None:
        self._id = f"{name}{place}"
        self._place = f"{place}/"  # Prefix of all its topics.
        self._ports = ports
        self._seconds = seconds
        self.line: Line | None = None
        self._former: Line | None = None  # A connection that was taken over and is not closed yet.
        self._connect: life.Connect | None = None
        self._connections = 0
        self._heard: list[Heard] = []
        # This maps each expected answer (type, packet id) to the serial of its step.
        self._owed: dict[tuple[int, int], int] = {}
        self._exchanges: dict[int, Exchange] = {}
        self._held: dict[int, int] = {}  # Acknowledgements that are held back, by packet id.
        self._message_of: dict[int, str] = {}  # Payloads by packet id, for the life of the session.
        self._acknowledges = "at once"
        # These are the topics of the wills that are due, by whether a takeover caused them.
        self._due_wills: dict[bool, list[str]] = {True: [], False: []}

    def take_heard(self) -> list[Heard]:
        taken, self._heard = self._heard, []
        return taken

    def take_due_wills(self, at_takeover: bool) -> list[str]:
        taken, self._due_wills[at_takeover] = self._due_wills[at_takeover], []
        return taken

    def leave(self) -> None:
        for line in (self.line, self._former):
            if line is not None:
                line.socket.close()

    # --- sending ---

    def say(self, burst: Sequence[life.Step]) -> None:
        """Sends the whole burst in one piece. A client that is not connected sends nothing."""
        for step in burst:
            if isinstance(step, life.Connect):
                self._say_connect(step)
            elif self.line is not None:
                SAY[type(step)](self, step)
        if self.line is not None:
            self.line.flush()
        if isinstance(burst[-1], (life.Cut, life.Disconnect)) and self.line is not None:
            self.line.socket.shutdown(socket.SHUT_WR)
            self._until_closed(self.line)
            self._forget_line()

    def _say_connect(self, step: life.Connect) -> None:
        if self.line is not None:
            self._leave_will(at_takeover=True)
        self._former = self.line
        self.line = Line(next(self._ports), step.version, self._seconds)
        self._connect = step
        self._connections += 1
        self._acknowledges = step.acknowledges
        self._held = {}
        self._owed = {(mqtt.CONNACK, 0): step.serial}
        will = step.will and mqtt.Will(
            self._will_topic(), str(step.serial).encode(), step.will.qos,
            step.will.retain, {"will_delay_interval": step.will.delay} if step.will.delay else {})
        properties = {} if step.expiry is None else {"session_expiry_interval": step.expiry}
        self.line.send(mqtt.Connect(
            self._id, step.version, step.clean, KEEP_ALIVE_SECONDS, will, properties=properties
        ).encode())

    def _will_topic(self) -> str:
        return f"{self._place}t/will/{self._connect.serial}"

    def _say_subscribe(self, step: life.Subscribe) -> None:
        number = self._free_id()
        ids = {"subscription_identifier": step.identifier} if step.identifier else {}
        body = struct.pack(">H", number) + self._properties(ids)
        for one in step.subscriptions:
            body += mqtt.text(self._placed(one.filter)) + bytes([one.options(self.line.version)])
        self.line.send(mqtt.packet(mqtt.SUBSCRIBE, 2, body))
        self._owed[mqtt.SUBACK, number] = step.serial

    def _say_unsubscribe(self, step: life.Unsubscribe) -> None:
        number = self._free_id()
        body = struct.pack(">H", number) + self._properties({})
        body += b"".join(mqtt.text(self._placed(one)) for one in step.filters)
        self.line.send(mqtt.packet(mqtt.UNSUBSCRIBE, 2, body))
        self._owed[mqtt.UNSUBACK, number] = step.serial

    def _say_publish(self, step: life.Publish) -> None:
        number = self._free_id() if step.qos else None
        if number is not None:
            self._exchanges[number] = Exchange(step, self._connections, step.finishes)
        self._send_publish(step, number, dup=False)

    def _send_publish(self, step: life.Publish, number: int | None, dup: bool) -> None:
        payload = b"" if step.empty else str(step.serial).encode()
        self.line.send_publish(
            self._placed(step.topic), payload, step.qos, step.retain, dup=dup, number=number)
        if number is not None:
            self._owed[mqtt.PUBACK if step.qos == 1 else mqtt.PUBREC, number] = step.serial

    def _say_repeat(self, _: life.Repeat) -> None:
        for number, exchange in self._exchanges.items():
            if exchange.connection != self._connections:
                exchange.connection = self._connections
                exchange.finishes = True
                self._send_publish(exchange.step, number, dup=True)

    def _say_release(self, _: life.Release) -> None:
        for number, exchange in self._exchanges.items():
            if exchange.is_received:
                self._answer(mqtt.PUBREL, number)

    def _say_acknowledge(self, _: life.Acknowledge) -> None:
        self._acknowledges = "at once"
        for number, kind in self._held.items():
            self._answer(kind, number)
        self._held = {}

    def _say_cut(self, _: life.Cut) -> None:
        """Sends nothing: `say` ends the stream, so that no earlier packet is lost."""
        self._leave_will()

    def _leave_will(self, at_takeover: bool = False) -> None:
        if self._connect.will is not None and not self._connect.will.delay:
            self._due_wills[at_takeover].append(self._will_topic())

    def _say_disconnect(self, step: life.Disconnect) -> None:
        body = b""
        if self.line.version == mqtt.V5:
            if step.reason:
                self._leave_will()
            expiry = step.expiry if self._connect.expiry else None
            properties = {} if expiry is None else {"session_expiry_interval": expiry}
            body = bytes([step.reason]) + mqtt.properties(properties)
        self.line.send(mqtt.packet(mqtt.DISCONNECT, 0, body))

    def _answer(self, kind: int, number: int) -> None:
        self.line.acknowledge(kind, number)
        if kind == mqtt.PUBREL:
            self._owed[mqtt.PUBCOMP, number] = self._exchanges[number].step.serial

    def _free_id(self) -> int:
        """Returns the lowest free id, so that ids are reused as soon as they may be."""
        taken = {number for _, number in self._owed} | self._exchanges.keys()
        return next(number for number in range(1, 65536) if number not in taken)

    def _properties(self, values: dict[str, int]) -> bytes:
        return mqtt.properties(values) if self.line.version == mqtt.V5 else b""

    def _placed(self, topic: str) -> str:
        """Returns the topic or filter with the prefix of this life."""
        if topic.startswith("$share/"):
            _, share, rest = topic.split("/", 2)
            return f"$share/{share}/{self._place}{rest}"
        return self._place + topic

    # --- receiving ---

    def listen(self) -> bool:
        """Reads until a ping and all requests are answered. Returns whether anything else came."""
        before = len(self._heard)
        if self._former is not None:
            former, self._former = self._former, None
            self._until_closed(former)
        if self.line is None:
            return len(self._heard) != before
        self.line.send(mqtt.packet(mqtt.PINGREQ, 0, b""))
        self._owed[mqtt.PINGRESP, 0] = 0
        try:
            while self._owed:
                self.line.flush()
                self._hear(self.line.receive())
            self.line.flush()
        except Closed:
            self._heard.append(Answer("closed"))
            self._forget_line()
        except TimeoutError:
            owed = ", ".join(sorted({NAMES[kind] for kind, _ in self._owed}))
            self._heard.append(Answer("silence", f"instead of {owed}"))
            self._forget_line()
        return len(self._heard) != before

    def _until_closed(self, line: Line) -> None:
        """Reads until the broker closes the connection, and answers nothing."""
        try:
            while True:
                self._note(line.receive())
        except Closed:
            self._heard.append(Answer("closed"))
        except TimeoutError:
            self._heard.append(Answer("silence", "instead of the end of the connection"))
        line.socket.close()

    def _forget_line(self) -> None:
        self.line.socket.close()
        self.line = None
        self._owed = {}

    def _hear(self, packet: mqtt.Packet) -> None:
        if (mqtt.CONNACK, 0) in self._owed and packet.kind != mqtt.CONNACK:
            self._heard.append(Answer("before CONNACK:"))
        self._note(packet)
        kind, number = packet.kind, packet.packet_id or 0
        if kind == mqtt.PUBLISH and packet.qos:
            self._receive(mqtt.PUBACK if packet.qos == 1 else mqtt.PUBREC, number)
        elif kind == mqtt.PUBREL:
            self._receive(mqtt.PUBCOMP, number)
        else:
            self._owed.pop((kind, number), None)
        if kind in (mqtt.PUBACK, mqtt.PUBREC, mqtt.PUBCOMP) and number in self._exchanges:
            self._go_on(number, kind)

    def _receive(self, answer: int, number: int) -> None:
        if self._acknowledges == "at once" or (self._acknowledges == "half" and answer != mqtt.PUBCOMP):
            self._answer(answer, number)
        else:
            self._held[number] = answer

    def _begin_anew(self) -> None:
        """Forgets the exchanges of earlier connections, because the broker had no session."""
        self._message_of = {}
        self._exchanges = {number: one for number, one in self._exchanges.items()
                           if one.connection == self._connections}

    def _go_on(self, number: int, kind: int) -> None:
        exchange = self._exchanges[number]
        if kind == mqtt.PUBREC:
            exchange.is_received = True
            if exchange.finishes:
                self._answer(mqtt.PUBREL, number)
        elif kind == mqtt.PUBCOMP or exchange.finishes:
            del self._exchanges[number]

    def _note(self, packet: mqtt.Packet) -> None:
        if packet.kind == mqtt.CONNACK and not packet.session_present:
            self._begin_anew()
        if packet.kind == mqtt.PUBLISH:
            payload = packet.payload.decode()
            had_id = self._message_of.get(packet.packet_id) == payload
            self._message_of[packet.packet_id] = payload
            self._heard.append(Message(
                packet.topic.removeprefix(self._place), payload, packet.qos, packet.retain, packet.dup,
                had_id or not packet.dup, tuple(sorted(packet.identifiers))))
        elif packet.kind == mqtt.PUBREL:
            self._heard.append(Answer("PUBREL", payload=self._message_of.get(packet.packet_id, "")))
        elif packet.kind != mqtt.PINGRESP:
            self._heard.append(Answer(
                NAMES[packet.kind], _said(packet), self._owed.get((packet.kind, packet.packet_id or 0), 0)))


def _said(packet: mqtt.Packet) -> str:
    if packet.reasons is not None:
        return " ".join(f"{code:#x}" for code in packet.reasons)
    if packet.kind == mqtt.CONNACK:
        return f"{packet.reason:#x}{' with a session' if packet.session_present else ''}"
    return f"{0 if packet.reason == NO_MATCHING_SUBSCRIBERS else packet.reason:#x}"


SAY = {
    life.Subscribe: LifeClient._say_subscribe,
    life.Unsubscribe: LifeClient._say_unsubscribe,
    life.Publish: LifeClient._say_publish,
    life.Repeat: LifeClient._say_repeat,
    life.Release: LifeClient._say_release,
    life.Acknowledge: LifeClient._say_acknowledge,
    life.Cut: LifeClient._say_cut,
    life.Disconnect: LifeClient._say_disconnect,
}
