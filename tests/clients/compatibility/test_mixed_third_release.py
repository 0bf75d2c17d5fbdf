"""Nodes of the third release run beside nodes of this version, with an edge node and a connector."""

import unittest

from connectors.harness import connector
from connectors.targets.webhook import Webhook
from connectors.traffic import Publisher
from kit.members import Data, address_of, steer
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

    def test_forth_back_and_to_the_newest_level(self):
        first, second, _ = self.nodes
        self.roll(self.new, self.edge, *self.nodes)
        data = Data(self, self.edge)
        self.assertEqual(steer(first, "copies", "3").returncode, 0)
        self.roll(self.old, *self.nodes, self.edge)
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
        self.hook.answer = 200
        self.wait(lambda: list(dict.fromkeys(self.hook.payloads())) == self.sent, "the backlog")

        self.run_with(self.old, self.edge)
        self.expect_refusal(first, "wrong_version", "")
        self.expect_edges(self.nodes, [])
        self.assertFalse(self.edge.is_ready())
        self.expect_shut_out(second)


if __name__ == "__main__":
    unittest.main()
