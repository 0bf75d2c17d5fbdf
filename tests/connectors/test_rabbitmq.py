"""The RabbitMQ connector, against Debian's server."""

import functools
import time
import unittest

from connectors.harness import connector, example
from connectors.kills import KillsIn, KillsOut
from connectors.proxy import Proxy
from connectors.streams import NAME, ODD_BYTES, ODD_TEXT, BothKinds, StreamTest
from connectors.targets.rabbitmq import PASSWORD, PAYLOAD_BYTES_MAX, USER, Queue, RabbitMq
from connectors.traffic import number_of, numbered
from files.forms import odd_passwords, odd_tls_files


@functools.cache
def server():
    return unittest.enterModuleContext(RabbitMq())


class RabbitMqTest(StreamTest):
    def setUp(self):
        self.target = self.queue("telemetry", "telemetry.#")
        super().setUp()
        self.password_file = self.godwit.write("rabbitmq.secret", PASSWORD + "\n")

    def queue(self, name, key, arguments=None):
        return self.enterContext(Queue(server(), name, key, arguments))

    def config(self, port=None, **options):
        usual = {"url": f"amqp://{USER}@127.0.0.1:{port or server().port}/%2F", "password_file": self.password_file}
        return connector(NAME, "rabbitmq", **usual | options)

    def secure(self, host="127.0.0.1", **options):
        usual = {"url": f"amqps://{USER}@{host}:{server().tls_port}", "ca_file": server().authority.certificate}
        return self.sending(**usual | options)


class Common(BothKinds, RabbitMqTest):
    HUGE_ANSWER_START = b"\1\0\0" + (10_000_000).to_bytes(4, "big")
    HUGE_ANSWER_ERROR = "more than 1 MiB"
    CERTIFICATE_ERROR = "TLS failed"

    @functools.cached_property
    def proxy(self):
        return self.enterContext(Proxy(server().port))


class Messages(RabbitMqTest):
    def test_the_example_of_the_page(self):
        commands = self.queue("commands", "commands.#", {"x-queue-type": "quorum"})
        self.start(example("rabbitmq.md", {"rabbitmq.example": f"127.0.0.1:{server().tls_port}",
                                           "rabbitmq-ca.pem": server().authority.certificate}))
        collector = self.collect(self.godwit, "commands/d7")
        self.godwit.publish(numbered(range(500)))
        self.expect(range(500))
        self.assertEqual([number_of(payload) for _, payload in self.target.arrived()], list(range(500)))
        commands.send([("commands/d7", b"stop" * 100_000), ("commands/d7", b"")])
        self.assertEqual([one.payload for one in collector.wait_for(2)], [b"stop" * 100_000, b""])

    def test_properties_go_out_and_none_steers_the_server(self):
        self.start(self.secure())
        client, topic, before = self.client(self.godwit.port), f"telemetry/v1.2/{ODD_TEXT}", int(time.time())
        client.publish(topic, ODD_BYTES * 100_000, 1, properties={
            "content_type": "a/b", "response_topic": "replies/7", "correlation_data": ODD_BYTES, "message_expiry_interval": 900,
            "user_property": [(ODD_TEXT, ODD_TEXT), ("godwit-id", "forged"), ("godwit-via", "far")]})
        client.publish("telemetry/b", b"", 1, properties={
            "content_type": "c" * 256, "response_topic": "amq.rabbitmq.reply-to", "message_expiry_interval": 2**32 - 2,
            "user_property": [("CC", "a"), ("BCC", "a"), ("x-death", "a"), ("n" * 256, "a")]})
        self.godwit.wait(lambda: len(self.target.taken()) == 2, "the messages")
        (method, first, body), (_, second, empty) = self.target.taken()
        self.assertEqual((method.routing_key, body, empty), (f"telemetry.v1/2.{ODD_TEXT}", ODD_BYTES * 100_000, b""))
        self.assertRegex(first.headers.pop("godwit-via"), "^far,[0-9a-f]{16}$")
        self.assertEqual(first.headers, {"godwit-id": first.message_id, "godwit-topic": topic, ODD_TEXT: ODD_TEXT})
        self.assertEqual((first.delivery_mode, first.content_type, first.reply_to, first.correlation_id),
                         (2, "a/b", "replies/7", ODD_BYTES))
        self.assertAlmostEqual(int(first.expiration), 900_000, delta=100_000)
        self.assertAlmostEqual(first.timestamp, before, delta=100)
        self.assertEqual((len(second.headers), second.content_type, second.reply_to, second.expiration), (3, None, None, None))

    def test_properties_come_in_and_an_unfit_topic_becomes_a_dead_letter(self):
        self.start(self.receiving(local_prefix="far/", in_flight_max=1))
        collector = self.collect(self.godwit, "#")
        self.target.send([("telemetry/\0", b""), (f"telemetry/{ODD_TEXT}", ODD_BYTES)], content_type="a/b", reply_to="replies",
                         content_encoding="c", priority=1, correlation_id="7", expiration="900000",
                         headers={"a": {"b": [1]}, "count": -3, "nul": "\0", "ok": True, "text": ODD_TEXT})
        [message] = collector.wait_for(1)
        self.assertEqual((message.topic, message.payload), (f"far/telemetry/{ODD_TEXT}", ODD_BYTES))
        self.assertAlmostEqual(message.properties.pop("message_expiry_interval"), 900, delta=100)
        self.assertEqual(message.properties, {"content_type": "a/b", "response_topic": "replies", "correlation_data": b"7",
                                              "user_property": [("count", "-3"), ("ok", "true"), ("text", ODD_TEXT)]})
        self.godwit.wait_for_error(NAME, "left out")
        self.assertIn("invalid_topic", self.ctl("dead", "list"))

    def test_only_what_is_too_large_is_rejected(self):
        self.start(self.sending() + '[limits]\nmaximum_packet_size = "15 MiB"\n')
        self.godwit.publish([*numbered([0]), ("telemetry/large", bytes(PAYLOAD_BYTES_MAX + 1)), *numbered([1]),
                             ("telemetry/" + "t" * 246, b""), *numbered([2])])
        self.client(self.godwit.port).publish("telemetry/a", qos=1, properties={"user_property": [("a", "b" * 60_000)] * 3})
        self.godwit.publish(numbered([3]))
        self.expect(range(4), rejected=3)
        self.assertEqual(self.godwit.figure(NAME, "failures_total"), 0)


class Faults(RabbitMqTest):
    def test_a_wrong_password_blocks_until_its_file_is_mended(self):
        self.godwit.write("rabbitmq.secret", "hidden but wrong")
        self.start(self.sending())
        self.godwit.publish(numbered([0]))
        self.expect_blocked("403 ACCESS_REFUSED")
        self.godwit.write("rabbitmq.secret", PASSWORD)
        self.expect([0])
        self.assertNotIn("hidden", self.godwit.log())

    def test_a_certificate_is_a_login(self):
        own = server().authority.issue_client(USER)
        self.start(self.secure(password_file="", certificate_file=own.certificate, key_file=own.key))
        self.godwit.publish(numbered([0]))
        self.expect([0])

    def test_odd_password_files_are_read_as_meant(self):
        self.expect_each_to_work(self.sending(**odd) for odd in odd_passwords(self.password_file))

    def test_odd_tls_files_are_read_as_meant(self):
        own = server().authority.issue_client(USER)
        self.expect_each_to_work(self.secure(password_file="", **odd) for odd in odd_tls_files(server().authority, own))

    def test_a_missing_exchange_or_binding_keeps_the_backlog(self):
        self.start(self.sending(exchange="late"))
        self.godwit.publish(numbered(range(40)))
        self.expect_blocked("no exchange 'late'")
        self.assertIn("no exchange 'late'", self.ctl("connectors", "test", NAME, code=1))
        with server().channel() as channel:
            channel.exchange_declare("late", "topic", auto_delete=True)
            channel.queue_bind(self.target.name, "late", "telemetry.d1.*")
        self.godwit.wait(lambda: len(self.godwit.errors(NAME, "no binding for the routing key")) > 2, "three attempts")
        with server().channel() as channel:
            channel.queue_bind(self.target.name, "late", "#")
        self.expect(range(40))
        self.assertEqual(len(self.target.arrived()), 40)

    def test_a_fault_on_the_way_out_repeats_no_incoming_message(self):
        self.start(self.config(out=["unbound"]))
        self.client(self.godwit.port).publish("unbound")
        self.godwit.wait_for_error(NAME, "no binding")
        self.assertEqual(self.godwit.figure(NAME, "failures_total"), 0, "QoS 0 has made a fault")
        collector = self.collect(self.godwit, "telemetry/#")
        self.godwit.publish([("unbound", b"")])
        self.target.send(numbered(range(50)))
        self.godwit.reload(self.receiving(out=["unbound"]))
        collector.wait_for(50)
        self.wait_for_two_more_faults()
        self.assertEqual([number_of(one.payload) for one in collector.messages], list(range(50)))

    def test_a_full_queue_keeps_the_backlog(self):
        self.target.delete()
        self.target = self.queue("small", "telemetry.#", {"x-max-length": 5, "x-overflow": "reject-publish"})
        self.start(self.sending())
        self.godwit.publish(numbered(range(12)))
        self.godwit.wait_for_error(NAME, "a queue is full")
        self.expect(range(12))

    def test_a_deleted_queue_is_read_when_it_is_back(self):
        self.start(self.receiving())
        collector = self.collect(self.godwit, "#")
        self.target.delete()
        self.expect_blocked("no queue 'telemetry'")
        self.queue("telemetry", "telemetry.#").send(numbered([7]))
        self.assertEqual(number_of(collector.wait_for(1)[0].payload), 7)

    def test_an_idle_connection_ends_when_the_heartbeats_do(self):
        proxy = self.enterContext(Proxy(server().port))
        self.start(self.sending(port=proxy.port, timeout_seconds=4))
        proxy.hang()
        self.godwit.wait_for_error(NAME, "gave no answer for 4 s")

    def test_an_alarm_stops_neither_incoming_messages_nor_the_end_of_a_node(self):
        commands = self.queue("commands", "commands.#")
        commands.send([("commands/a", b"")] * 20)
        self.start(self.sending(timeout_seconds=600))
        server().control("set_vm_memory_high_watermark", "0")
        try:
            self.godwit.publish([(topic, payload + b" " * 1_000_000) for topic, payload in numbered(range(12))])
            self.godwit.wait_for_error(NAME, "blocks publishers: low on memory")
            self.godwit.stop()
            self.start(self.sending(in_=["commands"], in_flight_max=2))
            self.godwit.wait_for_figure(NAME, "received_total", 20)
        finally:
            server().control("set_vm_memory_high_watermark", "0.4")
        self.expect(range(12))
        self.assertEqual(self.godwit.figure(NAME, "failures_total"), 0)


class Kills(KillsOut, KillsIn, RabbitMqTest):
    def prepare_out(self):
        return self.target, self.sending()

    def prepare_in(self):
        return self.target, self.receiving()


if __name__ == "__main__":
    unittest.main()
