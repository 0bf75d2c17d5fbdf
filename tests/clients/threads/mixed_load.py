"""Uses many features of running nodes at once, so that ThreadSanitizer sees their threads meet.

A round of an activity may fail, because nodes restart and a sanitizer makes leases run out. But each
activity must succeed again and again. Other tests judge what arrives.
"""

import collections
import concurrent.futures
import contextlib
import http.client
import itertools
import threading
import traceback

from kit import mqtt_packets as mqtt
from kit.broker import DEADLINE_SECONDS, run
from kit.http_door import DoorClient, payloads_of
from kit.members import LOG_LINES_SHOWN, log_of
from kit.raw_client import Closed, RawClient

BRIEFLY_KEPT = {"clean": False, "properties": {"session_expiry_interval": 20}}
LARGE_BYTES = 600_000
BURST = 20
PAUSE_SECONDS = 0.05
RARE_PAUSE_SECONDS = 1
LISTS = ("/nodes", "/cluster", "/shards", "/config", "/alarms", "/clients", "/sessions", "/queues", "/groups",
         "/slow-subscribers", "/retained/tree")


class Round(contextlib.ExitStack):
    """One round of an activity. It has a name of its own, and acts at one node on clients of another."""

    FREQUENT = ("bursts", "queues", "retained", "groups", "wills", "takeovers", "door", "lists", "traces")
    RARE = ("large", "reload", "backup")

    def __init__(self, test, name, here, there):
        super().__init__()
        self.test, self.name, self.here, self.there = test, name, here, there

    def client(self, node, role, *filters, **settings):
        client = self.enter_context(RawClient(node.ports.mqtt))
        client.socket.settimeout(DEADLINE_SECONDS / 3)  # This leaves time for another round.
        self.test.assertEqual(client.connect(f"{self.name}-{role}", **settings).reason, 0)
        if filters:
            self.test.assertEqual(client.subscribe(*filters, qos=2), [2] * len(filters))
        return client

    def publish(self, *payloads, qos=1, retain=False):
        publisher = self.client(self.here, "publisher")
        for payload in payloads:
            self.test.assertLess(publisher.publish(self.name, payload, qos, retain), 0x80)

    def expect(self, client, *payloads):
        self.test.assertTrue(all(client.receive_message().payload == payload for payload in payloads))

    def bursts(self):
        readers = [self.client(self.there, "kept", f"{self.name}/#", **BRIEFLY_KEPT), self.client(self.here, "clean", self.name)]
        publisher = self.client(self.here, "publisher")
        for qos in (0, 1) * BURST:
            publisher.send_publish(self.name, b"x", qos)
        for reader in readers:
            self.expect(reader, *[b"x"] * 2 * BURST)

    def queues(self):
        self.client(self.here, "reader", self.name, **BRIEFLY_KEPT).disconnect()
        publisher = self.client(self.here, "publisher", **BRIEFLY_KEPT)
        for payload in (b"1", b"2", b"3"):
            publisher.publish(self.name, payload, 2)
        self.expect(self.client(self.there, "reader", **BRIEFLY_KEPT), b"1", b"2", b"3")

    def retained(self):
        self.publish(b"old", b"new", retain=True)
        self.expect(self.client(self.there, "reader", f"{self.name}/#", **BRIEFLY_KEPT), b"new")
        self.publish(b"", retain=True)

    def groups(self):
        shared = f"$share/pool/{self.name}"
        stays, leaves = self.client(self.there, "stays", shared, **BRIEFLY_KEPT), self.client(self.here, "leaves", shared)
        self.publish(*[b"x"] * 6)
        leaves.cut()
        self.expect(stays, b"x")

    def wills(self):
        heir = self.client(self.there, "heir", self.name, **BRIEFLY_KEPT)
        for role, settings in (("clean", {}), ("kept", BRIEFLY_KEPT)):
            self.client(self.here, role, will=mqtt.Will(self.name, b"gone", 1), **settings).cut()
        self.expect(heir, b"gone", b"gone")

    def takeovers(self):
        first = self.client(self.here, "device", self.name, **BRIEFLY_KEPT)
        self.publish(b"x")
        self.expect(self.client(self.there, "device", **BRIEFLY_KEPT), b"x")
        first.expect_closed()

    def large(self):
        readers = [self.client(self.there, number, self.name, **BRIEFLY_KEPT) for number in range(3)]
        payload = self.name.encode().ljust(LARGE_BYTES)
        self.publish(payload)
        for reader in readers:
            self.expect(reader, payload)

    def door(self):
        stream, queue, sender = (self.enter_context(DoorClient(self.test.doors[node.number]))
                                 for node in (self.there, self.there, self.here))
        stream.socket.settimeout(DEADLINE_SECONDS / 3)
        stream.listen(self.name)
        queue.fetch(self.name, self.name, wait=0)
        sender.publish(self.name, b"x")
        stream.event()
        self.test.assertEqual(payloads_of(queue.fetch(self.name, self.name, wait=5)), [b"x"])

    def lists(self):
        admin = self.test.admins[self.here.number]
        for path in LISTS:
            self.test.assertEqual(admin.raw("GET", path)[0], 200, path)
        self.test.assertTrue(self.here.page("metrics"))
        self.client(self.there, "seen", self.name, **BRIEFLY_KEPT)
        admin.publish(self.name)
        admin.client(f"{self.name}-seen")
        admin.get("/explain", client_id=f"{self.name}-seen", topic=self.name)
        admin.call("DELETE", "/sessions/{client_id}", client_id=f"{self.name}-seen")

    def traces(self):
        admin = self.test.admins[self.here.number]
        for path in ("/traces", "/watches"):
            number = admin.call("POST", path, filter="#")["id"]
            self.callback(admin.raw, "DELETE", f"{path}/{number}")
            self.publish(b"x")
            self.test.assertEqual(admin.raw("GET", f"{path}/{number}")[0], 200)

    def reload(self):
        admin = self.test.admins[self.here.number]
        admin.call("POST", "/config/reload")
        for method in ("PUT", "DELETE"):
            admin.call(method, "/bans/{kind}/{name}", kind="user", name=self.name)

    def backup(self):
        file = self.here.folder.with_name(self.name)
        done = run("backup", str(file), "--directory", str(self.here.folder))
        self.test.backup_errors.append(done.stderr)
        self.test.assertEqual(done.returncode, 0, done.stderr)
        file.unlink()


class MixedLoad:
    """Repeats each activity on a thread of its own."""

    ACTIVITIES = Round.FREQUENT + Round.RARE

    def __init__(self, test, nodes):
        self._test, self._nodes = test, nodes
        self._is_over = threading.Event()
        self.rounds = collections.Counter(dict.fromkeys(self.ACTIVITIES, 0))
        self._last_failures = {}

    @contextlib.contextmanager
    def running(self):
        with concurrent.futures.ThreadPoolExecutor(len(self.ACTIVITIES)) as pool:
            runs = [pool.submit(self._repeat, activity) for activity in self.ACTIVITIES]
            try:
                yield self
            finally:
                self._is_over.set()
                for one in runs:
                    one.result()

    def _repeat(self, activity):
        for number, nodes in enumerate(itertools.pairwise(itertools.cycle(self._nodes))):
            try:
                with Round(self._test, f"{activity}-{number}", *nodes) as one:
                    getattr(one, activity)()
                self.rounds[activity] += 1
            except (AssertionError, Closed, OSError, http.client.HTTPException):
                self._last_failures[activity] = traceback.format_exc()
            if self._is_over.wait(RARE_PAUSE_SECONDS if activity in Round.RARE else PAUSE_SECONDS):
                return

    def go_on(self, seconds):
        """Returns after that time, once each activity has succeeded again."""
        wanted = self.rounds + collections.Counter(self.ACTIVITIES)
        self._is_over.wait(seconds)
        try:
            self._test.wait(lambda: self.rounds >= wanted or not all(node.runs for node in self._nodes), "every activity")
        except AssertionError as error:
            late = [f"{name}: {self._last_failures.get(name)}" for name in wanted - self.rounds]
            raise AssertionError("\n".join([str(error), *late])) from None
        for node in self._nodes:
            if not node.runs:
                self._test.fail("\n".join([f"node {node.number} has ended with {node.process.returncode}",
                                           *log_of(node).splitlines()[-LOG_LINES_SHOWN:]]))
