"""A token gives no more than its issuer meant, and the tokens of common providers get in."""

import hashlib
import ssl
import unittest
import uuid

from jwcrypto.common import base64url_encode

from identity.harness import BAD_CREDENTIALS, listener
from identity.shared_node import ALLOWED, DENIED, GATEWAYS, KEYS, NO_LOGIN, SIGNER, SharedNodeTest, entry, jwt
from identity.tokens import Signer
from kit import mqtt_packets as mqtt
from kit import tls_broker, tls_client, websocket_client
from kit.amqp import AmqpClient, Ended
from kit.certificates import Authority
from kit.http_door import DoorClient
from kit.members import KEPT

token = SIGNER.token
GROUPS = [str(uuid.uuid5(uuid.NAMESPACE_OID, str(number))) for number in range(200)]


def by_jwt(text):
    return {"authentication_method": "JWT", "authentication_data": text.encode()}


class TokenTest(SharedNodeTest):
    def accepted(self, **claims):
        return self.login(self.godwit, None, token(**claims))

    def refused(self, cause, by="fleet", **claims):
        with self.subTest(str(claims)[:200]):
            self.assert_refused(self.godwit, None, token(**claims), by, cause)

    def assert_no_renewal(self, renewed, **connect):
        client = self.login(self.godwit, properties=by_jwt(token()), **connect)
        client.send(mqtt.packet(mqtt.AUTH, 0, b"\x19" + mqtt.properties(by_jwt(renewed))))
        client.expect(mqtt.DISCONNECT)


class Purposes(TokenTest):
    @classmethod
    def setUpClass(cls):
        config = GATEWAYS + jwt(roles_claim="groups", attribute_claims=["site=place.site"])
        cls.godwit = cls.owner().start_godwit(config, files=KEYS)

    def test_a_logout_token_is_no_login(self):
        for kind in "logout+jwt", "application/Logout+JWT", "secevent+jwt", "dpop+jwt":
            self.refused("logout token", header={"typ": kind})
        self.refused("logout token", typ="Logout")
        self.refused("logout token", header={"typ": "JWT"}, events={"http://schemas.openid.net/event/backchannel-logout": {}})
        self.assert_publish(NO_LOGIN, token(header={"typ": "logout+jwt"}))
        self.assert_no_renewal(token(typ="Logout"))

    def test_a_refresh_token_is_no_login(self):
        for claim, kind in (("typ", "Refresh"), ("typ", "Offline"), ("token_use", "refresh"), ("token_type", "refresh"),
                            ("type", "refresh"), ("token_type", "refresh_token")):
            self.refused("refresh token", **{claim: kind})

    def test_access_and_id_tokens_get_in_without_options(self):
        for claims in ({"header": {"typ": "at+jwt"}}, {"typ": "Bearer", "scope": "offline_access"}, {"typ": "ID"},
                       {"token_use": "id"}, {"type": "access"}, {"typ": 7, "events": ["door"]}, {"cnf": {}}):
            self.accepted(**claims)

    def test_a_pointer_does_not_stand_for_a_claim_that_rules_need(self):
        for claim in "groups", "acl", "place":
            self.refused(f"points to the claim {claim}", _claim_names={claim: "src1"})
        self.refused("points to the claim groups", _claim_names={"groups": "src1"}, groups=[])
        for flag in True, "true":
            self.refused("points to the claim groups", hasgroups=flag)
        self.accepted(_claim_names={"address": "src1"}, hasgroups=False)
        self.accepted(hasgroups=True, groups=["staff"])

    def test_clientid_override_must_be_the_client_id(self):
        acl = [entry("allow", "all", "devices/${clientid}/#")]
        bound = token(clientid_override="pump-7", acl=acl)
        for other in "valve-1", "Pump-7", "thing1", "":
            self.assert_refused(self.godwit, None, bound, "fleet", "clientid_override", client_id=other)
        self.assert_rights(self.login(self.godwit, None, bound, client_id="pump-7"), ["devices/pump-7/a"], ["devices/valve-1/a"])
        self.assert_no_renewal(bound, client_id="valve-1")
        self.refused("clientid_override", clientid_override=7)
        self.accepted(clientid_override="")

    def test_at_a_gateway_clientid_override_must_be_the_user_name(self):
        self.assert_publish(NO_LOGIN, token(clientid_override="pump-7"))
        bound = token(clientid_override="thing1", acl=[entry("allow", "all", "devices/${clientid}/#")])
        self.assert_publish(ALLOWED, bound, "devices/thing1/a")
        self.assert_publish(DENIED, bound, "devices/valve-1/a")


class Holders(TokenTest):
    @classmethod
    def setUpClass(cls):
        cls.authority = authority = Authority(cls.owner().make_folder())
        server = authority.issue("server")
        cls.own, cls.other = (authority.issue_client(name, "thing1") for name in ("own", "other"))
        text = cls.own.text()
        digest = hashlib.sha256(ssl.PEM_cert_to_DER_cert(text[text.index(ssl.PEM_HEADER):])).digest()
        cls.cnf = {"x5t#S256": base64url_encode(digest)}
        cls.bound = token(cnf=cls.cnf)
        secure = "".join(tls_broker.listener(server, kind, client_certificates="optional", client_ca_file=authority.certificate)
                         for kind in ("tls", "wss", "https", "amqps"))
        cls.godwit = cls.owner().start_godwit("io_threads = 1\n" + listener("tcp") + GATEWAYS + secure + jwt(), files=KEYS)

    def shows(self, certificate):
        return tls_client.wrap(tls_client.context(self.authority, certificate))

    def over(self, kind, wrap, password=None):
        return self.attempt(self.godwit, None, password or self.bound, port=self.godwit.ports_of(kind)[0], wrap=wrap)

    def test_a_bound_token_needs_tls(self):
        self.refused("cnf", cnf=self.cnf)
        self.assert_publish(NO_LOGIN, self.bound)
        self.assert_no_renewal(self.bound)

    def test_a_bound_token_needs_its_certificate_also_in_a_resumed_session(self):
        for version in ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3:
            for certificate, reason in (self.own, 0), (self.other, BAD_CREDENTIALS), (None, BAD_CREDENTIALS):
                with self.subTest(version=version, certificate=certificate):
                    tls = tls_client.context(self.authority, certificate, version)
                    self.assertEqual(self.over("tls", tls_client.wrap(tls)).connack.reason, reason)
                    session = self.over("tls", tls_client.wrap(tls), token()).socket.session
                    again = self.over("tls", tls_client.wrap(tls, session=session))
                    self.assertEqual((again.socket.session_reused, again.connack.reason), (True, reason))

    def test_a_renewal_sees_the_certificate(self):
        port = self.godwit.ports_of("tls")[0]
        client = self.login(self.godwit, port=port, wrap=self.shows(self.own), properties=by_jwt(self.bound))
        client.send(mqtt.packet(mqtt.AUTH, 0, b"\x19" + mqtt.properties(by_jwt(token(cnf=self.cnf)))))
        self.assertEqual(client.expect(mqtt.AUTH).reason, 0)
        self.assert_no_renewal(self.bound, port=port, wrap=self.shows(self.other))

    def test_https_keeps_no_login_for_another_certificate(self):
        for certificate, status in (self.own, 200), (self.other, 401), (None, 401), (self.own, 200):
            fields = {"Authorization": f"Bearer {self.bound}"}
            with DoorClient(self.godwit.ports_of("https_door")[0], fields, self.shows(certificate)) as door:
                door.topic("POST", "t", b"x").expect(status)

    def test_websocket_and_amqp_compare_the_certificate(self):
        def send(certificate):
            with AmqpClient(self.godwit.ports_of("amqps")[0], ("thing1", self.bound), wrap=self.shows(certificate)) as client:
                return client.sender().send(b"x", address="t")

        for certificate, reason in (self.own, 0), (self.other, BAD_CREDENTIALS):
            client = self.over("wss", lambda plain: websocket_client.wrap()(self.shows(certificate)(plain)))
            self.assertEqual(client.connack.reason, reason)
        self.assertEqual(send(self.own), "accepted")
        self.assertRaises(Ended, send, self.other)

    def test_a_binding_that_cannot_be_verified_is_refused(self):
        for cnf in ({"jkt": self.cnf["x5t#S256"]}, {"jwk": SIGNER.jwk()}, self.cnf | {"kid": "k"}, {"x5t#S256": ""},
                    {"x5t#S256": 1}, "text", [self.cnf]):
            self.assertEqual(self.over("tls", self.shows(self.own), token(cnf=cnf)).connack.reason, BAD_CREDENTIALS, cnf)


class Options(TokenTest):
    @classmethod
    def setUpClass(cls):
        by_issuer = {"typed": {"token_type": "at+jwt"},
                     "claimed": {"required_claims": ["acl", "scope=mqtt", "realm.roles=device", "verified=true", "ver=2"]},
                     "cognito": {"audience_claim": "client_id", "required_claims": ["token_use=access"],
                                 "user_claim": "username", "roles_claim": "cognito:groups"},
                     "plural": {"audience": None, "audiences": ["web", "api://app"]},
                     "listed": {"audience": ["web", "api://app"]},
                     "both": {"audience": "web", "audiences": ["api://app"]}}
        config = "".join(jwt(name, issuer=name, **options) for name, options in by_issuer.items())
        cls.godwit = cls.owner().start_godwit(config, files=KEYS, rules="allow role sensor publish u/%u\n")

    def test_token_type_keeps_id_tokens_out(self):
        for kind in "at+jwt", "application/at+JWT":
            self.accepted(iss="typed", header={"typ": kind})
        for kind in "JWT", None, ["at+jwt"]:
            self.refused("token_type", "typed", iss="typed", header={"typ": kind}, typ="at+jwt")

    def test_required_claims_keep_id_tokens_out(self):
        good = {"iss": "claimed", "acl": [], "scope": "openid mqtt", "realm": {"roles": ["a", "device"]}, "verified": True, "ver": 2}
        self.accepted(**good)
        self.accepted(**good | {"scope": ["mqtt"], "verified": "true", "ver": "2"})
        for claim, value in (("acl", None), ("scope", "openid mqtt:read"), ("scope", None), ("realm", "device"),
                             ("realm", {"roles": "no device"}), ("verified", False), ("ver", 20)):
            self.refused(f"lacks {claim}", "claimed", **good | {claim: value})

    def test_the_access_token_of_cognito(self):
        access = {"iss": "cognito", "aud": None, "client_id": "godwit", "token_use": "access", "username": "ann",
                  "cognito:groups": ["sensor"]}
        self.assert_rights(self.accepted(**access), ["u/ann"], ["u/thing1"])
        self.refused("client_id", "cognito", **access | {"client_id": "other", "aud": "godwit"})
        self.refused("client_id", "cognito", **access | {"client_id": None, "aud": "godwit", "token_use": "id"})
        self.refused("token_use", "cognito", **access | {"token_use": "id"})

    def test_one_of_several_audiences_will_do(self):
        for name in "plural", "listed", "both":
            for audience in "web", "api://app", ["account", "api://app"]:
                self.accepted(iss=name, aud=audience)
            for audience in "api", "", [], [""], None:
                self.refused("audience", name, iss=name, aud=audience)

    def test_an_option_that_would_check_nothing_is_refused(self):
        for name, value in ("audience", []), ("audiences", [""]), ("audience_claim", ""), ("required_claims", ["=access"]):
            done = self.make_godwit(jwt(**{name: value}), files=KEYS).check()
            self.assertNotEqual(done.returncode, 0, name)
            self.assertIn(name, done.stderr)


class OneIssuer(TokenTest):
    def test_each_audience_has_its_own_authenticator(self):
        config = jwt("web", audience="web") + jwt("between", issuer="other") + jwt("app", audience="app", user_claim="device")
        self.godwit = self.start_godwit(config, files=KEYS, rules="allow everyone publish u/%u\n", anonymous=True)
        self.assert_rights(self.accepted(aud="web", device="pump"), ["u/thing1"], ["u/pump"])
        self.assert_rights(self.accepted(aud="app", device="pump"), ["u/pump"], ["u/thing1"])
        self.refused("audience", "app", aud="third")
        self.refused("expired", "web", aud=["web", "app"], seconds=-600)
        self.assert_refused(self.godwit, None, Signer(kid=SIGNER.kid).token(aud="app", device="pump"), "app", "signature")


class ManyGroups(TokenTest):
    @classmethod
    def setUpClass(cls):
        rules = f"allow user witness any #\ndeny role {GROUPS[-1]} any g/locked\nallow role {max(GROUPS)} any g/#\n"
        cls.godwit = cls.owner().start_godwit(GATEWAYS + jwt(roles_claim="groups"), files=KEYS, rules=rules)
        # The filler stands for a provider's other claims, and for a signature by RSA. It is too much for Basic.
        cls.member = token(groups=GROUPS, filler="x" * 1000)

    def test_200_groups_count_over_every_protocol(self):
        self.assert_publish(ALLOWED, token(groups=GROUPS), "g/open")
        self.assert_publish(DENIED, token(groups=GROUPS), "g/locked")
        self.login(self.godwit, "thing1", self.member, version=mqtt.V311)
        with DoorClient(self.godwit.ports_of("http_door")[0], {"Authorization": f"Bearer {self.member}"}) as door:
            door.publish("g/open", b"x")

    def test_200_groups_judge_a_queue_after_a_restart(self):
        client = self.login(self.godwit, None, self.member, client_id="kept", **KEPT)
        self.assert_filters(client, ["g/#"], [])
        client.disconnect()
        self.godwit.kill()
        self.godwit.start()
        self.assert_rights(self.accepted(user="witness"), ["g/locked", "g/open"], [])
        client = self.login(self.godwit, None, self.member, client_id="kept", **KEPT)
        self.assertEqual(client.receive_message().topic, "g/open")

    def test_too_many_roles_or_rules_are_refused_and_not_cut_off(self):
        self.accepted(groups=[f"g{number}" for number in range(256)])
        self.refused("256", groups=[f"g{number}" for number in range(257)])
        topics = [f"t/{number}" for number in range(129)]
        self.assert_rights(self.accepted(acl=[entry("allow", "all", topics[:128])]), ["t/0", "t/127"], ["t/128"])
        self.refused("128", acl=[entry("allow", "all", topics)])


if __name__ == "__main__":
    unittest.main()
