"""A webhook sends the bare payload or lines, with the headers and the signature that its target wants."""

import base64
import hmac
import json
import unittest

from connectors.harness import ConnectorTest, connector
from connectors.targets.webhook import Webhook
from kit.broker import run
from kit.node_set import example_of


class Bodies(ConnectorTest):
    def start(self, files=None, **options):
        self.hook = self.enterContext(Webhook())
        self.godwit = self.start_godwit(connector("hook", "webhook", url=self.hook.url, out=["t"], **options), files=files)
        self.godwit.wait_until_up("hook")

    def first_request(self, payload=b"x"):
        self.godwit.publish([("t", payload)])
        return self.godwit.wait(lambda: self.hook.requests, "a request")[0]

    def test_the_bare_payload_goes_with_its_own_headers(self):
        self.start({"headers": "\ufeff# A comment\r\nAuthorization: Token hidden\r\n\r\n"}, body="payload", content_type="image/png",
                   headers=["X-Site: 7"], headers_file="headers")
        request = self.first_request(b"\x89PNG\r\n\0")
        self.assertEqual((request.body, *map(request.headers.get, ("Content-Type", "X-Site", "Authorization"))),
                         (b"\x89PNG\r\n\0", "image/png", "7", "Token hidden"))
        self.assertNotIn("hidden", self.godwit.log())

    def test_each_message_is_one_line(self):
        self.start(body="lines", batch_messages_max=100)
        self.godwit.ctl("connectors", "pause", "hook")
        self.godwit.publish([("t", one) for one in (b"a", b"b\n", b"c\nforged", b"d\rforged", b"e", b"f")])
        self.godwit.ctl("connectors", "resume", "hook")
        self.godwit.expect_status("hook", delivered=4, dead=2)
        self.assertEqual(b"".join(one.body for one in self.hook.requests), b"a\nb\ne\nf\n")
        self.assertLess(len(self.hook.requests), 4)

    def test_a_header_cannot_change_the_request(self):
        godwit = self.make_godwit()
        for options in ({"headers": ["A: 1\r\nB: 2"]}, {"headers": ["Host: other"]}, {"headers": ["content-length: 1"]}, {"headers": ["A"]},
                        {"content_type": "a\r\nB: 2"}, {"headers_file": godwit.write("headers", "Transfer-Encoding: hidden\n")}):
            config = godwit.configure(connector("c", "webhook", url="http://127.0.0.1:1/", out=["t"], **options))
            done = run("config", "check", "--development", "--config", config)
            self.assertNotEqual(done.returncode, 0, options)
            self.assertRegex(done.stdout + done.stderr, "printable ASCII|sets itself")
            self.assertNotIn("hidden", done.stdout + done.stderr)

    def test_the_signature_of_standard_webhooks(self):
        key = bytes(range(32))
        self.start({"secret": "whsec_" + base64.b64encode(key).decode() + "\n"}, secret_file="secret", signature="standard")
        request = self.first_request()
        signed = f"{request.headers['webhook-id']}.{request.headers['webhook-timestamp']}.".encode() + request.body
        self.assertEqual(request.headers["webhook-signature"], "v1," + base64.b64encode(hmac.digest(key, signed, "sha256")).decode())

    def test_retry_after_sets_the_pause_up_to_its_limit(self):
        for asked, pause in ((60, "60000"), (99_999, "300000")):
            self.start(retry_after_seconds_max=300, tries_max=1)
            self.hook.answer = b"HTTP/1.1 429 Slow\r\nRetry-After: %d\r\nContent-Length: 0\r\n\r\n" % asked
            self.first_request()
            self.assertEqual(self.godwit.wait(lambda: self.godwit.events("connector_failed"), "a pause")[0]["pause_milliseconds"], pause)

    def test_the_recipe_for_a_chat_keeps_texts_as_text(self):
        hook = self.enterContext(Webhook())
        godwit = self.start_godwit(example_of("connectors/recipes.md", {"https://chat.example/hooks/SECRET": hook.url}, number=2))
        godwit.wait_until_up("chat")
        godwit.publish([("alerts/door", b'"open"\n<!channel> & ```@all')])
        request, = godwit.wait(lambda: hook.requests, "a request")
        self.assertEqual(request.headers["Content-Type"], "application/json")
        self.assertEqual(json.loads(request.body), {"text": "```\nalerts/door: \"open\"\n&lt;!channel> &amp; '''@all\n```"})


if __name__ == "__main__":
    unittest.main()
