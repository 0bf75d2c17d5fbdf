"""Rules, bans, limits and the operator's tools apply to AMQP clients as to any other."""

import json
import unittest

from clients.amqp.guarded import ANN, BOB, GuardedTest
from kit import tls_client
from kit.amqp import AmqpClient
from kit.broker import table, wait_until
from kit.raw_client import RawClient

UNAUTHORIZED = "amqp:unauthorized-access"
SESSION = "$amqp/ann/test/q"


class Access(GuardedTest):
    def test_logins(self):
        self.start_guarded()
        for login in ("ANONYMOUS", "EXTERNAL", ("ann", "wrong"), ("nobody", "x")):
            self.assertEqual(self.ended(self.amqp, login=login).name, UNAUTHORIZED)
        wrap = tls_client.wrap(tls_client.context(self.authority, self.authority.issue_client("carl")))
        sender = self.enterContext(AmqpClient(self.broker.ports_of("amqps")[0], "EXTERNAL", wrap=wrap)).sender()
        self.assertEqual([sender.send(b"x", address=f"users/{user}/t") for user in ("carl", "ann")],
                         ["accepted", f"rejected {UNAUTHORIZED}"])

    def test_rules_apply_and_change_at_a_reload(self):
        self.start_guarded()
        bob, sender = self.amqp(login=BOB), self.amqp(login=ANN).sender()
        self.assertEqual(self.ended(bob.receiver, "users/ann/t").name, UNAUTHORIZED)
        receiver = bob.receiver("#")
        self.assertEqual([sender.send(b"x", address=topic) for topic in ("users/ann/t", "users/bob/t", "fleet/7")],
                         ["accepted", f"rejected {UNAUTHORIZED}", "accepted"])
        self.assertEqual(receiver.receive().topic, "fleet/7")
        self.wait_for_metric("godwit_amqp_refusals_total", 2, reason="not_authorized")
        self.broker.write("rules", "allow user bob any #\n")
        self.assertTrue(self.broker.reload())
        wait_until(lambda: sender.send(b"x", address="fleet/7") == f"rejected {UNAUTHORIZED}", "the new rules")

    def test_a_durable_link_belongs_to_its_user(self):
        self.start_guarded()
        self.amqp(login=ANN).receiver("fleet/#", durable="q").detach()
        self.mqtt().publish("fleet/7", b"kept", qos=1)
        self.amqp(login=BOB).receiver("fleet/#", durable="q").detach(closed=True)
        with RawClient(self.broker.port) as client:
            self.assertEqual(client.connect(SESSION, user_name="ann", password=ANN[1].encode()).reason, 0x85)
        self.assertEqual(self.amqp(login=ANN).receiver("fleet/#", durable="q").receive().payload, b"kept")

    def test_a_rejected_message_stays_if_the_rules_forbid_its_move(self):
        self.start_guarded(table("amqp", rejected_topic="users/bob/rejected"))
        receiver = self.amqp(login=ANN).receiver("fleet/#", durable="q")
        self.mqtt().publish("fleet/7", b"kept", qos=1)
        receiver.receive().settle("rejected")
        self.assertEqual(self.ended(receiver.receive).name, UNAUTHORIZED)
        self.assertEqual(self.amqp(login=ANN).receiver("fleet/#", durable="q").receive().payload, b"kept")

    def test_a_kick_ends_a_link_and_a_ban_a_connection(self):
        self.start_guarded()
        ann, bob = self.amqp(login=ANN), self.amqp(login=BOB)
        receiver = ann.receiver("fleet/#", durable="q")
        self.admin.call("POST", "/clients/{client_id}/disconnect", client_id=SESSION)
        self.assertEqual(self.ended(receiver.receive).name, "amqp:link:detach-forced")
        for client, login, kind, name in ((ann, ANN, "user", "ann"), (bob, BOB, "address", "127.0.0.1")):
            self.assertEqual(client.sender("fleet/7").send(b"x"), "accepted")
            self.admin.call("PUT", "/bans/{kind}/{name}", kind=kind, name=name)
            self.assertEqual(self.ended(client.wait, lambda: False).name, "amqp:connection:forced")
            self.assertEqual(self.ended(self.amqp, login=login).name, UNAUTHORIZED)

    def test_limits(self):
        self.start_guarded(table("amqp", connections_max=1, links_max=2) + table("limits", receive_maximum=5, maximum_packet_size="64 KiB")
                           + '[[queue]]\nclient_id = "$amqp/ann/*"\nmessages_max = 2\n')
        client = self.amqp(login=ANN)
        self.ended(self.amqp, login=ANN)
        sender, receiver = client.sender("fleet/7"), client.receiver("fleet/#", durable="q")
        self.assertEqual(sender.link.credit, 5)
        self.assertEqual(self.ended(client.sender).name, "amqp:resource-limit-exceeded")
        receiver.detach()
        wait_until(lambda: not self.admin.client(SESSION)["session"]["connected"], "the end of the link")
        self.assertEqual({sender.send(body) for body in "abc"}, {"accepted"})
        self.wait_for_metric("godwit_messages_dropped_total", 1, reason="queue_full")
        delivery = sender.start(bytes(70_000))
        self.assertEqual(self.ended(sender.wait, lambda: False).name, "amqp:link:message-size-exceeded")
        self.assertEqual(sender.outcome(delivery), "rejected amqp:link:message-size-exceeded")

    def test_events_explanations_traces_and_metrics_show_a_link(self):
        self.start_guarded(table("mqtt", client_events=True))
        reader = self.mqtt(f"$SYS/clients/{SESSION.replace('/', '%2f')}/+")
        trace = self.admin.call("POST", "/traces", client_id=SESSION)["id"]
        client = self.amqp(login=ANN)
        receiver = client.receiver("fleet/#", durable="q")
        self.assertEqual(self.admin.get("/explain", client_id=SESSION, topic="fleet/7")["outcome"], "delivered")
        client.sender("fleet/7").send(b"x")
        for outcome in ("released", "released", "rejected"):
            receiver.receive().settle(outcome)
        for name, count in {"received": 1, "sent": 3, "released": 2, "rejected": 1}.items():
            self.wait_for_metric(f"godwit_amqp_messages_{name}_total", count)
        self.wait_for_metric("godwit_amqp_links", 2)
        client.close()
        events = [json.loads(reader.receive_message().payload) for _ in range(3)]
        self.assertEqual([(one["event"], one["user"]) for one in events],
                         [(kind, "ann") for kind in ("connected", "subscribed", "disconnected")])
        self.wait_for_metric("godwit_amqp_links", 0)
        wait_until(lambda: self.admin.get("/explain", client_id=SESSION, topic="fleet/7")["reason"] == "absent", "the absence")
        self.admin.call("DELETE", "/traces/{id}", id=trace)
        self.assertEqual([one["text"].split()[0] for one in self.admin.items("/traces/{id}", id=trace)][:7],
                         ["CONNECT", "CONNACK", "SUBSCRIBE", "SUBACK", "PUBLISH", "PUBACK", "DISCONNECT"])


if __name__ == "__main__":
    unittest.main()
