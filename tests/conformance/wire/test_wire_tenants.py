"""Runs each row for two tenants at once, with equal client ids and topics, on three nodes and an edge node."""

import itertools
import unittest

import rows
import test_wire_rows
from clients.tenants.two_tenants import TenantCluster, at_once
from kit.broker import DEADLINE_SECONDS
from kit.mqtt_packets import V5
from servers import Visit
from wire_client import check, check_equal

NOT_AUTHORIZED, FILTER_INVALID, TOPIC_INVALID = 0x87, 0x8F, 0x90
FAILURE = 0x80  # A SUBACK of 3.1.1 has no other code for a refusal.
STRING_BYTES_MAX = 65535


def the_longest_topic_is_shorter_by_the_mount(server, version):
    topic = server.topic("x" * STRING_BYTES_MAX)[: STRING_BYTES_MAX - len(server.tenant.mount)]
    subscriber, publisher = server.connect("subscriber", version), server.connect("publisher", version)
    check_equal(subscriber.subscribe(topic), [0], "codes")
    publisher.publish(topic, b"long", qos=1)
    check(subscriber.message(b"long").topic == topic, "another topic")
    publisher.send_publish(topic + "x", b"too long", qos=1)
    publisher.expect_disconnect(TOPIC_INVALID)
    subscriber.send_subscribe(topic + "x")
    subscriber.expect_disconnect(FILTER_INVALID)


def dollar_topics_are_refused(server, version=V5):
    topic, refused = f"${server.id()}/x", NOT_AUTHORIZED if version == V5 else FAILURE
    watcher, publisher = server.connect("watcher", version), server.connect("publisher")
    check_equal(watcher.subscribe(topic, f"+/{server.id()}", qos=1), [refused, 1], "codes")
    check_equal(publisher.publish(f"$x/{server.id()}", b"dollar", qos=1, retain=True), NOT_AUTHORIZED, "code")
    publisher.publish(f"x/{server.id()}", b"plain", qos=1)
    watcher.message(b"plain")
    watcher.expect_silence()


def a_share_takes_every_filter_but_one_with_a_dollar(server):
    wild, named, publisher = (server.connect(name) for name in ("wild", "named", "publisher"))
    wild.subscribe("$share/wild/#", qos=1)
    codes = named.subscribe(f"$share/named/${server.id()}/#", f"$share/empty//{server.id()}", qos=1)
    check_equal(codes, [NOT_AUTHORIZED, 1], "codes")
    publisher.publish(f"/{server.id()}", b"empty level", qos=1)
    publisher.publish(server.topic("t"), b"plain", qos=1)
    named.messages(b"empty level")
    named.expect_silence()
    wild.messages(b"empty level", b"plain")
    wild.expect_silence()


# By docs/tenants.md these rows cannot hold for a tenant. Each has a function that runs in its place.
DIFFERENT = {
    # The mount counts for the length of a topic.
    "a_topic_of_65535_bytes_works": the_longest_topic_is_shorter_by_the_mount,
    # Topics and filters that begin with `$` are refused.
    "clients_may_publish_to_other_dollar_topics": dollar_topics_are_refused,
    "wildcards_at_the_beginning_do_not_take_dollar_topics": dollar_topics_are_refused,
    "the_filter_of_a_share_is_a_filter": a_share_takes_every_filter_but_one_with_a_dollar,
}


class TenantVisit(Visit):
    """Its connections stay open until the visit of the other tenant ends too."""

    ASIDE = "aside-"  # A tenant has no topics that begin with `$`.

    def __init__(self, tenant, serial, meeting):
        ports = (tenant.next().port for _ in itertools.count())
        super().__init__(ports, DEADLINE_SECONDS, strict=True, is_spread=True, serial=serial)
        self.tenant, self._meeting = tenant, meeting

    def __exit__(self, *_):
        self._meeting.attend()
        super().__exit__()


class GodwitTenants:
    def start(self):
        self.cluster = TenantCluster(kinds=["tcp"]).__enter__()
        return self

    def stop(self):
        self.cluster.__exit__()  # It raises an error for a fault.


class TenantRows(test_wire_rows.OnCluster):
    server = GodwitTenants
    threads = 24
    _serials = itertools.count(1)

    @classmethod
    def for_both(cls, function):
        """Calls `function(visit)` for both tenants at once. Their visits have the same names."""
        serial = next(cls._serials)
        return at_once(cls.running.cluster.tenants, lambda tenant, meeting: function(TenantVisit(tenant, serial, meeting)))

    @classmethod
    def faults_of(cls, item):
        item = item._replace(run=DIFFERENT.get(item.name, item.run))
        return {name if case is None else f"{name}, {case}": fault
                for case in rows.cases_of(item)
                for name, fault in cls.for_both(lambda visit: rows.fault(item, case, visit)).items()}

    def test_the_visits_have_equal_names_and_are_in_their_tenants(self):
        admin = self.running.cluster.admin

        def look(visit):
            with visit:
                visit.connect("seen", **visit.KEPT).publish(visit.topic("seen"), b"x", qos=1, retain=True)
                self.assertEqual(admin.column("client_id", "/sessions", search=visit.tenant.full_id(visit.id("seen"))),
                                 [f"$tenant/{visit.tenant.name}/{visit.id('seen')}"])
                admin.get("/retained/message", topic=f"tenants/{visit.tenant.name}/{visit.topic('seen')}")
                return visit.id(), visit.topic("seen")

        names = self.for_both(look)
        self.assertEqual(names["acme"], names["acme2"])

    def test_the_rows_that_differ_exist(self):
        self.assertLessEqual(DIFFERENT.keys(), test_wire_rows.ROWS.keys())


for _item in test_wire_rows.ROWS.values():
    setattr(TenantRows, f"test_{_item.name}", lambda self, item=_item: self.run_row(item))

if __name__ == "__main__":
    unittest.main()
