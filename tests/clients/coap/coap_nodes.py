"""Bases for tests whose node or cluster has a CoAP listener."""

import contextlib
import os
import signal

from kit.administration import Admin, WithClients
from kit.broker import BrokerTest, run, table, wait_until
from kit.broker_cluster import BrokerCluster
from kit.coap import LISTENER, Device
from kit.http_door import SMALL_STORE

LARGEST = 64 * 1024
USER, KEY = "lamp", "sixteen-byte-key"
PSK_LISTENER = table("listener.coaps", bind="127.0.0.1:0", psk_file="keys")
HASTY = table("coap", ack_timeout_milliseconds=10)


def numbered(count):
    return [b"%d" % number for number in range(count)]


@contextlib.contextmanager
def halted(*nodes):
    """Halts processes, so that their input piles up."""
    try:
        for node in nodes:
            node.process.send_signal(signal.SIGSTOP)
            os.waitpid(node.process.pid, os.WUNTRACED)
        yield
    finally:
        for node in nodes:
            node.process.send_signal(signal.SIGCONT)


class CoapTest(WithClients, BrokerTest):
    flags = ()

    def start_coap(self, config="", rules=None, allow_anonymous=True):
        access = table("access", allow_anonymous=allow_anonymous, **({"rules_file": "rules"} if rules else {}))
        self.broker = self.make_broker(config=config + access + table("http", tokens_file="tokens") + SMALL_STORE + LISTENER,
                                       flags=self.flags)
        self.broker.write("rules", rules or "")
        self.broker.write("keys", f"{USER}:{KEY.encode().hex()}\n")
        token = run("token", "tokens", "test", "--role", "all", cwd=self.broker.folder).stdout.strip()
        self.admin = Admin(self.broker.start().http_port, token)

    def device(self, **settings):
        return self.enterContext(Device(self.broker.ports_of("coap")[0], **settings))

    def subscriber(self, *filters):
        return self.connected(self.broker, "", *filters)

    def publish(self, topic, *payloads, **settings):
        publisher = self.connected(self.broker, "")
        for payload in payloads:
            self.assertLess(publisher.publish(topic, payload, qos=1, **settings), 0x80)
        publisher.disconnect()

    def expect_no_more(self, subscriber, topic="t"):
        self.publish(topic, b"the end")
        self.assertEqual(subscriber.receive_message().payload, b"the end")

    def wait_for_fate(self, client_id, reason, topic="t"):
        """Waits until `explain` gives this reason for the fate of a message."""
        wait_until(lambda: self.admin.get("/explain", client_id=client_id, topic=topic)["reason"] == reason,
                   f"the reason {reason} for {client_id}")


class CoapClusterTest(WithClients, BrokerTest):
    def start_cluster(self, config=""):
        self.cluster = BrokerCluster(config + SMALL_STORE + LISTENER).start()
        self.addCleanup(lambda: self.assertEqual(self.cluster.stop(), []))
        return self.cluster.nodes

    def device(self, node, **settings):
        return self.enterContext(Device(self.cluster.port_of(node, "coap"), **settings))

    def admitted(self, node, client_id, **settings):
        """Returns an MQTT client, which tries again while an election is under way."""

        def attempt():
            client, answer = self.attempt(node, client_id, **settings)
            return answer.reason == 0 and client

        return wait_until(attempt, f"a session for {client_id}")
