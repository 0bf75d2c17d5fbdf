"""Checks what `godwit config check` and a reload say about the tables [[authenticator]]."""

import unittest

from identity.harness import IdentityTest, authenticator, example, listener
from kit.certificates import Authority

USUAL = {
    "jwt": {"jwks_url": "https://id.example/jwks", "issuer": "i", "audience": "a"},
    "http": {"url": "https://login.example/"},
    "postgresql": {"url": "postgresql://godwit@db.example/iot", "query": "select hash from users where name = $1"},
}
SECRET = "not-for-the-log"


def table(kind, name="one", **options):
    return authenticator(name, kind, **USUAL[kind] | options)


class Options(IdentityTest):
    def check(self, config, *flags):
        """The check asks no server."""
        done = self.make_godwit(config, rules="").check(*flags)
        self.assertNotIn(SECRET, done.stderr)
        return done.returncode, done.stderr

    def test_an_authenticator_is_enough_for_a_start(self):
        self.assertIn("nobody could connect", self.check("")[1])
        for kind in USUAL:
            config = listener("tcp", name="devices") + listener("ws") + table(kind, listeners=["devices", "ws"])
            self.assertEqual(self.check(config, "--profile", "hardened"), (0, ""))

    def test_an_attribute_that_nothing_supplies_is_named(self):
        rule = "allow everyone any sites/%{site}/#"
        for config, is_named in ((table("jwt", attribute_claims=["zone=site"]), True),
                                 (table("jwt", attribute_claims=["site=place"]), False), (table("http"), False)):
            done = self.make_godwit(config, rules=rule).check()
            self.assertEqual((done.returncode, "supplies the attribute site" in done.stderr), (0, is_named), done.stderr)
        godwit = self.make_godwit("[access]\nallow_anonymous = true\n", rules=rule).start()
        self.assertIn(rule, godwit.wait_for_event("rule_doubtful")["detail"])
        godwit.ctl("rules", "set", "stored", "deny everyone any %{x}")
        godwit.stop()
        godwit.start()
        godwit.wait(lambda: len(godwit.events("rule_doubtful")) == 4, "each warning once for each start")

    def test_the_example_of_the_threat_model_suits_the_hardened_profile(self):
        godwit = self.make_godwit(example("threats.md"), rules="")
        Authority(godwit.folder).issue("server")
        done = godwit.check("--profile", "hardened")
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_what_cannot_be_meant_is_refused_with_its_line(self):
        for config, text in (
            (table("jwt", issuer=None), "issuer: is missing"),
            (table("jwt", audience=None), "audience: is missing"),
            (table("jwt", user_claim=""), "must name a claim"),
            (table("jwt", jwks_url=None), "exactly one of"),
            (table("jwt", key_file="rules"), "exactly one of"),
            (table("jwt", jwks_url=None, key_file="rules", ca_file="rules"), "no effect without jwks_url"),
            (table("jwt", jwks_url="mqtt://id.example"), "must begin with https://"),
            (table("jwt", jwks_url=SECRET * 300), "jwks_url"),
            (table("jwt", cache_seconds=5), "only for http, postgresql"),
            (table("jwt", name="a/b"), "1 to 48"),
            (table("jwt") + table("http"), "another authenticator is called `one`"),
            ("".join(table("jwt", f"n{number}") for number in range(17)), "at most 16"),
            (listener("tcp", name="devices") + table("jwt", listeners=["tcp"]), "the names are: devices"),
            (listener("tcp", name="a b") + table("jwt"), "at most 48"),
            (table("http", url=None), "url: is missing"),
            (table("http", url=f"https://me:{SECRET}@login.example"), "must not hold a password"),
            (table("http", url="http://localhost", ca_file="rules"), "turns TLS off"),
            (table("http", certificate_file="rules"), "certificate_key_file: is missing"),
            (table("http", issuer="i"), "only for jwt"),
            (table("postgresql", query=" "), "query: is missing"),
            (table("postgresql", url=f"postgresql://db.example/iot?password={SECRET}"), "may have only"),
            (table("postgresql", iterations=5), "no effect unless"),
        ):
            with self.subTest(text):
                code, said = self.check(config)
                self.assertEqual(code, 2)
                self.assertRegex(said, rf"godwit.toml:\d+: .*{text}")

    def test_a_server_that_the_network_could_pose_as_is_warned_of_and_refused_when_hardened(self):
        for config in (table("jwt", jwks_url="http://id.example"), table("http", url="http://127.0.0.1.example"),
                       table("postgresql", url="postgresql://godwit@db.example/iot?sslmode=require")):
            for profile, expected in (("default", 0), ("hardened", 2)):
                code, said = self.check(config, "--profile", profile)
                self.assertEqual(code, expected, said)
                self.assertIn("pose as the server", said)
        for host in ("localhost", "127.0.0.2", "[::1]"):
            self.assertEqual(self.check(table("http", url=f"http://{host}"), "--profile", "hardened"), (0, ""))

    def test_a_secret_that_others_can_read_is_warned_of(self):
        godwit = self.make_godwit(table("http", token_file="token"), files={"token": SECRET})
        self.assertEqual(godwit.check().stderr, "")
        (godwit.folder / "token").chmod(0o644)
        self.assertIn("others can read", godwit.check().stderr)

    def test_a_reload_logs_neither_url_nor_body(self):
        godwit = self.make_godwit()
        url = f"http://127.0.0.1:{godwit.nodes[0].ports.http}/"
        godwit.configure(table("http", url=url))
        godwit.start().reload(table("http", url=url + SECRET, body=["u=${username}", "p=${password}", f"key={SECRET}"]))
        godwit.wait(lambda: "authenticator.body" in godwit.log(), "the change in the log")
        self.assert_not_logged(godwit, SECRET)


if __name__ == "__main__":
    unittest.main()
