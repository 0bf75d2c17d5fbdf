"""A device resumes its DTLS session from a new port, for as long as a full handshake would admit it."""

import unittest

from dtls_nodes import KEY, KEYS_ONLY, OTHER, PING, PONG, DtlsTest
from kit import coap
from kit.broker import table, wait_until
from kit.s_client import SClient, psk_flags, psk_lines
from kit.tls_broker import listener

PORCH = psk_flags("porch", KEY)
# With this key only a resumed handshake succeeds.
KEYLESS = psk_flags("porch", "not the key")


class ResumptionTest(DtlsTest):
    def start_resuming(self, listeners=KEYS_ONLY, seconds=3600, **options):
        self.broker = self.start(listeners + table("coap", dtls_resumption_seconds=seconds, **options))

    def with_certificates(self, **options):
        return listener(self.server, "coaps", client_certificates="required", identity="common_name",
                        client_ca_file=self.authority.certificate, **options)

    def save(self, *login, name="session"):
        """Makes a full handshake, and returns the flags that resume its session."""
        file = str(self.broker.folder / name)
        self.assertEqual(self.s_client(*login, "-sess_out", file).ask(PING), PONG)
        return "-sess_in", file

    def save_certified(self, certificate):
        return self.save("-cert", certificate.certificate, "-key", certificate.key)

    def resumes(self, *flags):
        return self.s_client(*flags).ask(PING) == PONG


class Resumption(ResumptionTest):
    def check_user(self, user, *flags):
        """s_client never repeats a request, so the one that follows its Finished must be served."""
        client = self.s_client(*flags)
        for number, (owner, code) in enumerate(((user, "2.04"), ("shed", "4.03"))):
            request = coap.Message(coap.CON, coap.POST, number, b"t", coap.options_of(f"/ps/users/{owner}/a"))
            while (answer := coap.decode(client.ask(request.encode()) if request else client.receive())).code == coap.EMPTY:
                request = None
            answer.expect(code)
        return client

    def test_a_key_keeps_its_user_until_it_is_changed_or_removed(self):
        self.start_resuming()
        for keys in ({"porch": OTHER}, {"shed": OTHER}):
            self.broker.write("keys", psk_lines(porch=KEY))
            self.assertTrue(self.broker.reload())
            session = wait_until(lambda: self.resumes(*PORCH) and self.save(*PORCH), "the key")
            resumed = self.check_user("porch", *KEYLESS, *session)
            self.broker.write("keys", psk_lines(**keys))
            self.assertTrue(self.broker.reload())
            self.assertEqual(resumed.receive(), b"")
            self.assertFalse(self.resumes(*PORCH, *session))
        self.assertEqual(self.broker.metric("godwit_dtls_resumed_total"), 2)

    def test_a_certificate_keeps_its_user_until_it_is_revoked(self):
        gate = self.authority.issue_client("gate")
        self.start_resuming(self.with_certificates(crl_file=self.authority.revocation_list()))
        session = self.save_certified(gate)
        resumed = self.check_user("gate", *session)
        self.authority.revoke(gate)
        self.authority.revocation_list()
        self.assertTrue(self.broker.reload())
        self.assertEqual(resumed.receive(), b"")
        self.broker.wait_for_event("dtls_closed", user="gate")
        self.assertFalse(self.resumes(*session))

    def test_a_listener_keeps_as_many_sessions_as_peers(self):
        self.start_resuming(dtls_peers_max=2)
        sessions = [self.save(*PORCH, name=name) for name in "abc"]
        self.assertEqual([self.resumes(*KEYLESS, *session) for session in sessions], [False, True, True])

    def test_nothing_is_resumed_without_the_option(self):
        self.broker = self.start(KEYS_ONLY)
        self.assertFalse(self.resumes(*KEYLESS, *self.save(*PORCH)))


class Slow(ResumptionTest):
    def test_use_does_not_prolong_a_session(self):
        self.start_resuming(seconds=4)
        session = self.save(*PORCH)
        self.assertTrue(self.resumes(*KEYLESS, *session))
        wait_until(lambda: not self.resumes(*KEYLESS, *session), "the end of the session")

    def test_a_session_ends_with_its_certificate(self):
        self.start_resuming(self.with_certificates())
        session = self.save_certified(self.authority.issue_client("brief", days=(-1, 6 / 86400)))
        self.assertTrue(self.resumes(*session))
        wait_until(lambda: not self.resumes(*session), "the end of the certificate")

    def test_a_resumption_survives_the_loss_of_any_datagram_of_its_handshake(self):
        self.start_resuming()
        session = self.save(*PORCH)
        for lost in range(1, 6):
            self.enterContext(SClient(self.relay(lost), "-dtls1_2", *KEYLESS, *session))
        wait_until(lambda: self.broker.metric("godwit_dtls_resumed_total") == 5, "five resumptions")


if __name__ == "__main__":
    unittest.main()
