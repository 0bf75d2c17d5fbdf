"""The administration hides keys from lower roles, and publishes JSON as it was written."""

import json
import tomllib
import unittest

from connectors.targets.webhook import Webhook
from identity.harness import authenticator
from identity.shared_node import SIGNER, SharedNodeTest, jwt
from identity.tokens import JwksServer
from kit.administration import Admin, make_tokens
from kit.reserved_ports import reserve_ports

KEY = "sesame"
PLAIN = "insert into t values ($1)"
STATEMENTS = {"quoted": f"insert into t\nvalues (encrypt($1,\n'{KEY}'))", "dollars": f"insert into t values ($1, $k${KEY}$k$)",
              "comment": f"{PLAIN} -- {KEY}"}


def connector(name, kind, **options):
    return authenticator(name, kind, out=["out/#"], **options).replace("[[authenticator]]", "[[connector]]")


class AdministrationTest(SharedNodeTest):
    @classmethod
    def start(cls, config=""):
        cls.godwit = cls.owner().make_godwit('[http]\ntokens_file = "tokens"\n' + config, anonymous=True)
        tokens = make_tokens(cls.godwit.folder / "tokens")
        port = cls.godwit.start().nodes[0].ports.http
        cls.viewer, cls.operator, cls.admin = (Admin(port, token) for token in tokens.values())


class Keys(AdministrationTest):
    @classmethod
    def setUpClass(cls):
        service, provider = cls.enterClassContext(Webhook()), cls.enterClassContext(JwksServer(SIGNER))
        provider.status = 403  # The failure must not quote the key either.
        database = f"postgresql://godwit@127.0.0.1:{reserve_ports(1)[0]}/iot"
        body = ["u=${username}", "p=${password}", *(f"key{number}={KEY}-body" for number in range(8))]
        cls.start(jwt(key_file=None, jwks_url=f"{provider.url}?key={KEY}-jwks")
                  + authenticator("service", "http", url=f"{service.url}/{KEY}-url", body=body)
                  + authenticator("table", "postgresql", url=database,
                                  query=f"select decrypt(hash,\n'{KEY}-query') as password_hash from t where name = $1")
                  + connector("hook", "webhook", url=f"{service.url}?code={KEY}-hook")
                  + "".join(connector(name, "postgresql", url=database, statement=text, parameters=["payload"])
                            for name, text in (STATEMENTS | {"plain": PLAIN}).items()))

    def test_only_an_admin_reads_keys_in_the_configuration(self):
        for place in "jwks", "url", "body", "query", "hook":
            self.assertIn(f"{KEY}-{place}", self.admin.get("/config")["toml"])
        for lower in self.viewer, self.operator:
            text = lower.get("/config")["toml"]
            self.assertEqual([line for line in text.splitlines() if KEY in line], [])
            self.assertEqual(tomllib.loads(text)["connector"][-1]["statement"], PLAIN)

    def test_only_an_admin_reads_keys_in_a_connector(self):
        for name in "hook", *STATEMENTS:
            shown = [KEY in str(one.get("/connectors/{name}", name=name)) for one in (self.viewer, self.operator, self.admin)]
            self.assertEqual(shown, [False, False, True], name)
        self.assertIn(PLAIN, str(self.viewer.get("/connectors/{name}", name="plain")))

    def test_no_list_shows_a_key_to_a_viewer(self):
        self.attempt(self.godwit, None, SIGNER.token())
        paths = [path for method, path in self.viewer.routes() if method == "GET" and "{" not in path]
        self.assertEqual([path for path in paths if KEY.encode() in self.viewer.raw("GET", path)[2]], [])

    def test_a_masked_statement_is_not_stored(self):
        options = tomllib.loads(self.godwit.config)["connector"][-1] | {"statement": "***"}
        del options["name"]
        self.assertIn("*** hides", self.admin.problem("PUT", "/connectors/{name}", name="copy", options=options).detail)


class Payloads(AdministrationTest):
    @classmethod
    def setUpClass(cls):
        cls.start()

    def setUp(self):
        self.reader = self.login(self.godwit)
        self.reader.subscribe("#")

    def assert_published(self, body, payload):
        with self.subTest(body[:200]):
            status, _, answer = self.operator.raw("POST", "/publish", body.encode())
            self.assertEqual(status, 200, answer)
            self.assertEqual(self.reader.receive_message().payload.decode(), payload)

    def test_an_object_or_array_arrives_byte_for_byte(self):
        for payload in ('{"on":true}', "{}", "[]", '{ "z": 1.10,\r\n\t"a": 123456789012345678901234567890 }', '[1, {"a": null}]',
                        r'{"text": "}]\"\\", "é": "\u00e9𝄞\u0000"}', '{"payload": {"topic": "other"}, "qos": 9}',
                        json.dumps({f"m{number}": number for number in range(2000)}), "[" * 100 + "]" * 100):
            self.assert_published(f'{{"topic": "payload", "payload": {payload}}}', payload)
            self.assert_published(f'{{\n  "payload" :\n{payload} ,"qos": 1, "topic": "t/{{"}}\n', payload)

    def test_a_text_stays_a_text(self):
        self.assert_published(json.dumps({"topic": "t", "payload": '{"on": true}'}), '{"on": true}')

    def test_a_bad_request_publishes_nothing(self):
        for rest in ('{"on": True}}', '{"a": 1}', '{"a": 1]}', '{"a": 1,}}', '{}, "encoding": "base64"}',
                     '{}, "payload_base64": "eA=="}', '{"a": "\\'):
            self.assertEqual(self.operator.raw("POST", "/publish", '{"topic": "t", "payload": ' + rest)[0], 400, rest)
        self.reader.expect_silence()


if __name__ == "__main__":
    unittest.main()
