"""Logins by an HTTP service, against Python's HTTP server."""

import json
import threading
import time
import unittest

from connectors.proxy import Server
from connectors.targets.webhook import HANG, Webhook
from identity.harness import UNAVAILABLE, authenticator, example, listener
from identity.remote import FORM, NAME, RULES, SECRET, RemoteTest, allow, response
from kit import mqtt_packets as mqtt
from kit.certificates import Authority


class HttpTest(RemoteTest):
    def setUp(self):
        self.service = self.start_service()

    def start_service(self, *tls):
        service = self.enterContext(Webhook(*tls))
        service.answer = allow()
        return service

    def config(self, name=NAME, **options):
        return authenticator(name, "http", **{"url": self.service.url, "cache_seconds": 0} | options)


class Answers(HttpTest):
    def test_the_examples_of_the_page(self):
        self.service.answer = response(example("http.md", language="json", number=1))
        config = listener("tcp", name="devices") + example("http.md", {"https://registry.example/mqtt/login": self.service.url})
        godwit = self.start_godwit(config, rules=RULES)
        for _ in range(2):  # The second login comes from the cache.
            self.assert_rights(self.login(godwit, "pump", SECRET, client_id="pump-7"),
                               ["devices/pump-7/t", "sites/oslo/t"], ["devices/pump-8/t", "sites/rome/t"])
        self.assertEqual(self.service.messages(), [json.loads(example("http.md", language="json"))])
        self.assertEqual(self.service.requests[0].headers["Content-Type"], "application/json")
        godwit.reload(config + example("http.md", number=1))
        self.login(godwit, "pump", SECRET)
        self.assertEqual(self.service.messages()[-1],
                         {"device": "pump", "key": SECRET, "ip": "127.0.0.1", "via": "devices", "fleet": "north"})

    def test_the_answers_of_emqx_services(self):
        godwit = self.start_godwit(self.config(), rules=RULES)
        for self.service.answer in [204, allow(is_superuser="false", client_attrs=[], acl=None, other=1),
                                    response("result=allow&is_superuser=false\n", kind=FORM)]:
            self.assert_rights(self.login(godwit, "pump", SECRET), [], ["any"])
        for self.service.answer in [allow(is_superuser=True), allow(is_superuser=1),
                                    response("result=%61llow&is_superuser=true&expire_at=99999999999", kind=FORM)]:
            self.assert_rights(self.login(godwit, "pump", SECRET), ["any"], ["locked"])

    def test_the_connection_ends_at_expire_at(self):
        godwit = self.start_godwit(self.config(expiry_spread_seconds=0))
        self.service.answer = lambda _: allow(expire_at=int(time.time()) + 8)
        self.assertEqual(self.login(godwit, "pump", SECRET).expect(mqtt.DISCONNECT).reason, 0xA0)

    def test_only_ignore_goes_on_to_the_next_authenticator(self):
        following = self.start_service()
        godwit = self.start_godwit(self.config() + self.config("next", url=following.url), anonymous=True)
        for self.service.answer, cause in [
                (response('{"result":"deny"}'), "denies"), (401, "401"), (403, "403"),
                (allow(acl=[{"permission": "deny", "action": "all", "topic": "a", "qos": [3]}]), "qos"),
                (allow(acl=SECRET), "acl"), (allow(roles=[1]), "roles"), (allow(is_superuser="no"), "is_superuser"),
                (allow(client_attrs=SECRET), "client_attrs"), (allow(client_attrs={"a": [SECRET]}), "client_attrs"),
                (allow(client_attrs={"site": "#"}), "#"), (allow(expire_at=0), "expired"), (allow(expire_at=-1), "expire_at"),
                (allow(expire_at=2 * 10**12), "expire_at"), (response("result=allow&roles=%ff", kind=FORM), "UTF-8"),
                (response("result=allow&expire_at=", kind=FORM), "expire_at")]:
            with self.subTest(self.service.answer):
                self.refused(godwit, cause)
        for self.service.answer, cause in [
                (response('{"result":"allow"}', 500), "500"), (404, "404"), (201, "201"), (200, "neither"),
                (response("", 307, head=f"Location: {following.url}\r\n"), "no redirect"),
                (response(f"<html>{SECRET}"), "neither"), (response("[" * 60000), "neither"), (response("{}"), "no result"),
                (response('{"result":"deny","result":"allow"}'), "repeats"), (allow(result=SECRET), "no result"),
                (response("result=deny&result=allow", kind=FORM), "repeats"),
                (response("result=allow&acl%5B0%5D=x", kind=FORM), "neither"), (SECRET.encode() + b"\r\n\r\n", "in HTTP"),
                (allow(more="x" * 65536), "64 KiB"), (allow(more="x" * 10**7), "64 KiB"),
                (response("", 204, head="A: b\r\n" * 20000), "64 KiB")]:
            with self.subTest(repr(self.service.answer)[:120]):
                self.unavailable(godwit, cause)
        self.assertEqual(following.requests, [])
        self.service.answer = response('{"result":"ignore"}')
        self.login(godwit, "pump", SECRET)
        self.assertEqual((godwit.logins("passed", NAME), godwit.logins("accepted", "next")), (1, 1))

    def test_absent_empty_and_binary_credentials_never_reach_the_service(self):
        godwit = self.start_godwit(self.config())
        self.assert_no_request_without_credentials(godwit)
        for password in [b"\xff\xfe binary", b"before\0after", b"\xed\xa0\x80"]:
            self.refused(godwit, "not UTF-8", password=password)
        self.assertEqual(len(self.service.requests), 1)

    def test_a_client_id_stands_only_for_an_equal_user_name(self):
        godwit = self.start_godwit(self.config(body=["id=${clientid}", "key=${password}"], client_id="user"))
        self.refused(godwit, "body lacks ${username}")
        self.login(godwit, "pump", SECRET, client_id="pump")
        self.assertEqual(self.service.messages(), [{"id": "pump", "key": SECRET}])

    def test_odd_texts_arrive_unchanged(self):
        godwit = self.start_godwit(self.config())
        for user, password in [('a","username":"admin', '\\"\r\n\x01'), ("a${password}", "${username}"), ("é𝄞", "\x01" * 4000)]:
            self.login(godwit, user, password, client_id=user)
            self.assertEqual(self.service.messages()[-1], {"clientid": user, "username": user, "password": password})


class Faults(HttpTest):
    def test_a_service_that_is_down_or_slow_and_recovers(self):
        self.service.kill()
        godwit = self.start_godwit(self.config(timeout_seconds=2, url=self.service.url + "?key=of-the-service"))
        self.unavailable(godwit, "cannot connect")
        self.service.start().answer = allow()[:-1]
        self.unavailable(godwit, "does not answer within 2 s")
        self.service.answer = allow()
        self.login(godwit, "pump", SECRET)
        self.service.kill()
        self.service.start()
        self.login(godwit, "pump", SECRET)
        self.assert_not_logged(godwit, "of-the-service")

    def test_requests_are_bounded_and_a_failed_one_spares_the_waiting(self):
        release, held = threading.Event(), []
        self.addCleanup(release.set)

        def answer(request):
            held.append(request)
            release.wait()
            return {"crash": 500, "garble": b"garbage\r\n"}.get(request.messages[0]["username"], allow())

        self.service.answer = answer
        godwit = self.start_godwit(self.config(requests_max=2, timeout_seconds=60))
        clients = [self.begin_login(godwit, user) for user in ["crash", "garble"]]
        godwit.wait(lambda: len(held) == 2, "two requests at once")
        clients += [self.begin_login(godwit, f"pump{number}") for number in range(20)]
        self.wait_for_queue(godwit, 20)
        self.assertEqual(len(held), 2)
        release.set()
        self.assertEqual([one.expect(mqtt.CONNACK).reason for one in clients], [UNAVAILABLE] * 2 + [0] * 20)

    def test_waiting_logins_fail_together_if_the_service_is_unreachable(self):
        release = threading.Event()
        self.addCleanup(release.set)
        mute = self.enterContext(Server(lambda _: release.wait()))
        godwit = self.start_godwit(self.config(url=f"https://127.0.0.1:{mute.port}", requests_max=1, timeout_seconds=60))
        clients = [self.begin_login(godwit, "first")]
        godwit.wait(lambda: mute.connections, "a connection")
        clients += [self.begin_login(godwit, f"pump{number}") for number in range(9)]
        self.wait_for_queue(godwit, 9)
        release.set()
        self.assertEqual({one.expect(mqtt.CONNACK).reason for one in clients}, {UNAVAILABLE})
        self.assertEqual(len(mute.connections), 1)

    def test_a_hanging_request_holds_up_neither_others_nor_a_stop(self):
        self.service.answer = HANG
        godwit = self.start_godwit(self.config(timeout_seconds=60))
        self.begin_login(godwit, "first")
        godwit.wait(lambda: self.service.requests, "the request")
        self.service.answer = allow()
        self.login(godwit, "pump", SECRET)
        godwit.stop()

    def test_no_proxy_is_taken_from_the_environment(self):
        proxy = self.start_service()
        godwit = self.make_godwit(self.config())
        godwit.nodes[0].command[:0] = ["env", f"http_proxy=http://127.0.0.1:{proxy.port}", "no_proxy=", "NO_PROXY="]
        self.login(godwit.start(), "pump", SECRET)
        self.assertEqual((len(self.service.requests), proxy.requests), (1, []))

    def test_a_reload_reads_the_token_again(self):
        self.service.answer = lambda request: 204 if request.headers["Authorization"] == "Bearer new-token" else 401
        godwit = self.start_godwit(self.config(token_file="token"), files={"token": "old-token\n"})
        self.unavailable(godwit, "check token_file")
        godwit.write("token", "new-token\r\n")
        godwit.reload()
        self.login(godwit, "pump", SECRET)
        self.assert_not_logged(godwit, "old-token")

    def test_both_sides_check_certificates(self):
        authority, other = Authority(self.make_folder()), Authority(self.make_folder())
        own = authority.issue_client("node")
        self.service = self.start_service(authority.issue("service"), authority.certificate)
        misnamed = self.start_service(authority.issue("misnamed", subject="/CN=other", names="DNS:other.example"))
        right = {"ca_file": authority.certificate, "certificate_file": own.certificate, "certificate_key_file": own.key}
        godwit = self.start_godwit(self.config(**right))
        self.login(godwit, "pump", SECRET)
        for wrong in [{"ca_file": None}, {"ca_file": other.certificate}, {"url": misnamed.url},
                      {"certificate_file": None, "certificate_key_file": None}]:
            godwit.reload(self.config(**right | wrong))
            self.unavailable(godwit, "certificate")
        self.assertEqual((len(self.service.requests), misnamed.requests), (1, []))
        self.assert_bad_config(self.config(**right | {"certificate_file": other.certificate}), "is not the key of the certificate")
        for text in ["", SECRET, own.text() + own.text()[:200]]:
            self.assert_bad_config(self.config(ca_file="ca"), "a broken certificate" if "BEGIN" in text else "holds no certificate", {"ca": text})

    def test_mistakes_in_the_configuration(self):
        for options, text in [({"body": [SECRET]}, "entry 1"), ({"body": ["a=b", "c=${cert}"]}, "entry 2"),
                              ({"body": ["a=b", "a=c"]}, "repeats"), ({"body": ["a=${username}"]}, "lacks ${password}"),
                              ({"body": ["a=${clientid}", "b=${password}"]}, "lacks ${username}"),
                              ({"url": self.service.url + "/${username}"}, "no placeholders"),
                              ({"token_file": "missing"}, "token_file"), ({"token_file": "token"}, "one line")]:
            self.assert_bad_config(self.config(**options), text, {"token": SECRET + "\nHost: x"})


if __name__ == "__main__":
    unittest.main()
