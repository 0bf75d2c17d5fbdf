"""Random lives of clients get the answers that Mosquitto gives. ../lives/README.md says how."""

import unittest

from clients.lives import servers
from clients.lives.find import Finder
from clients.lives.life import Connect, Cut, Life, Publish, Subscribe, Subscription
from clients.lives.tell import told
from kit import mqtt_packets as mqtt


class ClientLives(unittest.TestCase):
    """Plays a fixed range of seeds. `lives/run.py` plays any other seeds."""

    def test_a_node_without_a_store(self):
        self.check("memory", range(1, 201))

    def test_a_node_with_its_store_on_disk(self):
        self.check("disk", range(1, 121))

    def test_three_nodes(self):
        self.check("cluster", range(1, 51))

    def check(self, name, seeds):
        with servers.running(name) as (broker, reference):
            finder = Finder(broker, reference)
            for seed in seeds:
                found = finder.of_seed(seed)
                if found is not None:
                    self.fail("\n" + told(finder.shortest(found)))
        self.assertEqual(broker.faults + reference.faults, [])


class Differences(unittest.TestCase):
    """Tests the comparison against a broker that is known to behave differently."""

    LIFE = Life(0, (
        Connect(serial=1, client="a", version=mqtt.V5, clean=True),
        Connect(serial=2, client="b", version=mqtt.V311, clean=False),
        Publish(serial=3, client="b", topic="t/b", qos=2, retain=True),
        Subscribe(serial=4, client="a", subscriptions=(Subscription(filter="t/a", qos=1),)),
        Publish(serial=5, client="b", topic="t/a", qos=1, waits=False),
        Publish(serial=6, client="b", topic="t/a", qos=0),
        Cut(serial=7, client="b"),
    ))

    def setUp(self):
        self.reference = self.start("")

    def start(self, settings):
        server = servers.Mosquitto(settings)
        self.addCleanup(server.stop)
        return server

    def test_the_same_answers_are_no_difference(self):
        self.assertIsNone(Finder(self.start(""), self.reference).of_life(self.LIFE))

    def test_a_difference_is_told_with_its_shortest_life(self):
        finder = Finder(self.start("upgrade_outgoing_qos true\n"), self.reference)
        found = finder.shortest(finder.of_life(self.LIFE))
        self.assertEqual([step.serial for step in found.life.steps], [1, 2, 4, 6])
        self.assertEqual(found.what, ['a did not get: PUBLISH t/a "6" QoS 0',
                                      'a got: PUBLISH t/a "6" QoS 1'])


if __name__ == "__main__":
    unittest.main()
