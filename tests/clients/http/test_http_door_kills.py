"""A node is killed between request and answer, and every message with a 200 is found in a queue.

GODWIT_TEST_KILLS is the number of kills. A kill counts only if it leaves a request unanswered.
"""

import collections
import contextlib
import itertools
import os
import random
import signal
import sys
import time
import unittest

from kit.broker import readable, wait_until
from kit.http_door import DoorClient, DoorClusterTest, DoorTest, insist, payloads_of
from kit.seeds import SEED, seeded

KILLS = int(os.environ.get("GODWIT_TEST_KILLS", "0"))
PUBLISHERS = 8


class Kills:
    """A subclass has `port`, `kill` and `restart` for its victim, and may choose the next one."""

    def setUp(self):
        self.numbers = itertools.count()
        self.outcomes = collections.defaultdict(set)  # It maps a status, or None, to payloads.
        self.found = collections.Counter()
        self.ack = ""
        # How often an answer is chosen depends on timing, so the moments have a source of their own.
        self.answers, self.moments = random.Random(SEED), random.Random(SEED)

    def publish_and_kill(self):
        """Kills the node right after a 200. Returns whether a request has stayed unanswered."""
        pending = {}

        def ask(client):
            payload = b"%d" % next(self.numbers)
            pending[client.socket] = (client.ask("POST", "/v1/topics/kills", payload), payload)

        def hear(socket):
            client, payload = pending.pop(socket)
            try:
                status = client.answer().status
            except ConnectionError:
                status = None
            self.outcomes[status].add(payload)
            return status

        def has_enough():
            while len(self.outcomes[200]) < enough and (ready := readable(pending, 1)):
                client = pending[self.answers.choice(ready)][0]
                status = hear(client.socket)
                self.assertIn(status, (200, 503, 504))
                ask(client if status == 200 else stack.enter_context(DoorClient(port)))
                if status != 200:
                    client.__exit__()
                    break
            return len(self.outcomes[200]) >= enough

        port, enough = self.port(), len(self.outcomes[200]) + self.moments.randint(1, 60)
        with contextlib.ExitStack() as stack:
            for _ in range(PUBLISHERS):
                ask(stack.enter_context(DoorClient(port)))
            wait_until(has_enough, "confirmed messages")
            self.kill()
            return None in [hear(socket) for socket in list(pending)]

    def fetch(self, **query):
        batch = insist(self.port(), "POST", "/v1/queues/kills", filter="kills", ack=self.ack, **query).expect(200).json()
        self.found.update(payloads_of(batch))
        self.ack = batch["ack"]

    def find_all_confirmed(self):
        """The last batch is acknowledged only after the next kill."""

        def has_all():
            self.fetch(wait=1)
            return self.outcomes[200] <= self.found.keys()

        wait_until(has_all, "every message that has got a 200")

    @seeded()
    def check_kills(self, wanted):
        began, kills, counted = time.monotonic(), 0, 0
        self.fetch()
        while counted < wanted:
            self.assertLess(kills, 10 * wanted + 100, "hardly any kill meets a request")
            counted += self.publish_and_kill()
            kills += 1
            self.restart()
            self.find_all_confirmed()
            if KILLS and (kills % 100 == 0 or counted == wanted):
                print(f"kills={kills} counted={counted} confirmed={len(self.outcomes[200])}",
                      f"lost={len(self.outcomes[200] - self.found.keys())} unanswered={len(self.outcomes[None])}",
                      f"unanswered_but_found={len(self.outcomes[None] & self.found.keys())}",
                      f"duplicates={self.found.total() - len(self.found)}",
                      f"seconds={time.monotonic() - began:.0f}", file=sys.stderr)
        # A 503 says that the message was not taken.
        self.assertEqual(self.found.keys() - self.outcomes[200] - self.outcomes[504] - self.outcomes[None], set())


class SingleNode(Kills, DoorTest):
    def port(self):
        return self.broker.ports_of("http_door")[0]

    def kill(self):
        self.broker.signal(signal.SIGKILL)
        self.assertEqual((self.broker.join(), self.broker.faults()), (-signal.SIGKILL, []))

    def restart(self):
        self.broker.restart()

    def test_every_confirmed_message_is_in_the_queue(self):
        self.start_door()
        self.check_kills(KILLS or 10)


class NodeOfCluster(Kills, DoorClusterTest):
    def port(self):
        return self.port_of(self.nodes[0])

    def kill(self):
        self.cluster.kill(self.nodes[0])

    def restart(self):
        self.nodes[0].start()
        wait_until(self.nodes[0].is_ready, "the restarted node")
        self.nodes.rotate()

    def test_every_confirmed_message_is_in_the_queue(self):
        self.nodes = collections.deque(self.start_cluster())
        self.check_kills(KILLS or 2)


if __name__ == "__main__":
    unittest.main()
