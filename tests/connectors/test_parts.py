"""The queue of a connector or of a shared group lies in several shards, and shows as one."""

import collections
import json
import unittest

from connectors.harness import ConnectorTest, connector
from connectors.targets.webhook import Webhook
from connectors.traffic import Publisher, number_of
from kit import mqtt_packets as mqtt
from kit.broker import run
from kit.members import with_settings

KEPT = {"clean": False, "properties": {"session_expiry_interval": 3600}}
GROUP = "$share/g/telemetry/#"


def readings(numbers, topics=40):
    return [(f"telemetry/{number % topics}", b'{"n": %d}' % number) for number in numbers]


def group(parts, more=""):
    return f'[[group]]\nsubscription = "$share/g/*"\nparts = {parts}\n{more}'


class Connectors(ConnectorTest):
    def config(self, **options):
        return connector("hook", "webhook", url=self.hook.url, out=["telemetry/#"], batch_messages_max=50, **options)

    def start(self, nodes=1, settings=None, **options):
        self.hook = self.enterContext(Webhook())
        self.godwit = self.make_godwit(nodes)
        for node in self.godwit.nodes:
            node.command = with_settings(node.command, settings or {})
        self.godwit.configure(self.config(**options))
        self.godwit.start()
        return self.godwit.expect_status("hook", state="running", is_subscribed=True, parts=options.get("parts", 1))

    def expect_in_order(self, count):
        self.godwit.expect_status("hook", delivered=count, waiting=0, missing=0)
        numbers = list(map(number_of, dict(self.hook.arrived()).values()))
        self.assertEqual(sorted(numbers, key=lambda number: number % 40), sorted(range(count), key=lambda number: number % 40))

    def test_parts_run_on_all_nodes_and_each_topic_keeps_its_order_over_a_kill(self):
        self.start(3, {"storage.shards": 4}, parts=6)  # Only a power of two makes their shards consecutive.

        def owners():
            return {one["owner"] for one in self.godwit.ctl("connectors", "show", "hook", "--json")["each_part"]} - {None}

        self.godwit.wait(lambda: len(owners()) == 3, "an owner on each node")
        self.hook.kill()
        self.godwit.publish(readings(range(2000)))
        shown = self.godwit.expect_status("hook", waiting=2000, state="retrying")
        self.assertTrue(all(one["waiting"] for one in shown["each_part"]), shown)
        self.assertEqual([one["name"] for one in self.godwit.ctl("connectors", "list", "--json")["items"]], ["hook"])
        self.godwit.kill()
        self.hook.start()
        self.godwit.start()
        self.expect_in_order(2000)

    def test_qos_0_arrives_once_with_and_without_the_queue(self):
        for queued in (False, True):
            with self.subTest(queued=queued):
                self.start(parts=6, queue_qos0=queued)
                self.godwit.stream(readings(range(200)))
                self.expect_in_order(200)
                self.assertEqual(len(self.hook.payloads()), 200)

    def test_a_queue_keeps_its_number_of_parts_and_its_backlog(self):
        for before, after in ((4, 2), (1, 4), (4, 1)):
            with self.subTest(before=before, after=after):
                self.start(parts=before)
                self.hook.kill()
                self.godwit.publish(readings(range(200)))
                options = {"kind": "webhook", "url": self.hook.url, "out": ["telemetry/#"], "parts": after}
                self.godwit.reload('[connectors]\nhosts = ["127.0.0.1"]\n' + self.config(parts=after))
                self.assertIn(f"has parts = {before}", self.godwit.ctl("connectors", "set", "hook", json.dumps(options), code=1))
                self.godwit.kill()
                self.godwit.start().publish(readings(range(200, 400)))
                self.hook.start()
                self.expect_in_order(400)
                self.godwit.expect_status(
                    "hook", parts=before, last_error=f"parts: the definition says {after}, but the queue has {before} and keeps them")

    def test_a_hot_topic_fills_only_its_own_part(self):
        self.start(parts=4, queue_messages_max=400)
        self.godwit.ctl("connectors", "pause", "hook")
        device = self.client(self.godwit.port)
        self.assertEqual(collections.Counter(device.publish("telemetry/0", b"{}", qos=1) for _ in range(120)), {0: 90, 0x97: 30})
        self.assertEqual({device.publish(topic, b"{}", qos=1) for topic, _ in readings(range(40))}, {0, 0x97})

    def test_removal_discards_all_parts(self):
        self.start(parts=4)
        self.hook.kill()
        self.godwit.publish(readings(range(200)))
        self.godwit.reload("")
        self.godwit.expect_status("hook", state="undefined", waiting=200)
        self.assertIn("discarded: 200", self.godwit.ctl("connectors", "remove", "hook"))
        self.hook.start()
        self.godwit.reload(self.config(parts=2))
        self.godwit.expect_status("hook", parts=2, is_subscribed=True)
        self.godwit.publish(readings(range(200)))
        self.expect_in_order(200)

    def test_the_letters_of_all_parts_are_those_of_the_connector(self):
        self.start(parts=4, queue_messages_max=40, when_full="drop_oldest")
        self.godwit.ctl("connectors", "pause", "hook")
        self.godwit.publish(readings(range(120)))
        self.godwit.expect_status("hook", waiting=40, dead=80)

        def sessions():
            listed = self.godwit.ctl("dead", "list", "--session", "$connector/hook", "--json")["items"]
            return len(listed) == 80 and {one["session"] for one in listed}

        self.assertEqual(len(self.godwit.wait(sessions, "all letters")), 4)


class Groups(ConnectorTest):
    def member(self, name, *filters, node=0):
        return self.client(self.godwit.ports[node], *filters, client_id=name, **KEPT)

    def listed(self):
        one, = self.godwit.ctl("groups", "list", "--json")["items"]
        return one["parts"], one["waiting_messages"]

    def expect_all(self, member, numbers):
        self.assertCountEqual([number_of(member.receive_message().payload) for _ in numbers], numbers)
        member.expect_silence()

    def test_a_backlog_outlasts_a_kill_fewer_parts_and_a_change_of_members(self):
        self.godwit = self.start_godwit(group(6), 3)
        self.member("first", GROUP).disconnect()
        self.godwit.publish(readings(range(1000)))
        self.godwit.wait(lambda: self.listed() == (6, 1000), "one queue in the list")
        self.godwit.configure(group(2))
        for node in self.godwit.nodes:
            self.godwit.kill(node)
        self.godwit.start()
        second = self.member("second", node=1)
        second.send_subscribe(GROUP, qos=1)
        second.expect_past_messages(mqtt.SUBACK)
        self.godwit.ctl("sessions", "end", "first")
        self.expect_all(second, range(1000))

    def test_the_backlog_of_all_parts_ends_with_the_last_member(self):
        self.godwit = self.start_godwit(group(6), 3)
        self.member("worker", GROUP).disconnect()
        self.godwit.publish(readings(range(3000)))
        worker = self.client(self.godwit.port, GROUP, client_id="worker")
        self.godwit.publish(readings(range(3000, 4000)))
        self.expect_all(worker, range(3000, 4000))

    def test_a_single_node_has_the_whole_backlog_of_a_backup_even_above_its_own_limit(self):
        self.godwit = self.start_godwit(group(6), 3)
        self.member("worker", GROUP).disconnect()
        self.godwit.publish(readings(range(1000)))
        file, cluster = str(self.make_folder() / "backup"), self.godwit.nodes[0].folder
        self.godwit = self.make_godwit()
        self.godwit.configure("[limits]\nqueue_messages_max = 400\n")
        for command, folder in (("backup", cluster), ("restore", self.godwit.nodes[0].folder)):
            done = run(command, file, "--directory", str(folder))
            self.assertEqual(done.returncode, 0, done.stderr)
        self.godwit.start()
        self.godwit.wait(lambda: self.listed() == (1, 1000), "one part with all messages")
        self.expect_all(self.member("worker"), range(1000))

    def test_parts_share_the_limit_and_refuse_if_a_table_says_so(self):
        self.godwit = self.start_godwit("[limits]\nqueue_messages_max = 3000\n" + group(3, 'when_full = "refuse"\n'), 3)
        self.member("worker", GROUP).disconnect()
        devices = Publisher(self.godwit.ports)
        devices.send(readings(range(5000)), may_be_refused=True)
        self.assertEqual({code for _, code in devices.refused}, {0x97})
        self.assertIn(len(devices.acknowledged), range(2400, 3600))
        self.expect_all(self.member("worker"), [number_of(payload) for _, payload in devices.acknowledged])


if __name__ == "__main__":
    unittest.main()
