"""Tries libcoap's coap-client and npm's `coap`. Each class is a row of the table in docs/clients.md."""

import json
import os
import pathlib
import re
import signal
import unittest

from clients.matrix import build
from coap_nodes import KEY, LARGEST, PSK_LISTENER, USER, CoapTest, numbered
from kit.broker import TOP, table
from kit.http_door import BINARY
from kit.programs import Program
from kit.seeds import noise

MODULES = build.OUT / "node" / "node_modules"
COLUMNS = ("Publish", "Read", "Observe", "Resume", "64 KiB", "Refusal")


class Row:
    scheme, transport, login, user = "coap", "UDP", (), ""

    def setUp(self):
        self.start_coap(PSK_LISTENER + table("coap", ack_timeout_milliseconds=500, ping_seconds=1),
                        rules="allow everyone any t\nallow authenticated any users/%u\n")

    def launch(self, method, target, *flags):
        url = f"{self.scheme}://127.0.0.1:{self.broker.ports_of(self.scheme)[0]}{target}"
        client = Program([*self.command, *self.login, "-m", method, *flags, url], cwd=self.broker.folder,
                         env=os.environ | {"NODE_PATH": str(MODULES)})
        self.addCleanup(client.kill)
        return client

    def ask(self, method, target, payload=b"", *flags):
        """Returns the payload of a success as bytes, or the code of an error as text."""
        (self.broker.folder / "in").write_bytes(payload)
        (self.broker.folder / "out").write_bytes(b"")
        code, lines = self.launch(method, target, *("-f", "in") * bool(payload), "-o", "out", *flags).end()
        self.assertEqual(code, 0, lines)
        return re.sub(r"^(\d\.\d\d) .*", r"\1", "".join(lines)) or (self.broker.folder / "out").read_bytes()

    def observe(self, *flags):
        return self.launch("get", "/ps/t?client=c", "-s", "80", "-w", *flags)

    def observe_state(self, state, *flags):
        self.publish("t", state, retain=True)
        observer = self.observe(*flags)
        observer.wait_for_line(state.decode())
        return observer

    def expect_lines(self, observer, payloads):
        """A notification may come twice."""
        observer.wait_for_line(payloads[-1].decode())
        self.assertEqual([line.encode() for line in dict.fromkeys(observer.lines()) if line], payloads)

    def test_publish(self):
        subscriber = self.subscriber("t")
        for qos, flags in ((1, ()), (0, ("-N",))):
            self.assertEqual(self.ask("post", "/ps/t", BINARY, "-t", "application/cbor", *flags), b"")
            message = subscriber.receive_message()
            self.assertEqual((message.payload, message.qos, message.properties["content_type"]), (BINARY, qos, "application/cbor"))

    def test_read(self):
        self.assertEqual(self.ask("put", "/ps/t", BINARY), b"")
        self.assertEqual(self.ask("get", "/ps/t"), BINARY)
        self.assertIn(b"</ps/t>", self.ask("get", "/.well-known/core?rt=core.ps.data"))
        self.assertEqual([self.ask(method, "/ps/t") for method in ("delete", "get")], [b"", "4.04"])

    def test_observe(self):
        observer = self.observe_state(b"state")
        self.publish("t", *numbered(100))
        self.expect_lines(observer, [b"state", *numbered(100)])
        observer.process.send_signal(signal.SIGINT)
        self.wait_for_fate(f"$coap/{self.user}/c:t", "no_session")

    def test_resume(self):
        self.observe_state(b"state").kill()
        self.publish("t", *numbered(20))
        observer = self.observe()
        observer.wait_for_line("19")
        self.assertEqual([line.encode() for line in dict.fromkeys(observer.lines()) if line.isdigit()], numbered(20))

    def test_64_kib(self):
        self.assertEqual(self.ask("put", "/ps/t", noise(LARGEST)), b"")
        self.assertEqual(self.subscriber("t").receive_message().payload, noise(LARGEST))
        self.assertEqual(self.ask("get", "/ps/t"), noise(LARGEST))
        state, *later = (noise(size // 2, number).hex().encode() for number, size in enumerate((3000, LARGEST, 1100, 1100, 8)))
        observer = self.observe_state(state)
        self.publish("t", *later)
        self.expect_lines(observer, [state, *later])

    def test_refusal(self):
        self.assertEqual(self.ask("post", f"/ps/users/{USER}", b"x"), b"" if self.user else "4.03")
        self.assertEqual(self.ask("post", "/ps/users/other", b"x"), "4.03")
        self.assertEqual(self.ask("post", "/ps/t", bytes(2 * LARGEST)), "4.13")

    def test_the_page_has_this_row(self):
        lines = (TOP / "docs" / "clients.md").read_text(encoding="utf-8").splitlines()
        self.assertIn(f"| Client | Version | Transport | {' | '.join(COLUMNS)} |", lines)
        self.assertIn(f"| {self.name} | {self.version()} | {self.transport} |" + " \u2713 |" * len(COLUMNS), lines)


class Libcoap(Row):
    def version(self):
        return re.search(r" v([\d.]+) ", Program(self.command).end()[1][0])[1]


class OpenSsl(Libcoap):
    name, command = "libcoap with OpenSSL", ["coap-client-openssl"]


class GnuTls(Libcoap):
    name, command = "libcoap with GnuTLS", ["coap-client-gnutls"]


class WithKey:
    scheme, transport, login, user = "coaps", "DTLS, pre-shared key", ("-u", USER, "-k", KEY), USER


class OpenSslPlain(OpenSsl, CoapTest):
    def test_an_observation_outlives_a_lost_acknowledgement(self):
        """libcoap 4.3.1 ignores a repeat that has the same message id. `-l 4` loses its fourth datagram."""
        observer = self.observe_state(b"state", "-l", "4")
        self.publish("t", *numbered(5))
        self.expect_lines(observer, [b"state", *numbered(5)])


class OpenSslWithKey(WithKey, OpenSsl, CoapTest):
    def test_a_ban_meets_the_identity_of_the_key(self):
        self.admin.call("PUT", "/bans/{kind}/{name}", kind="user", name=USER)
        self.assertEqual(self.ask("post", "/ps/t", b"x"), "4.03")


class GnuTlsPlain(GnuTls, CoapTest):
    pass


class GnuTlsWithKey(WithKey, GnuTls, CoapTest):
    pass


class Npm(Row, CoapTest):
    name, command = "`coap` of npm", ["node", str(pathlib.Path(__file__).resolve().with_name("npm_client.js"))]

    def version(self):
        return json.loads((MODULES / "coap" / "package.json").read_bytes())["version"]


if __name__ == "__main__":
    unittest.main()
