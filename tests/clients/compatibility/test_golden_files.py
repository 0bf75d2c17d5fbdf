"""Files that users wrote for earlier versions (tests/data/golden) keep their meaning."""

import hmac
import json
import shutil
import unittest

from connectors.targets.webhook import Webhook
from golden_identity import SECRET, token_login
from kit.broker import TOP, BrokerTest, run, wait_until
from kit.http_door import DoorClient, login
from kit.members import KEPT
from kit.raw_client import RawClient
from kit.reserved_ports import HOST

GOLDEN = TOP / "tests" / "data" / "golden"
SUCCESS, BAD_CREDENTIALS, NOT_AUTHORIZED = 0x00, 0x86, 0x87
BANNED, QUOTA_EXCEEDED = 0x8A, 0x97


class GoldenFiles(BrokerTest):
    def start_with(self, files, service=""):
        config = (files / "godwit.toml").read_text(encoding="utf-8").replace("service.invalid", service)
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


class OfTheThirdRelease(GoldenFiles):
    # These are the secrets whose hashes the files have.
    PASSWORD = "correct horse"
    DRAWN = "ead5b4baac10709a54b7238592a26c608ed0ccb9e0c9dde0b6cb2b5d51df05e8"
    VIEWER = "godwit_857fe052d44e8eea89c5ce39fd5557cddbf838cab412a93f01d8f3fb919eb69d"
    OPERATOR = "godwit_63ad4eaeb56cf697199d78e801e2333187fdb841ac2bb0f11a97c7c1d9e1c377"
    ADMIN = "godwit_1eabff00fd7fb24ae76e495fd77026058ec8020bf29d2ad60bc44bc12cb1b859"

    def setUp(self):
        self.service = self.enterContext(Webhook())
        self.start_with(GOLDEN / "a6f98719-files", f"{HOST}:{self.service.port}")

    def in_oslo(self, user, role, **settings):
        token = token_login(user, realm_access={"roles": [role]}, device={"location": "oslo"})["password"]
        return self.client(user, user, token.decode(), **settings)

    def assert_rights(self, client, allowed, denied):
        self.assertEqual([topic for topic in allowed + denied if client.publish(topic, qos=1) == NOT_AUTHORIZED], denied)

    def test_listeners_and_the_kinds_that_need_a_server(self):
        self.assertEqual([len(self.broker.ports_of(kind)) for kind in ("coap", "amqp")], [1, 1])
        done = run("config", "check", "--config", str(self.broker.folder / "remote.toml"))
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_passwords(self):
        for user in ("ada", "bob", "eve", "drawn"):
            self.client(user, user, "a guess", reason=BAD_CREDENTIALS)
            self.client(user, user, self.DRAWN if user == "drawn" else self.PASSWORD)

    def test_tokens_of_the_administration(self):
        routes = (("GET", "bans"), ("DELETE", "sessions/nobody"), ("DELETE", "rules/none"))
        for count, token in enumerate((self.VIEWER, self.OPERATOR, self.ADMIN), start=1):
            for number, (method, path) in enumerate(routes):
                with DoorClient(self.broker.http_port, {"Authorization": f"Bearer {token}"}) as client:
                    self.assertIn(client.request(method, f"/api/v1/{path}").status, (200, 404) if number < count else (403,))

    def test_rules_with_roles_and_attributes(self):
        self.assert_rights(self.in_oslo("pump", "sensor"), ["sites/oslo/pump/speed"],
                           ["sites/oslo/pump/config", "sites/rome/pump/speed", "sites/oslo/fan/speed", "sites/%{site}/pump/speed"])
        self.assert_rights(self.in_oslo("erik", "engineer"), [], ["sites/oslo/erik/speed"])
        self.assert_rights(self.client("bob", "bob", self.PASSWORD), ["bob/site-%{site}"], ["bob/site-"])

    def test_a_login_service(self):
        body = json.dumps({"result": "allow", "roles": ["sensor"], "client_attrs": {"site": "rome"},
                           "acl": [{"permission": "allow", "action": "publish", "topic": "own/${clientid}"}]}).encode()
        self.service.answer = b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body)
        self.assert_rights(self.client("fan-1", "fan", "blades"), ["sites/rome/fan", "own/fan-1"], ["sites/oslo/fan", "own/fan"])
        self.assertEqual(self.service.messages(),
                         [{"device": "fan", "key": "blades", "id": "fan-1", "ip": HOST, "via": "plant", "fleet": "north"}])

    def test_a_webhook(self):
        self.broker.wait_for_event("connector_started", connector="alerts")
        self.client("ada", "ada", self.PASSWORD).publish("alerts/door", b"open", qos=1)
        request = wait_until(lambda: self.service.requests, "a request")[0]
        message, headers = json.loads(request.body), request.headers
        self.assertEqual([message[key] for key in ("id", "topic", "qos", "retain", "payload")],
                         [headers["Godwit-Id"], "alerts/door", 1, False, "open"])
        self.assertRegex(message["time"], r"^[\d-]{10}T[\d:]{8}\.\d{3}Z$")
        signed = headers["Godwit-Time"].encode() + b"." + request.body
        self.assertEqual(headers["Godwit-Signature"], "sha256=" + hmac.new(SECRET.encode(), signed, "sha256").hexdigest())

    def test_the_queue_of_a_role_makes_dead_letters(self):
        engineer = self.in_oslo("erik", "engineer", **KEPT)
        engineer.subscribe("sites/oslo/#", qos=1)
        engineer.disconnect()
        directory = ("--json", "--directory", str(self.broker.folder / "data"))
        wait_until(lambda: '"erik"' in run("ctl", "sessions", "list", "--state", "absent", *directory).stdout, "its absence")
        ada = self.client("ada", "ada", self.PASSWORD)
        ada.subscribe("$dead/#", qos=1)
        for payload in (b"dropped", b"waits"):
            ada.publish("sites/oslo/news", payload, qos=1)
        letter = ada.receive_message()
        self.assertEqual((letter.topic, letter.payload), ("$dead/queue_full/sites/oslo/news", b"dropped"))

    def test_rates(self):
        self.assertEqual(self.in_oslo("erik", "engineer").subscribe("sites/oslo/a", "sites/oslo/b"), [0, QUOTA_EXCEEDED])
        self.client("first", "bob", self.PASSWORD).publish("bob/site-%{site}", bytes(900), qos=1)
        self.client("second", "bob", self.PASSWORD, reason=QUOTA_EXCEEDED)
        with DoorClient(self.broker.ports_of("http_door")[0], login("bob", self.PASSWORD)) as door:
            statuses = [door.request("POST", "/v1/topics/bob/site-%25%7Bsite%7D", bytes(900)).status for _ in range(2)]
        self.assertEqual(statuses[-1], 429)
        for _ in range(3):
            self.client("restless", "ada", self.PASSWORD).disconnect()
        self.client("restless", "ada", self.PASSWORD, reason=BANNED)


if __name__ == "__main__":
    unittest.main()
