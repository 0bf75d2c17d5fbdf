"""Pre-shared keys on TLS listeners, with mosquitto_pub and openssl s_client."""

import os
import unittest

from kit import mqtt_packets, programs
from kit.broker import run, table
from kit.s_client import SClient, psk_flags, psk_lines
from kit.tls_broker import TlsTest, listener

KEY, OTHER = "0123456789abcdef", "fedcba9876543210"
VERSIONS = ("-tls1_2", "-tls1_3")
KEYS_ONLY = table("listener.tls", bind="127.0.0.1:0", psk_file="keys")
ACCEPTED, PRESENT = b"\x20\x02\x00\x00", b"\x20\x02\x01\x00"


def connect(client_id=""):
    """Returns a CONNECT of MQTT 3.1.1. With a client id, the session is persistent."""
    flags = b"\x00" if client_id else b"\x02"
    return mqtt_packets.packet(1, 0, b"\x00\x04MQTT\x04" + flags + b"\x00\x00" + mqtt_packets.text(client_id))


class PreSharedKeys(TlsTest):
    def start(self, config):
        broker = self.make_broker(config=table("access", rules_file="rules") + config, bind=())
        broker.write("rules", "allow everyone any users/%u/#\n")
        # PowerShell saves files in this way.
        (broker.folder / "keys").write_text(psk_lines(porch=KEY, shed=OTHER), encoding="utf-16", newline="\r\n")
        self.port = broker.start().ports_of("tls")[0]
        return broker

    def connack(self, *flags, client_id=""):
        with SClient(self.port, *flags) as client:
            return client.ask(connect(client_id))

    def alert(self, *flags):
        with SClient(self.port, *flags) as client:
            return client.alert()

    def test_the_identity_is_the_user_and_owns_its_session(self):
        self.start(KEYS_ONLY)
        login = ("--psk-identity", "porch", "--psk", KEY.encode().hex(), "-V", "5", "-q", "1", "-m", "on")
        self.assertEqual(programs.mosquitto_pub(self.port, *login, "-t", "users/porch/a"), (0, ""))
        self.assertIn("Not authorized", programs.mosquitto_pub(self.port, *login, "-t", "users/shed/a")[1])
        self.assertEqual(self.connack("-tls1_2", *psk_flags("porch", KEY), client_id="lamp"), ACCEPTED)
        self.assertNotEqual(self.connack("-tls1_3", *psk_flags("shed", OTHER), client_id="lamp")[3], 0)
        self.assertEqual(self.connack("-tls1_3", *psk_flags("porch", KEY), client_id="lamp"), PRESENT)

    def test_an_unknown_identity_fails_as_a_wrong_key_does(self):
        named = table("tls.certificate", certificate_file=self.server.certificate, key_file=self.server.key)
        broker = self.start(KEYS_ONLY + named)
        for version in VERSIONS:
            self.assertEqual(self.alert(version, *psk_flags("porch", OTHER)), self.alert(version, *psk_flags("nobody", KEY)))
            self.assertTrue(self.alert(version, "-servername", "localhost"))
        for what in ("binder does not verify", "decryption failed or bad record mac"):
            broker.wait_for_count("stream_refused", 2, what=what)

    def test_keys_beside_required_certificates(self):
        self.start(listener(self.server, psk_file="keys", client_certificates="required", identity="common_name",
                            client_ca_file=self.authority.certificate))
        gate = self.authority.issue_client("gate")
        for version in VERSIONS:
            self.assertEqual(self.connack(version, *psk_flags("porch", KEY)), ACCEPTED)
            self.assertEqual(self.connack(version, "-cert", gate.certificate, "-key", gate.key), ACCEPTED)
            self.assertEqual(self.connack(version, *psk_flags("nobody", KEY)), b"")

    def test_an_identity_that_is_offered_and_not_proven_is_no_login(self):
        self.start(listener(self.server, psk_file="keys"))
        # The key does not suit this hash, so the handshake goes on with the certificate.
        flags = ("-tls1_3", "-ciphersuites", "TLS_AES_256_GCM_SHA384")
        self.assertNotEqual(self.connack(*flags, *psk_flags("porch", OTHER))[3], 0)

    def test_a_removed_key_is_noticed_without_a_signal_and_has_no_ticket(self):
        broker = self.start(KEYS_ONLY + table("tls", reload_check_seconds=1))
        ticket = broker.folder / "ticket"
        for version in VERSIONS:
            self.assertEqual(self.connack(version, *psk_flags("porch", KEY), "-sess_out", ticket), ACCEPTED)
        self.assertFalse(ticket.exists())
        os.replace(broker.write("keys.new", psk_lines(gate=KEY)), broker.folder / "keys")
        broker.wait_for_event("certificates_reloaded")
        for version in VERSIONS:
            self.assertEqual(self.connack(version, *psk_flags("porch", KEY)), b"")
            self.assertEqual(self.connack(version, *psk_flags("gate", KEY)), ACCEPTED)

    def test_a_wrong_line_is_named_and_changes_nothing(self):
        broker = self.start(KEYS_ONLY)
        broker.write("keys", "# keys\nporch:opensesame\n")
        self.assertFalse(broker.reload())
        broker.wait_for_event("reload_refused")
        for text in (str(broker.log()), run("config", "check", "--config", "godwit.toml", cwd=broker.folder).stderr):
            self.assertIn("keys:2: the key must be hexadecimal", text)
            self.assertNotIn("opensesame", text)
        self.assertEqual(self.connack(*psk_flags("porch", KEY)), ACCEPTED)


if __name__ == "__main__":
    unittest.main()
