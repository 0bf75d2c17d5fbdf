"""Logs in with tokens that jwcrypto has signed, and with keys from files and from a provider."""

import json
import pathlib
import signal
import ssl
import unittest

from jwcrypto import jwk
from jwcrypto.common import base64url_encode

from identity.harness import NOT_AUTHORIZED, UNAVAILABLE, IdentityTest, authenticator, example
from identity.tokens import AUDIENCE, ISSUER, JwksServer, Signer, jwks
from kit import mqtt_packets as mqtt
from kit import programs
from kit.broker import run
from kit.certificates import Authority, openssl
from kit.raw_client import RawClient
from kit.reserved_ports import reserve_ports


def table(name="fleet", **options):
    return authenticator(name, "jwt", **{"issuer": ISSUER, "audience": AUDIENCE} | options)


def by_method(token):
    return {"authentication_method": "JWT", "authentication_data": token.encode()}


class JwtTest(IdentityTest):
    def setUp(self):
        self.signer = Signer()
        self.folder = self.make_folder()

    def file(self, name, content):
        (self.folder / name).write_bytes(content)
        return str(self.folder / name)

    def start_with_provider(self, *keys, **options):
        self.provider = self.enterContext(JwksServer(self.signer, *keys))
        self.godwit = self.start_godwit(table(jwks_url=self.provider.url, **options))
        self.accepts(self.signer.token())

    def accepts(self, token):
        return self.login(self.godwit, None, token)

    def refuses(self, token, cause, by="fleet", **more):
        self.assert_refused(self.godwit, None, token, by, cause, **more)

    def wait_for_failure(self, cause):
        self.godwit.wait(lambda: any(cause in one["cause"] for one in self.godwit.events("authenticator_failed")), cause)


class Page(JwtTest):
    def test_the_examples_work(self):
        provider = self.enterContext(JwksServer(self.signer))
        self.godwit = self.start_godwit(example("jwt.md", {"https://id.example/jwks": provider.url}),
                                        rules=example("jwt.md", language="text") + "allow user watcher subscribe #\n")
        watcher = self.accepts(self.signer.token("watcher"))
        watcher.subscribe("#")
        token = self.signer.sign(example("jwt.md", language="json"))
        command = example("jwt.md", {"-p 1883": f"-p {self.godwit.port}", "$TOKEN": token}, "sh")
        self.assertEqual(programs.shell(command).end(), (0, []))
        self.assertEqual(watcher.receive_message().payload, b"21.5")
        self.assertEqual(self.accepts(token).publish("sites/rome/thing1/t", qos=1), NOT_AUTHORIZED)

        client = self.accepts(self.signer.token(**json.loads(example("jwt.md", language="json", number=1))))
        for topic in ("things/thing1/config", "things/thing2/t"):
            self.assertEqual(client.publish(topic, qos=1), NOT_AUTHORIZED)
        client.publish("things/thing1/t", qos=1)
        self.assertEqual(watcher.receive_message().topic, "things/thing1/t")

    def test_auth_renews_the_rights_and_a_forged_token_ends_the_connection(self):
        self.start_with_provider()
        client = self.login(self.godwit, properties=by_method(self.signer.token(acl=[])))
        self.assertEqual(client.publish("a", qos=1), NOT_AUTHORIZED)

        def renew(signer):
            client.send(mqtt.packet(mqtt.AUTH, 0, b"\x19" + mqtt.properties(by_method(signer.token(acl={"pub": ["a"]})))))

        renew(self.signer)
        self.assertEqual(client.expect(mqtt.AUTH).reason, 0)
        self.assertLess(client.publish("a", qos=1), 0x80)
        renew(Signer(kid=self.signer.kid))
        self.assertEqual(client.expect(mqtt.DISCONNECT).reason, NOT_AUTHORIZED)


class Tokens(JwtTest):
    def test_each_algorithm_verifies_what_was_signed_and_nothing_else(self):
        rsa, secret = Signer("RS256"), Signer("HS256")
        sizes = ("256", "384", "512")
        public = [Signer(family + size, key=rsa.key) for family in ("RS", "PS") for size in sizes]
        public += [Signer("ES" + size) for size in sizes]
        public += [Signer("EdDSA"), Signer("EdDSA", key=jwk.JWK.generate(kty="OKP", crv="Ed448"))]
        shared = [Signer("HS" + size, key=secret.key, issuer="shared") for size in sizes]
        self.godwit = self.start_godwit(
            table(key_file=self.file("keys", jwks(*public)))
            + table("shared", issuer="shared", secret_file=str(secret.write_secret(self.folder / "secret"))))
        for signer in public + shared:
            with self.subTest(signer.algorithm):
                token, by = signer.token(), "shared" if signer in shared else "fleet"
                self.accepts(token)
                signed, signature = token.rsplit(".", 1)
                self.refuses(signer.token("other").rsplit(".", 1)[0] + "." + signature, "signature is wrong", by)
                self.refuses(f"{signed}.{signature[:16]}", "signature is wrong", by)
                self.refuses(f"{signed}.{'A' * len(signature)}", "signature is wrong", by)

    def test_the_type_of_the_key_decides_the_algorithm(self):
        self.signer = Signer("RS256")
        self.start_with_provider()
        # HMAC pads its key with zeros, so the first secret signs as the empty one does.
        for secret in (bytes(32), self.signer.key.export_to_pem()):
            forger = Signer("HS256", key=jwk.JWK(kty="oct", k=base64url_encode(secret)), kid=self.signer.kid)
            self.refuses(forger.token(), "does not allow HS256")
        self.refuses(self.signer.token(header={"alg": "PS256"}), "signature is wrong")
        self.refuses(self.signer.token(header={"alg": "none"}).rsplit(".", 1)[0] + ".", "alg is none")
        self.refuses(self.signer.token(header={"crit": ["b64"], "b64": True}), "crit")

    def test_a_token_cannot_bring_its_own_key(self):
        self.start_with_provider()
        forger = Signer()
        other = self.enterContext(JwksServer(forger))
        self.refuses(forger.token(header={"jku": other.url, "x5u": other.url, "jwk": forger.jwk()}), "kid")
        self.assertEqual(self.attempt(self.godwit, None, forger.token(iss=other.url)).connack.reason, 0x86)
        self.assertEqual(self.godwit.logins("passed", "fleet"), 1)
        self.assertEqual(other.requests, [])

    def test_two_issuers_may_use_the_same_kid(self):
        second = Signer(issuer="second", kid=self.signer.kid)
        urls = [self.enterContext(JwksServer(signer)).url for signer in (self.signer, second)]
        self.godwit = self.start_godwit(table(jwks_url=urls[0]) + table("second", issuer="second", jwks_url=urls[1]))
        self.accepts(self.signer.token())
        self.accepts(second.token())
        self.refuses(second.token(iss=ISSUER), "signature is wrong")
        self.refuses(self.signer.token(iss="second"), "signature is wrong", "second")

    def test_bad_claims_are_refused_although_anonymous_clients_get_in(self):
        config = table(key_file=self.file("keys", jwks(self.signer)), roles_claim="roles", attribute_claims=["site"])
        self.godwit = self.start_godwit(config, anonymous=True)
        self.login(self.godwit)
        self.accepts(self.signer.token(exp=253_402_300_799)).ping()
        with_qos = [{"permission": "allow", "action": "all", "topic": "#", "qos": [3]}]
        for claims, cause in (
                ({"exp": None}, "no end"), ({"seconds": -1}, "expired"), ({"nbf": 2**33}, "not valid yet"),
                ({"iss": None}, "no issuer"), ({"aud": None}, "aud"), ({"aud": ["other"]}, "aud"),
                ({"sub": ""}, "claim sub"), ({"sub": "a\0b"}, "user name"), ({"sub": "a/b"}, "user name"),
                ({"site": "+"}, "attribute"), ({"site": "#"}, "attribute"), ({"acl": with_qos}, "claim acl"),
                ({"roles": [str(n) for n in range(257)]}, "more than 256"), ({"more": "x" * 20_000}, "16384 bytes")):
            with self.subTest(cause):
                self.refuses(self.signer.token(**claims), cause)
        self.refuses(self.signer.token() + "==", "base64url")

    def test_absent_empty_and_binary_credentials_let_nobody_in(self):
        self.start_with_provider()
        for name in (None, "", "\x01?SDK=Python"):
            self.login(self.godwit, name, self.signer.token())
            for password in (None, b"", b"..", b"\xff.\0.\xfe", self.signer.token().encode() + b"\0"):
                self.assertIn(self.attempt(self.godwit, name, password).connack.reason, (0x86, NOT_AUTHORIZED))


class Files(JwtTest):
    def test_a_reload_reads_each_form_of_a_key_file(self):
        issued = Authority(self.folder).issue("signer")
        certified = Signer(key=jwk.JWK.from_pem(pathlib.Path(issued.key).read_bytes()))
        rsa, edwards = Signer("RS256"), Signer("EdDSA")
        pkcs1 = openssl("rsa", "-pubin", "-RSAPublicKey_out", input_text=rsa.key.export_to_pem().decode())
        self.godwit = self.start_godwit(table(key_file=self.file("keys", json.dumps(self.signer.jwk()).encode())))
        self.accepts(self.signer.token())
        self.file("keys", (issued.text() + pkcs1).encode() + edwards.key.export_to_pem().replace(b"\n", b"\r\n"))
        self.godwit.reload()
        for signer in (certified, rsa, edwards):
            self.accepts(signer.token())
        self.refuses(self.signer.token(), "signature is wrong")

    def test_a_bad_key_stops_the_start(self):
        for option, content, cause in (
                ("key_file", b"", "neither PEM nor"),
                ("key_file", self.signer.key.export_to_pem(True, None), "private key"),
                ("key_file", jwk.JWK.generate(kty="RSA", size=1024).export_to_pem(), "1024 bits"),
                ("key_file", jwk.JWK.generate(kty="EC", crv="secp256k1").export_to_pem(), "curve other than"),
                ("secret_file", b"\n", "is empty"),
                ("secret_file", b"short\n", "fewer than 32 bytes"),
                ("secret_file", Signer("RS256").key.export_to_pem(), "belongs in key_file")):
            with self.subTest(cause):
                command = self.make_godwit(table(**{option: self.file("bad", content)})).nodes[0].command
                done = run(*command[command.index("serve"):])
                self.assertEqual(done.returncode, 2)
                self.assertRegex(done.stderr, f"fleet.*{option}.*{cause}")

    def test_a_bad_key_stops_the_reload(self):
        self.godwit = self.start_godwit(table(key_file=self.file("keys", jwks(self.signer))))
        self.file("keys", jwks(self.signer.jwk(x="AQ")))
        self.godwit.nodes[0].process.send_signal(signal.SIGHUP)
        self.godwit.wait(lambda: "key 1 is no valid public key" in self.godwit.log(), "the refused reload")
        self.accepts(self.signer.token())
        self.refuses(Signer(kid=self.signer.kid).token(), "signature is wrong")


class Provider(JwtTest):
    def test_a_rotation_during_a_storm_refuses_nobody_and_costs_one_fetch(self):
        self.start_with_provider(timeout_seconds=60)
        new = Signer()
        self.provider.publish(new)
        self.provider.answering.clear()
        clients = [self.enterContext(RawClient(self.godwit.port)) for _ in range(100)]
        for number, client in enumerate(clients):
            client.send(mqtt.Connect(password=new.token(f"thing{number}").encode()).encode())
        self.godwit.wait(lambda: len(self.provider.requests) == 2, "the fetch")
        self.accepts(self.signer.token())
        self.provider.answering.set()
        self.assertEqual({client.expect(mqtt.CONNACK).reason for client in clients}, {0})
        self.assertEqual(len(self.provider.requests), 2)

    def test_a_withdrawn_key_stops_working_without_any_new_token(self):
        other = Signer()
        self.start_with_provider(other, jwks_refresh_seconds=1)
        self.provider.publish(other)
        self.godwit.wait_for_event("jwks_loaded", keys="1")
        self.refuses(self.signer.token(), "kid")
        self.accepts(other.token())

    def test_a_published_secret_verifies_nothing(self):
        secret = Signer("HS256")
        self.start_with_provider(secret)
        self.assertIn("key 2 is a secret", self.godwit.wait_for_event("jwks_key_left_out")["cause"])
        self.refuses(secret.token(), "no usable key")

    def test_a_faulty_provider_leaves_the_last_good_keys(self):
        self.start_with_provider(jwks_refresh_seconds=1, timeout_seconds=2)
        provider, new = self.provider, Signer()
        elsewhere = self.enterContext(JwksServer(new))

        def check(cause):
            self.wait_for_failure(cause)
            self.refuses(new.token(), "last fetch of keys failed", reason=UNAVAILABLE)
            self.accepts(self.signer.token())

        for answer, cause in (({"status": 302, "headers": {"Location": elsewhere.url}, "body": jwks(new)}, "status 302"),
                              ({"status": 200, "body": b"<html>private words"}, "JSON is malformed"),
                              ({"body": jwks(new).ljust(10_000_000)}, "more than 256 KiB")):
            vars(provider).update(answer)
            check(cause)
        provider.answering.clear()
        check("2 s")
        self.assertEqual(elsewhere.requests, [])
        self.assert_not_logged(self.godwit, "private words")
        self.assertEqual(self.godwit.metric("godwit_authenticator_up"), 0)
        provider.publish(new)
        provider.answering.set()
        self.godwit.wait(lambda: self.godwit.metric("godwit_authenticator_up"), "the recovery")
        self.accepts(new.token())

    def test_the_keys_outlast_a_crash_but_not_a_new_address(self):
        self.start_with_provider()
        self.provider.status = 503
        self.godwit.kill()
        self.godwit.start()
        self.wait_for_failure("status 503")
        self.accepts(self.signer.token())
        self.godwit.reload(table(jwks_url=f"http://127.0.0.1:{reserve_ports(1)[0]}/jwks"))
        self.refuses(self.signer.token(), "last fetch of keys failed", reason=UNAVAILABLE)

    def test_keys_come_only_from_a_provider_with_a_trusted_certificate(self):
        authority = Authority(self.folder)
        issued = authority.issue("provider")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(issued.certificate, issued.key)
        url = self.enterContext(JwksServer(self.signer, tls=context)).url
        self.godwit = self.start_godwit(table(jwks_url=url))
        self.refuses(self.signer.token(), "certificate", reason=UNAVAILABLE)
        self.godwit.reload(table(jwks_url=url, ca_file=authority.certificate))
        self.accepts(self.signer.token())


if __name__ == "__main__":
    unittest.main()
