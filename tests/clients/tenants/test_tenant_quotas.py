"""Each quota holds on one thread, on three, and over three nodes with an edge node."""

import itertools
import pathlib
import time
import unittest

from faults.failing_calls import Orders
from identity.harness import listener
from kit import coap
from kit import mqtt_packets as mqtt
from kit.amqp import AmqpClient, Ended
from kit.broker import program, table
from kit.members import KEPT
from kit.raw_client import RawClient
from tenant_nodes import QUOTA_EXCEEDED, THREADS, WITH_EDGE, TenantTest, stored_id, tenant, token_of

PLACES = range(WITH_EDGE)  # Clients at these are at every node, or on every thread.
PAYLOAD = b"x" * 1000
RATE = 200
NO_SYS = "sys_interval_seconds = 0\n"  # Those topics count in godwit_retained_bytes.
DELAYS = table("delayed", messages_max=100)
SERIALS = itertools.count()


class QuotaTest(TenantTest):
    def expect_percent(self, name, percent):
        """Waits until every node has the counts of the others."""
        for node in self.godwit.running():
            self.eventually(lambda: node.metric("godwit_tenant_quota_used_percent", tenant=name), percent)

    def answers(self, name, client_id="new", **settings):
        return {self.answer(name, client_id, at=at, **settings) for at in PLACES if self.godwit.nodes[at % self.COUNT].runs}

    def refuse_sessions(self, name, seconds=0):
        """Asks for new sessions in any shards, at least once, and for so long."""
        until = time.monotonic() + seconds

        def is_over():
            for _ in range(6):
                self.assertEqual(self.answer(name, f"new{next(SERIALS)}", **KEPT), QUOTA_EXCEEDED)
            return time.monotonic() >= until

        self.godwit.wait(is_over, "the end of the refusals")

    def retain(self, client, topic, payload=PAYLOAD, qos=1):
        reason = client.publish(topic, payload, qos, retain=True)
        return 0 if reason == 0x10 else reason

    def retained(self, name):
        return [topic.removeprefix(f"tenants/{name}/") for topic in self.admin.column("topic", "/retained", tenant=name)]

    def fill_retained(self, name, **quotas):
        """Gives a new tenant four retained messages and room for just these. Returns its clients, and the size of one."""
        self.store(name, **quotas)
        clients = [self.client(name, at=at) for at in PLACES]
        before = self.godwit.nodes[0].metric("godwit_retained_bytes")
        self.assertEqual(self.retain(clients[0], "r/0"), 0)
        size = self.godwit.wait(lambda: self.show(name)["use"]["retained_bytes"], "the size")
        self.eventually(lambda: self.godwit.nodes[0].metric("godwit_retained_bytes") - before, size)
        self.store(name, retained_bytes_max=4 * size, **quotas)
        self.assertEqual([self.retain(clients[at], f"r/{at}") for at in PLACES], [0] * 4)
        self.expect_percent(name, 100)
        return clients, size


class Quotas:
    SETTLE_SECONDS = 0

    def test_connections(self):
        self.store("c", connections_max=4)
        self.store("c2", connections_max=1)
        clients = [self.client("c", f"d{at}", at=at) for at in PLACES]
        self.expect_percent("c", 100)
        self.assertEqual((self.answers("c"), self.answer("c2"), self.answer(None)), ({QUOTA_EXCEEDED}, 0, 0))
        self.expect_use("c", connections=4, refused_connections=4, refused_sessions=0)
        for at in PLACES:
            old, clients[at] = clients[at], self.client("c", f"d{at}", at=at)
            self.expect_thrown_out(old)
        self.expect_use("c", connections=4)
        clients.pop().cut()
        self.expect_percent("c", 75)
        clients.append(self.client("c", "next", at=1))

        self.store("c", connections_max=1)
        self.assertEqual(self.answers("c"), {QUOTA_EXCEEDED})
        for client in clients:
            client.ping()
        self.store("c", connections_max=0)
        self.assertEqual(self.answers("c"), {0})

    def test_a_socket_that_its_client_keeps_open_after_an_error_takes_no_place(self):
        self.store("l", connections_max=1)
        client = self.client("l", "first")
        client.send(b"\xd0\x00")  # A PINGRESP, which only a server may send.
        self.assertEqual(client.receive().kind, mqtt.DISCONNECT)
        self.assertEqual(self.answer("l", "second"), 0)

    def test_sessions(self):
        self.store("s", sessions_max=4)
        self.store("s2", sessions_max=1)
        connected = self.client("s", "d0", "t", **KEPT)
        for at in PLACES[1:]:
            self.absent("s", f"d{at}", "t", at=at)
        self.expect_percent("s", 100)
        self.assertEqual((self.answers("s", **KEPT), self.answers("s", ""), self.answer("s2", "new", **KEPT)), ({QUOTA_EXCEEDED}, {0}, 0))
        self.expect_use("s", sessions=4, refused_sessions=4, refused_connections=0)
        self.assertEqual(len(self.admin.items("/sessions", tenant="s", state="absent")), 3)

        self.admin.publish("tenants/s/t", "kept")
        self.store("s", sessions_max=1)
        self.expect_messages(connected, ("t", b"kept"))
        for at in PLACES[1:]:
            client = self.resumed("s", f"d{at}", at=at + 1)
            self.expect_messages(client, ("t", b"kept"))
            client.disconnect()

        self.store("s", sessions_max=4)
        self.admin.call("DELETE", "/sessions/{client_id}", client_id=stored_id("s", "d1"))
        self.assertEqual(self.answer("s", "d2"), 0)  # A clean start ends the session.
        self.expect_percent("s", 50)
        self.absent("s", "brief", at=3, properties={"session_expiry_interval": 1})
        self.absent("s", "new", at=2)
        self.eventually(lambda: self.admin.items("/sessions", search=stored_id("s", "brief")), [])
        self.expect_use("s", sessions=3)

    def test_retained_bytes(self):
        clients, size = self.fill_retained("r")
        self.store("r2", retained_bytes_max=2 * size)
        self.assertEqual(self.retain(self.client("r2"), "r/0"), 0)
        for at, client in enumerate(clients):
            self.assertEqual([self.retain(client, "more"), self.retain(client, "more", qos=2), self.retain(client, "r/0", PAYLOAD * 2),
                              self.retain(client, f"r/{at}", PAYLOAD.upper())], [QUOTA_EXCEEDED] * 3 + [0])
        reader = self.client("r", "", "more")
        self.retain(clients[-1], "more", b"passes", qos=0)
        self.expect_messages(reader, ("more", b"passes"))
        self.expect_use("r", retained_bytes=4 * size, refused_retained=13)

        self.store("r", retained_bytes_max=size)
        self.assertEqual(self.retained("r"), ["r/0", "r/1", "r/2", "r/3"])
        self.assertEqual([self.retain(clients[3], "r/0"), self.retain(clients[3], "r/1", b"")], [0, 0])
        self.store("r", retained_bytes_max=4 * size)
        self.expect_percent("r", 75)
        self.assertEqual(self.retain(clients[3], "r/4"), 0)

    def test_wills_due_messages_and_others_count_for_retained_bytes_and_are_not_refused(self):
        clients, size = self.fill_retained("w")
        self.assertEqual(self.retain(clients[1], "$delayed/1/r/5"), QUOTA_EXCEEDED)
        self.store("w")
        self.assertEqual(self.retain(clients[1], "$delayed/1/r/5"), 0)
        self.store("w", retained_bytes_max=4 * size)
        self.client("w", at=3, will=mqtt.Will("r/4", PAYLOAD, qos=1, retain=True)).cut()
        self.assertEqual(self.retain(self.client(None, at=2), "tenants/w/r/6"), 0)
        self.admin.publish("tenants/w/r/7", PAYLOAD.decode(), retain=True)
        self.eventually(lambda: self.retained("w"), [f"r/{number}" for number in range(8)])
        self.expect_use("w", retained_bytes=8 * size, refused_retained=1)

    def check_rate(self, name, **quota):
        """The quota lets about RATE of these messages pass in a second, from all clients together."""
        def received():
            return self.godwit.metric("godwit_tenant_messages_received_total", tenant=name)

        def next_rate():
            began, before = time.monotonic(), received()
            self.godwit.wait(lambda: received() >= before + RATE, "more messages")
            return (received() - before) / (time.monotonic() - began)

        self.store(name, **quota)
        self.store(f"{name}2", **quota)
        reader = self.client(None, "", f"tenants/{name}/#")
        numbers = range((3 + self.SETTLE_SECONDS) * RATE)
        for at in PLACES:
            client = self.client(name, at=at)
            client.send(b"".join(mqtt.packet(mqtt.PUBLISH, 0, mqtt.text(f"{at}") + b"\0%094d" % number) for number in numbers))
        self.godwit.wait(lambda: received() >= RATE, "the burst")
        time.sleep(self.SETTLE_SECONDS)
        # On a busy machine the nodes hear of each other late, and threads that were held up catch up.
        self.assertTrue(any(next_rate() < 1.6 * RATE for _ in range(3)))
        self.assertLess(self.client(f"{name}2").publish("t", qos=1), 0x80)
        self.assertGreater(self.show(name)["use"]["rate_delays"], 0)
        self.expect_use(f"{name}2", rate_delays=0, received=1)

        self.store(name)
        messages = [reader.receive_message() for _ in PLACES for _ in numbers]
        for at in PLACES:
            self.assertEqual([int(one.payload) for one in messages if one.topic == f"tenants/{name}/{at}"], list(numbers))

    def test_messages_per_second(self):
        self.check_rate("m", messages_per_second=RATE)

    def test_bytes_per_second(self):
        self.check_rate("b", bytes_per_second=100 * RATE)

    def test_counts_outlive_a_kill_of_all(self):
        _, size = self.fill_retained("k", sessions_max=4, connections_max=8)
        for at in PLACES:
            self.client("k", f"d{at}", at=at, **KEPT)
        for node in self.godwit.nodes:
            self.godwit.kill(node)
        self.godwit.start(meanwhile=lambda: self.refuse_sessions("k"))
        self.expect_use("k", connections=0, sessions=4, retained_bytes=4 * size, received=0)
        self.assertEqual({self.retain(self.client("k", at=at), "more") for at in PLACES}, {QUOTA_EXCEEDED})
        self.store("k", sessions_max=4)
        self.expect_percent("k", 100)
        self.assertEqual(self.answers("k", **KEPT), {QUOTA_EXCEEDED})
        self.resumed("k", "d0")


class OneNode(Quotas):
    def test_clients_that_come_at_once_do_not_pass_a_quota(self):
        self.godwit.apply(tenant("burst-c", connections_max=5) + tenant("burst-s", sessions_max=5))
        for name, settings in (("burst-c", {}), ("burst-s", KEPT)):
            clients = [self.enterContext(RawClient(self.godwit.port)) for _ in range(30)]
            connects = [mqtt.Connect(f"d{number}", password=token_of(name).encode(), **settings).encode() for number in range(30)]
            for client, connect in zip(clients, connects):
                client.send(connect)
            self.assertEqual(sorted(client.expect(mqtt.CONNACK).reason for client in clients), [0] * 5 + [QUOTA_EXCEEDED] * 25, name)


class SlowDisk(TenantTest):
    def test_a_session_counts_while_its_entry_waits_for_the_disk(self):
        orders, godwit = Orders(), self.own_node(NO_SYS)
        node = godwit.nodes[0]
        node.command = [*orders.obeyed_by(pathlib.Path(program()).parent), *node.command]
        godwit.start()
        self.store("slow", sessions_max=1)
        orders.strike(1, "pause", "sync", pause_seconds=3)
        clients = [self.enterContext(RawClient(godwit.port)) for _ in range(5)]
        for number, client in enumerate(clients):  # The node counts the sessions anew in between.
            client.send(mqtt.Connect(f"d{number}", password=token_of("slow").encode(), **KEPT).encode())
            time.sleep(0.5)
        self.assertTrue(orders.is_struck)
        self.assertEqual(sorted(client.expect(mqtt.CONNACK).reason for client in clients), [0] + [QUOTA_EXCEEDED] * 4)


class OneThread(OneNode, QuotaTest):
    BASE = "io_threads = 1\n" + NO_SYS + DELAYS


class ThreeThreads(OneNode, QuotaTest):
    BASE = THREADS + NO_SYS + DELAYS


class Cluster(Quotas, QuotaTest):
    BASE = NO_SYS + DELAYS
    COUNT = WITH_EDGE
    SETTLE_SECONDS = 3  # So long the sum may pass the rate.

    def test_counts_follow_a_killed_node_and_the_new_leaders(self):
        self.store("lost", connections_max=4)
        self.store("led", sessions_max=20)
        self.make_sessions("led", 20, "t")
        self.fill_retained("held")
        [victim, *_] = [node for node in self.godwit.nodes[1:] if node.address in self.admin.column("leader", "/shards")]
        for at in PLACES:
            self.client("lost", at=at)
        self.expect_percent("lost", 100)
        self.expect_percent("led", 100)
        self.addCleanup(self.godwit.start)
        self.godwit.kill(victim)
        self.expect_percent("lost", 75)
        self.godwit.wait(lambda: {one["leader"] for one in self.admin.items("/shards")}.isdisjoint({None, victim.address})
                         and all(node.is_ready() for node in self.godwit.running()), "new leaders")
        self.assertEqual([one["node"] for one in self.show("lost")["missing"]], [victim.address])
        self.client("lost", at=3)
        self.check_full()

        self.godwit.start(meanwhile=lambda: self.refuse_sessions("led"))
        self.refuse_sessions("led", self.SETTLE_SECONDS)
        self.check_full()

    def test_sessions_count_while_their_leader_starts_again_at_once(self):
        self.store("again", sessions_max=20)
        self.make_sessions("again", 20, "t")
        self.expect_percent("again", 100)
        self.addCleanup(self.godwit.start)
        self.godwit.kill(self.godwit.nodes[1])
        self.godwit.start(meanwhile=lambda: self.refuse_sessions("again"))
        self.store("after", sessions_max=20)  # The former leaders still count, but not these sessions.
        self.make_sessions("after", 19, "t")
        self.expect_percent("after", 95)
        self.absent("after", "last")
        self.expect_use("again", sessions=20)

    def check_full(self):
        self.expect_use("led", sessions=20)
        for name in ("lost", "led", "held"):
            self.expect_percent(name, 100)
        self.assertEqual((self.answers("lost"), self.answers("led", **KEPT)), ({QUOTA_EXCEEDED}, {QUOTA_EXCEEDED}))
        self.assertEqual(self.retain(self.client("held", at=3), "more"), QUOTA_EXCEEDED)

    def test_at_a_full_quota_a_client_takes_over_only_at_its_node(self):
        self.store("one", connections_max=1)
        client = self.client("one", "d")
        self.expect_percent("one", 100)
        self.assertEqual([self.answer("one", "d", at=at) for at in PLACES[1:]], [QUOTA_EXCEEDED] * 3)
        client.ping()

    def test_the_only_node_with_demand_gets_the_whole_rate(self):
        self.store("alone", messages_per_second=RATE)
        client = self.client("alone", at=3)
        client.send(mqtt.packet(mqtt.PUBLISH, 0, mqtt.text("t") + b"\0") * 40 * RATE)

        def is_fast():
            began, before = time.monotonic(), self.show("alone")["use"]["received"]
            time.sleep(1)
            return (self.show("alone")["use"]["received"] - before) / (time.monotonic() - began) > 0.7 * RATE

        time.sleep(self.SETTLE_SECONDS)  # The test is about the time after that.
        self.godwit.wait(is_fast, "more than the share of one node in four")
        self.store("alone")


class Gateways(QuotaTest):
    BASE = "".join(listener(kind) for kind in ("http", "coap", "amqp"))

    def by_coap(self, name, method):
        with coap.Device(self.godwit.ports_of("coap")[0]) as device:
            login = device.upload(coap.POST, "/login?user=device", token_of(name).encode()).expect("2.04").payload.decode()
            return device.request(method, f"/ps/t?login={login}").code

    def amqp(self, name):
        return self.enterContext(AmqpClient(self.godwit.ports_of("amqp")[0], ("device", token_of(name))))

    def test_passing_requests_are_no_connections(self):
        self.store("passing", connections_max=1)
        self.door("passing").publish("t", b"before")
        self.client("passing")
        door = self.door("passing")
        door.topic("POST", "t", b"kept", retain="true").expect(200)
        self.assertEqual((door.topic("GET", "t").body, self.by_coap("passing", coap.GET)), (b"kept", "2.05"))
        self.expect_use("passing", connections=1)
        self.assertEqual(self.by_coap("passing", coap.POST), "4.29")  # A publisher stays.
        self.assertRaises(Ended, self.amqp, "passing")

    def test_queues_keys_and_keepers_are_sessions(self):
        self.store("kept", sessions_max=2)
        door = self.door("kept")
        door.fetch("q", "t")
        door.topic("POST", "t", b"once", {"Idempotency-Key": "first"}).expect(200)
        self.expect_use("kept", sessions=2)
        self.assertEqual(self.answer("kept", "new", **KEPT), QUOTA_EXCEEDED)
        door.request("POST", "/v1/queues/other", filter="t").expect(429)
        door.topic("POST", "t", b"no", {"Idempotency-Key": "second"}).expect(429)
        self.assertEqual([one["payload"] for one in door.fetch("q", "t")["messages"]], ["once"])
        self.assertRaises(Ended, self.amqp("kept").receiver, "t", durable="keeper")
        self.store("kept", sessions_max=3)
        self.amqp("kept").receiver("t", durable="keeper")
        self.expect_use("kept", sessions=3)

    def test_http_and_coap_refuse_beyond_a_rate_and_the_retained_bytes(self):
        self.store("slow", bytes_per_second=1)
        door = self.door("slow")
        door.publish("t", PAYLOAD)
        self.assertEqual((door.topic("POST", "t", b"no").status, self.by_coap("slow", coap.POST)), (429, "4.29"))
        self.store("slow", retained_bytes_max=len(PAYLOAD) // 2)
        self.assertEqual([door.topic("POST", "t", PAYLOAD, retain=flag).status for flag in ("true", "false")], [429, 200])


if __name__ == "__main__":
    unittest.main()
