"""The MQTT bridge with a remote broker that refuses, closes, floods or speaks only 3.1.1."""

import selectors
import socket

from connectors.harness import ConnectorTest, connector
from connectors.targets.mqtt import Steered
from connectors.traffic import Publisher
from kit import mqtt_packets as mqtt

CLOSE = b""
WRONG_VERSION = mqtt.packet(mqtt.CONNACK, 0, b"\0\1")
SMALL_QUEUE = '[[queue]]\nclient_id = "slow"\nmessages_max = 10\nwhen_full = "refuse"\n'


def disconnect(code):
    return mqtt.packet(mqtt.DISCONNECT, 0, bytes([code]))


def messages(text):
    return [(f"out/{word}", word.encode()) for word in text.split()]


def incoming(number, qos=1, payload=b""):
    return mqtt.packet(mqtt.PUBLISH, qos << 1, mqtt.text("in") + number.to_bytes(2, "big") * bool(qos) + b"\0" + payload)


class BadRemoteTest(ConnectorTest):
    def start(self, far, **options):
        self.far = self.enterContext(far)
        self.godwit = self.start_godwit(SMALL_QUEUE + connector("far", "mqtt", url=far.url, out=["out/#"], **options))

    def send(self, text):
        self.godwit.wait(lambda: self.godwit.events("connector_ready"), "a connection")
        self.letters = self.collect(self.godwit, "$dead/#")
        self.godwit.publish(messages(text))

    def expect(self, delivered, dead=""):
        """The last copies of the messages are in order."""
        self.godwit.wait_for_figure("far", "delivered_total", len(delivered.split()))
        self.assertEqual(list(dict.fromkeys(reversed(self.far.taken)))[::-1], delivered.encode().split())
        self.assertEqual([one.payload for one in self.letters.wait_for(len(dead.split()))], dead.encode().split())
        self.assertEqual(self.godwit.figure("far", "rejected_total"), len(dead.split()))


class Refusals(BadRemoteTest):
    def test_a_code_either_rejects_the_message_or_lets_it_wait(self):
        codes = {b"topic": 0x90, b"format": 0x99, b"nobody": 0x10, b"quota": 0x97}
        self.start(Steered(lambda message: codes.pop(message.payload, 0)))
        self.send("a topic format nobody quota b c")
        self.expect("a nobody quota b c", dead="topic format")
        self.godwit.wait_for_error("far", "to out/quota waits")

    def test_messages_that_end_each_connection_become_dead_letters(self):
        self.start(Steered(lambda message: CLOSE if b"bad" in message.payload else 0), protocol="3.1.1")
        self.send("a b bad1 bad2 c d")
        self.expect("a b c d", dead="bad1 bad2")
        self.godwit.wait_for_error("far", "to out/bad1")

    def test_a_clear_reason_needs_no_later_message(self):
        self.start(Steered(lambda message: disconnect(0x90) if message.payload == b"bad" else 0))
        self.send("a bad")
        self.expect("a", dead="bad")

    def test_no_message_is_blamed_while_all_fail(self):
        for last in (CLOSE, disconnect(0x89)):
            with self.subTest(last):
                self.start(Steered(lambda message: last if len(self.far.seen) <= 4 else 0))
                self.send("a b c d")
                self.expect("a b c d")

    def test_a_lone_suspect_is_tried_again(self):
        self.start(Steered(lambda message: disconnect(0x80) if len(self.far.seen) <= 3 else 0), timeout_seconds=2)
        self.send("a")
        self.expect("a")
        self.godwit.wait_for_error("far", "to out/a waits")

    def test_one_missing_puback_is_noticed(self):
        codes = {b"c": None}
        self.start(Steered(lambda message: codes.pop(message.payload, 0)), timeout_seconds=2)
        self.send("a b c d")
        self.godwit.wait_for_error("far", "no PUBACK")
        self.godwit.wait(lambda: b"c" in self.far.taken, "the message to come again")

    def test_keeps_to_the_receive_maximum_and_to_eight_filters(self):
        filters = [f"in/{number}" for number in range(100)]
        self.start(Steered(lambda message: 0 if message.payload == b"a" else None, receive_maximum=3),
                   in_=filters, timeout_seconds=2)
        self.send("a a a a a a b c d e f")
        self.godwit.wait_for_error("far", "no PUBACK")
        self.assertEqual({one.payload for one in self.far.seen}, {b"a", b"b", b"c", b"d"})
        self.assertEqual(sum(self.far.filters, [])[:100], filters)
        self.assertLessEqual(max(map(len, self.far.filters)), 8)

    def test_broken_properties_cost_no_payload(self):
        self.start(Steered(), in_=["in"])
        self.godwit.wait_until_up("far")
        here = self.client(self.godwit.port, "in")
        for broken in (b"\x7f", b"\xff" * 5, b"\x26\xff", b"\x26\0\1k\xff\xff", b"\2\0", b"\1\1\1\1", b"\3\0\1\0"):
            self.far.connections[0].sendall(mqtt.packet(mqtt.PUBLISH, 0, mqtt.text("in") + bytes([len(broken)]) + broken + b"p"))
            self.assertEqual(here.receive_message().payload, b"p")
        self.far.connections[0].sendall(mqtt.packet(mqtt.PUBLISH, 0, mqtt.text("in") + b"\x7f"))
        self.godwit.wait_for_error("far", "breaks the protocol")

    def test_each_obstacle_is_named(self):
        cases = {"offers only QoS 0": Steered(maximum_qos=0),
                 "grants only QoS 0": Steered(granted=0),
                 "refuses the filter a/#": Steered(granted=0x87),
                 "no SUBACK": Steered(granted=None),
                 "does not offer wildcards": Steered(wildcard_subscription_available=0),
                 "for only 60 s": Steered(session_expiry_interval=60),
                 "`in` and `out` overlap": Steered(refusal={mqtt.V5: WRONG_VERSION}.get),
                 "is not CONNACK": Steered(refusal=lambda version: b"HTTP/1.1 401 No\r\n\r\n" + bytes(10_000_000))}
        godwit = self.start_godwit("".join(
            connector(f"c{far.port}", "mqtt", url=self.enterContext(far).url, out=["a/#"], in_=["a/#"], timeout_seconds=2)
            for far in cases.values()))
        for text, far in cases.items():
            godwit.wait_for_error(f"c{far.port}", text)


class Versions(BadRemoteTest):
    def test_falls_back_to_3_1_1(self):
        for refusal in (WRONG_VERSION, mqtt.packet(mqtt.CONNACK, 0, b"\0\x84\0"), CLOSE):
            with self.subTest(refusal):
                self.start(Steered(refusal={mqtt.V5: refusal}.get))
                self.send("a b")
                self.expect("a b")
                self.godwit.wait_for_error("far", "speaks only MQTT 3.1.1")

    def test_one_closed_connection_is_no_reason_to_fall_back(self):
        refusals = {mqtt.V5: CLOSE}
        self.start(Steered(refusal=lambda version: refusals.pop(version, None)))
        self.godwit.wait_until_up("far")
        self.assertEqual(self.far.versions[-1], mqtt.V5)


class WhileThisBrokerRefuses(BadRemoteTest):
    def setUp(self):
        self.start(Steered(), in_=["in"], in_flight_max=5)
        self.godwit.wait_until_up("far")
        self.client(self.godwit.port, "in", client_id="slow", properties={"session_expiry_interval": 600}).disconnect()
        publisher = Publisher(self.godwit.ports)
        self.godwit.wait(lambda: publisher.send([("in", b"")] * 5, may_be_refused=True) or publisher.refused, "a full queue")
        self.line = self.far.connections[-1]

    def make_room(self):
        self.client(self.godwit.port, client_id="slow")

    def test_nothing_is_acknowledged_and_the_way_out_stays_open(self):
        self.line.sendall(b"".join(map(incoming, range(1, 51))))
        self.godwit.wait_for_error("far", "refuses an incoming message")
        self.send("a b")
        self.expect("a b")
        self.assertEqual(self.far.replies, [])
        self.make_room()
        self.godwit.wait(lambda: [one.packet_id for one in self.far.replies] == list(range(1, 51)), "each PUBACK")

    def test_qos_2_gets_no_early_pubrec(self):
        self.line.sendall(incoming(1, qos=2))
        self.godwit.wait_for_error("far", "refuses an incoming message")
        self.assertEqual(self.far.replies, [])
        self.make_room()
        self.assertEqual(self.godwit.wait(lambda: self.far.replies, "a reply")[0].kind, mqtt.PUBREC)

    def test_a_flood_is_not_read(self):
        packet, sent = incoming(0, qos=0, payload=bytes(100_000)), 0
        with selectors.DefaultSelector() as selector:
            selector.register(self.line, selectors.EVENT_WRITE)
            while selector.select(1):
                sent += self.line.send(packet[sent % len(packet):], socket.MSG_DONTWAIT)
                self.assertLess(sent, 100_000_000)
        self.make_room()
        self.godwit.wait_for_figure("far", "received_total", sent // len(packet))
