"""A setup that `godwit import mosquitto` has translated allows and denies what Mosquitto does."""

import contextlib
import os
import ssl
import subprocess
import unittest

import mqtt_packets as mqtt
import tls_client
import websocket_client
from broker import DEADLINE_SECONDS, BrokerTest, run
from certificates import Authority
from matrix.servers import Mosquitto
from raw_client import RawClient

USERS = ("root", "anna", 'b "x" \\', "c/d", "e+", "no section")

ACL = """\
topic read open/#
topic write drop box
topic deny open/secret

user root
topic #

user anna
topic readwrite home/#
topic read
pattern deny shared/no
topic deny home/safe/+
topic write shared/no
topic deny of/anna/locked

user b "x" \\
topic write home/+
topic $other/#

user anna
topic read open/a

pattern of/%u/#
pattern deny of/%u/private
pattern write ids/%c
pattern read shared/#
pattern box-%u/in
"""

TOPICS = (
    "open/a", "open/secret", "drop box", "home", "home/door", "home/safe/key", "read", "shared/yes",
    "shared/no", "of/anna/x", "of/anna/locked", "of/anna/private", "of/c/d/x", "of/c/d/private",
    "of/no section/x", "of//x", "ids/id1", "ids/id2", "box-anna/in", "box-c/d/in", "$other/x",
)

CONFIG = """\
per_listener_settings true
listener {tcp} 127.0.0.1
allow_anonymous true
password_file {folder}/users
acl_file {folder}/acl
include_dir {folder}/conf.d
"""

INCLUDED = """\
listener {ws} 127.0.0.1
protocol websockets
socket_domain ipv4
allow_anonymous true
password_file {folder}/users
acl_file {folder}/acl

listener {tls} 127.0.0.1
certfile {folder}/own "server".pem
keyfile {folder}/own.key
cafile {folder}/own-ca.pem
require_certificate true
use_identity_as_username true
acl_file {folder}/acl
"""


class Original(Mosquitto):
    def _config(self, ports):
        self.authority = Authority(self.folder, "own-ca")
        os.rename(self.authority.issue("own").certificate, self.folder / 'own "server".pem')
        (self.folder / "acl").write_text(ACL, encoding="ascii")
        (self.folder / "users").touch()
        for number, user in enumerate(USERS):
            kind = ("sha512", "sha512-pbkdf2")[number % 2]
            command = ["mosquitto_passwd", "-H", kind, "-b", self.folder / "users", user, "right"]
            subprocess.run(command, check=True, timeout=DEADLINE_SECONDS)
        (self.folder / "conf.d").mkdir()
        included = INCLUDED.format(folder=self.folder, **ports)
        (self.folder / "conf.d/more.conf").write_text(included, encoding="ascii")
        user = "user root\n" if os.getuid() == 0 else ""
        return CONFIG.format(folder=self.folder, **ports) + user


def log_in(client, client_id, user, password=b"right"):
    return client.connect(client_id, user_name=user, password=password if user else None).reason


def allowed_to_publish(client):
    return {topic for topic in TOPICS if client.publish(topic, b"x", qos=1) < 0x80}


def heard(client):
    """Returns the topics that arrived before the answer to a ping."""
    client.send(mqtt.packet(mqtt.PINGREQ, 0, b""))
    topics = set()
    while (packet := client.receive()).kind == mqtt.PUBLISH:
        topics.add(packet.topic)
    return topics


def rights(port):
    """Returns the topics that each user may publish to, and those that each gets from root."""
    found = {}
    with contextlib.ExitStack() as stack:
        clients = {user: stack.enter_context(RawClient(port)) for user in (None, *USERS)}
        for number, (user, client) in enumerate(clients.items()):
            found[user, "login"] = log_in(client, f"id{number}", user)
            found[user, "publish"] = allowed_to_publish(client)
        for user, client in clients.items():
            if user != "root":
                client.subscribe("#", "$other/#")
        allowed_to_publish(clients["root"])
        for user, client in clients.items():
            found[user, "hears"] = heard(client)
    return found


class Import(BrokerTest):
    def test_the_same_is_allowed_and_denied(self):
        original = Original()
        theirs = original.start(("tcp", "ws", "tls")).ports
        try:
            certificate = original.authority.issue_client("anna")
            expected = self.behaviour(theirs, original.authority, certificate)
            ours = self.start_imported(original.folder / "mosquitto.conf", theirs)
            self.assertEqual(self.behaviour(ours, original.authority, certificate), expected)
        finally:
            self.assertEqual(original.stop(), [])
        self.assertIn("box-c/d/in", expected["c/d", "publish"])
        self.assertEqual(expected[None, "hears"], {"open/a", "shared/yes"})

    def start_imported(self, config, their_ports):
        broker = self.make_broker(bind=())
        done = run("import", "mosquitto", config, cwd=broker.folder)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        checked = run("config", "check", "--config", broker.folder / "godwit.toml")
        self.assertEqual(checked.returncode, 0, checked.stderr)
        text = (broker.folder / "godwit.toml").read_text(encoding="utf-8")
        for port in their_ports.values():  # Mosquitto still holds these ports.
            self.assertIn(f'"127.0.0.1:{port}"', text)
            text = text.replace(f'"127.0.0.1:{port}"', '"127.0.0.1:0"')
        broker.configure(text)
        broker.start()
        return {kind: broker.ports_of(kind)[0] for kind in their_ports}

    def behaviour(self, ports, authority, certificate):
        found = rights(ports["tcp"])
        for user, password in (("anna", b"wrong"), ("stranger", b"right")):
            with RawClient(ports["tcp"]) as client:
                found[user, "refused"] = log_in(client, "refused", user, password) >= 0x80
        with RawClient(ports["ws"], wrap=websocket_client.wrap()) as client:
            found["ws"] = log_in(client, "web", "anna"), allowed_to_publish(client)
        with tls_client.connect(ports["tls"], tls_client.context(authority, certificate)) as client:
            found["tls"] = log_in(client, "device", None), allowed_to_publish(client)
        without_certificate = tls_client.context(authority, version=ssl.TLSVersion.TLSv1_2)
        with self.assertRaises(OSError):
            tls_client.connect(ports["tls"], without_certificate)
        return found


if __name__ == "__main__":
    unittest.main()
