"""Bad input ends only its own link or connection: the AMQP process stays, and serves others."""

import contextlib
import pathlib
import re
import struct
import unittest

import proton
from proton import Described, uint, ulong

from kit import tls_client
from kit.amqp import AmqpTest, child_of, encode
from kit.broker import readable, table, wait_until
from kit.raw_client import RawClient

HEADER, SASL_HEADER = b"AMQP\0\1\0\0", b"AMQP\3\1\0\0"
OPEN, BEGIN, ATTACH, TRANSFER, DISPOSITION, TARGET = 0x10, 0x11, 0x12, 0x14, 0x15, 0x29
MEBIBYTE = 1 << 20


def frame(body, channel=0):
    return struct.pack(">IBBH", 8 + len(body), 2, 0, channel) + body


def performative(code, *fields):
    data = proton.Data()
    data.put_object(Described(ulong(code), list(fields)))
    return data.encode()


def begin(channel=0):
    return frame(performative(BEGIN, None, uint(0), uint(1 << 30), uint(1 << 30)), channel)


def transfer(number, payload, more=False):
    return frame(performative(TRANSFER, uint(0), uint(number), b"%d" % number, uint(0), False, more) + payload)


def attaches(count):
    """Proton would take long to encode so many, so the name and the handle of one are replaced."""
    one = frame(performative(ATTACH, "######", uint(0x7F7F7F7F), False, None, None, None, Described(ulong(TARGET), ["t"]),
                             None, None, uint(0)))
    return b"".join(one.replace(b"######", b"%06d" % n).replace(b"\x7f" * 4, struct.pack(">I", n)) for n in range(count))


def deep_list(levels):
    return b"".join(struct.pack(">BII", 0xD0, 9 * below + 5, 1) for below in reversed(range(levels))) + b"\x45"


def answer_to(peer, data):
    """Returns all bytes until the broker closes the socket, which it may do before it has read everything."""
    answer = b""
    with contextlib.suppress(ConnectionError):
        peer.sendall(data)
    with contextlib.suppress(ConnectionError):
        while part := peer.recv(65536):
            answer += part
    return answer


class WithBystander(AmqpTest):
    def start(self, config=""):
        self.start_amqp(config)
        bystander = self.amqp()
        self.echoes, self.caller = bystander.receiver("echo"), bystander.sender("echo")

    def check_served(self):
        self.assertEqual((self.caller.send(b"x"), self.echoes.receive().settle().payload), ("accepted", b"x"))
        self.assertEqual(len(self.broker.events("amqp_process_started")), 1, "\n".join(self.broker.log()))

    @contextlib.contextmanager
    def refusal(self, what, reason):
        with self.subTest(what):
            before = self.broker.metric("godwit_amqp_refusals_total", reason=reason)
            yield
            wait_until(lambda: self.broker.metric("godwit_amqp_refusals_total", reason=reason) > before, reason)
        self.check_served()

    def stranger(self):
        return self.enterContext(tls_client.plain_socket(self.broker.ports_of("amqp")[0]))

    def peak_bytes(self):
        status = pathlib.Path(f"/proc/{child_of(self.broker.log())}/status").read_text(encoding="ascii")
        return int(re.search(r"VmHWM:\s+(\d+) kB", status)[1]) * 1024

    def check_growth(self, before, most):
        if not self.broker.sanitized():
            self.assertLess(self.peak_bytes() - before, most)


class BadInput(WithBystander):
    def test_before_the_login(self):
        self.start()
        for what, data, reason in (
                ("HTTP", b"GET / HTTP/1.1\r\n\r\n", "bad_frame"),
                ("AMQP 0-9-1", b"AMQP\0\0\x09\1", "bad_frame"),
                ("shorter than its head", SASL_HEADER + b"\0\0\0\4\2\1\0\0", "bad_frame"),
                ("4 GiB", SASL_HEADER + b"\xff\xff\xff\xff\2\1\0\0", "bad_frame"),
                ("deep lists", HEADER + frame(b"\0\x53\x10" + deep_list(1_500)), "bad_encoding")):
            with self.refusal(what, reason):
                self.assertIn(answer_to(self.stranger(), data)[:8], (HEADER, SASL_HEADER))

    def test_frames(self):
        self.start()
        for what, data, reason, condition in (
                ("shorter than its head", b"\0\0\0\7\2\0\0\0", "bad_frame", b"framing-error"),
                ("a body behind its end", b"\0\0\0\x08\xff\0\0\0", "bad_frame", b"framing-error"),
                ("larger than agreed", struct.pack(">IBBH", 65_537, 2, 0, 0), "bad_frame", b"framing-error"),
                ("deep lists", frame(b"\0\x53\x12" + deep_list(7_000)), "bad_encoding", b"decode-error"),
                ("deep descriptors", frame(bytes(60_000)), "bad_encoding", b"decode-error"),
                ("four billion nulls", frame(b"\0\x53\x12\xc0\x0b\1\xf0\0\0\0\5\xff\xff\xff\xff\x40"), "bad_encoding", b"decode-error"),
                ("a transfer without a link", transfer(0, encode(b"x")), "protocol_error", b"amqp:"),
                ("a second open", frame(performative(OPEN, "again")), "protocol_error", b"amqp:"),
                ("a channel in use", begin(0), "protocol_error", b"amqp:"),
                ("a high channel", begin(256), "too_many_sessions", b"resource-limit-exceeded")):
            with self.refusal(what, reason):
                self.assertIn(condition, answer_to(self.amqp().socket, data))

    def test_transfers_without_credit(self):
        self.start()
        with self.refusal("200 at once", "no_credit"):
            data = b"".join(transfer(number, encode(b"x")) for number in range(200))
            self.assertIn(b"transfer-limit-exceeded", answer_to(self.amqp().sender("t").client.socket, data))

    def test_a_disposition_of_two_billion_deliveries_takes_no_time(self):
        self.start()
        client = self.amqp()
        client.socket.sendall(frame(performative(DISPOSITION, True, uint(0), uint(2**31 - 2), True)) * 100)
        self.assertEqual(client.sender("t").send(b"x"), "accepted")

    def test_a_message_that_never_ends(self):
        self.start(table("limits", maximum_packet_size="256 KiB"))
        sender, before = self.amqp().sender("t"), self.peak_bytes()
        with self.refusal("30 MB", "too_large"):
            with contextlib.suppress(ConnectionError):
                sender.client.socket.sendall(transfer(0, bytes(60_000), more=True) * 500)
            self.assertEqual(self.ended(sender.wait, lambda: False).name, "amqp:link:message-size-exceeded")
        self.check_growth(before, 12 * MEBIBYTE)

    def test_100000_links(self):
        self.start()
        before = self.peak_bytes()
        with self.refusal("senders", "too_many_links"):
            answer_to(self.amqp().socket, attaches(100_000))
        wait_until(lambda: self.broker.metric("godwit_amqp_links") == 2, "the end of the links")
        self.check_growth(before, 16 * MEBIBYTE)

    def test_a_bad_message_is_rejected_and_its_link_stays(self):
        self.start()
        sender = self.amqp().sender()
        for what, data, reason, condition in (
                ("deep lists", encode(None, address="t") + b"\0\x53\x77" + deep_list(20_000), "bad_encoding", "decode-error"),
                ("cut short", encode(b"payload", address="t")[:-3], "bad_encoding", "decode-error"),
                ("no topic", encode(b"x"), "bad_address", "invalid-field"),
                ("a wildcard", encode(b"x", address="a/#"), "bad_address", "invalid-field"),
                ("a group", encode(b"x", address="$share/g/a"), "bad_address", "invalid-field"),
                ("200 levels", encode(b"x", address="a/" * 200), "bad_address", "invalid-field"),
                ("a wildcard to reply to", encode(b"x", address="t", reply_to="#"), "bad_message", "invalid-field"),
                ("U+0000", encode(b"x", address="t", properties={"a": "\0"}), "bad_message", "invalid-field"),
                ("100 properties", encode(b"x", address="t", properties={str(n): n for n in range(100)}), "bad_message", "invalid-field")):
            with self.refusal(what, reason):
                self.assertEqual(sender.outcome(sender.start_encoded(data)), f"rejected amqp:{condition}")
        self.assertEqual(sender.send(b"x", address="t"), "accepted")

    def test_a_bad_address_ends_only_its_link(self):
        self.start()
        client = self.caller.client
        for attach, address in ((client.sender, "a/+"), (client.receiver, "a/#/b"), (client.receiver, None), (client.receiver, "$share/g")):
            with self.refusal(address, "bad_address"):
                self.assertEqual(self.ended(attach, address).name, "amqp:invalid-field")


class Slow(WithBystander):
    def test_silence_ends_a_connection_and_heartbeats_keep_one(self):
        self.start(table("amqp", idle_timeout_seconds=3))
        for reason, peer, data in (("idle_timeout", self.amqp().socket, b""), ("login_timeout", None, SASL_HEADER)):
            with self.refusal(reason, reason):
                peer = peer or self.stranger()
                peer.sendall(data)
                self.caller.wait(lambda: readable([peer], 0) and not peer.recv(65536))

    def test_a_consumer_that_does_not_read_holds_up_nobody_and_loses_nothing(self):
        self.start()
        receiver, before = self.amqp().receiver("t", durable="slow", credit=1_000_000), self.peak_bytes()
        publisher = self.enterContext(RawClient(self.broker.port))
        publisher.connect()
        for number in range(250):
            self.assertEqual(publisher.publish("t", bytes([number]) * 200_000, qos=1), 0)
        self.check_served()
        self.check_growth(before, 32 * MEBIBYTE)
        self.assertEqual([receiver.receive().settle().payload[0] for _ in range(250)], list(range(250)))

    def test_qos_0_for_consumers_without_credit_or_reads_is_dropped_and_counted(self):
        self.start()
        before = self.peak_bytes()
        for credit in (0, 1_000_000):
            self.amqp().receiver("t", credit=credit)
        publisher = self.enterContext(RawClient(self.broker.port))
        publisher.connect()
        for _ in range(1_000):
            publisher.publish("t", bytes(100_000))
            publisher.ping()
        self.check_served()
        self.check_growth(before, 32 * MEBIBYTE)
        self.assertGreater(self.broker.metric("godwit_messages_dropped_total", reason="write_buffer_full"), 1_000)


if __name__ == "__main__":
    unittest.main()
