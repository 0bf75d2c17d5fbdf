"""Connectors and dead letters reserve their names when they are used, and never over a client's data."""

import unittest

from connectors.harness import connector
from connectors.targets.webhook import Webhook
from kit import mqtt_packets as mqtt
from kit.administration import AdminOfCluster
from kit.members import KEPT, alone

BAD_ID, NOT_AUTHORIZED = 0x85, 0x87
USER = {"user_name": "$connector", "password": b"a long secret"}
LETTERS = '[[queue]]\nclient_id = "tiny"\nmessages_max = 1\ndead_letters = true\n'


class NamesTest(AdminOfCluster):
    def setUp(self):
        super().setUp()
        self.hook = self.enterContext(Webhook())
        self.options = {"kind": "webhook", "url": self.hook.url, "out": ["t"]}
        self.nodes = self.make_steered(**{"connectors.hosts": "127.0.0.1"})
        self.node = self.nodes[0]

    def with_file(self, command, text):
        file = self.new_folder() / "godwit.toml"
        file.write_text(text, encoding="utf-8")
        return [*command, "--config", str(file)]

    def define(self, name="hook"):
        self.admin.call("PUT", "/connectors/{name}", name=name, options=self.options)

    def expect_refusal_for(self, words):
        problem = self.admin.problem("PUT", "/connectors/{name}", name="hook", options=self.options)
        self.assertEqual(problem.status, 409, problem.detail)
        self.assertIn(words, problem.detail)

    def publish(self, topic, payload=b"x", node=None, **settings):
        client = self.connected(node or self.node, "")
        reason = client.publish(topic, payload, qos=1, **settings)
        client.disconnect()
        return reason

    def end(self, client_id):
        self.admin.call("DELETE", "/sessions/{client_id}", client_id=client_id)

    def check_each_kind_of_data(self):
        self.assertEqual(self.publish("$dead/kept", retain=True), 0)
        self.expect_refusal_for("the retained message $dead/kept")
        self.assertEqual(self.publish("$dead/kept", b"", retain=True), 0)
        for its_filter, words in ("$dead/#", "the queue of the client c"), ("$share/g/$dead/#", "shared subscription"):
            self.absent(self.node, "c", its_filter)
            self.wait(lambda: not self.admin.client("c")["session"]["connected"], "the absence")
            self.assertEqual(self.publish("$dead/a"), 0)
            self.expect_refusal_for(words)
            self.assertEqual(self.connected(self.node, "c", **KEPT).receive_message().topic, "$dead/a")
            self.end("c")
        with_will = self.connected(self.node, "w", will=mqtt.Will("$dead/w", b""), **KEPT)
        self.expect_refusal_for("the will of the client w")
        with_will.disconnect()
        self.end("w")
        for client_id in "$connector/hook", "$connector/$dead":
            self.absent(self.node, client_id)
            self.expect_refusal_for(f"the client id {client_id} ")
            self.end(client_id)
        self.absent(self.node, "reader", "$dead/#")  # It waits for letters.
        self.define()


class OneNode(NamesTest):
    def setUp(self):
        super().setUp()
        self.command = alone(self.node.command)
        self.serve()

    def serve(self, text=""):
        if self.node.runs:
            self.stop(self.node)
        self.node.command = self.with_file(self.command, text)
        self.node.start()
        self.wait_until_ready(self.node)
        self.admin = self.admin_at(self.node)

    def wait_for_state(self, state, words=""):
        self.wait(lambda: any(one["state"] == state and words in (one["last_error"] or "")
                              for one in self.admin.get("/connectors")["items"]), f"{state} {words}")

    def test_the_api_refuses_over_stored_data_and_then_reserves_for_good(self):
        self.check_each_kind_of_data()
        self.admin.call("DELETE", "/connectors/{name}", name="hook")
        self.serve()
        self.assertEqual(self.publish("$dead/a"), NOT_AUTHORIZED)

    def test_a_connector_of_the_file_waits_while_clients_keep_their_names(self):
        self.absent(self.node, "$connector/hook", "t")
        self.assertEqual([self.publish("t", b"mine"), self.publish("$dead/kept", retain=True)], [0, 0])
        self.serve(connector("hook", **self.options))
        self.wait_for_state("blocked", "the client id $connector/hook")
        self.assertEqual(self.connected(self.node, "$connector/hook", **KEPT).receive_message().payload, b"mine")
        self.end("$connector/hook")
        self.wait_for_state("blocked", "the retained message $dead/kept")
        self.assertEqual(self.publish("$dead/kept", b"", retain=True), 0)
        self.wait_for_state("running")
        self.assertEqual([self.publish("t"), self.publish("$dead/kept")], [0, NOT_AUTHORIZED])
        self.wait(lambda: self.hook.payloads() == [b"x"], "the message")

    def test_no_letter_goes_to_topics_that_clients_hold(self):
        self.assertEqual(self.publish("$dead/kept", retain=True), 0)
        self.serve(LETTERS)
        self.assertIn("$dead/kept", self.wait_for_event(self.node, "connector_alarm")["error"])
        reader = self.connected(self.node, "reader", "$dead/+/t")
        self.absent(self.node, "tiny", "t")
        self.assertEqual([self.publish("t") for _ in range(3)], [0] * 3)
        self.wait(lambda: self.node.metric("godwit_dead_letters_lost_total") > 0, "the count")
        reader.expect_silence()

    def test_a_will_that_is_due_during_the_search_arrives(self):
        self.absent(self.node, "reader", "$dead/#")
        self.connected(self.node, "w", will=mqtt.Will("$dead/w", b"gone", qos=1), **KEPT)
        self.node.kill()
        self.serve(LETTERS)
        self.wait_for_event(self.node, "connector_alarm")
        self.assertEqual(self.connected(self.node, "reader", **KEPT).receive_message().payload, b"gone")

    def prepare_a_letter_for_the_start(self):
        """After a kill, a will pushes a message out of a queue. A retained message holds the topics."""
        self.assertEqual(self.publish("$dead/kept", retain=True), 0)
        self.serve(LETTERS)
        self.absent(self.node, "tiny", "t")
        self.connected(self.node, "w", will=mqtt.Will("t", b"gone", qos=1), **KEPT)
        self.wait(lambda: not self.admin.client("tiny")["session"]["connected"], "the absence")
        self.assertEqual(self.publish("t"), 0)

    def test_a_letter_from_before_a_refusal_reaches_no_client(self):
        self.prepare_a_letter_for_the_start()
        self.absent(self.node, "reader", "$dead/+/t")
        self.node.kill()
        self.serve(LETTERS)
        self.wait(lambda: self.node.metric("godwit_dead_letters_lost_total") == 1, "the count")
        self.connected(self.node, "reader", **KEPT).expect_silence()

    def test_a_letter_from_before_the_reservation_waits_for_its_queue(self):
        self.prepare_a_letter_for_the_start()
        self.assertEqual(self.publish("$dead/kept", b"", retain=True), 0)
        self.node.kill()
        self.serve(LETTERS)
        self.wait(lambda: len(self.admin.items("/dead-letters")) == 1, "the letter")

    def test_letters_flow_if_their_queue_was_only_in_the_log_at_a_kill(self):
        self.serve(LETTERS)
        self.wait(lambda: self.admin.items("/subscribers", topic="$dead/a/b"), "the queue of dead letters")
        self.absent(self.node, "tiny", "t")
        self.node.kill()
        self.serve(LETTERS)
        self.assertEqual([self.publish("t"), self.publish("t")], [0, 0])
        self.wait(lambda: self.admin.items("/dead-letters"), "the letter")

    def test_no_client_can_pass_for_a_connector_or_harm_one(self):
        self.serve(LETTERS)
        self.hook.answer = 503
        self.define()
        self.assertEqual(self.publish("t"), 0)
        for name in "$connector", "other":
            self.admin.call("PUT", "/users/{name}", name=name, password=USER["password"].decode())
        self.wait(lambda: self.admin.items("/subscribers", topic="$dead/a/b"), "the queue of dead letters")
        for client_id in "$connector/hook", "$connector/$dead":
            for login in {}, USER, USER | KEPT, USER | KEPT | {"user_name": "other"}:
                self.assertEqual(self.attempt(self.node, client_id, **login)[1].reason, BAD_ID)
        self.assertEqual(self.attempt(self.node, "tiny", **USER)[1].reason, NOT_AUTHORIZED)
        client = self.connected(self.node, "$connector/erp", **USER, **KEPT)
        self.assertEqual(client.publish("$dead/rejected/t", qos=1), NOT_AUTHORIZED)
        self.assertEqual(self.admin.problem("DELETE", "/connectors/{name}", name="erp").status, 404)
        self.admin.call("DELETE", "/users/{name}", name="$connector")
        self.expect_expelled(client)
        self.assertEqual(self.attempt(self.node, "$connector/$dead")[1].reason, BAD_ID)
        self.assertEqual(self.admin.column("client_id", "/sessions", search="$"), ["$connector/$dead", "$connector/hook"])
        self.hook.answer = 200
        self.wait(lambda: self.hook.payloads() == [b"x"], "the backlog")


class Cluster(NamesTest):
    def setUp(self):
        super().setUp()
        self.start(*self.nodes)
        self.wait_until_even(*self.nodes)
        self.admin = self.admin_at(self.nodes[1])

    def test_every_node_reserves_the_topics_with_the_first_connector(self):
        self.spread(*self.nodes)
        [self.node] = self.start_edges(self.node, 1)
        self.check_each_kind_of_data()
        self.assertEqual([self.publish("$dead/a", node=node) for node in (self.node, *self.nodes)], [NOT_AUTHORIZED] * 4)

    def test_the_file_of_one_edge_node_reserves_them_too(self):
        edge = self.make_edge(self.node)
        edge.command = self.with_file(edge.command, LETTERS)
        edge.start()
        self.wait_until_ready(edge)
        self.assertEqual(self.publish("$dead/a"), NOT_AUTHORIZED)

    def test_a_node_waits_only_so_long_for_a_connector_that_its_owner_lacks(self):
        edge = self.make_edge(self.node)
        edge.command = self.with_file(edge.command, connector("hook", **self.options))
        edge.start()
        self.wait(lambda: edge.metric("godwit_not_ready", reason="connectors") == 1, "the reason")
        self.wait_until_ready(edge)
        self.wait_for_event(edge, "ready_without_connector", connector="hook")


if __name__ == "__main__":
    unittest.main()
