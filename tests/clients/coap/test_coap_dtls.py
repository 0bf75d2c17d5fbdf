"""DTLS with libcoap's clients for OpenSSL and GnuTLS, and with openssl s_client."""

import unittest

from dtls_nodes import CLIENTS, KEY, KEYS_ONLY, OTHER, PING, PONG, DtlsTest
from kit.broker import run, table
from kit.s_client import psk_flags, psk_lines


class Dtls(DtlsTest):
    def test_the_key_or_the_certificate_tells_the_user(self):
        self.start_with_certificates()
        logins = {"porch": ("-u", "porch", "-k", KEY), "gate": self.shows(self.authority.issue_client("gate"))}
        for client in CLIENTS:
            for user, login in logins.items():
                with self.subTest(client=client, user=user):
                    self.answer(client, f"users/{user}/a", *login, "-m", "put", "-e", client * 150)
                    self.assertIn(client * 150, self.answer(client, f"users/{user}/a", *login))
                    self.assertIn("4.03", self.answer(client, "users/shed/a", *login, "-m", "put", "-e", "x"))

    def test_refusals_are_logged_with_their_reason(self):
        revoked = self.authority.issue_client("revoked")
        nameless = self.authority.issue("nameless", subject="/O=nobody", usage="clientAuth")
        self.authority.revoke(revoked)
        broker = self.start_with_certificates(crl_file=self.authority.revocation_list())
        cases = {
            "the pre-shared key is wrong": psk_flags("porch", OTHER),
            "the identity is not in psk_file": psk_flags("nobody", KEY),
            "peer did not return a certificate": (),
            "certificate revoked": ("-cert", revoked.certificate, "-key", revoked.key),
            "the certificate does not have the name that tells its user": ("-cert", nameless.certificate, "-key", nameless.key),
        }
        for what, flags in cases.items():
            self.assertEqual(self.s_client(*flags).ask(PING), b"")
            broker.wait_for_event("dtls_refused", what=what)
        self.assertEqual(broker.metric("godwit_dtls_handshakes_total", outcome="failed"), len(cases))

    def test_a_handshake_in_small_fragments(self):
        self.start_with_certificates()
        small = self.authority.issue_client("small")
        flags = ("-mtu", "256", "-alpn", "x" * 250, "-cipher", "ECDHE-ECDSA-AES128-CCM8:@SECLEVEL=0")
        self.assertEqual(self.s_client(*flags, "-cert", small.certificate, "-key", small.key).ask(PING), PONG)

    def test_peers_are_closed_by_the_limit_by_a_reload_and_by_the_stop(self):
        broker = self.start(KEYS_ONLY + table("coap", dtls_peers_max=2))
        peers = []
        for login in (("porch", KEY), ("porch", KEY), ("shed", OTHER)):
            peers.append(self.s_client(*psk_flags(*login)))
            self.assertEqual(peers[-1].ask(PING), PONG)
        self.assertEqual(peers[0].receive(), b"")
        broker.write("keys", psk_lines(shed=OTHER))
        self.assertTrue(broker.reload())
        self.assertEqual(peers[1].receive(), b"")
        broker.wait_for_event("dtls_closed", user="porch", what="the pre-shared key was removed or changed")
        self.assertEqual(peers[2].ask(PING), PONG)
        broker.stop()
        self.assertEqual(peers[2].receive(), b"")

    def test_a_second_node_does_not_share_the_port(self):
        broker = self.start(KEYS_ONLY)
        config = broker.write("second.toml", KEYS_ONLY.replace(":0", f":{self.port}") + table("storage", enabled=False))
        done = run("serve", "--config", config, "--bind", "127.0.0.1:0", "--http-bind", "off", cwd=broker.folder)
        self.assertNotEqual(done.returncode, 0)
        self.assertRegex(done.stderr, rf"127.0.0.1:{self.port} \(UDP\): Address already in use.*ss -lunp")


class Loss(DtlsTest):
    def test_a_handshake_survives_the_loss_of_any_datagram(self):
        self.start_with_certificates()
        for login in (("-u", "porch", "-k", KEY), self.shows(self.authority.issue_client("porch"))):
            requests = {(client, lost): self.request(client, "users/porch/none", *login, port=self.relay(lost))
                        for client in CLIENTS for lost in range(1, 13)}
            for case, request in requests.items():
                with self.subTest(case=case, login=login[0]):
                    self.assertIn("4.04", "\n".join(request.end()[1]))


if __name__ == "__main__":
    unittest.main()
