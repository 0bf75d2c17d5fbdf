"""The tests that Kafka and RabbitMQ both pass."""

from connectors.harness import ConnectorTest
from connectors.proxy import Server
from connectors.traffic import number_of, numbered
from kit.certificates import Authority
from kit.reserved_ports import reserve_ports

NAME = "events"
ODD_TEXT = "a\"b'c\r\nd"
ODD_BYTES = b"\"'\r\n\0\xff"


class StreamTest(ConnectorTest):
    """A subclass has a `target`, and `config(port, **options)`, which returns a connector for it."""

    def setUp(self):
        self.godwit = self.make_godwit()

    def start(self, config):
        self.godwit.configure(config)
        self.godwit.start()
        self.godwit.wait(lambda: self.godwit.events("connector_ready") or self.godwit.errors(NAME), "an attempt")

    def sending(self, **options):
        return self.config(out=["telemetry/#"], **options)

    def receiving(self, **options):
        return self.config(in_=[self.target.name], **options)

    def ctl(self, *words, code=0):
        return self.godwit.ctl(*words, code=code)

    def expect_blocked(self, text):
        self.godwit.wait_for_error(NAME, text)
        self.godwit.wait(lambda: "blocked" in self.ctl("connectors", "show", NAME), f"a block by {text}")

    def expect_each_to_work(self, configs):
        for number, config in enumerate(configs):
            self.godwit.stop()
            self.start(config)
            self.ctl("connectors", "test", NAME)
            self.godwit.publish(numbered([number]))
            self.expect(range(number + 1))

    def wait_for_two_more_faults(self):
        enough = len(self.godwit.events("connector_failed")) + 2
        self.godwit.wait(lambda: len(self.godwit.events("connector_failed")) >= enough, "two more attempts")

    def expect(self, numbers, rejected=0):
        """Waits until just these have arrived, and the queue is empty."""
        self.godwit.wait(lambda: {number_of(payload) for _, payload in self.target.arrived()} == set(numbers), "the messages")
        self.godwit.wait_for_figure(NAME, "waiting_messages", 0)
        self.godwit.wait_for_figure(NAME, "rejected_total", rejected)


class BothKinds:
    """The class also has a `proxy` that can hang, and `secure(host, **options)`, which sends by TLS."""

    def test_a_backlog_waits_for_a_target_that_is_down(self):
        self.start(self.sending(port=reserve_ports(1)[0]))
        self.godwit.publish(numbered(range(50)))
        self.assertIn("Connection refused", self.godwit.wait_for_error(NAME, "cannot connect"))
        self.godwit.reload(self.sending())
        self.expect(range(50))

    def test_a_target_that_hangs_fails_no_message(self):
        self.start(self.sending(port=self.proxy.port, timeout_seconds=3))
        self.proxy.hang()
        self.godwit.publish(numbered(range(50)))
        self.godwit.wait_for_error(NAME, "gave no answer")
        self.proxy.resume()
        self.expect(range(50))

    def test_a_target_that_hangs_does_not_hold_a_stopping_node(self):
        self.start(self.sending(port=self.proxy.port, timeout_seconds=600))
        self.proxy.hang()
        self.godwit.publish(numbered(range(50)))
        self.godwit.wait(lambda: self.proxy.swallowed, "a message")
        self.godwit.stop()
        self.proxy.swallowed = 0
        self.godwit.start()
        self.godwit.wait(lambda: self.proxy.swallowed, "a login")
        self.godwit.stop()
        self.assertEqual(len(self.godwit.events("connector_stopped", connector=NAME)), 2)
        self.start(self.sending())
        self.expect(range(50))

    def test_an_answer_of_ten_megabytes_is_refused(self):
        def serve(connection):
            connection.recv(1000)
            connection.sendall(self.HUGE_ANSWER_START + bytes(10_000_000))

        self.start(self.sending(port=self.enterContext(Server(serve)).port))
        self.godwit.publish(numbered([0]))
        self.godwit.wait_for_error(NAME, self.HUGE_ANSWER_ERROR)
        self.godwit.reload(self.sending())
        self.expect([0])

    def expect_distrust(self, config):
        self.start(config)
        self.godwit.publish(numbered([0]))
        self.expect_blocked(self.CERTIFICATE_ERROR)
        self.assertEqual(self.target.arrived(), [])
        self.godwit.reload(self.secure())
        self.expect([0])

    def test_a_certificate_of_another_authority_is_refused(self):
        self.expect_distrust(self.secure(ca_file=Authority(self.make_folder(), "other").certificate))

    def test_a_certificate_for_another_host_is_refused(self):
        self.expect_distrust(self.secure(host="localhost"))

    def test_what_went_out_does_not_come_in_again(self):
        self.start(self.sending(in_=[self.target.name]))
        collector = self.collect(self.godwit, "#")
        self.godwit.publish([("telemetry/a", b"ours")])
        self.godwit.wait_for_figure(NAME, "delivered_total", 1)
        self.target.send([("telemetry/a", b"theirs")], headers={"godwit-via": "one,two"})
        ours, theirs = collector.wait_for(2)
        self.assertEqual([ours.payload, theirs.payload], [b"ours", b"theirs"])
        self.assertEqual(theirs.properties["user_property"], [("godwit-via", "one"), ("godwit-via", "two")])

    def test_the_target_keeps_what_the_broker_has_not_taken(self):
        self.start(self.receiving(in_flight_max=5) + '[[queue]]\nclient_id = "slow"\nmessages_max = 10\nwhen_full = "refuse"\n')
        self.client(self.godwit.port, "#", client_id="slow", properties={"session_expiry_interval": 600}).disconnect()
        filler = self.client(self.godwit.port)
        self.godwit.wait(lambda: filler.publish("filler", qos=1) == 0x97, "a full queue")
        collector = self.collect(self.godwit, "#")
        self.target.send(numbered(range(50)))
        self.godwit.wait_for_error(NAME, "refuse")
        self.godwit.stop()
        self.godwit.start()
        self.client(self.godwit.port, client_id="slow")
        self.godwit.wait(lambda: {number_of(one.payload) for one in collector.messages} == set(range(50)), "the messages")

    def test_a_message_that_is_too_large_for_the_broker_becomes_a_dead_letter(self):
        self.start(self.receiving())
        collector = self.collect(self.godwit, "#")
        self.target.send([("telemetry/a", b"x" * 10_000_000)])
        self.godwit.wait_for_figure(NAME, "received_total", 1)
        self.target.send([("telemetry/b", b"next")])  # Kafka's mock keeps nothing more in the first partition.
        self.assertEqual(collector.wait_for(1)[0].payload, b"next")
        self.assertIn("invalid_size", self.ctl("dead", "list"))

    def test_a_trial_takes_nothing(self):
        self.start(self.receiving())
        collector = self.collect(self.godwit, "#")
        self.ctl("connectors", "pause", NAME)
        self.target.send(numbered([7]))
        self.ctl("connectors", "test", NAME)
        self.ctl("connectors", "resume", NAME)
        self.assertEqual(number_of(collector.wait_for(1)[0].payload), 7)
