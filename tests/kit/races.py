"""Supports tests that try a race many times. GODWIT_TEST_TRIALS says how often."""

import os
import time

from kit import mqtt_packets as mqtt
from kit.administration import WithClients
from kit.broker import DEADLINE_SECONDS, wait_until
from kit.members import KEPT

TRIALS = int(os.environ.get("GODWIT_TEST_TRIALS", "300"))
SESSIONS = {"clean": {}, "persistent": KEPT}


def batches(root, size):
    """Returns a topic for each trial, in lists of at most `size`."""
    topics = [f"{root}/{number}" for number in range(TRIALS)]
    return [topics[at:at + size] for at in range(0, TRIALS, size)]


def finish_publishes(client, count):
    """Completes so many publishes at QoS 1 or 2, and returns the messages that came meanwhile."""
    messages = []
    while count:
        packet = client.receive()
        if packet.reason >= 0x80:
            raise AssertionError(f"the publisher got {packet}")
        if packet.kind == mqtt.PUBLISH:
            messages.append(packet)
        elif packet.kind == mqtt.PUBREC:
            client.acknowledge(mqtt.PUBREL, packet.packet_id)
        else:
            count -= 1
    return messages


class Screen:
    """A subscriber that remembers the values of each topic. Its name is also the topic of its marks."""

    def __init__(self, client, name, qos):
        self.client, self.name, self.qos = client, name, qos
        self.values = {}

    def take(self, count=1):
        for _ in range(count):
            message = self.client.receive_message()
            self.values.setdefault(message.topic, []).append(message.payload)

    def differing(self, kept):
        """Returns the number of topics whose last value is not the one in `kept`."""
        return sum(self.values.get(topic, [None])[-1] != value for topic, value in kept.items())


def catch_up(screens, writer):
    """Lets each screen read up to a mark that `writer` sends now."""
    for screen in screens:
        writer.send_publish(screen.name, b"mark", qos=1)
    finish_publishes(writer, len(screens))
    for screen in screens:
        while not screen.values.pop(screen.name, None):
            screen.take()


class WithScreens(WithClients):
    def screen(self, where, name, *filters, qos=1, **settings):
        return Screen(self.connected(where, name, name, *filters, qos=qos, keep_alive=0, **settings), name, qos)

    def screens(self, places, *filters, sessions=SESSIONS, levels=(0, 1)):
        """Returns a screen for each kind of session, QoS and place."""
        return [self.screen(where, f"{session}-qos{qos}-{number}", *filters, qos=qos, **SESSIONS[session])
                for session in sessions for qos in levels for number, where in enumerate(places)]

    def kept(self, where, topic_filter, count=1):
        """Returns the `count` retained values that a new subscriber gets, by topic."""
        with self.connected(where, "", topic_filter) as reader:
            return {one.topic: one.payload for one in (reader.receive_message() for _ in range(count))}

    def expect_no_failures(self, count_failures):
        """Waits until all counts in the dictionary from `count_failures()` are 0.

        No packet says that a retained read, or a write at QoS 0, is over. So only what lasts is a failure.
        """
        deadline = time.monotonic() + DEADLINE_SECONDS

        def is_clear():
            failures = {name: count for name, count in count_failures().items() if count}
            if failures and time.monotonic() > deadline:
                self.fail(f"failures in {TRIALS} trials: {failures}")
            return not failures

        wait_until(is_clear, "a verdict", 2 * DEADLINE_SECONDS)
