"""A cluster goes to five copies of each shard and back, and refuses what would break that promise."""

import subprocess
import unittest

from kit.broker import program
from kit.members import SHARDS, Data, MembersTest, lose_disk, put_back, set_aside, status_of, steer, with_settings
from kit.spread import MOVES_SECONDS, replicas_held


class CopiesTest(MembersTest):
    def expect_copies(self, nodes, copies):
        self.wait_until_settled(*nodes)
        self.assertEqual(sum(replicas_held(nodes[0]).values()), copies * SHARDS)
        self.wait(lambda: all(node.metric("godwit_cluster_copies") == copies
                              and node.metric("godwit_cluster_failures_tolerated") == copies // 2 for node in nodes),
                  f"the gauges of {copies} copies")

    def expect_refused(self, done, words, exit_code=1):
        self.assertEqual(done.returncode, exit_code, done.stdout)
        self.assertIn(words, done.stderr)


class FiveCopies(CopiesTest):
    def test_are_refused_on_four_nodes_and_in_zones_of_three_one_and_one(self):
        nodes = self.make_nodes(count=5)
        for node, zone in zip(nodes, "abcaa"):
            node.command = with_settings(node.command, {"cluster.zone": zone})
        self.start(*nodes[:4])
        self.wait_until_whole(*nodes[:4])
        self.wait(lambda: nodes[0].view()["version"], "the page of a member")
        self.expect_refused(steer(nodes[0], "copies", "4"), "3 or 5", exit_code=2)
        self.expect_refused(steer(nodes[0], "copies", "5"), "need five storage nodes")
        nodes[4].start()
        self.wait(lambda: "three of the five copies" in steer(nodes[0], "copies", "5").stderr, "the refusal of the zones")
        self.assertFalse(nodes[0].view()["is_spread"])

    def test_outlive_two_disks_and_keep_five_nodes_until_the_way_back(self):
        nodes = self.start_spread(5, copies=5)
        asked = nodes[2]
        self.assertIn("Each shard has five copies", steer(asked, "copies", "5").stdout)
        self.assertIn("five copies of each shard. Any 2 of the nodes may fail", status_of(asked).stdout)
        self.expect_refused(steer(asked, "remove", nodes[4].address), "five nodes have to stay")
        early, late = Data(self, asked, "early"), Data(self, asked, "late")
        for node in nodes[:2]:
            lose_disk(node)
        early.check(asked)
        self.start(*nodes[:2])
        self.expect_copies(nodes, 5)
        self.assertIn("Each shard has three copies", steer(asked, "copies", "3").stdout)
        self.expect_copies(nodes, 3)
        self.wait_for_event(asked, "copies_changed", copies="3")
        late.check_all(nodes[0])


class Faults(CopiesTest):
    def test_three_dead_of_five_stop_all_shards_until_one_has_its_disk_again(self):
        nodes = self.start_spread(5, copies=5)
        asked, data = nodes[0], Data(self, nodes[0])
        disks = [set_aside(node) for node in nodes[2:]]
        self.wait(lambda: "Start at least 1 of these nodes" in status_of(asked).stdout, "the advice")
        self.expect_refused(steer(asked, "copies", "3"), "has not confirmed three copies")
        self.start(*nodes[2:])
        self.wait(lambda: (asked.view()["waits_for"] or {}).get("reason") == "empty", "the wait for a disk")
        self.expect_no_member(*nodes[2:])
        put_back(nodes[2], disks[0])
        nodes[2].start()
        self.wait_until_settled(*nodes)
        data.check_all(nodes[4])

    def test_nodes_are_killed_all_the_way_to_five_copies_and_back(self):
        nodes = self.start_spread(5)
        data = Data(self, nodes[0])
        for copies in (5, 3):
            command = self.enterContext(subprocess.Popen(
                [program(), "cluster", "copies", str(copies), "--directory", nodes[0].folder], stdout=subprocess.DEVNULL))
            self.addCleanup(command.kill)
            self.wait(lambda: nodes[0].metric("godwit_cluster_copies") == copies, "the change to begin")
            self.assertGreater(self.kill_after_each_step(nodes[0], nodes[1:]), 0)
            self.assertEqual(command.wait(MOVES_SECONDS), 0)
            self.expect_copies(nodes, copies)
        data.check_all(nodes[4])

    def kill_after_each_step(self, asked, victims):
        """Kills the next victim whenever fewer replicas have to move. Returns the number of kills."""
        def to_move():
            return asked.metric("godwit_cluster_replicas_to_move")

        kills, left = 0, self.wait(to_move, "replicas to move")
        while left:
            self.wait(lambda: to_move() != left, "the next step", MOVES_SECONDS)
            victim = victims[kills % len(victims)]
            victim.kill()
            kills, left = kills + 1, to_move()
            victim.start()
            self.wait_until_ready(victim)
        return kills


if __name__ == "__main__":
    unittest.main()
