"""A setup that `godwit import mosquitto` has translated allows and denies what Mosquitto does."""

import base64
import contextlib
import hashlib
import os
import re
import socket
import ssl
import subprocess
import unittest

from clients.matrix.servers import Mosquitto
from kit import mqtt_packets as mqtt, tls_client, websocket_client
from kit.broker import DEADLINE_SECONDS, BrokerTest, run
from kit.certificates import Authority
from kit.raw_client import RawClient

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


class Mounted(Mosquitto):
    """The listeners `a` and `also_a` share a mount point. The ACL names one topic with it, and one without."""

    MOUNTS = {"whole": "", "a": "site a/", "also_a": "site a/", "b": "site/b/"}

    def _config(self, ports):
        (self.folder / "acl").write_text("topic #\ntopic deny site a/full\ntopic deny short\n", encoding="ascii")
        text = f"allow_anonymous true\nacl_file {self.folder}/acl\n" + ("user root\n" if os.getuid() == 0 else "")
        for name, mount in self.MOUNTS.items():
            text += f"listener {ports[name]} 127.0.0.1\n" + (f"mount_point {mount}\n" if mount else "")
        return text


def log_in(client, client_id, user, password=b"right"):
    return client.connect(client_id, user_name=user, password=password if user else None).reason


def allowed_to_publish(client):
    return {topic for topic in TOPICS if client.publish(topic, b"x", qos=1) < 0x80}


def heard(client, awaited):
    """Returns the topics that arrived before the answer to a ping. That could overtake what another thread sends, so it follows `awaited`."""
    topics = set()
    while not topics.issuperset(awaited):
        topics.add(client.expect(mqtt.PUBLISH).topic)
    client.send(mqtt.packet(mqtt.PINGREQ, 0, b""))
    while (packet := client.receive()).kind == mqtt.PUBLISH:
        topics.add(packet.topic)
    return topics


def rights(port, awaited):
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
            found[user, "hears"] = heard(client, awaited.get((user, "hears"), ()))
    return found


def crossings(ports, awaited):
    """Returns what the client of each listener may publish, and who then hears what, at once or retained."""
    found = {}
    with contextlib.ExitStack() as stack:
        clients = {name: stack.enter_context(RawClient(port)) for name, port in ports.items()}
        for name, client in clients.items():
            found[name, "login"] = log_in(client, name, None), client.subscribe("#")
        for name, client in clients.items():
            with RawClient(ports[name]) as publisher:
                log_in(publisher, f"from-{name}", None)
                found[name, "publish"] = {topic for topic in (f"of/{name}", "full", "short", "site/b/in")
                                          if publisher.publish(topic, b"x", qos=1, retain=True) < 0x80}
        for name, client in clients.items():
            found[name, "hears"] = heard(client, awaited.get((name, "hears"), ()))
            client.subscribe("of/+")
            found[name, "retained"] = heard(client, awaited.get((name, "retained"), ()))
    return found


class Import(BrokerTest):
    def test_the_same_is_allowed_and_denied(self):
        original = Original()
        theirs = original.start(("tcp", "ws", "tls")).ports
        try:
            certificate = original.authority.issue_client("anna")
            expected = self.behaviour(theirs, original.authority, certificate, {})
            ours = self.start_imported(original.folder / "mosquitto.conf", theirs)
            self.assertEqual(self.behaviour(ours, original.authority, certificate, expected), expected)
        finally:
            self.assertEqual(original.stop(), [])
        self.assertIn("box-c/d/in", expected["c/d", "publish"])
        self.assertEqual(expected[None, "hears"], {"open/a", "shared/yes"})

    def test_mount_points_part_the_same_clients(self):
        original = Mounted()
        theirs = original.start(tuple(Mounted.MOUNTS)).ports
        try:
            expected = crossings(theirs, {})
            broker = self.imported_broker(original.folder / "mosquitto.conf", theirs)
        finally:
            self.assertEqual(original.stop(), [])
        for name, mount in Mounted.MOUNTS.items():
            for kind in ("hears", "retained"):  # Mosquitto 2.0.11 does not take the mount point off what it delivers.
                expected[name, kind] = {topic.removeprefix(mount) for topic in expected[name, kind]}
        self.assertEqual(crossings(dict(zip(Mounted.MOUNTS, broker.ports_of("tcp"), strict=True)), expected), expected)
        self.assertEqual(expected["a", "hears"], {"of/a", "of/also_a", "short", "site/b/in"})
        self.assertLessEqual({"site a/of/a", "site/b/full"}, expected["whole", "hears"])
        self.assertEqual(expected["b", "retained"], {"of/b"})

    def start_imported(self, config, their_ports):
        broker = self.imported_broker(config, their_ports)
        return {kind: broker.ports_of(kind)[0] for kind in their_ports}

    def imported_broker(self, config, their_ports):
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
        return broker

    def behaviour(self, ports, authority, certificate, awaited):
        found = rights(ports["tcp"], awaited)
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


class VersionTwoOne(BrokerTest):
    """Debian has no Mosquitto 2.1, so these tests say themselves what it allows."""

    def translate(self, *lines):
        """Returns the notes and the configuration."""
        self.broker = self.make_broker(bind=())
        salt = bytes(range(64))
        parts = [base64.b64encode(part).decode() for part in (salt, hashlib.pbkdf2_hmac("sha512", b"right", salt, 1000))]
        self.broker.write("users", "anna:$7$1000${}${}\n".format(*parts))
        self.broker.write("acl", "user anna\ntopic home/door\n")
        done = run("import", "mosquitto", self.broker.write("m.conf", "\n".join(lines)), cwd=self.broker.folder)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        return done.stdout, (self.broker.folder / "godwit.toml").read_text(encoding="utf-8")

    def start(self, kind, *lines):
        config = re.sub(r'"\*:\d+"', '"127.0.0.1:0"', self.translate(*lines)[1])
        self.broker.configure(config)
        self.broker.start()
        return self.broker.ports_of(kind)[0]

    def test_a_closed_listener_is_not_opened(self):
        _, config = self.translate("allow_anonymous true", "listener 1883", "listener 1884",
                                   "listener_allow_anonymous false")
        self.assertEqual(re.findall('bind = "(.*)"', config), ["*:1883"])

    def test_what_an_unknown_plugin_decided_is_denied(self):
        port = self.start("tcp", "allow_anonymous true", "plugin_load dynsec X.so", "listener 1883", "plugin_use dynsec")
        with RawClient(port) as client:
            self.assertEqual((log_in(client, "a", None), allowed_to_publish(client)), (0, set()))

    def test_the_files_of_plugins_hold(self):
        port = self.start("tcp", "allow_anonymous true",
                          "plugin_load acl mosquitto_acl_file.so", "plugin_opt_acl_file acl",
                          "plugin_load users mosquitto_password_file.so", "plugin_opt_password_file users",
                          "listener 1883", "plugin_use acl", "plugin_use users", "listener_allow_anonymous false")
        with RawClient(port) as anna, RawClient(port) as stranger:
            self.assertEqual((log_in(anna, "a", "anna"), allowed_to_publish(anna)), (0, {"home/door"}))
            self.assertGreaterEqual(log_in(stranger, "b", None), 0x80)

    def test_the_sqlite_plugin_means_persistence_and_denies_nothing(self):
        _, config = self.translate("global_plugin mosquitto_persist_sqlite.so")
        self.assertNotRegex(config, "enabled = false|rules_file")

    def test_an_unknown_option_is_listed_as_allowing_more(self):
        notes, _ = self.translate("listener 1883", "only_on_sundays true")
        self.assertRegex(notes, "allows more than Mosquitto did:\n(  .*\n)*  .*only_on_sundays")

    def test_a_websocket_serves_every_path_to_its_origins(self):
        port = self.start("ws", "allow_anonymous true", "listener 9001", "protocol websockets",
                          "websockets_origin https://a.example", "websockets_origin https://b.example")
        for path, origin, status in (("/", "a", 101), ("/mqtt", "b", 101), ("/x/y?z", "a", 101), ("/mqtt", "c", 403)):
            request = websocket_client.request(f"GET {path} HTTP/1.1", Origin=f"https://{origin}.example")
            with self.subTest(path), socket.create_connection(("127.0.0.1", port), DEADLINE_SECONDS) as plain:
                self.assertEqual(websocket_client.WebSocket(plain).shake_hands(request)[0], status)


if __name__ == "__main__":
    unittest.main()
