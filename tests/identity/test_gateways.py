"""Tokens and the chain of authenticators over HTTP, CoAP and AMQP."""

import json
import subprocess
import unittest

from connectors.targets.webhook import Webhook
from identity.harness import IdentityTest, authenticator, listener
from identity.tokens import AUDIENCE, ISSUER, JwksServer, Signer, jwks
from kit import coap, tls_client
from kit.amqp import AmqpClient, Ended
from kit.broker import DEADLINE_SECONDS, run
from kit.http_door import DoorClient, login, payloads_of

SETTINGS = "io_threads = 3\n[limits]\nclient_id_bytes_max = 256\n"
LISTENERS = "".join(listener(kind, name=name) for kind in ("http", "coap", "amqp") for name in ("devices", "office"))
RULES = "allow authenticated any u/%u/#\nallow authenticated any d/%c/#\nallow authenticated any open/#\n"
LARGE = {"filler": "x" * 6000}
SECRET = "the secret of ann"
UNAUTHORIZED = "amqp:unauthorized-access"
SASL_OK, SASL_AUTH, SASL_TEMP = 0, 1, 4


class GatewayTest(IdentityTest):
    def start(self, **options):
        self.signer = Signer()
        self.token = self.signer.token
        usual = {"issuer": ISSUER, "audience": AUDIENCE, "key_file": "keys", "listeners": ["devices"],
                 "client_id": "user", "expiry_spread_seconds": 0}
        self.godwit = self.start_godwit(SETTINGS + LISTENERS + authenticator("fleet", "jwt", **usual | options),
                                        rules=RULES, users={"ann": SECRET}, files={"keys": jwks(self.signer).decode()})

    def door(self, token, at=0):
        fields = token if isinstance(token, dict) else {"Authorization": f"Bearer {token}"}
        return self.enterContext(DoorClient(self.godwit.ports_of("http_door")[at], fields))

    def status(self, token, topic="open/t", at=0):
        return self.door(token, at).topic("POST", topic, b"x").status

    def device(self, at=0):
        return self.enterContext(coap.Device(self.godwit.ports_of("coap")[at]))

    def coap_login(self, token, query="", at=0):
        return self.device(at).upload(coap.POST, "/login" + query, token.encode())

    def handle(self, token, query=""):
        return "?login=" + self.coap_login(token, query).expect("2.04").payload.decode()

    def code(self, handle, topic="open/t", at=0):
        return self.device(at).request(coap.POST, f"/ps/{topic}{handle}", b"x").code

    def amqp(self, token, claimed="token"):
        return self.enterContext(AmqpClient(self.godwit.ports_of("amqp")[0], (claimed, token)))

    def sasl_outcome(self, token, at=0):
        """Sends PLAIN without a user name, which Proton cannot."""

        def sized(data, more=0):
            return (len(data) + more).to_bytes(4, "big") + data

        init = b"\0\x53\x41\xd0" + sized(b"\0\0\0\2\xa3\5PLAIN\xb0" + sized(b"\0\0" + token.encode()))
        with tls_client.plain_socket(self.godwit.ports_of("amqp")[at]) as plain, plain.makefile("rb") as answers:
            plain.sendall(b"AMQP\3\1\0\0" + sized(b"\2\1\0\0" + init, 4))
            answers.read(8)
            frames = [answers.read(int.from_bytes(answers.read(4), "big") - 4) for _ in ("mechanisms", "outcome")]
        return frames[1].partition(b"\x50")[2][0]

    def answers(self, token, at=0):
        return self.status(token, at=at), self.coap_login(token, at=at).code, self.sasl_outcome(token, at)


class Tokens(GatewayTest):
    def test_a_large_token_has_the_rights_of_its_user_who_stands_in_for_the_client_id(self):
        self.start()
        token = self.token(**LARGE)
        handle, sender = self.handle(token, "?user=thing2") + "&client=thing2", self.amqp(token, "thing2").sender()
        allowed, denied = (200, "2.04", "accepted"), (403, "4.03", f"rejected {UNAUTHORIZED}")
        for topic, expected in (("u/thing1", allowed), ("u/thing2", denied), ("d/thing1", allowed), ("d/thing2", denied)):
            self.assertEqual((self.status(token, topic), self.code(handle, topic), sender.send(b"x", address=topic)), expected)
        self.assertEqual(self.code("?client=thing2"), "4.01")

    def test_a_token_and_its_kept_login_hold_only_at_the_listeners_of_the_authenticator(self):
        self.start()
        token, refused = self.token(), (401, "4.01", SASL_AUTH)
        self.assertEqual(self.answers(token), (200, "2.04", SASL_OK))
        self.assertEqual(self.answers(token, at=1), refused)
        self.assertEqual([self.code(self.handle(token), at=at) for at in (0, 1)], ["2.04", "4.01"])
        for wrong in (Signer(kid=self.signer.kid).token(), self.token("ann"), self.token(seconds=-600), ".."):
            self.assertEqual(self.answers(wrong), refused)
            self.assert_not_logged(self.godwit, wrong)
        self.assertRegex(self.godwit.wait_for_event("login_refused")["peer"], r"^127\.0\.0\.1:\d+$")
        self.assertEqual([self.status(login("ann", SECRET, scheme), "u/ann") for scheme in ("Basic", "Bearer")], [200, 200])

    def test_sessions_belong_to_the_proven_user_and_outlive_a_token(self):
        self.start()
        for user in ("thing2", "thing1"):  # Each claims the name thing1.
            self.assertTrue(self.door(login("thing1", self.token(user))).fetch("q", "open/t", wait=0)["created"])
            self.amqp(self.token(user), "thing1").receiver("open/t", durable="q").detach()
            self.device().observe("/ps/open/t" + self.handle(self.token(user), "?user=thing1"))
        sessions = {one["client_id"]: one["user"] for one in json.loads(self.godwit.ctl("sessions", "list", "--json"))["items"]}
        for user in ("thing1", "thing2"):
            for name in (f"$http/{user}/q", f"$amqp/{user}/test/q", f"$coap/{user}:open/t"):
                self.assertEqual(sessions[name], user)
        for _ in range(2):
            self.door(self.token()).topic("POST", "open/t", b"once", {"Idempotency-Key": "k"}).expect(200)
        self.door(login("thing1", self.token("thing2"))).request("DELETE", "/v1/queues/q").expect(204)
        for renewed in (self.token(), *(login(claimed, self.token()) for claimed in "abcdef")):
            self.assertEqual(payloads_of(self.door(renewed).fetch("q", "open/t", wait=10)), [b"once"])
        self.assertEqual(self.amqp(self.token()).receiver("open/t", durable="q").receive().payload, b"once")
        device = self.device()
        device.observe("/ps/open/t" + self.handle(self.token()))
        self.assertEqual(device.notification().payload, b"once")
        self.door(self.token("é" * 60)).request("POST", "/v1/queues/q", filter="open/t").expect(400)

    def test_everything_ends_with_the_token(self):
        self.start()
        self.amqp(self.token())  # The process for AMQP has started before the short token is made.
        token = self.token(seconds=15)
        handle, device, amqp = self.handle(token), self.device(), self.amqp(token)
        stream = self.door(token).listen("u/thing1")
        waiting = self.door(token).ask("POST", "/v1/queues/q", filter="u/thing1", wait=300)
        device.observe("/ps/u/thing1" + handle)
        self.assertEqual((self.status(token), self.code(handle)), (200, "2.04"))
        self.assertEqual(stream.event()["data"]["error"], "unauthenticated")
        self.assertEqual((waiting.answer().status, device.notification().code), (401, "4.01"))
        self.assertRaisesRegex(Ended, f"{UNAUTHORIZED}: the login has expired", amqp.wait, lambda: False)
        self.assertEqual((self.status(token), self.code(handle)), (401, "4.01"))

    def test_no_request_uses_an_expired_login_even_if_connections_stay(self):
        self.start(disconnect_at_expiry=False)
        token = self.token(seconds=12)
        handle, door, stream = self.handle(token), self.door(token), self.door(token).listen("u/thing1")
        self.assertEqual((self.status(token), self.code(handle)), (200, "2.04"))
        self.godwit.wait(lambda: door.topic("POST", "open/t", b"x").status == 401, "the end of the token")
        self.assertEqual(self.code(handle), "4.01")
        self.door(self.token()).publish("u/thing1", b"still")
        self.assertEqual(stream.event()["data"]["payload"], "still")

    def test_a_provider_that_is_down_makes_clients_try_again(self):
        provider = self.enterContext(JwksServer())
        provider.status = 500
        self.start(key_file=None, jwks_url=provider.url)
        self.assertEqual(self.answers(self.token()), (503, "5.03", SASL_TEMP))


class CoapLogins(GatewayTest):
    def test_libcoap_logs_in_as_the_manual_says(self):
        self.start()

        def post(target, *flags):
            url = f"coap://127.0.0.1:{self.godwit.ports_of('coap')[0]}{target}"
            return subprocess.check_output(["coap-client-notls", "-m", "post", *flags, url], text=True, timeout=DEADLINE_SECONDS)

        stream = self.door(self.token()).listen("u/thing1")
        for token in (self.token(), self.token(**LARGE)):
            handle = post("/login", "-b", "512", "-e", token).strip()
            self.assertRegex(handle, "^[0-9a-f]{32}$")
            post(f"/ps/u/thing1?login={handle}", "-e", "on")
            self.assertEqual(stream.event()["data"]["payload"], "on")

    def test_a_repeated_login_gets_the_same_handle_until_the_password_changes(self):
        self.start()
        token, device = self.token(), self.device()
        self.assertEqual(self.handle(token, "?user=a"), self.handle(token, "?user=b"))

        def send_block(number, echo):
            part = SECRET.encode()[16 * number:][:16]
            return device.send(device.message(coap.POST, "/login?user=ann", part, echo=echo,
                                              block1=coap.block(number, number == 0, 16)))

        echo = device.response_to(send_block(0, None)).expect("4.01").option("echo")
        device.response_to(send_block(0, echo)).expect("2.31")
        handle = device.acknowledge(device.response_to(last := send_block(1, echo))).expect("2.04").payload
        self.assertEqual(device.acknowledge(device.response_to(device.send(last))).payload, handle)
        device.response_to(send_block(1, echo)).expect("4.08")
        query = "?login=" + handle.decode()
        self.assertEqual(self.code(query), "2.04")
        run("passwd", str(self.godwit.folder / "passwords"), "ann", "--stdin", input_text="another").check_returncode()
        self.godwit.reload()
        self.godwit.wait(lambda: self.code(query) == "4.01", "the end of the old password")

    def test_passwords_bad_requests_and_bounds(self):
        self.start()
        device = self.device()
        unproven = device.response_to(device.send(device.message(coap.POST, "/login?user=ann", SECRET.encode())))
        self.assertTrue(unproven.expect("4.01").option("echo"))
        self.assertEqual(self.code(self.handle(SECRET, "?user=ann"), "u/ann"), "2.04")
        for password, query, code in (("wrong", "?user=ann", "4.01"), ("\0", "", "4.01"), ("x", "?user=\0", "4.00"),
                                      ("x", "?client=a", "4.00"), ("x" * 16385, "", "4.00")):
            self.coap_login(password, query).expect(code)
        device.request(coap.POST, "/login").expect("4.00")
        device.request(coap.GET, "/login").expect("4.05")
        self.assertEqual([self.code("?login=" + handle) for handle in ("", "0" * 32)], ["4.01"] * 2)

        def send_block(tag, number):
            request = device.message(coap.POST, "/login", b"x" * 16, block1=coap.block(number, True, 16), echo=unproven.option("echo"))
            request.options.append((292, str(tag).encode()))  # This option is the Request-Tag.
            return device.response_to(device.send(request)).code

        self.assertEqual({send_block(tag, 0) for tag in range(1025)}, {"2.31"})
        self.assertEqual([send_block(0, 1), send_block(1, 1), send_block(1, 1), send_block(1, 3)], ["4.08", "2.31", "2.31", "4.08"])
        self.assertGreater(self.godwit.metric("godwit_coap_logins_dropped_total"), 0)


class BusyDevice(GatewayTest):
    WINDOW, COUNT = 16, 300

    def post_without_a_pause(self, device, target, numbers, kind):
        """Keeps WINDOW requests open, and returns the codes of the responses in the order of the requests."""
        tokens, codes = [], {}
        for number in numbers:
            tokens.append(device.send(device.message(coap.POST, target, b"%d" % number, kind)).token)
            while len(tokens) - len(codes) >= (1 if number == numbers[-1] else self.WINDOW):
                response = device.acknowledge(device.receive())
                if response.code != coap.EMPTY:
                    codes[response.token] = response.code
        return [codes[token] for token in tokens]

    def test_new_logins_lose_no_request_and_keep_the_order_until_the_service_denies(self):
        service = self.enterContext(Webhook())
        self.godwit = self.start_godwit(SETTINGS + LISTENERS + authenticator("service", "http", url=service.url, cache_seconds=0),
                                        rules=RULES, users={"ann": SECRET})
        reader, numbers = self.login(self.godwit, "ann", SECRET), range(self.COUNT)
        reader.subscribe("open/t", qos=1)
        for kind in (coap.CON, coap.NON):
            service.answer = 204
            device, target = self.device().prove(), "/ps/open/t" + self.handle("any", f"?user=pump{kind}")
            self.assertEqual(set(self.post_without_a_pause(device, target, numbers, kind)), {"2.04"})
            self.assertEqual([int(reader.receive_message().payload) for _ in numbers], list(numbers))
            service.answer = 403
            self.assertEqual(set(self.post_without_a_pause(device, target, range(2 * self.WINDOW), kind)), {"4.01"})
            reader.publish("open/t", b"mark", qos=1)
            self.assertEqual(reader.receive_message().payload, b"mark")


if __name__ == "__main__":
    unittest.main()
