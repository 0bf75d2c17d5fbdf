"""The table of odd files runs against each kind of connector and authenticator."""

import base64
import hmac
import os
import re
import ssl
import unittest

from jwcrypto import jwk
from jwcrypto.common import base64url_encode

from connectors.harness import connector
from connectors.targets.mqtt import Mosquitto
from connectors.targets.webhook import Webhook
from files import forms
from files.columns import COLUMNS, cells_of
from files.harness import FLAGS, TableTest
from files.samples import SECRET, USERS, samples
from identity.harness import BAD_CREDENTIALS, authenticator
from identity.tokens import AUDIENCE, JwksServer, Signer
from kit.broker import run, table, wait_until
from kit.http_door import SMALL_STORE
from kit.raw_client import RawClient
from kit.reserved_ports import HOST, reserve_ports

IGNORE = b'HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: 19\r\n\r\n{"result":"ignore"}'
BASIC = "Basic " + base64.b64encode(f"{USERS[0]}:{SECRET}".encode()).decode()
ACCOUNTS = {"bytes": "pw\n", "text": "pw"}  # Version 0.3.0 sent the first for a file with an empty last line.
# Keys of `openssl rand` may look like a text, or like the start or end of one.
BINARY_KEYS = [bytes(range(128, 176)), b"\xff\xfe" + bytes(range(64, 112)), b"\xfe\xff" + bytes(range(47)),
               b"\xef\xbb\xbf" + bytes(range(48)), *(bytes(range(48)) + end for end in (b"\n", b"\r", b"\n\n", b" ", b"\0"))]


def released_verifying_key(content):
    """Version 0.3.0 read this key from the secret_file of an authenticator."""
    return content[:-2] if content.endswith(b"\r\n") else content.removesuffix(b"\n")


def released_signing_key(content):
    """Version 0.3.0 read this key from the secret_file of a webhook."""
    return content.removeprefix(b"\xef\xbb\xbf").removesuffix(b"\n").removesuffix(b"\r")


def signer_with(key):
    return Signer("HS256", key=jwk.JWK(kty="oct", k=base64url_encode(key)))


class OutboundTest(TableTest):
    def start_hook(self):
        self.hook = self.enterContext(Webhook(samples().own, samples().authority.certificate))

    def request_of(self, name):
        return wait_until(lambda: [one for one in self.hook.requests if one.path.endswith(f"/{name}")], f"a request of {name}")[0]

    def publish(self, node):
        with RawClient(node.port) as client:
            client.connect()
            client.publish("out", qos=1)

    def answer_to(self, node, password):
        with RawClient(node.port) as client:
            return client.connect(user_name="thing1", password=password.encode()).reason

    def assert_signed(self, request, key):
        signed = request.headers["Godwit-Time"].encode() + b"." + request.body
        self.assertEqual(request.headers["Godwit-Signature"], "sha256=" + hmac.new(key, signed, "sha256").hexdigest())


class Connectors(OutboundTest):
    def test_webhook(self):
        def check(_, cell):
            request = self.request_of(cell.name)
            self.assertEqual(request.headers["Authorization"], f"Bearer {SECRET}" if cell.option == "token_file" else BASIC)
            if cell.option == "secret_file":
                self.assert_signed(request, SECRET.encode())
            if cell.option == "headers_file":
                self.assertEqual(request.headers["X-Fleet-Secret-Of-This-Site"], SECRET)

        def prove(node, cells):
            self.publish(node)
            self.for_each_as_meant(check)(node, cells)

        self.start_hook()
        self.judge(cells_of("connector", "webhook"), self.hook.port, prove=prove)

    def test_bridge(self):
        good, folder = samples().good, samples().make("secret", "folder")
        passwords = forms.save(folder / "passwords", forms.mosquitto_line(USERS[0], SECRET))
        remote = self.enterContext(Mosquitto(folder, f"cafile {good['ca']}\ncertfile {good['certificate']}\nkeyfile {good['key']}\n"
                                                     f"require_certificate true\npassword_file {passwords}"))
        self.judge(cells_of("connector", "mqtt"), remote.port, prove=self.for_each_as_meant(
            lambda node, cell: self.assertTrue([one for one in node.log() if "connector_ready" in one and cell.name in one])))

    def test_kinds_whose_servers_belong_to_the_second_tier(self):
        self.judge([cell for section, kind in COLUMNS if section == "connector" and kind not in ("mqtt", "webhook")
                    for cell in cells_of(section, kind)])

    def test_a_running_webhook_takes_up_a_replaced_certificate(self):
        self.start_hook()
        own = samples().own
        certificate, key = forms.saved_as("plain", own.certificate), forms.saved_as("plain", own.key)
        node = self.start_broker(flags=FLAGS, config=connector(
            "hook", "webhook", url=self.hook.url, out=["out"], ca_file=samples().good["ca"],
            certificate_file=certificate, key_file=key))
        self.hook.answer = b"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n"
        node.wait_for_event("connector_ready")

        def shown():
            count = len(self.hook.requests)
            self.publish(node)
            return wait_until(lambda: self.hook.requests[count:], "a request")[0].certificate["serialNumber"]

        self.assertEqual(shown(), own.serial())
        for form in ("plain", "utf16-le"):
            former, own = own, samples().authority.issue_client(form)
            os.replace(forms.saved_as(form, own.certificate), certificate)
            self.assertEqual(shown(), former.serial(), "half a pair has been taken up")
            os.replace(forms.saved_as(form, own.key), key)
            self.assertEqual(shown(), own.serial())
        self.assertEqual(node.events("connector_failed"), [])


class OddConnectors(OutboundTest):
    def file_with(self, content):
        return forms.save(samples().make("secret", "missing"), content)

    def ctl(self, node, *words):
        return run("ctl", "connectors", *words, "--directory", str(node.folder / "godwit-data"))

    def check_config(self, config):
        node = self.make_broker(flags=FLAGS)
        return run("config", "check", "--config", node.configure(config), *FLAGS, cwd=node.folder)

    def start_accounts(self, kind, url_of):
        """Starts a connector for each of ACCOUNTS, all with the same file. Each must pass `connectors test`."""
        file = self.file_with("pw\n\n")
        node = self.start_open_broker(config=SMALL_STORE + "".join(
            connector(name, kind, url=url_of(name), out=["out"], password_file=file, pause_seconds_max=1) for name in ACCOUNTS))
        for name in ACCOUNTS:
            done = self.ctl(node, "test", name)
            self.assertEqual(done.returncode, 0, done.stderr)
        wait_until(lambda: {one["connector"] for one in node.events("connector_ready")} == set(ACCOUNTS), "both connectors")
        self.publish(node)

    def test_a_bridge_tries_both_readings_of_its_password(self):
        passwords = self.file_with("".join(forms.mosquitto_line(*account) for account in ACCOUNTS.items()))
        remote = self.enterContext(Mosquitto(samples().make("secret", "folder"), f"password_file {passwords}"))
        self.start_accounts("mqtt", lambda name: remote.url.replace("//", f"//{name}@"))
        wait_until(lambda: remote.log().count("Received PUBLISH") == len(ACCOUNTS), "a message from each bridge")

    def test_a_webhook_tries_both_readings_of_its_password(self):
        known = ["Basic " + base64.b64encode(":".join(account).encode()).decode() for account in ACCOUNTS.items()]
        hook = self.enterContext(Webhook())
        hook.answer = lambda request: 200 if request.headers["Authorization"] in known else 401
        self.start_accounts("webhook", lambda name: hook.url.replace("//", f"//{name}@"))
        wait_until(lambda: len(hook.messages()) == len(ACCOUNTS), "a message from each webhook")

    def test_a_signing_key_in_utf16_with_one_more_byte_causes_a_warning(self):
        hook = self.enterContext(Webhook())
        files = [self.file_with(f"\ufeff{SECRET}".encode(form) + end) for form in ("utf-16-le", "utf-16-be") for end in (b"\n", b"x")]
        config = "".join(connector(f"hook{at}", "webhook", url=hook.url, out=["out"], secret_file=file) for at, file in enumerate(files))
        done, node = self.check_config(config), self.start_broker(flags=FLAGS, config=config)
        self.assertEqual(done.returncode, 0, done.stderr)
        node.wait_for_count("connector_ready", len(files))
        for file in files:
            for said in (done.stderr, "\n".join(node.log())):
                self.assertRegex(said, f"warn.*{re.escape(file)}.*UTF-16")

    def test_warnings_about_files_do_not_crowd_each_other_out_of_the_log(self):
        hook = self.enterContext(Webhook())
        pairs = [(self.file_with(f"\n{SECRET}"), self.file_with(f"\n{SECRET}")) for _ in range(45)]
        node = self.start_broker(flags=FLAGS, config="".join(
            connector(f"hook{at}", "webhook", url=hook.url.replace("//", "//ann@"), out=["out"], password_file=password, secret_file=key)
            for at, (password, key) in enumerate(pairs)))
        node.wait_for_count("connector_ready", len(pairs))
        said = "\n".join(one["error"] for one in node.events("connector_warning"))
        self.assertEqual([file for pair in pairs for file in pair if file not in said], [])

    def test_postgresql_without_parameters_is_refused_in_a_file_and_in_the_store(self):
        host = f"{HOST}:{reserve_ports(1)[0]}"
        options = {"url": f"postgresql://godwit@{host}/iot", "statement": "call tick()"}
        node = self.start_open_broker(config=SMALL_STORE + table("connectors", hosts=[host]))
        words = ["set", "db", "kind=postgresql", "out=out", *map("=".join, options.items())]
        for done in (self.check_config(connector("db", "postgresql", out=["out"], **options)), self.ctl(node, *words)):
            with self.subTest(done.args[1]):
                self.assertNotEqual(done.returncode, 0)
                self.assertRegex(done.stderr, "parameters.*is missing")
        self.ctl(node, *words, "parameters=payload").check_returncode()


class Authenticators(OutboundTest):
    def test_http(self):
        def check(_, cell):
            self.assertEqual(self.request_of(cell.name).headers["Authorization"], f"Bearer {SECRET}" if cell.option == "token_file" else None)

        def prove(node, cells):
            self.answer_to(node, "any")
            self.for_each_as_meant(check)(node, cells)

        self.start_hook()
        self.hook.answer = IGNORE
        # One login passes through the whole chain, until it meets a certificate that the service refuses.
        self.judge(sorted(cells_of("authenticator", "http"), key=lambda cell: cell.form == "expired"), self.hook.port, prove=prove)

    def test_jwt(self):
        def check(node, cell):
            signer = signer_with(SECRET.encode()) if cell.option == "secret_file" else samples().signer
            self.assertEqual(self.answer_to(node, signer.token(iss=cell.name)), 0)
            self.assertEqual(self.answer_to(node, Signer(signer.algorithm, kid=signer.kid).token(iss=cell.name)), BAD_CREDENTIALS)

        tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=samples().good["ca"])
        tls.load_cert_chain(samples().own.certificate, samples().own.key)
        tls.verify_mode = ssl.CERT_REQUIRED
        provider = self.enterContext(JwksServer(samples().signer, tls=tls))
        provider.socket.listen(64)
        self.judge(cells_of("authenticator", "jwt"), provider.server_port, prove=self.for_each_as_meant(check))

    def test_postgresql(self):
        self.judge(cells_of("authenticator", "postgresql"))


class ReleasedKeys(OutboundTest):
    """These tests pass with version 0.3.0 too."""

    def setUp(self):
        self.files = [samples().make("secret", form) for form, verdict in forms.VERIFYING_KEY.items() if not verdict.is_refusal]
        for key in BINARY_KEYS:
            self.files.append(samples().make("secret", "missing"))
            forms.save(self.files[-1], key)

    def test_a_webhook_signs_with_the_same_key(self):
        self.hook = self.enterContext(Webhook())
        node = self.start_broker(flags=FLAGS, config="".join(
            connector(file.name, "webhook", url=f"{self.hook.url}/{file.name}", out=["out"], secret_file=str(file)) for file in self.files))
        node.wait_for_count("connector_ready", len(self.files))
        self.publish(node)
        for file in self.files:
            with self.subTest(file.read_bytes()):
                self.assert_signed(self.request_of(file.name), released_signing_key(file.read_bytes()))

    def test_tokens_are_verified_with_the_same_key(self):
        for files in (self.files[::2], self.files[1::2]):
            node = self.start_broker(config="".join(
                authenticator(file.name, "jwt", issuer=file.name, audience=AUDIENCE, secret_file=str(file)) for file in files))
            for file in files:
                with self.subTest(file.read_bytes()):
                    self.assertEqual(self.answer_to(node, signer_with(released_verifying_key(file.read_bytes())).token(iss=file.name)), 0)


if __name__ == "__main__":
    unittest.main()
