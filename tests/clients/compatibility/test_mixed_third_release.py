"""Nodes of the third release run beside nodes of this version, with an edge node and a connector."""

import unittest

from connectors.harness import connector
from connectors.targets.webhook import Webhook
from connectors.traffic import Publisher
from kit.broker import run
from kit.members import Data, address_of, steer, with_settings
from kit.released import THIRD_RELEASE
from levels import NEWEST, LevelTest, formats_of

NOT_AUTHORIZED = 0x87


class Rolling(LevelTest):
    RELEASE = THIRD_RELEASE

    def setUp(self):
        super().setUp()
        self.hook, self.sent = self.enterContext(Webhook()), []
        self.hook.answer = 503
        self.edge = self.make_edge(self.nodes[0])  # It has no file, and so no definition.
        file = self.new_folder() / "godwit.toml"
        file.write_text(connector("hook", "webhook", url=self.hook.url, out=["t"], in_flight_max=1), encoding="utf-8")
        for node in self.nodes:
            node.command += ["--config", str(file)]
        self.run_with(self.old, *self.nodes, self.edge)
        self.expect_level(3)
        self.wait(lambda: self.admin_at(self.nodes[0]).items("/subscribers", topic="t"), "the connector")
        self.wait_until_ready(self.edge)

    def roll(self, its, *nodes):
        """After each restart, the backlog grows, and nobody can write a dead letter."""
        for node in nodes:
            self.run_with(its, node)
            self.wait_until_ready(*self.nodes, self.edge)
            self.sent.append(b"%d" % len(self.sent))
            Publisher([self.edge.ports.mqtt]).send([("t", self.sent[-1])])
            self.assertEqual(self.connected(node, "").publish("$dead/rejected/t", qos=1), NOT_AUTHORIZED)

    def deliver(self):
        self.hook.answer = 200
        self.wait(lambda: list(dict.fromkeys(self.hook.payloads())) == self.sent, "the backlog")
        self.hook.answer = 503

    def test_no_client_gets_the_backlog_from_a_leader_of_the_release(self):
        file = self.new_folder() / "passwords"
        self.assertEqual(run("passwd", str(file), "$connector", "--stdin", input_text="a long secret\n").returncode, 0)
        self.edge.command = with_settings(self.edge.command, {"access.password_file": file})
        self.roll(self.new, self.edge)
        _, answer = self.attempt(self.edge, "$connector/hook", user_name="$connector", password=b"a long secret")
        self.assertEqual(answer.reason, NOT_AUTHORIZED)
        self.deliver()

    def test_forth_back_and_to_the_newest_level(self):
        first, second, _ = self.nodes
        self.roll(self.new, self.edge, *self.nodes)
        data = Data(self, self.edge)
        self.assertEqual(steer(first, "copies", "3").returncode, 0)
        self.roll(self.old, first)
        self.deliver()
        self.roll(self.old, *self.nodes[1:], self.edge)
        self.roll(self.new, *self.nodes)
        self.wait_until_even(*self.nodes)
        self.expect_edges(self.nodes, [self.edge])
        self.expect_failure(first, f"{address_of(self.edge)} runs an earlier version")
        self.assertEqual(formats_of(*self.nodes), [3] * 3)

        self.roll(self.new, self.edge)
        self.expect_hint(first)
        self.assertTrue(self.raise_at(first))
        self.assertEqual((formats_of(*self.nodes), self.edge.metric("godwit_cluster_level")), ([NEWEST] * 3, NEWEST))
        data.check_all(self.edge)
        self.deliver()

        self.run_with(self.old, self.edge)
        self.expect_refusal(first, "wrong_version", "")
        self.expect_edges(self.nodes, [])
        self.assertFalse(self.edge.is_ready())
        self.expect_shut_out(second)

    def test_after_a_cold_upgrade_no_node_serves_before_it_guards_the_letters(self):
        self.spread(*self.nodes)
        self.wait(lambda: self.admin_at(self.nodes[0]).items("/subscribers", topic="$dead/a/b"), "the queue of letters")
        self.stop(self.edge)
        self.run_with(self.new, *self.nodes, self.edge)
        self.wait_until_ready(self.edge)
        self.assertEqual(self.connected(self.edge, "").publish("$dead/rejected/t", qos=1), NOT_AUTHORIZED)


class WithoutConnectors(LevelTest):
    RELEASE = THIRD_RELEASE

    def setUp(self):
        super().setUp()
        *self.nodes, self.fourth = self.make_steered(4, **{"connectors.hosts": "127.0.0.1"})
        self.edge = self.make_edge(self.nodes[0])
        self.run_with(self.old, *self.nodes)
        self.expect_level(3)

    def test_the_first_connector_can_be_set_beside_the_release(self):
        self.spread(*self.nodes)
        self.run_with(self.new, self.fourth)
        self.wait_until_settled(*self.nodes, self.fourth)
        options = {"kind": "webhook", "url": self.enterContext(Webhook()).url, "out": ["t"]}
        self.admin_at(self.fourth).call("PUT", "/connectors/{name}", name="hook", options=options)

    def test_its_letters_in_the_queue_of_a_client_do_not_hinder_the_reservation(self):
        file = self.new_folder() / "godwit.toml"
        file.write_text('[[queue]]\nclient_id = "tiny"\nmessages_max = 1\ndead_letters = true\n', encoding="utf-8")
        self.edge.command += ["--config", str(file)]
        self.run_with(self.old, self.edge)
        self.wait_until_ready(self.edge)
        self.absent(self.edge, "reader", "$dead/+/t")
        self.absent(self.edge, "tiny", "t")
        admin = self.admin_at(self.nodes[0])
        self.wait(lambda: not any(admin.client(one)["session"]["connected"] for one in ("reader", "tiny")), "the absence")
        Publisher([self.edge.ports.mqtt]).send([("t", b"1"), ("t", b"2")])
        self.wait(lambda: admin.client("reader")["session"]["queue"]["messages"] == 1, "the letter")
        self.stop(self.edge)
        self.run_with(self.new, *self.nodes, self.edge)
        self.wait_until_ready(self.edge)
        client = self.connected(self.edge, "")
        self.wait(lambda: client.publish("$dead/a", qos=1) == NOT_AUTHORIZED, "the reservation")


if __name__ == "__main__":
    unittest.main()
