"""The log names the client and the reason when the broker refuses or disconnects one."""

import unittest

from kit import mqtt_packets as mqtt
from kit.broker import BrokerTest, run, table
from kit.raw_client import RawClient


class WithStore(BrokerTest):
    STORAGE = True

    def setUp(self):
        access = table("access", allow_anonymous=True, password_file="users", rules_file="rules")
        self.broker = self.make_broker(config=access + table("storage", enabled=self.STORAGE))
        self.broker.write("rules", "allow everyone any t\n")
        run("passwd", "users", "alice", "--stdin", input_text="x\n", cwd=self.broker.folder)
        self.broker.start()

    def connect(self, client_id, **settings):
        client = RawClient(self.broker.port)
        self.addCleanup(client.socket.close)
        client.connect(client_id, **settings)
        return client

    def assert_logged(self, event, client_id, reason):
        self.assertEqual(self.broker.wait_for_event(event, client=client_id)["reason"], reason)

    def test_refusals(self):
        self.connect("guess", user_name="alice", password=b"y")
        self.assert_logged("connect_refused", "guess", "bad_user_name_or_password")
        self.connect("will", will=mqtt.Will("denied", b""))
        self.assert_logged("connect_refused", "will", "not_authorized")
        self.connect("hers", user_name="alice", password=b"x",
                     properties={"session_expiry_interval": 60}).disconnect()
        self.connect("hers")
        self.assert_logged("connect_refused", "hers", "client_identifier_not_valid")

    def test_disconnects(self):
        self.connect("silent", keep_alive=1)
        for client_id, expiry in (("clean twin", 0), ("kept twin", 60)):
            for _ in range(2):
                self.connect(client_id, properties={"session_expiry_interval": expiry})
            self.assert_logged("client_disconnected", client_id, "session_taken_over")
        body = mqtt.text("t")
        self.connect("hasty").send(b"".join(
            mqtt.packet(mqtt.PUBLISH, 4, body + number.to_bytes(2) + b"\0") for number in range(1, 200)))
        self.assert_logged("client_disconnected", "hasty", "receive_maximum_exceeded")
        self.assertIn("limits.receive_maximum",
                      self.broker.wait_for_event("client_disconnected", client="hasty")["detail"])
        self.assert_logged("client_disconnected", "silent", "keep_alive_timeout")

    def test_a_client_id_cannot_forge_a_line_or_fill_the_log(self):
        self.connect("a\nevent=forged \x1b[2J" + "x" * 60_000)
        self.broker.wait_for_event("connect_refused")
        self.assertEqual(self.broker.events("forged"), [])
        self.assertEqual([line for line in self.broker.log() if "\x1b" in line or len(line) > 2000], [])


class InMemory(WithStore):
    STORAGE = False


if __name__ == "__main__":
    unittest.main()
