"""The test that every kind passes: nothing is missing after the deaths of two owners and the target."""

import concurrent.futures
import os
import sys
import time
import tomllib
import typing

from connectors.traffic import Publisher, number_of, numbered
from kit.broker import DEADLINE_SECONDS

MESSAGES = int(os.environ.get("GODWIT_CONNECTOR_MESSAGES", "100000"))
FLOW_SECONDS_MAX = DEADLINE_SECONDS * 2 + MESSAGES / 500


class Target(typing.Protocol):
    def start(self):
        """Starts the server again with the same port and data, and returns when it serves."""

    def kill(self):
        """Ends the server with SIGKILL."""

    def arrived(self):
        """For `out`, returns (id, payload) of all that has come, with repeats. The id may be None."""

    def send(self, messages):
        """For `in`, returns when each (topic, payload) would outlive `kill`."""


class Kills:
    """A test class inherits from KillsOut or KillsIn, and from ConnectorTest."""

    def _start(self, config):
        self._name = tomllib.loads(config)["connector"][0]["name"]
        self._godwit = self.start_godwit(config, nodes=3)
        self._godwit.wait_until_up(self._name)
        self._background = self.enterContext(concurrent.futures.ThreadPoolExecutor(1))
        return [numbered(range(MESSAGES * part // 3, MESSAGES * (part + 1) // 3)) for part in range(3)]

    def _send_until_under_way(self, send, messages, passed):
        """Returns once the list `passed` has grown by a quarter of the messages. The sending goes on."""
        enough = len(passed) + len(messages) // 4
        sending = self._background.submit(send, messages)
        self._godwit.wait(lambda: len(passed) > enough or (sending.done() and sending.result()),
                          "messages to flow", FLOW_SECONDS_MAX)
        return sending

    def _kill_owner(self, send, messages, passed):
        """The owner is the leader of its session's shard, so a second call kills the next leader."""
        self._godwit.wait_until_up(self._name)
        sending = self._send_until_under_way(send, messages, passed)
        self._godwit.kill(self._godwit.wait_until_up(self._name))  # A node that has returned takes shards back.
        killed_at = time.monotonic()
        self._godwit.wait_until_up(self._name)
        print(f"{self.id()}: a new owner works after {time.monotonic() - killed_at:.1f} s", file=sys.stderr)
        sending.result()
        self._godwit.start()

    def _expect_all(self, payloads):
        """Waits for as long as fewer and fewer are missing."""
        missing = set(range(MESSAGES))
        while missing:
            missing -= self._godwit.wait(lambda: missing.intersection(map(number_of, payloads())),
                                         f"{len(missing)} messages, from {min(missing)}", DEADLINE_SECONDS * 2)
        found = payloads()
        self.assertEqual(set(map(number_of, found)), set(range(MESSAGES)))
        print(f"{self.id()}: {MESSAGES} messages, {len(found) - MESSAGES} repeats", file=sys.stderr)


class KillsOut(Kills):
    """`prepare_out()` returns a running Target, and a configuration that sends it telemetry/+/+."""

    exactly_once = False

    def test_nothing_is_lost_on_the_way_out(self):
        target, config = self.prepare_out()
        *for_owners, for_target = self._start(config)
        publisher = Publisher(self._godwit.ports)
        for messages in for_owners:
            self._kill_owner(publisher.send, messages, publisher.acknowledged)
        self._godwit.wait_until_up(self._name)
        late = len(for_target) * 3 // 4
        sending = self._send_until_under_way(publisher.send, for_target[:late], publisher.acknowledged)
        target.kill()
        sending.result()
        publisher.send(for_target[late:])
        target.start()

        self._expect_all(lambda: [payload for _, payload in target.arrived()])
        self._godwit.wait_for_figure(self._name, "waiting_messages", 0)
        self.assertEqual(self._godwit.figure(self._name, "missing_messages"), 0)
        arrived, by_id = target.arrived(), {}
        for its_id, payload in arrived:
            if its_id is not None:
                self.assertEqual(by_id.setdefault(its_id, payload), payload, f"two messages have the id {its_id}")
        if self.exactly_once:
            self.assertEqual(len(by_id), len(arrived), "an id has arrived twice")


class KillsIn(Kills):
    """`prepare_in()` returns a running Target, and a configuration that takes in what that is sent."""

    def test_nothing_is_lost_on_the_way_in(self):
        target, config = self.prepare_in()
        *for_owners, for_target = self._start(config)
        collector = self.collect(self._godwit, "#")
        for messages in for_owners:
            self._kill_owner(target.send, messages, collector.messages)
        self._godwit.wait_until_up(self._name)
        late = len(for_target) * 3 // 4
        target.send(for_target[:late])
        target.kill()
        target.start()
        target.send(for_target[late:])

        self._expect_all(lambda: [message.payload for message in collector.messages])
