"""Which tenant a client gets, which names and mounts a tenant may have, and what rules, bans, rates and queues make of it."""

import shlex
import unittest

from identity.harness import listener
from kit import mqtt_packets as mqtt
from kit.broker import TOP, run, table
from kit.members import KEPT
from kit.node_set import example_of
from kit.raw_client import RawClient
from tenant_nodes import (BAD_CLIENT_ID, BANNED, LOGINS, NOT_AUTHORIZED, QUOTA_EXCEEDED, TENANT, UNAVAILABLE, TenantTest,
                          stored_id, tenant, token_of)

WILL = mqtt.Will("gone", b"will", qos=1)
LARGE = b"x" * 1000  # At one byte a second, such a message uses up the rate for the whole test.
GOOD_NAMES = ["a", "7", "A.b_c-9", "n" * 64]
BAD_NAMES = ["a/b", "a+", "+", "a#", "#", "a\0b", "a b", "a:b", "$other", "-a", ".a", "_a", "ä", "*", "n" * 65]
BAD_MOUNTS = ["m", "$m/", "m/+/", "m/#/", "m/a+/", "m/\0/", "%c/", "%u/m/", "m/x%c/", "m/%ux/", "m" * 256 + "/"]


class LoginTest(TenantTest):
    """Each test begins without tenants."""

    def setUp(self):
        self.addCleanup(self.forget_all, self.godwit)

    def forget_all(self, shared):
        self.godwit = shared
        self.godwit.apply()
        for name in self.admin.column("name", "/tenants"):
            self.remove(name, forget=True)

    def define(self, source, definitions):
        if source == "file":
            self.godwit.apply("".join(tenant(name, **options) for name, options in definitions.items()))
        else:
            for name, options in definitions.items():
                self.store(name, **options)

    def mount_of(self, client):
        watcher = self.client(None, "", "#")
        self.assertEqual(client.publish("here", b"?", qos=1), 0)
        while (message := watcher.receive_message()).payload != b"?":
            pass
        watcher.disconnect()
        return message.topic.removesuffix("here")

    def mount_for(self, org=None, client_id="", **settings):
        client = self.client(org, client_id, **settings)
        mount = self.mount_of(client)
        client.disconnect()
        return mount

    def expect_refusal(self, reason, words, org, client_id, **settings):
        """The log and `clients show` name the cause, by the client's own id or by the stored one."""
        self.assertEqual(self.answer(org, client_id, **settings), reason)
        [line] = self.godwit.wait(lambda: [one for one in self.godwit.events("connect_refused")
                                           if one["client"] in (client_id, stored_id(org, client_id))], "the refusal")
        for word in words:
            self.assertIn(word, line["detail"])
        self.assertIn(line["detail"], self.godwit.ctl("clients", "show", line["client"]))


class Choice(LoginTest):
    BASE = listener("tcp") + "".join(listener("tcp", name=name) for name in ("plant-1", "plant-2", "dock", "dock2"))

    def check_selectors(self, source):
        _, plant_1, plant_2, dock, dock_2 = self.godwit.ports_of("tcp")
        self.define(source, {"exact": {"user": "ann"}, "prefix": {"user": "bob-*"}, "role": {"role": "meter"},
                             "plants": {"listener": "plant-*"}, "bare": {},
                             "all": {"user": "cy", "role": "crane", "listener": "dock"}})
        crane = {"roles": ["other", "crane"]}
        for name, login in [
            ("exact", {"user": "ann"}), (None, {"user": "anna"}), (None, {"user": "Ann"}),
            ("prefix", {"user": "bob-1"}), ("prefix", {"user": "bob-"}), (None, {"user": "bob"}),
            (None, {"user": "dan", "client_id": "ann"}), (None, {"user": "bare"}),
            ("role", {"claims": {"roles": ["other", "meter"]}}), (None, {"claims": {"roles": ["meters"]}}),
            ("plants", {"port": plant_1}), ("plants", {"port": plant_2}),
            ("all", {"user": "cy", "claims": crane, "port": dock}), (None, {"user": "cy", "claims": crane, "port": dock_2}),
            (None, {"user": "cy", "port": dock}), (None, {"user": "dan", "claims": crane, "port": dock}),
            ("bare", {"org": "bare"}), ("all", {"org": "all"}), ("exact", {"org": "exact", "user": "ann"}),
        ]:
            with self.subTest(login):
                self.assertEqual(self.mount_for(**login), f"tenants/{name}/" if name else "")
        self.expect_refusal(NOT_AUTHORIZED, ["exact", "role"], None, f"two-{source}", user="ann", claims={"roles": ["meter"]})

    def test_the_selectors_of_a_file(self):
        self.check_selectors("file")

    def test_the_selectors_of_stored_tenants(self):
        self.check_selectors("stored")

    def test_two_tenants_take_one_client(self):
        self.define("file", {"wide": {"user": "a*"}, "named": {}})
        for selectors in ({"user": "ab*"}, {"user": "ab*", "role": "meter"}):
            problem = self.admin.problem("PUT", TENANT, name="narrow", **selectors)
            self.assertEqual((problem.status, "wide" in problem.detail), (409, True))
        self.store("narrow", role="meter")
        self.assertEqual(self.mount_for(user="abc"), "tenants/wide/")
        self.expect_refusal(NOT_AUTHORIZED, ["wide", "narrow"], None, "both", user="abc", claims={"roles": ["meter"]})
        self.expect_refusal(NOT_AUTHORIZED, ["wide", "named"], "named", "by-claim", user="ac")

    def test_an_unknown_tenant_is_refused_also_while_there_is_none(self):
        self.expect_refusal(NOT_AUTHORIZED, ["nobody"], "nobody", "first")
        self.store("acme", user="device")
        for org in ("nobody", "Acme", "acm", "acme/", "acme/x", "+", "#", "acme*"):
            self.assertEqual(self.answer(org), NOT_AUTHORIZED, org)

    def test_a_claim_counts_only_if_the_option_names_it(self):
        self.godwit.apply(tenant("acme", user="ann"), attribute="")
        self.assertEqual(self.mount_for("acme"), "")
        self.assertEqual(self.admin.problem("PUT", TENANT, name="without-selectors").status, 400)

    def test_a_user_name_that_is_not_proven_selects_no_tenant(self):
        godwit = self.own_node()
        godwit.access["allow_anonymous"] = True
        godwit.configure(table("tenants", required=True, exempt_users=["backend"]) + tenant("acme", user="acme-*"))
        godwit.start()
        for user in ("acme-1", "backend", None):
            self.assertEqual(self.enterContext(RawClient(godwit.port)).connect(user_name=user).reason, NOT_AUTHORIZED, user)

    def test_the_examples_of_the_manual(self):
        self.godwit.reload(self.BASE + LOGINS + example_of("tenants.md"))
        self.assertEqual([self.mount_for(user=user) for user in ("acme-1", "backend")], ["tenants/acme/", ""])
        self.assertEqual(self.show("acme")["quotas"], {"connections_max": 5000, "sessions_max": 10000, "bytes_per_second": 0,
                                                       "retained_bytes_max": 64 << 20, "messages_per_second": 2000})
        self.expect_refusal(NOT_AUTHORIZED, ["tenants.required"], None, "early", user="globex-1")
        create, list_tenants, list_clients = (shlex.split(line)[2:] for line in example_of("tenants.md", language="sh").splitlines())
        self.godwit.ctl(*create)
        self.assertEqual(self.mount_of(self.client(None, "dev1", user="globex-1")), "tenants/globex/")
        self.assertRegex(self.godwit.ctl(*list_tenants), r"(?s)acme.*globex")
        self.assertIn(stored_id("globex", "dev1"), self.godwit.ctl(*list_clients))

    def test_exempt_users_are_names_or_prefixes_and_may_still_have_a_tenant(self):
        self.godwit.apply(tenant("acme", user="ops-acme"), required=True, exempt_users=["backend", "ops-*"])
        self.assertEqual([self.answer(None, user=user) for user in ("backend2", "ops")], [NOT_AUTHORIZED] * 2)
        self.assertEqual([self.mount_for(user=user) for user in ("ops-1", "ops-acme")], ["", "tenants/acme/"])

    def test_a_change_disconnects_those_whom_it_concerns_and_drops_their_wills(self):
        before = tenant("kept", user="kept") + tenant("acme", user="acme-*")
        for user, change in {
            "acme-narrowed": lambda: self.godwit.apply(before.replace("acme-*", "acme-1")),
            "acme-deleted": lambda: self.godwit.apply(tenant("kept", user="kept")),
            "acme-moved": lambda: self.godwit.apply(before + 'mount = "moved/"\n'),
            "acme-twice": lambda: self.store("second", role="acme-twice"),
            "taken": lambda: self.store("new", user="taken"),
            "unwanted": lambda: self.godwit.apply(before, required=True, exempt_users=["backend"]),
        }.items():
            with self.subTest(user):
                self.godwit.apply(before)
                watcher, neighbour = self.client(None, "", "#"), self.client(None, user="kept")
                client = self.client(None, user=user, claims={"roles": [user]}, will=WILL)
                change()
                self.expect_thrown_out(client)
                self.assertEqual(neighbour.publish("t", b"stays", qos=1), 0)
                self.expect_messages(watcher, ("tenants/kept/t", b"stays"))
                self.expect_nothing_before(watcher, "gone")

    def test_a_renewed_login_must_stay_in_its_tenant(self):
        def by_token(org):
            return {"authentication_method": "JWT", "authentication_data": token_of(org, "ann").encode()}

        self.define("file", {"acme": {}, "globex": {}})
        for first, then in [("acme", "acme"), ("acme", "globex"), ("acme", None), ("acme", "nobody"), (None, "acme")]:
            with self.subTest(first=first, then=then), RawClient(self.godwit.port) as client:
                self.assertEqual(client.connect(properties=by_token(first)).reason, 0)
                client.send(mqtt.packet(mqtt.AUTH, 0, b"\x19" + mqtt.properties(by_token(then))))
                answer = client.receive()
                self.assertEqual((answer.kind, answer.reason), (mqtt.AUTH, 0) if first == then else (mqtt.DISCONNECT, NOT_AUTHORIZED))
                if first == then:
                    self.assertEqual(self.mount_of(client), "tenants/acme/")

    def test_a_user_who_changes_tenants_leaves_the_queue_behind(self):
        self.define("stored", {"acme": {}, "globex": {}})
        self.absent("acme", "mover", "t", user="ann")
        self.admin.publish("tenants/acme/t", "old")
        for org, topic in (("globex", "t"), (None, "own")):
            client = self.client(org, "mover", topic, user="ann", **KEPT)
            self.assertFalse(client.connack.session_present)
            self.admin.publish("tenants/acme/t", "later")
            self.expect_nothing_before(client, topic)
        self.expect_messages(self.resumed("acme", "mover", user="ann"), ("t", b"old"), ("t", b"later"), ("t", b"later"))


class NamesAndMounts(LoginTest):
    def check(self, tables, **options):
        return run("config", "check", "--config", self.godwit.write("checked.toml", self.godwit.file(tables, **options)),
                   "--directory", str(self.godwit.folder / "checked"))

    def expect_bad_file(self, tables, word, **options):
        done = self.check(tables, **options)
        self.assertEqual(done.returncode, 2, tables)
        self.assertIn(word, done.stderr)

    def test_names(self):
        self.assertEqual(self.check("".join(map(tenant, GOOD_NAMES))).returncode, 0)
        self.expect_bad_file(tenant("twice") + tenant("twice", mount="other/"), "tenant.1.name")
        self.expect_bad_file(tenant(""), "name")
        for name in BAD_NAMES:
            with self.subTest(name):
                self.expect_bad_file(tenant(name, mount="m/"), "name")
                self.assertEqual(self.admin.problem("PUT", TENANT, name=name, mount="m/").status, 400)
        for name in GOOD_NAMES:
            self.store(name)
            self.assertEqual(self.mount_for(name), f"tenants/{name}/")
        self.assertEqual(self.admin.column("name", "/tenants"), sorted(GOOD_NAMES))

    def test_a_file_refuses_selectors_that_take_nobody_or_the_clients_of_another(self):
        self.expect_bad_file(tenant("wide", user="a*") + tenant("narrow", user="ab"), "wide")
        self.assertEqual(self.check(tenant("bare")).returncode, 0)
        self.expect_bad_file(tenant("bare"), "tenants.attribute", attribute="")

    def test_a_file_has_at_most_64_tenants(self):
        tables = [tenant(f"t{number}") for number in range(65)]
        self.expect_bad_file("".join(tables), "64")
        self.godwit.apply("".join(tables[:64]))
        self.assertEqual(self.mount_for("t63"), "tenants/t63/")

    def test_mounts(self):
        for mount in BAD_MOUNTS:
            with self.subTest(mount):
                self.expect_bad_file(tenant("acme", mount=mount), "mount")
                self.assertEqual(self.admin.problem("PUT", TENANT, name="acme", mount=mount).status, 400)
        self.store("acme", mount="m" * 255 + "/")
        self.assertEqual(self.mount_for("acme"), "m" * 255 + "/")

    def test_placeholders_separate_devices_and_need_a_level(self):
        self.define("file", {"acme": {"mount": "acme/%u/%c/"}})
        self.assertEqual(self.mount_for("acme", "d1", user="ann"), "acme/ann/d1/")
        first, second = (self.client("acme", name, "#") for name in ("d1", "d2"))
        self.expect_nothing_before(first, "state")
        self.expect_nothing_before(second, "other")
        longest = "d" * (256 - len("acme/device//"))
        self.assertEqual(len(self.mount_for("acme", longest)), 256)
        for client_id, user in [("a/b", "ann"), ("+", "ann"), ("a#", "ann"), ("d", "a/b"), ("d", "#"), (longest + "d", None)]:
            self.assertEqual(self.answer("acme", client_id, user=user), BAD_CLIENT_ID, (client_id, user))
        self.expect_refusal(BAD_CLIENT_ID, ["mount"], "acme", "no/level")

    def test_a_mount_within_another_is_refused_in_a_file_and_in_the_store(self):
        self.store("first", mount="site/a/%c/")
        for mount in ("site/", "site/%u/", "site/a/", "site/a/b/", "site/a/%u/x/"):
            with self.subTest(mount):
                self.expect_bad_file(tenant("first", mount="site/a/%c/") + tenant("second", mount=mount), "first")
                problem = self.admin.problem("PUT", TENANT, name="second", mount=mount)
                self.assertEqual((problem.status, "first" in problem.detail), (409, True))
        self.store("second", mount="site/ab/")
        self.define("file", {"filed": {}})
        self.assertEqual(self.admin.problem("PUT", TENANT, name="third", mount="tenants/").status, 409)

    def test_a_mount_of_a_file_around_a_stored_one_keeps_the_clients_of_both_out(self):
        self.define("stored", {"inner": {}, "apart": {"mount": "apart/"}})
        client = self.client("inner")
        self.define("file", {"outer": {"mount": "tenants/"}})
        self.expect_thrown_out(client)
        self.expect_refusal(NOT_AUTHORIZED, ["mount"], "inner", "within")
        self.expect_refusal(NOT_AUTHORIZED, ["mount"], "outer", "around")
        self.assertEqual(self.answer("apart"), 0)
        self.godwit.apply()
        self.assertEqual(self.answer("inner"), 0)

    def test_the_mount_of_a_stored_tenant_cannot_change(self):
        self.store("acme", mount="first/", user="ann", connections_max=5)
        self.assertEqual(self.admin.problem("PUT", TENANT, name="acme", mount="second/").status, 409)
        self.assertEqual(self.admin.problem("PUT", TENANT, name="acme", only_new=True).status, 409)
        self.store("acme", user="bob")
        self.assertEqual([self.mount_for(user=user) for user in ("ann", "bob")], ["", "first/"])
        self.assertEqual(self.show("acme")["quotas"]["connections_max"], 0)

    def test_a_changed_mount_of_a_file_ends_the_sessions_that_have_subscriptions(self):
        self.define("file", {"acme": {"mount": "old/"}})
        self.absent("acme", "subscriber", "t")
        self.absent("acme", "publisher")
        self.admin.publish("old/t", "old", retain=True)
        self.define("file", {"acme": {"mount": "new/"}})
        self.resumed("acme", "publisher")
        self.assertEqual(self.answer("acme", "subscriber", **KEPT), UNAVAILABLE)
        client = self.client("acme", "subscriber", "#", **KEPT)
        self.assertFalse(client.connack.session_present)
        self.admin.publish("old/t", "missed")
        self.expect_nothing_before(client, "t")
        self.assertEqual(self.admin.column("topic", "/retained"), ["old/t"])

    def test_a_name_that_begins_with_another_is_another_tenant(self):
        self.define("stored", {"acme": {}, "acme2": {}})
        short, long = self.client("acme", "2/d", "#"), self.client("acme2", "d", "#")
        self.client("acme", "d")
        for client, topic in ((long, "t"), (short, "2/t"), (long, "u")):
            self.expect_nothing_before(client, topic)
        self.assertEqual(self.admin.column("client_id", "/clients", tenant="acme2"), [stored_id("acme2", "d")])
        self.assertEqual(self.admin.column("client_id", "/clients", tenant="acme"), [stored_id("acme", one) for one in ("2/d", "d")])

    def test_nobody_may_choose_a_stored_id_once_a_tenant_exists(self):
        self.own_node().configure(LOGINS)
        self.godwit.start()
        early = self.client(None, stored_id("acme", "early"))
        self.define("file", {"acme": {}, "globex": {}})
        self.expect_thrown_out(early)
        owner = self.client("acme", "d", **KEPT)
        for org in (None, "acme", "globex"):
            for client_id in (stored_id("acme", "d"), stored_id("nobody", "d"), "$tenant/"):
                self.assertEqual(self.answer(org, client_id, user="device"), BAD_CLIENT_ID, (org, client_id))
        self.assertEqual(self.answer(None, "$tenants"), 0)
        owner.ping()


class RulesAndLimits(LoginTest):
    BASE = table("[queue]", tenant="acme", client_id="small-*", messages_max=1) + table("[queue]", tenant="globex", messages_max=2)
    BOTH = tenant("acme") + tenant("globex")

    def setUp(self):
        super().setUp()
        self.godwit.apply(self.BOTH)

    def rule(self, rules):
        self.godwit.apply(self.BOTH + table("access", rules_file=self.godwit.write("rules", rules)))

    def allowed(self, client, *topics):
        return [topic for topic in topics if client.publish(topic, qos=1) < 0x80]

    def test_the_rules_of_the_manual(self):
        lines = (TOP / "docs/tenants.md").read_text(encoding="utf-8").splitlines(keepends=True)
        self.rule("".join(line for line in lines if line.startswith("allow ")))
        self.assertEqual(self.allowed(self.client("acme", "d1"), "devices/d1/x", "devices/d2/x", "temp/1"), ["devices/d1/x"])
        backend, globex = self.client(None, "", "tenants/+/temp/#"), self.client("globex", "d1")
        self.assertEqual(self.allowed(backend, "tenants/globex/temp/1", "tenants/acme/devices/d1/x"), [])
        globex.publish("temp/1", b"21", qos=1)
        self.expect_messages(backend, ("tenants/globex/temp/1", b"21"))
        self.assertEqual(globex.subscribe("#", qos=1), [1])
        self.admin.publish("tenants/acme/temp/1")
        self.admin.publish("temp/1")
        self.expect_nothing_before(globex, "t")

    def test_rules_name_any_tenant_and_the_own_id(self):
        self.rule("deny client probe publish tenants/+/b\nallow tenant * publish tenants/+/+\nallow everyone publish a\n")
        for org in ("acme", "globex"):
            self.assertEqual(self.allowed(self.client(org, "d"), "a", "b", "c/d"), ["a", "b"])
            self.assertEqual(self.allowed(self.client(org, "probe"), "a", "b"), ["a"])
        self.assertEqual(self.allowed(self.client(None), "a", "tenants/acme/a"), ["a"])
        self.admin.call("PUT", "/rules/{name}", name="stored", rule="deny tenant acme publish #")
        self.addCleanup(self.admin.call, "DELETE", "/rules/{name}", name="stored")
        self.assertEqual([self.allowed(self.client(org), "a") for org in ("acme", "globex")], [[], ["a"]])

    def test_the_rules_of_a_login_see_the_full_topic_and_the_own_id(self):
        acl = [{"permission": "allow", "action": "all", "topic": topic}
               for topic in ("tenants/acme/own/${clientid}", "short", "tenants/globex/#")]
        client = self.client("acme", "d1", claims={"acl": acl})
        self.assertEqual(self.allowed(client, "own/d1", "own/d2", "short", "tenants/globex/t"), ["own/d1"])

    def test_bans_traces_and_commands_take_the_stored_id(self):
        acme, globex, plain = (self.client(org, "dev1") for org in ("acme", "globex", None))
        trace = self.admin.call("POST", "/traces", client_id=stored_id("acme", "dev1"))["id"]
        for client, topic in ((globex, "theirs"), (plain, "theirs"), (acme, "ours")):
            client.publish(topic, qos=1)
        self.admin.call("DELETE", "/traces/{id}", id=trace)
        [traced] = [one["text"] for one in self.admin.items("/traces/{id}", id=trace) if one["text"].startswith("PUBLISH")]
        self.assertIn("ours", traced)
        self.godwit.ctl("clients", "disconnect", stored_id("acme", "dev1"))
        self.expect_thrown_out(acme)
        acme = self.client("acme", "dev1")
        self.godwit.ctl("bans", "add", "client", stored_id("acme", "dev1"))
        self.expect_thrown_out(acme)
        globex.ping()
        plain.ping()
        self.assertEqual([self.answer(org, "dev1") for org in ("acme", "globex", None)], [BANNED, 0, 0])
        self.godwit.ctl("bans", "remove", "client", stored_id("acme", "dev1"))
        self.godwit.ctl("bans", "add", "client", "dev1")
        self.assertEqual([self.answer(org, "dev1") for org in ("acme", "globex", None)], [0, 0, BANNED])

    def test_a_queue_is_chosen_by_tenant_and_own_id(self):
        def limit(org, client_id):
            self.absent(org, client_id)
            return self.admin.client(stored_id(org, client_id) if org else client_id)["session"]["queue"]["messages_max"]

        usual = limit(None, "small-1")
        self.assertGreater(usual, 2)
        self.assertEqual([limit("acme", "small-1"), limit("acme", "large"), limit("globex", "small-1")], [1, usual, 2])

    def test_a_rate_is_chosen_by_tenant_and_own_id(self):
        self.godwit.apply(self.BOTH + table("[rate]", tenant="acme", client_id="few-*", subscriptions_max=1))
        self.assertEqual([self.client(org, client_id).subscribe("a", "b")
                          for org, client_id in (("acme", "few-1"), ("acme", "many"), ("globex", "few-1"), (None, "few-1"))],
                         [[0, QUOTA_EXCEEDED], [0, 0], [0, 0], [0, 0]])

    def test_a_rate_per_tenant_is_shared_within_each(self):
        self.godwit.apply(self.BOTH + table("[rate]", tenant="*", per="tenant", bytes_per_second=1, connections_max=2))
        first, second = (self.client("acme", user=user) for user in ("ann", "bob"))
        self.assertEqual(self.answer("acme", user="cy"), QUOTA_EXCEEDED)
        first.publish("t", LARGE, qos=1)
        second.send_publish("t", qos=1)
        self.eventually(lambda: self.godwit.metric("godwit_rate_slowed_clients"), 1)
        self.assertEqual(self.allowed(self.client("globex", user="bob"), "t"), ["t"])
        self.assertEqual(self.allowed(self.client(None), "t", "u"), ["t", "u"])
        self.godwit.apply(self.BOTH)
        second.expect(mqtt.PUBACK)

    def test_equal_clients_of_two_tenants_share_no_rate(self):
        self.godwit.apply(self.BOTH + table("[rate]", bytes_per_second=1))
        for org in ("acme", "globex"):
            self.assertLess(self.client(org, "twin").publish("t", LARGE, qos=1), 0x80)


if __name__ == "__main__":
    unittest.main()
