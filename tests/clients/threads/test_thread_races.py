"""Clients on several I/O threads of a node see what they would see on one."""

import collections
import contextlib
import itertools
import struct
import unittest

from kit import mqtt_packets as mqtt
from kit.broker import BrokerTest, spread_over
from kit.races import SESSIONS, TRIALS, WithScreens, batches, catch_up, finish_publishes

THREADS = 3
BATCH = 10
WRITERS = 8  # They take turns in pairs, on the same thread and on different ones.
WILLS_PER_STOP = 50


def send_unsubscribe(client, topic_filter):
    head = struct.pack(">H", client.packet_id()) + mqtt.properties({})
    client.send(mqtt.packet(mqtt.UNSUBSCRIBE, 2, head + mqtt.text(topic_filter)))


class WithStore(WithScreens, BrokerTest):
    flags = ()

    def setUp(self):
        self.broker = self.start_open_broker(flags=[*spread_over(THREADS), *self.flags])
        self.places = [self.broker] * 3

    def pairs_of_writers(self):
        sessions = itertools.cycle(SESSIONS.values())
        writers = [self.connected(self.broker, f"writer-{number}", **next(sessions)) for number in range(WRITERS)]
        return itertools.cycle(itertools.combinations(writers, 2))

    def expect_kept_values(self, screens):
        marker = self.connected(self.broker, "marker")

        def count_failures():
            kept = self.kept(self.broker, "state/#", TRIALS)
            catch_up(screens, marker)
            return {screen.name: screen.differing(kept) for screen in screens}

        self.expect_no_failures(count_failures)

    def check_two_writers(self, screens, levels):
        pairs_of_levels = itertools.cycle(itertools.product(levels, repeat=2))
        for topics, writers, its_levels in zip(batches("state", BATCH), self.pairs_of_writers(), pairs_of_levels):
            for topic in topics:
                for writer, qos, value in zip(writers, its_levels, (b"open", b"shut")):
                    writer.send_publish(topic, value, qos, retain=True)
            for writer, qos in zip(writers, its_levels):
                finish_publishes(writer, len(topics) if qos else 0)
            for screen in screens:
                screen.take(2 * len(topics))
        self.expect_kept_values(screens)

    def test_subscribers_end_on_the_kept_value_of_two_writers(self):
        self.check_two_writers(self.screens(self.places, "state/#"), levels=[1])

    def test_subscribers_end_on_the_kept_value_of_writers_at_qos_1_and_2(self):
        self.check_two_writers(self.screens(self.places, "state/#"), levels=[1, 2])

    def test_subscribers_end_on_the_kept_value_of_writers_at_any_qos(self):
        # QoS 0 overtakes the queue of a persistent session at QoS 1, also on one thread.
        screens = self.screens(self.places, "state/#", levels=[0])
        screens += self.screens(self.places, "state/#", sessions=["clean"], levels=[1])
        self.check_two_writers(screens, levels=[0, 1, 2])

    def test_a_subscribe_that_races_with_writers_ends_on_the_kept_value(self):
        screens = self.screens(self.places)
        for topics, writers in zip(batches("state", BATCH), self.pairs_of_writers()):
            for number, topic in enumerate(topics):
                turn = screens[number:] + screens[:number]
                for screen in turn[:4]:
                    screen.client.send_subscribe(topic, qos=screen.qos)
                for writer, value in zip(writers, (b"open", b"shut")):
                    writer.send_publish(topic, value, qos=1, retain=True)
                for screen in turn[4:]:
                    screen.client.send_subscribe(topic, qos=screen.qos)
            for screen, _ in itertools.product(screens, topics):
                self.assertEqual(screen.client.expect_past_messages(mqtt.SUBACK).reasons, [screen.qos])
            for writer in writers:
                finish_publishes(writer, len(topics))
            catch_up(screens, writers[0])
        self.expect_kept_values(screens)

    def check_leaving_members(self, session):
        members = self.screens(2 * self.places, sessions=[session], levels=[1])
        owed = {member: {} for member in members}
        marker = self.connected(self.broker, "marker")
        for topics in batches("jobs", len(members)):
            trials = list(zip(members, topics))
            for member, topic in trials:
                member.client.send_subscribe(f"$share/group/{topic}", qos=1)
            for member, _ in trials:
                self.assertEqual(member.client.expect_past_messages(mqtt.SUBACK).reasons, [1])
            for member, topic in trials:
                self.assertEqual(member.client.publish(topic, b"job", qos=1), 0)
                send_unsubscribe(member.client, f"$share/group/{topic}")
                owed[member][topic] = b"job"
            for member, _ in trials:
                self.assertEqual(member.client.expect_past_messages(mqtt.UNSUBACK).reasons, [0])
            catch_up(members, marker)

        def count_failures():
            catch_up(members, marker)
            return {member.name: member.differing(owed[member]) for member in members}

        self.expect_no_failures(count_failures)

    def test_the_only_member_of_a_group_gets_its_message_although_it_unsubscribes(self):
        self.check_leaving_members("clean")

    def test_a_persistent_member_gets_its_message_although_it_unsubscribes(self):
        self.check_leaving_members("persistent")

    def test_clients_that_close_right_after_a_retained_value_lose_nothing(self):
        screens = self.screens(self.places, "state")
        for names in batches("sensor", BATCH):
            values = [name.encode() for name in names]
            sensors = [self.connected(self.broker, name) for name in names]
            for sensor, value, is_polite in zip(sensors, values, itertools.cycle((False, True))):
                with sensor:
                    sensor.send_publish("state", value, retain=True)
                    if is_polite:
                        sensor.send(mqtt.packet(mqtt.DISCONNECT, 0, b""))
            for screen in screens:
                with contextlib.suppress(TimeoutError):
                    screen.take(len(values))
                self.assertCountEqual(screen.values.pop("state", []), values, screen.name)
        self.expect_no_failures(lambda: {"an old value is kept": self.kept(self.broker, "state")["state"] not in values})


class WithoutStore(WithStore):
    flags = ("--set", "storage.enabled=false")

    def stop_with_wills(self, topics):
        """Returns the number of wills that each subscriber has missed."""
        screens = self.screens(self.places, "wills/#")
        kinds = itertools.cycle(itertools.product((0, 1, 2), (False, True)))
        devices = [self.connected(self.broker, topic, will=mqtt.Will(topic, b"gone", qos, retain))
                   for topic, (qos, retain) in zip(topics, kinds)]
        self.broker.signal()
        missed = {screen.name: len(set(topics) - {one.topic for one in screen.client.expect_closed()})
                  for screen in screens}
        for client in (*devices, *(screen.client for screen in screens)):
            client.socket.close()
        self.assertEqual((self.broker.join(), self.broker.faults()), (0, []))
        return missed

    def test_a_stop_delivers_all_wills_to_all_subscribers(self):
        missed = collections.Counter()
        for topics in batches("wills", WILLS_PER_STOP):
            missed += self.stop_with_wills(topics)
            self.broker.restart()
        self.assertFalse(missed, f"missed of {TRIALS} wills")


if __name__ == "__main__":
    unittest.main()
