"""Logs in with the tokens of npm's oidc-provider, which is installed at the first run."""

import json
import unittest
import urllib.parse
import urllib.request

from identity import real_provider
from identity.harness import NOT_AUTHORIZED, IdentityTest, authenticator
from identity.tokens import new_key
from kit.broker import DEADLINE_SECONDS
from kit.reserved_ports import reserve_ports

AUDIENCE = "urn:example:godwit"


class RealProvider(IdentityTest):
    def setUp(self):
        self.port, = reserve_ports(1)
        self.issuer = f"http://127.0.0.1:{self.port}"

    def start_provider(self, algorithm, *keys):
        return real_provider.start(self, "provider.mjs", self.port, algorithm, real_provider.key_file(self.make_folder(), *keys))

    def start_broker(self):
        config = authenticator("fleet", "jwt", jwks_url=f"{self.issuer}/jwks", issuer=self.issuer, audience=AUDIENCE,
                               roles_claim="scope")
        return self.start_godwit(config, rules="allow role sensor publish things/%u\n")

    def token(self, scope="reader sensor", resource=AUDIENCE):
        form = urllib.parse.urlencode({"grant_type": "client_credentials", "client_id": "thing1", "scope": scope,
                                       "client_secret": "the secret of thing1", "resource": resource})
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f"{self.issuer}/token", form.encode(), DEADLINE_SECONDS) as answer:
            return json.load(answer)["access_token"]

    def test_scopes_become_roles_and_a_token_for_another_service_is_refused(self):
        self.start_provider("RS256", new_key("RS256"))
        godwit = self.start_broker()
        self.assertLess(self.login(godwit, None, self.token()).publish("things/thing1", qos=1), 0x80)
        reader = self.login(godwit, None, self.token("reader"))
        self.assertEqual(reader.publish("things/thing1", qos=1), NOT_AUTHORIZED)
        self.assert_refused(godwit, None, self.token(resource="urn:example:billing"), "fleet", "another audience")

    def test_the_broker_follows_a_rotation(self):
        first, second = new_key("PS256"), new_key("ES256")
        provider = self.start_provider("PS256", first)
        godwit = self.start_broker()
        old = self.token()
        connected = self.login(godwit, None, old)
        provider.kill()
        self.login(godwit, None, old)

        provider = self.start_provider("ES256", second, first)
        self.login(godwit, None, self.token())
        self.login(godwit, None, old)
        provider.kill()

        self.start_provider("EdDSA", new_key("EdDSA"))
        godwit.reload(godwit.config + "jwks_refresh_seconds = 1\n")
        self.login(godwit, None, self.token())
        self.assert_refused(godwit, None, old, "fleet", "kid")
        connected.ping()


if __name__ == "__main__":
    unittest.main()
