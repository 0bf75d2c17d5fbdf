"""The order of authenticators, the checks that all kinds share, their caches and queues, and reloads."""

import json
import unittest

from connectors.targets.webhook import HANG, Webhook
from identity.harness import BAD_CREDENTIALS, UNAVAILABLE, authenticator, example, listener
from identity.remote import NAME, SECRET, RemoteTest
from identity.tokens import AUDIENCE, ISSUER, JwksServer, Signer
from kit import mqtt_packets as mqtt
from kit.broker import program, run
from kit.released import SECOND_RELEASE, release_in


class Chain(RemoteTest):
    def setUp(self):
        self.signer = Signer()
        self.key_file = self.signer.write_pem(self.make_folder() / "key.pem")
        self.service = self.enterContext(Webhook())
        self.service.answer = 204

    def jwt(self, **options):
        return authenticator("fleet", "jwt", issuer=ISSUER, audience=AUDIENCE, key_file=str(self.key_file),
                             attribute_claims=["site"], **options)

    def http(self, **options):
        return authenticator(NAME, "http", url=self.service.url, **options)

    def with_token(self, godwit, user="pump", **claims):
        return self.login(godwit, None, self.signer.token(user, **claims))

    def token_refused(self, godwit, cause, user="pump", **claims):
        self.assert_refused(godwit, None, self.signer.token(user, **claims), "fleet", cause)

    def test_the_examples_of_the_page(self):
        keys = self.enterContext(JwksServer(self.signer))
        urls = {"https://id.example/jwks": keys.url, "https://registry.example/mqtt/login": self.service.url}
        godwit = self.start_godwit(example("README.md", urls), rules=example("README.md", language="text"))
        pump = self.with_token(godwit, realm_access={"roles": ["sensor"]}, site="oslo",
                               acl=json.loads(example("README.md", language="json")))
        self.assert_rights(pump, ["sites/oslo/pump/t", "devices/pump/t"], ["sites/rome/pump/t", "devices/pump/config"])
        self.token_refused(godwit, "expired", seconds=-600)
        self.assertEqual(self.service.requests, [])
        self.assert_rights(self.login(godwit, "valve", SECRET), [], ["sites/oslo/valve/t"])

    def test_the_name_of_a_local_user_is_refused_from_other_sources(self):
        godwit = self.start_godwit(self.jwt() + self.http(), users={"admin": "own password"})
        self.login(godwit, "pump", SECRET, client_id="p")
        godwit.ctl("users", "set", "pump", "--token")
        for name in ["admin", "pump"]:
            self.token_refused(godwit, "belongs to a user", name)
            self.assertEqual(self.attempt(godwit, name, SECRET, client_id="p").connack.reason, BAD_CREDENTIALS)
        self.login(godwit, "admin", "own password")
        self.assertEqual(len(self.service.requests), 1)
        godwit.ctl("users", "remove", "pump")
        self.token_refused(godwit, "belongs to a user")
        godwit.ctl("users", "reset", "pump")
        self.with_token(godwit)

    def test_the_check_warns_of_a_placeholder_in_a_part_of_a_level(self):
        done = self.make_godwit(self.jwt(), rules="allow everyone any %{a}\ndeny everyone any %{a}/s-%{site}\n").check()
        self.assertEqual((done.returncode, done.stderr.count("whole level")), (0, 1))
        self.assertIn("line 2", done.stderr)

    def test_the_check_warns_of_roles_without_rules(self):
        for rules in [None, ""]:
            done = self.make_godwit(self.jwt(roles_claim="roles"), rules=rules).check()
            self.assertEqual("whatever its roles" in done.stderr, rules is None)

    def test_a_failing_service_is_an_alarm_until_it_answers(self):
        godwit = self.start_godwit(self.http())
        for self.service.answer, reason in [(500, UNAVAILABLE), (204, 0)]:
            self.assertEqual(self.attempt(godwit, "pump", SECRET).connack.reason, reason)
            godwit.wait(lambda: ("authenticator_down" in godwit.ctl("alarms")) == bool(reason), "the alarms")

    def test_odd_names_and_large_grants_are_refused(self):
        godwit = self.start_godwit(self.jwt(roles_claim="roles"))
        for user, cause in [("$connector", "reserved"), ("a\nb", "plain text"), ("a\0b", "plain text"), ("x" * 257, "256")]:
            self.token_refused(godwit, cause, user)
        self.token_refused(godwit, "more than 256", roles=[str(number) for number in range(257)])
        self.token_refused(godwit, "16384 bytes", site="x" * 16384)

    def test_topic_characters_refuse_a_login_or_match_nothing(self):
        rules = "deny everyone any open/%{site}/lock\nallow everyone any open/#\nallow everyone any s/%{site}\nallow everyone any u/%u"
        godwit = self.start_godwit(self.jwt(), rules=rules)
        values = ["a/b", "+", "#"]
        for value in values:
            self.token_refused(godwit, "user name contains", value)
            self.token_refused(godwit, "attribute site contains", site=value)
        godwit.reload(self.jwt(allow_topic_characters=True))
        for value in [*values, None]:
            self.assert_rights(self.with_token(godwit, value or "pump", site=value),
                               ["open/a"], ["s/a", "s/a/b", "u/a", "u/a/b", "open/a/lock"])
        self.assert_rights(self.with_token(godwit, "a", site="a"), ["s/a", "u/a", "open/b/lock"], ["open/a/lock"])

    def test_listeners_and_client_ids(self):
        godwit = self.start_godwit(listener("tcp") + listener("tcp", name="devices")
                                   + self.jwt(listeners=["devices"], client_id="user"), anonymous=True)
        other, devices = godwit.ports_of("tcp")
        token = self.signer.token("pump")
        self.login(godwit, None, token, port=devices, client_id="pump")
        for client_id in ["valve", "", "$http/pump/x"]:
            self.assert_refused(godwit, None, token, "fleet", "client id", port=devices, client_id=client_id)
        self.assertEqual(self.attempt(godwit, None, token, port=other, client_id="pump").connack.reason, BAD_CREDENTIALS)
        self.login(godwit, port=devices)

    def test_the_cache_is_exact_bounded_and_emptied_by_a_reload(self):
        godwit = self.start_godwit(self.http(cache_entries_max=2, cache_seconds=3600))
        for client_id in "abc":
            self.login(godwit, "pump", SECRET, client_id=client_id)
        self.service.answer = 403
        self.login(godwit, "pump", SECRET, client_id="c")
        self.assertEqual(godwit.logins("cached", NAME), 1)
        for user, password, client_id in [("pump", SECRET, "a"), ("pump", "other", "c"), ("ump", SECRET, "cp")]:
            self.assert_refused(godwit, user, password, NAME, "403", client_id=client_id)
        godwit.reload()
        self.assert_refused(godwit, "pump", SECRET, NAME, "403", client_id="c")

    def test_a_cached_login_ends(self):
        godwit = self.start_godwit(self.http(cache_seconds=1))
        self.login(godwit, "pump", SECRET, client_id="a")
        self.service.answer = 403
        godwit.wait(lambda: self.attempt(godwit, "pump", SECRET, client_id="a").connack.reason, "the end of the entry")

    def test_a_hanging_service_fills_only_its_own_queue_and_a_reload_serves_it(self):
        godwit = self.start_godwit(self.jwt() + self.http(requests_max=1, waiting_logins_max=2, timeout_seconds=60),
                                   users={"admin": SECRET})
        self.service.answer = HANG
        asked = self.begin_login(godwit, "asked")
        godwit.wait(lambda: self.service.requests, "the first request")
        waiting, leaving = self.begin_login(godwit, "waiting"), self.begin_login(godwit, "leaving")
        self.wait_for_queue(godwit, 2)
        self.assert_refused(godwit, "late", SECRET, NAME, "too many", UNAVAILABLE)
        self.login(godwit, "admin", SECRET)
        self.with_token(godwit)
        leaving.cut()
        godwit.wait(lambda: godwit.metric("godwit_authenticator_waiting_logins", authenticator=NAME) == 1, "the withdrawal")
        self.service.answer = 204
        godwit.reload(self.http())
        self.assertEqual([client.expect(mqtt.CONNACK).reason for client in (asked, waiting)], [0, 0])

    def test_the_end_of_connections_can_be_turned_off(self):
        godwit = self.start_godwit(self.jwt(disconnect_at_expiry=False, expiry_spread_seconds=0))
        stays = self.with_token(godwit, seconds=8)
        godwit.reload(self.jwt(expiry_spread_seconds=0))
        far = self.with_token(godwit, exp=253402300799)
        self.assertEqual(self.with_token(godwit, seconds=9).expect(mqtt.DISCONNECT).reason, 0xA0)
        for client in (stays, far):
            self.assert_rights(client, ["t"], [])

    def test_no_grant_is_stored_while_a_release_could_take_the_store_back(self):
        godwit = self.make_godwit(anonymous=True)
        command = godwit.nodes[0].command
        at = command.index(program())
        command[at] = str(release_in(SECOND_RELEASE, self.make_folder()))
        godwit.start().stop()
        command[at] = program()
        godwit.configure(self.jwt())
        self.assert_refused(godwit.start(), None, self.signer.token(), "fleet", "raise-level", UNAVAILABLE)
        run("cluster", "raise-level", "--directory", str(godwit.nodes[0].folder)).check_returncode()
        self.with_token(godwit)


if __name__ == "__main__":
    unittest.main()
