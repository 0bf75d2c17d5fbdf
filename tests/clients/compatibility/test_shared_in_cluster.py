"""Shared groups over three nodes whose options or versions differ."""

import pathlib
import struct
import tempfile
import unittest

from golden_nodes import GoldenNodes
from kit import mqtt_packets as mqtt
from kit.administration import WithClients
from kit.broker import wait_until
from kit.members import KEPT, events, with_settings
from kit.raw_client import RawClient
from kit.released import SECOND_RELEASE, release_in

NO_LOCAL = 4
RULES = "deny everyone subscribe secret\nallow everyone any #\nallow everyone any $queue/#\n"


def arrived(client):
    """Returns the numbers of the messages that the client's node has for it now."""
    client.send(mqtt.packet(mqtt.PINGREQ, 0, b""))
    numbers = []
    while (packet := client.receive()).kind == mqtt.PUBLISH:
        numbers.append(int(packet.payload[:8]))
        if packet.qos:
            client.acknowledge(mqtt.PUBACK, packet.packet_id)
    return numbers


def unsubscribe(client, topic_filter):
    client.send(mqtt.packet(mqtt.UNSUBSCRIBE, 2, struct.pack(">HB", client.packet_id(), 0) + mqtt.text(topic_filter)))
    return client.expect(mqtt.UNSUBACK).reasons


class ThreeNodes(WithClients, unittest.TestCase):
    """The tests of a class use one cluster."""

    @classmethod
    def setUpClass(cls):
        folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="godwit-groups-")))
        cls.cluster = GoldenNodes(folder, 3)
        cls.addClassCleanup(cls.cluster.kill)
        cls.nodes = cls.cluster.nodes
        cls.prepare(folder)
        cls.cluster.start()
        cls.addClassCleanup(cls.cluster.stop)

    @classmethod
    def prepare(cls, folder):
        """May change the commands of the nodes."""

    def members(self, topic, *places):
        return [self.connected(self.nodes[place], "", f"$share/g/{topic}", qos=0) for place in places]

    def shares(self, members, topic, count, place=0, qos=0):
        """Publishes, expects each message once, and returns how many each member has got."""
        publisher = self.connected(self.nodes[place], "")
        for number in range(count):
            publisher.publish(topic, b"%8d" % number, qos)
        return self.gather(members, count, [[] for _ in members])

    def gather(self, members, count, got):
        def has_all():
            for its, member in zip(got, members):
                its += arrived(member)
            return sum(map(len, got)) >= count

        wait_until(has_all, f"{count} messages")
        self.assertEqual(sorted(sum(got, [])), list(range(count)))
        return [len(its) for its in got]

    def expect_overflow(self, topic, slow_place, other_place):
        """One member stops reading. All that it cannot hold must reach the other."""
        slow = self.enterContext(RawClient(self.cluster.ports[slow_place], receive_buffer=65536))
        slow.connect()
        slow.subscribe(f"$share/g/{topic}")
        [other] = self.members(topic, other_place)
        # A mark follows each message to both nodes, so that neither a link nor the reader overflows.
        watchers = [self.connected(self.nodes[place], "", f"{topic}/mark", qos=0)
                    for place in (slow_place, other_place)]
        publisher, got = self.connected(self.nodes[0], ""), []
        for number in range(300):
            publisher.publish(topic, b"%8d" % number + bytes(65536))
            publisher.publish(f"{topic}/mark")
            for watcher in watchers:
                watcher.receive_message()
            got += arrived(other)
        self.assertGreater(len(got), 160)
        self.gather([slow, other], 300, [[], got])


class Defaults(ThreeNodes):
    def test_members_have_equal_shares_however_many_a_node_has(self):
        members = self.members("equal", 0, 1, 1, 2, 2, 2)
        for place in range(3):
            self.assertEqual(self.shares(members, "equal", 60, place), [10] * 6)

    def test_a_member_that_stops_reading_costs_no_message(self):
        for slow, other in ((0, 1), (1, 2)):
            with self.subTest(slow=slow):
                self.expect_overflow(f"slow{slow}", slow, other)

    def test_queue_is_an_ordinary_filter_with_hints(self):
        client = self.connected(self.nodes[0], "hinted", "$queue/jobs/+")
        said = self.cluster.ctl("explain", "hinted", "jobs/1")
        self.assertEqual(said["reason"], "no_subscription")
        self.assertIn("mqtt.queue_prefix", said["detail"])
        self.assertNotIn("queue", self.cluster.ctl("explain", "hinted", "other")["detail"])
        [logged] = wait_until(lambda: events(self.nodes[0], "queue_prefix_off"), "the hint")
        self.assertEqual((logged["client"], logged["filter"]), ("hinted", "$queue/jobs/+"))
        self.assertEqual(self.shares([client], "$queue/jobs/1", 1), [1])


class Mixed(ThreeNodes):
    """The first node has both options, the second has none, and the third is a released one."""

    @classmethod
    def prepare(cls, folder):
        (folder / "rules").write_text(RULES)
        cls.nodes[0].command = with_settings(cls.nodes[0].command, {
            "mqtt.shared_subscriptions": "local_first", "mqtt.queue_prefix": "true",
            "access.rules_file": folder / "rules"})
        cls.nodes[2].command[0] = str(release_in(SECOND_RELEASE, folder))

    def expect_filters(self, client_id, filters):
        def stored():
            return [one["filter"] for one in self.cluster.ctl("subscriptions", "show", client_id)["items"]]

        wait_until(lambda: stored() == filters, f"the filters {filters} at the released node")

    def test_each_node_follows_its_own_strategy(self):
        members = self.members("own", 0, 0, 1, 2, 2)
        self.assertEqual(self.shares(members, "own", 40, 0), [20, 20, 0, 0, 0])
        self.assertEqual(self.shares(members, "own", 40, 1), [10, 10, 10, 5, 5])
        self.assertEqual(self.shares(members, "own", 40, 2), [0, 0, 0, 20, 20])

    def test_a_released_node_reaches_members_elsewhere(self):
        self.assertEqual(self.shares(self.members("afar", 0, 0, 1), "afar", 40, 2), [10, 10, 20])

    def test_local_first_overflows(self):
        self.expect_overflow("over", 0, 2)

    def test_queue_is_a_group(self):
        members = [self.connected(self.nodes[0], "", "$queue/work/#", qos=1 | NO_LOCAL),
                   self.connected(self.nodes[2], "", "$share/$queue/work/#")]
        for qos in (0, 1):
            self.assertEqual(self.shares(members, "work/1", 10, 1, qos), [5, 5])
        self.assertEqual(unsubscribe(members[0], "$queue/work/#"), [0])
        self.assertEqual(unsubscribe(members[0], "$queue/work/#"), [0x11])
        self.assertEqual(self.shares(members, "work/1", 4, 0), [0, 4])

    def test_queue_is_checked_as_a_group(self):
        client = self.connected(self.nodes[0], "")
        self.assertEqual(client.subscribe("$queue/secret", "$queue/", "$queue/".ljust(65535, "x"), "$queue/open"),
                         [0x87, 0x8F, 0x8F, 0])

    def test_a_session_stays_in_its_queue_at_every_node(self):
        self.absent(self.nodes[2], "moves", "$queue/kept")
        self.expect_filters("moves", ["$queue/kept"])
        for node in self.nodes[:2]:
            self.absent(node, "moves", "$queue/kept")
            self.expect_filters("moves", ["$share/$queue/kept"])
        client = self.connected(self.nodes[2], "moves", **KEPT)
        self.assertEqual(self.shares([client], "kept", 3, qos=1), [3])
        client.disconnect()
        self.assertEqual(unsubscribe(self.connected(self.nodes[1], "moves", **KEPT), "$queue/kept"), [0])
        self.expect_filters("moves", [])


if __name__ == "__main__":
    unittest.main()
