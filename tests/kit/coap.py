"""A CoAP client that does exactly what a test says, and the configuration of its listener."""

import collections
import contextlib
import dataclasses
import itertools
import os
import socket
import struct
import time

from kit.broker import DEADLINE_SECONDS, table, wait_until
from kit.reserved_ports import HOST

LISTENER = table("listener.coap", bind="127.0.0.1:0")

CON, NON, ACK, RST = range(4)
EMPTY, GET, POST, PUT, DELETE = "0.00", "0.01", "0.02", "0.03", "0.04"
OPTIONS = {"etag": 4, "observe": 6, "path": 11, "format": 12, "max_age": 14, "query": 15, "accept": 17, "block2": 23,
           "block1": 27, "size2": 28, "proxy_uri": 35, "size1": 60, "echo": 252, "no_response": 258,
           "request_tag": 292}
BLOCK_BYTES = 1024
MORE = 8
REPEAT_SECONDS = 2

_used_addresses = set()


def block(number, has_more=False, size=BLOCK_BYTES):
    """Returns the value of a Block1 or Block2 option."""
    return number << 4 | MORE * has_more | size.bit_length() - 5


def options_of(target="", **named):
    """Returns the options for a path with a query, and those in `named` that are not None."""
    path, _, query = target.partition("?")
    pairs = [("path", part) for part in path.split("/")[1:]] + [("query", part) for part in query.split("&") if part]
    return [(OPTIONS[name], _as_bytes(value)) for name, value in (*pairs, *named.items()) if value is not None]


def _as_bytes(value):
    if isinstance(value, int):
        return value.to_bytes((value.bit_length() + 7) // 8, "big")
    return value.encode(errors="surrogateescape") if isinstance(value, str) else value


def _split(number):
    """Returns the four bits and the further bytes of an option's delta or length."""
    if number < 13:
        return number, b""
    return (13, bytes([number - 13])) if number < 269 else (14, struct.pack(">H", number - 269))


def _join(bits, data, at):
    if bits < 13:
        return bits, at
    return (data[at] + 13, at + 1) if bits == 13 else (struct.unpack_from(">H", data, at)[0] + 269, at + 2)


@dataclasses.dataclass
class Message:
    kind: int
    code: str
    id: int
    token: bytes = b""
    options: list = dataclasses.field(default_factory=list)
    payload: bytes = b""

    def option(self, name):
        return next((value for number, value in self.options if number == OPTIONS[name]), None)

    def number(self, name):
        value = self.option(name)
        return None if value is None else int.from_bytes(value, "big")

    def expect(self, code):
        if self.code != code:
            raise AssertionError(f"expected {code}, got {str(self)[:400]}")
        return self

    def encode(self):
        code = int(self.code[0]) << 5 | int(self.code[2:])
        data, last = struct.pack(">BBH", 0x40 | self.kind << 4 | len(self.token), code, self.id) + self.token, 0
        for number, value in sorted(self.options, key=lambda option: option[0]):
            (delta, long_delta), (size, long_size), last = _split(number - last), _split(len(value)), number
            data += bytes([delta << 4 | size]) + long_delta + long_size + value
        return data + (b"\xff" + self.payload if self.payload else b"")


def decode(data):
    first, code, message_id = struct.unpack_from(">BBH", data)
    at, number = 4 + (first & 15), 0
    message = Message(first >> 4 & 3, f"{code >> 5}.{code & 31:02}", message_id, data[4:at])
    while at < len(data) and (head := data[at]) != 0xFF:
        delta, at = _join(head >> 4, data, at + 1)
        size, at = _join(head & 15, data, at)
        number += delta
        message.options.append((number, data[at:at + size]))
        at += size
    message.payload = data[at + 1:]
    if message.encode() != data:
        raise AssertionError(f"the datagram is malformed: {data.hex()}")
    return message


def _unknown_socket(source, port):
    """With the address of a closed device, a new one would wait behind the notification that it never acknowledged."""
    with contextlib.ExitStack() as known:
        while True:
            candidate = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
            candidate.bind((source, 0))
            if (pair := (candidate.getsockname(), port)) not in _used_addresses:
                _used_addresses.add(pair)
                return candidate
            known.enter_context(candidate)


class Device:
    """One UDP socket. `request` and `notification` behave as a device should; the rest only sends or receives."""

    def __init__(self, port, source=HOST, repeat_seconds=REPEAT_SECONDS):
        self.socket = _unknown_socket(source, port)
        self.socket.connect((HOST, port))
        self._repeat_seconds = repeat_seconds
        self._ids = itertools.count(1)
        self._set_aside = collections.deque()
        self._acknowledged = set()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.socket.close()

    def message(self, method, target, payload=b"", kind=CON, **options):
        """Returns a request with a new id, and with a new token unless `token` is given."""
        token = options.pop("token", None) or os.urandom(4)
        return Message(kind, method, next(self._ids), token, options_of(target, **options), payload)

    def send(self, message):
        self.socket.send(message.encode())
        return message

    def _read(self, seconds):
        """Returns the next message. One that was acknowledged before is only acknowledged again."""
        self.socket.settimeout(seconds)
        while (message := decode(self.socket.recv(2048))).kind == CON and message.encode() in self._acknowledged:
            self.acknowledge(message)
        return message

    def receive(self, seconds=DEADLINE_SECONDS):
        while self._set_aside:
            if (message := self._set_aside.popleft()).encode() not in self._acknowledged:
                return message
        return self._read(seconds)

    def acknowledge(self, message, kind=ACK):
        if message.kind == CON:
            self._acknowledged.add(message.encode())
            self.send(Message(kind, EMPTY, message.id))
        return message

    def until_pong(self):
        """Pings, and returns what arrives before the answer."""
        pong = Message(RST, EMPTY, self.send(Message(CON, EMPTY, next(self._ids))).id)
        return list(iter(self.receive, pong))

    def response_to(self, request):
        """Returns the response without acknowledging it. The request is repeated until its ACK comes."""
        deadline, is_pending = time.monotonic() + DEADLINE_SECONDS, request.kind == CON
        while time.monotonic() < deadline:
            try:
                message = self._read(self._repeat_seconds)
            except TimeoutError:
                if is_pending:
                    self.send(request)
                continue
            if message.kind in (ACK, RST):
                if message.id == request.id and (message.kind == RST or message.code != EMPTY):
                    return message
                is_pending &= message.id != request.id
            elif message.token == request.token:
                return message
            else:
                self._set_aside.append(message)
        raise AssertionError(f"there is no response to {str(request)[:400]}")

    def request(self, method, target, payload=b"", **options):
        """Returns the response. If the broker asks for an Echo, the request is made once more with it."""
        response = self.acknowledge(self.response_to(self.send(self.message(method, target, payload, **options))))
        if response.code == "4.01" and response.option("echo") and "echo" not in options:
            return self.request(method, target, payload, echo=response.option("echo"), **options)
        return response

    def insist(self, method, target, payload=b"", **options):
        """Repeats a request that an election makes fail."""

        def attempt():
            response = self.request(method, target, payload, **options)
            return response.code not in ("5.03", "5.04") and response

        return wait_until(attempt, f"a response for {target}")

    def prove(self):
        """Proves the address, by asking for a response that is larger than its request."""
        self.request(GET, "/.well-known/core").expect("2.05")
        return self

    def observe(self, target):
        response = self.insist(GET, target, observe=0).expect("2.05")
        if response.number("observe") is None:
            raise AssertionError(f"the broker has begun no observation: {response}")
        return response

    def notification(self, seconds=DEADLINE_SECONDS):
        """Returns the next notification, after acknowledging it."""
        while (message := self.acknowledge(self.receive(seconds))).kind in (ACK, RST) or message.code == EMPTY:
            pass
        return message

    def upload(self, method, target, payload, size=BLOCK_BYTES):
        """Sends blocks, and returns the first response that asks for no further one."""
        for number, at in enumerate(range(0, len(payload), size)):
            option = block(number, at + size < len(payload), size)
            if (response := self.request(method, target, payload[at:at + size], block1=option)).code != "2.31":
                break
        return response

    def download(self, target, first):
        """Returns the whole payload that begins with the message `first`."""
        parts = [first]
        while (option := parts[-1].number("block2") or 0) & MORE:
            parts.append(self.request(GET, target, block2=option - MORE + 16).expect("2.05"))
        if len({part.option("etag") for part in parts}) != 1:
            raise AssertionError("the blocks differ in their ETag")
        return b"".join(part.payload for part in parts)
