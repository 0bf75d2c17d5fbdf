"""In a cluster, an old write of a retained topic never replaces a newer one (P-22, P-24)."""

import contextlib
import itertools
import time
import unittest

from checker.links import Links
from kit import mqtt_packets as mqtt
from kit.administration import AdminOfCluster
from kit.members import KEPT, make_room_for_relay
from kit.races import SESSIONS, TRIALS, WithScreens, batches, catch_up, finish_publishes
from kit.raw_client import Closed

BATCH = 5
GAP_SECONDS = 0.001
MARKS = 32  # So many topics reach every shard.
MOVES = min(TRIALS // 3, 1000)  # The queue of a subscriber holds all values.
VALUES_PER_MOVE = 4
# The second link is held so much later: while the lease is still fresh, and so late that its
# connection outlives the client's move.
STAGGER_SECONDS = 1.6


def between(one, other):
    return [(one.number, other.number), (other.number, one.number)]


class Races(WithScreens, AdminOfCluster):
    def write_and_remove(self, writer, remover, topics):
        for value in (b"1", b"2", b"3"):
            time.sleep(GAP_SECONDS)
            for topic in topics:
                writer.send_publish(topic, value, retain=True)
        removed = 0
        while removed < len(topics):
            packet = remover.receive()
            self.assertLess(packet.reason, 0x80)
            if packet.payload == b"3":
                remover.send_publish(packet.topic, b"", qos=1, retain=True)
            removed += packet.kind == mqtt.PUBACK

    def test_a_removed_value_stays_away(self):
        nodes = self.start_steered()
        writers = {node: self.connected(node, f"writer-{node.number}") for node in nodes}
        removers = {node: self.connected(node, f"remover-{node.number}", f"state/+/{node.number}", qos=0) for node in nodes}
        for topics, (here, there) in zip(batches("state", BATCH), itertools.cycle(itertools.permutations(nodes, 2))):
            self.write_and_remove(writers[here], removers[there], [f"{topic}/{there.number}" for topic in topics])
        # A value at QoS 0 may wait for the write before it. The second round of marks follows both.
        for writer in 2 * list(writers.values()):
            for number in range(MARKS):
                writer.send_publish(f"marks/{number}", b"mark", qos=1, retain=True)
            finish_publishes(writer, MARKS)
        admins = {f"node {node.number}": self.admin_at(node) for node in nodes}
        self.expect_no_failures(lambda: {name: len(admin.items("/retained", filter="state/#")) for name, admin in admins.items()})

    def move_and_count(self, nodes, topic, settings):
        """Returns the acknowledged values. The highest is the last that was sent."""
        counter, acknowledged = itertools.count(1), set()
        former, formerly_sent = None, {}
        for move, node in zip(reversed(range(MOVES)), itertools.cycle(nodes)):
            client = self.connected(node, topic, **settings)
            sent = {client.send_publish(topic, b"%d" % value, qos=1, retain=True): value
                    for value in itertools.islice(counter, VALUES_PER_MOVE)}
            awaited = VALUES_PER_MOVE if move == 0 else int(move % 4 == 0)
            for _ in range(awaited):
                answer = client.expect(mqtt.PUBACK)
                self.assertEqual(answer.reason, 0)
                acknowledged.add(sent[answer.packet_id])
            if former:
                with former:
                    acknowledged |= {formerly_sent[one.packet_id] for one in former.expect_closed()
                                     if one.kind == mqtt.PUBACK and one.reason == 0}
            former, formerly_sent = client, sent
            if move % 5 == 1:  # The other connections stay until they are taken over.
                client.cut()
                former = None
        return acknowledged

    def expect_no_step_back(self, screen, topic, acknowledged):
        values, newest = [int(value) for value in screen.values[topic]], 0
        for value in values:
            self.assertGreaterEqual(value, newest, f"{screen.name} got it after a later acknowledged value")
            if value in acknowledged:
                newest = value
        self.assertEqual(acknowledged - set(values), set(), f"lost for {screen.name}")

    def test_the_counter_of_a_client_that_keeps_moving_only_rises(self):
        nodes = self.start_steered()
        screens = self.screens(nodes, "counter/#", levels=[1])
        for session, settings in SESSIONS.items():
            with self.subTest(session):
                topic = f"counter/{session}"
                acknowledged = self.move_and_count(nodes, topic, settings)
                for node in nodes:
                    catch_up(screens, self.connected(node, ""))
                for screen in screens:
                    self.expect_no_step_back(screen, topic, acknowledged)
                last = {topic: b"%d" % max(acknowledged)}
                self.assertEqual([self.kept(node, topic) for node in nodes], [last] * len(nodes))


class HeldLinks(WithScreens, AdminOfCluster):
    def start_behind_links(self):
        nodes = self.make_steered()
        for node in nodes:
            make_room_for_relay(node)
        links = self.enterContext(Links(nodes, seed=1))
        self.start(*nodes)
        self.wait_until_even(*nodes)
        return nodes, links

    def names_led_by(self, node, count):
        """Returns names of one shard that `node` leads. A topic has the shard of the equal client id."""
        admin = self.admin_at(node)

        def shards_once_spread():
            leaders = {one["leader"]: one["shard"] for one in admin.items("/shards")}
            return None not in leaders and len(leaders) == 3 and leaders

        shard = self.wait(shards_once_spread, "each node to lead a shard")[node.address]
        prefix, numbers, names = f"led-by-{node.number}-", itertools.count(), []
        while len(names) < count:
            for number in itertools.islice(numbers, 16):
                self.absent(node, f"{prefix}{number}")
            names = [one["client_id"] for one in admin.items("/sessions", search=prefix) if one["shard"] == shard]
        return names[:count]

    def write_until_acknowledged(self, node, client_id, topic, values, **settings):
        """Returns the client. A node may refuse or close it while links fail or heal."""
        def attempt():
            with contextlib.suppress(Closed, ConnectionError):
                client, answer = self.attempt(node, client_id, **settings)
                if answer.reason != 0:
                    return None
                for value, dup in values:
                    client.send_publish(topic, value, qos=1, retain=True, dup=dup)
                answers = [client.receive() for _ in values]
                return all(one.kind == mqtt.PUBACK and one.reason < 0x80 for one in answers) and client

        return self.wait(attempt, f"node {node.number} to acknowledge {values}")

    def test_a_held_publish_does_not_replace_what_its_client_wrote_after_a_move(self):
        nodes, links = self.start_behind_links()
        old, keeper, new = nodes
        topic, neighbour, clean = self.names_led_by(keeper, 3)
        valve, persistent = self.names_led_by(new, 2)
        screens = [self.screen(keeper, clean, topic), self.screen(new, persistent, topic, **KEPT)]
        client = self.connected(old, valve, **KEPT)

        links.cut(between(old, new))
        time.sleep(STAGGER_SECONDS)
        links.cut(between(old, keeper))
        client.send_publish(topic, b"v1", qos=1, retain=True)
        self.write_until_acknowledged(new, valve, topic, [(b"v1", True), (b"v2", False)], **KEPT)
        links.heal()

        # This write follows the held one in the lane from the old node to the topic's shard.
        self.write_until_acknowledged(old, "follower", neighbour, [(b"mark", False)])
        self.wait_until_ready(*nodes)
        kept = [self.kept(node, topic)[topic] for node in nodes]
        catch_up(screens, self.connected(keeper, "marker"))
        self.assertEqual({"kept": kept, "seen": [screen.values[topic][-1] for screen in screens]},
                         {"kept": [b"v2"] * len(nodes), "seen": [b"v2"] * len(screens)})


if __name__ == "__main__":
    unittest.main()
