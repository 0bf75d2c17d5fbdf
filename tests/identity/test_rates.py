"""Rates, quotas and bans for flapping hold over every protocol. tests/unit/front/rates_test.cc has the exact times."""

import json
import unittest

from identity.harness import BAD_CREDENTIALS, IdentityTest, authenticator, example, listener
from identity.tokens import AUDIENCE, ISSUER, Signer
from kit import amqp, coap
from kit import mqtt_packets as mqtt
from kit.broker import table
from kit.http_door import DoorClient

BANNED, QUOTA_EXCEEDED, CONNECTS_EXCEEDED = 0x8A, 0x97, 0x9F
UNAVAILABLE_IN_3 = 3
THREADS = 'io_threads = 3\nconnection_placement = "spread"\n'
LARGE = b"x" * 1000  # At one byte a second, such a message uses up the rate for the whole test.


def rate(**options):
    return table("[rate]", **options)


class RateTest(IdentityTest):
    def start_open(self, config, **settings):
        self.godwit = self.start_godwit(config, anonymous=True, **settings)
        self.reader = self.login(self.godwit)
        self.reader.subscribe("t")
        return self.godwit

    def received(self, count):
        return [self.reader.receive_message().payload for _ in range(count)]

    def wait_for_slowed(self, count):
        self.godwit.wait(lambda: self.godwit.metric("godwit_rate_slowed_clients") == count, f"{count} slowed clients")

    def refusals(self, limit):
        return self.godwit.metric("godwit_rate_refusals_total", limit=limit)


class Publishes(RateTest):
    def test_nothing_is_lost_however_a_slowed_client_leaves(self):
        godwit = self.start_open(rate(messages_per_second=100, messages_burst=1))
        payloads = [b"%d" % number for number in range(30)]
        for qos, resets in ((0, False), (0, True), (1, False), (1, True)):
            with self.subTest(qos=qos, resets=resets):
                client = self.login(godwit, will=mqtt.Will("t", b"will"))
                packets = []
                client.send = packets.append
                for payload in payloads:
                    client.send_publish("t", payload, qos)
                client.socket.sendall(b"".join(packets[:15]))
                self.assertEqual(self.received(1), payloads[:1])
                client.socket.sendall(b"".join(packets[15:]))  # These stay in the broker's socket.
                client.cut() if resets else client.socket.close()
                self.assertEqual(self.received(30), payloads[1:] + [b"will"])
        self.assertGreater(godwit.metric("godwit_rate_delays_total"), 0)

    def test_a_shared_rate_holds_on_all_threads_until_a_reload_removes_it(self):
        godwit = self.start_open(THREADS)
        clients = [self.login(godwit, client_id=f"c{number}") for number in range(4)]
        godwit.reload(THREADS + rate(address="127.0.0.0/8", per="address", bytes_per_second=1))
        self.assertNotIn("its rate", godwit.ctl("clients", "show", "c1"))  # Each thread has then seen the reload.
        clients[0].publish("t", LARGE, qos=1)
        for client in clients:
            client.send_publish("t", b"late", qos=1)
        self.wait_for_slowed(4)
        self.assertIn("its rate", godwit.ctl("clients", "show", "c1"))
        godwit.wait_for_event("rate_exceeded", client="c1", limit="publishes", table="1")
        godwit.reload(THREADS)
        self.assertEqual([client.expect(mqtt.PUBACK).reason for client in clients], [0] * 4)

    def test_http_and_coap_are_told_when_to_try_again(self):
        godwit = self.start_open(listener("http") + listener("coap", name="field")
                                 + rate(listener="http", bytes_per_second=1) + rate(listener="field", bytes_per_second=1))
        door = self.enterContext(DoorClient(godwit.ports_of("http_door")[0]))
        door.topic("POST", "t", LARGE).expect(200)
        for fields in ({}, {"Idempotency-Key": "another-client"}):
            self.assertIn(int(door.topic("POST", "t", b"no", fields).expect(429).fields["Retry-After"]), range(500, 1100))
        device = self.enterContext(coap.Device(godwit.ports_of("coap")[0]))
        device.prove()
        device.request(coap.POST, "/ps/t", LARGE).expect("2.04")
        self.assertIn(device.request(coap.POST, "/ps/t", b"no").expect("4.29").number("max_age"), range(500, 1100))
        self.assertEqual(self.received(2), [LARGE] * 2)
        self.reader.expect_silence()
        self.assertEqual(self.refusals("publishes"), 3)

    def test_amqp_is_slowed_and_loses_nothing(self):
        godwit = self.start_open(listener("amqp") + rate(listener="amqp", bytes_per_second=1))
        client = self.enterContext(amqp.AmqpClient(godwit.ports_of("amqp")[0]))
        sender = client.sender("t")
        self.assertEqual(sender.send(LARGE), "accepted")
        payloads = [b"%d" % number + LARGE for number in range(100)]
        deliveries = [sender.start(payload) for payload in payloads]
        client.flush()
        self.wait_for_slowed(1)
        godwit.reload(listener("amqp") + rate(messages_per_second=500, messages_burst=1))
        self.assertEqual({sender.outcome(one) for one in deliveries}, {"accepted"})
        self.assertEqual(self.received(101), [LARGE] + payloads)

    def test_a_queue_is_chosen_by_listener(self):
        godwit = self.start_open(listener("tcp") + listener("tcp", name="small") + table("[queue]", listener="small", messages_max=1))
        for port, kept in zip(godwit.ports_of("tcp"), (b"1", b"2")):
            session = {"client_id": f"c{port}", "port": port, "version": mqtt.V311, "clean": False}
            client = self.login(godwit, **session)
            client.subscribe("q", qos=1)
            client.disconnect()
            for payload in (b"1", b"2"):
                self.reader.publish("q", payload, qos=1)
            self.assertEqual(self.login(godwit, **session).receive_message().payload, kept)


class Roles(RateTest):
    def start_with_tokens(self, config):
        self.signer = Signer()
        key = str(self.signer.write_pem(self.make_folder() / "key.pem"))
        return self.start_open(config + authenticator("fleet", "jwt", issuer=ISSUER, audience=AUDIENCE, key_file=key, roles_claim="roles"))

    def test_the_example_of_the_page(self):
        godwit = self.start_with_tokens(THREADS + example("rates.md"))
        for user, last in (("backend", 0), ("thing1", QUOTA_EXCEEDED)):
            client = self.login(godwit, user, self.signer.token(user, roles=["sensor"]))
            self.assertEqual(client.subscribe("a", "b", "a", "c"), [0, 0, 0, last])
        for user, version, reason in (("partner-a", mqtt.V5, QUOTA_EXCEEDED), ("partner-b", mqtt.V311, UNAVAILABLE_IN_3)):
            self.assertEqual([self.attempt(godwit, user, self.signer.token(user), version=version).connack.reason for _ in range(3)],
                             [0, 0, reason])
        self.assertEqual((self.refusals("subscriptions"), self.refusals("connections")), (1, 2))

    def test_a_renewed_token_brings_the_rate_of_its_role(self):
        godwit = self.start_with_tokens(rate(role="slow", bytes_per_second=1))

        def proof(*roles):
            return {"authentication_method": "JWT", "authentication_data": self.signer.token(roles=roles).encode()}

        client = self.login(godwit, properties=proof("fast"))
        for role in ("slow", "fast", "slow"):
            self.assertEqual(client.publish("t", LARGE, qos=1), 0)
            client.send(mqtt.packet(mqtt.AUTH, 0, b"\x19" + mqtt.properties(proof(role))))
            self.assertEqual(client.expect(mqtt.AUTH).reason, 0)
        client.send_publish("t", b"late")
        self.wait_for_slowed(1)


class Connects(RateTest):
    def test_connects_are_counted_by_the_address_in_the_proxy_header(self):
        godwit = self.start_open(listener("tcp") + listener("tcp", name="proxied", proxy_protocol=True) + listener("http")
                                 + rate(connects_per_second=1))
        port = godwit.ports_of("tcp")[1]

        def reason_for(address):
            def announce(plain):
                plain.sendall(f"PROXY TCP4 {address} 127.0.0.1 1 1\r\n".encode())
                return plain

            return self.attempt(godwit, port=port, wrap=announce).connack.reason

        godwit.wait(lambda: reason_for("192.0.2.1") == CONNECTS_EXCEEDED, "a refusal")
        self.assertEqual(reason_for("192.0.2.2"), 0)
        self.assertIn("connects_per_second", godwit.wait_for_event("connect_refused", peer="192.0.2.1:1")["detail"])
        door = self.enterContext(DoorClient(godwit.ports_of("http_door")[0]))
        godwit.wait(lambda: door.topic("GET", "t").status == 429, "a refusal by HTTP")
        self.assertEqual(self.refusals("connects"), 2)

    def test_a_ban_for_flapping_holds_at_one_node_and_any_node_lifts_it(self):
        godwit = self.start_open(listener("http") + table("flapping", connects_max=2, window_seconds=3600), nodes=3, users={"ann": "right"})

        def reasons(client_id, password, count, port=None):
            return [self.attempt(godwit, "ann", password, client_id=client_id, port=port).connack.reason for _ in range(count)]

        def banned():
            listed = json.loads(godwit.ctl("flapping", "list", "--json", node=godwit.nodes[2]))
            return [(one["client_id"], one["user"], len(one["nodes"])) for one in listed["items"]]

        self.assertEqual(reasons("a", "wrong", 3), [BAD_CREDENTIALS] * 3)
        for client_id, node in (("a", 0), ("a", 1), ("b", 1)):
            self.assertEqual(reasons(client_id, "right", 3, godwit.ports[node]), [0, 0, BANNED])
        godwit.wait_for_event("client_flaps", client="a")
        self.assertEqual(banned(), [("a", "ann", 2), ("b", "ann", 1)])
        godwit.ctl("flapping", "remove", "a", node=godwit.nodes[2])
        self.assertEqual(reasons("a", "right", 1), [0])
        self.assertRaisesRegex(AssertionError, "ended with 4", godwit.ctl, "flapping", "remove", "a")
        door = self.enterContext(DoorClient(godwit.ports_of("http_door")[0]))
        for _ in range(4):
            door.topic("POST", "t", b"x", {"Idempotency-Key": "same-client"}).expect(200)
        self.assertEqual(banned(), [("b", "ann", 1)])

    def test_tables_that_could_not_work_are_refused(self):
        for options, words in (({"listener": "nowhere"}, "names no listener"), ({"address": "10.0.0.1/8"}, "behind its prefix"),
                               ({"address": "localhost"}, "IP address"), ({"messages_burst": 5}, "needs messages_per_second"),
                               ({"user": "ann", "connects_per_second": 1}, "before the login"), ({"connections_max": 1}, "set per")):
            done = self.make_godwit(rate(**options), anonymous=True).check()
            self.assertNotEqual(done.returncode, 0)
            self.assertIn(words, done.stderr)
        hidden = self.make_godwit(rate(messages_per_second=1) + rate(user="ann"), anonymous=True).check()
        self.assertIn("an earlier table matches every client", hidden.stderr)


if __name__ == "__main__":
    unittest.main()
