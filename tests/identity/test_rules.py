"""Rules that deny a filter, the spellings of other brokers, stored rules in their order, and many rules."""

import json
import random
import unittest

from identity.shared_node import ALLOWED, DENIED, GATEWAYS, KEYS, SIGNER, SharedNodeTest, entry, jwt
from kit import mqtt_packets as mqtt
from kit.administration import AdminOfOne
from kit.amqp import AmqpClient, Ended
from kit.http_door import DoorClient
from kit.members import KEPT

DOUBTS = {"deny everyone publish things/${username}/config": "write %u",
          "deny everyone publish ids/${clientid}": "write %u",
          "deny everyone publish sites/${client_attrs.site}": "write %u",
          "allow everyone publish own/${username}": "plain text",
          "deny everyone publish a/dev-${clientid}": "plain text",
          "deny everyone publish a/${iot:ClientId}": "plain text",
          "deny everyone publish a/{username}": "plain text",
          "deny everyone publish a/{client_id}": "plain text",
          "deny everyone publish a/%U": "plain text",
          "deny everyone publish a/*": "the wildcards are",
          'deny everyone subscribe "eq a/#"': "deny WHO filter"}
REST = "deny everyone publish own/#\nallow everyone any #\n"


class Filters(SharedNodeTest):
    @classmethod
    def setUpClass(cls):
        rules = ("allow user audit subscribe #\nallow everyone subscribe news/#\ndeny everyone filter #\n"
                 "deny everyone filter u/%u/#  # Too wide.\nallow everyone any #\n")
        cls.godwit = cls.owner().start_godwit(GATEWAYS + jwt(), rules=rules, files=KEYS, anonymous=True)

    def test_all_is_allowed_but_the_filter_itself(self):
        for settings in {}, {"version": mqtt.V311}, {"client_id": "kept"} | KEPT:
            client = self.login(self.godwit, **settings)
            self.assert_filters(client, ["a/#", "+", "+/b", "$share/g/c/#"], ["#", "+/#", "$share/g/#"])
            self.assert_rights(client, ["other/1", "a/1"], [])
            self.assertEqual(client.receive_message().topic, "a/1")

    def test_an_earlier_allow_makes_an_exception_and_a_token_makes_none(self):
        self.assert_filters(self.login(self.godwit, None, SIGNER.token("audit")), ["#"], [])
        client = self.login(self.godwit, None, SIGNER.token(acl=[entry("allow", "all", ["eq #", "#"])]))
        self.assert_filters(client, ["u/other/#", "u/thing1/+"], ["#", "u/thing1/#"])

    def test_gateways_refuse_the_filter(self):
        with DoorClient(self.godwit.ports_of("http_door")[0]) as door:
            door.request("POST", "/v1/queues/q", filter="#", wait=0).expect(403)
            door.request("GET", "/v1/events", filter="#").expect(403)
        with AmqpClient(self.godwit.ports_of("amqp")[0], ("thing1", SIGNER.token())) as client:
            client.receiver("a/#")
            self.assertRaisesRegex(Ended, "unauthorized-access", client.receiver, "#")

    def test_a_stored_rule_denies_a_filter_until_it_is_removed(self):
        client = self.login(self.godwit)
        self.godwit.ctl("rules", "set", "wide", "deny everyone filter news/+")
        self.assertIn("deny everyone filter news/+", self.godwit.ctl("rules", "list"))
        self.assert_filters(client, ["news/1"], ["news/+"])
        self.godwit.ctl("rules", "remove", "wide")
        self.assert_filters(client, ["news/+"], [])
        self.assertRaisesRegex(AssertionError, "only a deny", self.godwit.ctl, "rules", "set", "r", "allow everyone filter #")


class Spellings(SharedNodeTest):
    def start(self, rules):
        self.godwit = self.start_godwit(GATEWAYS + jwt(attribute_claims=["site"]), rules=rules, files=KEYS)

    def assert_only_a_deny_has_placeholders(self):
        token = SIGNER.token(site="oslo")
        for topic in "things/thing1/config", "ids/thing1", "sites/oslo", "own/thing1":
            self.assert_publish(DENIED, token, topic)
        for topic in "things/thing2/config", "ids/thing2", "sites/rome":
            self.assert_publish(ALLOWED, token, topic)

    def test_the_placeholders_of_emqx_deny_in_a_file(self):
        self.start("\n".join([*DOUBTS, REST]))
        self.assert_only_a_deny_has_placeholders()
        self.godwit.wait_for_event("rule_doubtful")
        self.assertIn("line 1 of the rules file", self.godwit.events("rule_doubtful")[0]["detail"])

    def test_config_check_names_the_doubtful_line_and_no_other(self):
        for rule, words in DOUBTS.items():
            with self.subTest(rule):
                done = self.make_godwit(rules=f"deny everyone any $SYS/%u/eq/a*b # ${{username}}\n{rule}\n", users={}).check()
                self.assertEqual(done.returncode, 0, done.stderr)
                self.assertRegex(done.stderr, f"line 2 of the rules file.*{words}")
                self.assertNotIn("rules:1", done.stderr)

    def test_a_stored_rule_is_read_and_doubted_alike(self):
        self.start(REST)
        self.assertNotIn("Warning", self.godwit.ctl("rules", "set", "plain", "deny everyone publish b/%u"))
        for number, (rule, words) in enumerate(DOUBTS.items()):
            with self.subTest(rule):
                self.assertRegex(self.godwit.ctl("rules", "set", f"r{number}", rule), f"in force. Warning: .*{words}")
        self.assert_only_a_deny_has_placeholders()
        self.assertIn("the stored rule r", self.godwit.wait_for_event("rule_doubtful")["detail"])


class ManyRules(SharedNodeTest):
    def test_a_subscription_beside_10000_rules_is_answered_and_cuts_nobody_off(self):
        rules = "".join(f"allow role sensor subscribe d/+/m{number}/#\n" for number in range(10_000))
        godwit = self.start_godwit("io_threads = 1\n" + jwt(roles_claim="roles"), files=KEYS, anonymous=True,
                                   rules=rules + "allow anonymous any #\n")
        other = self.login(godwit, client_id="other", **KEPT)
        for own in entry("allow", "publish", "own/#"), entry("allow", "all", "d/1/own"), entry("deny", "all", "d/+/m7/#"):
            for topic_filter in "d/1/#", "#", "+/+/+/x":
                client = self.login(godwit, None, SIGNER.token(roles=["sensor"], acl=[own]))
                self.assert_filters(client, [topic_filter], ["d/1/m10000/#"])
                self.assert_rights(other, ["d/1/m10000/x", "d/1/m9999/x"], [])
                self.assertEqual(client.receive_message().topic, "d/1/m9999/x")


class StoredOrder(AdminOfOne):
    COVERED = {"a/1": {"a/1"}, "a/+": {"a/1", "a/2"}, "+/1": {"a/1", "b/1"}, "%c/#": {"b/1", "b/2"}, "+/2": {"a/2", "b/2"}}
    APPLIES = {"everyone": True, "anonymous": True, "client b": True, "client other": False}
    TOPICS = ("a/1", "a/2", "b/1", "b/2")

    def assert_order(self, stored):
        ordered = [stored[name] for name in sorted(stored)] + [("allow", "everyone", "a/+")]
        client = self.connected(self.broker, "b")
        for topic in self.TOPICS:
            verdicts = (verdict for verdict, who, pattern in ordered if self.APPLIES[who] and topic in self.COVERED[pattern])
            expected = next(verdicts, "deny") == "allow"
            self.assertEqual([client.subscribe(topic, qos=4) == [0], client.publish(topic, qos=1) < 0x80],  # 4 is No Local.
                             [expected] * 2, (topic, stored))
        listed = [one["rule"] for one in json.loads(self.admin.raw("GET", "/rules")[2])["items"]]
        self.assertEqual(listed[:len(stored)], ["{} {} any {}".format(*one) for one in ordered[:-1]])

    def test_rules_apply_in_the_order_of_their_names_after_every_change(self):
        self.start_with_admin(files={"access.rules_file": "allow everyone any a/+\n"})
        chance, stored = random.Random(1), {}
        for step in range(120):
            name = chance.choice(["1", "10", "2", "B", "a", "a b", "a/b", "ab", "é"])
            if name in stored and chance.random() < 0.6:
                del stored[name]
                self.admin.call("DELETE", "/rules/{name}", name=name)
            else:
                stored[name] = [chance.choice(list(one)) for one in (("allow", "deny"), self.APPLIES, self.COVERED)]
                self.admin.call("PUT", "/rules/{name}", name=name, rule="{} {} any {}".format(*stored[name]))
            if step == 60:
                self.assertTrue(self.broker.reload())
            self.assert_order(stored)
        self.broker.process.kill()
        self.broker.join()
        self.broker.restart()
        self.admin.port = self.broker.http_port
        self.assert_order(stored)


if __name__ == "__main__":
    unittest.main()
