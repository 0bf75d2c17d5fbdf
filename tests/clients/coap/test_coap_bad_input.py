"""Malformed datagrams get the answers of RFC 7252, and an unproven address gets no more than it sent."""

import dataclasses
import random
import unittest

from coap_nodes import LARGEST, CoapTest
from kit.broker import table
from kit.coap import CON, DELETE, EMPTY, GET, NON, POST, PUT, RST, Message, block
from kit.seeds import SEED, seeded

CHALLENGE_BYTES = 10  # docs/coap.md names the two requests that are shorter.
REJECTED = {
    "a token of nine bytes": "49 02 7777" + "00" * 9,
    "a token that is cut off": "44 02 7777 00",
    "option numbers that run over": "40 02 7777 e0f000 e0f000",
    "an option that is cut off": "40 02 7777 b5 70",
    "a length that is cut off": "40 02 7777 be 00",
    "the reserved delta": "40 02 7777 f0",
    "the reserved length": "40 02 7777 bf",
    "a payload mark without payload": "40 02 7777 b27073 0174 ff",
    "an empty message with a token": "41 00 7777 00",
    "a reserved class": "40 20 7777",
    "a response that nobody asked for": "40 45 7777",
}
IGNORED = {
    "no bytes": "",
    "half a header": "40 02 77",
    "version 2": "80 02 7777 b27073 0174",
    "a stray ACK": "60 00 7777",
    "a stray RST": "70 00 7777",
    "a request in an ACK": "60 02 7777 b27073 0174",
}


class BadInput(CoapTest):
    def setUp(self):
        self.start_coap()
        self.watcher = self.subscriber("#")

    def test_malformed_datagrams_are_rejected_or_ignored(self):
        device = self.device()
        for name, digits in (REJECTED | IGNORED).items():
            with self.subTest(name):
                device.socket.send(bytes.fromhex(digits))
                self.assertEqual(device.until_pong(), [Message(RST, EMPTY, 0x7777)] * (name in REJECTED))
        self.expect_no_more(self.watcher)

    def test_a_wrong_request_gets_its_code_and_a_text(self):
        device = self.device().prove()
        for code, method, target, options in (
                ("4.00", POST, "/ps/a/+", {}), ("4.00", GET, "/ps/#", {}), ("4.00", GET, "/ps/+", {"observe": 0}),
                ("4.00", POST, "/ps/a\0", {}), ("4.00", POST, "/ps/\udcff", {}),
                ("4.00", GET, "/ps/t?sessionExpiry=soon", {"observe": 0}), ("4.00", POST, "/ps/t", {"block1": 7}),
                ("4.03", POST, "/ps/$SYS/x", {}), ("4.04", POST, "/other/t", {}), ("4.05", "0.06", "/ps/t", {}),
                ("4.05", DELETE, "/.well-known/core", {}), ("4.08", POST, "/ps/t", {"block1": block(3)})):
            with self.subTest(target=ascii(target), **options):
                self.assertTrue(device.request(method, target, **options).expect(code).payload.decode())
        self.expect_no_more(self.watcher)

    def test_an_unknown_option_matters_only_if_it_is_critical(self):
        device = self.device()
        for number, code in ((65001, "4.02"), (65000, "2.04")):
            request = device.message(POST, "/ps/t", code.encode())
            request.options.append((number, b"x"))
            device.response_to(device.send(request)).expect(code)
        self.assertEqual(self.watcher.receive_message().payload, b"2.04")

    def test_blocks_that_never_end_or_have_a_gap_publish_nothing(self):
        device = self.device().prove()
        for size in (LARGEST + 1, 100 * LARGEST):
            self.assertEqual(device.upload(POST, "/ps/t", bytes(size)).expect("4.13").number("size1"), LARGEST)
        for target, number in (("/ps/t", 2), ("/ps/other", 1)):
            device.request(POST, "/ps/t", bytes(1024), block1=block(0, True)).expect("2.31")
            device.request(POST, target, b"x", block1=block(number)).expect("4.08")
        self.expect_no_more(self.watcher)

    def test_a_huge_datagram_is_never_published_in_part(self):
        device = self.device()
        device.send(device.message(POST, "/ps/t", bytes(60000)))
        device.request(POST, "/ps/t", b"x").expect("2.04")
        self.assertIn(len(self.watcher.receive_message().payload), (1, 60000))

    @seeded()
    def test_damaged_requests_leave_the_listener_serving(self):
        chance, device, other = random.Random(SEED), self.device().prove(), self.device()
        for _ in range(50):
            for method in (GET, POST, PUT, DELETE) * 2:
                data = bytearray(device.message(method, "/ps/a/b?client=c", b"x", token=b"t", observe=0, block1=0).encode())
                data[chance.randrange(len(data))] = chance.randrange(256)
                device.socket.send(data)
            other.request(POST, "/ps/t", b"x").expect("2.04")


class UnprovenAddresses(CoapTest):
    def test_no_answer_is_larger_than_its_request_or_the_challenge(self):
        self.start_coap(table("coap", ack_timeout_milliseconds=10))
        self.publish("t", bytes(3000), retain=True)
        devices = []
        for method, target, options in (
                (GET, "/ps/t", {}), (GET, "/ps/t", {"observe": 0}), (GET, "/ps/t", {"block2": block(1)}),
                (GET, "/ps/t", {"echo": b"guessed!"}), (GET, "/.well-known/core?rt=core.ps.data", {}), (GET, "", {}),
                (GET, "/.well-known/core", {}), (POST, "/ps/#", {}), (POST, "/ps/u", {}), (PUT, "/ps/u", {})):
            for kind in (CON, NON):
                with self.subTest(target=target, kind=kind, **options):
                    devices.append(device := self.device())
                    request = device.send(dataclasses.replace(device.message(method, target, kind=kind, **options), token=b""))
                    self.assertLessEqual(len(device.receive().encode()), max(len(request.encode()), CHALLENGE_BYTES))
        proven = self.device()
        proven.observe("/ps/u")
        self.publish("t", b"news")
        self.publish("u", b"news")
        proven.notification()
        self.assertEqual([one for device in devices for one in device.until_pong()], [])

    def test_an_echo_proves_only_the_address_that_got_it(self):
        self.start_coap()
        device = self.device()
        echo = device.request(GET, "/ps/t", observe=0, echo=None).expect("4.01").option("echo")
        self.device(source="127.0.0.2").request(GET, "/ps/t", observe=0, echo=echo).expect("4.01")
        for wrong in (b"", echo[:1], echo[:-1] + bytes([echo[-1] ^ 1])):
            device.request(GET, "/ps/t", observe=0, echo=wrong).expect("4.01")
        device.request(GET, "/ps/t", observe=0, echo=echo).expect("2.05")

    def test_a_listener_can_do_without_the_proof(self):
        self.start_coap(table("listener.coap", bind="127.0.0.1:0", verify_addresses=False))
        self.publish("t", bytes(1000), retain=True)
        self.assertEqual(self.device().request(GET, "/ps/t", observe=0, echo=None).payload, bytes(1000))


if __name__ == "__main__":
    unittest.main()
