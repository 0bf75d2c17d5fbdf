"""Version 0.2.0 served these requests as their senders wanted, and 0.3.0 refused them.

Each test also passes with the program of 0.2.0 in GODWIT_BIN.
"""

import gzip
import json
import unittest

from kit import mqtt_packets as mqtt
from kit.administration import AdminOfCluster
from kit.broker import program, run
from kit.http_door import DoorClient
from kit.members import KEPT, alone, with_settings
from kit.released import SECOND_RELEASE, release_in
from kit.reserved_ports import HOST, reserve_ports

KEY = {"Idempotency-Key": "order-17"}
CONNECTOR = {"user_name": "$connector", "password": b"a long secret"}
NOT_AUTHORIZED = 0x87


class FormerTest(AdminOfCluster):
    def setUp(self):
        super().setUp()
        [self.door_port] = reserve_ports(1)
        self.node = self.make_steered(**{"listener.http.bind": f"{HOST}:{self.door_port}"})[0]

    def serve(self, settings=None, its=None):
        """Starts the node, after a kill if it runs."""
        if self.node.runs:
            self.node.kill()
        self.node.command = [its or program(), *with_settings(alone(self.node.command), settings or {})[1:]]
        self.node.start()
        self.wait_until_ready(self.node)

    def ctl(self, *words, **settings):
        done = run("ctl", *words, "--directory", str(self.node.folder), **settings)
        self.assertEqual(done.returncode, 0, done.stderr)


class Http(FormerTest):
    def open(self, settings=None):
        self.serve(settings)
        self.door = self.enterContext(DoorClient(self.door_port))
        self.reader = self.connected(self.node, "reader", "t")

    def expect_published(self, method, fields, body=b"x", status=200, **query):
        self.door.topic(method, "t", body, fields, **query).expect(status)
        self.assertEqual(self.reader.receive_message().payload, body or b"")

    def administer(self, method, path, body, fields, **query):
        with DoorClient(self.node.ports.http, {"Authorization": f"Bearer {self.tokens['all']}"}) as api:
            api.request(method, f"/api/v1/{path}", body and json.dumps(body).encode(), fields, **query).expect(200)

    def test_a_key_on_a_put(self):
        self.open()
        self.expect_published("PUT", KEY)
        self.assertEqual(self.door.topic("GET", "t").body, b"x")

    def test_a_key_on_a_retained_post(self):
        self.open()
        self.expect_published("POST", KEY, retain="true")
        self.assertEqual(self.door.topic("GET", "t").body, b"x")

    def test_a_key_at_qos_0(self):
        self.open()
        self.expect_published("POST", KEY, status=202, qos=0)

    def test_a_key_on_the_deletion_of_a_retained_message(self):
        self.open()
        self.expect_published("PUT", {})
        self.expect_published("DELETE", KEY, None, 204)
        self.door.topic("GET", "t").expect(404)

    def test_a_key_on_the_deletion_of_a_queue(self):
        self.open()
        self.door.fetch("q", "t")
        self.expect_published("POST", {})
        self.door.request("DELETE", "/v1/queues/q", None, KEY).expect(204)
        self.assertEqual(self.door.fetch("q", "t")["messages"], [])

    def test_a_key_at_the_administration(self):
        self.open()
        self.administer("POST", "publish", {"topic": "t", "payload": "x", "retain": True}, KEY)
        self.assertEqual(self.reader.receive_message().payload, b"x")
        self.administer("DELETE", "retained", None, KEY, filter="t")
        self.door.topic("GET", "t").expect(404)

    def test_a_key_where_sessions_are_short(self):
        self.open({"limits.session_expiry_seconds_max": 300})
        self.expect_published("POST", KEY)

    def test_a_key_where_qos_2_is_off(self):
        self.open({"mqtt.maximum_qos": 1})
        self.expect_published("POST", KEY)

    def test_a_key_where_client_ids_are_short(self):
        self.open({"limits.client_id_bytes_max": 36})
        self.expect_published("POST", KEY)

    def test_a_charset_as_the_encoding(self):
        self.open()
        self.expect_published("POST", {"Content-Encoding": "utf-8"}, "21 °C".encode())
        self.administer("POST", "publish", {"topic": "t", "payload": "x"}, {"Content-Encoding": "utf-8"})
        self.assertEqual(self.reader.receive_message().payload, b"x")

    def test_a_compressed_body_is_published_as_it_came(self):
        self.open()
        self.expect_published("POST", {"Content-Encoding": "gzip"}, gzip.compress(b"reading"))

    def test_a_script_names_a_node_in_development_by_another_host(self):
        self.open()
        self.expect_published("POST", {"Host": "broker:8080"})

    def test_fields_that_rule_nothing_out(self):
        self.open()
        for name, value in (("X-HTTP-Method-Override", "PUT"), ("Content-Range", "bytes 0-0/1"), ("If-Match", "*"),
                            ("If-Unmodified-Since", "Fri, 01 Jan 2100 00:00:00 GMT")):
            self.expect_published("PUT", {name: value})
        self.door.topic("GET", "t", None, {"If-None-Match": "*"}).expect(200)


class Names(FormerTest):
    def rules(self, text):
        file = self.new_folder() / "rules"
        file.write_text(text, encoding="utf-8")
        return {"access.rules_file": file}

    def test_a_publish_below_dead(self):
        self.serve(self.rules("allow everyone any $dead/a/#\n"))
        reader = self.connected(self.node, "reader", "$dead/a/#")
        self.assertEqual(self.connected(self.node, "writer").publish("$dead/a", qos=1), 0)
        self.admin_at(self.node).publish("$dead/a/b")
        with DoorClient(self.door_port) as door:
            door.publish("$dead/a/c", b"x")
        self.assertEqual([reader.receive_message().topic for _ in range(3)], ["$dead/a", "$dead/a/b", "$dead/a/c"])

    def test_a_will_below_dead_also_over_a_crash(self):
        self.serve()
        reader = self.connected(self.node, "reader", "$dead/a")
        self.connected(self.node, "first", will=mqtt.Will("$dead/a", b"cut", qos=1)).cut()
        self.assertEqual(reader.receive_message().payload, b"cut")
        self.absent(self.node, "later", "$dead/b")
        self.connected(self.node, "second", will=mqtt.Will("$dead/b", b"crash", qos=1), **KEPT)
        self.serve()
        self.assertEqual(self.connected(self.node, "later", **KEPT).receive_message().payload, b"crash")

    def test_a_stored_session_with_the_id_of_a_connector(self):
        self.serve(its=str(release_in(SECOND_RELEASE, self.new_folder())))
        self.absent(self.node, "$connector/erp", "t")
        writer, sent = self.connected(self.node, "writer"), [b"%d" % number for number in range(5)]
        self.assertEqual([writer.publish("t", payload, qos=1) for payload in sent], [0] * 5)
        self.serve()
        erp = self.connected(self.node, "$connector/erp", **KEPT)
        self.assertEqual([erp.receive_message().payload for _ in sent], sent)
        self.ctl("sessions", "end", "$connector/erp")
        self.ctl("bans", "add", "client", "$connector/erp")
        self.assertNotEqual(self.attempt(self.node, "$connector/erp")[1].reason, 0)

    def store_user(self):
        self.serve(self.rules("allow user $connector any own/#\n"), str(release_in(SECOND_RELEASE, self.new_folder())))
        self.ctl("users", "set", "--stdin", "$connector", input_text="a long secret\n")
        self.serve()

    def test_the_user_connector_logs_in_with_its_own_rights(self):
        self.store_user()
        client = self.connected(self.node, "$connector/erp", "own/#", **CONNECTOR, **KEPT)
        self.assertEqual((client.subscribe("other"), client.publish("other", qos=1)), ([NOT_AUTHORIZED], NOT_AUTHORIZED))

    def test_the_user_connector_is_removed(self):
        self.store_user()
        self.ctl("users", "remove", "$connector")
        self.assertNotEqual(self.attempt(self.node, "c", **CONNECTOR)[1].reason, 0)


if __name__ == "__main__":
    unittest.main()
