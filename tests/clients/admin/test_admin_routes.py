"""Every route does what it says: on a node alone, on three nodes, and with one of them away."""

import signal
import time
import unittest

from kit import mqtt_packets as mqtt
from kit.administration import Admin, AdminOfCluster, AdminOfOne
from kit.broker import DEADLINE_SECONDS, run, wait_until
from kit.members import KEPT, address_of, log_of
from kit.released import first_release_in

SESSION, QUEUE, SUBSCRIPTIONS = (f"/sessions/{{client_id}}{part}" for part in ("", "/queue", "/subscriptions"))
TENANT = "/tenants/{name}"
ONE_AT_A_TIME = {"clean": False, "properties": {"session_expiry_interval": 3600, "receive_maximum": 1}}


class Tour:
    """The clients are at `self.there`, and `self.admin` asks `self.here`."""

    away = ()  # These nodes are missing in an answer that needs all.

    def expect_missing(self, answer):
        self.assertEqual([one["node"] for one in answer["missing"]], list(self.away))
        return answer

    def expect_unknown(self, method, path, **arguments):
        """A missing node may have the client."""
        self.assertEqual(self.admin.problem(method, path, **arguments).status, 503 if self.away else 404)

    def tour(self):
        for part in (self.find_clients, self.show_and_disconnect, self.end_sessions, self.queues, self.subscriptions,
                     self.groups, self.retained, self.users, self.rules, self.bans, self.traces, self.tree,
                     self.watches, self.listeners, self.tenants, self.nodes_and_backups):
            with self.subTest(part.__name__):
                part()

    def find_clients(self):
        names = [f"find-{number:02}" for number in range(12)]
        for number, name in enumerate(names):
            self.connected((self.here, self.there)[number % 2], name, **(KEPT if number < 4 else {}))
        self.absent(self.there, "find-away", "find")
        self.assertEqual({one["node"] for page in self.admin.pages("/clients") for one in page["missing"]},
                         set(self.away))
        self.assertEqual(self.admin.column("client_id", "/clients", search="find-", limit=5), names)
        self.assertEqual(self.admin.items("/clients", address="192.0.2.1"), [])
        for state, wanted in (("absent", ["find-away"]), ("connected", names[:4])):
            wait_until(lambda: self.admin.column("client_id", "/sessions", search="find-", state=state, limit=1)
                       == wanted, f"the {state} sessions")

    def show_and_disconnect(self):
        watcher = self.connected(self.here, "watcher", "gone")
        client = self.connected(self.there, "shown", "a", will=mqtt.Will("gone", b"bye", qos=1), **KEPT)
        shown = self.expect_missing(self.admin.client("shown"))
        self.assertEqual((shown["connection"]["node"], shown["session"]["node"], shown["will"]["message"]["payload"]),
                         (self.name_of_there, self.name_of_there, "bye"))
        self.admin.call("POST", "/clients/{client_id}/disconnect", client_id="shown")
        self.expect_expelled(client)
        self.assertEqual(watcher.receive_message().payload, b"bye")
        shown = self.admin.client("shown")
        self.assertEqual((shown["connection"], shown["last_closed"]["reason"], shown["session"]["subscriptions"]),
                         (None, "administrative_action", 1))
        self.expect_unknown("POST", "/clients/{client_id}/disconnect", client_id="shown")
        self.expect_unknown("GET", "/clients/{client_id}", client_id="never")

    def end_sessions(self):
        self.absent(self.there, "end-absent", "end")
        present = [self.connected(self.there, "end-kept", "end", **KEPT), self.connected(self.there, "end-clean")]
        self.admin.publish("end")
        for name in ("end-absent", "end-kept", "end-clean"):
            self.admin.call("DELETE", SESSION, client_id=name)
            self.assertFalse(self.attempt(self.there, name, clean=False)[1].session_present)
        for client in present:
            self.expect_expelled(client)
        self.expect_unknown("DELETE", SESSION, client_id="never")

    def queues(self):
        self.absent(self.there, "queue-absent", "queue/#")
        slow = [self.connected(self.there, "queue-kept", "queue/a", **ONE_AT_A_TIME),
                self.connected(self.there, "queue-clean", "queue/a", properties={"receive_maximum": 1})]
        for number in range(3):
            self.admin.publish("queue/a", str(number))
        publisher = self.connected(self.here, "queue-filler")
        for _ in range(50):
            numbers = [publisher.send_publish("queue/b", b"x", qos=1) for _ in range(50)]
            self.assertEqual([publisher.expect(mqtt.PUBACK).packet_id for _ in numbers], numbers)
        wanted = [("queue-absent", 2503), ("queue-clean", 2), ("queue-kept", 2)]
        self.assertEqual(sorted((one["client_id"], one["messages"]) for one in self.admin.items("/queues")), wanted)
        self.assertEqual(self.admin.column("client_id", "/queues", limit=1), ["queue-absent"])
        self.assertEqual(self.admin.column("client_id", "/slow-subscribers"), ["queue-clean", "queue-kept"])
        shown = self.admin.get(QUEUE, client_id="queue-absent", messages=100)["items"]
        self.assertEqual([one["message"]["payload"] for one in shown], ["0", "1", "2"] + ["x"] * 97)
        for name, client in zip(("queue-kept", "queue-clean"), slow):
            self.assertEqual([one["state"] for one in self.admin.get(QUEUE, client_id=name)["items"]],
                             ["awaits PUBACK", "queued", "queued"])
            self.admin.call("DELETE", QUEUE, client_id=name)
        self.admin.call("DELETE", QUEUE, client_id="queue-absent")
        self.admin.publish("queue/a", "new", qos=2)
        for client in slow:
            self.assertEqual([client.receive_message().payload for _ in range(2)], [b"0", b"new"])
        self.assertEqual(self.connected(self.there, "queue-absent", **KEPT).receive_message().payload, b"new")

    def subscriptions(self):
        self.absent(self.there, "sub-absent", "sub/+", "sub/a", "other")
        present = {name: self.connected(self.there, name, "sub/+", "other", **settings)
                   for name, settings in (("sub-kept", KEPT), ("sub-clean", {}))}
        self.assertEqual(self.admin.column("filter", SUBSCRIPTIONS, client_id="sub-absent", limit=1),
                         ["other", "sub/+", "sub/a"])
        self.assertEqual(self.admin.column("client_id", "/subscribers", topic="sub/b", limit=1),
                         ["sub-absent", "sub-clean", "sub-kept"])
        for query, wanted in (({"search": "sub-"}, ["other"] * 3 + ["sub/+"] * 3 + ["sub/a"]),
                              ({"filter_search": "ub/a"}, ["sub/a"]),
                              ({"search": "absent", "topic": "sub/a"}, ["sub/+", "sub/a"]),
                              ({"user": "nobody"}, [])):
            self.assertEqual(self.admin.column("filter", "/subscriptions", limit=1, **query), wanted)
        for name in ("sub-absent", *present):
            self.admin.call("DELETE", SUBSCRIPTIONS, client_id=name, filter="sub/+")
            self.assertEqual(self.admin.problem("DELETE", SUBSCRIPTIONS, client_id=name, filter="sub/+").status, 404)
        self.assertEqual(self.admin.items("/subscribers", topic="sub/b"), [])
        self.admin.publish("sub/b")
        self.admin.publish("other")
        for client in (*present.values(), self.connected(self.there, "sub-absent", **KEPT)):
            self.assertEqual(client.receive_message().topic, "other")

    def groups(self):
        self.absent(self.there, "member-1", "$share/idle/jobs", "$share/busy/jobs")
        self.connected(self.there, "member-2", "$share/busy/jobs")
        self.admin.publish("jobs")
        wanted = [("$share/busy/jobs", 2, 1, 0), ("$share/idle/jobs", 1, 0, 1)]
        wait_until(lambda: wanted == [(one["filter"], one["members"], one["connected"], one["waiting_messages"])
                                      for one in self.admin.items("/groups", limit=1)], "the groups")
        self.assertEqual(self.admin.column("client_id", "/groups/members", filter="$share/busy/jobs"),
                         ["member-1", "member-2"])
        self.assertEqual(len(self.admin.items("/subscribers", topic="jobs")), 3)
        self.assertEqual(self.admin.get("/explain", client_id="member-2", topic="jobs")["outcome"], "shared")

    def retained(self):
        for topic in ("kept/a", "kept/b/1", "kept/b/2"):
            self.admin.publish(topic, topic, retain=True)
        self.assertEqual(len(self.admin.items("/retained", filter="kept/#", limit=1)), 3)
        self.assertEqual(self.admin.get("/retained/message", topic="kept/a")["payload"], "kept/a")
        self.assertEqual(self.admin.call("DELETE", "/retained", filter="kept/b/+")["deleted"], 2)
        reader = self.connected(self.there, "reader", "kept/#")
        self.assertEqual(reader.receive_message().topic, "kept/a")
        reader.expect_silence()
        self.connected(self.here, "describer").publish("described", b"{}", qos=1, retain=True, properties={
            "content_type": "text/json", "correlation_data": b"\xff\x00", "user_property": [("a", "2"), ("a", "1")]})
        self.assertEqual(self.admin.get("/retained/message", topic="described")["properties"], {
            "content_type": "text/json", "payload_format_indicator": None, "response_topic": None,
            "correlation_data_base64": "/wA=", "user_properties": [["a", "2"], ["a", "1"]]})

    def listeners(self):
        self.connected(self.there, "counted")
        listed = self.expect_missing(self.admin.get("/listeners"))["items"]
        self.assertEqual([one["node"] for one in listed], self.admin.column("node", "/nodes"))
        [one] = self.admin.items("/listeners", node=self.name_of_there)
        self.assertEqual(one["durability"], "quorum-fsync" if self.has_disk else "none")
        self.assertGreater(one["connections"], 0)
        self.assertEqual(self.admin.problem("GET", "/listeners", node="nowhere").status, 404)

    def users(self):
        def reason(password):
            return self.attempt(self.there, "ann's", user_name="ann", password=password)[1].reason

        for password in ("first", "second"):
            self.expect_missing(self.admin.call("PUT", "/users/{name}", name="ann", password=password))
        self.expect_missing(self.admin.call("POST", "/users", users=f"bob:$drawn${'A' * 43}="))
        self.expect_missing(self.admin.call("POST", "/users/{name}/token", name="bob"))
        self.admin.call("PUT", "/users/{name}", name="bob", password="x", scram=True)
        self.assertEqual((reason(b"first"), self.admin.client("ann's")["last_refused"]["reason"]),
                         (0x86, "bad_user_name_or_password"))
        ann = self.connected(self.there, "ann's", user_name="ann", password=b"second")
        self.assertEqual(self.admin.column("client_id", "/clients", user="ann"), ["ann's"])
        self.assertEqual(self.admin.column("name", "/users", limit=1), ["ann", "bob"])
        self.admin.call("DELETE", "/users/{name}", name="ann")
        self.expect_expelled(ann)
        self.admin.call("DELETE", "/users/{name}/stored", name="bob")
        self.assertEqual((reason(b"second"), self.admin.column("source", "/users")), (0x86, ["removed"]))
        self.assertEqual(self.admin.problem("DELETE", "/users/{name}", name="bob").status, 404)
        self.admin.call("DELETE", "/users/{name}/stored", name="ann")
        self.assertEqual(self.admin.items("/users"), [])

    def rules(self):
        client = self.connected(self.there, "ruled")
        self.expect_missing(self.admin.call("PUT", "/rules/{name}", name="20", rule="deny client ruled publish no/#"))
        self.admin.call("PUT", "/rules/{name}", name="10", rule="allow everyone publish no/but")
        self.assertEqual([client.publish(topic, qos=1) for topic in ("no/a", "no/but", "yes")], [0x87, 0, 0])
        self.assertEqual([one["name"] or one["rule"] for one in self.admin.items("/rules", limit=1)],
                         ["10", "20", "allow the rest"])
        self.admin.call("DELETE", "/rules/{name}", name="20")
        self.assertEqual(client.publish("no/a", qos=1), 0)

    def bans(self):
        client = self.connected(self.there, "banned")
        self.expect_missing(self.admin.call("PUT", "/bans/{kind}/{name}", kind="client", name="banned", reason="why"))
        self.expect_expelled(client)
        self.assertEqual([self.attempt(where, "banned")[1].reason for where in (self.here, self.there)], [0x8A] * 2)
        self.assertEqual(self.admin.items("/bans"),
                         [{"kind": "client", "name": "banned", "expires_in_seconds": None, "reason": "why"}])
        self.admin.call("DELETE", "/bans/{kind}/{name}", kind="client", name="banned")
        self.connected(self.there, "banned")

    def tenants(self):
        def reason():
            return self.attempt(self.there, "rent", **login)[1].reason

        login = {"user_name": "acme-1", "password": b"x"}
        self.admin.call("PUT", "/users/{name}", name="acme-1", password="x")
        self.expect_missing(self.admin.call("PUT", TENANT, name="acme", user="acme-*", connections_max=5))
        client = self.connected(self.there, "rent", **login, **KEPT)
        client.publish("t", b"x", qos=1, retain=True)
        shown = self.expect_missing(self.admin.get(TENANT, name="acme"))
        self.assertEqual((shown["quotas"]["connections_max"], shown["use"]["connections"]), (5, 1))
        self.assertEqual(self.admin.column("topic", "/retained", tenant="acme"), ["tenants/acme/t"])
        self.expect_missing(self.admin.call("POST", TENANT + "/suspend", name="acme"))
        client.expect_closed()
        self.assertEqual((reason(), self.admin.column("state", "/tenants")), (0x8A, ["suspended"]))
        self.expect_missing(self.admin.call("POST", TENANT + "/resume", name="acme"))
        self.absent(self.there, "rent", **login)
        last = self.admin.call("DELETE", TENANT, name="acme", forget=True)
        while last["next"] is not None:
            last = self.admin.call("DELETE", TENANT, name="acme", forget=True, cursor=last["next"])
        self.assertEqual((last["sessions"], last["retained"], self.admin.items("/tenants")), (1, 1, []))
        self.admin.call("DELETE", "/users/{name}/stored", name="acme-1")

    def traces(self):
        trace = self.expect_missing(self.admin.call("POST", "/traces", client_id="traced"))["id"]
        client = self.connected(self.there, "traced", "traced/#", properties={"maximum_packet_size": 100})
        self.connected(self.there, "bystander", "traced/#")
        self.admin.publish("traced/large", "x" * 200)
        self.admin.publish("traced/small", "secret")
        client.receive_message()
        client.publish("$SYS/x", qos=1)
        client.disconnect()
        self.admin.call("DELETE", "/traces/{id}", id=trace)
        events = [(one["kind"], *one["text"].split()[:1]) for one in self.admin.items("/traces/{id}", id=trace)]
        self.assertEqual(events, [
            ("received", "CONNECT"), ("sent", "CONNACK"), ("received", "SUBSCRIBE"), ("sent", "SUBACK"),
            ("dropped", "too_large"), ("sent", "PUBLISH"), ("received", "PUBACK"), ("received", "PUBLISH"),
            ("refused", "not_authorized"), ("sent", "PUBACK"), ("received", "DISCONNECT"), ("closed", "by")])

    def tree(self):
        def levels(**arguments):
            return [(one["topic"], one["has_message"], one["has_children"])
                    for one in self.admin.items("/retained/tree", **arguments)]

        names = [f"tree/{number:02}" for number in range(20)]
        for topic in (*names, "tree/07/deep/down", "tree//", "/top"):
            self.admin.publish(topic, retain=True)
        wanted = [("tree/", False, True), *((name, True, name == "tree/07") for name in names)]
        self.assertEqual((levels(below="tree"), levels(below="")), (wanted, [("/top", True, False)]))
        for limit in (1, 3):
            self.assertEqual(levels(below="tree", limit=limit), wanted)
        self.assertLessEqual({("", False, True), ("tree", False, True)}, set(levels()))
        self.assertEqual(levels(below="tree/+"), [])

    def watches(self):
        watch = self.expect_missing(self.admin.call("POST", "/watches", filter="seen/#", payload_bytes=4))["id"]
        client = self.connected(self.there, "seen", will=mqtt.Will("seen/will", b"bye"), **KEPT)
        for qos in range(3):
            client.publish(f"seen/{qos}", b"payload", qos=qos)
        client.publish("unseen", qos=1)
        self.admin.publish("seen/operator")
        client.cut()

        def seen():
            return sorted((one["client_id"], one["message"]["topic"], one["message"]["payload"])
                          for one in self.admin.get("/watches/{id}", id=watch)["items"])

        wait_until(lambda: len(seen()) == 5, "the will")
        self.assertEqual(seen(), [("", "seen/operator", "x"), *(("seen", f"seen/{qos}", "payl") for qos in range(3)),
                                  ("seen", "seen/will", "bye")])
        self.assertEqual(self.admin.problem("GET", "/traces/{id}", id=watch).status, 404)
        self.admin.call("DELETE", "/watches/{id}", id=watch)

    def nodes_and_backups(self):
        self.assertEqual(self.admin.get("/me")["role"], "all")
        nodes = self.expect_missing(self.admin.get("/nodes"))["items"]
        self.assertTrue(all(one["ready"] for one in nodes))
        self.assertEqual([one["node"] for one in self.admin.items("/alarms") if one["name"] == "node_away"],
                         list(self.away))
        self.assertLessEqual({one["leader"] for one in self.admin.items("/shards")}, {one["node"] for one in nodes})
        self.admin.get("/cluster")
        self.assertEqual(self.expect_missing(self.admin.get("/history"))["samples"][0]["nodes"], len(nodes))
        self.assertIn("[limits]", self.admin.get("/config", node=self.name_of_there)["toml"])
        self.assertEqual(self.admin.problem("GET", "/config", node="x").status, 404)
        self.assertEqual([one["reload"]["applied"] for one in self.admin.call("POST", "/config/reload")["items"]],
                         [True] * len(nodes))
        self.admin.call("PUT", "/log-levels", level="warn", room="net")
        self.assertEqual(self.admin.column("level", "/log-levels", room="net"), ["warn"] * len(nodes))
        if self.has_disk:
            backup = self.admin.call("POST", "/backups")["id"]
            wait_until(lambda: self.admin.call("POST", "/backups/{id}/next", id=backup), "the first bytes")
            self.admin.call("DELETE", "/backups/{id}", id=backup)


class OneNode(Tour, AdminOfOne):
    def visit(self, *settings):
        self.start_with_admin(*settings)
        self.here = self.there = self.broker
        self.name_of_there, self.has_disk = "local", "storage.enabled=false" not in settings
        self.tour()

    def test_with_three_threads(self):
        self.visit("io_threads=3", "connection_placement=spread")
        self.assertEqual(self.admin.problem("POST", "/cluster/rebalance").status, 409)

    def test_without_a_disk(self):
        self.visit("storage.enabled=false")

    def test_stored_records_lie_over_the_files_and_outlive_a_kill(self):
        self.start_with_admin(files={"access.password_file": "", "access.rules_file": "allow everyone any a/#\n"})
        for user in ("ann", "bob"):
            run("passwd", str(self.broker.folder / "access.password_file"), user, "--stdin", input_text="file\n")
        self.broker.reload()
        self.admin.call("PUT", "/users/{name}", name="ann", password="stored")
        self.admin.call("DELETE", "/users/{name}", name="bob")
        self.admin.call("PUT", "/rules/{name}", name="r", rule="deny everyone any a/b")
        self.admin.call("PUT", "/bans/{kind}/{name}", kind="client", name="out")
        self.broker.process.kill()
        self.broker.join()
        self.broker.start()
        self.assertEqual([self.attempt(self.broker, "", user_name=user, password=password)[1].reason for user, password
                          in (("ann", b"file"), ("ann", b"stored"), ("bob", b"file"))], [0x86, 0, 0x86])
        self.assertEqual(self.attempt(self.broker, "out")[1].reason, 0x8A)
        client = self.connected(self.broker, "", "#")
        self.assertEqual([client.publish(topic, qos=1) for topic in ("a/b", "b")], [0x87, 0x87])
        client.expect_silence()  # No record is a retained message that a client can read.
        admin = Admin(self.broker.http_port, self.tokens["all"])
        self.assertEqual([one["source"] for one in admin.items("/users")], ["stored", "removed"])
        self.assertEqual([one["source"] for one in admin.items("/rules", limit=1)], ["stored", "file", "default"])
        admin.call("DELETE", "/users/{name}/stored", name="bob")
        self.connected(self.broker, "", user_name="bob", password=b"file")

    def test_bans_of_addresses_and_users_end_in_time(self):
        self.start_with_admin()
        self.admin.call("PUT", "/users/{name}", name="ann", password="x")
        for kind, name in (("address", "::ffff:127.0.0.1"), ("user", "ann")):
            client = self.connected(self.broker, "", user_name="ann", password=b"x")
            begun = time.monotonic()
            self.admin.call("PUT", "/bans/{kind}/{name}", kind=kind, name=name, seconds=1)
            self.expect_expelled(client)
            wait_until(lambda: self.attempt(self.broker, "", user_name="ann", password=b"x")[1].reason == 0, "its end")
            self.assertGreater(time.monotonic() - begun, 0.9)
        self.assertEqual(self.admin.items("/bans"), [])

    def test_traces_are_bounded_and_see_the_drops_of_a_shard(self):
        self.start_with_admin("limits.queue_messages_max=1")
        self.absent(self.broker, "full", "a")
        traces = [self.admin.call("POST", "/traces", **subject)["id"] for subject in (
            {"filter": "+"}, {"client_id": "full"}, {"address": "127.0.0.1", "per_second": 1}, {"address": "::2"})]
        self.assertEqual(self.admin.problem("POST", "/traces", filter="#").status, 409)
        publisher = self.connected(self.broker, "p")
        for topic in ("a", "a", "b/c"):
            publisher.publish(topic, qos=1)
        of_topic, of_client, limited, nothing = (self.admin.get("/traces/{id}", id=one) for one in traces)
        self.assertEqual([one["kind"] for one in of_topic["items"]], ["received", "received", "dropped"])
        self.assertEqual([one["text"] for one in of_client["items"]], ["queue_full topic=a"])
        self.assertEqual((len(limited["items"]) + limited["left_out"], nothing["items"]), (8, []))
        self.assertGreater(limited["left_out"], 0)
        self.admin.call("DELETE", "/traces/{id}", id=traces[0])
        short = self.admin.call("POST", "/traces", filter="#", seconds=1)["id"]
        wait_until(lambda: self.admin.get("/traces/{id}", id=short)["next"] is None, "the end of the trace")


class ThreeNodes(Tour, AdminOfCluster):
    has_disk = True

    def begin(self, **settings):
        self.here, self.there, self.third, *self.spare = self.start_steered(**settings)
        self.admin, self.name_of_there = self.admin_at(self.here), address_of(self.there)

    def lose_third(self):
        self.third.kill()
        self.away = (address_of(self.third),)
        self.wait(lambda: {one["leader"] for one in self.admin.items("/shards")}.isdisjoint({None, *self.away})
                  and self.here.is_ready() and self.there.is_ready(), "new leaders")

    def test_all_are_there(self):
        self.begin(io_threads=2, connection_placement="spread")
        self.tour()

    def test_every_route_with_one_away(self):
        self.begin(**{"cluster.lease_milliseconds": 3000})
        self.lose_third()
        self.tour()
        self.admin.call("POST", "/cluster/rebalance", rate=0)
        self.assertEqual(self.admin.get("/cluster/blocking")["shards"], [])
        self.assertFalse(self.admin.call("POST", "/cluster/raise-level")["raised"])
        self.admin.call("POST", "/cluster/remove", name=self.away[0], to_one=True)
        # test_admin_spread.py uses /cluster/copies, after which this removal would be refused.
        # tests/connectors uses those of connectors, dead letters, histories and delays, and tests/identity those of flapping.
        elsewhere = ("/connectors", "/dead", "/histories", "/delayed", "/flapping")
        unused = {one for one in self.admin.routes() - self.admin.used if not one[1].startswith(elsewhere)}
        self.assertEqual(unused, {("POST", "/cluster/copies"), ("POST", "/cluster/exclude")})  # See test_lost_shards.py.

    def test_nodes_that_were_away_or_join_get_users_and_bans(self):
        self.begin(count=4)
        self.lose_third()
        self.admin.call("PUT", "/users/{name}", name="ann", password="x")
        self.admin.call("PUT", "/bans/{kind}/{name}", kind="client", name="out")
        for node in (self.third, *self.spare):
            node.start()
            self.wait_until_whole(node)
            self.assertEqual([self.attempt(node, name, user_name="ann", password=password)[1].reason
                              for name, password in (("out", b"x"), ("in", b"y"), ("in", b"x"))], [0x8A, 0x86, 0])

    def test_a_node_that_stands_still_is_named_and_a_minority_confirms_nothing(self):
        self.begin()
        self.absent(self.there, "a", "a")
        self.third.process.send_signal(signal.SIGSTOP)
        self.assertEqual(self.admin.get("/nodes")["missing"],
                         [{"node": address_of(self.third), "reason": "It does not answer in time."}])
        self.third.kill()
        self.there.kill()
        self.wait(lambda: not self.here.is_ready(), "the node to notice")
        self.assertIn("out of date", self.admin.get("/sessions")["missing"][0]["reason"])
        self.assertEqual(self.admin.get("/explain", client_id="a", topic="a")["reason"], "no_leader")
        self.assertEqual(self.admin.problem("POST", "/publish", topic="a").status, 504)
        self.assertEqual(self.admin.problem("DELETE", QUEUE, client_id="a").status, 503)

    def test_a_ban_that_has_run_out_stays_so_on_a_node_that_learns_of_it_late(self):
        self.begin()
        self.lose_third()
        self.admin.call("PUT", "/bans/{kind}/{name}", kind="client", name="out", seconds=5)
        self.wait(lambda: not self.admin.items("/bans"), "the end of the ban")
        self.third.start()
        self.wait_until_whole(self.third)
        self.assertEqual(self.admin_at(self.third).items("/bans"), [])

    def test_the_first_release_is_named_and_shut_out_before_anything_is_stored_that_it_does_not_know(self):
        self.here, self.there, old = nodes = self.make_steered()
        release = str(first_release_in(self.new_folder()))
        commands = []
        for node in nodes:
            at = node.command.index(f"http.tokens_file={self.token_file}")
            commands.append((node.command, [release, *node.command[1:at - 1], *node.command[at + 1:]]))
            node.command = commands[-1][1]
        self.start(*nodes)
        self.wait_until_ready(*nodes)

        def upgrade(node):
            self.stop(node)
            node.command = commands[nodes.index(node)][0]
            node.start()
            self.wait_until_ready(*nodes)

        upgrade(self.here)
        upgrade(self.there)
        admin = self.admin_at(self.here)
        self.wait(lambda: admin.get("/nodes")["missing"] == [
            {"node": address_of(old), "reason": "It runs a version without administration."}], "the members")
        self.absent(self.here, "a", "a", "b")
        admin.call("DELETE", SUBSCRIPTIONS, client_id="a", filter="b")
        self.assertIn("earlier version", admin.problem("PUT", "/bans/{kind}/{name}", kind="client", name="x").detail)
        self.assertIn("earlier version", admin.problem("DELETE", SESSION, client_id="a").detail)
        upgrade(old)
        self.wait(lambda: not admin.get("/nodes")["missing"], "the upgraded member")
        self.assertEqual(admin.get("/cluster")["level"], 1)
        self.assertIn("feature level 3", admin.problem("PUT", "/connectors/{name}", name="a", options={}).detail)
        admin.call("DELETE", SESSION, client_id="a")
        self.wait(lambda: self.admin_at(old).get("/cluster")["level"] == 2, "the level")
        self.stop(old)
        old.command = commands[-1][1]
        old.start()
        self.assertEqual(old.process.wait(DEADLINE_SECONDS), 2, log_of(old))


if __name__ == "__main__":
    unittest.main()
