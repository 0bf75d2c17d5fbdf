"""A request at the HTTP door has the rights of its own login, as an MQTT client would."""

import unittest

from kit import tls_client
from kit.administration import Admin
from kit.broker import run, table, wait_until
from kit.http_door import LISTENER, SMALL_STORE, DoorClient, DoorTest, login, payloads_of
from kit.raw_client import RawClient
from kit.tls_broker import TlsTest, listener

ANN, BOB = login("ann", "ann:s\u00e9cret"), login("bob", "bob:s\u00e9cret")
RULES = "allow authenticated any users/%u/#\nallow authenticated any news\n"
GUARDED = (
    *((method, "/v1/topics/users/ann/t") for method in ("POST", "PUT", "GET", "DELETE")),
    ("GET", "/v1/events?filter=news&filter=users/ann/t"),
    ("POST", "/v1/queues/q?filter=users/ann/t"),
    ("DELETE", "/v1/queues/q"),
)


class Access(DoorTest, TlsTest):
    def setUp(self):
        config = table("access", password_file="passwords", rules_file="rules") + table("http", tokens_file="tokens")
        config += SMALL_STORE + LISTENER + table("listener.http", bind="127.0.0.1:0", proxy_protocol=True)
        config += listener(self.server, "https", client_certificates="optional", identity="common_name",
                           client_ca_file=self.authority.certificate)
        self.broker = self.make_broker(config=config)
        self.broker.write("rules", RULES)
        for user in ("ann", "bob"):
            run("passwd", "passwords", user, "--stdin", input_text=f"{user}:s\u00e9cret\n", cwd=self.broker.folder)
        token = run("token", "tokens", "test", "--role", "all", cwd=self.broker.folder).stdout.strip()
        self.admin = Admin(self.broker.start().http_port, token)

    def problems(self, fields, requests=GUARDED):
        return {self.door(fields).request(method, target, b"x").problem for method, target in requests}

    def use_as_ann(self):
        """Returns a stream, and leaves a publisher and the reader of a queue logged in."""
        self.door(ANN).publish("news", b"x")
        self.door(ANN).fetch("q", "news")
        return self.door(ANN).listen("news")

    def test_every_route_to_messages_needs_a_login(self):
        for scheme in ("Basic", "Bearer", "basic"):
            self.assertEqual(self.problems(login("ann", "ann:s\u00e9cret", scheme)), {(200, None), (204, None)})
        for fields in ({}, login("ann", "wrong"), {"Authorization": "Bearer *"}, login("ann", "ann:s\u00e9cret", "Digest"),
                       {"Authorization": f"Bearer {self.admin.token}"}):
            with self.subTest(fields):
                self.assertEqual(self.problems(fields), {(401, "unauthenticated")})
        for path in ("/", "/v1/openapi.yaml"):
            self.door().request("GET", path).expect(200)

    def test_a_body_is_not_awaited_before_the_login(self):
        for fields in ({}, {"Expect": "100-continue"}):
            door = self.door(login("nobody", "x") | fields)
            answer = door.topic("POST", "news", fields={"Content-Length": 1 << 20}).expect(401)
            self.assertEqual((answer.fields["WWW-Authenticate"].split()[0], door.rest()), ("Basic", b""))

    def test_rules_apply_and_change_at_a_reload(self):
        self.assertEqual(self.problems(BOB, GUARDED[:-1]), {(403, "forbidden")})
        stream, ann = self.door(BOB).listen("#"), self.door(ANN)
        ann.publish("users/ann/t", b"private")
        ann.publish("news", b"public")
        self.assertEqual(stream.event()["data"]["payload"], "public")
        self.broker.write("rules", "allow user bob any #\n")
        self.assertTrue(self.broker.reload())
        wait_until(lambda: ann.topic("POST", "news").status == 403, "the new rules")

    def test_users_on_one_connection_keep_their_rights_and_queues(self):
        door = self.door()
        self.assertEqual([door.topic("POST", "users/ann/t", fields=who).status for who in (ANN, BOB, {}, ANN)],
                         [200, 403, 401, 200])
        door.fetch("q", "news", fields=ANN)
        door.topic("POST", "news", b"x", BOB).expect(200)
        self.assertEqual(payloads_of(door.fetch("q", "news", fields=BOB)), [])
        door.request("DELETE", "/v1/queues/q", fields=BOB).expect(204)
        self.assertEqual(payloads_of(door.fetch("q", "news", fields=ANN)), [b"x"])

    def test_a_certificate_is_a_login(self):
        def door(certificate, fields=None):
            wrap = tls_client.wrap(tls_client.context(self.authority, certificate))
            return self.enterContext(DoorClient(self.broker.ports_of("https_door")[0], fields, wrap))

        carl, dora = self.authority.issue_client("carl"), self.authority.issue_client("dora")
        self.assertEqual([door(who).topic("POST", "users/carl/t").status for who in (carl, dora, None)], [200, 403, 401])
        self.assertEqual([door(who).fetch("q", "news")["created"] for who in (carl, dora, carl)], [True, True, False])
        door(None, ANN).publish("users/ann/t", b"x")
        self.assertIn(door(carl, ANN).topic("POST", "users/ann/t").status, (401, 403))

    def test_a_banned_user_is_put_out(self):
        stream = self.use_as_ann()
        self.admin.call("PUT", "/bans/{kind}/{name}", kind="user", name="ann")
        self.assertEqual((stream.event()["event"], stream.rest()), ("end", b""))
        self.assertEqual(self.problems(ANN), {(403, "forbidden")})
        self.door(BOB).publish("news", b"x")

    def test_a_removed_user_is_put_out(self):
        stream = self.use_as_ann()
        self.admin.call("DELETE", "/users/{name}", name="ann")
        self.assertEqual((stream.event()["event"], stream.rest()), ("end", b""))
        self.assertEqual(self.problems(ANN), {(401, "unauthenticated")})

    def test_a_changed_password_ends_the_old_login_but_no_stream(self):
        stream = self.use_as_ann()
        run("passwd", "passwords", "ann", "--stdin", input_text="new\n", cwd=self.broker.folder)
        self.assertTrue(self.broker.reload())
        ann = self.door(ANN)
        wait_until(lambda: ann.topic("POST", "news").status == 401, "the end of the old login")
        self.assertEqual(self.problems(ANN), {(401, "unauthenticated")})
        self.door(login("ann", "new")).publish("news", b"later")
        wait_until(lambda: stream.event()["data"]["payload"] == "later", "the message")

    def test_a_password_from_the_administration_ends_the_old_login(self):
        self.use_as_ann()
        self.admin.call("PUT", "/users/{name}", name="ann", password="new")
        ann = self.door(ANN)
        wait_until(lambda: ann.topic("POST", "news").status == 401, "the end of the old login")

    def test_a_queue_hands_out_nothing_that_new_rules_deny(self):
        ann = self.door(ANN)
        ann.fetch("q", "#")
        ann.publish("users/ann/t", b"private")
        ann.publish("news", b"public")
        self.assertEqual(payloads_of(ann.fetch("q", "#")), [b"private", b"public"])
        self.broker.write("rules", "allow authenticated any news\n")
        self.assertTrue(self.broker.reload())
        wait_until(lambda: ann.topic("GET", "users/ann/t").status == 403, "the new rules")
        self.assertEqual(payloads_of(ann.fetch("q", "#")), [b"public"])

    def test_a_token_of_passwd_is_a_login(self):
        token = run("passwd", "passwords", "cron", "--token", cwd=self.broker.folder).stdout.strip()
        self.assertTrue(self.broker.reload())
        door = self.door({"Authorization": f"Bearer {token}"})
        wait_until(lambda: door.topic("POST", "users/cron/t").status == 200, "the new user")
        door.topic("POST", "users/ann/t").expect(403)

    def test_a_ban_meets_the_address_of_the_proxy_header(self):
        def status(header):
            with DoorClient(self.broker.ports_of("http_door")[1], ANN) as door:
                return door.send(header).topic("POST", "news").status

        self.admin.call("PUT", "/bans/{kind}/{name}", kind="address", name="192.0.2.8")
        self.assertEqual([status(b"PROXY TCP4 192.0.2.%d 192.0.2.1 4000 80\r\n" % host) for host in (7, 8)], [200, 403])
        self.assertRaises(ConnectionError, status, b"")

    def test_the_ids_of_the_door_are_not_for_mqtt_clients(self):
        self.door(ANN).fetch("q", "news")
        self.assertEqual(self.admin.column("client_id", "/clients"), ["$http/ann/q"])
        for client_id, reason in (("$http/ann/q", 0x85), ("$http/bob/q", 0x85), ("$http", 0)):
            with self.subTest(client_id), RawClient(self.broker.port) as client:
                answer = client.connect(client_id, user_name="ann", password="ann:s\u00e9cret".encode())
                self.assertEqual(answer.reason, reason)
        self.assertFalse(self.door(ANN).fetch("q", "news")["created"])


if __name__ == "__main__":
    unittest.main()
