"""On three nodes, 2.04 means that a majority has the message, and a session waits at every node."""

import itertools
import os
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from coap_nodes import CoapClusterTest, halted, numbered
from kit.broker import table, wait_until
from kit.coap import ACK, CON, DELETE, EMPTY, GET, POST, PUT, Message
from kit.members import KEPT

SLEEP_SECONDS = float(os.environ.get("GODWIT_TEST_SLEEP_SECONDS", "6"))


class ThreeNodes(CoapClusterTest):
    def test_a_state_is_read_at_once_at_another_node(self):
        devices = itertools.cycle([self.device(node) for node in self.start_cluster()])
        for payload in numbered(6):
            next(devices).insist(PUT, "/ps/state", payload).expect("2.04")
            self.assertEqual(next(devices).insist(GET, "/ps/state").payload, payload)
            next(devices).insist(DELETE, "/ps/state").expect("2.02")
            next(devices).insist(GET, "/ps/state").expect("4.04")

    def test_every_confirmed_message_outlives_each_node_in_turn(self):
        nodes = self.start_cluster(table("limits", queue_messages_max=1_000_000))
        self.absent(nodes[0], "reader", "t")
        confirmed, numbers = set(), itertools.count()

        def publish(device, victim):
            while victim.runs:
                payload = b"%d" % next(numbers)
                try:
                    if device.request(POST, "/ps/t", payload).code == "2.04":
                        confirmed.add(payload)
                except ConnectionRefusedError:
                    return

        for victim, heir in zip(nodes, nodes[1:] + nodes):
            with ThreadPoolExecutor(12) as pool:
                jobs = [pool.submit(publish, self.device(node, repeat_seconds=0.2), victim) for node in nodes * 4]
                try:
                    wait_until(lambda: len(confirmed) >= 300, "300 confirmed messages")
                finally:
                    self.cluster.kill(victim)
            for job in jobs:
                job.result()
            reader = self.admitted(heir, "reader", **KEPT)
            while confirmed:
                confirmed.discard(reader.receive_message().payload)
            reader.disconnect()
            victim.start()
            wait_until(victim.is_ready, "the return of the node")

    def test_one_node_of_three_confirms_nothing(self):
        first, *others = self.start_cluster()
        self.absent(first, "reader", "t")
        cases = [(self.device(first), *case) for case in ((POST, "/ps/t", b"x"), (PUT, "/ps/a", b"x"), (DELETE, "/ps/b"))]
        for device, *case in cases:
            self.assertIn(device.insist(*case).code, ("2.02", "2.04"))
        for node in others:
            self.cluster.kill(node)
        cases.append((self.device(first), POST, "/ps/t", b"from a new device"))
        for device, request in [(device, device.send(device.message(*case))) for device, *case in cases]:
            self.assertIn(device.response_to(request).code, ("5.03", "5.04"))

    def test_a_slow_majority_makes_a_separate_response_for_a_proven_address(self):
        first, *others = self.start_cluster()
        self.absent(first, "reader", "t")
        devices = unproven, proven = self.device(first), self.device(first, source="127.0.0.2").prove()
        for device in devices:
            device.insist(POST, "/ps/t", b"early").expect("2.04")
        with halted(*others):
            requests = [device.send(device.message(POST, "/ps/t", b"late")) for device in devices]
            self.assertEqual(proven.receive(), Message(ACK, EMPTY, requests[1].id))
            self.assertEqual(unproven.until_pong(), [])
        self.assertEqual([device.response_to(one).expect("2.04").kind for device, one in zip(devices, requests)], [ACK, CON])


class Sleepers(CoapClusterTest):
    def test_they_return_from_another_port_and_at_another_node(self):
        nodes = self.start_cluster(table("coap", ack_timeout_milliseconds=100))
        # Each device has a node before its sleep and one after it. The third node dies in between.
        ways = {f"/ps/t?client=from{old}to{new}": (nodes[old], nodes[new]) for old, new in ((0, 0), (0, 1), (2, 1))}
        for target, (old, _) in ways.items():
            self.device(old).observe(target)
        publisher, sent = self.device(nodes[0]), numbered(60)
        for payload in sent:
            publisher.insist(POST, "/ps/t", payload).expect("2.04")
            time.sleep(SLEEP_SECONDS / len(sent))
        wait_until(lambda: not any(node.metric("godwit_coap_observations") for node in nodes), "the end of the repeats")
        self.cluster.kill(nodes[2])
        for target, (_, new) in ways.items():
            device, found = self.device(new), []
            device.observe(target)
            while sent[-1] not in found:
                found.append(device.notification().expect("2.05").payload)
            self.assertEqual(list(dict.fromkeys(found)), sent)


if __name__ == "__main__":
    unittest.main()
