"""Streams, the delivery limit and the MQTT port of RabbitMQ 4."""

import functools
import unittest

from connectors.harness import connector
from connectors.streams import NAME, StreamTest
from connectors.targets.rabbitmq import PASSWORD, USER, Queue, RabbitMq
from connectors.traffic import number_of, numbered

STREAM, QUORUM = {"x-queue-type": "stream"}, {"x-queue-type": "quorum"}
SLOW = {"client_id": "slow", "clean": False, "properties": {"session_expiry_interval": 600}}


@functools.cache
def server():
    return unittest.enterModuleContext(RabbitMq(is_version_4=True))


def commands(numbers):
    return [("commands/a", payload) for _, payload in numbered(numbers)]


class Version4(StreamTest):
    def queue(self, name, key, arguments=None):
        return self.enterContext(Queue(server(), name, key, arguments))

    def config(self, **options):
        return connector(NAME, "rabbitmq", url=f"amqp://{USER}@127.0.0.1:{server().port}",
                         password_file=self.godwit.write("secret", PASSWORD), **options)

    def send(self, queue, numbers):
        """A stream takes no transaction."""
        with server().channel() as channel:
            channel.confirm_delivery()
            for _, payload in numbered(numbers):
                channel.basic_publish("", queue.name, payload)

    def test_a_stream_goes_on_where_it_was_left(self):
        stream, quorum = self.queue("commands", "none", STREAM), self.queue("other", "none", QUORUM)
        self.start(self.config(in_=["other", "commands"]))
        here = self.collect(self.godwit, "commands", "other")
        for first, end in ((0, self.godwit.kill), (20, self.godwit.stop), (40, self.godwit.kill)):
            end()  # The first time, the stream has brought nothing yet.
            self.send(stream, range(first, first + 10))
            self.godwit.start().wait_until_up(NAME)
            self.send(stream, range(first + 10, first + 20))
            self.godwit.wait(lambda: {number_of(one.payload) for one in here.messages} == set(range(first + 20)), "the messages")
        self.godwit.stop()
        before = len(here.messages)
        self.godwit.start().wait_until_up(NAME)
        self.send(stream, [60])
        self.godwit.wait(lambda: number_of(here.messages[-1].payload) == 60, "the last message")
        self.assertNotIn(0, [number_of(one.payload) for one in here.messages[before:]])
        self.send(quorum, [61])
        self.godwit.wait(lambda: number_of(here.messages[-1].payload) == 61, "the other queue")

    def test_a_stream_can_begin_at_its_oldest_message(self):
        self.send(self.queue("commands", "none", STREAM), range(5))
        self.godwit.start()
        here = self.collect(self.godwit, "commands")
        self.godwit.reload(self.config(in_=["commands"], start_at="oldest"))
        self.assertEqual([number_of(one.payload) for one in here.wait_for(5)], list(range(5)))

    def test_faults_of_out_cost_no_delivery_of_in(self):
        source = self.queue("commands", "commands.#", QUORUM | {"x-delivery-limit": 3})
        self.target = self.queue("telemetry", "telemetry.#", {"x-max-length": 1, "x-overflow": "reject-publish"})
        self.start('[[queue]]\nclient_id = "slow"\nmessages_max = 10\nwhen_full = "refuse"\n'
                   + self.config(in_=["commands"], out=["telemetry/#"], in_flight_max=200))
        slow = self.client(self.godwit.port, "commands/#", **SLOW)
        slow.disconnect()
        source.send(commands(range(1000)))
        self.godwit.wait_for_error(NAME, "this broker refuses")
        self.godwit.publish(numbered(range(3)))
        self.godwit.wait(lambda: len(self.godwit.errors(NAME, "a queue is full")) >= 8, "more faults than the limit", 60)
        slow = self.client(self.godwit.port, **SLOW)
        self.assertEqual(sorted(number_of(slow.receive_message().payload) for _ in range(1000)), list(range(1000)))
        self.expect(range(3))

    def test_a_topic_without_a_binding_holds_nothing_up(self):
        self.target = self.queue("telemetry", "telemetry.*.*")
        self.start(self.sending(tries_max=3))
        self.godwit.publish([("telemetry/odd", payload) if number_of(payload) % 100 == 50 else (topic, payload)
                             for topic, payload in numbered(range(1000))])
        self.expect([number for number in range(1000) if number % 100 != 50], rejected=10)

    def test_a_topic_whose_dots_have_become_slashes_is_a_letter(self):
        self.start(connector(NAME, "mqtt", url=f"mqtt://{USER}@127.0.0.1:{server().mqtt_port}", in_=["v1.0/#"],
                             password_file=self.godwit.write("secret", PASSWORD), session_expiry_seconds=0))
        letters = self.collect(self.godwit, "$dead/#")
        self.client(server().mqtt_port, client_id="device", user_name=USER, password=PASSWORD.encode()).publish("v1.0/a", b"x", qos=1)
        self.assertEqual(letters.wait_for(1)[0].topic, "$dead/invalid_topic/v1%2f0%2fa")


if __name__ == "__main__":
    unittest.main()
