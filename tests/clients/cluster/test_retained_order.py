"""The last live value that a subscriber gets is the one that the cluster keeps (P-24)."""

import unittest

from kit.administration import AdminOfCluster

TOPICS = [f"state/{number}" for number in range(200)]


def last_values(client, count):
    messages = [client.receive_message() for _ in range(count)]
    return {one.topic: one.payload for one in messages}


class RetainedOrder(AdminOfCluster):
    def test_three_clients_at_three_nodes_write_the_same_topics(self):
        nodes = self.make_steered()
        self.start(*nodes)
        self.wait_until_ready(*nodes)
        subscribers = [self.connected(node, f"screen-{node.number}-{qos}", "state/#", qos=qos)
                       for node in nodes for qos in (0, 1)]
        publishers = [self.connected(node, f"writer-{node.number}") for node in nodes]
        for topic in TOPICS:
            for number, publisher in enumerate(publishers):
                publisher.send_publish(topic, b"%d" % number, qos=1, retain=True)
        seen = [last_values(one, len(TOPICS) * len(publishers)) for one in subscribers]
        kept = last_values(self.connected(nodes[0], "reader", "state/#"), len(TOPICS))
        differing = [sum(one[topic] != value for topic, value in kept.items()) for one in seen]
        self.assertEqual(differing, [0] * len(subscribers))


if __name__ == "__main__":
    unittest.main()
