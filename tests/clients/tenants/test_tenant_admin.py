"""What an operator sees of tenants, and what suspension, removal and a restore do to them."""

import http.client
import json
import re
import unittest

from connectors.harness import connector
from identity.harness import listener
from kit import coap
from kit import mqtt_packets as mqtt
from kit.administration import Problem
from kit.broker import run, table
from kit.http_door import payloads_of
from kit.members import KEPT
from kit.metrics_page import LABEL, SAMPLE
from kit.reserved_ports import HOST
from tenant_nodes import BANNED, LOGINS, NOT_AUTHORIZED, QUOTA_EXCEEDED, TENANT, THREADS, WITH_EDGE, TenantTest, stored_id, tenant, token_of

FEATURES = (listener("http") + table("delayed", messages_max=100_000)
            + connector("log", "history", out=["tenants/+/log/#"], parts=2))
LISTS = ("clients", "sessions", "subscriptions", "groups", "queues", "retained", "delayed")
SERIES = {"connections": "connections", "sessions": "sessions", "retained_bytes": "retained_bytes",
          "received": "messages_received_total", "sent": "messages_sent_total",
          "refused_connections": "connections_refused_total", "refused_sessions": "sessions_refused_total",
          "refused_retained": "retained_refused_total", "rate_delays": "rate_delays_total"}
WILL = mqtt.Will("will", b"old", qos=1, retain=True)
LATE_WILL = mqtt.Will("will", b"old", qos=1, retain=True, properties={"will_delay_interval": 3600})


class DataTest(TenantTest):
    def furnish(self, name, count=1):
        """Gives the tenant one of everything, and `count` plain sessions, retained and delayed messages."""
        self.godwit.wait(lambda: self.admin.column("is_subscribed", "/histories") == [True], "all parts of the history")
        self.make_sessions(name, count, "news")
        self.absent(name, "member", "$share/g/jobs", at=1)
        self.client(name, "dying", at=2, will=LATE_WILL, **KEPT).cut()
        self.door(name).fetch("q", "news")
        client = self.client(name, at=3)
        self.publish_all(client, ["news", "jobs", "log/a", "log/b", "log/c"], b"old")
        self.publish_all(client, [f"kept/{number}" for number in range(count)], b"old", retain=True)
        self.publish_all(client, [f"$delayed/3600/later/{number}" for number in range(count)], b"old")
        client.disconnect()
        self.eventually(lambda: self.admin.items("/clients", tenant=name, search="dying"), [])

    def count(self, name):
        return {one: len(self.admin.items(f"/{one}", tenant=name, limit=1000)) for one in ("sessions", "groups", "retained", "delayed")}

    def past(self, org, start="first", topic_filter="log/#"):
        """Returns the old messages of the history."""
        reader, messages = self.client(org, at=3), []
        reader.subscribe(f"$history/log/{start}/{topic_filter}", properties={"user_property": [("godwit-mark", "")]})
        while (mark := dict((one := reader.receive_message()).properties["user_property"]).get("godwit-mark")) != "end":
            messages += [] if mark else [one]
        reader.disconnect()
        return messages

    def expect_furnished(self, name, count=1):
        self.assertEqual(self.count(name), {"sessions": count + 3, "groups": 1, "retained": count, "delayed": count})
        watcher = self.client(name, "", "will")
        self.admin.call("DELETE", "/sessions/{client_id}", client_id=stored_id(name, "dying"))
        self.expect_messages(watcher, ("will", b"old"))
        self.expect_messages(self.resumed(name, "many-0", at=1), ("news", b"old"))
        self.expect_messages(self.resumed(name, "member", at=2), ("jobs", b"old"))
        self.expect_messages(self.client(name, "", "kept/0", at=3), ("kept/0", b"old"))
        self.assertEqual(payloads_of(self.door(name).fetch("q", "news")), [b"old"])
        self.assertEqual([one.payload for one in self.past(name)], [b"old"] * 3)

    def expect_empty(self, name, positions=()):
        """The tenant, which is new, finds nothing in any place."""
        self.assertEqual(self.count(name), {"sessions": 0, "groups": 0, "retained": 0, "delayed": 0})
        self.expect_use(name, sessions=0, retained_bytes=0)
        for at, (client_id, topic_filter, topic) in enumerate(
                [("many-0", "news", "news"), ("member", "$share/g/jobs", "jobs"), ("dying", "#", "will")]):
            client = self.client(name, client_id, topic_filter, at=at, **KEPT)
            self.assertFalse(client.connack.session_present)
            self.expect_nothing_before(client, topic)
            client.disconnect()
        door = self.door(name)
        door.topic("GET", "kept/0").expect(404)
        self.assertEqual(door.fetch("q", "news"), {"created": True, "acknowledged": False, "ack": "", "messages": []})
        door.publish("log/a", b"new")
        for start in ("first", "last-100", "-1h", "kept:-1h", *positions):
            self.assertEqual([one.payload for one in self.past(name, start)], [b"new"], start)
            self.assertEqual(payloads_of(door.request("GET", "/v1/history/log", start=start).expect(200).json()), [b"new"], start)


class Steering:
    def test_use_is_the_same_in_the_api_and_the_metrics(self):
        self.store("counted", connections_max=2, sessions_max=1, retained_bytes_max=2000)
        self.store("counted2")
        reader, writer = self.client("counted", "reader", "t", at=1, **KEPT), self.client("counted", at=3)
        self.expect_use("counted", connections=2, sessions=1)
        self.assertEqual([writer.publish("t", payload, 1, retain=True) for payload in (b"x", b"y", b"z" * 3000)], [0, 0, QUOTA_EXCEEDED])
        self.admin.publish("tenants/counted/t", "z")
        self.expect_messages(reader, ("t", b"x"), ("t", b"y"), ("t", b"z"))
        self.expect_nothing_before(reader, "t")
        self.expect_use("counted", connections=2, sessions=1, received=4, sent=4, refused_retained=1)
        shown = self.show("counted")
        self.assertGreater(shown["use"]["retained_bytes"], 0)
        for field, series in SERIES.items():
            join = max if field == "retained_bytes" else sum
            self.eventually(lambda: join(node.metric(f"godwit_tenant_{series}", tenant="counted") for node in self.godwit.nodes),
                            shown["use"][field])
        for admin in self.godwit.admins:
            used, unused = admin.items("/tenants", search="counted", limit=1)
            self.assertEqual(used | {"missing": []}, shown)
            self.assertEqual((unused["state"], unused["source"], unused["mount"], set(unused["use"].values())),
                             ("active", "stored", "tenants/counted2/", {0}))
        self.assertEqual(json.loads(self.godwit.ctl("tenants", "show", "counted", "--json")), shown)
        self.assertIn("tenants/counted/", self.godwit.ctl("tenants", "show", "counted"))
        self.assertEqual(self.admin.problem("GET", TENANT, name="count").status, 404)

    def test_each_list_takes_a_tenant(self):
        for name in ("list", "list2"):
            self.store(name)
            self.furnish(name, 2)
            self.client(name, "slow", "news", at=3, properties={"receive_maximum": 1})
            for _ in range(3):
                self.admin.publish(f"tenants/{name}/news")
        self.absent(None, "of-backend", "tenants/list/news", "$share/of-backend/tenants/list/news")
        self.admin.publish("tenants/list/news")
        for topic in ("tenants/list", "$delayed/3600/tenants/list"):
            self.admin.publish(topic, retain=True)
        for path in (*LISTS, "slow-subscribers"):
            with self.subTest(path):
                def names(**query):
                    return sorted(one.get("topic") or one.get("message", {}).get("topic") or one.get("client_id") or one["filter"]
                                  for one in self.godwit.admins[-1].items(f"/{path}", **query))

                own = [one for one in names() if re.match(r"\$tenant/list/|tenants/list/|\$share/\$tenant:list:", one)]
                self.assertTrue(own)
                self.assertEqual(names(tenant="list"), own)
                self.assertIn(names(tenant="list", limit=1), [[one] for one in own] if path in ("queues", "slow-subscribers") else [own])
        for path in LISTS:
            printed = self.godwit.ctl(path, "list", "--tenant", "list2")
            self.assertEqual(set(re.findall(r"tenants?[/:](\w+)", printed)), {"list2"}, printed)

    def test_a_suspended_tenant_keeps_its_data_and_loses_its_clients_and_wills(self):
        self.store("paused", user="paused-*")
        self.store("paused2")
        self.furnish("paused")
        watcher, neighbour = self.client(None, "", "tenants/paused/will"), self.client("paused2")
        clients = [self.client("paused", at=at, will=WILL) for at in range(WITH_EDGE)]
        stream = self.door("paused").listen("news")
        for _ in range(2):
            self.godwit.ctl("tenants", "suspend", "paused")
        for client in clients:
            self.expect_thrown_out(client)
        stream.rest()
        neighbour.ping()
        self.store("paused", user="paused-*", connections_max=100)
        self.assertEqual(self.show("paused")["state"], "suspended")
        self.assertEqual({self.answer(org, at=at, user="paused-1") for org in ("paused", None) for at in range(WITH_EDGE)}, {BANNED})
        self.door("paused").topic("POST", "news", b"no").expect(403)
        self.admin.publish("tenants/paused/jobs", "meanwhile")
        self.expect_nothing_before(watcher, "tenants/paused/will")
        watcher.disconnect()

        self.godwit.admins[-1].call("POST", TENANT + "/resume", name="paused")
        self.assertEqual(self.show("paused")["state"], "active")
        self.assertEqual(self.count("paused"), {"sessions": 4, "groups": 1, "retained": 1, "delayed": 1})
        self.expect_messages(self.resumed("paused", "member", at=3), ("jobs", b"old"), ("jobs", b"meanwhile"))
        for verb in ("suspend", "resume"):
            self.assertEqual(self.admin.problem("POST", f"{TENANT}/{verb}", name="nobody").status, 404)

    def test_a_removed_tenant_leaves_nothing_to_its_successor_and_takes_nothing_from_its_neighbour(self):
        for name in ("gone", "gone2"):
            self.store(name, user=f"{name}-*")
            self.furnish(name, 20)
        self.absent(None, "archive", "tenants/gone/will", "tenants/gone/jobs")
        backend = self.client(None)
        self.publish_all(backend, ["tenants/gone/jobs", "$delayed/3600/tenants/gone/x"], b"of the backend")
        self.publish_all(backend, ["tenants/gone/x", "tenants/gone/", "tenants/gone"], b"x", retain=True)
        clients = [self.client("gone", at=at, will=WILL) for at in range(WITH_EDGE)]
        position = dict(self.past("gone")[0].properties["user_property"])["godwit-position"]

        answer = self.remove("gone", at=3)
        self.assertEqual([answer[one] for one in ("retained", "delayed", "missing")], [22, 21, []])
        self.assertGreaterEqual(answer["sessions"], 23)
        for word in ("users", "rules", "bans", "histories", "connectors", "dead letters", "backups"):
            self.assertIn(word, " ".join(answer["remains"]).lower())
        for client in clients:
            self.expect_thrown_out(client)
        self.assertEqual({admin.get(TENANT, name="gone")["state"] for admin in self.godwit.admins}, {"removed"})
        self.assertEqual({self.answer(org, at=at, user="gone-1") for org in ("gone", None) for at in range(WITH_EDGE)}, {BANNED})
        self.assertEqual(self.admin.problem("POST", TENANT + "/resume", name="gone").status, 409)
        self.assertEqual([self.remove("gone")[one] for one in ("sessions", "retained", "delayed")], [0, 0, 0])

        self.assertEqual(self.admin.column("topic", "/retained", filter="tenants/gone/#"), ["tenants/gone"])
        self.admin.publish("tenants/gone", "", retain=True)
        self.assertEqual(len(self.past(None, topic_filter="tenants/gone/#")), 3)
        archive = self.resumed(None, "archive")
        self.expect_messages(archive, ("tenants/gone/jobs", b"of the backend"))
        self.expect_nothing_before(archive, "tenants/gone/will")
        self.store("gone")
        self.expect_empty("gone", [position])
        self.expect_furnished("gone2", 20)


class OneNode(Steering, DataTest):
    BASE = THREADS + FEATURES

    def test_set_says_why_a_tenant_takes_no_client(self):
        def message(**selectors):
            return self.admin.call("PUT", TENANT, name="doubtful", **selectors)["message"]

        self.assertRegex(message(user="doubtful-*", listener="t*"), "^The tenant is in force. Warning: tenants.required")
        self.assertIn("no listener of this node", message(user="doubtful-*", listener="typo"))
        self.assertIn("an ordinary character", message(user="*-doubtful"))
        self.ctl("tenants", "suspend", "doubtful").check_returncode()
        self.assertIn("stays suspended", message(user="doubtful-*"))
        self.assertEqual(self.answer("doubtful"), BANNED)

    def test_a_forgotten_tenant_leaves_nothing_to_one_of_its_name_or_its_mount(self):
        for name, successor in (("first", "first"), ("second", "heir")):
            with self.subTest(successor):
                self.store(name, user=name)
                self.furnish(name)
                self.godwit.ctl("tenants", "remove", name)
                self.assertRegex(self.godwit.ctl("tenants", "list"), f"{name} .*removed")
                self.godwit.ctl("tenants", "remove", name, "--forget")
                self.assertEqual(self.admin.items("/tenants", search=name), [])
                self.assertEqual((self.answer(name), self.answer(None, user=name)), (NOT_AUTHORIZED, 0))
                self.store(successor, mount=f"tenants/{name}/")
                self.expect_empty(successor)

    def test_the_command_says_what_remains_and_forgets_a_tenant_without_selectors(self):
        self.store("brief")
        done = self.ctl("tenants", "remove", "brief")
        self.assertEqual((done.returncode, self.admin.items("/tenants", search="brief"), self.answer("brief")), (0, [], NOT_AUTHORIZED))
        self.assertIn("backups", done.stdout)

    def test_a_removal_that_another_has_finished_spares_the_next_tenant_of_the_name(self):
        self.store("again")
        self.remove("again")
        self.store("again")
        self.absent("again", "device", "t")
        cursor = "e30~"  # This is the cursor of a removal that has erased nothing yet.
        self.assertEqual(self.admin.problem("DELETE", TENANT, name="again", cursor=cursor).status, 410)
        self.resumed("again", "device")

    def test_a_tenant_of_a_file_keeps_its_data_until_it_is_removed(self):
        both = tenant("filed") + tenant("own", mount="tenants/elsewhere/")
        self.godwit.apply(both)
        for name in ("filed", "own"):
            self.furnish(name)
        self.assertEqual((self.show("filed")["source"], self.admin.problem("DELETE", TENANT, name="filed").status), ("file", 409))
        self.godwit.ctl("tenants", "suspend", "filed")
        self.godwit.apply(both)
        self.assertEqual(self.answer("filed"), BANNED)
        self.godwit.ctl("tenants", "resume", "filed")
        self.godwit.apply()
        self.assertEqual(self.answer("filed"), NOT_AUTHORIZED)
        self.godwit.apply(both)
        self.expect_furnished("filed")

        self.godwit.apply()
        self.godwit.ctl("tenants", "remove", "filed", "--forget")
        self.godwit.ctl("tenants", "remove", "own", "--mount", "tenants/elsewhere/", "--forget")
        self.godwit.apply(both)
        for name in ("filed", "own"):
            self.expect_empty(name)

    def test_a_removal_does_not_reach_into_the_mount_of_another_tenant(self):
        self.store("safe")
        self.admin.publish("tenants/safe/a/b", retain=True)
        for mount in ("tenants/", "tenants/safe/", "tenants/safe/a/"):
            self.assertEqual(self.admin.problem("DELETE", TENANT, name="unknown", mount=mount).status, 409, mount)
        self.assertEqual(self.count("safe")["retained"], 1)

    def test_tenants_beyond_series_max_are_summed(self):
        def series():
            return {(name, dict(LABEL.findall(labels)).get("tenant")): float(value)
                    for name, labels, value in SAMPLE.findall(self.godwit.nodes[0].page("metrics")) if name.startswith("godwit_tenant")}

        def connections():
            return {label: value for (name, label), value in series().items() if name == "godwit_tenant_connections"}

        self.own_node().configure(LOGINS)
        self.godwit.start()
        self.assertEqual(series(), {})
        self.godwit.apply(tenant("b") + tenant("d"), series_max=2)
        self.store("c")
        self.store("a")
        for name in "abbcccdddd":
            self.client(name).publish("t", qos=1)
        self.eventually(connections, {"a": 1, "b": 2, "$other": 7})
        self.eventually(lambda: series()["godwit_tenant_messages_received_total", "$other"], 7)
        self.assertEqual(({label for _, label in series()}, series()["godwit_tenants", None]), ({"a", "b", "$other", None}, 4))
        self.expect_use("d", connections=4, received=4)
        self.remove("a")
        self.eventually(connections, {"b": 2, "c": 3, "$other": 4})
        self.assertEqual(series()["godwit_tenants", None], 3)

    def test_a_large_removal_is_cut_off_by_a_kill_and_repeated(self):
        godwit, many = self.own_node(FEATURES).start(), 3000
        for name, count in (("large", many), ("large2", 1)):
            self.store(name, user=name)
            self.furnish(name, count)
        self.expect_use("large", sessions=many + 3)
        retained_bytes = self.show("large")["use"]["retained_bytes"]
        request = http.client.HTTPConnection(HOST, self.admin.port)
        self.addCleanup(request.close)
        request.request("DELETE", "/api/v1/tenants/large")
        # A single node shows the state `removing` before it is on disk, and erases only afterwards.
        godwit.wait(lambda: self.show("large")["use"]["retained_bytes"] < retained_bytes, "the erasing to begin")
        godwit.kill()
        godwit.start()
        self.assertEqual(self.answer("large"), BANNED)
        if self.show("large")["state"] == "removing":
            self.assertEqual([self.admin.problem(method, path, name="large").status
                              for method, path in (("PUT", TENANT), ("POST", TENANT + "/resume"))], [409, 409])
        godwit.ctl("tenants", "remove", "large")
        godwit.kill()
        godwit.start()
        self.assertEqual((self.show("large")["state"], self.answer("large")), ("removed", BANNED))
        self.store("large")
        godwit.stop()
        godwit.start()
        self.expect_empty("large")
        self.expect_furnished("large2")


class CoapDevices(TenantTest):
    BASE = listener("coap")

    def device(self, org):
        """Returns a function that reads the topic `t` as the device `$coap/device`."""
        device = self.enterContext(coap.Device(self.godwit.ports_of("coap")[0]))
        login = device.upload(coap.POST, "/login?user=device", token_of(org).encode()).expect("2.04").payload.decode()
        device.prove()
        return lambda **options: device.insist(coap.GET, f"/ps/t?login={login}", **options).code

    def retain(self, org, payload):
        self.store(org)
        self.assertEqual(self.client(org).publish("t", payload, qos=1, retain=True), 0)

    def test_a_ban_refuses_the_reads_of_one_tenants_device(self):
        for org in ("banned", "spared"):
            self.retain(org, b"value")
        reads = [self.device(org) for org in ("banned", "spared")]
        for banned, codes in ((stored_id("banned", "$coap/device"), ["4.03", "2.05"]), ("$coap/device", ["2.05", "2.05"])):
            self.admin.call("PUT", "/bans/{kind}/{name}", kind="client", name=banned)
            try:
                self.assertEqual([read() for read in reads], codes, banned)
            finally:
                self.admin.call("DELETE", "/bans/{kind}/{name}", kind="client", name=banned)

    def test_a_suspension_ends_a_download_in_blocks(self):
        self.retain("blocks", b"x" * 4 * coap.BLOCK_BYTES)
        read = self.device("blocks")
        self.assertEqual([read(block2=coap.block(number)) for number in (0, 1)], ["2.05", "2.05"])
        self.admin.call("POST", TENANT + "/suspend", name="blocks")
        self.assertEqual(read(block2=coap.block(2)), "4.03")


class Cluster(Steering, DataTest):
    BASE = FEATURES
    COUNT = WITH_EDGE

    def test_a_removal_ends_the_clients_of_a_killed_node_which_learns_of_it_later(self):
        for name in ("missed", "missed2"):
            self.store(name, user=name)
            self.furnish(name, 20)
        away = self.godwit.nodes[2]
        self.absent(None, "heir", "tenants/missed/will")
        for number in range(8):
            self.client("missed", f"lost-{number}", "news", at=2, will=WILL, **KEPT if number % 2 else {})
        self.addCleanup(self.godwit.start)
        self.godwit.kill(away)

        def removal():
            try:
                return self.remove("missed")
            except Problem as problem:
                self.assertIn(problem.status, (503, 504))
                return None

        self.assertEqual([one["node"] for one in self.godwit.wait(removal, "the removal")["missing"]], [away.address])
        self.admin.call("POST", TENANT + "/suspend", name="missed2")
        self.godwit.start()
        self.eventually(lambda: [self.answer(name, at=2) for name in ("missed", "missed2")], [BANNED] * 2)
        self.admin.call("POST", TENANT + "/resume", name="missed2")
        self.store("missed")
        self.expect_nothing_before(self.resumed(None, "heir"), "tenants/missed/will")
        self.expect_empty("missed")
        self.expect_furnished("missed2", 20)

    def test_a_backup_keeps_tenants_with_their_states_and_data(self):
        def definitions():
            return [one | {"use": None} for one in self.admin.items("/tenants", search="saved")]

        self.store("saved", user="saved-*", role="r", listener="tcp", sessions_max=4, messages_per_second=1000)
        self.store("saved-paused", mount="paused/%c/")
        self.store("saved-gone", user="gone-*")
        for name in ("saved", "saved-gone"):
            self.furnish(name)
        self.admin.call("POST", TENANT + "/suspend", name="saved-paused")
        self.remove("saved-gone")
        before, backup = definitions(), str(self.godwit.folder / "backup")
        run("backup", backup, "--directory", str(self.godwit.nodes[1].folder)).check_returncode()

        godwit = self.own_node(FEATURES)
        run("restore", backup, "--directory", str(godwit.nodes[0].folder)).check_returncode()
        godwit.start()
        self.assertEqual(definitions(), before)
        self.expect_use("saved", sessions=4)
        self.assertEqual([self.answer(one["name"], "new", **KEPT) for one in before], [QUOTA_EXCEEDED, BANNED, BANNED])
        self.expect_furnished("saved")
        self.store("saved-gone")
        self.assertEqual((self.past("saved-gone"), set(self.count("saved-gone").values())), ([], {0}))


if __name__ == "__main__":
    unittest.main()
