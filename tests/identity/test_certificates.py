"""Certificates as fleets use them: ignored user names, bound client ids, revocation and bans."""

import contextlib
import json
import pathlib
import ssl
import unittest

from identity.harness import example
from kit import certificates, coap, mqtt_packets as mqtt, tls_client, websocket_client
from kit.amqp import AmqpClient, Ended
from kit.broker import run, spread_over, table
from kit.http_door import SMALL_STORE, DoorClient, login
from kit.raw_client import RawClient
from kit.s_client import SClient, psk_flags, psk_lines
from kit.tls_broker import TlsTest, listener

SDK = "?SDK=Python&Version=1.4.0"
KEY = "0123456789abcdef"
REVOKED = "godwit_tls_revoked_connections_total"
SLOTS_PER_TURN = 256


def id_of(file):
    shown = certificates.openssl("x509", "-noout", "-issuer_hash", "-serial", "-in", file)
    return shown.strip().replace("\nserial=", ":")


class CertificateTest(TlsTest):
    def setUp(self):
        self.authorities, self.requests = [self.authority], 0
        self.crl = self.folder / "lists.pem"
        self.write_lists()
        self.lost, self.spare = (self.authority.issue_client(name, "thing1") for name in ("lost", "spare"))

    def write_lists(self):
        self.crl.write_text("".join(pathlib.Path(one.revocation_list()).read_text() for one in self.authorities))

    def mutual(self, kind="tls", **options):
        usual = {"client_certificates": "required", "client_ca_file": self.authority.certificate,
                 "crl_file": str(self.crl), "identity": "common_name"}
        return listener(self.server, kind, **usual | options)

    def start(self, *listeners, threads=2):
        config = table("access", allow_anonymous=True, rules_file="rules") + table("tls", reload_check_seconds=0)
        self.broker = self.make_broker(config=config + SMALL_STORE + "".join(listeners), flags=spread_over(threads))
        self.broker.write("rules", "allow everyone any d/%c/#\nallow everyone any u/%u/#\nallow everyone any open/#\n")
        self.broker.write("keys", psk_lines(thing1=KEY))
        self.port = self.broker.start().ports_of("tls")[0]

    def revoke(self, certificate):
        self.authority.revoke(certificate)
        self.write_lists()
        self.assertTrue(self.broker.reload())

    def shows(self, certificate):
        return tls_client.wrap(tls_client.context(self.authority, certificate))

    def device(self, certificate, client_id="", reason=0, port=None, **connect):
        client = self.enterContext(RawClient(port or self.port, wrap=self.shows(certificate)))
        self.assertEqual(client.connect(client_id, **connect).reason, reason)
        return client

    def door(self, certificate, fields=None):
        return self.enterContext(DoorClient(self.broker.ports_of("https_door")[0], fields, self.shows(certificate)))

    def amqp(self, certificate, how="EXTERNAL"):
        return self.enterContext(AmqpClient(self.broker.ports_of("amqps")[0], how, wrap=self.shows(certificate)))

    def dtls(self, certificate):
        return self.enterContext(SClient(self.broker.ports_of("coaps")[0], "-dtls1_2",
                                         "-cert", certificate.certificate, "-key", certificate.key))

    def post(self, peer):
        self.requests += 1
        request = coap.Message(coap.CON, coap.POST, self.requests, b"t", coap.options_of("/ps/open/coap"), b"x")
        response = coap.decode(peer.ask(request.encode()))
        return (coap.decode(peer.receive()) if response.code == coap.EMPTY else response).code

    def assert_expelled(self, client):
        self.assertEqual([(one.kind, one.reason) for one in client.expect_closed()], [(mqtt.DISCONNECT, 0x98)])


class Names(CertificateTest):
    def test_the_example_takes_a_device_for_aws_iot_under_its_own_id_only(self):
        self.start(example("certificates.md", {
            "*:8883": "127.0.0.1:0", "server.pem": self.server.certificate, "server.key": self.server.key,
            "ca.pem": self.authority.certificate, "crl.pem": self.crl}), self.mutual())
        for claimed in (SDK, "thing2", None):
            client = self.device(self.lost, "thing1", user_name=claimed)
            self.assertEqual([client.publish(topic, qos=1) == 0x87 for topic in ("d/thing1", "u/thing1", "u/thing2")],
                             [False, False, True])
        for client_id in ("thing2", "", "$http/thing1/q"):
            self.device(self.lost, client_id, 0x85, user_name=client_id)
        self.broker.wait_for_event("connect_refused", detail="on this listener the client id must be the user name")
        with_defaults = self.broker.ports_of("tls")[1]
        self.device(self.lost, "thing1", 0x86, with_defaults, user_name=SDK)
        self.device(self.lost, "thing2", 0, with_defaults)

    def test_the_options_hold_for_keys_gateways_and_clients_without_a_certificate(self):
        self.start(self.mutual(psk_file="keys", user_name="ignored", client_id="user", client_certificates="optional"),
                   self.mutual("https", user_name="ignored"), self.mutual("amqps", user_name="ignored"))
        for client_id, reason in (("thing1", 0), ("thing2", 0x85)):
            with SClient(self.port, *psk_flags("thing1", KEY)) as client:
                self.assertEqual(client.ask(mqtt.Connect(client_id, user_name=SDK).encode())[3], reason)
        self.device(None, "thing2", 0x85, user_name="thing2")
        self.door(self.lost, login(SDK, "")).publish("u/thing1", b"x")
        self.assertEqual(self.amqp(self.lost, (SDK, "x")).sender("u/thing1").send(b"x"), "accepted")

    def test_a_user_name_cannot_be_ignored_if_nothing_else_names_the_client(self):
        file = self.folder / "wrong.toml"
        file.write_text(self.mutual(identity="none", user_name="ignored"))
        self.assertIn("needs identity or psk_file", run("config", "check", "--config", str(file)).stderr)


class Revocation(CertificateTest):
    def test_a_new_list_ends_the_revoked_connections_of_every_protocol(self):
        self.start(*map(self.mutual, ("tls", "wss", "https", "amqps", "coaps")))
        watcher = self.device(self.spare)
        watcher.subscribe("open/will")
        self.device(self.lost, "moves")  # The next connection is handed over to the thread of this one.
        client = self.device(self.lost, "moves", will=mqtt.Will("open/will", b"gone"))
        web = self.enterContext(RawClient(self.broker.ports_of("wss")[0],
                                          wrap=websocket_client.wrap(below=self.shows(self.lost))))
        self.assertEqual(web.connect().reason, 0)
        stream, door, amqp = self.door(self.lost).listen("u/thing1"), self.door(self.lost), self.amqp(self.lost)
        door.publish("open/http", b"x")
        peer, spare_peer, spare_door = self.dtls(self.lost), self.dtls(self.spare), self.door(self.spare)
        self.assertEqual([self.post(spare_peer), self.post(peer)], ["2.04"] * 2)
        self.revoke(self.lost)
        self.assert_expelled(client)
        self.assert_expelled(web)
        stream.rest()
        self.assertEqual((door.rest(), peer.receive()), (b"", b""))
        self.assertRaises(Ended, amqp.wait, lambda: False)
        self.broker.wait_for_event("certificate_revoked", client="moves")
        self.assertEqual(self.broker.metric(REVOKED), 5)
        self.assertEqual(self.broker.metric("godwit_dtls_closed_total", reason="revoked"), 1)
        self.assertEqual(self.post(spare_peer), "2.04")
        spare_door.publish("open/will", b"no will")
        self.assertEqual(watcher.receive_message().payload, b"no will")

    def test_a_revoked_ca_ends_resumed_connections_that_no_certificate_names(self):
        middle = certificates.Authority(self.folder, "middle", issuer=self.authority)
        leaf = middle.issue_client("leaf")
        pathlib.Path(leaf.certificate).write_text(leaf.text() + pathlib.Path(middle.certificate).read_text())
        self.authorities.append(middle)
        self.write_lists()
        self.start(self.mutual(identity="none"), self.mutual(crl_file=""))
        clients, tickets = [], {}
        for version in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3):
            tls = tls_client.context(self.authority, leaf, version=version)
            for is_resumed in (False, True, True):
                clients.append(client := self.client(tls=tls, session=tickets.get(tls)))
                self.assertEqual(client.connect().reason, 0)
                self.assertEqual(client.socket.session_reused, is_resumed)
                tickets[tls] = client.socket.session
        others = self.device(self.spare), self.device(leaf, port=self.broker.ports_of("tls")[1])
        self.revoke(middle)
        for client in clients:
            self.assert_expelled(client)
        for tls, ticket in tickets.items():
            with self.assertRaisesRegex(ssl.SSLError, "REVOKED"):
                self.client(tls=tls, session=ticket).socket.recv(1)
        for client in others:
            client.expect_silence()

    def test_a_list_reaches_beyond_one_turn_and_into_a_handshake(self):
        self.start(self.mutual(), threads=1)
        for _ in range(SLOTS_PER_TURN):
            self.assertEqual(self.enterContext(RawClient(self.broker.port)).connect().reason, 0)
        last = self.device(self.lost)
        with self.in_handshake(self.port, mqtt.Connect("slow").encode()):
            self.revoke(self.lost)
            self.assert_expelled(last)
        self.broker.wait_for_event("connect_refused", client="slow", detail="the certificate is revoked")

    def test_a_certificate_that_is_revoked_in_its_handshake_is_a_failed_login_over_http(self):
        for tables in ("", table("[tenant]", name="acme", user="acme-*")):
            with self.subTest(tables):
                self.lost = self.authority.issue_client(f"lost{len(tables)}")
                self.start(self.mutual(), self.mutual("https"), tables)
                request = b"POST /v1/topics/open/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n"
                with self.in_handshake(self.broker.ports_of("https_door")[0], request) as (slow, plain):
                    self.revoke(self.lost)
                self.assertRegex(self.first_answer(slow, plain), b"^HTTP/1.1 401 ")

    @contextlib.contextmanager
    def in_handshake(self, port, first_bytes):
        """Holds back the lost certificate during the block, and then sends it with these bytes."""
        slow = tls_client.ByHand(tls_client.context(self.authority, self.lost, version=ssl.TLSVersion.TLSv1_3))
        plain = self.enterContext(tls_client.plain_socket(port))
        plain.sendall(slow.begin())
        held = b""
        while not slow.done:
            held += slow.step(plain.recv(65536))
        yield slow, plain
        slow.tls.write(first_bytes)
        plain.sendall(held + slow.step(b""))

    def first_answer(self, slow, plain):
        while received := plain.recv(65536):
            slow.step(received)
            with contextlib.suppress(ssl.SSLWantReadError):
                return slow.tls.read()
        return b""


class Bans(CertificateTest):
    def ctl(self, *words):
        return run("ctl", *words, "--directory", str(self.broker.folder / "godwit-data"))

    def test_a_ban_keeps_one_certificate_out_of_every_protocol(self):
        self.start(self.mutual(identity="none"), *map(self.mutual, ("https", "amqps", "coaps")))
        client, other, amqp = self.device(self.lost, "c"), self.device(self.spare), self.amqp(self.lost)
        shown = json.loads(self.ctl("clients", "show", "c", "--json").stdout)["connection"]["certificates"].split()
        self.ctl("bans", "add", "certificate", id_of(self.lost.certificate).replace(":", ":00:")).check_returncode()
        self.assert_expelled(client)
        self.assertRaises(Ended, amqp.wait, lambda: False)
        self.device(self.lost, reason=0x8A)
        self.assertRaises(Ended, self.amqp, self.lost)
        # The kept login of the good certificate must not serve the banned one.
        for certificate, status, code in ((self.spare, 200, "2.04"), (self.lost, 403, "4.03")):
            self.door(certificate).topic("POST", "open/http", b"x").expect(status)
            self.assertEqual(self.post(self.dtls(certificate)), code)
        other.expect_silence()
        self.ctl("bans", "remove", "certificate", shown[0]).check_returncode()
        self.device(self.lost)
        self.ctl("bans", "add", "certificate", shown[1]).check_returncode()
        self.assert_expelled(other)
        for wrong in ("thing1", "5ad8a5d6:", "5ad8a5d6:-", "5ad8a5d:01", "5ad8a5d6:0x1", "5ad8a5d6:1 2"):
            self.assertIn("ISSUER:SERIAL", self.ctl("bans", "add", "certificate", wrong).stderr)


if __name__ == "__main__":
    unittest.main()
