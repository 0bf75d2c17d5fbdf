"""Nodes whose clients log in with tokens, for the tests of logins, quotas and administration.

The claim `org` names the tenant. The user `backend` has none, and sees the full topics.
"""

import tempfile
import unittest

from identity.harness import TENANT_LEVEL, Godwit, authenticator
from identity.tokens import AUDIENCE, ISSUER, Signer
from kit import mqtt_packets as mqtt
from kit.administration import Admin
from kit.broker import run, table
from kit.http_door import DoorClient, login
from kit.leaders import leaders_are_at_rest
from kit.members import KEPT
from kit.nodes import NODES
from kit.raw_client import RawClient

BAD_CLIENT_ID, NOT_AUTHORIZED, UNAVAILABLE, BANNED, QUOTA_EXCEEDED = 0x85, 0x87, 0x88, 0x8A, 0x97
TENANT = "/tenants/{name}"
SIGNER = Signer("HS256")
LOGINS = authenticator("fleet", "jwt", issuer=ISSUER, audience=AUDIENCE, secret_file="secret", roles_claim="roles",
                       attribute_claims=["org"], allow_topic_characters=True)
THREADS = 'io_threads = 3\nconnection_placement = "spread"\n'
WITH_EDGE = NODES + 1
AT_ONCE = 200


def tenant(name, **options):
    return table("[tenant]", name=name, **options)


def stored_id(name, client_id):
    return f"$tenant/{name}/{client_id}"


def token_of(org, user=None, **claims):
    return SIGNER.token(user or ("device" if org else "backend"), org=org, **claims)


class TenantNodes(Godwit):
    """A fourth node is an edge node. `base` is the part of the file that stays."""

    SUBJECT = "tenant"

    def __init__(self, folder, base="", count=1):
        super().__init__(folder, count)
        self.base = base
        SIGNER.write_secret(self.folder / "secret")
        for edge in self.nodes[NODES:]:
            edge.command += ["--set", "cluster.role=edge"]
        self.configure(self.file())

    def file(self, tables="", **options):
        """`options` are those of [tenants]."""
        return self.base + LOGINS + table("tenants", **{"attribute": "org"} | options) + tables

    def apply(self, tables="", **options):
        self.reload(self.file(tables, **options))

    def start(self, meanwhile=lambda: None):
        """Returns when no shard is about to change its leader, which would count its sessions twice.

        Calls `meanwhile` from the moment when all nodes are ready.
        """
        def is_at_rest():
            meanwhile()
            return len(self.nodes) == 1 or (leaders_are_at_rest(self.admins[0])
                                            and all(node.metric("godwit_cluster_level") >= TENANT_LEVEL for node in self.nodes))

        super().start()
        self.admins = [Admin(node.ports.http, None) for node in self.nodes]
        self.wait(is_at_rest, "the feature level of tenants, and leaders at rest")
        return self

    def stop(self):
        """An edge node needs the others to leave."""
        for edge in self.nodes[NODES:]:
            edge.stop()
            self.wait(lambda: not edge.runs, "the end of the edge node")
        super().stop()


class TenantTest(unittest.TestCase):
    """The tests of a class share `godwit`, so each gives its stored tenants names of their own.

    `org` is the tenant of a token or None, and `at` counts through the nodes.
    """

    BASE = ""
    COUNT = 1

    @classmethod
    def setUpClass(cls):
        cls.godwit = TenantNodes(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="godwit-tenants-")),
                                 cls.BASE, cls.COUNT)
        cls.addClassCleanup(cls.godwit.stop)
        cls.godwit.start()

    def own_node(self, base=""):
        """Replaces the shared nodes for this test by one that has not started."""
        self.godwit = TenantNodes(self.enterContext(tempfile.TemporaryDirectory(prefix="godwit-tenants-")), base)
        self.addCleanup(self.godwit.stop)
        return self.godwit

    @property
    def admin(self):
        return self.godwit.admins[0]

    def ctl(self, *words):
        return run("ctl", *words, "--directory", str(self.godwit.nodes[0].folder))

    def store(self, name, **definition):
        self.assertEqual(self.admin.call("PUT", TENANT, name=name, **definition)["missing"], [])

    def show(self, name):
        return self.admin.get(TENANT, name=name)

    def remove(self, name, at=0, **query):
        """Returns the last answer."""
        admin = self.godwit.admins[at % len(self.godwit.admins)]
        answer = admin.call("DELETE", TENANT, name=name, **query)
        while answer["next"] is not None:
            answer = admin.call("DELETE", TENANT, name=name, cursor=answer["next"], **query)
        return answer

    def eventually(self, read, wanted):
        try:
            self.godwit.wait(lambda: read() == wanted, wanted)
        except AssertionError as error:
            raise AssertionError(f"it is {read()}; {error}") from None

    def expect_use(self, name, **wanted):
        self.eventually(lambda: {key: value for key, value in self.show(name)["use"].items() if key in wanted}, wanted)

    def attempt(self, org, client_id="", at=0, user=None, claims=None, port=None, **connect):
        """Returns a client, whose `connack` is the answer."""
        client = self.enterContext(RawClient(port or self.godwit.ports[at % len(self.godwit.ports)]))
        client.connack = client.connect(client_id, password=token_of(org, user, **claims or {}).encode(), keep_alive=0, **connect)
        return client

    def answer(self, org, client_id="", **settings):
        """Returns the reason code of the CONNACK, and leaves."""
        with self.attempt(org, client_id, **settings) as client:
            if client.connack.reason == 0:
                client.disconnect()
            return client.connack.reason

    def client(self, org, client_id="", *filters, **settings):
        client = self.attempt(org, client_id, **settings)
        self.assertEqual(client.connack.reason, 0, client.connack.properties)
        if filters:
            self.assertEqual(client.subscribe(*filters, qos=1), [1] * len(filters))
        return client

    def absent(self, org, client_id, *filters, **settings):
        self.client(org, client_id, *filters, **KEPT | settings).disconnect()

    def resumed(self, org, client_id, **settings):
        client = self.client(org, client_id, **KEPT | settings)
        self.assertTrue(client.connack.session_present)
        return client

    def door(self, org):
        return self.enterContext(DoorClient(self.godwit.ports_of("http_door")[0], login("device", token_of(org))))

    def make_sessions(self, org, count, topic_filter):
        password = token_of(org).encode()
        for first in range(0, count, AT_ONCE):
            clients = [RawClient(self.godwit.port) for _ in range(min(AT_ONCE, count - first))]
            for number, client in enumerate(clients, first):
                client.send(mqtt.Connect(f"many-{number}", password=password, **KEPT).encode())
                client.send_subscribe(topic_filter, qos=1)
            for client in clients:
                with client:
                    self.assertEqual((client.expect(mqtt.CONNACK).reason, client.expect(mqtt.SUBACK).reasons), (0, [1]))

    def publish_all(self, client, topics, payload, retain=False):
        for first in range(0, len(topics), AT_ONCE):
            numbers = [client.send_publish(topic, payload, 1, retain) for topic in topics[first:first + AT_ONCE]]
            self.assertLess(max(client.expect(mqtt.PUBACK).reason for _ in numbers), 0x80)

    def expect_messages(self, client, *wanted):
        """Each is a topic with its payload."""
        self.assertEqual([(one.topic, one.payload) for one in (client.receive_message() for _ in wanted)], list(wanted))

    def expect_nothing_before(self, watcher, topic):
        """The watcher subscribes to `topic`, and gets what it now publishes there as its next message."""
        self.assertEqual(watcher.publish(topic, b"mark", qos=1), 0)
        self.expect_messages(watcher, (topic, b"mark"))

    def expect_thrown_out(self, client):
        last = client.expect_closed()[-1]
        self.assertEqual(last.kind, mqtt.DISCONNECT)
        self.assertGreaterEqual(last.reason, 0x80)
