"""A login service that was written for EMQX gives the same rights here."""

import itertools
import unittest

from connectors.targets.webhook import Webhook
from identity.harness import BAD_CREDENTIALS, NOT_AUTHORIZED, UNAVAILABLE, authenticator
from identity.remote import FORM, NAME, SECRET, allow, response
from identity.shared_node import ALLOWED, DENIED, GATEWAYS, SharedNodeTest, entry
from kit import mqtt_packets as mqtt
from kit.http_door import DoorClient, login
from kit.members import KEPT

NUMBERS = itertools.count()
REST = entry("allow", "all", "#")


class Lists(SharedNodeTest):
    @classmethod
    def setUpClass(cls):
        cls.service = cls.enterClassContext(Webhook())
        config = GATEWAYS + authenticator(NAME, "http", url=cls.service.url, body=["u=${username}", "p=${password}"])
        cls.godwit = cls.owner().start_godwit(config, anonymous=True, rules="allow anonymous any #\nallow everyone any open/#\n")

    def password_for(self, acl, **fields):
        """Each answer gets a password of its own, so that none comes from the cache."""
        self.service.answer = allow(acl=acl, **fields)
        return f"{SECRET} {next(NUMBERS)}"

    def client(self, acl, client_id="pump-7", **connect):
        return self.login(self.godwit, "pump", self.password_for(acl), client_id=client_id, **connect)

    def assert_arriving(self, client, allowed, denied):
        self.assert_rights(self.login(self.godwit), denied + allowed, [])
        self.assertEqual([client.receive_message().topic for _ in allowed], allowed)

    def test_an_entry_lists_several_topics(self):
        acl = [entry("deny", "all", ["a/locked", "open/locked"]), entry("allow", "all", []),
               entry("allow", "publish", ["a/#", "c/${clientid}", "u/${username}", "s/${client_attrs.site}", "m/${$}{username}"])]
        password = self.password_for(acl, client_attrs={"site": "oslo"}, is_superuser=False, expire_at=99999999999)
        client = self.login(self.godwit, "pump", password, client_id="pump-7")
        self.assert_rights(client, ["a/1", "c/pump-7", "u/pump", "s/oslo", "m/${username}", "open/1"],
                           ["a/locked", "open/locked", "c/pump", "s/rome", "m/pump"])
        self.assert_filters(client, [], ["a/#"])

    def test_eq_allows_one_filter_at_one_qos(self):
        client = self.client([entry("allow", "subscribe", "eq t/1/#", qos=[1]), entry("deny", "all", "t/3")])
        for qos in 0, 2:
            self.assert_filters(client, [], ["t/1/#"], qos)
        self.assert_filters(client, ["t/1/#"], ["t/1/x", "t/1/+", "t/1", "t/#", "t/3"])
        self.assert_rights(client, [], ["t/1/x"])
        self.assert_arriving(client, ["t/1/x"], ["t/2"])
        self.login(self.godwit).publish("t/1/quick", qos=0)
        self.assertEqual(client.receive_message().topic, "t/1/quick")

    def test_eq_holds_for_a_queue_after_a_restart(self):
        acl = [entry("deny", "all", "q/locked"), entry("allow", "all", "eq q/#", qos=[1])]
        client = self.client(acl, "kept", **KEPT)
        self.assert_filters(client, ["q/#"], [])
        self.assert_rights(client, [], ["q/1"])
        client.disconnect()
        self.godwit.kill()
        self.assert_rights(self.login(self.godwit.start()), ["q/locked", "q/1"], [])
        self.assertEqual(self.client(acl, "kept", **KEPT).receive_message().topic, "q/1")

    def test_eq_denies_one_filter(self):
        client = self.client([entry("deny", "all", "eq #"), REST])
        self.assert_rights(client, ["t/1"], [])
        self.assert_filters(client, ["e/#"], ["#", "$share/g/#"])
        self.assert_arriving(client, ["e/1"], [])

    def test_a_wider_filter_does_not_evade_a_deny_with_qos(self):
        client = self.client([entry("deny", "subscribe", "w/locked", qos=[1, 2]), REST])
        self.assert_filters(client, ["w/1"], ["w/#", "w/locked"])
        self.assert_arriving(client, ["w/1"], ["w/locked"])

    def test_a_deny_with_qos_leaves_the_other_qos(self):
        client = self.client([entry("deny", "subscribe", "w/quick", qos=[1, 2]), REST])
        self.assert_filters(client, ["w/quick", "w/end"], [], qos=0)
        self.assert_rights(self.login(self.godwit), ["w/quick", "w/end"], [])
        self.assertEqual(client.receive_message().topic, "w/quick")

    def test_a_stream_of_http_heeds_eq_and_qos(self):
        fields = login("pump", self.password_for([entry("allow", "subscribe", "eq t/1/#", qos=[1])]))
        for topic_filter, qos, status in ("t/1/#", 1, 200), ("t/1/#", 0, 403), ("t/1/x", 1, 403):
            with DoorClient(self.godwit.ports_of("http_door")[0], fields) as door:
                door.request("GET", "/v1/events", filter=topic_filter, qos=qos).expect(status)

    def test_retain_in_each_spelling(self):
        for spellings, denied in ([True, "true", 1], [True]), ([False, "false", 0], [False]), (["all", None], [False, True]):
            for spelt in spellings:
                client = self.client([entry("deny", "publish", "t/2", retain=spelt), REST])
                found = [one for one in (False, True) if client.publish("t/2", qos=1, retain=one) == NOT_AUTHORIZED]
                self.assertEqual(found, denied, spelt)

    def test_a_deny_with_retain_holds_at_gateways(self):
        password = self.password_for([entry("deny", "publish", "t/2", retain=True), REST])
        self.assert_publish(ALLOWED, password, "t/2")
        self.assert_publish(DENIED, password, "t/2", over=("mqtt", "http", "coap"), retain=True)
        with DoorClient(self.godwit.ports_of("http_door")[0], login("thing1", password)) as door:
            door.topic("DELETE", "t/2").expect(403)

    def test_a_will_is_judged_by_its_retain_and_qos(self):
        acl = [entry("deny", "publish", "will", retain=True), entry("allow", "publish", "will", qos=[1])]
        for qos, retain in (1, True), (0, False), (2, False):
            client = self.attempt(self.godwit, "pump", self.password_for(acl), will=mqtt.Will("will", b"x", qos, retain))
            self.assertEqual(client.connack.reason, NOT_AUTHORIZED, (qos, retain))
        witness = self.login(self.godwit)
        witness.subscribe("will")
        self.client(acl, will=mqtt.Will("will", b"at once", 1)).cut()
        self.assertEqual(witness.receive_message().payload, b"at once")
        self.client(acl, "late", will=mqtt.Will("will", b"stored", 1, properties={"will_delay_interval": 1}), **KEPT).cut()
        self.assertEqual(witness.receive_message().payload, b"stored")

    def test_qos_in_each_spelling(self):
        for spelt in [1], 1, "1", "0,1", "0, 1", ["0", "1"]:
            with self.subTest(spelt):
                client = self.client([entry("allow", "all", "t", qos=spelt)])
                self.assert_rights(client, ["t"], [])
                self.assert_rights(client, [], ["t"], qos=2)
                self.assert_filters(client, [], ["t"], qos=2)
                self.assert_filters(client, ["t"], [])

    def test_the_older_object_with_eq(self):
        client = self.client({"pub": ["a/${username}", "eq b/${username}"], "sub": ["eq c/#"], "all": ["d/${clientid}"]})
        self.assert_rights(client, ["a/pump", "b/${username}", "d/pump-7"], ["b/pump", "c/1", "open/1"])
        self.assert_filters(client, ["c/#", "d/pump-7"], ["c/1", "a/pump", "open/#"])
        self.assert_arriving(client, ["c/1"], [])

    def test_a_condition_that_is_not_understood_refuses_the_login(self):
        for name, value in (("qos", [3]), ("qos", []), ("qos", ""), ("qos", {"max": 1}), ("qos", True), ("retain", "yes"),
                            ("topics", ["b"]), ("clientid_re", "^pump"), ("ipaddr", "127.0.0.1"), ("listener", "tcp:default")):
            with self.subTest(name=name, value=value):
                self.assert_refused(self.godwit, "pump", self.password_for([REST | {name: value}]), NAME, "acl")

    def test_clientid_override_holds_also_for_a_cached_answer(self):
        password = self.password_for([entry("allow", "all", "devices/${clientid}/#")], clientid_override="pump-7")
        for _ in range(2):
            self.assert_refused(self.godwit, "pump", password, NAME, "clientid_override", client_id="valve-1")
            self.assert_rights(self.login(self.godwit, "pump", password, client_id="pump-7"), ["devices/pump-7/a"], [])


class BareAnswers(SharedNodeTest):
    @classmethod
    def setUpClass(cls):
        cls.service, cls.following = (cls.enterClassContext(Webhook()) for _ in range(2))
        cls.following.answer = allow(acl=[entry("allow", "all", "next")])
        cls.godwit = cls.owner().start_godwit(
            authenticator(NAME, "http", url=cls.service.url, cache_seconds=0, accept_bare_200=True)
            + authenticator("next", "http", url=cls.following.url, cache_seconds=0))

    def assert_reason(self, reason, *answers):
        for self.service.answer in answers:
            with self.subTest(self.service.answer):
                self.assertEqual(self.attempt(self.godwit, "pump", SECRET).connack.reason, reason)

    def test_a_bare_200_allows(self):
        for self.service.answer in (200, 204, response("OK\n", kind="text/html"), response("{}"), response('{"code":0}'),
                                    response("true"), response("null"), response("", kind=FORM)):
            with self.subTest(self.service.answer):
                self.assert_rights(self.login(self.godwit, "pump", SECRET), ["any"], [])

    def test_rights_count_without_a_result(self):
        self.service.answer = response('{"acl": {"pub": ["own"]}}')
        self.assert_rights(self.login(self.godwit, "pump", SECRET), ["own"], ["any"])

    def test_ignore_goes_on_to_the_next_authenticator(self):
        for self.service.answer in (response("ignore", kind="text/plain"), response("ignore\r\n"), response('"ignore"'),
                                    response("ignore", kind=FORM), response('{"result":"ignore"}')):
            with self.subTest(self.service.answer):
                self.assert_rights(self.login(self.godwit, "pump", SECRET), ["next"], ["any"])

    def test_a_refusal_stays_one(self):
        self.assert_reason(BAD_CREDENTIALS, 400, 401, 403, 404, response("deny"), response("False"), response("deny", kind=FORM),
                           response("Unauthorized"), response("0"),
                           response('{"result":"deny"}', kind="text/plain"), response("result=deny", kind=FORM))

    def test_a_broken_answer_allows_nothing(self):
        self.assert_reason(UNAVAILABLE, 500, response("<html>Sign in", kind="text/html"), response('{"result":"deny"'),
                           response('{"Result":"deny"}'), response('{"ok":false}'), response('{"error":"bad password"}'),
                           response('{"result":false}'), response("result=deny", kind="text/plain"))


if __name__ == "__main__":
    unittest.main()
