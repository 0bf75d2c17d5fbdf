"""Three empty nodes found a cluster only if all three agree, and say what is in the way."""

import signal
import unittest

from kit.certificates import CLIENT, SERVER, Authority
from kit.members import Data, MembersTest, address_of, events, ids_seen_by, lose_disk, with_settings
from kit.reserved_ports import HOST


class Founding(MembersTest):
    def expect_founded_once(self, nodes):
        self.wait_until_whole(*nodes)
        for node in nodes:
            self.assertEqual(ids_seen_by(node), [1, 2, 3])
            self.wait_for_event(node, "cluster_formed")
            self.assertEqual(len(events(node, "cluster_formed")), 1)

    def test_waits_for_a_node_that_is_silent(self):
        first, second, third = nodes = self.make_nodes()
        self.start(first, second)
        for node in (first, second):
            self.expect_wait(node, "silent", third, "Start it")
        self.expect_no_member(first, second)
        third.start()
        self.expect_founded_once(nodes)

    def test_waits_for_a_node_that_stands_still(self):
        first, second, third = nodes = self.make_nodes()
        self.start(first, third)
        self.wait(lambda: [one["state"] for one in first.view().get("nodes", ())][2:]
                  == ["waits for admission"], "the first node to hear the third")
        third.process.send_signal(signal.SIGSTOP)
        second.start()
        self.expect_wait(second, "silent", third, "Start it")
        self.expect_no_member(first, second)
        third.process.send_signal(signal.SIGCONT)
        self.expect_founded_once(nodes)

    def test_does_not_happen_again_while_one_node_has_data_or_is_silent(self):
        first, second, third = self.start_nodes()
        Data(self, third)
        third.kill()
        for node in (first, second):
            lose_disk(node)
        self.start(first, second)
        self.expect_wait(first, "silent", third, "Start it")
        third.start()
        self.expect_wait(third, "empty", second, "with the volume that it had")
        self.expect_no_member(first, second)
        self.assertEqual(third.metric("godwit_cluster_node_id"), 3)


class WrongSettings(MembersTest):
    def expect_refused_until_corrected(self, nodes, settings, reason, advice):
        first, second, third = nodes
        right = third.command
        third.command = with_settings(right, settings)
        self.start(*nodes)
        self.expect_refusal(first, reason, advice)
        self.expect_no_member(*nodes)
        lose_disk(third)
        third.command = right
        third.start()
        self.wait_until_whole(*nodes)

    def test_another_cluster_id(self):
        self.expect_refused_until_corrected(self.make_nodes(), {"cluster.id": "7" * 32},
                                            "wrong_cluster", "the same cluster.id")

    def test_another_number_of_shards(self):
        self.expect_refused_until_corrected(self.make_nodes(), {"storage.shards": 8},
                                            "wrong_cluster", "storage.shards")

    def test_a_name_that_is_none(self):
        node = self.make_nodes()[0]
        node.command = with_settings(node.command, {"cluster.self": HOST})
        self.expect_no_start(node, "cluster.self", "cluster.members")

    def test_names_that_lead_to_other_nodes(self):
        """Two nodes listen at each other's address, as if their DNS records were swapped."""
        first, second, third = nodes = self.make_nodes()
        right = {node: node.command for node in (second, third)}
        for node, other in ((second, third), (third, second)):
            node.command = with_settings(node.command, {"cluster.bind": address_of(other)})
        self.start(*nodes)
        self.expect_refusal(first, "wrong_address", "DNS records")
        self.expect_wait(first, "refuses", second, "peer_unreachable")
        self.expect_no_member(*nodes)
        for node in right:
            node.kill()
            node.command = right[node]
        self.start(second, third)
        self.wait_until_whole(*nodes)

    def test_a_certificate_of_another_authority(self):
        folder = self.new_folder()
        ours, theirs = Authority(folder, "ours"), Authority(folder, "theirs")
        first, _, third = nodes = self.make_nodes()
        for node in nodes:
            node.command = with_settings(node.command, self._certified(ours, f"node-{node.number}"))
        self.start(*nodes)
        self.wait_until_whole(*nodes)
        right = third.command
        lose_disk(third)
        third.command = with_settings(right, self._certified(theirs, "stranger"))
        third.start()
        self.expect_wait(third, "silent", first, "peer_unreachable")
        self.assertIn("one authority", self.wait_for_event(third, "peer_unreachable")["detail"])
        self.expect_no_member(third)
        self.assertEqual(ids_seen_by(first), [1, 2, 3])
        third.kill()
        third.command = right
        third.start()
        self.wait_until_whole(*nodes)

    def test_a_certificate_for_another_name(self):
        authority, nodes = Authority(self.new_folder()), self.make_nodes()
        for node in nodes:
            node.command = with_settings(node.command, self._certified(authority, f"node-{node.number}"))
        self.expect_refused_until_corrected(
            nodes, self._certified(authority, "other", names="DNS:other.test"), "wrong_certificate",
            "a certificate for the name in its cluster.self")

    @staticmethod
    def _certified(authority, name, **settings):
        issued = authority.issue(name, usage=f"{SERVER},{CLIENT}", **settings)
        return {"cluster.ca_file": authority.certificate, "cluster.key_file": issued.key,
                "cluster.certificate_file": issued.certificate}


if __name__ == "__main__":
    unittest.main()
