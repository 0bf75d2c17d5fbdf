"""A publisher and a subscriber at QoS 1 that go on at another node when theirs dies."""

import collections
import itertools
import json
import socket
import threading
import time

from kit import mqtt_packets as mqtt
from kit.broker import DEADLINE_SECONDS, readable, wait_until

WINDOW = 200
LOOK_SECONDS = 0.1


def numbered(numbers):
    """Returns a (topic, payload) for each number, such as telemetry/d3/11 and {"n": 11}."""
    return [(f"telemetry/d{number % 8}/{number}", b'{"n": %d}' % number) for number in numbers]


def number_of(payload):
    return json.loads(payload)["n"]


def whole_packets(buffer):
    """Takes the complete packets out of a bytearray, and returns the first byte and the body of each."""
    found, at = [], 0
    while True:
        last = at + 1
        while last < len(buffer) and buffer[last] & 0x80:
            last += 1
        if last >= len(buffer) or (end := last + 1 + mqtt.Cursor(buffer[at + 1:last + 1]).variable()) > len(buffer):
            del buffer[:at]
            return found
        found.append((buffer[at], bytes(buffer[last + 1:end])))
        at = end


class Line:
    """One connection of MQTT 5.0. Its end raises an OSError."""

    def __init__(self, port, **settings):
        self.socket = socket.create_connection(("127.0.0.1", port), DEADLINE_SECONDS)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._input = bytearray()
        self._output = [mqtt.Connect(keep_alive=0, **settings).encode()]

    def send(self, kind, flags, body):
        self._output.append(mqtt.packet(kind, flags, body))

    def turn(self):
        """Writes what was sent, and returns the packets that come within a moment."""
        self.socket.sendall(b"".join(self._output))
        self._output.clear()
        if not readable([self.socket], LOOK_SECONDS):
            return []
        if not (data := self.socket.recv(1 << 18)):
            raise ConnectionResetError
        self._input += data
        return [mqtt.decode(first, body, mqtt.V5) for first, body in whole_packets(self._input)]


class Publisher:
    """Repeats what a lost connection left unanswered, so the broker may take a message twice."""

    def __init__(self, ports, **login):
        self._ports = itertools.cycle(ports)
        self._login = login
        self.acknowledged = []
        self.refused = []  # Each is a message and its reason code.

    def send(self, messages, may_be_refused=False):
        """Returns when each (topic, payload) has its PUBACK."""
        waiting = collections.deque(messages)
        self._answered_at = time.monotonic()
        while waiting:
            flying = {}
            try:
                line = Line(next(self._ports), **self._login)
                with line.socket:
                    self._pump(line, waiting, flying)
            except OSError:
                waiting.extendleft(reversed(flying.values()))
                self._expect_progress()
                time.sleep(LOOK_SECONDS)
        if self.refused and not may_be_refused:
            raise AssertionError(f"{len(self.refused)} messages were refused, first {self.refused[0]}")

    def _expect_progress(self):
        if time.monotonic() > self._answered_at + DEADLINE_SECONDS:
            raise AssertionError(f"no PUBACK has come after {len(self.acknowledged)}")

    def _pump(self, line, waiting, flying):
        window, ids = 0, itertools.cycle(range(1, 65536))
        while waiting or flying:
            while waiting and len(flying) < window:
                number = next(ids)
                topic, payload = flying[number] = waiting.popleft()
                line.send(mqtt.PUBLISH, 2, mqtt.text(topic) + number.to_bytes(2, "big") + b"\0" + payload)
            for packet in line.turn():
                if packet.kind == mqtt.CONNACK and packet.reason == 0:
                    window = min(WINDOW, packet.properties.get("receive_maximum", WINDOW))
                elif packet.kind == mqtt.PUBACK:
                    self._answered_at = time.monotonic()
                    if packet.reason < 0x80:
                        self.acknowledged.append(flying.pop(packet.packet_id))
                    else:
                        self.refused.append((flying.pop(packet.packet_id), packet.reason))
            self._expect_progress()


class Collector:
    """Within `with`, a thread gathers `messages` through a persistent session."""

    _numbers = itertools.count()

    def __init__(self, ports, *filters):
        self.messages = []
        self._ports = itertools.cycle(ports)
        self._filters = filters
        self._client_id = f"collector-{next(self._numbers)}"
        self._is_subscribed = False
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)

    def __enter__(self):
        self._thread.start()
        wait_until(lambda: self._is_subscribed, f"a subscription to {self._filters}")
        return self

    def __exit__(self, *_):
        self._stopped.set()
        self._thread.join()

    def wait_for(self, count):
        """Returns the messages once there are at least so many."""
        wait_until(lambda: len(self.messages) >= count, f"{count} messages below {self._filters}")
        return list(self.messages)

    def _run(self):
        while not self._stopped.is_set():
            try:
                line = Line(next(self._ports), client_id=self._client_id, clean=False,
                            properties={"session_expiry_interval": 3600})
                with line.socket:
                    while not self._stopped.is_set():
                        for packet in line.turn():
                            self._take(line, packet)
            except OSError:
                self._stopped.wait(LOOK_SECONDS)

    def _take(self, line, packet):
        if packet.kind == mqtt.PUBLISH:
            self.messages.append(packet)
            if packet.qos:
                line.send(mqtt.PUBACK, 0, packet.packet_id.to_bytes(2, "big"))
        elif packet.kind == mqtt.CONNACK and not self._is_subscribed:
            line.send(mqtt.SUBSCRIBE, 2, b"\0\1\0" + b"".join(mqtt.text(one) + b"\1" for one in self._filters))
        elif packet.kind == mqtt.SUBACK:
            self._is_subscribed = set(packet.reasons) == {1}
