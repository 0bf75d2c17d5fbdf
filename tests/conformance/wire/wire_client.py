"""A raw client with the expectations that rows have of a server."""

from kit import mqtt_packets as mqtt
from kit.raw_client import Closed, RawClient


# Packets that a cluster still has for a client arrive within this time, or never.
QUIET_SECONDS = 0.5


def listed(codes):
    return " or ".join(f"{code:#x}" for code in codes)


class WireClient(RawClient):
    def __init__(self, visit, version):
        super().__init__(visit.port, visit.host, version)
        self.socket.settimeout(visit.deadline)
        self.strict = visit.strict
        self._is_spread = visit.is_spread
        self.received = bytearray()  # Everything that the server sent.

    # --- bytes ---

    def _fill(self, count):
        had = len(self._input)
        try:
            super()._fill(count)
        finally:
            self.received += self._input[had:]

    def _read_packet(self):
        begin = len(self.received) - len(self._input)
        packet = super()._read_packet()
        packet.raw = bytes(self.received[begin : len(self.received) - len(self._input)])
        return packet

    def send_all(self, *packets):
        """Sends the packets in one segment."""
        self.send(b"".join(packets))

    def expect_bytes(self, data):
        """Expects the next packet to be exactly these bytes."""
        found = self.receive()
        if found.raw != data:
            raise AssertionError(f"expected {data.hex(' ')}, got {found.raw.hex(' ')}")
        return found

    # --- the end of a connection ---

    def _until_closed(self, sign_of_life):
        """Returns the packets before the close. Fails at once if one is a `sign_of_life`."""
        packets = []
        try:
            while True:
                packets.append(self.receive())
                if sign_of_life(packets[-1]):
                    raise AssertionError(f"expected a close, got {packets}")
        except Closed:
            return packets

    def expect_disconnect(self, *codes):
        """Expects the server to close the connection for one of these reasons.

        In 5.0 the server should send one of the codes in a DISCONNECT, and sends no other; Godwit
        has to send the first. In 3.x it sends nothing. A ping behind the bad packet is not
        answered.
        """
        packets = self._until_closed(lambda packet: packet.kind == mqtt.PINGRESP)
        packets = [packet for packet in packets if packet.kind != mqtt.PUBLISH]
        if self.version != mqtt.V5:
            if packets:
                raise AssertionError(f"expected a bare close, got {packets}")
            return
        if not packets and not self.strict:
            return
        if not packets or packets[-1].kind != mqtt.DISCONNECT:
            raise AssertionError(f"closed without a DISCONNECT, after {packets}")
        said = packets[-1]
        if said.reason not in (codes[:1] if self.strict else codes):
            raise AssertionError(f"expected DISCONNECT {listed(codes)}, got {said.reason:#x}")
        if "session_expiry_interval" in said.properties:  # MQTT-3.14.2-2.
            raise AssertionError(f"a server's DISCONNECT with an expiry: {said}")

    def expect_refused(self, *codes):
        """Expects a CONNACK with one of these codes, or no packet, and then the close."""
        packets = self._until_closed(lambda packet: packet.kind == mqtt.CONNACK and not packet.reason)
        if not packets:
            return
        answer = packets[0]
        if len(packets) > 1 or answer.kind != mqtt.CONNACK:
            raise AssertionError(f"expected at most a CONNACK, got {packets}")
        if answer.raw[2]:
            raise AssertionError(f"a refusal with acknowledge flags {answer.raw[2]:#x}")
        if answer.reason not in codes:
            raise AssertionError(f"expected CONNACK {listed(codes)}, got {answer.reason:#x}")

    def expect_bare_close(self):
        packets = self.expect_closed()
        if packets or self._input:
            raise AssertionError(f"expected not a byte before the close, got {packets} {self._input}")

    def still_open(self):
        """Returns True if a ping is answered, and False if the connection is closed."""
        try:
            self.send(mqtt.packet(mqtt.PINGREQ, 0, b""))
            self.expect_past_messages(mqtt.PINGRESP)
        except (Closed, ConnectionError):
            return False
        except AssertionError:  # A DISCONNECT, for example.
            self.expect_closed()
            return False
        return True

    def send_unsubscribe(self, *filters):
        number = self.packet_id()
        body = number.to_bytes(2, "big") + self._properties(None) + b"".join(map(mqtt.text, filters))
        self.send(mqtt.packet(mqtt.UNSUBSCRIBE, 2, body))
        return number

    def unsubscribe(self, *filters):
        """Returns the UNSUBACK, which must be the next packet to arrive."""
        number = self.send_unsubscribe(*filters)
        answer = self.expect(mqtt.UNSUBACK)
        if answer.packet_id != number:
            raise AssertionError(f"UNSUBACK of another packet: {answer}")
        return answer

    # --- messages ---

    def exactly(self, count):
        """Returns the next `count` packets, and checks that no more arrive."""
        packets = [self.receive() for _ in range(count)]
        self.expect_silence()
        return packets

    def until_ping(self):
        """Returns all packets that are in flight: those that arrive before the answer to a ping.

        If their number is known, `exactly` is better: it does not depend on how fast they arrive.
        """
        self.send(mqtt.packet(mqtt.PINGREQ, 0, b""))
        packets = []
        while True:
            packet = self.receive()
            if packet.kind == mqtt.PINGRESP:
                return packets + self._until_quiet()
            packets.append(packet)

    def _until_quiet(self):
        """Returns the packets that a cluster still sends after it has answered a ping."""
        packets = []
        timeout = self.socket.gettimeout()
        self.socket.settimeout(QUIET_SECONDS)
        try:
            while self._is_spread:
                packets.append(self.receive())
        except TimeoutError:
            pass
        finally:
            self.socket.settimeout(timeout)
        return packets

    def expect_silence(self):
        super().expect_silence()
        if found := self._until_quiet():
            raise AssertionError(f"expected silence, got {found}")

    def message(self, payload=None):
        """Returns the next message, acknowledged. Checks its payload if one is given."""
        found = self.receive_message()
        if payload is not None and found.payload != payload:
            raise AssertionError(f"expected the message {payload}, got {found}")
        return found

    def messages(self, *payloads):
        return [self.message(payload) for payload in payloads]

    def at_subscribe(self, filters, marker, options, properties):
        """Subscribes to the filters, then to a retained marker.

        Returns the messages before the marker, acknowledged.
        """
        self.send_subscribe(*filters, qos=options, properties=properties)
        found, open_, asked, seen = [], 0, False, False
        while not seen or open_:
            packet = self.receive()
            if packet.kind == mqtt.SUBACK and not asked:
                asked = True
                self.send_subscribe(marker, qos=1)  # At QoS 0 it could pass the messages of a shard.
            elif packet.kind == mqtt.PUBREL:
                self.acknowledge(mqtt.PUBCOMP, packet.packet_id)
                open_ -= 1
            elif packet.kind == mqtt.PUBLISH and packet.topic == marker:
                if packet.qos:
                    self.acknowledge(mqtt.PUBACK, packet.packet_id)
                seen = True
            elif packet.kind == mqtt.PUBLISH:
                found.append(packet)
                if packet.qos:
                    self.acknowledge(mqtt.PUBACK if packet.qos == 1 else mqtt.PUBREC, packet.packet_id)
                open_ += packet.qos == 2
        return found


def all_properties(packet):
    """Returns [(name, value)] of a PUBLISH or CONNACK, including repeated properties."""
    cursor = mqtt.Cursor(packet.raw[1:])
    cursor.variable()
    if packet.kind == mqtt.PUBLISH:
        cursor.text()
        cursor.take(2 if packet.qos else 0)
    else:
        cursor.take(2)
    end = cursor.variable() + cursor.at
    found = []
    while cursor.at < end:
        name, kind = mqtt.PROPERTIES[cursor.variable()]
        value = {
            "byte": lambda: cursor.number(1),
            "two": lambda: cursor.number(2),
            "four": lambda: cursor.number(4),
            "variable": cursor.variable,
            "text": cursor.text,
            "binary": cursor.binary,
            "pair": lambda: (cursor.text(), cursor.text()),
        }[kind]()
        found.append((name, value))
    return found


def subscription_ids(packet):
    return sorted(value for name, value in all_properties(packet) if name == "subscription_identifier")


def check_in_order(messages, numbers):
    """Checks that the payloads are exactly these numbers, in order for each topic and QoS."""
    found = [int(message.payload) for message in messages]
    check_equal(sorted(found), list(numbers), "numbers")
    streams = {}
    for message in messages:
        streams.setdefault((message.topic, message.qos), []).append(int(message.payload))
    for stream, found in streams.items():
        check_equal(found, sorted(found), f"order of {stream}")


def property_of(packet, name):
    if name not in packet.properties:
        raise AssertionError(f"no {name} in {packet}")
    return packet.properties[name]


def only(found):
    """Returns the only element of a list, or fails."""
    if len(found) != 1:
        raise AssertionError(f"expected one, found {found}")
    return found[0]


def check(condition, said):
    """Works like assert, but also when Python leaves assert statements out."""
    if not condition:
        raise AssertionError(said)


def check_equal(found, wanted, what="found"):
    if found != wanted:
        raise AssertionError(f"{what} {found!r}, expected {wanted!r}")
