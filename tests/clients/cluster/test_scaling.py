"""A cluster grows to five nodes and shrinks again."""

import contextlib
import http.client
import shutil
import stat
import subprocess
import unittest

from kit.broker import program
from kit.members import (
    GROUPS, Data, MembersTest, address_of, events, ids_seen_by, lose_disk, status_of, steer,
    votes_of, with_settings,
)
from kit.reserved_ports import HOST
from kit.small_disk import WANTS_HALF, SmallDisk


class ScalingTest(MembersTest):
    def start_some(self, running, count=5, settings=None):
        nodes = self.make_nodes(settings, count=count)
        self.start(*nodes[:running])
        self.wait_until_even(*nodes[:running])
        return nodes

    def expect_refused(self, asked, name, reason, words, *flags):
        done = steer(asked, "remove", name, *flags)
        self.assertEqual(done.returncode, 1, done.stdout)
        self.assertIn(words, done.stderr)
        self.assertGreater(asked.metric("godwit_cluster_removals_refused_total", reason), 0)


class Growing(ScalingTest):
    def test_two_new_nodes_get_the_data_votes_and_leaders(self):
        nodes = self.start_some(3)
        data = Data(self, nodes[0])
        self.start(*nodes[3:])
        self.wait_until_even(*nodes)
        self.assertEqual(sorted(ids_seen_by(nodes[4])), [1, 2, 3, 4, 5])
        self.wait_for_event(nodes[0], "node_added", address=address_of(nodes[4]))
        self.assertIn(f"3 of {GROUPS} vote", status_of(nodes[0]).stdout)
        self.assertEqual(nodes[3].metric("godwit_replicas", "following"), GROUPS - 3)
        self.wait(lambda: nodes[3].metric("godwit_cluster_nodes") == 5, "the gauge of nodes")
        self.wait(lambda: sum(node.metric("godwit_shards_led") for node in nodes[3:]) > 0, "new leaders")
        data.check_all(nodes[4])

    def test_five_empty_nodes_become_one_cluster_and_a_sixth_spreads_it(self):
        *five, sixth = self.start_some(5, count=6)
        data = Data(self, five[0])
        self.assertFalse(five[0].view()["is_spread"])
        self.start(sixth)
        self.wait_until_settled(*five, sixth)
        self.assertEqual(five[0].view()["copies"], 3)
        data.check_all(sixth)

    def test_a_new_node_takes_the_votes_of_a_dead_one(self):
        first, second, third, fourth, _ = self.start_some(3, settings={"cluster.replace_after_seconds": 2})
        data = Data(self, first)
        third.kill()
        fourth.start()
        self.wait_until_even(first, second, fourth)
        second.kill()
        data.check(fourth)

    def test_a_node_with_a_full_disk_is_not_admitted(self):
        first, _, _, fourth, _ = self.start_some(3)
        disk = SmallDisk(self, fourth.folder).fill_beyond_half()
        fourth.command = [*disk.wrapper, *with_settings(fourth.command, WANTS_HALF)]
        fourth.start()
        self.expect_wait(first, "lacks_space", fourth, "Make room")
        self.expect_no_member(fourth)
        Data(self, first).check(first)

    def test_no_shard_has_two_votes_in_one_zone(self):
        nodes = self.make_nodes(count=5)
        for node, zone in zip(nodes, "aaabc"):
            node.command = with_settings(node.command, {"cluster.zone": zone})
        self.start(*nodes)
        self.wait(lambda: votes_of(*nodes[3:]) == [GROUPS] * 2 and sum(votes_of(*nodes[:3])) == GROUPS,
                  "one vote of each group in each zone")
        self.wait_until_whole(*nodes)
        self.assertRegex(status_of(nodes[0]).stdout, r"ZONE\n.* a\n")
        data = Data(self, nodes[3])
        for node in nodes[:3]:
            node.kill()
        data.check(nodes[4])

    def test_a_fourth_node_that_loses_its_disk_is_replaced(self):
        nodes = self.start_some(4, count=4)
        data = Data(self, nodes[3])
        lose_disk(nodes[3])
        nodes[3].start()
        self.wait(lambda: ids_seen_by(nodes[0]) == [1, 2, 3, 5], "a new id")
        self.wait_until_even(*nodes)
        data.check(nodes[3])


class Stopping(ScalingTest):
    def test_two_nodes_that_stop_together_take_no_majority_with_them(self):
        nodes = self.start_some(5)
        data = Data(self, nodes[4])
        self.stop(*nodes[3:])
        self.assertEqual(events(nodes[4], "votes_moved")[-1]["to"], "0")
        nodes[0].kill()  # The other two are a majority only if the votes have moved before.
        data.check(nodes[1])
        self.start(nodes[0], *nodes[3:])
        self.wait_until_even(*nodes)

    def test_two_of_four_nodes_may_stop_and_so_may_all(self):
        nodes = self.start_some(4, count=4)
        data = Data(self, nodes[0])
        self.stop(*nodes[2:])
        data.check(nodes[1])
        self.start(*nodes[2:])
        self.wait_until_even(*nodes)
        data = Data(self, nodes[0], "later")
        self.stop(*nodes)
        self.start(*nodes)
        self.wait_until_even(*nodes)
        data.check(nodes[3])


class Removing(ScalingTest):
    def test_a_node_is_added_and_removed_ten_times(self):
        *three, fourth = self.start_some(3, count=4)
        data = Data(self, three[0])
        for times in range(10):
            fourth.start()
            self.wait(lambda: ids_seen_by(three[0]) == [1, 2, 3, 4 + times] and fourth.is_ready(), "a node")
            self.remove(three[0], fourth)
            self.expect_end(fourth)
            shutil.rmtree(fourth.folder)
        self.wait_until_even(*three)
        data.check_all(three[2])

    def test_a_founder_may_go_and_a_dead_node_too_and_neither_comes_back(self):
        first, second, third, fourth, fifth = self.start_some(5)
        data = Data(self, first)
        done = steer(first, "remove", address_of(first))
        self.assertEqual(done.returncode, 0, done.stderr)
        self.expect_end(first)
        self.wait_for_event(first, "node_retired")
        self.wait_for_event(fifth, "node_removed", address=address_of(first))
        self.wait_until_even(second, third, fourth, fifth)
        third.kill()
        self.remove(fifth, third)
        self.wait_until_even(second, fourth, fifth)
        self.expect_no_start(third, "has removed the node")
        data.check_all(fourth)

    def test_refusals_say_why(self):
        nodes = self.start_some(3, count=4)
        first, second, third, fourth = nodes
        self.expect_refused(first, address_of(third), "too_few", "--to-one")
        self.expect_refused(first, "nobody", "no_member", "nobody is no member")
        self.expect_refused(first, "127.0.0.1", "no_member", "is no member")  # All have this host.
        fourth.start()
        self.wait_until_even(*nodes)
        second.kill()
        self.wait(lambda: first.view()["nodes"][1]["state"] == "down", "the death to show")
        self.expect_refused(first, address_of(fourth), "down", f"{address_of(second)} would have to")
        self.assertEqual(ids_seen_by(first), [1, 2, 3, 4])
        self.assertIn("Run this on the machine", steer(second, "remove", address_of(fourth)).stderr)
        self.assertEqual(stat.S_IMODE((first.folder / "control").stat().st_mode), 0o600)

    def test_two_removals_at_once_leave_three_nodes(self):
        nodes = self.start_some(4, count=4)
        asked = [self.enterContext(subprocess.Popen(
            [program(), "cluster", "remove", address_of(going), "--directory", str(at.folder)],
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT))
            for at, going in ((nodes[0], nodes[2]), (nodes[1], nodes[3]))]
        said = [one.communicate()[0] for one in asked]
        self.assertEqual(sorted(one.returncode for one in asked), [0, 1], said)
        self.wait_until_even(*(node for node in nodes if node.runs))
        self.assertEqual(len(ids_seen_by(nodes[0])), 3)

    def test_the_port_for_metrics_takes_no_commands(self):
        first, *_ = self.start_some(3, count=3)
        with contextlib.closing(http.client.HTTPConnection(HOST, first.ports.http)) as connection:
            for method, status in (("GET", 404), ("POST", 405)):
                connection.request(method, "/cluster/rebalance")
                answer = connection.getresponse()
                answer.read()
                self.assertEqual(answer.status, status)


if __name__ == "__main__":
    unittest.main()
