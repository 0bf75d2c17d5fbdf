"""The grant of a token lives with the session: on other nodes, over a restart and in a backup."""

import json
import shlex
import unittest

from identity.harness import IdentityTest, authenticator, example
from identity.tokens import AUDIENCE, ISSUER, Signer
from kit import mqtt_packets as mqtt
from kit.broker import run

RULES = "allow anonymous any #\nallow role sensor any sites/%{site}/#\n"
EXPIRED = 0xA0
ANOTHER_USER = 0x85


def acl(*topics):
    return [{"permission": "allow", "action": "all", "topic": one} for one in topics]


def by_jwt(token):
    return {"authentication_method": "JWT", "authentication_data": token.encode()}


class Sessions(IdentityTest):
    def setUp(self):
        self.signer = Signer()
        self.tokens = []
        key = self.signer.write_pem(self.make_folder() / "key.pem")
        self.config = authenticator("fleet", "jwt", issuer=ISSUER, audience=AUDIENCE, key_file=str(key),
                                    roles_claim="groups", attribute_claims=["site"], expiry_spread_seconds=0)

    def begin(self, config="", **settings):
        self.godwit = self.start_godwit(self.config + config, rules=RULES, anonymous=True, **settings)

    def token(self, *topics, user="ann", **claims):
        self.tokens.append(self.signer.token(user, acl=acl(*topics), **claims))
        return self.tokens[-1]

    def meter(self, token, **connect):
        return self.login(self.godwit, client_id="meter", clean=False,
                          properties={"session_expiry_interval": 3600} | by_jwt(token), **connect)

    def renew(self, client, token):
        client.send(mqtt.packet(mqtt.AUTH, 0, b"\x19" + mqtt.properties(by_jwt(token))))
        answer = client.receive()
        return answer.kind, answer.reason

    def leave(self, client):
        self.assertEqual(list(client.subscribe("d/#", qos=1)), [1])
        client.disconnect()

    def publish(self, *topics):
        publisher = self.login(self.godwit, port=self.godwit.ports[-1])
        for topic in topics:
            self.assertEqual(publisher.publish(topic, b"x", qos=1), 0)

    def ask(self, *words):
        return json.loads(self.godwit.ctl(*words, "--json", node=self.godwit.nodes[-1]))

    def expect_queue(self, *topics):
        """The token allows everything, so the stored grant alone has decided."""
        self.assertEqual(self.ask("clients", "show", "meter")["session"]["queue"]["messages"], len(topics))
        client = self.meter(self.token("#"))
        self.assertEqual(tuple(client.receive_message().topic for _ in topics), topics)

    def test_a_renewed_grant_outlives_kills_and_a_restore_and_no_token_is_stored(self):
        self.begin(nodes=3)
        client = self.meter(self.token("d/b/#"))
        self.assertEqual(self.renew(client, self.token("d/a/#", groups=["stored-role"])), (mqtt.AUTH, 0))
        self.leave(client)
        login = self.ask("clients", "show", "meter")["login"]
        self.publish("d/b/1", "d/a/1")
        for node in self.godwit.nodes:
            self.godwit.kill(node)
        stored = b"".join(one.read_bytes() for one in self.godwit.folder.rglob("*") if one.is_file())
        self.godwit.start()
        self.publish("d/b/2", "d/a/2")
        backup = self.make_folder() / "backup"
        run("backup", str(backup), "--directory", str(self.godwit.nodes[1].folder)).check_returncode()
        self.expect_queue("d/a/1", "d/a/2")
        self.godwit.stop()
        self.assertTrue(backup.read_bytes().startswith(b"godwit backup 3\n"))
        for content in (stored, backup.read_bytes()):
            self.assertTrue(b"stored-role" in content)
            self.assertEqual([part for one in self.tokens for part in one.split(".") if part.encode() in content], [])

        self.godwit = self.make_godwit(self.config, rules=RULES, anonymous=True)
        run("restore", str(backup), "--directory", str(self.godwit.nodes[0].folder)).check_returncode()
        self.godwit.start()
        self.assertEqual(self.ask("clients", "show", "meter")["login"], login)
        self.publish("d/b/3", "d/a/3")
        self.expect_queue("d/a/1", "d/a/2", "d/a/3")

    def test_other_nodes_judge_the_will_and_the_owner_of_a_lost_client(self):
        self.begin(nodes=3)
        self.meter(self.token(groups=["sensor"], site="north"), will=mqtt.Will("sites/north/gone", b"x", 1, True))
        self.godwit.kill()
        self.godwit.wait(lambda: self.godwit.metric("godwit_wills_published_total"), "the will", 60)
        self.godwit.start()
        watcher = self.login(self.godwit)
        watcher.subscribe("sites/#", qos=1)
        self.assertEqual(watcher.receive_message().topic, "sites/north/gone")
        stranger = self.attempt(self.godwit, "bob", self.token("#", user="bob"), client_id="meter")
        self.assertEqual(stranger.connack.reason, ANOTHER_USER)

    def test_a_connection_ends_with_its_last_token(self):
        self.begin()
        watcher = self.login(self.godwit)
        watcher.subscribe("gone")
        client = self.meter(self.token("#"), will=mqtt.Will("gone", b"x"))
        self.assertEqual(self.renew(client, self.token("#", seconds=8)), (mqtt.AUTH, 0))
        self.assertEqual(client.expect(mqtt.DISCONNECT).reason, EXPIRED)
        self.assertEqual(watcher.receive_message().topic, "gone")
        self.assertEqual(self.godwit.metric("godwit_logins_expired_total"), 1)
        self.godwit.wait_for_event("client_disconnected", client="meter", detail="the login has expired")
        for wrong in (self.token("#", user="bob"), self.token("#", seconds=-600), "a.b.c"):
            self.assertEqual(self.renew(self.meter(self.token("#")), wrong), (mqtt.DISCONNECT, 0x87))

    def test_a_subject_does_not_inherit_the_session_of_a_removed_user(self):
        self.godwit = self.start_godwit(self.config, users={"ann": "a long password"}, anonymous=True)
        self.leave(self.login(self.godwit, "ann", "a long password", client_id="meter",
                              properties={"session_expiry_interval": 3600}))
        self.publish("d/private")
        self.godwit.stop()
        self.godwit.write("passwords", "")
        self.godwit.start()
        self.assertFalse(self.meter(self.token("#")).connack.session_present)
        self.assertEqual(self.godwit.metric("godwit_sessions_abandoned_total"), 1)

    def test_a_dead_letter_is_retried_under_the_last_grant(self):
        self.begin('[[queue]]\nclient_id = "meter"\ndead_letters = true\n')
        self.godwit.wait(lambda: "$connector" in self.godwit.ctl("subscriptions", "match", "$dead/a/b"), "the queue of letters")
        self.leave(self.meter(self.token("d/#")))
        self.publish("d/a", "d/b")
        self.godwit.ctl("queues", "clear", "meter")
        self.godwit.wait(lambda: "d/b" in self.godwit.ctl("dead", "list"), "the letters")
        self.leave(self.meter(self.token("d/b")))
        run("ctl", "dead", "retry", "--directory", str(self.godwit.nodes[0].folder))
        self.assertIn("d/a", self.godwit.ctl("dead", "list"))
        self.expect_queue("d/b")

    def test_an_operator_sees_the_login_and_the_claim_that_decides(self):
        self.begin(nodes=3)
        client = self.meter(self.token("d/a", groups=["sensor"], site="north", exp=4102444800))
        client.subscribe("#", qos=1)
        self.check_views()
        self.assertEqual(self.ask("clients", "show", "meter")["connection"]["authenticator"], "fleet")
        client.disconnect()
        self.check_views()
        for line in example("sessions.md", language="sh").splitlines():
            self.assertRegex(self.godwit.ctl(*shlex.split(line, comments=True)[2:]), r"authenticator +fleet")

    def check_views(self):
        self.assertEqual(self.ask("clients", "show", "meter")["login"], {
            "authenticator": "fleet", "roles": ["sensor"], "attributes": ["site=north"], "rules": ["allow any d/a"],
            "is_superuser": False, "ends": "2100-01-01T00:00:00.000Z"})
        self.assertEqual(self.ask("explain", "meter", "sites/north/x")["rights"], {
            "authenticator": "fleet", "allowed": True, "rule": "allow role sensor any sites/%{site}/#",
            "is_of_login": False, "claims": ["groups", "site"]})
        for flags, reason in (((), "not_authorized"), (("--publisher", "meter"), "publisher_not_authorized")):
            denied = self.ask("explain", "meter", "d/b", *flags)
            self.assertEqual(denied["reason"], reason)
            self.assertRegex(denied["detail"], "`fleet`.*`acl`")
        self.assertIn("No grant", self.ask("explain", "meter", "d/a", "--publisher-user", "ann")["detail"])
        self.assertEqual(self.ask("explain", "meter", "sites/north/x", "--publisher-user", "absent")["outcome"], "unknown")
        self.assertTrue(self.ask("explain", "meter", "d/a", "--publisher", "meter")["publisher_rights"]["allowed"])


if __name__ == "__main__":
    unittest.main()
