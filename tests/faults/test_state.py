"""Tests that all session state that a client can see is the same after a kill."""

import os
import unittest

from bench.harness import programs, settings
from bench.harness.broker import Broker, PortSource
from kit import mqtt_packets as mqtt
from kit.raw_client import RawClient

GODWIT = programs.find_godwit(os.environ.get("GODWIT_BIN"))
KEPT = {"clean": False, "properties": {"session_expiry_interval": 600}}
EXPIRY_SECONDS = 1000
PROPERTIES = {"content_type": "text/plain", "response_topic": "answers", "correlation_data": b"\0\1",
              "payload_format_indicator": 1, "user_property": ("a", "b")}


@unittest.skipIf(GODWIT is None, "there is no godwit: build the release, or set GODWIT_BIN")
class State(unittest.TestCase):
    def setUp(self):
        spec = settings.load(programs.BENCH / "bench.toml").brokers["godwit"].configured("durable")
        self.broker = self.enterContext(
            Broker(spec, {"@GODWIT@": str(GODWIT)}, PortSource(), settle_seconds=0))

    def client(self, name, **more):
        client = RawClient(self.broker.ports["tcp"])
        self.addCleanup(client.socket.close)
        return client, client.connect(name, **KEPT | more)

    def die(self):
        self.broker.kill()
        self.broker.start()

    def test_messages_keep_order_qos_and_properties(self):
        reader, _ = self.client("reader")
        reader.subscribe("news/+", qos=2, properties={"subscription_identifier": 7})
        reader.disconnect()
        writer, _ = self.client("writer")
        for number in range(20):
            writer.publish("news/a", b"%d" % number, qos=1 + number % 2,
                           properties=PROPERTIES | {"message_expiry_interval": EXPIRY_SECONDS})
        self.die()
        reader, answer = self.client("reader")
        self.assertTrue(answer.session_present)
        got = [reader.receive_message() for _ in range(20)]
        self.assertEqual([(int(each.payload), each.qos) for each in got],
                         [(number, 1 + number % 2) for number in range(20)])
        for each in got:
            left = each.properties.pop("message_expiry_interval")
            self.assertTrue(EXPIRY_SECONDS - 60 < left <= EXPIRY_SECONDS, left)
            self.assertEqual(each.properties, {
                **PROPERTIES, "user_property": [("a", "b")], "subscription_identifier": 7})

    def test_subscriptions_keep_their_options(self):
        reader, _ = self.client("reader")
        # The option bits are No Local, Retain As Published and QoS 1.
        reader.subscribe("own/#", qos=0b0000_1101)
        reader.disconnect()
        self.die()
        reader, answer = self.client("reader")
        self.assertTrue(answer.session_present)
        reader.publish("own/a", b"not for me", qos=1)
        writer, _ = self.client("writer")
        writer.publish("own/a", b"kept", qos=2, retain=True)
        message = reader.receive_message()
        self.assertEqual((message.payload, message.qos, message.retain), (b"kept", 1, True))
        reader.expect_silence()

    def test_retained_messages_are_there_or_cleared(self):
        writer, _ = self.client("writer")
        writer.publish("state/a", b"old", qos=1, retain=True)
        writer.publish("state/a", b"new", qos=1, retain=True)
        writer.publish("state/b", b"gone", qos=1, retain=True)
        writer.publish("state/b", b"", qos=1, retain=True)
        self.die()
        reader, _ = self.client("reader")
        reader.subscribe("state/#", qos=1)
        message = reader.receive_message()
        self.assertEqual((message.topic, message.payload, message.retain), ("state/a", b"new", True))
        reader.expect_silence()

    def test_wills_of_those_who_were_there_are_published_once(self):
        reader, _ = self.client("reader")
        reader.subscribe("wills/#", qos=2)
        reader.disconnect()
        for name in ("alive", "polite"):
            client, _ = self.client(name, will=mqtt.Will(f"wills/{name}", b"dead", qos=2))
            if name == "polite":
                client.disconnect()
        for _ in range(2):
            self.die()
        reader, _ = self.client("reader")
        self.assertEqual(reader.receive_message().topic, "wills/alive")
        reader.expect_silence()


if __name__ == "__main__":
    unittest.main()
