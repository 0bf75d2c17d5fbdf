"""An edge node serves clients and operators as a storage node does, and keeps nothing."""

import json
import pathlib
import random
import re
import unittest

from kit import mqtt_packets as mqtt
from kit.administration import AdminOfCluster
from kit.broker import run
from kit.http_door import DoorClient, payloads_of
from kit.members import KEPT, SHARDS, Data, status_of
from kit.reserved_ports import HOST, reserve_ports

TAKEN_OVER, BAD_PASSWORD, NOT_AUTHORIZED = 0x8E, 0x86, 0x87


class Service(AdminOfCluster):
    def test_is_that_of_any_node(self):
        """The parts share one cluster, because its start costs more than all of them."""
        self.nodes = self.start_steered()
        self.storage = self.nodes[0]
        self.earlier = Data(self, self.storage)
        self.admin_at(self.storage).call("PUT", "/users/{name}", name="early", password="secret")
        [self.door] = reserve_ports(1)
        [self.edge] = self.start_edges(self.storage, 1, {"listener.http.bind": f"{HOST}:{self.door}"})
        [self.other] = self.start_edges(self.storage, 1, {"io_threads": 2, "connection_placement": "spread"})
        self.places = [self.storage, self.edge, self.other]
        for part in (self.earlier_data, self.views, self.each_qos, self.retained, self.wills, self.shared_groups,
                     self.takeover, self.large_payload, self.http_door, self.stored_access, self.administration,
                     self.no_files):
            with self.subTest(part.__name__):
                part()

    def clients_everywhere(self, name, *filters, **settings):
        return [self.connected(node, f"{name}-{node.number}", *filters, **settings) for node in self.places]

    def earlier_data(self):
        self.earlier.check_all(self.edge)

    def views(self):
        self.expect_edges(self.places, [self.edge, self.other])
        self.assertEqual([(node.view()["role"], len(node.view()["nodes"]), node.metric("godwit_node_is_edge"),
                           node.metric("godwit_outlines")) for node in (self.storage, self.edge)],
                         [("storage", 3, 0, 0), ("edge", 3, 1, SHARDS)])
        self.assertIn(self.edge.address, status_of(self.storage).stdout)

    def each_qos(self):
        readers = self.clients_everywhere("reader", "live/+", qos=2)
        for number, publisher in enumerate(self.clients_everywhere("publisher")):
            for qos in range(3):
                self.assertFalse(publisher.publish(f"live/{number}", b"x", qos))
                got = [reader.receive_message() for reader in readers]
                self.assertEqual({(one.topic, one.qos) for one in got}, {(f"live/{number}", qos)})

    def retained(self):
        writer = self.connected(self.edge, "writer")
        for qos in (1, 2):
            writer.publish("state", bytes([qos]), qos, retain=True)
            for reader in self.clients_everywhere(f"state-{qos}", "state"):
                kept = reader.receive_message()
                self.assertEqual(kept.payload, bytes([qos]))
        writer.publish("state", b"", 1, retain=True)
        reader = self.connected(self.other, "too-late", "state")
        writer.publish("state", b"live", 1)
        self.assertEqual(reader.receive_message().payload, b"live")

    def wills(self):
        heirs = self.clients_everywhere("heir", "will")
        for qos in (0, 1):
            self.connected(self.edge, f"mortal-{qos}", will=mqtt.Will("will", bytes([qos]), qos)).cut()
            self.assertEqual({heir.receive_message().payload for heir in heirs}, {bytes([qos])})

    def shared_groups(self):
        members = self.clients_everywhere("member", "$share/workers/jobs")
        publisher, jobs = self.connected(self.edge, "employer"), [b"a", b"b", b"c"]
        for job in jobs:
            self.assertEqual(publisher.publish("jobs", job, 1), 0)
        self.assertCountEqual([member.receive_message().payload for member in members], jobs)

    def takeover(self):
        former = self.connected(self.storage, "mover", "moving", **KEPT)
        self.connected(self.storage, "sender").publish("moving", b"unanswered", 1)
        former.expect(mqtt.PUBLISH)
        for node in (self.edge, self.other, self.storage):
            client = self.connected(node, "mover", **KEPT)
            self.assertEqual([one.reason for one in former.expect_closed()], [TAKEN_OVER])
            again = client.expect(mqtt.PUBLISH)
            self.assertEqual((again.payload, again.dup), (b"unanswered", True))
            former = client

    def large_payload(self):
        payload = random.Random(1).randbytes(1 << 20)
        readers = self.clients_everywhere("updater", "firmware")
        self.assertEqual(self.connected(self.edge, "vendor").publish("firmware", payload, 1, retain=True), 0)
        readers.append(self.connected(self.other, "late-updater", "firmware"))
        self.assertEqual([reader.receive_message().payload == payload for reader in readers], [True] * 4)

    def http_door(self):
        reader, door = self.connected(self.other, "behind", "door"), self.enterContext(DoorClient(self.door))
        door.fetch("queue", "door", wait=0)
        door.publish("door", b"knock")
        self.assertEqual(reader.receive_message().payload, b"knock")
        self.assertEqual(payloads_of(door.fetch("queue", "door", wait=20)), [b"knock"])

    def stored_access(self):
        admin = self.admin_at(self.edge)
        early = self.connected(self.other, "early", user_name="early", password=b"secret")
        self.assertEqual(self.attempt(self.edge, "", user_name="early", password=b"wrong")[1].reason, BAD_PASSWORD)
        admin.call("PUT", "/users/{name}", name="late", password="secret")
        admin.call("PUT", "/rules/{name}", name="10", rule="deny everyone publish forbidden")
        for client in self.clients_everywhere("late", user_name="late", password=b"secret"):
            self.assertEqual(client.publish("forbidden", qos=1), NOT_AUTHORIZED)
        admin.call("PUT", "/bans/{kind}/{name}", kind="user", name="early")
        self.expect_expelled(early)

    def administration(self):
        for node in (self.edge, self.storage):
            admin, client = self.admin_at(node), self.connected(self.other, "steered", "orders")
            self.assertEqual(len(admin.get("/cluster")["edge_nodes"]), 2)
            self.assertEqual(admin.column("shard", "/shards"), list(range(SHARDS)))
            self.assertEqual(admin.column("node", "/clients", search="steered"), [self.other.address])
            self.assertEqual(admin.client("steered")["session"]["node"], self.other.address)
            self.assertEqual(len(admin.items("/retained", filter="kept/#")), Data.CLIENTS)
            admin.publish("orders", "go", qos=1)
            self.assertEqual(client.receive_message().payload, b"go")
            admin.call("POST", "/clients/{client_id}/disconnect", client_id="steered")
            self.expect_expelled(client)
        done = run("ctl", "nodes", "--json", "--directory", str(self.storage.folder))
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(len(json.loads(done.stdout)["items"]), 5)

    def no_files(self):
        """The log goes to a file too. The large payload alone would be more than this allows."""
        for edge in (self.edge, self.other):
            self.assertEqual(list(edge.folder.iterdir()), [])
            counts = pathlib.Path(f"/proc/{edge.process.pid}/io").read_text()
            self.assertLess(int(re.search(r"\bwrite_bytes: (\d+)", counts)[1]), 256 << 10)


if __name__ == "__main__":
    unittest.main()
