"""What all kinds share: the session, its owner, ids, limits and pauses. A webhook stands for them."""

import shutil
import signal
import unittest

from connectors.harness import ConnectorTest, connector, example
from connectors.targets.webhook import HANG, Webhook
from kit.administration import Admin
from kit.broker import run

QUOTA_EXCEEDED = 0x97


class CommonTest(ConnectorTest):
    def setUp(self):
        self.hook = Webhook().start()
        self.addCleanup(self.hook.kill)

    def definition(self, **options):
        return connector("hook", "webhook", **{"url": self.hook.url, "out": ["t/#"]} | options)

    def start(self, more="", nodes=1, **options):
        self.godwit = self.start_godwit(more + self.definition(**options), nodes)
        return self.godwit.wait_until_up("hook")

    def reload(self, **options):
        starts = len(self.godwit.events("connector_started"))
        self.godwit.reload(self.definition(**options))
        self.godwit.wait(lambda: len(self.godwit.events("connector_started")) > starts, "the new definition")

    def expect(self, payloads):
        self.godwit.wait(lambda: len(self.hook.messages()) >= len(payloads), "the messages")
        self.assertEqual(self.hook.payloads(), payloads)

    def ids(self):
        return [message["id"] for request in self.hook.requests for message in request.messages]


class OneNode(CommonTest):
    def test_the_example_of_the_manual_works_on_several_threads(self):
        self.godwit = self.start_godwit(
            "io_threads = 3\n" + example("README.md", {"https://ingest.example/telemetry": self.hook.url}))
        self.godwit.wait_until_up("ingest")
        self.godwit.publish([("other", b"no"), ("telemetry/a", b"yes")])
        self.expect([b"yes"])

    def test_a_node_without_a_disk_has_connectors(self):
        self.start("[storage]\nenabled = false\n")
        self.godwit.publish([("t/a", b"1")])
        self.expect([b"1"])

    def test_backlog_and_ids_outlive_the_node_whatever_the_limits_of_clients_are(self):
        self.hook.answer = HANG
        self.start("[limits]\nsession_expiry_seconds_max = 0\nqueue_messages_max = 1\n", in_flight_max=1)
        self.godwit.publish([("t/a", b"1"), ("t/a", b"2"), ("t/a", b"3")])
        first, = self.godwit.wait(self.ids, "a request")
        self.godwit.wait(lambda: self.godwit.figure("hook", "oldest_age_seconds") >= 1, "an age")
        self.godwit.kill()
        self.hook.answer = 200
        self.godwit.start()
        self.expect([b"1", b"2", b"3"])
        self.assertEqual(self.hook.messages()[0]["id"], first)

    def test_a_connector_waits_if_its_node_died_during_its_start(self):
        node = self.start()
        self.godwit.kill()
        self.godwit.start()
        self.godwit.wait_for_error("hook", "died while the connector was starting")
        self.godwit.wait_until_up("hook")
        self.godwit.stop()
        self.assertEqual(list(node.folder.glob("connector-*")), [])

    def test_filters_follow_the_definition_and_retained_messages_do_not_come_again(self):
        self.start()
        client = self.client(self.godwit.port)
        client.publish("u/kept", b"stored", qos=1, retain=True)
        self.reload(out=["u/#"])
        self.godwit.publish([("t/a", b"old"), ("u/a", b"new")])
        self.expect([b"new"])

    def test_a_connector_that_leaves_the_file_keeps_its_queue(self):
        self.start()
        self.godwit.reload("")
        self.godwit.wait(lambda: self.godwit.events("connector_alarm", connector="hook"), "the alarm")
        self.godwit.publish([("t/a", b"kept")])
        self.godwit.stop()
        self.godwit.start()
        self.godwit.wait_for_figure("hook", "undefined", 1)
        self.reload()
        self.expect([b"kept"])

    def test_a_full_queue_refuses_and_delivers_all_that_was_acknowledged(self):
        self.hook.answer = 503
        self.start(queue_messages_max=50, in_flight_max=5)
        client = self.client(self.godwit.port)
        codes = [client.publish("t/a", b"%d" % number, qos=1) for number in range(100)]
        self.assertEqual(set(codes), {0, QUOTA_EXCEEDED})
        self.hook.answer = 200
        self.expect([b"%d" % number for number, code in enumerate(codes) if code == 0])
        self.godwit.wait(lambda: client.publish("t/a", b"", qos=1) == 0, "room")

    def test_qos_0_crosses_only_while_the_target_is_up(self):
        self.start()
        client = self.client(self.godwit.port)
        client.publish("t/a", b"up")
        self.godwit.wait_for_figure("hook", "delivered_total", 1)
        self.hook.answer = 503
        client.publish("t/a", b"queued", qos=1)
        self.godwit.wait_for_error("hook", "503")
        client.publish("t/a", b"down")
        self.godwit.wait_for_figure("hook", "qos0_dropped_total", 1)
        self.hook.answer = 200
        self.expect([b"up", b"queued"])

    def test_a_message_at_every_limit_can_become_a_letter(self):
        self.hook.answer = 422
        node = self.start("[limits]\nmaximum_packet_size = 1024\ntopic_levels_max = 3\nuser_properties_max = 1\n")
        client = self.client(self.godwit.port)
        self.assertEqual(client.publish("t/a/b", bytes(1000), qos=1, properties={"user_property": ("a", "b")}), 0)
        self.godwit.wait(lambda: node.metric("godwit_dead_letters_waiting") == 1, "the letter")
        self.godwit.wait_for_figure("hook", "waiting_messages", 0)
        self.assertEqual(self.godwit.figure("hook", "missing_messages"), 0)

    def test_large_letters_pass_a_large_backlog(self):
        self.start('[limits]\nmaximum_packet_size = "5 MiB"\n')
        self.godwit.reload("")
        self.godwit.wait_for_figure("hook", "undefined", 1)
        # The prefix makes these topics too long, so each letter leaves while the window still arrives.
        self.godwit.publish([("t/" + "x" * 65_533, bytes(5_000_000))] * 4 + [("t/a", b"last")])
        self.reload(remote_prefix="far/")
        self.expect([b"last"])

    def test_a_restored_backup_has_its_backlog_under_new_ids(self):
        self.hook.answer = 503
        node = self.start()
        self.godwit.publish([("t/a", b"1")])
        before = self.godwit.wait(self.ids, "a request")[0]
        backup = str(self.godwit.folder / "backup")
        self.assertEqual(run("backup", "--directory", str(node.folder), backup).returncode, 0)
        self.godwit.stop()
        shutil.rmtree(node.folder)
        self.assertEqual(run("restore", "--directory", str(node.folder), backup).returncode, 0)
        self.hook.answer = 200
        self.godwit.start()
        self.expect([b"1"])
        self.assertNotEqual(self.hook.messages()[0]["id"].split("-")[0], before.split("-")[0])

    def test_an_accepted_loss_gives_new_ids(self):
        self.hook.answer = 503
        node = self.start()
        self.godwit.publish([("t/a", b"1")])
        before = self.godwit.wait(self.ids, "a request")[0]
        self.godwit.kill()
        (node.folder / "markers").unlink()
        self.assertEqual(run("recover", "--directory", str(node.folder), "--accept-loss").returncode, 0)
        self.hook.answer = 200
        self.godwit.start()
        self.godwit.wait(lambda: self.ids()[-1].split("-")[0] != before.split("-")[0], "a new id")


class ThreeNodes(CommonTest):
    def lasting_owner(self):
        """A connector follows the leader of its shard a moment later, so its first owner may be about to stop."""
        admin = Admin(self.godwit.nodes[0].ports.http, None)
        [session] = [one for one in admin.items("/sessions") if one["client_id"] == "$connector/hook"]
        [leader] = [one["leader"] for one in admin.items("/shards") if one["shard"] == session["shard"]]
        self.godwit.wait(lambda: self.godwit.wait_until_up("hook").address == leader, "the leader to own the connector")
        return next(node for node in self.godwit.nodes if node.address == leader)

    def test_an_owner_that_was_frozen_gives_way(self):
        self.hook.answer = HANG
        self.start(nodes=3)
        old = self.lasting_owner()
        self.godwit.publish([("t/a", b"1")])
        first = self.godwit.wait(self.ids, "a request")[0]
        stops = old.log.read_text().count("connector_stopped")
        old.process.send_signal(signal.SIGSTOP)
        try:
            self.hook.answer = 200
            self.godwit.wait(self.hook.messages, "the next owner")
        finally:
            old.process.send_signal(signal.SIGCONT)
        self.assertEqual(self.hook.messages()[0]["id"], first)
        self.godwit.wait(lambda: old.log.read_text().count("connector_stopped") > stops, "the former owner to stop")
        self.godwit.publish([("t/a", b"2")])
        self.godwit.wait(lambda: b"2" in self.hook.payloads(), "a later message")


if __name__ == "__main__":
    unittest.main()
