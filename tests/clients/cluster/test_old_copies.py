"""Nodes notice a store that was replaced by an older copy, and do not mistake a crash for that."""

import shutil
import time
import unittest

from kit.broker import parse_logfmt
from kit.broker_cluster import BrokerCluster
from kit.members import copy_folder
from kit.raw_client import RawClient

SECONDS_MAX = 60
SMALL = '[storage]\nshards = 4\nballast_bytes = 0\n'
FINDINGS = ("store_is_old_copy", "peer_store_is_old_copy", "node_cast_out")
MESSAGES = 100
# The file `progress` has one entry for each other node (broker/shard_server/transport/progress_ledger.h).
ENTRY_BYTES = 40


def findings(node):
    events = [parse_logfmt(line) for line in node.log.read_text(errors="replace").splitlines()]
    return [event for event in events if event.get("event") in FINDINGS]


def committed_at_others(node):
    """Returns the lowest count of committed entries that `node` has recorded for another node."""
    ledger = (node.folder / "progress").read_bytes()
    return min(int.from_bytes(ledger[at + 24:at + 32], "big") for at in (0, ENTRY_BYTES))


class OldCopies(unittest.TestCase):
    def setUp(self):
        self.cluster = BrokerCluster(SMALL).start()
        self.addCleanup(self.cluster.stop)

    def wait_until(self, condition):
        deadline = time.monotonic() + SECONDS_MAX
        while not condition():
            self.assertLess(time.monotonic(), deadline, [findings(node) for node in self.cluster.nodes])
            time.sleep(0.05)

    def publish(self, node):
        """Each message takes a log entry.

        Returns when `node` has recorded them for both other nodes.
        """
        with RawClient(node.ports.mqtt) as client:
            client.connect("publisher")
            for number in range(MESSAGES):
                self.assertEqual(client.publish(f"t/{number}", b"x", qos=1, retain=True), 0)
        self.wait_until(lambda: committed_at_others(node) >= MESSAGES)

    def test_two_of_three_are_noticed_after_all_were_down(self):
        first, second, witness = nodes = self.cluster.nodes
        for node in nodes:
            node.kill()
        for node in (first, second):
            copy_folder(node, node.folder.with_suffix(".copy"))
        for node in nodes:
            node.start()
        self.wait_until(lambda: all(node.is_ready() for node in nodes))
        self.publish(witness)
        for node in nodes:
            node.kill()
        self.assertEqual([findings(node) for node in nodes], [[], [], []])

        for node in (first, second):
            shutil.rmtree(node.folder)
            node.folder.with_suffix(".copy").rename(node.folder)
        for node in nodes:
            node.start()
        self.wait_until(lambda: all(node.metric("godwit_store_old_copy") for node in (first, second)))
        addresses = {node: f"127.0.0.1:{node.ports.cluster}" for node in nodes}
        self.wait_until(lambda: {event.get("address") for event in findings(witness)}
                        == {addresses[first], addresses[second]})
        self.assertEqual(witness.metric("godwit_store_old_copy"), 0)
        for node in nodes:
            node.kill()  # An orderly stop would wait for leaders that the witness may not have.


if __name__ == "__main__":
    unittest.main()
