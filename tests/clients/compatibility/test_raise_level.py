"""The newest feature level comes with a new store or with `godwit cluster raise-level`, and shuts the releases out."""

import signal
import subprocess
import unittest

from kit.administration import Admin, AdminOfOne
from kit.broker import DEADLINE_SECONDS, run
from kit.members import Data, address_of, alone, lose_disk, status_of, steer, with_settings
from levels import HINT, NEWEST, LevelTest, formats_of, identity_of


class Cluster(LevelTest):
    def upgraded(self):
        """Returns data that the release has stored."""
        self.run_with(self.old, *self.nodes)
        self.wait_until_whole(*self.nodes)
        data = Data(self, self.nodes[0])
        self.run_with(self.new, *self.nodes)
        self.expect_level(1)
        self.expect_hint(self.nodes[0])
        self.wait(lambda: "level 3 is available" in status_of(self.nodes[0]).stdout, "the hint that 0.3.0 gave")
        return data

    def test_a_new_one_begins_at_the_level(self):
        self.start(self.nodes[0])
        self.expect_no_member(self.nodes[0])
        self.expect_failure(self.nodes[0], "no member")
        self.start(*self.nodes[1:])
        self.expect_level(NEWEST)
        self.assertEqual(formats_of(*self.nodes), [NEWEST] * 3)
        self.assertFalse(self.raise_at(self.nodes[1]))

    def test_a_refusal_names_the_member_and_leaves_the_way_back(self):
        first, second, third = self.nodes
        self.run_with(self.new, first, second)
        self.run_with(self.old, third)
        self.wait_until_even(*self.nodes)
        self.assertNotIn(HINT, status_of(first).stdout)
        self.expect_failure(first, f"{address_of(third)} runs an earlier version")
        self.expect_failure(third, "this node runs an earlier version")
        self.run_with(self.new, third)
        self.expect_hint(first)
        self.assertEqual(Admin(first.ports.http, self.tokens["steer"]).problem("POST", "/cluster/raise-level").status, 403)
        self.stop(second)
        self.wait(lambda: HINT not in status_of(first).stdout, "the end of the hint")
        self.expect_failure(first, f"{address_of(second)} does not answer")
        second.start()
        self.wait_until_even(*self.nodes)
        data = Data(self, first)
        for node in self.nodes:
            self.run_with(self.old, node)
            self.expect_level(1)
        data.check_all(second)

    def test_three_copies_raise_it_unless_a_member_is_away(self):
        first, second, _ = self.nodes
        data = self.upgraded()
        self.stop(second)
        self.wait(lambda: HINT not in status_of(first).stdout, "the end of the hint")
        self.assertIn(f"{address_of(second)} does not answer", steer(first, "copies", "3").stderr)
        second.start()
        self.expect_level(1)
        self.expect_hint(first)
        self.assertIn("all are in their places", steer(first, "copies", "3").stdout)
        self.expect_level(3)
        data.check_all(second)

    def test_the_release_is_refused_afterwards(self):
        first, second, third = self.nodes
        data = self.upgraded()
        self.assertTrue(self.raise_at(first))
        self.assertEqual([node.metric("godwit_cluster_level") for node in self.nodes], [NEWEST] * 3)
        for node in self.nodes:
            self.wait_for_event(node, "cluster_level_raised", to=str(NEWEST))
        self.expect_shut_out(third)
        lose_disk(third)
        third.start()
        self.expect_refusal(first, "wrong_version", "")
        self.expect_no_member(third)
        self.assertFalse(self.raise_at(second))
        self.run_with(self.new, third)
        self.expect_level(NEWEST)
        self.assertEqual(formats_of(*self.nodes), [NEWEST] * 3)
        data.check_all(third)

    def test_a_rise_outlives_a_kill_and_waits_for_a_member_that_was_rolled_back(self):
        first, second, third = self.nodes
        data = self.upgraded()
        self.expect_hint(second)
        third.process.send_signal(signal.SIGSTOP)  # The others still count on its last report.
        with subprocess.Popen([self.new, "cluster", "raise-level", "--directory", first.folder],
                              stderr=subprocess.DEVNULL) as command:
            self.wait(lambda: formats_of(first, second) == [NEWEST] * 2, "two marks")
            for node in self.nodes:
                node.kill()
            self.assertEqual(command.wait(DEADLINE_SECONDS), 1)
        self.start(first, second)
        self.run_with(self.old, third)
        self.expect_wait(first, "outdated", third, "Upgrade it")
        self.expect_level(1)
        self.run_with(self.new, third)
        self.expect_level(NEWEST)
        data.check_all(third)


class SingleNode(LevelTest):
    def setUp(self):
        super().setUp()
        self.node = self.nodes[0]
        self.in_cluster, self.node.command = self.node.command, alone(self.node.command)

    def run_alone(self, its):
        self.run_with(its, self.node)
        self.wait_until_ready(self.node)

    def grow(self):
        self.node.command = self.in_cluster
        for node in self.nodes:
            node.command = with_settings(node.command, {"cluster.id": identity_of(self.node)["cluster"]})
        self.run_with(self.new, *self.nodes)

    def test_keeps_its_format_until_the_command(self):
        self.run_alone(self.old)
        self.run_alone(self.new)
        data = Data(self, self.node)
        self.run_alone(self.old)
        self.run_alone(self.new)
        self.expect_hint(self.node)
        self.assertTrue(self.raise_at(self.node))
        self.wait_for_event(self.node, "cluster_level_raised", to=str(NEWEST))
        self.expect_shut_out(self.node)
        self.run_alone(self.new)
        self.assertFalse(self.raise_at(self.node))
        data.check_all(self.node)

    def test_a_new_store_has_the_level_in_a_cluster_and_alone_again(self):
        self.run_alone(self.new)
        self.assertEqual(formats_of(self.node), [NEWEST])
        self.grow()
        self.expect_level(NEWEST)
        self.wait_until_even(*self.nodes)
        for node in self.nodes[1:]:
            self.remove(self.node, node, "--to-one")
        self.node.command = alone(self.node.command)
        self.run_alone(self.new)
        self.assertFalse(self.raise_at(self.node))

    def test_an_earlier_store_grows_at_the_second_level_and_is_restored_at_the_newest(self):
        self.run_alone(self.old)
        self.grow()
        self.expect_level(2)
        self.assertEqual(formats_of(*self.nodes), [2, 2, 2])
        file, folder = str(self.new_folder() / "backup"), str(self.node.folder)
        self.assertEqual(run("backup", file, "--directory", folder).returncode, 0)
        for node in self.nodes:
            lose_disk(node)
        self.assertEqual(run("restore", file, "--directory", folder).returncode, 0)
        self.assertEqual(formats_of(self.node), [NEWEST])
        self.start(*self.nodes)
        self.expect_level(NEWEST)


class WithoutDisk(AdminOfOne):
    def test_there_is_nothing_to_raise(self):
        self.start_with_admin("storage.enabled=false")
        answer = self.admin.call("POST", "/cluster/raise-level")
        self.assertEqual((answer["raised"], "nothing to raise" in answer["message"]), (False, True))
        self.assertIsNone(self.admin.get("/cluster")["available_level"])
        self.broker.write("own.toml", "[storage]\nenabled = false\n[access]\nallow_anonymous = true\n")
        done = run("cluster", "raise-level", "--config", str(self.broker.folder / "own.toml"))
        self.assertEqual((done.returncode, done.stdout), (0, answer["message"] + "\n"), done.stderr)


if __name__ == "__main__":
    unittest.main()
