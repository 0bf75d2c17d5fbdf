"""The webhook, against Python's HTTP server."""

import base64
import datetime
import json
import os
import time
import unittest
import unittest.mock

from connectors.harness import ConnectorTest, connector, example
from connectors.kills import KillsOut
from connectors.proxy import Server
from connectors.targets.webhook import HANG, Webhook
from connectors.traffic import number_of, numbered
from kit.broker import run
from kit.certificates import Authority


class WebhookTest(ConnectorTest):
    def start(self, hook=None, files=None, **options):
        self.hook = self.enterContext(hook or Webhook())
        options = {"url": self.hook.url + "/hidden%2F?key=hidden", "out": ["telemetry/#"]} | options
        self.godwit = self.start_godwit(connector("hook", "webhook", **options), files=files)
        self.godwit.wait_until_up("hook")
        self.addCleanup(lambda: self.assertNotIn("hidden", self.godwit.log()))

    def ctl(self, *words):
        return run("ctl", "connectors", *words, "--directory", str(self.godwit.nodes[0].folder))

    def expect(self, numbers):
        self.godwit.wait(lambda: len(self.hook.messages()) >= len(numbers), "the messages")
        self.assertEqual(list(map(number_of, self.hook.payloads())), list(numbers))


class Requests(WebhookTest):
    def test_the_examples_of_the_page_work(self):
        hook = self.enterContext(Webhook())
        godwit = self.start_godwit(example("webhook.md", {"https://app.example/hook": hook.url}), files={"hook.secret": "key\n"})
        godwit.wait_until_up("alerts")
        godwit.publish([("alerts/door", b"open")])
        request, = godwit.wait(lambda: hook.requests, "a request")
        body = json.loads(request.body)
        shown = json.loads(example("webhook.md", language="json"))
        self.assertEqual(body, shown | {"id": request.headers["Godwit-Id"], "time": body["time"]})
        self.assertAlmostEqual(datetime.datetime.fromisoformat(body["time"]).timestamp(), time.time(), delta=600)
        page = {}
        exec(example("webhook.md", language="python"), page)
        self.assertTrue(page["is_from_godwit"](b"key", request.headers, request.body))
        self.assertFalse(page["is_from_godwit"](b"key", request.headers, request.body + b" "))

    def test_texts_of_publishers_stay_data_and_no_proxy_is_used(self):
        proxy = self.enterContext(Server(lambda _: None))
        with unittest.mock.patch.dict(os.environ, http_proxy=f"http://127.0.0.1:{proxy.port}", no_proxy="", NO_PROXY=""):
            self.start(user="ann", password_file="password", files={"password": "a:\r\nb\n"})
        topic, payloads = 'telemetry/"\\\r\nAdded: 1/../?é', [b'"}\r\n', b"a\0b", b"\xff", b""]
        self.godwit.publish([(topic, payload) for payload in payloads])
        self.godwit.wait(lambda: self.hook.payloads() == payloads, "the messages")
        for request in self.hook.requests:
            self.assertEqual((request.path, request.messages[0]["topic"]), ("/hook/hidden%2F?key=hidden", topic))
            self.assertEqual(request.headers["Authorization"], "Basic " + base64.b64encode(b"ann:a:\r\nb").decode())
            self.assertNotIn("Added", request.headers)
        self.assertEqual(proxy.connections, [])

    def test_batches_are_bounded_by_number_and_size(self):
        self.start(batch_messages_max=10)
        self.hook.answer = 503
        sizes = [0] * 35 + [400_000] * 4 + [1_000_001, 0]
        self.godwit.publish([(topic, payload.ljust(size)) for (topic, payload), size in zip(numbered(range(41)), sizes)])
        self.hook.answer = 200
        self.expect(range(41))
        self.assertEqual(max(len(request.messages) for request in self.hook.requests), 10)
        for request in self.hook.requests:
            batch = json.loads(request.body)
            self.assertTrue(len(request.body) <= 1_000_000 or len(batch) == 1)
            self.assertEqual(request.headers["Godwit-Id"], f"{batch[0]['id']}..{batch[-1]['id']}")

    def test_a_trial_sends_nothing(self):
        self.start()
        self.assertEqual(self.ctl("test", "hook").returncode, 0)
        self.hook.kill()
        self.assertIn("cannot connect", self.ctl("test", "hook").stderr)
        self.assertEqual(self.hook.requests, [])


class Answers(WebhookTest):
    def test_only_the_rejected_messages_of_a_batch_become_dead_letters(self):
        self.start(batch_messages_max=50)
        letters = self.collect(self.godwit, "$dead/#")
        bad = {0: 400, 17: 409, 18: 413, 99: 422}
        self.hook.answer = 503
        self.godwit.publish(numbered(range(100)))
        self.hook.answer = lambda request: max(bad.get(number_of(one["payload"]), 204) for one in request.messages)
        self.expect([number for number in range(100) if number not in bad])
        self.assertEqual([number_of(letter.payload) for letter in letters.wait_for(4)], list(bad))

    def test_400_for_everything_does_not_empty_the_backlog(self):
        self.start(pause_seconds_max=600)
        self.hook.answer = 400
        self.godwit.publish(numbered(range(150)))
        self.godwit.wait_for_error("hook", "100 messages in a row")
        self.godwit.wait_for_figure("hook", "waiting_messages", 50)

    def test_other_answers_keep_the_backlog(self):
        self.start(timeout_seconds=2)
        elsewhere = self.enterContext(Webhook())
        redirect = b"HTTP/1.1 307 Go\r\nLocation: %s\r\nContent-Length: 0\r\n\r\n" % elsewhere.url.encode()
        self.hook.kill()
        self.godwit.publish(numbered(range(3)))
        self.godwit.wait_for_error("hook", "Connection refused")
        self.hook.answer = HANG
        self.hook.start()
        for answer, text in [(HANG, "does not answer within 2 s"), (429, "answers 429"), (500, "answers 500"),
                             (404, "answers 404"), (redirect, "redirects are not followed"), (b"hidden\r\n", "in HTTP")]:
            self.hook.answer = answer
            self.godwit.wait_for_error("hook", text)
        self.assertEqual(len({request.body for request in self.hook.requests}), 1)
        self.hook.answer = 200
        self.godwit.wait(lambda: len(set(self.hook.payloads())) == 3, "the messages")
        self.assertEqual(elsewhere.requests, [])

    def test_a_wrong_token_blocks_until_its_file_is_mended(self):
        self.start(token_file="token", files={"token": "hidden-old"})
        self.hook.answer = lambda request: 200 if request.headers["Authorization"] == "Bearer hidden-new" else 401
        self.godwit.publish(numbered(range(3)))
        self.godwit.wait_for_error("hook", "answers 401")
        self.godwit.wait(lambda: "blocked" in self.ctl("show", "hook").stdout, "the state")
        self.godwit.write("token", "hidden-new\r\nAdded: 1")
        self.godwit.wait_for_error("hook", "token: must hold one line")
        self.godwit.write("token", "hidden-new\n")
        self.expect(range(3))

    def test_the_status_of_a_huge_answer_counts(self):
        self.start()
        answers = [b"HTTP/1.1 200 OK\r\nContent-Length: 10000000\r\n\r\n" + bytes(10_000_000),
                   b"HTTP/1.1 200 OK\r\n" + b"Name: value\r\n" * 800_000, 200]
        self.hook.answer = lambda request: answers[number_of(request.messages[0]["payload"])]
        self.godwit.publish(numbered(range(3)))
        self.expect(range(3))
        self.godwit.wait_for_error("hook", "the rest is not read")

    def test_a_node_stops_while_the_target_hangs(self):
        self.start(timeout_seconds=600)
        self.hook.answer = HANG
        self.godwit.publish(numbered(range(3)))
        self.godwit.wait(lambda: self.hook.requests, "a request")
        self.godwit.stop()
        self.hook.answer = 200
        self.godwit.start()
        self.expect(range(3))
        self.assertEqual(self.hook.requests[0].body, self.hook.requests[1].body)

    def test_both_certificates_are_checked(self):
        authority = Authority(self.make_folder())
        own = authority.issue_client("godwit")
        trust, login = {"ca_file": authority.certificate}, {"certificate_file": own.certificate, "key_file": own.key}
        self.start(Webhook(authority.issue("hook"), authority.certificate), **trust)
        misnamed = self.enterContext(Webhook(authority.issue("other", subject="/CN=other", names="DNS:other.invalid")))
        self.godwit.publish(numbered(range(3)))
        self.godwit.wait_for_error("hook", "client certificate")
        for hook, options in [(self.hook, login), (misnamed, trust)]:
            self.godwit.reload(connector("hook", "webhook", url=hook.url, out=["telemetry/#"], **options))
            self.godwit.wait_for_error("hook", f"{hook.port} has a certificate that")
            self.assertEqual(hook.requests, [])
        self.godwit.reload(connector("hook", "webhook", url=self.hook.url, out=["telemetry/#"], **trust, **login))
        self.expect(range(3))


class Kills(KillsOut, ConnectorTest):
    def prepare_out(self):
        hook = self.enterContext(Webhook())
        return hook, connector("hook", "webhook", url=hook.url, out=["telemetry/#"], batch_messages_max=200)


if __name__ == "__main__":
    unittest.main()
