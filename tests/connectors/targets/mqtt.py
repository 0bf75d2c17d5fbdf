"""The remote brokers of a bridge: Debian's Mosquitto, a second Godwit, and one that a test steers."""

import getpass
import re
import signal
import subprocess

from connectors.proxy import Server
from connectors.traffic import Publisher, numbered, whole_packets
from kit import mqtt_packets as mqtt
from kit.broker import wait_until
from kit.reserved_ports import reserve_ports


class Mosquitto:
    """It runs within `with`. `config` follows the line of its listener."""

    def __init__(self, folder, config=""):
        self.folder = folder
        self.store = folder / "mosquitto.db"
        [self.port] = reserve_ports(1)
        self.url = f"mqtt://127.0.0.1:{self.port}"
        (folder / "mosquitto.conf").write_text(
            f"user {getpass.getuser()}\nallow_anonymous true\nlog_type all\nmax_queued_messages 0\nset_tcp_nodelay true\n"
            f"persistence true\npersistence_location {folder}/\nlistener {self.port} 127.0.0.1\n{config}\n")

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        self.kill()

    def log(self):
        return (self.folder / "log").read_text(errors="replace")

    def start(self):
        with open(self.folder / "log", "ab") as log:
            starts = self.log().count(" running\n")
            self._process = subprocess.Popen(["/usr/sbin/mosquitto", "-c", "mosquitto.conf"], cwd=self.folder, stderr=log)
        wait_until(lambda: self._process.poll() is not None or self.log().count(" running\n") > starts, "Mosquitto")
        if self._process.poll() is not None:
            raise AssertionError(self.log())

    def kill(self):
        self._process.kill()
        self._process.wait()

    def arrived(self):
        """A killed Mosquitto loses what it has acknowledged. Its log does not, and the topic has the number."""
        numbers = re.findall(r"Received PUBLISH from godwit-.*'telemetry/d\d/(\d+)'", self.log())
        return [(None, payload) for _, payload in numbered(map(int, numbers))]

    def send(self, messages):
        Publisher([self.port]).send(messages)
        self.store.unlink(missing_ok=True)
        self._process.send_signal(signal.SIGUSR1)
        wait_until(self.store.exists, "Mosquitto to save")


class SecondGodwit:
    def __init__(self, test):
        godwit = test.start_godwit('[[queue]]\nclient_id = "godwit-*"\nmessages_max = 3000000\nbytes_max = "1 GiB"\n')
        self._collector = test.collect(godwit, "telemetry/#")
        self.url = f"mqtt://127.0.0.1:{godwit.port}"
        self.start, self.kill, self.send = godwit.start, godwit.kill, godwit.publish

    def arrived(self):
        return [(None, message.payload) for message in self._collector.messages]


class Steered(Server):
    """Misbehaves as no packaged broker can be made to.

    `answer(message)` returns the code of a PUBACK, None for silence, or bytes after which the
    connection closes. `refusal(version)` returns such bytes for a CONNECT, or None.
    """

    def __init__(self, answer=lambda message: 0, refusal=lambda version: None, granted=1, **offer):
        super().__init__(self._talk)
        self.url = f"mqtt://127.0.0.1:{self.port}"
        self.answer, self._refusal, self._granted, self._offer = answer, refusal, granted, offer
        self.versions, self.seen, self.taken, self.filters, self.replies = [], [], [], [], []

    def _talk(self, connection):
        buffer = bytearray()
        while data := connection.recv(1 << 16):
            buffer += data
            for first, body in whole_packets(buffer):
                if first >> 4 == mqtt.CONNECT:
                    self.versions.append(version := body[6])
                if (last := self._take(connection, first, body, version)) is not None:
                    connection.sendall(last)
                    return

    def _take(self, connection, first, body, version):
        kind, is_v5 = first >> 4, version == mqtt.V5
        if kind == mqtt.CONNECT:
            if (last := self._refusal(version)) is not None:
                return last
            connection.sendall(mqtt.packet(mqtt.CONNACK, 0, b"\0\0" + mqtt.properties(self._offer) * is_v5))
        elif kind == mqtt.SUBSCRIBE:
            cursor, filters = mqtt.Cursor(body[2:]), []
            if is_v5:
                cursor.properties()
            while cursor.left():
                filters.append(cursor.text())
                cursor.take(1)
            self.filters.append(filters)
            if self._granted is not None:
                connection.sendall(mqtt.packet(mqtt.SUBACK, 0, body[:2] + b"\0" * is_v5 + bytes([self._granted] * len(filters))))
        elif kind == mqtt.PUBLISH:
            self.seen.append(message := mqtt.decode(first, body, version))
            if not isinstance(code := self.answer(message), int):
                return code
            if code < 0x80:
                self.taken.append(message.payload)
            connection.sendall(mqtt.packet(mqtt.PUBACK, 0, message.packet_id.to_bytes(2, "big") + bytes([code]) * is_v5))
        else:
            self.replies.append(mqtt.decode(first, body, version))
        return None
