"""Edge nodes that stop, die or freeze, that lose leaders, or that meet a cluster which is not for them."""

import signal
import time
import unittest

from kit import mqtt_packets as mqtt
from kit.administration import AdminOfCluster
from kit.broker import program, readable
from kit.members import KEPT, SHARDS, Data, steer
from kit.outage import Outage
from kit.released import SECOND_RELEASE, release_in

SHORT_LEASE = {"cluster.lease_milliseconds": 3000}
# A SUBACK that waits for the end of the default lease takes five seconds.
SUBACK_SECONDS_MAX = 3
# From this age on, a node relies on the routes of a shard that loses its majority.
RUN_IN_SECONDS = 4
QUOTA_EXCEEDED, SHUTTING_DOWN = 0x97, 0x8B


class Ends(AdminOfCluster):
    def test_a_change_of_leader_resends_no_outline_and_a_stop_holds_up_no_suback(self):
        nodes = self.start_nodes()
        [edge] = self.start_edges(nodes[0], 1)
        before, loaded = Data(self, edge, "before"), edge.metric("godwit_outlines_loaded_total")
        self.assertGreaterEqual(loaded, SHARDS)
        staying, _, leader = sorted(nodes, key=lambda node: node.metric("godwit_shards_led"))
        self.stop(leader)
        leader.start()
        self.wait_until_whole(*nodes)
        Data(self, staying, "after").check_all(edge)
        self.assertEqual(edge.metric("godwit_outlines_loaded_total"), loaded)

        subscriber = self.connected(staying, "subscriber")
        with self.connected(edge, "moved", "topic", **KEPT) as moved:
            edge.stop()
            self.assertEqual(moved.expect(mqtt.DISCONNECT).reason, SHUTTING_DOWN)
        self.expect_end(edge)
        began = time.monotonic()
        self.assertEqual(subscriber.subscribe("new/#", qos=1), [1])
        self.assertTrue(self.attempt(staying, "moved", **KEPT)[1].session_present)
        self.assertLess(time.monotonic() - began, SUBACK_SECONDS_MAX)
        self.expect_edges(nodes, [])
        before.check(staying)

    def test_a_killed_and_a_frozen_one_lose_their_clients_and_no_message(self):
        storage, *_ = self.start_nodes()
        killed, frozen = edges = self.start_edges(storage, 2, SHORT_LEASE)
        data, former_id = Data(self, killed), killed.metric("godwit_cluster_node_id")
        heir = self.connected(storage, "heir", "will")
        self.connected(killed, "mortal", will=mqtt.Will("will", b"gone", 1))
        stale = self.connected(frozen, "sleeper", "news", **KEPT)
        killed.kill()
        frozen.process.send_signal(signal.SIGSTOP)
        killed.start()

        self.assertEqual(heir.receive_message().payload, b"gone")
        sleeper = self.connected(storage, "sleeper", "unheard", **KEPT)
        self.assertEqual(heir.publish("news", b"for the new connection", 1), 0)
        sleeper.receive_message()
        frozen.process.send_signal(signal.SIGCONT)
        self.assertNotIn(mqtt.PUBLISH, [one.kind for one in stale.expect_closed()])

        self.wait_until_ready(*edges)
        self.assertGreater(killed.metric("godwit_cluster_node_id"), former_id)
        self.expect_edges([storage], edges)
        for edge in edges:
            self.assertEqual(self.connected(edge, "").publish("unheard", b"x", 1), 0)
            self.assertEqual(sleeper.receive_message().topic, "unheard")
        data.check_all(killed)


class Refusals(AdminOfCluster):
    def test_one_of_another_cluster_stays_out(self):
        nodes = self.start_nodes()
        edge = self.make_edge(nodes[0], {"cluster.id": "5a" * 16})
        edge.start()
        self.expect_refusal(nodes[0], "wrong_cluster", "cluster.id")
        self.expect_no_member(edge)
        self.expect_edges(nodes, [])
        self.stop(edge)

    def test_one_waits_for_the_upgrade_and_for_the_level(self):
        old, nodes = str(release_in(SECOND_RELEASE, self.new_folder())), self.make_nodes()
        edge = self.make_edge(nodes[0])
        for node in nodes:
            node.command[0] = old
        self.start(edge, *nodes)
        self.wait_until_whole(*nodes)
        self.wait_for_event(edge, "cluster_waits", reason="outdated")
        self.expect_no_member(edge)
        data = Data(self, nodes[0])
        self.assertEqual(len(nodes[0].view()["nodes"]), 3)

        self.stop(*nodes)
        for node in nodes:
            node.command[0] = program()
            node.start()
        self.wait_until_whole(*nodes)
        self.assertIn("raise-level", self.wait_for_event(edge, "cluster_waits", reason="low_level")["detail"])
        self.expect_no_member(edge)
        self.wait(lambda: steer(nodes[0], "raise-level").returncode == 0, "the level to rise")
        self.wait_until_ready(edge)
        data.check_all(edge)


def shards_not_led_by(nodes):
    return nodes[0].metric("godwit_shards") - sum(node.metric("godwit_shards_led") for node in nodes)


class TwoOfFive(AdminOfCluster):
    def test_only_what_needs_a_lost_shard_stops(self):
        nodes = self.make_steered(5)
        self.start(*nodes)
        self.wait_until_even(*nodes)
        [edge] = self.start_edges(nodes[0], 1)
        ready_at = time.monotonic()
        outage = Outage(nodes, clients=4)
        (lost, stranded, *_), (spared, hasty, *others) = outage.lost, outage.spared
        publishers = [self.connected(node, name) for node, name in zip((edge, outage.survivors[0]), others)]
        homeless, early = self.connected(edge, stranded), self.connected(edge, hasty)
        self.wait(lambda: time.monotonic() > ready_at + RUN_IN_SECONDS, "the edge node to come of age")
        outage.begin()
        early.send_publish(lost, b"x", 1)  # No node knows yet that the shard is lost.

        self.expect_answers(publishers, spared)
        homeless.expect_closed()
        for node in (edge, outage.survivors[0]):  # Each lease of each node ends at a time of its own.
            self.wait(lambda: node.metric("godwit_shards_down") == shards_not_led_by(outage.survivors),
                      "the leases of all lost shards to end")
        self.expect_answers(publishers, spared)
        self.assertEqual([node.is_ready() for node in (*outage.survivors, edge)], [True] * 4)
        self.assertEqual([publisher.publish(lost, b"x", 1) for publisher in publishers], [QUOTA_EXCEEDED] * 2)
        self.expect_answers(publishers, spared)
        reader = self.connected(edge, spared, **KEPT)
        self.assertEqual([reader.receive_message().topic for _ in range(12)], [spared] * 12)
        if readable([early.socket], 0):
            self.assertGreaterEqual(early.receive().reason, 0x80)

        self.start(*outage.victims)
        self.wait(lambda: publishers[0].publish(lost, b"x", 1) == 0, "the lost shard to take publishes")
        self.assertEqual(self.connected(edge, lost, **KEPT).receive_message().topic, lost)

    def expect_answers(self, publishers, topic):
        for publisher in publishers:
            self.assertLess(publisher.publish("nobody/listens", b"x", 1), 0x80)
            self.assertEqual([publisher.publish(topic, b"x", qos) for qos in (1, 2)], [0, 0])


if __name__ == "__main__":
    unittest.main()
