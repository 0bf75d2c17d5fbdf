"""Prepares the death of two of five storage nodes, which takes the majority of some shards."""

import itertools
import json
import subprocess

from kit.broker import DEADLINE_SECONDS, environment
from kit.members import KEPT
from kit.raw_client import RawClient


def listed(node, *words):
    """Returns the items of a list of `godwit ctl`."""
    said = subprocess.check_output([node.command[0], "ctl", *words, "--json", "--directory", node.folder],
                                   env=environment(), timeout=DEADLINE_SECONDS)
    return json.loads(said)["items"]


class Outage:
    """`lost` and `spared` are ids of absent clients, by what will become of their shard.

    Each of these clients subscribes to the topic that equals its id.
    """

    def __init__(self, nodes, clients, more_spared=0, among=None):
        """The votes have to be at rest. There will be at least `clients` ids of each kind.

        The victims are two of `among`, or of all nodes.
        """
        voters = {one["shard"]: set(one["voters"]) for one in listed(nodes[0], "shards")}
        losses = {pair: {shard for shard, its in voters.items() if {node.address for node in pair} <= its}
                  for pair in itertools.combinations(among or nodes, 2)}
        self.victims = max((pair for pair in losses if len(losses[pair]) < len(voters)),
                           key=lambda pair: len(losses[pair]))
        self.shards = losses[self.victims]
        self.survivors = [node for node in nodes if node not in self.victims]
        self.lost, self.spared = [], []
        names = (f"outage-{number}" for number in itertools.count())
        while min(len(self.lost), len(self.spared) - more_spared) < clients:
            for name in itertools.islice(names, clients + more_spared):
                with RawClient(self.survivors[0].ports.mqtt) as client:
                    client.connect(name, **KEPT)
                    client.subscribe(name, qos=2)
                    client.disconnect()
            sessions = listed(nodes[0], "sessions", "list", "--search", "outage-", "--limit", "1000")
            self.lost = [one["client_id"] for one in sessions if one["shard"] in self.shards]
            self.spared = [one["client_id"] for one in sessions if one["shard"] not in self.shards]

    def begin(self):
        for node in self.victims:
            node.process.kill()
        for node in self.victims:
            node.wait()
