"""Files that users wrote for earlier versions (tests/data/golden) keep their meaning."""

import json
import shutil
import unittest

from kit.broker import TOP, BrokerTest, run, wait_until
from kit.http_door import DoorClient
from kit.members import KEPT
from kit.raw_client import RawClient

GOLDEN = TOP / "tests" / "data" / "golden"
SUCCESS, BAD_CREDENTIALS, NOT_AUTHORIZED = 0x00, 0x86, 0x87


class GoldenFiles(BrokerTest):
    def start_with(self, files):
        config = (files / "godwit.toml").read_text(encoding="utf-8")
        # Without a storage flag, Broker adds --directory.
        flags = ["--set", "storage.space_reserve_percent=0"]
        self.broker = self.make_broker(config=config, bind=(), http_bind=None, flags=flags)
        for file in files.iterdir():
            shutil.copy(file, self.broker.folder)
        self.broker.start()

    def client(self, client_id, user=None, password=None, reason=SUCCESS, **settings):
        client = RawClient(self.broker.port)
        self.addCleanup(client.socket.close)
        password = password.encode() if password else None
        answer = client.connect(client_id, user_name=user, password=password, **settings)
        self.assertEqual(answer.reason, reason, (client_id, user))
        return client


class OfTheFirstRelease(GoldenFiles):
    def setUp(self):
        self.start_with(GOLDEN / "59292b3-files")

    def test_configuration(self):
        self.assertGreaterEqual(len(self.broker.ports), 2)
        self.assertEqual(len(self.broker.ports_of("ws")), 1)
        self.assertEqual((self.broker.folder / "data" / "ballast").stat().st_size, 65536)
        self.assertEqual(self.broker.events("store_made")[0]["shards"], "4")
        self.assertEqual(self.broker.events("starting")[0]["io_threads"], "2")

    def test_passwords(self):
        for user in ("alice", "carol"):  # One hash is Argon2id, one a verifier for SCRAM-SHA-256.
            self.client(user, user, f"{user}-secret")
            self.client(user, user, "a guess", reason=BAD_CREDENTIALS)

    def test_rules(self):
        alice = self.client("dashboard", "alice", "alice-secret")
        alice.subscribe("#", qos=1)
        carol = self.client("probe-7", "carol", "carol-secret")
        stranger = self.client("lamp")
        for client, topic, reason in (
            (carol, "users/carol/status", SUCCESS),
            (carol, "users/alice/status", NOT_AUTHORIZED),
            (carol, "alarms/fire", NOT_AUTHORIZED),
            (carol, "alarms/fire/kitchen", SUCCESS),
            (stranger, "alarms/fire", NOT_AUTHORIZED),
            (stranger, "devices/lamp/state", SUCCESS),
            (stranger, "devices/other/state", NOT_AUTHORIZED),
        ):
            with self.subTest(topic):
                self.assertEqual(client.publish(topic, b"x", qos=1), reason)
                if reason == SUCCESS:
                    self.assertEqual(alice.receive_message().topic, topic)


class OfTheSecondRelease(GoldenFiles):
    # These are the secrets whose hashes the files have.
    VIEWER = "godwit_b5104730066ac938f98f0936c8f0761a925eb9e259cea14a1830b71d04dae1e0"
    CHIEF = "godwit_c03ab90397e89b01cd9c81875a92df8df86d6293d2759c1d84279f91d8549e0a"
    FEEDER = "ZmVlZGVyOmFlMmM4NTc5YjkwZjAyMTgyYzdkY2U4YTkyMWJjMTBhMzg5YjVmNmY1MTI2YmM0MzY0ZmNlMGYwZDAyZGIyNzA="

    def setUp(self):
        self.start_with(GOLDEN / "2cb411c-files")

    def test_passwords(self):
        for user, password in (("dora", "dora-secret"), ("emil", "emil-secret"), ("first", "with:colons")):
            self.client(user, user, "a guess", reason=BAD_CREDENTIALS)
            self.client(user, user, password)
        self.client("carol", "carol", "carol-secret", reason=BAD_CREDENTIALS)

    def test_tokens_of_the_administration(self):
        for token, statuses in ((self.VIEWER, [200, 403]), (self.CHIEF, [200, 200]), (self.CHIEF[:-1] + "0", [401, 401])):
            found = []
            for method, path in (("GET", "/api/v1/bans"), ("PUT", "/api/v1/bans/client/pest")):
                with DoorClient(self.broker.http_port, {"Authorization": f"Bearer {token}"}) as client:
                    found.append(client.request(method, path, b"{}" if method == "PUT" else None).status)
            self.assertEqual(found, statuses)

    def queue_of(self, client_id):
        shown = run("ctl", "clients", "show", client_id, "--directory", str(self.broker.folder / "data"), "--json")
        return json.loads(shown.stdout)["session"]["queue"]

    def test_a_bearer_token_fills_queues_up_to_their_limits(self):
        limits = {"small-1": 2, "large": 3}
        for name in limits:
            client = self.client(name, "dora", "dora-secret", **KEPT)
            client.subscribe("numbers", qos=1)
            client.disconnect()
        with DoorClient(self.broker.ports_of("http_door")[0], {"Authorization": f"Bearer {self.FEEDER}"}) as door:
            door.publish("numbers", b"1", b"2", b"3", b"4")
        for name, limit in limits.items():
            wait_until(lambda: self.queue_of(name)["dropped"] == 4 - limit, f"the drops of {name}")
            client = self.client(name, "dora", "dora-secret", **KEPT)
            self.assertEqual([int(client.receive_message().payload) for _ in range(limit)], [1, 2, 3, 4][-limit:])

    def test_client_events_and_a_deprecated_option(self):
        self.broker.wait_for_event("option_deprecated")
        reader = self.client("reader", "dora", "dora-secret")
        reader.subscribe("$SYS/clients/lamp/connected", qos=1)
        self.client("lamp", "emil", "emil-secret")
        self.assertEqual(json.loads(reader.receive_message().payload)["client_id"], "lamp")


if __name__ == "__main__":
    unittest.main()
