"""Nothing that was `accepted` is missing after a kill, and a minority accepts nothing."""

import contextlib
import os
import pathlib
import signal
import sys
import tempfile
import unittest

from kit.amqp import AmqpTest, Ended, child_of
from kit.broker import DEADLINE_SECONDS, table, wait_until
from kit.programs import Program

WORKER = pathlib.Path(__file__).with_name("worker.py")
ROUNDS = int(os.environ.get("GODWIT_TEST_KILLS", "2"))
BETWEEN_KILLS = 300
MESSAGES_MAX = 1_000_000
LONG_QUEUES = table("limits", queue_messages_max=MESSAGES_MAX)
# A node gives up on a majority within this time, so a wrong `accepted` would have come.
MINORITY_SECONDS = 20


def numbers_of(*workers):
    return [int(line) for worker in workers for line in worker.lines() if line != "attached"]


class WithWorkers(AmqpTest):
    SOURCE = "jobs"

    def setUp(self):
        self.port_files = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="godwit-test-")))

    def direct(self, port, *names):
        """The workers of these names connect to `port` from now on."""
        for name in names:
            (self.port_files / "next").write_text(str(port))
            (self.port_files / "next").replace(self.port_files / name)

    def worker(self, name, *arguments):
        worker = Program([sys.executable, WORKER, self.port_files / name, *map(str, arguments)])
        self.addCleanup(worker.kill)
        return worker

    def consumer(self, name, address, is_durable=True):
        consumer = self.worker(name, "receive", address, name if is_durable else "")
        consumer.wait_for_line("attached")
        return consumer

    def wait_for_more(self, worker, count):
        wanted = len(worker.lines()) + count
        wait_until(lambda: len(worker.lines()) >= wanted, f"{count} more messages")

    def check_nothing_missing(self, accepted, consumers):
        with contextlib.suppress(AssertionError):
            wait_until(lambda: set(accepted) <= set(numbers_of(*consumers)), "all messages")
        self.assertEqual(sorted(set(accepted) - set(numbers_of(*consumers))), [])

    def kill_in_turn(self, kill_child, kill_node):
        consumers = [self.consumer("consumer", self.SOURCE)]
        producer = self.worker("producer", "send", "jobs", MESSAGES_MAX)

        def kill_consumer():
            consumers[-1].kill()
            consumers.append(self.consumer("consumer", self.SOURCE))

        for kill in (kill_child, kill_node, kill_consumer) * ROUNDS + (producer.kill,):
            self.wait_for_more(producer, BETWEEN_KILLS)
            self.wait_for_more(consumers[-1], BETWEEN_KILLS)
            kill()
        self.check_nothing_missing(numbers_of(producer), consumers)


class SingleNode(WithWorkers):
    def test_child_node_and_consumer_are_killed_in_turn(self):
        def kill_node():
            self.assertEqual((len(self.broker.events("amqp_process_started")), self.broker.faults()), (2, []))
            self.broker.signal(signal.SIGKILL)
            self.broker.join()
            self.direct(self.broker.restart().ports_of("amqp")[0], "producer", "consumer")

        self.start_amqp(LONG_QUEUES)
        self.direct(self.broker.ports_of("amqp")[0], "producer", "consumer")
        self.kill_in_turn(lambda: os.kill(child_of(self.broker.log()), signal.SIGKILL), kill_node)


class GroupOfSingleNode(SingleNode):
    SOURCE = "$share/g/jobs"


class ThreeNodes(WithWorkers):
    def setUp(self):
        super().setUp()
        self.nodes = self.start_cluster(LONG_QUEUES)
        self.direct(self.cluster.port_of(self.nodes[0], "amqp"), "producer", "consumer")

    def test_child_node_and_consumer_are_killed_in_turn(self):
        def kill_node():
            wait_until(lambda: all(node.is_ready() for node in self.nodes), "three nodes")
            self.nodes.append(self.nodes.pop(0))
            self.direct(self.cluster.port_of(self.nodes[0], "amqp"), "producer", "consumer")
            self.cluster.kill(self.nodes[-1])
            self.nodes[-1].start()

        self.kill_in_turn(lambda: os.kill(child_of(self.nodes[0].log.read_text().splitlines()), signal.SIGKILL), kill_node)

    def test_three_consumers_share_30000_messages_and_one_dies(self):
        for node, name in zip(self.nodes, "abc"):
            self.direct(self.cluster.port_of(node, "amqp"), name)
        # The one that dies is not durable, or its messages would wait for its return.
        consumers = [self.consumer(name, "$share/billing/fleet/#", is_durable=name == "a") for name in "abc"]
        producer = self.worker("producer", "send", "fleet/7", 30_000)
        self.wait_for_more(consumers[1], 1_000)
        consumers[1].process.send_signal(signal.SIGSTOP)  # Thus it dies with unsettled messages.
        self.wait_for_more(producer, 1_000)
        consumers[1].kill()
        producer.process.wait(10 * DEADLINE_SECONDS)
        self.assertEqual((producer.end()[0], len(numbers_of(producer))), (0, 30_000))
        self.check_nothing_missing(range(30_000), consumers)
        self.assertLessEqual(len(numbers_of(*consumers)), 30_000 + 256)
        self.assertGreater(min(len(numbers_of(one)) for one in consumers[::2]), 5_000)

    def test_one_node_of_three_accepts_nothing(self):
        self.consumer("consumer", "jobs").kill()
        sender = self.amqp(self.nodes[0]).sender("jobs")
        self.assertEqual(sender.send(b"0"), "accepted")
        for node in self.nodes[1:]:
            self.cluster.kill(node)
        deliveries = [sender.start(b"1") for _ in range(1_000)]
        with contextlib.suppress(Ended, TimeoutError):
            sender.wait(lambda: deliveries[-1].remote_state, MINORITY_SECONDS)
        outcomes = [sender.outcome(one) for one in deliveries if one.remote_state]
        self.assertLessEqual(set(outcomes), {"released"})
        # Credit comes back with an outcome, and not on receipt.
        self.assertLessEqual(len(deliveries) + sender.link.credit, 64 + len(outcomes))
        self.nodes[1].start()
        self.consumer("consumer", "jobs").wait_for_line("0")


if __name__ == "__main__":
    unittest.main()
