"""The interface of a way in, and the ways that speak MQTT."""

import contextlib
import dataclasses
import socket
import ssl

from kit import mqtt_packets as mqtt
from kit import tls_client
from kit.amqp import Ended
from kit.broker import DEADLINE_SECONDS, readable, table, wait_until
from kit.certificates import Certificate
from kit.raw_client import Closed, RawClient
from kit.reserved_ports import HOST

from guards.sites import KINDS, LISTENERS, SECRET


class Refused(Exception):
    """The broker has said no."""


REFUSALS = (Refused, Closed, Ended, ConnectionError, ssl.SSLError)  # A timeout is none.


@dataclasses.dataclass
class Login:
    user: str | None
    password: str | None
    client_id: str
    address: str = HOST
    listener: str = LISTENERS[0]
    certificate: Certificate | None = None

    def but(self, **changes):
        return dataclasses.replace(self, **changes)


@dataclasses.dataclass
class Message:
    topic: str
    payload: bytes
    qos: int = 1
    retain: bool = False
    pairs: tuple = ()


class Way(contextlib.ExitStack):
    """One client, which logs in when it first has to. Each function may raise one of REFUSALS."""

    KIND = "tcp"
    HAS_EDGE = False
    ROWS = ""  # A further driver of a column may run only the rows that match this.
    TELLS = True  # A publisher learns that its message is refused.
    READS = False  # A further driver differs in how it reads, and not in how it publishes.
    TABLES = ""  # Its nodes need these.
    NEEDS_HISTORY = False

    def __init__(self, cell, login):
        super().__init__()
        self.cell, self.site, self.login = cell, cell.site, login
        self.port = (self.site.ports[KINDS[self.KIND]][0] if login.certificate
                     else self.site.ports[self.KIND][LISTENERS.index(login.listener)])

    def prepare(self, message):
        """Logs in, and returns a function that publishes the message and waits for the answer."""
        raise NotImplementedError

    def subscribe(self, *topics, durable=False):
        """Reads topics that differ in their last level, one unacknowledged message at a time."""
        raise NotImplementedError

    def take(self):
        """Acknowledges the last message, and returns the payload of the next."""
        raise NotImplementedError

    def leave(self):
        """Ends the connection. The client keeps what its protocol lets it keep of its login."""
        self.close()

    def log_in_as(self, login):
        """Goes on with another login, on the same socket if the protocol can."""
        self.leave()
        self.login = login

    def catch_up(self):
        """Returns when the witness has what this client has published."""
        self.site.witness.say("open/mark")

    def wrap(self, plain):
        if self.login.address != HOST:
            plain.close()
            plain = socket.create_connection((HOST, self.port), DEADLINE_SECONDS, (self.login.address, 0))
        if self.login.certificate:
            return tls_client.wrap(tls_client.context(self.site.authority, self.login.certificate))(plain)
        return plain


def accept(*reasons):
    if max(reasons) >= 0x80:
        raise Refused(hex(max(reasons)))


class Mqtt(Way):
    VERSION, LEVEL = mqtt.V5, mqtt.V5
    client = _last = None

    def connect(self, durable=False, will=None):
        login, client = self.login, self.enter_context(RawClient(self.port, version=self.VERSION, wrap=self.wrap))
        packet = mqtt.Connect(login.client_id, self.VERSION, not durable, 0, will, login.user, login.password and login.password.encode(),
                              {"receive_maximum": 1, "session_expiry_interval": 3600 * durable}).encode()
        client.send(packet.replace(b"MQTT%c" % self.VERSION, b"MQTT%c" % self.LEVEL, 1))
        if reason := client.expect(mqtt.CONNACK).reason:
            raise Refused(f"CONNACK {reason:#x}")
        self.client, self._last, self._early = client, None, []

    def _next(self, *kinds):
        while (packet := self.client.receive()).kind not in kinds:
            if packet.kind == mqtt.DISCONNECT:
                raise Refused(f"DISCONNECT {packet.reason:#x}")
            self._early.append(packet)
        return packet

    def prepare(self, message):
        def publish():
            self.client.send_publish(message.topic, message.payload, message.qos, message.retain, {"user_property": list(message.pairs)})
            if not message.qos:
                self.client.send(mqtt.packet(mqtt.PINGREQ, 0, b""))
            accept(self._next(mqtt.PUBACK, mqtt.PUBREC, mqtt.PINGRESP).reason)

        if not self.client:
            self.connect()
        return publish

    def subscribe(self, *topics, durable=False):
        self.connect(durable)
        self.client.send_subscribe(*topics, qos=1)
        accept(*self._next(mqtt.SUBACK).reasons)

    def take(self):
        if self._last:
            self.client.acknowledge(mqtt.PUBACK, self._last)
        message = self._early.pop(0) if self._early else self._next(mqtt.PUBLISH)
        self._last = message.packet_id
        return message.payload

    def leave(self):
        if self.client:
            with contextlib.suppress(OSError):
                self.client.disconnect()
        self.client = None


class Delaying:
    """Goes before a driver. Each message waits in the shard of its topic, if only for a moment."""

    TABLES = table("delayed", messages_max=1000)
    ROWS = "^(?!levels_of|invalid_topic|full_queue|number_of_retained|bytes_of_retained|changing_a_retained)(?!.*_acl)"

    def prepare(self, message):
        return super().prepare(dataclasses.replace(message, topic="$delayed/0/" + message.topic))


class Delayed(Delaying, Mqtt):
    pass


class Past(Mqtt):
    """It reads a history. The other rows of readers are about sessions that persist, and retained messages."""

    READS = NEEDS_HISTORY = True
    TABLES = table("[connector]", name="all", kind="history", out=["open/#"])
    ROWS = "^(rule_for_a_filter|new_rule_for_a_connected_reader|ban_of_a_reader_whose_id_is_its_user)$"

    def subscribe(self, *topics, durable=False):
        self._topics, self._start = topics, "now"
        accept(*self._resume())

    def _resume(self):
        self.connect()
        self.client.send_subscribe(*(f"$history/all/{self._start}/{topic}" for topic in self._topics))
        return self._next(mqtt.SUBACK).reasons

    def take(self):
        """A reader that loses a right is disconnected. It then asks for all its topics again."""
        try:
            message = self._early.pop(0) if self._early else self._next(mqtt.PUBLISH)
        except Refused:
            accept(min(self._resume()))
            return self.take()
        self._start = message.properties["user_property"][-1][1]
        return message.payload


class Edge(Mqtt):
    HAS_EDGE = True


class Bridge(Mqtt):
    """Another broker connects as Mosquitto does: with 3.1.1, and the top bit of the level."""

    VERSION, LEVEL = mqtt.V311, mqtt.V311 | 0x80
    TELLS = False


class Will(Mqtt):
    """Each message is the will of a connection of its own."""

    TELLS = False
    DURABLE = False
    WITH_WILL = 0x04

    def prepare(self, message):
        self.connect(self.DURABLE, mqtt.Will(message.topic, message.payload, message.qos, message.retain,
                                             {"user_property": list(message.pairs)}))
        return lambda: self.client.disconnect(self.WITH_WILL)

    def catch_up(self):
        """A will follows the end of its connection, so the mark is a will too."""
        self.cell.passes(self.cell.client(Login("witness", SECRET, self.cell.login().client_id)), "open/mark")


class StoredWill(Will):
    """The session is persistent, so its shard holds the will."""

    DURABLE = True


class DelayedWill(Will):
    """The client is gone, and its will waits until an operator ends the session."""

    ROWS = "^user_|^ban_of_a_user|rule|_acl|reserved"  # The other guards act on a connection.

    def prepare(self, message):
        def end_session():
            if self.login.client_id in self.site.ids("sessions", search=self.login.client_id):
                self.site.api("DELETE", "sessions", self.login.client_id)

        self.connect(True, mqtt.Will(message.topic, message.payload, message.qos, message.retain, {"will_delay_interval": 3600}))
        self.client.disconnect(self.WITH_WILL)
        self.cell.wait(lambda: self.login.client_id not in self.site.ids("clients", search=self.login.client_id), "the client's absence")
        return end_session


class Connector(Way):
    """Plays the remote broker of a [[connector]]. A message that Godwit refuses stays unacknowledged."""

    TELLS = False
    _remote = None

    def _read(self):
        first, size = self._remote.recv(2, socket.MSG_WAITALL)  # All its packets are short.
        return first >> 4, self._remote.recv(size, socket.MSG_WAITALL) if size else b""

    def _accept(self):
        server = self.enter_context(socket.create_server((HOST, 0)))
        server.settimeout(DEADLINE_SECONDS)
        filters = ["#", "$SYS/guards/#", "$dead/#"]
        self.cell.reload(connector=table("[connector]", name=self.login.client_id, kind="mqtt", protocol="5.0", keep_alive_seconds=0,
                                         url=f"mqtt://{HOST}:{server.getsockname()[1]}", **{"in": filters}))
        self.callback(self.cell.reload, connector="")
        self._remote, self._number = self.enter_context(server.accept()[0]), 0
        self._remote.settimeout(DEADLINE_SECONDS)
        self._read()
        self._remote.sendall(mqtt.packet(mqtt.CONNACK, 0, b"\0\0" + mqtt.properties({"subscription_identifier_available": 0})))
        for _ in filters:
            self._remote.sendall(mqtt.packet(mqtt.SUBACK, 0, self._read()[1][:2] + b"\0\1"))

    def _refusals(self):
        return sum(map(self.site.godwit.metric, ("godwit_publish_refused_total", "godwit_publishes_queue_full_total")))

    def prepare(self, message):
        def publish():
            self._number, before = self._number + 1, self._refusals()
            head = mqtt.text(message.topic) + self._number.to_bytes(2, "big") + mqtt.properties({"user_property": list(message.pairs)})
            self._remote.sendall(mqtt.packet(mqtt.PUBLISH, 2 | message.retain, head + message.payload))
            wait_until(lambda: readable([self._remote], 0.1) or self._refusals() > before, "a PUBACK or a refusal")
            if not readable([self._remote], 0) or self._read()[0] != mqtt.PUBACK:
                raise Refused("no PUBACK")

        if not self._remote:
            self._accept()
        return publish
