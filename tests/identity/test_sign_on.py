"""People reach the administration with the signed token that a proxy passes. No proxy runs here."""

import json
import socket
import time
import unittest

from identity.harness import BAD_CREDENTIALS, IdentityTest, authenticator
from identity.tokens import ISSUER, JwksServer, Signer
from kit.administration import Admin
from kit.broker import DEADLINE_SECONDS, run
from kit.node_set import example_of
from kit.reserved_ports import HOST

PAGE = "godwit-page"
PUBLISH = ("POST", "/publish", json.dumps({"topic": "t", "payload": "x"}))
RELOAD = ("POST", "/config/reload", None)
READ = ("GET", "/nodes", None)


class SignOnTest(IdentityTest):
    def setUp(self):
        self.signer = Signer()
        self.provider = self.enterContext(JwksServer(self.signer))

    def example(self, replacements=None):
        return example_of("operations/sign-on.md", {f"{ISSUER}/jwks": self.provider.url} | (replacements or {}))

    def start(self, config=None, **settings):
        self.godwit = self.start_godwit(config or self.example(), **{"users": {"thing": "a password"}} | settings)
        self.wait_for_keys()

    def wait_for_keys(self):
        self.godwit.wait(lambda: len(self.godwit.events("jwks_loaded", authenticator="people")) >= len(self.godwit.nodes), "the keys")
        self.admin = Admin(self.godwit.nodes[0].ports.http, None)

    def token(self, *groups, signer=None, **claims):
        return (signer or self.signer).token(**{"aud": PAGE, "email": "ann+mq@example.org", "groups": groups} | claims)

    def ask(self, token, request=READ, **fields):
        """Returns the status, and the detail of a problem or else the whole answer."""
        fields = {name.replace("_", "-"): value for name, value in fields.items()}
        status, _, body = self.admin.raw(*request, ({"Authorization": f"Bearer {token}"} if token else {}) | fields)
        answer = json.loads(body)
        return status, answer if status == 200 else answer["detail"]

    def assert_answer(self, answer, status, text):
        self.assertEqual(answer[0], status, answer)
        self.assertIn(text, answer[1])


class People(SignOnTest):
    def test_the_highest_role_of_the_groups_counts(self):
        self.start()
        for groups, role, statuses in ((["staff"], "look", [200, 403, 403]), (["other", "support"], "steer", [200, 200, 403]),
                                       (["staff", "platform"], "all", [200, 200, 200])):
            token = self.token(*groups)
            self.assertEqual(self.ask(token, ("GET", "/me", None)),
                             (200, {"name": "ann+mq@example.org", "role": role, "node": "local"}))
            self.assertEqual([self.ask(token, request)[0] for request in (READ, PUBLISH, RELOAD)], statuses)
        self.assertEqual([self.ask(self.token(groups=text))[0] for text in ("staff", "former staff")], [200, 403])
        for groups in ([], ["admin"], ["Platform"], ["platform/x"], [""]):
            self.assert_answer(self.ask(self.token(*groups)), 403, "none of the roles in http.sign_on.roles")

    def test_the_log_of_acts_tells_a_person_from_a_token_of_the_same_name(self):
        folder = self.make_folder()
        own = run("token", str(folder / "tokens"), "ann", "--role", "admin").stdout.strip()
        self.start(f'[http]\ntokens_file = "{folder}/tokens"\n' + self.example())
        forger = 'bob" act=nothing \u202e'
        for token in (own, self.token("support", email="ann"), self.token("support", email=forger)):
            self.assertEqual(self.ask(token, PUBLISH)[0], 200)
        acts = self.godwit.wait(lambda: len(found := self.godwit.events("admin_act")) == 3 and found, "three acts")
        self.assertEqual([(one["who"][:3], one.get("authenticator"), one["act"]) for one in acts],
                         [("ann", None, "POST publish"), ("ann", "people", "POST publish"), ("bob", "people", "POST publish")])
        self.assert_answer(self.ask(own + "0"), 401, "not in this node's http.tokens_file")
        self.assert_not_logged(self.godwit, token)

    def test_only_a_good_token_of_the_provider_gets_in(self):
        self.start()
        head, claims, _ = self.token("platform").split(".")
        unsigned = self.signer.token(aud=PAGE, email="a", groups=["platform"], header={"alg": "none"}).rpartition(".")[0] + "."
        for token, text in ((self.token("platform", seconds=-1), "has expired"),
                            (self.token("platform", nbf=time.time() + 600), "not valid yet"),
                            (self.token("platform", aud="godwit"), "another audience"),
                            (self.token("platform", iss="https://other.example"), "no JWT of the issuer"),
                            (self.token("platform", email=None), "the claim email is missing"),
                            (self.token("platform", email="ann\nevent=admin_act"), "not plain text"),
                            (self.token("platform", cnf={"x5t#S256": "A" * 43}), "names a certificate"),
                            (self.token("platform", typ="refresh"), "refused"),
                            (self.token("platform", signer=Signer(kid=self.signer.kid)), "signature is wrong"),
                            (f"{head}.{claims}.{self.token('staff').split('.')[2]}", "signature is wrong"),
                            (unsigned, "alg is none"),
                            ("a.b", "no JWT")):
            with self.subTest(text):
                self.assert_answer(self.ask(token), 401, text)
        self.assertIn("invalid_token", self.admin.raw(*READ, {"Authorization": f"Bearer {unsigned}"})[1]["WWW-Authenticate"])
        # The node runs in development mode, which the sign-on closes.
        self.assert_answer(self.ask(None, X_Forwarded_User="ann", X_Forwarded_Groups="platform"), 401, "Come through the proxy")
        self.assertEqual(self.admin.raw(*READ, {})[1]["WWW-Authenticate"], "Bearer")

    def test_no_body_is_read_before_the_token_is_verified(self):
        self.start()
        for token, status in ((self.token("support", signer=Signer()), b"503"), (self.token("staff"), b"403")):
            with socket.create_connection((HOST, self.admin.port), DEADLINE_SECONDS) as connection:
                connection.sendall(f"POST /api/v1/publish HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer {token}\r\n"
                                   "Content-Length: 8000000\r\n\r\n".encode())
                self.assertEqual(connection.recv(12)[9:], status)

    def test_a_page_of_another_site_can_do_nothing_with_the_cookie_of_the_proxy(self):
        self.start()
        token = self.token("platform")
        for fields in ({"Origin": "https://other.example"}, {"Origin": "null"}, {"Sec_Fetch_Site": "cross-site"},
                       {"Sec_Fetch_Site": "same-site", "Origin": "https://blog.mq.example", "X_Requested_With": "godwit"},
                       {"Sec_Fetch_Site": "cross-site", "Origin": "http://mq.example"}):
            for request in (READ, PUBLISH):
                self.assert_answer(self.ask(token, request, Host="mq.example", **fields), 403, "another site")
        self.assertEqual(self.godwit.events("admin_act"), [])
        for fields in ({"Origin": "https://mq.example", "Host": "mq.example"}, {"Sec_Fetch_Site": "none"},
                       {"Origin": "https://mq.example", "Sec_Fetch_Site": "same-origin"}):
            self.assertEqual(self.ask(token, PUBLISH, **fields)[0], 200)

    def test_another_header_field_with_a_large_token_and_large_cookies(self):
        self.start(self.example({'"Authorization"': '"Cf-Access-Jwt-Assertion"'}))
        token = self.token(*(f"a-group-with-a-long-name-{number:020}" for number in range(200)), "staff")
        self.assertGreater(len(token), 12_000)
        self.assertEqual(self.ask("an-opaque-token", cf_access_jwt_assertion=token, Cookie="c=" + "x" * 24_000)[0], 200)
        self.assertEqual(self.ask(token)[0], 401)

    def test_a_command_takes_the_token_of_a_person(self):
        self.start()
        file = self.godwit.write("token", self.token(*(f"group-{number:030}" for number in range(150)), "support"))
        remote = ("--http", f"{HOST}:{self.admin.port}", "--token-file", file)
        self.assertEqual([run("ctl", *words, *remote).returncode for words in (["nodes"], ["config", "reload"])], [0, 6])

    def test_a_reload_changes_the_roles_but_cannot_hand_the_authenticator_to_clients(self):
        self.start()
        token = self.token("platform")
        self.godwit.reload(self.example({'admin = ["platform"]': "admin = []"}))
        self.assertEqual(self.ask(token)[0], 403)
        self.godwit.reload(self.example().partition("[http.sign_on]")[0])
        self.godwit.wait_for_event("restart_needed", option="http.sign_on.authenticator")
        self.assertEqual(self.ask(token)[0], 403)
        self.assertEqual(self.attempt(self.godwit, None, token).connack.reason, BAD_CREDENTIALS)
        self.godwit.configure("")
        self.assertIn("only a restart ends the sign-on", run("ctl", "config", "reload", "--directory", str(self.godwit.nodes[0].folder)).stdout)

    def test_each_node_of_a_cluster_verifies_and_a_change_reaches_all(self):
        self.start(nodes=3)
        for node in self.godwit.nodes:
            self.admin = Admin(node.ports.http, self.token("platform"))
            self.admin.call("PUT", "/users/{name}", name=f"u{node.number}", password="a password")
        self.assertEqual(self.admin.column("name", "/users"), ["thing", "u1", "u2", "u3"])


class Keys(SignOnTest):
    def test_a_new_key_is_fetched_and_a_withdrawn_one_ends_its_tokens(self):
        self.start()
        old, second = self.token("staff"), Signer("RS256")
        self.assertEqual(self.ask(old)[0], 200)
        self.provider.publish(second)
        new = self.token("staff", signer=second)
        self.assert_answer(self.ask(new), 503, "asks for new keys")
        self.godwit.wait(lambda: self.ask(new)[0] == 200, "the new key")
        self.assertEqual(self.ask(old)[0], 503)

    def test_forged_tokens_cause_few_fetches_and_keep_nobody_waiting_for_a_silent_provider(self):
        self.start()
        self.provider.answering.clear()
        for _ in range(300):
            self.assertEqual(self.ask(self.token("platform", header={"kid": "unknown"}))[0], 503)
        self.assertEqual(self.ask(self.token("staff"))[0], 200)
        self.assertLess(len(self.provider.requests), 10)

    def test_people_get_in_after_a_restart_while_the_provider_is_down(self):
        self.start()
        self.provider.status = 500
        self.godwit.kill()
        self.godwit.start()
        self.assertEqual(self.ask(self.token("staff"))[0], 200)
        self.godwit.wait(lambda: self.godwit.metric("godwit_authenticator_up", authenticator="people") == 0, "the alarm")

    def test_a_reload_reads_a_file_of_keys_again(self):
        file, second = self.make_folder() / "key.pem", Signer()
        self.signer.write_pem(file)
        self.godwit = self.start_godwit(self.example({f'jwks_url = "{self.provider.url}"': f'key_file = "{file}"'}), anonymous=True)
        self.admin = Admin(self.godwit.nodes[0].ports.http, None)
        statuses = lambda: [self.ask(self.token("staff", signer=one))[0] for one in (self.signer, second)]  # noqa: E731
        self.assertEqual(statuses(), [200, 401])
        second.write_pem(file)
        self.godwit.reload()
        self.assertEqual(statuses(), [401, 200])


class Clients(SignOnTest):
    def fleet(self, **options):
        return authenticator("fleet", "jwt", **{"issuer": ISSUER, "jwks_url": self.provider.url, "audience": "godwit",
                                                "roles_claim": "groups"} | options)

    def test_the_token_of_a_person_logs_no_client_in_nor_that_of_a_device_a_person(self):
        for config in (self.fleet() + self.example(), self.example() + self.fleet(), self.example()):
            self.start(config)
            self.assertEqual(self.attempt(self.godwit, None, self.token("platform")).connack.reason, BAD_CREDENTIALS)
            self.assertEqual(self.attempt(self.godwit, "ann", self.token("platform")).connack.reason, BAD_CREDENTIALS)
            device = self.token("platform", aud="godwit")
            self.assertEqual(self.attempt(self.godwit, None, device).connack.reason, 0 if "fleet" in config else BAD_CREDENTIALS)
            self.assertEqual(self.ask(device)[0], 401)

    def test_a_token_that_an_authenticator_for_clients_would_take_too_signs_nobody_on(self):
        for fleet, claims in ((self.fleet(), {"aud": [PAGE, "godwit"]}), (self.fleet(audience_claim="azp"), {"azp": "godwit"})):
            self.start(self.example() + fleet)
            self.assert_answer(self.ask(self.token("platform", **claims)), 401, "the authenticator fleet")
            self.assertEqual(self.ask(self.token("platform", aud=[PAGE, "account"]))[0], 200)

    def test_a_reload_does_not_hand_clients_an_authenticator_that_is_meant_for_a_new_sign_on(self):
        without_roles = self.example({"roles = {": "# roles = {"})
        other = self.example({'"people"': '"staff"', PAGE: "second"})
        for before, after, audience in (("", self.example(), PAGE), ("", without_roles, PAGE),
                                        (self.example(), self.example().partition("[http.sign_on]")[0] + other, "second")):
            godwit = self.start_godwit(before, users={"thing": "a password"})
            godwit.configure(after)
            done = run("ctl", "config", "reload", "--directory", str(godwit.nodes[0].folder))
            self.assertIn("only a restart begins the sign-on", done.stdout)
            self.assertEqual(self.attempt(godwit, None, self.token(aud=audience)).connack.reason, BAD_CREDENTIALS)

    def test_a_broker_for_anonymous_clients_stays_as_it_was(self):
        self.start(users=None, anonymous=True)
        self.login(self.godwit, "anybody", "anything")
        self.assertNotIn("a token without rules", self.godwit.log())

    def test_a_configuration_that_would_mislead_is_refused(self):
        godwit = self.make_godwit(users={"thing": "a password"})
        for config, text in ((self.example() + self.fleet(audiences=["x", PAGE]), "give the sign-on an audience of its own"),
                             (self.example({'authenticator = "people"': 'authenticator = "nobody"'}), "must name an [[authenticator]]"),
                             (self.example({'authenticator = "people"\n': ""}), "http.sign_on have no effect"),
                             (self.example({'roles_claim = "groups"\n': ""}), "gives rights by the values of this claim"),
                             (self.example({'kind = "jwt"': 'kind = "jwt"\nlisteners = ["tcp"]'}), "lets no client in"),
                             (self.example({'"Authorization"': '"X: y"'}), "the name of a header field"),
                             (self.example({"admin =": "backup ="}), "http.sign_on.roles.backup"),
                             (authenticator("people", "http", url="https://login.example") + '[http.sign_on]\nauthenticator = "people"\n',
                              "of the kind jwt")):
            with self.subTest(text):
                godwit.configure(config)
                done = godwit.check()
                self.assertEqual(done.returncode, 2)
                self.assertIn(text, done.stderr)
        alone = self.make_godwit(self.example())
        self.assertIn("nobody could connect", alone.check().stderr)


if __name__ == "__main__":
    unittest.main()
