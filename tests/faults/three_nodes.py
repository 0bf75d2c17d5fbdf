"""One of three nodes dies. Clients continue with the other nodes, and find all their data there."""

import contextlib
import time

from bench.harness.cluster import SETTINGS, Cluster
from faults.cycle import Cycle, judged
from faults.kill9 import LOAD_LASTS
from faults.scene import Scene
from faults.story import Story, durable

# A lost node owns its sessions until its lease expires, and an election may come first.
BACK_SECONDS = 10
SILENCE_SECONDS = 15
# On a fast machine an offline subscriber gets more than a queue holds by default.
LONG_QUEUES = ["--set", "limits.queue_messages_max=100000000", "--set", "limits.queue_bytes_max=64GiB"]


class AllAtOne(Cluster):
    """A cluster in which publishers and subscribers all connect to the same node."""

    subscriber_ports = Cluster.ports


class OneOfThree(Story):
    """Kills in turn the clients' node, so that they reconnect elsewhere, and another node."""

    def cycles(self):
        while True:
            self._directories += 1
            with contextlib.ExitStack() as stack:
                place = stack.enter_context(self.place())
                journal = stack.enter_context(durable.journal())
                cluster = stack.enter_context(
                    AllAtOne(self.spec, self.programs, self._ports, place, settings=SETTINGS + LONG_QUEUES))
                yield from self._in_one_directory(cluster, journal)

    def cycle(self, stage: Scene, number: int) -> Cycle:
        cluster = stage.broker
        cluster.home, victim, *_ = self.chance.sample(cluster.nodes, 3)
        if number % 2 == 1:
            victim = cluster.home
        results = [stage.struck(lambda: self._strike(stage, victim), LOAD_LASTS, drain=SILENCE_SECONDS)]
        began = time.monotonic()
        left = [node for node in cluster.nodes if node is not victim]
        cluster.home = self.chance.choice(left)
        cluster.wait_until_ready(left)
        seconds = time.monotonic() - began
        results.append(stage.everybody_back())
        victim.start()
        cluster.wait_until_ready(cluster.nodes)
        found = judged(results, seconds)
        found.note = f"node {victim.number}, " + ("the clients'" if number % 2 == 1 else self.note)
        return found

    def _strike(self, stage: Scene, victim) -> int:
        """Kills the node, and returns the publishes in flight. Clients of other nodes only
        pause."""
        victim.kill()
        if victim is stage.broker.home:
            return 0
        began = time.monotonic()
        found = stage.publishes()
        stage.wait_until(lambda: stage.publishes().answered > found.answered + found.in_flight,
                         "publishes to go on", BACK_SECONDS)
        self.note = f"pause {time.monotonic() - began:.1f} s"
        return found.in_flight
