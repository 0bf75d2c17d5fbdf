"""What the administration reports as done is done, and what is not done is named."""

import unittest

from kit import mqtt_packets as mqtt
from kit.administration import AdminOfCluster, AdminOfOne
from kit.broker import run, wait_until
from kit.http_door import DoorClient, payloads_of
from kit.members import KEPT, address_of, with_settings
from kit.raw_client import RawClient
from kit.released import SECOND_RELEASE, release_in
from kit.reserved_ports import HOST, reserve_ports

BAN, QUEUE = "/bans/{kind}/{name}", "/sessions/{client_id}/queue"
BANNED, DROPPED = 0x8A, "godwit_messages_dropped_total"


class Checks:
    """`self.admin` asks one node, and the clients are at `there`."""

    def covers_what_is_acknowledged(self, there):
        publisher = self.connected(there, "publisher", **KEPT)
        for number in range(12):
            name, qos = f"k{number}", 1 + number % 2

            def publish(payload):
                """Returns at the first acknowledgement, also at QoS 2."""
                publisher.send_publish(name, payload, qos=qos, retain=True)
                publisher.expect(mqtt.PUBACK if qos == 1 else mqtt.PUBREC)

            self.absent(there, name, name)
            self.assertEqual(self.admin.get("/explain", client_id=name, topic=name)["reason"], "absent")
            publish(b"1")
            self.assertEqual(self.admin.get("/retained/message", topic=name)["payload"], "1")
            publish(b"2")
            self.assertEqual(self.admin.get(QUEUE, client_id=name)["queue"]["messages"], 2)
            publish(b"3")
            self.admin.call("DELETE", QUEUE, client_id=name)
            self.assertEqual(self.admin.get(QUEUE, client_id=name)["items"], [])
            publish(b"4")
            self.assertEqual(self.door_here.topic("GET", name).body, b"4")
            publish(b"")
            self.assertEqual(self.admin.items("/retained", filter=name), [])
            publish(b"5")
            self.assertEqual(self.admin.call("DELETE", "/retained", filter=name)["deleted"], 1)

    def clears_an_http_queue(self, there, door, name, is_absent=False):
        """300 messages are more than the door reads ahead."""
        client_id = f"$http//{name}"
        door.fetch(name, name)
        publisher = self.connected(there, "")
        for _ in range(10):
            for _ in [publisher.send_publish(name, b"old", qos=1) for _ in range(30)]:
                publisher.expect(mqtt.PUBACK)
        ack = door.fetch(name, name, max=1)["ack"]
        if is_absent:
            self.admin.call("POST", "/clients/{client_id}/disconnect", client_id=client_id)
            wait_until(lambda: not self.admin.client(client_id)["session"]["connected"], "the reader to go")
        self.admin.call("DELETE", QUEUE, client_id=client_id)
        door.publish(name, b"new")
        self.assertEqual(payloads_of(door.fetch(name, name, ack=ack, max=2)), [b"new"])

    def expect_no_effect(self, answer, node, why):
        self.assertNotIn("in force", answer["message"])
        self.assertEqual([(one["node"], why in one["reason"]) for one in answer["missing"]], [(node, True)])


class OneNode(Checks, AdminOfOne):
    def start_with_door(self):
        self.start_with_admin(f"listener.http.bind={HOST}:0", "io_threads=2")
        self.door_here = self.enterContext(DoorClient(self.broker.ports_of("http_door")[0]))
        return self.door_here

    def test_covers_what_is_acknowledged(self):
        self.start_with_door()
        self.covers_what_is_acknowledged(self.broker)

    def test_a_cleared_http_queue_is_empty(self):
        door = self.start_with_door()
        self.clears_an_http_queue(self.broker, door, "connected")
        self.clears_an_http_queue(self.broker, door, "absent", is_absent=True)
        self.assertEqual(self.broker.metric(DROPPED, reason="cleared"), 600)

    def test_an_http_queue_drops_and_counts_expired_messages(self):
        door = self.start_with_door()
        for name in ("stays", "returns"):
            door.fetch(name, "t")
        for payload in (b"a", b"b"):
            door.topic("POST", "t", b"expired", messageExpiry=1).expect(200)
            door.publish("t", payload)
        self.admin.call("POST", "/clients/{client_id}/disconnect", client_id="$http//returns")
        door.topic("PUT", "clock", b"x", messageExpiry=2).expect(200)
        wait_until(lambda: door.topic("GET", "clock").status == 404, "a later message to expire")
        for name in ("stays", "returns"):
            batch = door.fetch(name, "t", max=2)
            self.assertEqual((payloads_of(batch), door.fetch(name, "t")), ([b"a", b"b"], batch))
            self.assertEqual(door.fetch(name, "t", ack=batch["ack"])["ack"], "")
        self.assertEqual(self.broker.metric(DROPPED, reason="expired"), 4)

        door.ask("POST", "/v1/queues/waits", filter="now", wait=300)
        wait_until(lambda: self.admin.items("/subscribers", topic="now"), "the request to wait")
        self.admin.publish("now", "at once", expiry_seconds=0)
        self.assertEqual(payloads_of(door.answer().json()), [b"at once"])

    def test_a_ban_of_a_user_says_that_names_are_ignored(self):
        self.start_with_admin()
        self.expect_no_effect(self.admin.call("PUT", BAN, kind="user", name="ann"), "local", "ignores user names")
        self.assertEqual(self.ctl("rules", "set", "r", "deny user ann any #").returncode, 5)
        self.admin.call("PUT", "/users/{name}", name="ann", password="x")
        self.assertEqual(self.attempt(self.broker, "", user_name="ann", password=b"x")[1].reason, BANNED)
        self.assertIn("in force", self.ctl("bans", "add", "user", "ann").stdout)

    def test_a_ban_takes_a_range(self):
        def reason_for(host):
            with RawClient(self.broker.port) as client:
                family, own = ("TCP6", "::1") if ":" in host else ("TCP4", HOST)
                client.send(f"PROXY {family} {host} {own} 4000 1883\r\n".encode())
                return client.connect().reason

        self.start_with_admin("listener.tcp.proxy_protocol=true")
        for name in ("::ffff:192.0.2.0/121", "2001:DB8:0::/48", "198.51.100.7/32"):
            done = self.ctl("bans", "add", "address", name)
            self.assertIn("in force", done.stdout, done.stderr)
        self.assertEqual(self.admin.column("name", "/bans"), ["192.0.2.0/25", "198.51.100.7", "2001:db8::/48"])
        wanted = {"192.0.2.127": BANNED, "192.0.2.128": 0, "::ffff:198.51.100.7": BANNED,
                  "2001:db8:0:ffff::1": BANNED, "2001:db8:1::": 0}
        self.assertEqual({host: reason_for(host) for host in wanted}, wanted)
        for name, advice in (("192.0.2.7/24", "192.0.2.0/24"), ("192.0.2.0/33", "a range such as")):
            self.assertIn(advice, self.admin.problem("PUT", BAN, kind="address", name=name).detail)
        self.admin.call("DELETE", BAN, kind="address", name="192.0.2.0/25")
        self.assertEqual(reason_for("192.0.2.127"), 0)

    def test_a_refused_reload_names_what_still_holds(self):
        def still_in_force():
            return self.admin.call("POST", "/config/reload")["items"][0]["reload"]["still_in_force"]

        self.start_with_admin(files={"access.password_file": "", "access.rules_file": "allow everyone any a\n"})
        run("passwd", "access.password_file", "cron", "--token", cwd=self.broker.folder)
        self.assertTrue(self.broker.reload())
        tokens = (self.broker.folder / "tokens").read_text()
        self.broker.write("tokens", tokens.replace("look:look", "#").replace("steer:steer", "steer:look"))
        self.broker.write("access.password_file", "")
        self.broker.write("access.rules_file", "a mistake\n")
        wanted = ["the removed, replaced or demoted tokens: look, steer",
                  "the removed or replaced passwords and tokens of the users: cron", "all earlier rules"]
        self.assertIn(wanted[0], self.ctl("config", "reload").stderr)
        self.assertEqual(self.broker.wait_for_event("still_in_force")["detail"], wanted[0])
        self.assertEqual(still_in_force(), wanted)
        self.broker.write("tokens", "a mistake\n")
        self.broker.write("access.rules_file", "allow everyone any b\n")
        self.assertEqual(still_in_force(), ["all earlier tokens: all, look, steer", wanted[1],
                                            "all earlier rules, with the removed ones: allow everyone any a"])
        self.broker.write("tokens", tokens)
        self.assertEqual(still_in_force(), [])


class ThreeNodes(Checks, AdminOfCluster):
    def begin(self, program_there=None):
        nodes, ports = self.make_steered(io_threads=2), reserve_ports(3)
        for node, port in zip(nodes, ports):
            node.command = with_settings(node.command, {"listener.http.bind": f"{HOST}:{port}"})
        nodes[1].command[0] = program_there or nodes[1].command[0]
        self.start(*nodes)
        self.wait_until_even(*nodes)
        self.admin = self.admin_at(nodes[0])
        self.door_here, self.door_there = (self.enterContext(DoorClient(port)) for port in ports[:2])
        return nodes

    def test_covers_what_another_node_has_acknowledged(self):
        nodes = self.begin()
        with self.subTest("an HTTP queue"):
            self.clears_an_http_queue(nodes[1], self.door_there, "q")
        with self.subTest("with a majority"):
            self.covers_what_is_acknowledged(nodes[1])
        self.admin.publish("kept", retain=True)
        self.door_here.topic("GET", "kept").expect(200)
        for node in nodes[1:]:
            node.kill()
        refusal = self.admin.problem("DELETE", "/retained", filter="unknown")
        self.assertEqual((refusal.status, "no majority" in refusal.detail), (503, True))
        stale = self.admin.get("/retained/message", topic="kept")
        self.assertEqual((stale["payload"], "out of date" in stale["missing"][0]["reason"]), ("x", True))

    def test_beside_the_second_release(self):
        here, old, third = self.begin(str(release_in(SECOND_RELEASE, self.new_folder())))
        with self.subTest("an HTTP queue"):
            self.clears_an_http_queue(old, self.door_there, "q")
        client = self.connected(third, "")
        self.expect_no_effect(self.admin.call("PUT", BAN, kind="address", name="127.0.0.0/8"), address_of(old), "0.2.0")
        self.expect_expelled(client)
        self.assertEqual(self.admin_at(old).column("name", "/bans"), ["127.0.0.0/8"])
        self.assertEqual([self.attempt(node, "")[1].reason for node in (here, old)], [BANNED, 0])


if __name__ == "__main__":
    unittest.main()
