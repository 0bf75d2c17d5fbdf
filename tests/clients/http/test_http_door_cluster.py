"""The HTTP door of three nodes: any node serves any request, and a minority confirms nothing."""

import itertools
import unittest

from kit.broker import wait_until
from kit.http_door import DoorClient, DoorClusterTest, insist, login, payloads_of


class ThreeNodes(DoorClusterTest):
    def setUp(self):
        self.nodes = self.start_cluster()
        self.ports = [self.port_of(node) for node in self.nodes]
        self.turns = itertools.cycle(self.ports)

    def request(self, method, path, body=None, **query):
        """Asks the next node, as a load balancer does."""
        return insist(next(self.turns), method, path, body, **query)

    def fetch(self, **query):
        return self.request("POST", "/v1/queues/q", filter="t", **query).expect(200).json()

    def fill(self, payloads):
        """Publishes side by side. A message that has to be repeated may be queued twice."""
        doors = [DoorClient(next(self.turns)).ask("POST", "/v1/topics/t", payload) for payload in payloads]
        for door, payload in zip(doors, payloads):
            with door:
                if door.answer().status != 200:
                    self.request("POST", "/v1/topics/t", payload).expect(200)

    def test_a_state_is_read_at_once_at_another_node(self):
        for number in range(12):
            path, value = f"/v1/topics/state/{number}", b"%d" % number
            self.request("PUT", path, value).expect(200)
            self.assertEqual(self.request("GET", path).body, value)
            self.request("DELETE", path).expect(204)
            self.request("GET", path).expect(404)

    def test_a_queue_is_read_at_one_node_after_the_other(self):
        self.fetch()
        sent = [b"%d" % number for number in range(400)]  # These are more than a session has in flight.
        self.fill(sent)
        found, acks = set(), [""]

        def has_all():
            batch = self.fetch(ack=acks[-1], max=30, wait=300)
            found.update(payloads_of(batch))
            acks.append(batch["ack"])
            return found == set(sent)

        wait_until(has_all, "all messages")

    def test_a_repeated_acknowledgement_drops_nothing_and_a_deletion_all(self):
        self.fetch()
        self.fill([b"same"] * 2)
        ack = self.fetch(max=1, wait=300)["ack"]
        wait_until(lambda: self.fetch(ack=ack, max=1, wait=300)["ack"] != ack, "the second message")
        for _ in self.nodes:
            batch = self.fetch(ack=ack, max=1, wait=300)
            self.assertEqual((batch["acknowledged"], payloads_of(batch)), (False, [b"same"]))
        self.request("DELETE", "/v1/queues/q").expect(204)
        self.assertEqual(self.fetch()["messages"], [])

    def test_a_key_is_repeated_at_another_node_after_the_death_of_the_first(self):
        self.fetch()
        sent = [b"%d" % number for number in range(40)]
        doors = [DoorClient(self.ports[0]).ask("POST", "/v1/topics/t", one, {"Idempotency-Key": "k"}) for one in sent]
        doors[0].answer()  # The others are anywhere on their way.
        self.cluster.kill(self.nodes[0])
        self.turns = itertools.cycle(self.ports[1:])
        for door, payload in zip(doors, sent):
            with door:
                self.request("POST", "/v1/topics/t", payload, fields={"Idempotency-Key": "k"}).expect(200)
        # Nothing is acknowledged, so each batch has all that has arrived.
        wait_until(lambda: set(payloads_of(self.fetch())) == set(sent), "all messages")
        self.assertEqual(sorted(payloads_of(self.fetch())), sorted(sent))

    def test_one_node_of_three_confirms_nothing(self):
        port = self.ports[0]
        stored = (("POST", "/v1/queues/q?filter=t"), ("POST", "/v1/topics/t"),
                  ("PUT", "/v1/topics/state"), ("DELETE", "/v1/topics/other"))
        unheard = ("POST", "/v1/topics/unheard")
        # With one login, an answer would wait behind those of the other requests.
        doors = {one: self.enterContext(DoorClient(port, login(number, "")))
                 for number, one in enumerate((*stored, unheard))}
        for request, door in doors.items():
            self.assertIn(insist(port, *request, b"x", fields=door.fields).status, (200, 204))
        for node in self.nodes[1:]:
            self.cluster.kill(node)
        for request in stored:
            doors[request].ask(*request, b"x")
        # While its leases last, the node knows that a topic has no subscriber, and rightly says 200.
        wait_until(lambda: doors[unheard].request(*unheard).status in (503, 504), "the end of the leases")
        for request in stored:
            with self.subTest(request):
                self.assertIn(doors[request].answer().problem, ((503, "unavailable"), (504, "unconfirmed")))


if __name__ == "__main__":
    unittest.main()
