"""The tests of login services and of databases share these checks."""

import json

from identity.harness import NOT_AUTHORIZED, UNAVAILABLE, IdentityTest
from kit import mqtt_packets as mqtt
from kit.raw_client import RawClient

NAME = "registry"
SECRET = "correct horse"
RULES = "deny everyone publish locked\nallow role sensor publish sites/%{site}/#\n"
FORM = "application/x-www-form-urlencoded"


def response(body, status=200, kind="application/json", head=""):
    return f"HTTP/1.1 {status} X\r\nContent-Type: {kind}\r\n{head}Content-Length: {len(body)}\r\n\r\n{body}".encode()


def allow(**fields):
    return response(json.dumps({"result": "allow"} | fields))


class RemoteTest(IdentityTest):
    def refused(self, godwit, cause, user="pump", password=SECRET):
        self.assert_refused(godwit, user, password, NAME, cause)

    def unavailable(self, godwit, cause, user="pump"):
        failures = godwit.metric("godwit_authenticator_failures_total", authenticator=NAME)
        self.assert_refused(godwit, user, SECRET, NAME, cause, UNAVAILABLE)
        self.assertEqual(godwit.metric("godwit_authenticator_failures_total", authenticator=NAME), failures + 1)

    def begin_login(self, godwit, user):
        client = self.enterContext(RawClient(godwit.port))
        client.send(mqtt.Connect(user_name=user, password=SECRET.encode()).encode())
        return client

    def wait_for_queue(self, godwit, count):
        godwit.wait(lambda: godwit.metric("godwit_authenticator_waiting_logins", authenticator=NAME) >= count, "a queue")

    def assert_rights(self, client, allowed, denied):
        self.assertEqual([topic for topic in allowed + denied if client.publish(topic, qos=1) == NOT_AUTHORIZED], denied)

    def assert_no_request_without_credentials(self, godwit):
        for user, password in [(None, None), (None, SECRET), ("", SECRET), ("", ""), ("pump", None), ("pump", ""),
                               ("pump\0x", SECRET)]:
            self.assertGreaterEqual(self.attempt(godwit, user, password).connack.reason, 0x80, (user, password))
        with RawClient(godwit.port) as client:
            client.send(mqtt.Connect(user_name="pump", password=SECRET.encode()).encode().replace(b"pump", b"pum\xff"))
            self.assertGreaterEqual(client.expect(mqtt.CONNACK).reason, 0x80)
        self.login(godwit, "pump", SECRET)
        self.assertEqual(godwit.metric("godwit_authenticator_requests_total", authenticator=NAME), 1)

    def assert_bad_config(self, config, text, files=None):
        done = self.make_godwit(config, files=files).check()
        self.assertNotEqual(done.returncode, 0, config)
        self.assertIn(text, done.stderr)
        self.assertNotIn(SECRET, done.stderr)
