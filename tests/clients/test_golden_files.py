"""Files that users wrote for earlier versions (tests/data/golden) keep their meaning."""

import shutil
import unittest

from broker import TOP, BrokerTest
from raw_client import RawClient

FILES = TOP / "tests" / "data" / "golden" / "59292b3-files"
SUCCESS, BAD_CREDENTIALS, NOT_AUTHORIZED = 0x00, 0x86, 0x87


class GoldenFiles(BrokerTest):
    def setUp(self):
        config = (FILES / "godwit.toml").read_text(encoding="utf-8")
        # Without a storage flag, Broker adds --directory.
        flags = ["--set", "storage.space_reserve_percent=0"]
        self.broker = self.make_broker(config=config, bind=(), http_bind=None, flags=flags)
        for name in ("passwords", "rules"):
            shutil.copy(FILES / name, self.broker.folder)
        self.broker.start()

    def client(self, client_id, user=None, password=None, reason=SUCCESS):
        client = RawClient(self.broker.port)
        self.addCleanup(client.socket.close)
        password = password.encode() if password else None
        answer = client.connect(client_id, user_name=user, password=password)
        self.assertEqual(answer.reason, reason, (client_id, user))
        return client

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


if __name__ == "__main__":
    unittest.main()
