"""A device fetches the messages of its session one at a time, and acknowledges each by its ETag."""

import re
import signal
import unittest

from coap_nodes import LARGEST, CoapClusterTest, CoapTest, halted, numbered
from kit.broker import wait_until
from kit.coap import DELETE, EMPTY, GET, POST
from kit.programs import Program
from kit.seeds import noise

QUEUE = "/queue/t?client=lamp"
SESSION = "$coap//lamp:t"


def after(message):
    return f"{QUEUE}&ack={message.option('etag').hex()}" if message else QUEUE


def fetch(device, acknowledged=None):
    """Returns the next message, or None."""
    response = device.insist(GET, after(acknowledged)).expect("2.05")
    return response if response.option("etag") or response.payload else None


def drain(device, message=None):
    payloads = []
    while message := fetch(device, message):
        payloads.append(message.payload)
    return payloads


class Fetch(CoapTest):
    def start_queue(self, **settings):
        self.start_coap(**settings)
        device = self.device()
        self.assertIsNone(fetch(device))
        return device

    def test_a_message_stays_until_a_request_names_it(self):
        device = self.start_queue()
        self.publish("t", b"same", b"same", b"", properties={"content_type": "application/json"})
        first = fetch(device)
        self.assertEqual((first.payload, first.number("format"), device.until_pong()), (b"same", 50, []))
        self.assertEqual(fetch(device).option("etag"), first.option("etag"))
        second = fetch(device, first)
        self.assertNotEqual(second.option("etag"), first.option("etag"))
        self.assertEqual(fetch(self.device(), first).option("etag"), second.option("etag"))  # The answer was lost.
        self.assertEqual(drain(device, second), [b""])
        self.assertEqual(self.broker.metric("godwit_coap_fetched_total"), 3)

    def test_what_an_observation_has_left_comes_in_order_and_the_rest_is_observed(self):
        self.start_coap()
        sleeper = self.device()
        sleeper.observe("/ps/t?client=lamp")
        self.publish("t", *numbered(30))
        self.assertEqual(sleeper.receive().payload, b"0")
        device, message = self.device(), None
        for payload in numbered(20):
            message = fetch(device, message)
            self.assertEqual(message.payload, payload)
        device.observe("/ps/t?client=lamp")
        self.assertEqual([device.notification().payload for _ in range(11)], numbered(30)[19:])

    def test_an_answered_acknowledgement_and_an_etag_outlive_a_kill(self):
        device = self.start_queue()
        self.publish("t", *numbered(4))
        second = fetch(device, fetch(device))
        self.broker.signal(signal.SIGKILL)
        self.broker.join()
        self.broker.restart()
        self.assertEqual(drain(self.device(), second), [b"2", b"3"])

    def test_an_etag_of_an_ended_session_settles_nothing(self):
        device = self.start_queue()
        self.publish("t", b"same", b"dropped")
        old = fetch(device)
        device.request(DELETE, QUEUE).expect("2.02")
        self.wait_for_fate(SESSION, "no_session")
        self.assertIsNone(fetch(device))
        self.publish("t", b"same")
        self.assertEqual(drain(device, old), [b"same"])

    def test_large_messages_come_in_blocks_and_a_larger_one_is_counted(self):
        device = self.start_queue()
        payloads = [noise(LARGEST), bytes(LARGEST + 1), b"x" * 1025]
        self.publish("t", *payloads)
        first = fetch(device)
        self.assertEqual(device.download(QUEUE, first), payloads[0])
        last = fetch(device, first)
        self.assertEqual(device.download(after(first), last), payloads[2])
        self.assertIsNone(fetch(device, last))
        self.assertEqual(self.broker.metric("godwit_messages_dropped_total", reason="too_large"), 1)

    def test_a_held_message_expires(self):
        device = self.start_queue()
        self.publish("t", b"brief", properties={"message_expiry_interval": 1})
        self.publish("t", b"lasting")
        wait_until(lambda: fetch(device).payload == b"lasting", "the expiry")

    def test_new_rules_and_a_ban_withhold_a_held_message(self):
        device = self.start_queue(rules="allow everyone any t\n")
        self.publish("t", b"secret")
        self.assertEqual(fetch(device).payload, b"secret")
        self.broker.write("rules", "allow everyone any other\n")
        self.assertTrue(self.broker.reload())
        wait_until(lambda: device.request(GET, QUEUE).code == "4.03", "the new rules")
        device.request(GET, "/queue/other?client=lamp").expect("2.05")
        self.publish("other", b"secret")
        self.admin.call("PUT", "/bans/{kind}/{name}", kind="client", name="$coap//lamp")
        wait_until(lambda: device.request(GET, "/queue/other?client=lamp").code == "4.03", "the ban")

    def test_refusals(self):
        device = self.start_queue()
        for code, method, target, words in (
                ("4.00", GET, "/queue/t", b"client=NAME"), ("4.00", DELETE, "/queue/t", b"client=NAME"),
                ("4.00", GET, QUEUE + "&ack=12", b"16 hex"), ("4.00", GET, QUEUE + "&ack=" + "g" * 16, b"16 hex"),
                ("4.00", GET, QUEUE + "&sessionExpiry=0", b"above 0"), ("4.00", GET, QUEUE + "&keep=true", b"ack=ETAG"),
                ("4.00", GET, "/queue/#?client=lamp", b"topic"), ("4.00", GET, "/ps/t?ack=", b"keep=true"),
                ("4.05", POST, QUEUE, b"method")):
            with self.subTest(target=target):
                self.assertIn(words, device.request(method, target).expect(code).payload)
        stranger = self.device()
        for method in (GET, DELETE):
            self.assertTrue(stranger.response_to(stranger.send(stranger.message(method, QUEUE))).expect("4.01").option("echo"))

    def test_four_requests_may_be_open(self):
        device = self.start_queue()
        with halted(self.broker):
            requests = [device.send(device.message(GET, QUEUE)) for _ in range(5)]
        answers = (one.code for one in iter(device.receive, None) if one.code != EMPTY)
        self.assertCountEqual([next(answers) for _ in requests], ["2.05"] * 4 + ["5.03"])

    def test_libcoap_takes_a_new_port_for_each_message(self):
        self.start_queue()
        payloads = [b"first", b"x" * 3000, b"last"]
        self.publish("t", *payloads)
        url, ack, out = f"coap://127.0.0.1:{self.broker.ports_of('coap')[0]}{QUEUE}&ack=", "", self.broker.folder / "out"
        for payload in payloads:
            _, lines = Program(["coap-client-notls", "-v", "7", "-o", str(out), url + ack]).end()
            self.assertEqual(out.read_bytes(), payload)
            ack = re.search(r"ETag:0x(\w{16})", "\n".join(lines))[1]


class Cluster(CoapClusterTest):
    def test_each_node_takes_the_etag_of_another(self):
        nodes = self.start_cluster()
        devices = [self.device(node) for node in nodes]
        self.assertIsNone(fetch(devices[0]))
        publisher = self.admitted(nodes[1], "")
        for payload in numbered(12):
            self.assertEqual(publisher.publish("t", payload, qos=1), 0)
        message = None
        for number, payload in enumerate(numbered(12)):
            message = wait_until(lambda: fetch(devices[number % 3], message), "a message")
            self.assertEqual(message.payload, payload)
        self.assertIsNone(fetch(devices[0], message))

    def test_no_node_calls_a_queue_empty_while_a_large_message_waits(self):
        nodes = self.start_cluster()
        devices = [self.device(node) for node in nodes]
        self.assertIsNone(fetch(devices[0]))
        publisher, payloads = self.admitted(nodes[1], ""), [noise(LARGEST, number) for number in range(24)]
        for payload in payloads:
            self.assertEqual(publisher.publish("t", payload, qos=1), 0)
        wait_until(lambda: fetch(devices[0]), "the first message")
        message = None
        for number, payload in enumerate(payloads):
            message = fetch(devices[number // 2 % 3], message)
            self.assertEqual(message and message.payload, payload[:1024])


if __name__ == "__main__":
    unittest.main()
