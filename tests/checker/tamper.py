"""Makes a correct broker look faulty, by tampering with some messages on their way to a subscriber.
The judge must find each kind of tampering."""

import random
import struct

from checker.relay import Relay

PUBLISH, PUBACK = 3, 4
# The stamp (message.h) has the publisher, the kind and number of the topic, and the QoS.
STAMP = struct.Struct("<HHHB")
STAMP_AT = 24
LIVE = 1


def packets(data: bytes) -> tuple:
    """Splits data into a list of complete packets and the remaining bytes."""
    found = []
    while len(data) >= 2:
        length, at = 0, 1
        while at < len(data) and at < 5:
            length |= (data[at] & 0x7F) << 7 * (at - 1)
            at += 1
            if data[at - 1] < 0x80:
                break
        else:
            break
        if len(data) < at + length:
            break
        found.append(data[:at + length])
        data = data[at + length:]
    return found, data


class Message:
    """A PUBLISH of the checker's clients, parsed according to its MQTT version."""

    def __init__(self, packet: bytes, protocol: int):
        self.packet = packet
        self.qos = packet[0] >> 1 & 3
        self.duplicate = bool(packet[0] & 8)
        at = next(i for i in range(1, 5) if packet[i] < 0x80) + 1
        size = int.from_bytes(packet[at:at + 2], "big")
        self.topic_ends = at + 2 + size
        at = self.topic_ends
        self.packet_id = packet[at:at + 2] if self.qos else b""
        at += len(self.packet_id)
        if protocol == 5:
            at += 1 + packet[at]  # The length of the properties always fits in one byte here.
        self.payload = at
        stamp = packet[at + STAMP_AT:at + STAMP_AT + STAMP.size]
        self.stream = STAMP.unpack(stamp) if len(stamp) == STAMP.size else None

    @property
    def is_live(self) -> bool:
        return self.stream is not None and self.stream[1] == LIVE


class Upwards:
    """The direction from a client to the broker. It adds the tamperer's acknowledgements."""

    def __init__(self):
        self.protocol = 0
        self.answers = b""

    async def passed(self, data: bytes) -> bytes:
        if not self.protocol and data:
            # The fixed header of a short CONNECT has two or three bytes, then comes "MQTT".
            self.protocol = data[data.index(b"MQTT") + 4]
        answers, self.answers = self.answers, b""
        return data + answers if data else data


class Downwards:
    """The direction from the broker to a client."""

    def __init__(self, tamper, upwards: Upwards):
        self._tamper = tamper
        self._upwards = upwards
        self._rest = b""
        self._held = {}  # For each stream, a message that is held until the next one.

    async def passed(self, data: bytes) -> bytes:
        whole, self._rest = packets(self._rest + data)
        return b"".join(self._changed(packet) for packet in whole)

    def _changed(self, packet: bytes) -> bytes:
        if packet[0] >> 4 != PUBLISH:
            return packet
        message = Message(packet, self._upwards.protocol)
        if not message.is_live or message.duplicate:
            return packet
        if message.stream in self._held:
            return packet + self._held.pop(message.stream)
        return getattr(self, self._tamper.trick)(message) if self._tamper.strikes() else packet

    def drop(self, message: Message) -> bytes:
        """Drops a QoS 1 message and acknowledges it, so that the broker believes it arrived."""
        if message.qos != 1:
            return message.packet
        self._upwards.answers += bytes([PUBACK << 4, 2]) + message.packet_id
        return self._tamper.did(b"")

    def repeat(self, message: Message) -> bytes:
        # At QoS 2 the client would recognize the packet id and ignore the copy.
        return message.packet if message.qos == 2 else self._tamper.did(message.packet * 2)

    def swap(self, message: Message) -> bytes:
        self._held[message.stream] = message.packet
        return self._tamper.did(b"")

    def corrupt(self, message: Message) -> bytes:
        packet = bytearray(message.packet)
        packet[self._tamper.chance.randrange(message.payload, len(packet))] ^= 0x10
        return self._tamper.did(bytes(packet))

    def retopic(self, message: Message) -> bytes:
        packet = bytearray(message.packet)
        packet[message.topic_ends - 1] ^= 1  # This changes the last digit of "check/live/4".
        return self._tamper.did(bytes(packet))


class Tamper(Relay):
    """Applies one trick to one message in `one_in`."""

    # Maps each trick to the invariant that detects it.
    TRICKS = {"drop": "I1", "repeat": "I3", "swap": "I4", "corrupt": "I2", "retopic": "I2"}

    def __init__(self, ports: dict, trick: str, one_in: int, seed: int):
        super().__init__(ports)
        self.trick = trick
        self.chance = random.Random(seed)
        self.done = 0
        self._one_in = one_in
        self._seen = 0

    def strikes(self) -> bool:
        self._seen += 1
        return self._seen % self._one_in == 0

    def did(self, packet: bytes) -> bytes:
        self.done += 1
        return packet

    def ways(self, from_port: int, to: int) -> tuple:
        upwards = Upwards()
        return upwards, Downwards(self, upwards)
