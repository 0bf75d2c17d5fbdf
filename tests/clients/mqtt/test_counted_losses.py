"""An acknowledged message is delivered, waits, or is counted with its reason."""

import unittest

from kit.administration import AdminOfCluster, AdminOfOne
from kit.broker import wait_until
from kit.members import KEPT

MESSAGES = 100


class Losses:
    def check_each_end(self, where, dropped):
        publisher = self.connected(where, "publisher")
        brief = {"clean": False, "properties": {"session_expiry_interval": 1, "receive_maximum": 5}}
        clean = {"properties": {"receive_maximum": 5}}
        cases = [(f"{prefix}{kind}", settings) for prefix in ("", "$share/g/")
                 for kind, settings in (("expires", brief), ("starts-clean", KEPT), ("is-clean", clean))]
        for count, (name, settings) in enumerate(cases, 1):
            reader = self.connected(where, name, name, **settings)
            for _ in range(MESSAGES):
                self.assertEqual(publisher.publish(name.removeprefix("$share/g/"), b"x", qos=1), 0)
            reader.cut()
            if settings is KEPT:
                self.connected(where, name)
            wait_until(lambda: dropped() >= count * MESSAGES, f"the count of {name}")
            self.assertEqual((dropped(), dropped(reason="session_ended")), (count * MESSAGES,) * 2, name)


class OneNode(Losses, AdminOfOne):
    def test_the_messages_of_a_session_or_group_that_ends_are_counted_once(self):
        self.start_with_admin()
        self.check_each_end(self.broker, lambda **labels: self.broker.metric("godwit_messages_dropped_total", **labels))


class ThreeNodes(Losses, AdminOfCluster):
    def test_the_messages_of_a_session_or_group_that_ends_are_counted_once(self):
        nodes = self.start_steered()
        self.check_each_end(nodes[0], lambda **labels: sum(node.metric("godwit_messages_dropped_total", **labels) for node in nodes))


if __name__ == "__main__":
    unittest.main()
