"""Two tenants with equal users, client ids and topics share three nodes and an edge node with a backend.

Each step is done for both tenants before the next one, and each payload names its tenant.
"""

import json
import unittest

from clients.amqp import jms
from connectors.harness import connector
from connectors.past import DELAYED, history, pairs_of, take
from guards.sites import SECRET
from kit import amqp, coap, http_door
from kit import mqtt_packets as mqtt
from kit.broker import table, wait_until
from kit.members import KEPT
from kit.raw_client import RawClient
from two_tenants import BACKEND, TenantsTest

USER, OTHER_USER = "app", "lamp"
NOT_AUTHORIZED = 0x87
END = b"the end"
LARGE = bytes(range(256)) * 400  # A payload above 32 KiB takes its own way between the nodes.


def own(tenant, text=""):
    return f"{text} of {tenant.name};".encode()


def until_end(client):
    return list(iter(lambda: (one := client.receive_message()).payload != END and one, False))


class Clients(TenantsTest):
    USERS = (USER, OTHER_USER, BACKEND)
    TABLES = (table("mqtt", queue_prefix=True, client_events=True) + DELAYED + history(out=["tenants/+/past/#"])
              + table("[queue]", client_id="short", messages_max=1, dead_letters=True)
              + connector("alarms", "local", out=["tenants/+/alarm"],
                          select="select 'tenants/' || level2 || '/seen' as topic, topic as payload from message"))

    def attempt(self, side, client_id="", version=mqtt.V5, user=USER, at=None, **settings):
        client = self.enterContext(RawClient((at or side.next()).port, version=version))
        user = user if side.name else BACKEND
        client.connack = client.connect(client_id, user_name=user, password=user and SECRET.encode(), **settings)
        return client

    def connect(self, side, client_id="", *filters, qos=1, **settings):
        client = self.attempt(side, client_id, **settings)
        self.assertEqual(client.connack.reason, 0)
        if filters:
            client.send_subscribe(*filters, qos=qos)
            self.assertEqual(client.expect_past_messages(mqtt.SUBACK).reasons, [qos] * len(filters))
        return client

    def both(self, *arguments, **settings):
        return {tenant: self.connect(tenant, *arguments, **settings) for tenant in self.tenants}

    def backend(self, *filters):
        return self.connect(self.cluster.backend, "", *filters)

    def publish(self, side, topic, *payloads, qos=1, **settings):
        publisher = self.connect(side)
        for payload in payloads:
            self.assertLess(publisher.publish(topic, payload, qos, **settings), 0x80)
        publisher.disconnect()

    def publish_own(self, topic, text="", **settings):
        for tenant in self.tenants:
            self.publish(tenant, topic, own(tenant, text), **settings)

    def rest(self, side, client, topic):
        """Returns the topics and payloads that a client gets before a message that is published now."""
        self.publish(side, topic, END)
        return pairs_of(until_end(client))

    def expect_own(self, clients, topic, text=""):
        """Each client gets the one message of its tenant, and no other."""
        for tenant, client in clients.items():
            self.assertEqual(pairs_of([client.receive_message()]), [(topic, own(tenant, text))])
        for tenant, client in clients.items():
            self.assertEqual(self.rest(tenant, client, topic), [])

    def door(self, tenant, user=USER):
        return self.enterContext(http_door.DoorClient(tenant.next().ports_of("http_door")[0], http_door.login(user, SECRET)))

    def device(self, tenant, user=USER):
        """Returns a CoAP device, and the query that has its login."""
        device = self.enterContext(coap.Device(tenant.next().ports_of("coap")[0]))
        return device, "login=" + device.request(coap.POST, f"/login?user={user}", SECRET.encode()).expect("2.04").payload.decode()

    def amqp(self, tenant, user=USER):
        return self.enterContext(amqp.AmqpClient(tenant.next().ports_of("amqp")[0], (user, SECRET)))

    def session_ids(self, tenant):
        return self.cluster.admin.column("client_id", "/sessions", search=tenant.full_id(""))


class Mqtt:
    def test_a_client_id_is_taken_over_only_within_its_tenant(self):
        first = self.tenants[0]
        clients = self.both("dev1", "t", **KEPT)
        for tenant, client in clients.items():
            self.assertFalse(client.connack.session_present)
            self.assertEqual(self.session_ids(tenant), [f"$tenant/{tenant.name}/dev1"])
        self.connect(self.cluster.backend, "dev1")
        old, clients[first] = clients[first], self.connect(first, "dev1", **KEPT)
        self.assertEqual([one.reason for one in old.expect_closed()], [0x8E])
        self.publish_own("t")
        self.expect_own(clients, "t")

    def test_only_a_client_id_of_the_broker_names_a_tenant(self):
        first, second = self.tenants
        client = self.connect(first, "dev1")
        for side in (first, second, self.cluster.backend):
            self.assertEqual(self.attempt(side, first.full_id("dev1")).connack.reason, 0x85)
        client.ping()
        self.assertNotIn(first.name, self.connect(first).connack.properties["assigned_client_identifier"])

    def test_each_qos_of_each_version_reaches_every_node(self):
        for version in (mqtt.V311, mqtt.V5):
            readers = [self.both(f"reader{number}", "#", qos=2, version=version) for number in range(4)]
            publishers = self.both("publisher", version=version)
            for qos in (0, 1, 2):
                for tenant, publisher in publishers.items():
                    publisher.publish("a/b", own(tenant, qos), qos)
                for tenant, client in (pair for both in readers for pair in both.items()):
                    found = client.receive_message()
                    self.assertEqual((found.topic, found.payload, found.qos), ("a/b", own(tenant, qos), qos))

    def test_a_will_stays_in_its_tenant(self):
        backend = self.backend(*(one.mount + "#" for one in self.tenants))
        watchers = self.both("watcher", "#")
        for settings in ({}, KEPT):
            mortals = [self.connect(one, "mortal", will=mqtt.Will("gone", own(one), 1, properties={"response_topic": "re"}), **settings)
                       for one in self.tenants]
            for tenant, mortal in zip(self.tenants, mortals):
                mortal.cut()
                for client, mount in ((watchers[tenant], ""), (backend, tenant.mount)):
                    will = client.receive_message()
                    self.assertEqual((will.topic, will.payload, will.properties["response_topic"]), (mount + "gone", own(tenant), mount + "re"))

    def test_retained_messages_are_kept_and_removed_apart(self):
        first, second = self.tenants
        self.publish_own("state", retain=True)
        self.expect_own(self.both("late", "#"), "state")
        self.publish(first, "state", b"", retain=True)
        self.expect_own({second: self.connect(second, "later", "+")}, "state")
        self.assertEqual(self.rest(first, self.connect(first, "later", "+"), "state"), [])

    def test_groups_of_one_name_are_two_groups(self):
        for shared, group in (("$share/g/jobs", "g"), ("$queue/jobs", "$queue")):
            members = self.both("member", shared)
            outsider = self.backend(f"$share/{group}/{self.tenants[0].mount}jobs")
            for tenant in self.tenants:
                self.assertIn(f"$share/$tenant:{tenant.name}:{group}/{tenant.mount}jobs", self.cluster.admin.column("filter", "/groups"))
                self.publish(tenant, "jobs", *(own(tenant, number) for number in range(6)))
            for tenant, client in (*members.items(), (self.tenants[0], outsider)):
                topic = tenant.mount + "jobs" if client is outsider else "jobs"
                self.assertEqual(pairs_of(client.receive_message() for _ in range(6)), [(topic, own(tenant, one)) for one in range(6)])

    def test_topic_aliases_work_in_both_directions(self):
        readers, publishers = self.both("reader", "#", properties={"topic_alias_maximum": 1}), self.both("publisher")
        for number, topic in enumerate(("a/long/topic", "", "")):
            for tenant, publisher in publishers.items():
                publisher.publish(topic, own(tenant, number), 1, properties={"topic_alias": 1})
            for tenant, reader in readers.items():
                found = reader.receive_message()
                self.assertEqual((found.topic, found.properties["topic_alias"], found.payload), (topic, 1, own(tenant, number)))

    def test_subscription_identifiers_follow_their_filters(self):
        readers = self.both("reader", **KEPT)
        for number, reader in enumerate(readers.values()):
            for identifier, topic_filter in enumerate(("#", "a/+", "b"), start=10 * number + 1):
                reader.subscribe(topic_filter, qos=1, properties={"subscription_identifier": identifier})
        self.publish_own("a/b")
        self.assertEqual([sorted(one.receive_message().identifiers) for one in readers.values()], [[1, 2], [11, 12]])

    def test_a_large_payload_arrives_live_queued_and_retained(self):
        live = self.both("live", "large")
        for client in self.both("away", "large", **KEPT).values():
            client.disconnect()
        for tenant in self.tenants:
            self.publish(tenant, "large", own(tenant) + LARGE, retain=True)
        for clients in (live, self.both("away", **KEPT), self.both("late", "large")):
            for tenant, client in clients.items():
                found = client.receive_message()
                self.assertEqual((found.topic, found.payload == own(tenant) + LARGE), ("large", True))

    def test_the_mount_does_not_count_for_the_maximum_packet_size_of_a_client(self):
        size, head = 100, 12  # The head has the topic `t`, a packet id, and the Response Topic `r`.
        for settings in ({}, KEPT):
            properties = settings.get("properties", {}) | {"maximum_packet_size": size}
            for tenant, client in self.both("small", "t", **settings | {"properties": properties}).items():
                self.publish(tenant, "t", bytes(size - head + 1), bytes(size - head), properties={"response_topic": "r"})
                self.assertEqual([len(payload) for _, payload in self.rest(tenant, client, "t")], [size - head])

    def test_the_mount_counts_for_the_bytes_of_a_topic_but_not_for_its_levels(self):
        for tenant in self.tenants:
            for longest, more in (("x" * (65535 - len(tenant.mount)), "x"), ("a/" * 127 + "a", "/a")):
                reader, publisher = self.connect(tenant, "reader", longest), self.connect(tenant, "publisher")
                self.assertEqual(publisher.publish(longest, b"fits", 1), 0)
                self.assertTrue(reader.receive_message().topic == longest)
                publisher.send_publish(longest + more, b"too long", 1)
                reader.send_subscribe(longest + more)
                self.assertEqual([one.reason for client in (publisher, reader) for one in client.expect_closed()], [0x90, 0x8F])

    def test_a_delayed_message_comes_in_its_tenant(self):
        readers = self.both("reader", "#")
        self.publish_own("$delayed/3600/valve")
        for tenant in self.tenants:
            waiting = self.cluster.admin.items("/delayed", tenant=tenant.name)
            self.assertEqual([one["message"]["topic"] for one in waiting], [tenant.mount + "valve"])
        self.publish_own("$delayed/1/valve", "soon")
        self.expect_own(readers, "valve", "soon")

    def test_a_history_shows_each_tenant_its_own_past(self):
        probe = self.backend()  # A node is ready before its connectors are.
        wait_until(lambda: probe.subscribe("$history/week/now/nothing", qos=1) == [0], "the history")
        self.publish_own("past/a", "old")
        readers = self.both("reader", "$history/week/first/#", qos=0)
        self.publish_own("past/b", "new")
        for tenant, reader in readers.items():
            wanted = [("past/a", own(tenant, "old")), ("past/b", own(tenant, "new"))]
            self.assertEqual(pairs_of(take(reader, 2)), wanted)
            page = self.door(tenant).request("GET", "/v1/history/week").expect(200).json()
            self.assertEqual([(one["topic"], http_door.payload_of(one)) for one in page["messages"]], wanted)
            backend = self.connect(self.cluster.backend, "", f"$history/week/first/{tenant.mount}#", qos=0)
            self.assertEqual(pairs_of(take(backend, 2)), [(tenant.mount + topic, payload) for topic, payload in wanted])

    def test_a_session_outlives_the_node_of_its_client(self):
        victim = self.cluster.nodes[1]
        for tenant in self.tenants:
            self.connect(tenant, "dev1", "#", at=next(one for one in tenant.entrances if one.node is victim), **KEPT)
        self.publish_own("t", "before")
        self.cluster.kill(victim)

        def admitted(tenant, client_id, **settings):
            return wait_until(lambda: (one := self.attempt(tenant, client_id, **settings)).connack.reason == 0 and one, "an election")

        for tenant in self.tenants:
            self.assertEqual(admitted(tenant, "").publish("t", own(tenant, "after"), 1), 0)
        for tenant in self.tenants:
            client = admitted(tenant, "dev1", **KEPT)
            self.assertTrue(client.connack.session_present)
            self.assertEqual(self.rest(tenant, client, "t"), [("t", own(tenant, "before")), ("t", own(tenant, "after"))])


class Backend:
    def test_it_sees_full_topics_and_talks_to_one_tenant(self):
        first, second = self.tenants
        backend, devices = self.backend("tenants/+/temp/#"), self.both("dev1", "cmd/#")
        for tenant in self.tenants:
            self.publish(tenant, "temp/1", own(tenant))
            self.assertEqual(pairs_of([backend.receive_message()]), [(tenant.mount + "temp/1", own(tenant))])
        for topic in ("cmd/1", first.mount + "cmd/1"):
            backend.publish(topic, topic.encode(), 1)
        self.assertEqual(self.rest(first, devices[first], "cmd/1"), [("cmd/1", f"{first.mount}cmd/1".encode())])
        self.assertEqual(self.rest(second, devices[second], "cmd/1"), [])

    def test_the_full_topic_of_another_tenant_is_a_topic_of_ones_own(self):
        first, second = self.tenants
        readers = {first: self.connect(first, "reader", "tenants/#"), second: self.connect(second, "reader", "#")}
        self.publish(second, "t", own(second))
        self.publish(first, second.mount + "t", own(first))
        self.expect_own({first: readers[first]}, second.mount + "t")
        self.expect_own({second: readers[second]}, "t")

    def test_a_response_finds_its_way_in_both_directions(self):
        backend = self.backend("tenants/+/ask", "tenants/+/replies/#")
        for tenant, device in self.both("dev1", "answer", "cmd").items():
            device.publish("ask", b"?", 1, properties={"response_topic": "answer"})
            self.assertEqual(backend.receive_message().properties["response_topic"], tenant.mount + "answer")
            backend.publish(tenant.mount + "answer", own(tenant), 1)
            self.assertEqual(pairs_of([device.receive_message()]), [("answer", own(tenant))])
            for asked, shown in ((tenant.mount + "replies/1", "replies/1"), ("replies/2", "replies/2")):
                backend.publish(tenant.mount + "cmd", b"?", 1, properties={"response_topic": asked})
                self.assertEqual(device.receive_message().properties["response_topic"], shown)
                device.publish(shown, b"!", 1)
                self.assertEqual(backend.receive_message().topic, tenant.mount + shown)

    def test_a_connector_sees_and_writes_full_topics(self):
        readers = self.both("reader", "seen")
        for tenant in readers:
            self.cluster.wait(lambda: self.cluster.admin.items("/subscribers", topic=tenant.mount + "alarm"), "the connector")
        self.publish_own("alarm")
        for tenant, reader in readers.items():
            self.assertEqual(pairs_of([reader.receive_message()]), [("seen", f"{tenant.mount}alarm".encode())])

    def test_a_message_without_a_topic_inside_the_mount_is_counted_and_not_delivered(self):
        def dropped():
            return self.cluster.metric("godwit_messages_dropped_total", reason="outside_tenant")

        before = dropped()
        for settings in ({}, KEPT):
            for tenant, reader in self.both("reader", "#", **settings).items():
                for topic in (tenant.mount[:-1], tenant.mount, tenant.mount + "$x"):
                    self.publish(self.cluster.backend, topic, b"outside")
                self.assertEqual(self.rest(tenant, reader, "t"), [])
                reader.disconnect()
        wait_until(lambda: dropped() >= before + 12, "the count")
        self.assertEqual(dropped(), before + 12)

    def test_the_topics_of_the_broker_are_refused_to_a_tenant(self):
        for tenant, client in self.both("dev1").items():
            filters = ["$SYS/#", "$SYS/clients/#", "$dead/#", "$share/g/$SYS/#", "$queue/$dead/#", "$other"]
            self.assertEqual(client.subscribe(*filters), [NOT_AUTHORIZED] * len(filters))
            for topic in ("$SYS/x", "$dead/expired/x", "$other", "$delayed/1/$other"):
                self.assertEqual(client.publish(topic, b"x", 1), NOT_AUTHORIZED, topic)
            for topic, reason in (("$dead/x", NOT_AUTHORIZED), ("$other", NOT_AUTHORIZED), ("$SYS/x", 0)):
                self.assertEqual(self.attempt(tenant, will=mqtt.Will(topic, b"x")).connack.reason, reason, topic)
            self.door(tenant).request("GET", "/v1/events", filter="$SYS/#").expect(403)
            device, login = self.device(tenant)
            device.request(coap.GET, f"/ps/$SYS/broker/uptime?{login}").expect("4.03")
            with self.assertRaisesRegex(amqp.Ended, "unauthorized-access"):
                self.amqp(tenant).receiver("$SYS/#")

    def test_its_client_events_name_the_tenant(self):
        backend = self.backend("$SYS/clients/+/connected")
        for tenant in self.tenants:
            self.connect(tenant, "announced")
            while not (event := json.loads(backend.receive_message().payload))["client_id"].endswith("announced"):
                pass
            self.assertEqual((event["tenant"], event["client_id"], event["user"]), (tenant.name, tenant.full_id("announced"), USER))

    def test_its_dead_letters_have_full_topics(self):
        backend = self.backend("$dead/#")
        for tenant, client in self.both("short", "t", **KEPT).items():
            client.disconnect()
            self.publish(tenant, "t", own(tenant), b"newer")
            letter = backend.receive_message()
            self.assertEqual((letter.topic.split("/", 2)[2], letter.payload), (tenant.mount + "t", own(tenant)))


class Gateways:
    def test_http_keeps_states_streams_and_queues_apart(self):
        first, second = self.tenants
        streams = {one: self.door(one).listen("#", qos=1) for one in self.tenants}
        for tenant in self.tenants:
            self.assertTrue(self.door(tenant).fetch("q", "#")["created"])
            self.assertEqual(self.session_ids(tenant).count(tenant.full_id(f"$http/{USER}/q")), 1)
        for tenant in self.tenants:
            self.door(tenant).topic("PUT", "state", own(tenant), responseTopic="re").expect(200)
        for tenant in self.tenants:
            self.assertEqual(self.door(tenant).topic("GET", "state").body, own(tenant))
            found = [streams[tenant].event()["data"], *self.door(tenant).fetch("q", "#", wait=30)["messages"]]
            self.assertEqual([(one["topic"], http_door.payload_of(one), one["response_topic"]) for one in found],
                             [("state", own(tenant), "re")] * 2)
        self.door(first).topic("DELETE", "state").expect(204)
        self.door(first).request("DELETE", "/v1/queues/q").expect(204)
        self.assertEqual([self.door(one).topic("GET", "state").status for one in self.tenants], [404, 200])
        self.assertEqual([self.door(one).fetch("q", "#")["created"] for one in self.tenants], [True, False])

    def test_an_idempotency_key_counts_once_in_each_tenant(self):
        readers = self.both("reader", "t")
        for tenant in self.tenants * 4:
            answer = self.door(tenant).topic("POST", "t", b"equal", {"Idempotency-Key": "k"}).expect(200)
            self.assertIsNone(answer.fields["Godwit-Ignored"])
        for tenant, reader in readers.items():
            self.assertEqual(self.rest(tenant, reader, "t"), [("t", b"equal")])

    def test_coap_keeps_states_lists_and_observations_apart(self):
        observers = {one: self.device(one) for one in self.tenants}
        for device, login in observers.values():
            device.observe(f"/ps/state?{login}")
        for tenant in self.tenants:
            device, login = self.device(tenant)
            device.request(coap.PUT, f"/ps/state?{login}", own(tenant)).expect("2.04")
        for tenant, (device, login) in observers.items():
            self.assertEqual(device.notification().expect("2.05").payload, own(tenant))
            self.assertEqual(device.request(coap.GET, f"/ps/state?{login}").expect("2.05").payload, own(tenant))
            links = device.request(coap.GET, f"/ps?{login}").expect("2.05").payload.split(b",")
            self.assertEqual([one.partition(b";")[0] for one in links], [b"</ps/state>"])

    def test_amqp_keeps_topics_queues_and_subscriptions_apart(self):
        def attach(tenant):
            client = self.amqp(tenant)
            return [client.receiver("orders", durable="own"), jms.consumer(client, "orders", "queue"),
                    jms.durable(client, "sub", "orders", "topic", "shared"),
                    jms.durable(client, "all|global", "orders", "topic", "shared", "global")]

        for receiver in [one for tenant in self.tenants for one in attach(tenant)]:
            receiver.detach()
        plain = {one: self.amqp(one).receiver("#") for one in self.tenants}
        for tenant in self.tenants:
            self.assertEqual(self.amqp(tenant).sender("orders").send(own(tenant), reply_to="re"), "accepted")
        for tenant, receivers in {one: [plain[one], *attach(one)] for one in self.tenants}.items():
            self.publish(tenant, "orders", END)
            for receiver in receivers:
                found = {one.payload: one for one in (receiver.receive().settle(), receiver.receive().settle())}
                self.assertEqual(found.keys(), {own(tenant), END})
                self.assertEqual((found[own(tenant)].topic, found[own(tenant)].message.reply_to), ("orders", "re"))

    def test_a_mount_with_the_client_id_separates_the_devices_of_a_tenant(self):
        self.tenants = self.cluster.renew("%c/")
        backend = self.backend(*(one.mount + "+/up" for one in self.tenants))
        for tenant in self.tenants:
            devices = {name: self.connect(tenant, name, "#") for name in ("dev1", "dev2", OTHER_USER)}
            self.assertEqual(self.attempt(tenant, "dev1/up").connack.reason, 0x85)
            device, login = self.device(tenant, OTHER_USER)
            for name, send in (("dev1", lambda: devices["dev1"].publish("up", b"x", 1)),
                               (OTHER_USER, lambda: self.door(tenant, OTHER_USER).publish("up", b"x")),
                               (OTHER_USER, lambda: device.request(coap.POST, f"/ps/up?{login}", b"x").expect("2.04")),
                               (OTHER_USER, lambda: self.amqp(tenant, OTHER_USER).sender("up").send(b"x"))):
                send()
                self.assertEqual(backend.receive_message().topic, f"{tenant.mount}{name}/up")
            for (name, client), count in zip(devices.items(), (1, 0, 3)):
                backend.publish(f"{tenant.mount}{name}/down", END, 1)
                self.assertEqual(pairs_of(until_end(client)), [("up", b"x")] * count)


class OneCluster(Mqtt, Backend, Gateways, Clients):
    """The three groups of tests share a cluster, whose start costs more than any of them."""


if __name__ == "__main__":
    unittest.main()
