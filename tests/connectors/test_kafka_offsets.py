"""Where the Kafka connector begins, how it keeps its offsets, and SCRAM as Kafka 4 checks it."""

import os
import unittest
import unittest.mock

import conda_tools

from connectors.streams import NAME
from connectors.targets import kafka
from connectors.targets.kafka_front import PASSWORD, USER, Front
from connectors.test_kafka import MockTest
from connectors.traffic import number_of, numbered


class Offsets(MockTest):
    def begin(self, config):
        self.godwit.start()
        self.here = self.collect(self.godwit, f"{self.target.name}/#")
        self.godwit.reload(config)
        self.godwit.wait_until_up(NAME)

    def numbers(self, count):
        return sorted(number_of(one.payload) for one in self.here.wait_for(count))

    def test_a_new_connector_can_begin_at_the_end_and_misses_nothing_afterwards(self):
        self.target.send(numbered(range(20)))
        self.begin(self.receiving(start_at="end"))
        self.godwit.kill()
        self.target.send(numbered(range(20, 40)))
        self.godwit.start()
        self.assertEqual(self.numbers(20), list(range(20, 40)))

    def test_quiet_partitions_are_committed_at_the_start_and_again_later(self):
        self.target.send(numbered(range(10)))
        self.begin(self.receiving(port=self.proxy.port, timeout_seconds=2))
        self.numbers(10)
        self.godwit.wait(lambda: self.proxy.answered[kafka.OFFSET_COMMIT], "a commit")
        self.godwit.stop()
        before = self.proxy.answered[kafka.OFFSET_COMMIT]
        self.godwit.start()
        for more in (1, 2):
            self.godwit.wait(lambda: self.proxy.answered[kafka.OFFSET_COMMIT] >= before + more, "a commit without a record", 60)

    def test_a_partition_without_a_leader_gets_a_warning(self):
        self.begin(self.receiving(timeout_seconds=4))
        self.cluster.set_leader(self.target, 0, -1)
        self.godwit.wait_for_error(NAME, "1 of the 16 partitions")

    def test_the_lag_shows_what_waits_at_kafka(self):
        self.start('[[queue]]\nclient_id = "slow"\nmessages_max = 10\nwhen_full = "refuse"\n' + self.receiving(in_flight_max=10))
        kept = {"client_id": "slow", "clean": False, "properties": {"session_expiry_interval": 600}}
        self.client(self.godwit.port, f"{self.target.name}/#", **kept).disconnect()
        self.target.send(numbered(range(500)))
        self.godwit.wait(lambda: 400 < self.godwit.figure(NAME, "lag_messages") < 500, "the lag")
        self.client(self.godwit.port, client_id="slow")
        self.godwit.expect_status(NAME, lag=0, received=500)


class Kafka4(MockTest):
    def log_in(self):
        front = self.enterContext(Front(self.cluster, mechanism="SCRAM-SHA-512"))
        front.compares_nonce = True
        self.start(self.sending(port=front.port, user=USER, password_file=self.godwit.write("secret", PASSWORD), sasl_mechanism="SCRAM-SHA-512"))
        self.godwit.publish(numbered(range(3)))

    def test_an_old_library_names_itself_as_the_cause(self):
        self.log_in()
        if kafka.library_version() >= 0x02060100:
            self.expect(range(3))
        else:
            self.expect_blocked("needs 2.6.1 or later")

    def test_a_new_library_logs_in(self):
        library = conda_tools.install(conda_tools.LIBRDKAFKA, "../lib/librdkafka.so.1")
        with unittest.mock.patch.dict(os.environ, LD_PRELOAD=str(library.resolve(strict=True))):
            self.log_in()
        self.expect(range(3))


if __name__ == "__main__":
    unittest.main()
