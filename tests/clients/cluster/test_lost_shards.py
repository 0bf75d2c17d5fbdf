"""With three voters and two dead nodes, a lost shard stops only what needs it (P-30 to P-32)."""

import contextlib
import http.client
import json
import time
import unittest

from kit import mqtt_packets as mqtt
from kit.administration import HOSTILE, Admin, AdminOfCluster
from kit.broker import DEADLINE_SECONDS, run
from kit.members import KEPT, status_of, steer, with_settings
from kit.outage import Outage
from kit.reserved_ports import HOST
from kit.small_disk import WANTS_HALF, SmallDisk

UNAVAILABLE, QUOTA_EXCEEDED = 0x88, 0x97
# Nodes rely on the routes of a shard without a majority only if they have run for some seconds.
RUN_IN_SECONDS = 4
ODD_FILTER = f"odd/+/{HOSTILE}"


def readiness_of(node):
    """Unlike `is_ready`, this does not take a slow answer for a no, and it tells the reason."""
    with contextlib.closing(http.client.HTTPConnection(HOST, node.ports.http, timeout=DEADLINE_SECONDS)) as connection:
        connection.request("GET", "/readyz")
        return connection.getresponse().read().decode()


class OutageTest(AdminOfCluster):
    """A topic is in the shard of the client id with the same text."""

    def lose_two(self, count, devices, **settings):
        self.nodes = self.make_steered(count, **settings)
        self.start(*self.nodes)
        self.spread(*self.nodes)
        ready_at = time.monotonic()
        self.outage = outage = Outage(self.nodes, clients=4, more_spared=devices)
        self.here = here = outage.survivors[0]
        self.admin, self.shards = self.admin_at(here), sorted(outage.shards)
        self.lost, self.will_reader, self.backend, self.lost_topic, *_ = outage.lost
        self.spared, self.spared_topic, self.ended, publisher, *self.devices = outage.spared[:4 + devices]
        self.publisher = self.connected(here, publisher)
        for topic in (self.lost_topic, self.spared_topic):
            self.assertEqual(self.publisher.publish(topic, b"kept", 1, retain=True), 0)
        self.absent(here, self.will_reader, "status/#", ODD_FILTER)
        for name in self.devices:
            self.connected(outage.victims[0], name, will=mqtt.Will(f"status/{name}", b"offline", qos=1))
        self.clean = self.connected(here, self.backend, "#")
        self.wait(lambda: time.monotonic() > ready_at + RUN_IN_SECONDS, "the nodes to come of age")
        outage.begin()
        self.expect_shards("lost", self.shards)
        self.wait(lambda: self.publisher.publish(self.spared, b"x", 1) == 0, "the clean session on # to stop counting")

    def expect_shards(self, kind, shards):
        self.wait(lambda: all((node.view().get("outage") or {}).get(kind, []) == shards for node in self.outage.survivors),
                  f"all survivors to show {shards} as {kind}")

    def expect_accepted(self, node, topic):
        client = self.connected(node, "")
        self.wait(lambda: client.publish(topic, b"x", 1) < 0x80, f"node {node.number} to accept {topic}")


class LostShards(OutageTest):
    def test_stop_only_what_needs_them(self):
        self.lose_two(5, devices=8)
        self.clean.expect_closed()
        self.assertEqual(self.publisher.publish(self.lost, b"refused", 1), QUOTA_EXCEEDED)
        self.assertEqual(self.attempt(self.here, self.lost)[1].reason, UNAVAILABLE)
        for name in (*self.devices, *[""] * 20):
            self.connected(self.here, name).disconnect()
        exact, wide = (self.connected(self.here, "", one, qos=0) for one in (self.spared_topic, "+"))
        for reader in (exact, wide):
            self.assertEqual(reader.receive_message().topic, self.spared_topic)
            reader.expect_silence()
        self.check_commands()
        self.check_status()

        self.start(*self.outage.victims)
        self.wait(lambda: self.publisher.publish("status/all", b"online", 1) == 0, "the lost shard to return")
        self.assertEqual(wide.receive_message().topic, self.lost_topic)
        reader = self.connected(self.here, self.will_reader, **KEPT)
        self.assertCountEqual([reader.receive_message().topic for _ in self.devices], [f"status/{one}" for one in self.devices])
        self.assertEqual(reader.receive_message().payload, b"online")

    def check_commands(self):
        admin, named = self.admin, f"no majority of these shards: {', '.join(map(str, self.shards))}."
        self.assertNotIn(self.here.address, [one["node"] for one in admin.client(self.ended)["missing"]])
        self.assertIn("has ended", admin.call("DELETE", "/sessions/{client_id}", client_id=self.ended)["message"])
        self.assertEqual(admin.get("/retained/message", topic=self.spared_topic)["missing"], [])
        self.assertIn(named, admin.get("/retained")["missing"][0]["reason"])
        self.assertIn(named, admin.problem("DELETE", "/retained", filter="+").detail)
        refused = admin.problem("DELETE", "/sessions/{client_id}", client_id=self.lost)
        self.assertEqual(refused.status, 503)
        self.assertIn(f"these shards: {admin.client(self.lost)['session']['shard']}.", refused.detail)

    def check_status(self):
        public = status_of(self.here).stdout
        self.assertIn(f"Lost shards: {self.shards[0]}", public)
        self.assertNotIn("status/#", public + json.dumps(self.here.view()))
        for node in self.outage.survivors:
            blocking = json.loads(run("cluster", "status", "--json", "--directory", str(node.folder)).stdout)["blocking"]
            self.assertEqual([one["filter"] for one in blocking["filters"][:2]], [ODD_FILTER, "status/#"])
            self.assertEqual(blocking["subscriptions"], len(self.outage.lost) + 1)
        token = self.new_folder() / "token"
        token.write_text(self.tokens["look"])
        text = status_of(self.here, "--token-file", str(token)).stdout
        self.assertIn("status/#", text)
        self.assertNotIn("\x1b", text)

    def test_are_excluded_by_an_operator_also_for_a_survivor_that_restarts(self):
        self.lose_two(5, devices=0)
        self.check_refused_exclusions()
        done = steer(self.here, "exclude", *map(str, self.shards), "--accept-loss")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.wait_for_event(self.here, "admin_act", act="POST cluster/exclude", outcome="done")
        for node in self.outage.survivors:
            self.assertLess(self.connected(node, "").publish(self.lost, b"missed", 1), 0x80)
            self.assertEqual(node.metric("godwit_messages_dropped_total", "shard_excluded"), 1)
        self.assertEqual(self.admin.get("/cluster/blocking")["shards"], [])

        *others, restarted = self.outage.survivors
        restarted.kill()
        restarted.start()
        readiness = set()

        def is_back():
            readiness.update(map(readiness_of, others))
            return restarted.is_ready()

        self.wait(is_back, "the survivor to be ready again")
        self.assertEqual(readiness, {"ok\n"})
        self.expect_shards("excluded", self.shards)
        for node in self.outage.survivors:
            self.expect_accepted(node, self.spared)
            self.expect_accepted(node, self.lost)

        self.start(*self.outage.victims)
        self.expect_shards("lost", [])
        self.wait_until_settled(*self.nodes)
        reader = self.connected(self.here, self.lost, **KEPT)
        self.assertEqual(self.connected(self.here, "").publish(self.lost, b"again", 1), 0)
        self.assertEqual(reader.receive_message().payload, b"again")
        self.assertIn("No shard is lost", steer(self.here, "exclude", "--all", "--accept-loss").stderr)

    def check_refused_exclusions(self):
        healthy = self.admin.client(self.spared)["session"]["shard"]
        for role, shards, status in (("steer", "all", 403), ("all", "-1", 400), ("all", "65536", 409), ("all", ",", 409),
                                     ("all", f"{self.shards[0]},{healthy}", 409)):
            admin = Admin(self.here.ports.http, self.tokens[role])
            self.assertEqual(admin.problem("POST", "/cluster/exclude", shards=shards, accept_loss=True).status, status, shards)
        self.assertIn("--accept-loss", steer(self.here, "exclude", "--all").stderr)
        self.assertEqual(steer(self.here, "exclude", "--accept-loss").returncode, 2)
        self.assertEqual(self.admin.get("/cluster/blocking")["shards"], self.shards)


class FullDisks(OutageTest):
    def test_refuse_only_the_publishes_of_their_shards(self):
        first, *others = nodes = self.make_nodes(count=5)
        disks = {node: SmallDisk(self, node.folder) for node in others}
        for node, disk in disks.items():
            node.command = [*disk.wrapper, *with_settings(node.command, WANTS_HALF)]
        self.start(*nodes)
        self.spread(*nodes)  # Otherwise the votes would leave the full nodes.
        outage = Outage(nodes, clients=2, among=others)
        publisher = self.connected(first, outage.spared[1])
        for node in outage.victims:
            disks[node].fill_beyond_half()
        self.wait(lambda: publisher.publish(outage.lost[0], b"x", 1) == QUOTA_EXCEEDED, "the refusal")
        self.wait(lambda: not any(node.is_ready() for node in outage.victims), "the full nodes to send clients elsewhere")
        self.assertEqual(first.metric("godwit_shards_full"), len(outage.shards))
        self.assertEqual([publisher.publish(outage.spared[0], b"x", qos) for qos in (1, 2)], [0, 0])
        disks[outage.victims[0]].empty()
        self.expect_accepted(first, outage.lost[0])


class Figures(OutageTest):
    """Prints the longest waits once the shards are lost. It needs a quiet machine."""

    def test_five_nodes(self):
        self.measure(5)

    def test_six_nodes(self):
        self.measure(6)

    def test_seven_nodes(self):
        self.measure(7)

    @contextlib.contextmanager
    def within(self, seconds, what):
        began = time.monotonic()
        yield
        self.longest[what, seconds] = max(time.monotonic() - began, self.longest.get((what, seconds), 0))

    def measure(self, count):
        self.lose_two(count, devices=200, **{"storage.shards": 16})
        self.longest = {}
        # A new leader counts the leases of the dead nodes from its election.
        self.wait(lambda: not {node.address for node in self.outage.victims} & {
            one["node"] for one in self.admin.items("/sessions", limit=1000) if one["shard"] not in self.shards},
            "the leases of the dead nodes to end")
        for name in self.devices:
            with self.within(1, "CONNACK behind a will"):
                self.connected(self.here, name)
        for node in self.outage.survivors:
            self.measure_clients(node)
        with self.within(1, "sessions end"):
            self.admin.call("DELETE", "/sessions/{client_id}", client_id=self.ended)
        with self.within(3, "refused sessions end"):
            self.assertEqual(self.admin.problem("DELETE", "/sessions/{client_id}", client_id=self.lost).status, 503)
        for (what, bound), seconds in self.longest.items():
            print(f"{count} nodes, {len(self.shards)} of 16 shards lost: {what}: {seconds:.3f} s (at most {bound})")
        self.assertEqual([what for (what, bound), seconds in self.longest.items() if seconds > bound], [])

    def measure_clients(self, node):
        self.expect_accepted(node, self.spared)
        with self.within(1, "CONNACK for an empty id"):
            client = self.connected(node, "")
        for qos in (1, 2):
            with self.within(1, f"publish at QoS {qos}"):
                self.assertEqual(client.publish(self.spared, b"x", qos), 0)
            with self.within(3, "refused publish"):
                self.assertEqual(client.publish(self.lost, b"x", qos), QUOTA_EXCEEDED)
        for one in (self.spared_topic, "+"):
            with self.within(1, "SUBACK and retained message"):
                client.subscribe(one, qos=1)
                self.assertEqual(client.receive_message().topic, self.spared_topic)
        client.disconnect()
        with self.within(3, "refused CONNECT"):
            self.assertEqual(self.attempt(node, self.lost)[1].reason, UNAVAILABLE)


if __name__ == "__main__":
    unittest.main()
