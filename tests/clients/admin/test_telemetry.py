"""The stages of messages are in /metrics in both formats, and spans reach a collector over gRPC."""

import tempfile
import time
import unittest
import urllib.request

from prometheus_client import parser
from prometheus_client.openmetrics import parser as open_metrics

from kit.administration import HOSTILE, AdminOfCluster, AdminOfOne
from kit.broker import DEADLINE_SECONDS, run, wait_until
from kit.certificates import Authority
from kit.members import KEPT, address_of
from kit.reserved_ports import HOST
from otlp_collector import Collector

TRACE, PARENT = "00112233445566778899aabbccddeeff", "0123456789abcdef"
CONTEXT = ("traceparent", f"00-{TRACE}-{PARENT}-01")
TRACED = {"user_property": CONTEXT}


def scrape(port, accept):
    request = urllib.request.Request(f"http://{HOST}:{port}/metrics", headers={"Accept": accept})
    with urllib.request.urlopen(request, timeout=DEADLINE_SECONDS) as answer:
        return answer.read().decode()


def samples_in(families):
    return {(one.name, *sorted(one.labels.items())): one.value for family in families for one in family.samples}


class ThreeNodes(AdminOfCluster):
    def test_a_message_has_its_stages_and_spans_and_keeps_its_traceparent(self):
        collector = self.enterContext(Collector())
        nodes = self.start_steered(**{"tracing.endpoint": f"{HOST}:{collector.port}"})
        reader = self.connected(nodes[1], "reader", "#", **KEPT)
        topic = HOSTILE + "\u20ac" * 100
        before, context = time.time(), [CONTEXT, ("tracestate", "a=1"), ("tracestate", "b=2")]
        self.connected(nodes[0], "publisher").publish(topic, b"secret", qos=1, properties={"user_property": context})
        self.assertEqual(reader.receive_message().properties["user_property"], context)
        self.wait(lambda: len(collector.spans) == 2, "both spans")
        deliver, publish = sorted(collector.spans, key=lambda span: span["name"])
        for span, name, node, client, events in (
                (publish, "publish", nodes[0], "publisher", ["received", "routed", "acknowledged"]),
                (deliver, "deliver", nodes[1], "reader", ["delivered"])):
            wanted = {"trace": TRACE, "parent": PARENT, "name": name, "events": events, "service.name": "godwit",
                      "service.instance.id": address_of(node), "messaging.client.id": client, "messaging.mqtt.qos": 1,
                      "messaging.message.body.size": 6, "messaging.operation.name": name, "state": "a=1,b=2",
                      "messaging.destination.name": topic.encode()[:256].decode(errors="ignore")}
            self.assertEqual({key: span[key] for key in wanted}, wanted)
            self.assertTrue(before - 60 < span["begin"] <= span["end"] < time.time() + 60, span)
        self.assertNotEqual(publish["id"], deliver["id"])

        counted = set()
        for node in nodes:
            strict = samples_in(open_metrics.text_string_to_metric_families(
                scrape(node.ports.http, "application/openmetrics-text")))
            self.assertEqual(strict.keys(),
                             samples_in(parser.text_string_to_metric_families(scrape(node.ports.http, "*/*"))).keys())
            counted |= {key[1][1] for key, count in strict.items()
                        if key[0] == "godwit_message_stage_seconds_count" and count}
        self.assertEqual(counted, {"received", "routed", "synced", "committed", "delivered", "acknowledged"})


class OneNode(AdminOfOne):
    def start_tracing(self, collector, *settings):
        self.start_with_admin(f"tracing.endpoint={HOST}:{collector.port}", *settings)
        self.publisher = self.connected(self.broker, "publisher")

    def spans(self, outcome):
        return self.broker.metric("godwit_spans_total", outcome=outcome)

    def test_untraced_messages_are_sampled_and_the_last_spans_leave_at_a_stop(self):
        collector = self.enterContext(Collector())
        self.start_tracing(collector, "tracing.untraced_one_in=10")
        for _ in range(30):
            self.publisher.publish("a", qos=1)
        wait_until(lambda: self.spans("exported") == 3, "the spans")
        self.assertEqual([span["parent"] for span in collector.spans], [""] * 3)
        self.assertEqual(len({span["trace"] for span in collector.spans}), 3)
        self.publisher.publish("a", qos=1, properties=TRACED)
        self.broker.stop()
        self.assertEqual(collector.spans[-1]["trace"], TRACE)

    def test_clients_cannot_ask_for_more_than_the_limit(self):
        self.start_tracing(self.enterContext(Collector()), "tracing.spans_per_second_max=2")
        for _ in range(1000):
            self.publisher.send_publish("a", properties=TRACED)
        wait_until(lambda: self.spans("exported") + self.spans("dropped") == 1000, "the spans")
        self.assertGreater(self.spans("dropped"), 900)

    def test_a_collector_that_hangs_costs_only_spans(self):
        collector = self.enterContext(Collector())
        collector.answers.clear()
        self.start_tracing(collector, "tracing.spans_per_second_max=100000")
        self.publisher.publish("a", qos=1, properties=TRACED)
        wait_until(lambda: collector.spans, "the first request")
        for _ in range(20_000):
            self.publisher.send_publish("a", properties=TRACED)
        self.assertEqual(self.publisher.publish("a", qos=1), 0)
        self.assertGreater(self.spans("dropped"), 0)
        self.broker.stop()

    def test_rejected_spans_are_counted_and_logged_once(self):
        collector = self.enterContext(Collector())
        collector.response = b"\x0a\x08\x08\x01\x12\x04full"  # One span is rejected.
        self.start_tracing(collector)
        for count in (1, 2):
            self.publisher.publish("a", qos=1, properties=TRACED)
            wait_until(lambda: self.spans("failed") == count, "the failure")
        collector.response = b""
        self.publisher.publish("a", qos=1, properties=TRACED)
        self.broker.wait_for_event("span_export_works")
        self.assertEqual([event["detail"] for event in self.broker.events("span_export_failed")], ["full"])

    def test_a_collector_with_tls_needs_a_certificate_of_the_named_authority(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        trusted, other = Authority(folder), Authority(folder, "other")
        with Collector(other.issue("impostor")) as impostor:
            self.start_tracing(impostor, f"tracing.ca_file={trusted.certificate}")
            self.publisher.publish("a", qos=1, properties=TRACED)
            self.broker.wait_for_event("span_export_failed")
            self.assertEqual(impostor.spans, [])
        collector = self.enterContext(Collector(trusted.issue("collector")))
        self.start_tracing(collector, f"tracing.ca_file={trusted.certificate}")
        self.publisher.publish("a", qos=1, properties=TRACED)
        wait_until(lambda: self.spans("exported") == 1, "the span")

    def test_a_wrong_setting_stops_the_start(self):
        for setting, words in (("endpoint=http://collector:4317", "without http://"), ("endpoint=collector", "NAME:PORT"),
                               ("ca_file=nowhere", "nowhere"), (f"ca_file={__file__}", "no certificate")):
            done = run("config", "check", "--development", "--set", f"tracing.{setting}")
            self.assertEqual(done.returncode, 2, setting)
            self.assertIn(words, done.stdout + done.stderr)


if __name__ == "__main__":
    unittest.main()
