"""Four AMQP libraries go through the same scenarios, with an MQTT client on the other side.

The first line of a scenario's text is its row in docs/clients.md. `CANNOT` names the scenarios
that a library cannot express with any broker.
"""

import json
import os
import pathlib
import queue
import sys
import unittest

from clients.amqp.guarded import ANN, GuardedTest
from clients.matrix.adapter import ProcessChannel
from clients.matrix.build import OUT
from kit.broker import DEADLINE_SECONDS, TOP, table, wait_until
from kit.threads import ONE_THREAD

ADAPTERS = pathlib.Path(__file__).resolve().parent / "adapters"
SESSION = "$amqp/ann/app/app"
AMQP_FIELDS = {"content_type": "text/csv", "correlation_id": "c-1", "reply_to": "fleet/replies", "properties": {"unit": "\u00b0C"}}
MQTT_FIELDS = {"content_type": "text/csv", "correlation_data": b"c-1", "response_topic": "fleet/replies",
               "user_property": [("unit", "\u00b0C")]}


class Adapter(ProcessChannel):
    def __init__(self, command):
        self._lines = queue.Queue()
        super().__init__(command, self._lines.put, env=os.environ | {"NODE_PATH": str(OUT / "node" / "node_modules")})

    def next(self):
        try:
            return json.loads(self._lines.get(timeout=DEADLINE_SECONDS))
        except (queue.Empty, TypeError):
            raise AssertionError(f"the adapter says no more: {self.said()}") from None

    def column(self, name, count):
        return [self.next()[name] for _ in range(count)]


class Scenarios:
    CANNOT = {}

    def __init_subclass__(cls):
        super().__init_subclass__()
        for name in cls.CANNOT:
            setattr(cls, getattr(cls, name).__name__, None)

    def setUp(self):
        one_thread = f"{ONE_THREAD}\n" if self.id().endswith("test_refusals") else ""
        self.start_guarded(one_thread + table("amqp", rejected_topic="fleet/rejected") + table("limits", retained_messages_max=1))

    def start(self, **plan):
        usual = {"port": self.broker.ports_of("amqps")[0], "ca": self.authority.certificate, "name": "app",
                 "user": ANN[0], "password": ANN[1]}
        adapter = Adapter([*self.COMMAND, json.dumps(usual | plan)])
        self.addCleanup(adapter.kill)
        return adapter

    def send(self, *messages, **plan):
        """Returns the outcomes."""
        sender = self.start(send=[{"body": "x"} | one for one in messages], **plan)
        return [sender.next() for _ in messages]

    def receiver(self, *outcomes, address="fleet/7", **plan):
        receiver = self.start(address=address, outcomes=outcomes or ["accepted"], **plan)
        self.assertEqual(receiver.next(), "attached", receiver.said())
        return receiver

    def publish(self, bodies, topic="fleet/7", **settings):
        publisher = self.mqtt()
        for body in bodies:
            self.assertLess(publisher.publish(topic, body.encode(), qos=1, **settings), 0x80)

    def wait_until_absent(self):
        wait_until(lambda: not self.admin.client(SESSION)["session"]["connected"], "the end of the link")

    def wait_for_in_flight(self, count):
        wait_until(lambda: self.admin.get("/sessions/{client_id}/queue", client_id=SESSION)["queue"]["in_flight"] == count,
                   f"{count} messages without a PUBACK")

    def test_plain(self):
        """SASL PLAIN, with a right and a wrong password"""
        self.assertEqual(self.send({}, address="users/ann/t"), ["accepted"])
        self.assertEqual(self.send({}, address="users/ann/t", password="wrong"), ["failed"])
        self.wait_for_metric("godwit_amqp_refusals_total", 1, reason="login_failed")

    def test_external(self):
        """SASL EXTERNAL"""
        carl = self.authority.issue_client("carl")
        self.assertEqual(self.send({}, address="users/carl/t", certificate=carl.certificate, key=carl.key), ["accepted"])

    def test_sender(self):
        """Send to a topic with dots, also behind `topic://`"""
        reader = self.mqtt("fleet/#")
        for prefix in ("", "topic://"):
            self.assertEqual(self.send({"body": "on"}, address=prefix + "fleet/v1.2/a.b"), ["accepted"])
            message = reader.receive_message()
            self.assertEqual((message.topic, message.payload, message.qos), ("fleet/v1.2/a.b", b"on", 1))

    def test_null_target(self):
        """Send without a target, with `to`"""
        reader = self.mqtt("fleet/#")
        self.assertEqual(self.send({"to": "fleet/1"}, {"to": "topic://fleet/2"}), ["accepted"] * 2)
        self.assertEqual([reader.receive_message().topic for _ in range(2)], ["fleet/1", "fleet/2"])

    def test_settled(self):
        """Send settled, at QoS 0"""
        reader = self.mqtt("fleet/#")
        self.start(address="fleet/7", send=[{"body": "x"}], settled=True)
        self.assertEqual(reader.receive_message().qos, 0)

    def test_refusals(self):
        """Get `rejected` from a rule and `released` from a quota"""
        self.assertEqual(self.send({}, address="users/bob/t"), ["rejected"])
        self.publish("x", "fleet/1", retain=True)
        self.assertEqual(self.send({"retain": True}, address="fleet/2"), ["released"])

    def test_sender_credit(self):
        """Send more than the first credit, in order"""
        reader, numbers = self.mqtt("fleet/#"), list(range(600))
        self.assertEqual(set(self.send(*({"body": str(one)} for one in numbers), address="fleet/7")), {"accepted"})
        self.assertEqual([int(reader.receive_message().payload) for _ in numbers], numbers)

    def test_receiver(self):
        """Receive from a filter, with dots in the topic"""
        receiver = self.receiver(address="fleet/+/status/#")
        self.publish("x", "fleet/a.status")
        self.publish("x" * 1200, "fleet/a.b/status/v1.2")
        self.assertEqual(set(receiver.column("to", 1200)), {"fleet/a.b/status/v1.2"})

    def test_receiver_credit(self):
        """Receive no more than the credit"""
        receiver = self.receiver(credit=2, durable=True)
        self.publish("abcd")
        self.assertEqual(receiver.column("body", 2), ["a", "b"])
        self.wait_for_in_flight(2)
        self.wait_for_metric("godwit_amqp_messages_sent_total", 2)
        receiver.kill()
        self.wait_until_absent()
        self.assertEqual(self.receiver(durable=True).column("body", 2), ["c", "d"])

    def test_durable(self):
        """A source that is durable, or never expires, outlives its program"""
        for kind in ("durable", "never"):
            self.receiver(name=kind, **{kind: True}).kill()
            self.publish([kind])
            self.assertEqual(self.receiver(name=kind, **{kind: True}).next()["body"], kind)

    def bodies_after(self, end):
        receiver = self.receiver(durable=True, end=end)
        self.publish(["before"])
        self.assertEqual((receiver.next()["body"], receiver.next()), ("before", "ended"))
        self.publish(["between"])
        receiver = self.receiver(durable=True)
        self.publish(["after", "last"])
        return receiver.column("body", 2)

    def test_detach(self):
        """A detach keeps the subscription"""
        self.assertEqual(self.bodies_after("detach"), ["between", "after"])

    def test_close(self):
        """A closing detach ends it"""
        self.assertEqual(self.bodies_after("close"), ["after", "last"])

    def check_shares(self, receiver):
        member = self.mqtt("$share/app/fleet/#")
        self.publish("abcd")
        self.assertCountEqual(receiver.column("body", 2) + [member.receive_message().payload.decode() for _ in range(2)], "abcd")
        member.expect_silence()

    def test_share(self):
        """Join a group by `$share/`"""
        self.check_shares(self.receiver(address="$share/app/fleet/#"))

    def test_shared_capability(self):
        """Join a group by the capability `shared`"""
        self.check_shares(self.receiver(address="fleet/#", shared=True))

    def test_accepted(self):
        """`accepted` counts in any order; what is unsettled comes again"""
        receiver = self.receiver("accepted", "held", "accepted", "released", "held", durable=True)
        for body in "abcd":
            self.publish(body)
            self.assertEqual(receiver.next()["body"], body)
        self.assertEqual(receiver.next()["body"], "d")  # So the broker has seen all outcomes.
        self.wait_for_in_flight(2)
        receiver.kill()
        self.wait_until_absent()
        self.assertEqual(self.receiver(durable=True).column("body", 2), ["b", "d"])

    def test_released(self):
        """`released` and `modified` bring the message again"""
        receiver = self.receiver("released", "modified", "accepted")
        self.publish("a")
        self.assertEqual(receiver.column("delivery_count", 3), [0, 1, 2])
        self.publish("b")
        self.assertEqual(receiver.next()["body"], "b")

    def test_released_in_a_group(self):
        """In a group, another member gets what was released"""
        receiver = self.receiver("released", address="$share/g/fleet/#")
        self.publish("a")
        self.assertEqual(receiver.column("body", 2), ["a", "a"])  # The only member does not lose it.
        self.assertEqual(self.mqtt("$share/g/fleet/#").receive_message().payload, b"a")

    def test_rejected(self):
        """`rejected` moves the message to `amqp.rejected_topic`"""
        reader = self.mqtt("fleet/rejected")
        self.receiver("rejected", durable=True)
        self.publish("a")
        message = reader.receive_message()
        self.assertEqual((message.payload, message.properties["user_property"]), (b"a", [("godwit-rejected-from", "fleet/7")]))
        self.wait_for_in_flight(0)

    def test_properties(self):
        """Properties and `ttl`, both ways"""
        reader = self.mqtt("fleet/#")
        self.assertEqual(self.send(AMQP_FIELDS | {"ttl": 600_000}, address="fleet/7"), ["accepted"])
        found = reader.receive_message().properties
        self.assertEqual({name: found.get(name) for name in MQTT_FIELDS}, MQTT_FIELDS)
        self.assertAlmostEqual(found["message_expiry_interval"], 600, delta=DEADLINE_SECONDS)
        receiver = self.receiver()
        self.publish("x", properties=MQTT_FIELDS | {"message_expiry_interval": 600})
        found = receiver.next()
        self.assertEqual({name: found.get(name) for name in AMQP_FIELDS}, AMQP_FIELDS)
        self.assertAlmostEqual(found["ttl"] / 1000, 600, delta=DEADLINE_SECONDS)

    def test_retain(self):
        """`x-opt-retain`, both ways"""
        self.assertEqual(self.send({"retain": True}, address="fleet/7"), ["accepted"])
        self.assertTrue(self.mqtt("fleet/#").receive_message().retain)
        receiver = self.receiver()
        self.publish("y")
        self.assertEqual(receiver.column("retain", 2), [True, False])

    def test_large(self):
        """A message of several frames, both ways"""
        receiver, body = self.receiver(), " ".join(map(str, range(20_000)))
        self.assertEqual(self.send({"body": body}, address="fleet/7"), ["accepted"])
        self.assertTrue(receiver.next()["body"] == body)


class ProtonPython(Scenarios, GuardedTest):
    TITLE = "Proton Python 0.37"
    COMMAND = (sys.executable, ADAPTERS / "with_proton.py")


class ProtonCpp(Scenarios, GuardedTest):
    TITLE = "Proton C++ 0.37"
    COMMAND = (OUT / "proton_cpp",)


class Uamqp(Scenarios, GuardedTest):
    TITLE = "uAMQP 1.5"
    COMMAND = (sys.executable, ADAPTERS / "with_uamqp.py")
    CANNOT = {"test_external": "lacks it", "test_null_target": "needs an address",
              "test_receiver_credit": "renews credit by itself", "test_detach": "always closes",
              "test_shared_capability": "sets none on a source"}


class Rhea(Scenarios, GuardedTest):
    TITLE = "rhea 3.0"
    COMMAND = ("node", ADAPTERS / "with_rhea.js")


def page_table():
    libraries = Scenarios.__subclasses__()
    rows = [["Scenario", *(one.TITLE for one in libraries)]]
    rows += [[test.__doc__, *(f"– {one.CANNOT[name]}" if name in one.CANNOT else "✓" for one in libraries)]
             for name, test in vars(Scenarios).items() if name.startswith("test_")]
    head, *lines = (f"| {' | '.join(row)} |\n" for row in rows)
    return head + "|---" * len(rows[0]) + "|\n" + "".join(lines)


class Page(unittest.TestCase):
    def test_each_tick_of_the_page_is_a_test(self):
        page = (TOP / "docs" / "clients.md").read_text(encoding="utf-8")
        self.assertTrue(f"\n{page_table()}\n" in page, f"docs/clients.md needs this table:\n{page_table()}")


if __name__ == "__main__":
    unittest.main()
