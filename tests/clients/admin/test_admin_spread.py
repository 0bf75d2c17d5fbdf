"""The administration of a cluster in which a node lacks shards."""

import json
import subprocess
import unittest

from kit.administration import Admin, AdminOfCluster
from kit.broker import DEADLINE_SECONDS, program
from kit.members import KEPT, SHARDS, events, status_of, steer

UNAVAILABLE, BANNED = 0x88, 0x8A
IDS = sorted(f"c{number}" for number in range(64))  # So many reach every shard.
GROUP = "$share/g/work"


def shards_of(node):
    [letters] = [one["shards"] for one in node.view()["nodes"] if one["address"] == node.address]
    return {shard for shard, letter in enumerate(letters) if letter != "."}


class SpreadCluster(AdminOfCluster):
    def begin(self):
        """Spreads five nodes that have sessions. `self.asked` has the fewest shards."""
        self.nodes = self.make_steered(5, **{"limits.queue_messages_max": 2})
        self.start(*self.nodes)
        self.wait_until_ready(*self.nodes)
        for client_id in IDS:
            self.absent(self.nodes[0], client_id, "all", f"own/{client_id}", GROUP)
        done = steer(self.nodes[0], "copies", "3", "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertTrue(json.loads(done.stdout)["changed"])
        self.assertEqual(sum(one["replicas_held"] for one in self.nodes[0].view()["nodes"]), 3 * SHARDS)
        self.wait_until_settled(*self.nodes)
        self.asked = min(reversed(self.nodes), key=lambda node: len(shards_of(node)))
        self.admin = self.admin_at(self.asked)
        self.shard_of = {one["client_id"]: one["shard"] for one in self.admin.items("/sessions")}
        here = shards_of(self.asked)
        self.far = [one for one in IDS if self.shard_of[one] not in here]

    def check_reads(self, admin):
        far = self.far[0]
        self.assertEqual(admin.column("client_id", "/sessions", limit=7), IDS)
        self.assertEqual(admin.column("client_id", "/subscribers", topic="all", limit=30), IDS)
        self.assertEqual(admin.column("client_id", "/groups/members", filter=GROUP), IDS)
        self.assertEqual(admin.column("client_id", "/subscriptions", filter_search="own/", limit=30), IDS)
        self.assertEqual(admin.column("members", "/groups"), [len(IDS)])
        self.assertEqual(admin.column("shard", "/shards"), list(range(SHARDS)))
        self.assertEqual(admin.client(far)["session"]["subscriptions"], 3)
        self.assertIn(GROUP, admin.column("filter", "/sessions/{client_id}/subscriptions", client_id=far))
        self.assertEqual(admin.get("/explain", client_id=far, topic="all")["subscription"]["filter"], "all")


class Routes(SpreadCluster):
    def test_each_works_at_a_node_that_lacks_the_shard(self):
        self.begin()
        self.check_reads(self.admin)
        self.check_queues()
        self.check_changes()
        self.check_commands()

    def check_queues(self):
        admin, far = self.admin, self.far[0]
        other = self.admin_at(next(one for one in self.nodes if one is not self.asked))
        trace = admin.call("POST", "/traces", client_id=far)["id"]
        for queued in (1, 2, 2):
            other.publish(f"own/{far}")
            self.assertEqual(admin.get("/sessions/{client_id}/queue", client_id=far)["queue"]["messages"], queued)
        self.assertEqual(admin.column("client_id", "/queues"), [far])
        self.assertEqual(admin.items("/slow-subscribers"), [])
        other.publish("work")
        self.assertEqual(admin.column("waiting_messages", "/groups"), [1])
        self.assertEqual(len(admin.get("/traces/{id}", id=trace)["items"]), 1, "one of three replicas reports the drop")
        admin.call("DELETE", "/sessions/{client_id}/queue", client_id=far)
        self.assertEqual(other.items("/queues"), [])

    def check_changes(self):
        admin, far = self.admin, self.far[0]
        admin.call("DELETE", "/sessions/{client_id}/subscriptions", client_id=far, filter=GROUP)
        self.assertEqual(admin.column("members", "/groups"), [len(IDS) - 1])
        client = self.connected(self.asked, far, **KEPT)
        self.assertEqual(admin.column("node", "/sessions", state="connected"), [self.asked.address])
        admin.call("POST", "/clients/{client_id}/disconnect", client_id=far)
        self.expect_expelled(client)
        admin.call("DELETE", "/sessions/{client_id}", client_id=far)
        self.assertEqual(admin.problem("GET", "/sessions/{client_id}/queue", client_id=far).status, 404)
        admin.call("PUT", "/users/{name}", name="ann", password="a long password")
        self.absent(self.asked, far, user_name="ann", password=b"a long password")
        self.assertEqual(admin.column("client_id", "/sessions", user="ann"), [far])
        admin.call("DELETE", "/users/{name}", name="ann")
        self.assertEqual(admin.items("/sessions", user="ann"), [])

    def check_commands(self):
        self.assertFalse(self.admin.call("POST", "/cluster/copies", copies=3)["changed"])
        self.assertIn("only be set to 3 or 5", self.admin.problem("POST", "/cluster/copies", copies=4).detail)
        steerer = Admin(self.asked.ports.http, self.tokens["steer"])
        self.assertEqual(steerer.problem("POST", "/cluster/copies", copies=3).status, 403)
        self.assertEqual(steer(self.asked, "copies", "2").returncode, 2)
        self.wait_for_event(self.nodes[0], "admin_act", act="POST cluster/copies", outcome="done")
        self.assertTrue(events(self.asked, "replicas_dropped"))
        self.assertRegex(status_of(self.asked, "--shards").stdout,
                         rf"(?s)Any 1 of the nodes may fail now.*{self.asked.address} +[Lv.]{{{SHARDS}}}\n")


class Changes(SpreadCluster):
    def test_a_list_misses_nothing_when_two_nodes_are_removed_together(self):
        self.begin()
        [edge] = self.start_edges(self.nodes[0], 1)
        self.check_reads(self.admin_at(edge))
        # A node reads its own replicas, so one of these cursors counts the slots of a node that leaves.
        pages = self.admin_at(self.nodes[4]).pages("/sessions", limit=3)
        commands = [self.enterContext(subprocess.Popen(
            [program(), "cluster", "remove", node.address, "--directory", self.nodes[0].folder],
            stdout=subprocess.PIPE, text=True)) for node in self.nodes[3:]]
        try:
            admin = self.admin_at(self.nodes[1])

            def are_removed():
                self.assertEqual(set(admin.column("client_id", "/sessions", limit=20)), set(IDS))
                return all(one.poll() is not None for one in commands)

            self.wait(are_removed, "both removals", 2 * DEADLINE_SECONDS)
        finally:
            for command in commands:
                command.kill()
        for command in commands:
            self.assertRegex(command.stdout.read(), r"(?s)replicas have moved.* is removed")
        before, notes = set(), []
        for page in pages[:-1]:
            before |= {one["client_id"] for one in page["items"]}
            seen = set(before)
            while page["next"]:
                page = admin.get("/sessions", cursor=page["next"])
                seen |= {one["client_id"] for one in page["items"]}
                notes += page["missing"]
            self.assertEqual(seen, set(IDS))
        self.assertIn("repeats some items", notes[0]["reason"])
        self.assertEqual(admin.problem("POST", "/cluster/remove", name=self.nodes[2].address, to_one=True).status, 409)

    def test_a_shard_that_cannot_be_read_is_never_taken_for_an_empty_one(self):
        self.begin()
        far = self.far[0]
        shard = self.shard_of[far]
        first, *others = [node for node in self.nodes if shard in shards_of(node)]
        first.kill()
        self.check_reads(self.admin)
        self.wait(lambda: self.asked.view()["failures_tolerated"] == 0, "the reserve to be gone")
        for node in others:
            node.kill()
        for path in ("/sessions", "/groups", "/queues"):
            with self.assertRaisesRegex(AssertionError, "cannot be read now"):
                self.admin.items(path)
        self.assertEqual(self.admin.problem("GET", "/clients/{client_id}", client_id=far).status, 503)
        table = self.admin.get("/shards")
        self.assertNotIn(shard, [one["shard"] for one in table["items"]])
        self.assertIn(f"Shard {shard} cannot be read", str(table["missing"]))

    def test_a_node_that_starts_judges_no_client_by_a_part_of_the_bans(self):
        self.begin()
        outlaws = IDS[:16]
        for name in outlaws:
            self.admin.call("PUT", "/bans/{kind}/{name}", kind="client", name=name)
        for node in self.nodes:
            node.kill()
        self.asked.start()
        self.wait(self.asked.view, "the node to listen")

        def reasons():
            answers = set()
            for name in outlaws:
                client, answer = self.attempt(self.asked, name)
                client.cut()
                answers.add(answer.reason)
            self.assertLessEqual(answers, {UNAVAILABLE, BANNED})
            return answers

        self.assertIn(UNAVAILABLE, reasons())
        self.start(*(node for node in self.nodes if node is not self.asked))
        self.wait(lambda: reasons() == {BANNED}, "all bans")


if __name__ == "__main__":
    unittest.main()
