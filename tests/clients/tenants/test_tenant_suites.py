"""The client tests of the other folders run unchanged for two tenants at once, on three nodes and an edge node.

Both runs of a test use the same client ids, queues and topics, so they fail if the tenants meet.
"""

import fnmatch
import itertools
import pathlib
import sys
import tempfile
import threading
import unittest

from clients.matrix import clients, matrix, scenarios, servers
from kit.broker import TOP, table
from kit.spreader import Spreader
from two_tenants import TenantsTest, at_once

sys.path += [str(TOP / "tests" / "clients" / folder) for folder in ("amqp", "coap", "http")]

import test_amqp_groups
import test_amqp_queues
import test_amqp_subscriptions
import test_coap_clients
import test_coap_cluster
import test_coap_fetch
import test_coap_observe
import test_coap_requests
import test_four_protocols
import test_http_door
import test_http_door_cluster
import test_http_door_queues


class AsTenant:
    """Goes before a test class, whose tests then find a tenant's listeners in the place of their own nodes."""

    _killing = threading.Lock()

    def __init__(self, name, nodes, tenant, meeting):
        super().__init__(name)
        self._nodes, self.tenant, self._meeting, self.cluster = nodes, tenant, meeting, self
        self._folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="godwit-test-")))

    @property
    def broker(self):
        """A test that is written for one node meets another one at each connection."""
        entrance = self.tenant.next()
        entrance.folder = self._folder
        return entrance

    def start_cluster(self, *_, **__):
        return self.tenant.entrances

    start_amqp = start_coap = start_door = start_cluster

    def port_of(self, entrance, kind="http_door"):
        return entrance.ports_of(kind)[0]

    def kill(self, entrance):
        self._meeting.attend()
        with self._killing:
            if entrance.node.runs:
                self._nodes.kill(entrance.node)

    def doCleanups(self):
        self._meeting.attend()  # The connections stay open while the other tenant uses the same names.
        return super().doCleanups()


def borrowing(suite, *patterns):
    """Gives a class those tests of `suite` that the patterns name.

    The others need options of their own, a restart, or the figures and ids that an operator sees.
    """
    as_tenant = type(suite.__name__, (AsTenant, suite), {})

    def add_tests(cls):
        for pattern in patterns:
            names = fnmatch.filter(unittest.defaultTestLoader.getTestCaseNames(suite), f"test_{pattern}")
            if not names:
                raise ValueError(f"{suite} has no test {pattern}")
            for name in names:
                if hasattr(cls, name):
                    raise ValueError(f"{cls} has two tests {name}")
                setattr(cls, name, lambda self, name=name: self.run_for_both(as_tenant, name))
        return cls

    return add_tests


class Borrower(TenantsTest):
    TABLES = table("coap", ack_timeout_milliseconds=60000)  # Some tests leave a notification unanswered.

    def run_for_both(self, suite, name):
        def run(tenant, meeting):
            result = suite(name, self.cluster, tenant, meeting).run(unittest.TestResult())
            return [text for _, text in result.errors + result.failures + result.skipped]

        if faults := [f"{tenant}: {text}" for tenant, texts in at_once(self.tenants, run).items() for text in texts]:
            self.fail("\n".join(faults))


@borrowing(test_http_door.OneThread, "a_state_is_set_*", "parameters_*", "a_stream_has_*")
@borrowing(test_http_door.Framing, "curl_*", "a_body_*")
@borrowing(test_http_door_cluster.ThreeNodes, "a_state_*", "a_queue_*", "a_repeated_*", "a_key_*")
class Http(Borrower):
    pass


@borrowing(test_http_door_queues.Queues, "a_batch_*", "a_repeated_*", "an_acknowledgement_fits_*", "a_retained_*")
class HttpQueues(Borrower):
    pass


@borrowing(test_coap_requests.Requests, "post_*", "a_state_*", "content_*", "max_age_*", "a_repeat_*", "blocks_carry_*")
@borrowing(test_coap_observe.Observe, "the_state_*", "one_notification_*", "a_device_at_*", "a_second_*", "a_large_*")
@borrowing(test_coap_fetch.Fetch, "what_an_observation_*", "libcoap_*")
@borrowing(test_coap_fetch.Cluster, "each_node_*")
@borrowing(test_coap_cluster.ThreeNodes, "a_state_*")
@borrowing(test_coap_clients.OpenSslPlain, "publish", "read", "64_kib")
class Coap(Borrower):
    pass


@borrowing(test_amqp_queues.OneNode, "sender_and_*", "each_message_*", "a_producer_*", "a_settled_*", "a_browser_*")
@borrowing(test_amqp_queues.ThreeNodes, "senders_*")
@borrowing(test_amqp_groups.ThreeNodes, "a_member_*", "another_member_*", "a_durable_*")
@borrowing(test_amqp_subscriptions.ThreeNodes, "*")
@borrowing(test_amqp_subscriptions.OneNode, "the_links_*", "a_lookup_*", "a_closing_*", "a_subscription_*")
class Amqp(Borrower):
    pass


class Signed(test_four_protocols.FourProtocols):
    """Each payload names its tenant, and a reader fails at one that its own tenant has not sent."""

    def send_by_each(self, nodes, label):
        super().send_by_each(nodes, f"{self.tenant.name} {label}")


@borrowing(Signed, "*")
class FourProtocols(Borrower):
    pass


del Signed  # It cannot run without a tenant.


class Libraries(TenantsTest):
    """Each test is a row of the client matrix."""

    def check_row(self, name):
        (row,) = clients.rows(name)

        def run(tenant, meeting):
            spreader = Spreader([one.port for one in tenant.entrances])
            self.addCleanup(spreader.stop)
            doors = servers.Doors({"tcp": spreader.port}, "", "")
            shared = matrix.open_adapter(row, doors, None)
            self.addCleanup(shared.close)

            class Visit(scenarios.Visit):
                _serials = itertools.count(1)  # Both tenants count alike, and so have the same names.

            for scenario in scenarios.SCENARIOS.values():
                meeting.attend()
                scenario(Visit(row, lambda: matrix.open_adapter(row, doors, None), shared))

        at_once(self.tenants, run)

    def test_paho_with_3_1_1(self):
        self.check_row("paho_python_tcp_311")

    def test_paho_with_5_0(self):
        self.check_row("paho_python_tcp_50")

    def test_the_tools_of_mosquitto_with_3_1_1(self):
        self.check_row("mosquitto_tools_tcp_311")

    def test_the_tools_of_mosquitto_with_5_0(self):
        self.check_row("mosquitto_tools_tcp_50")


if __name__ == "__main__":
    unittest.main()
