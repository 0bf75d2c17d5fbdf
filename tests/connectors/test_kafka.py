"""The Kafka connector, against librdkafka's mock cluster.

With GODWIT_TEST_KAFKA=HOST:PORT, the classes Messages and Kills use that server instead.
"""

import functools
import os
import ssl
import time
import unittest

from connectors.harness import connector, example
from connectors.kills import KillsIn, KillsOut
from connectors.streams import NAME, ODD_BYTES, ODD_TEXT, BothKinds, StreamTest
from connectors.targets import kafka
from connectors.targets.kafka_front import PASSWORD, USER, Front
from connectors.traffic import number_of, numbered
from files.forms import odd_passwords, odd_tls_files
from kit.certificates import Authority


class KafkaTest(StreamTest):
    def setUp(self):
        self.cluster = self.make_cluster()
        self.target = self.cluster.topic()
        super().setUp()

    def make_cluster(self):
        real = os.environ.get("GODWIT_TEST_KAFKA")
        return kafka.RealCluster(real) if real else self.enterContext(kafka.MockCluster(3))

    def config(self, port=None, host="127.0.0.1", **options):
        servers = f"{host}:{port}" if port else self.cluster.servers
        return connector(NAME, "kafka", servers=servers, topic=self.target.name, **options)


class MockTest(KafkaTest):
    def make_cluster(self):
        return self.enterContext(kafka.MockCluster())

    @functools.cached_property
    def proxy(self):
        return self.enterContext(Front(self.cluster))

    @functools.cached_property
    def authority(self):
        return Authority(self.make_folder())

    @functools.cached_property
    def tls_front(self):
        return self.enterContext(Front(self.cluster, self.authority))

    def secure(self, **options):
        return self.sending(port=self.tls_front.port, tls=True, **{"ca_file": self.authority.certificate} | options)


class Common(BothKinds, MockTest):
    HUGE_ANSWER_START = (10_000_000).to_bytes(4, "big")
    HUGE_ANSWER_ERROR = "Invalid response size"
    CERTIFICATE_ERROR = "certificate verify failed"


class Messages(KafkaTest):
    def test_the_example_of_the_page(self):
        commands = self.cluster.topic()
        self.start(example("kafka.md", {"kafka-0.example:9092,kafka-1.example:9092": self.cluster.servers,
                                        '"telemetry"': f'"{self.target.name}"', "commands": commands.name}))
        self.godwit.wait_until_up(NAME)  # Only then has it found the end, at which it begins.
        collector = self.collect(self.godwit, f"{commands.name}/+")
        self.godwit.publish(numbered(range(400)))
        self.expect(range(400))
        commands.send([(f"d{device}", b"stop") for device in range(8)])
        self.assertEqual({one.topic for one in collector.wait_for(8)}, {f"{commands.name}/d{device}" for device in range(8)})
        records = self.target.records()
        self.assertEqual([number_of(one["payload"]) for one in records if one["key"] == "d3"], list(range(3, 400, 8)))
        # kcat has chosen its partitions as Java's clients do.
        self.assertEqual(*({(one["key"], one["partition"]) for one in some} for some in (records, commands.records())))

    def test_properties_go_out_and_come_in_at_another_cluster(self):
        self.start(self.sending(key="level3"))
        other = self.start_godwit(self.receiving(local_prefix="far/"))
        collector = self.collect(other, "far/telemetry/+/+")
        client, topic = self.client(self.godwit.port), f"telemetry/a/{ODD_TEXT}"
        properties = {"content_type": "a/b", "response_topic": "replies/7", "correlation_data": b"\xff\0"}
        client.publish(topic, ODD_BYTES, 1,
                       properties=properties | {"user_property": [(ODD_TEXT, ODD_TEXT), ("godwit-topic", "forged"), ("", "")]})
        client.publish("telemetry/empty", b"", 1)
        self.godwit.wait_for_figure(NAME, "delivered_total", 2)
        records = {one["key"]: one for one in self.target.records()}
        self.assertEqual(records[None]["payload"], "")
        self.assertAlmostEqual(records[None]["ts"] / 1000, time.time(), delta=100)
        headers = records[ODD_TEXT]["headers"]
        self.assertEqual((headers["godwit-topic"], headers["content-type"], headers[ODD_TEXT]), (topic, "a/b", ODD_TEXT))
        [message] = collector.wait_for(1)
        self.assertEqual((message.topic, message.payload), (f"far/{topic}", ODD_BYTES))
        self.assertEqual(message.properties, properties | {"user_property": [
            ("godwit-id", headers["godwit-id"]), (ODD_TEXT, ODD_TEXT), ("", ""), ("godwit-via", headers["godwit-via"])]})

    def test_keys_and_headers_that_do_not_fit_mqtt(self):
        self.start(self.receiving())
        collector = self.collect(self.godwit, "#")
        self.target.send([("\0", b"lost its way")], headers={"godwit-topic": "a/#"})
        self.target.send([("\0", b"kept")], headers={"godwit-response-topic": "+"} | {f"h{n}": n for n in range(100)})
        [message] = collector.wait_for(1)
        self.assertEqual((message.topic, message.payload), (self.target.name, b"kept"))
        self.assertEqual(message.properties, {"user_property": [(f"h{n}", str(n)) for n in range(40)]})
        self.godwit.wait_for_figure(NAME, "received_total", 2)
        self.assertIn("invalid_topic", self.ctl("dead", "list"))


class Faults(MockTest):
    def test_a_wrong_password_blocks_until_its_file_is_mended(self):
        self.tls_front.mechanism = "PLAIN"
        login = {"user": USER, "password_file": self.godwit.write("kafka.secret", "hidden but wrong")}
        self.start(self.secure(**login))
        self.godwit.publish(numbered([0]))
        self.expect_blocked("SASL authentication error")
        self.godwit.write("kafka.secret", PASSWORD + "\n")
        self.expect([0])
        for number, mechanism in enumerate(["SCRAM-SHA-256", "SCRAM-SHA-512"], 1):
            self.tls_front.mechanism = mechanism
            self.tls_front.cut()
            self.godwit.reload(self.secure(sasl_mechanism=mechanism, **login))
            self.godwit.publish(numbered([number]))
            self.expect(range(number + 1))
        self.assertNotIn("hidden", self.godwit.log())
        self.assertNotRegex(self.godwit.log(), r"%\d\|", "the library has written to standard error")

    def test_a_certificate_is_a_login(self):
        self.tls_front.tls.verify_mode = ssl.CERT_REQUIRED
        own = self.authority.issue_client(USER)
        self.start(self.secure(certificate_file=own.certificate, key_file=own.key))
        self.godwit.publish(numbered([0]))
        self.expect([0])

    def test_odd_password_files_are_read_as_meant(self):
        self.tls_front.mechanism = "PLAIN"
        file = self.godwit.write("kafka.secret", PASSWORD + "\n")
        self.expect_each_to_work(self.secure(user=USER, **odd) for odd in odd_passwords(file))

    def test_odd_tls_files_are_read_as_meant(self):
        self.tls_front.tls.verify_mode = ssl.CERT_REQUIRED
        own = self.authority.issue_client(USER)
        self.expect_each_to_work(self.secure(**odd) for odd in odd_tls_files(self.authority, own))

    def test_a_topic_that_is_missing_or_denied_keeps_the_backlog(self):
        self.cluster.fail_topic(self.target, kafka.UNKNOWN_TOPIC)
        self.start(self.sending())
        self.godwit.publish(numbered(range(40)))
        self.expect_blocked(f"'{self.target.name}': Broker: Unknown topic")
        self.assertIn("Unknown topic", self.ctl("connectors", "test", NAME, code=1))
        self.cluster.fail_next(kafka.PRODUCE, kafka.TOPIC_DENIED, *[kafka.NOT_ENOUGH_REPLICAS] * 20)
        self.cluster.fail_topic(self.target, 0)
        self.godwit.wait_for_error(NAME, "authorization failed")
        self.expect(range(40))

    def test_only_the_record_that_is_too_large_is_rejected_from_a_batch(self):
        self.proxy.batch_bytes_max = 5000
        self.start(self.sending(port=self.proxy.port, key="level1"))
        self.ctl("connectors", "pause", NAME)
        self.godwit.publish([*numbered(range(5)), ("telemetry/large", bytes(5000)), *numbered(range(5, 10))])
        self.ctl("connectors", "resume", NAME)
        self.expect(range(10), rejected=1)
        self.assertIn("too large", self.ctl("dead", "list"))

    def test_a_record_that_is_larger_than_a_batch_leaves_the_order_as_it_is(self):
        self.proxy.batch_bytes_max = 100_000
        self.start(self.sending(port=self.proxy.port, key="level1"))
        self.godwit.publish([*numbered(range(50)), ("telemetry/large", bytes(100_000)), *numbered(range(50, 100))])
        self.expect(range(100), rejected=1)
        self.assertEqual([number_of(payload) for _, payload in self.target.arrived()], list(range(100)))

    def test_a_new_owner_goes_on_from_the_commit_without_joining_the_group(self):
        self.target.send([("a", b"first")])
        self.start(self.receiving(port=self.proxy.port))
        self.godwit.wait(lambda: self.proxy.answered[kafka.OFFSET_COMMIT], "a commit")
        collector = self.collect(self.godwit, "#")
        self.godwit.stop()
        self.target.send([("a", b"second")])
        self.godwit.start()
        self.assertEqual(collector.wait_for(1)[0].payload, b"second")
        self.assertEqual(self.proxy.answered[kafka.JOIN_GROUP], 0)

    def test_a_commit_that_hangs_does_not_hold_a_stopping_node(self):
        self.proxy.hang([kafka.OFFSET_COMMIT])
        self.target.send(numbered([0]))
        self.start(self.receiving(port=self.proxy.port, timeout_seconds=600))
        self.godwit.wait(lambda: self.proxy.swallowed, "a commit")
        self.proxy.hang()
        self.godwit.stop()
        self.assertTrue(self.godwit.events("connector_stopped", connector=NAME))

    def test_what_came_before_a_fault_is_committed(self):
        self.target = self.cluster.topic(partitions=1)
        self.target.send(numbered([0]))
        self.target.send(numbered([1]))  # The mock answers a fetch with one batch.
        self.cluster.fail_next(kafka.FETCH, 0, *[kafka.TOPIC_DENIED] * 1000)
        # The commit is still being repeated when the fault comes.
        self.cluster.fail_next(kafka.OFFSET_COMMIT, *[kafka.COMMIT_TOO_LARGE] * 3)
        self.start(self.receiving(port=self.proxy.port))
        self.godwit.wait(lambda: self.proxy.answered[kafka.OFFSET_COMMIT] > 3, "a commit")
        self.godwit.wait_for_error(NAME, "cannot read")
        self.assertEqual(self.godwit.figure(NAME, "received_total"), 1)

    def test_two_clusters_do_not_share_their_offsets(self):
        self.target.send(numbered([0]))
        self.start(self.receiving(port=self.proxy.port))
        self.godwit.wait(lambda: self.proxy.answered[kafka.OFFSET_COMMIT], "a commit")
        self.start_godwit(self.receiving()).wait_for_figure(NAME, "received_total", 1)

    def test_refused_reads_and_commits_are_faults(self):
        self.cluster.fail_next(kafka.OFFSET_FETCH, kafka.GROUP_DENIED)
        self.cluster.fail_next(kafka.OFFSET_COMMIT, kafka.UNKNOWN_MEMBER)
        self.target.send(numbered([0]))
        self.start(self.receiving())
        for text in ("Group authorization failed", "a group of its own"):
            self.godwit.wait_for_error(NAME, text)
        self.godwit.wait(lambda: self.godwit.figure(NAME, "received_total") >= 2, "the record to come again")
        # An attempt that has failed may still fetch once, so this error comes only now.
        self.cluster.fail_next(kafka.FETCH, kafka.TOPIC_DENIED)
        self.godwit.wait_for_error(NAME, "Topic authorization failed")


class Kills(KillsOut, KillsIn, KafkaTest):
    def prepare_out(self):
        return self.target, self.sending()

    def prepare_in(self):
        return self.target, self.receiving()


if __name__ == "__main__":
    unittest.main()
