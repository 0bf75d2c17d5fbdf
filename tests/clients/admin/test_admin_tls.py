"""With a certificate, http.bind speaks TLS, and no token can be used without it."""

import contextlib
import http.client
import json
import shutil
import socket
import ssl
import unittest

from kit import certificates, tls_client
from kit.administration import make_tokens
from kit.broker import DEADLINE_SECONDS, run, table, wait_until
from kit.reserved_ports import HOST, reserve_ports
from kit.tls_broker import TlsTest


class AdminTls(TlsTest):
    def setUp(self):
        files = table("http", certificate_file="http.pem", key_file="http.key", tokens_file="tokens")
        self.broker = self.make_broker(config=files + table("tls", reload_check_seconds=1), flags=["--allow-anonymous"])
        self.install(self.server)
        self.token = make_tokens(self.broker.folder / "tokens")["all"]
        self.token_file = self.broker.write("token", self.token)
        self.broker.start()
        self.url = f"https://localhost:{self.broker.http_port}"

    def install(self, certificate):
        shutil.copy(certificate.key, self.broker.folder / "http.key")
        shutil.copy(certificate.certificate, self.broker.folder / "http.pem")

    def ask(self, path, is_encrypted=True, method="GET", body=None, **fields):
        settings = {"context": tls_client.context(self.authority)} if is_encrypted else {}
        kind = http.client.HTTPSConnection if is_encrypted else http.client.HTTPConnection
        with contextlib.closing(kind(HOST, self.broker.http_port, timeout=DEADLINE_SECONDS, **settings)) as connection:
            connection.request(method, path, body, {"Authorization": f"Bearer {self.token}"} | fields)
            answer = connection.getresponse()
            return answer.status, answer.read()

    def command(self, *words, url=None, authority=None, env=None):
        trust = ("--ca-file", (authority or self.authority).certificate)
        return run(*words, "--http", url or self.url, *trust, "--token-file", self.token_file, env=env)

    def test_page_and_administration_need_it_and_probes_do_not(self):
        for path in ("/livez", "/readyz", "/metrics", "/version", "/cluster"):
            self.assertEqual([self.ask(path, is_encrypted)[0] for is_encrypted in (True, False)], [200, 200], path)
        for path in ("/", "/api/v1/me"):
            self.assertEqual(self.ask(path, Accept="text/html")[0], 200)
            status, body = self.ask(path, False, Accept="text/html")
            self.assertEqual(status, 403)
            self.assertIn(b"https://", body)
        self.assertEqual(run("ctl", "nodes", "--directory", str(self.broker.folder / "godwit-data")).returncode, 0)

    def test_large_bodies_pass_both_ways_and_an_early_refusal_arrives(self):
        body = json.dumps({"topic": "large", "payload": "x" * 3_000_000, "retain": True})
        self.assertEqual(self.ask("/api/v1/publish", method="POST", body=body, Authorization="Bearer wrong")[0], 401)
        self.assertEqual(self.ask("/api/v1/publish", method="POST", body=body)[0], 200)
        file = self.broker.folder / "backup"
        done = self.command("backup", str(file))
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertGreater(file.stat().st_size, 3_000_000)

    def test_the_commands_verify_the_node_and_take_no_proxy(self):
        (nobody,) = reserve_ports(1)
        proxies = {name: f"http://{HOST}:{nobody}" for name in ("https_proxy", "ALL_PROXY")} | {"no_proxy": "", "NO_PROXY": ""}
        self.assertEqual(self.command("ctl", "nodes", env=proxies).returncode, 0)
        status = run("cluster", "status", "--http", self.url + "/", "--ca-file", self.authority.certificate, env=proxies)
        self.assertIn("is alone", status.stdout)

        stranger = certificates.Authority(self.folder, "stranger")
        for done in (self.command("ctl", "nodes", authority=stranger), run("ctl", "nodes", "--http", self.url)):
            self.assertEqual(done.returncode, 1)
            self.assertIn("certificate", done.stderr)
        self.install(self.authority.issue("other", subject="/CN=other.example", names="DNS:other.example"))
        self.assertTrue(self.broker.reload())
        self.assertIn("subject name", self.command("ctl", "nodes").stderr)

        plain = run("ctl", "nodes", "--http", f"{HOST}:{self.broker.http_port}", "--token-file", self.token_file)
        self.assertEqual(plain.returncode, 6)
        self.assertIn("https://", plain.stderr)
        self.assertEqual(self.command("ctl", "nodes", url=self.url.replace("https", "http")).returncode, 2)

    def test_a_new_certificate_is_taken_without_a_signal(self):
        before = self.broker.metric("godwit_tls_certificate_expiry_timestamp_seconds")
        renewed = self.authority.issue("renewed", days=(-1, 30))
        self.install(renewed)
        wait_until(lambda: self.broker.metric("godwit_tls_certificate_expiry_timestamp_seconds") > before > 0, "the reload")
        shown = ssl.get_server_certificate((HOST, self.broker.http_port))
        self.assertIn(shown.strip(), renewed.text())

    def test_a_broken_handshake_ends_only_its_connection(self):
        with socket.create_connection((HOST, self.broker.http_port), DEADLINE_SECONDS) as client:
            client.sendall(b"\x16\x03\x01\x00\x05hello")
            self.assertNotIn(b"HTTP", client.makefile("rb").read())
        self.assertEqual(self.ask("/livez")[0], 200)


class WithoutTls(TlsTest):
    def test_a_client_of_tls_is_told_at_once(self):
        broker = self.start_open_broker()
        done = run("cluster", "status", "--http", f"https://{HOST}:{broker.http_port}")
        self.assertEqual(done.returncode, 1)
        self.assertIn("wrong version number", done.stderr)

    def test_a_certificate_needs_its_key(self):
        done = run("config", "check", "--development", "--set", f"http.certificate_file={self.server.certificate}")
        self.assertEqual(done.returncode, 2)
        self.assertIn("http.key_file", done.stderr)


if __name__ == "__main__":
    unittest.main()
