"""Gives a mock cluster of one broker what it lacks: TLS, SASL, a limit on sizes, and a way to hang."""

import base64
import collections
import hashlib
import hmac
import socket
import ssl
import struct

from connectors.proxy import Server
from connectors.targets.kafka import FIND_COORDINATOR, METADATA, PRODUCE, TOO_LARGE

SASL_HANDSHAKE, API_VERSIONS, SASL_AUTHENTICATE = 17, 18, 36
LOGIN_FAILED = 58
USER, PASSWORD = "godwit", "hidden 'word"


def framed(data):
    return struct.pack(">I", len(data)) + data


def read_frame(stream):
    size = int.from_bytes(stream.read(4), "big")
    if size == 0 or len(data := stream.read(size)) < size:
        raise ConnectionResetError
    return data


def login(mechanism, compares_nonce):
    """Is sent the client's texts. Yields each answer, or None to refuse, and whether the login is done."""
    first = yield
    if mechanism == "PLAIN":
        yield (b"", True) if first == f"\0{USER}\0{PASSWORD}".encode() else (None, False)
        return
    digest = "sha" + mechanism.removeprefix("SCRAM-SHA-")
    challenge = first.removeprefix(f"n,,n={USER},".encode()) + b"more,s=" + base64.b64encode(b"salt") + b",i=4096"
    last, _, proof = (yield challenge, False).rpartition(b",p=")
    if compares_nonce and last.partition(b",")[2] != challenge.partition(b",")[0]:
        yield None, False
    said = b",".join([first[3:], challenge, last])
    salted = hashlib.pbkdf2_hmac(digest, PASSWORD.encode(), b"salt", 4096)
    key = hmac.digest(salted, b"Client Key", digest)
    expected = bytes(a ^ b for a, b in zip(key, hmac.digest(hashlib.new(digest, key).digest(), said, digest)))
    signature = hmac.digest(hmac.digest(salted, b"Server Key", digest), said, digest)
    yield (b"v=" + base64.b64encode(signature), True) if base64.b64decode(proof) == expected else (None, False)


class Front(Server):
    """It names itself as the broker. With an authority it speaks TLS, as 127.0.0.1 only."""

    def __init__(self, cluster, authority=None, mechanism=None):
        super().__init__(self._lead)
        self._cluster = cluster
        self._broker_port = int(cluster.servers.rpartition(":")[2])
        self._hanging = ()
        self.mechanism = mechanism
        self.compares_nonce = False  # Kafka 4 does.
        self.batch_bytes_max = 1 << 30
        self.answered = collections.Counter()
        self.swallowed = 0
        self.tls = authority and ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=authority.certificate)
        if authority:
            own = authority.issue("server", subject="/CN=server", names="IP:127.0.0.1")
            self.tls.load_cert_chain(own.certificate, own.key)

    def hang(self, requests=range(100)):
        """A connection falls silent at the first of these requests."""
        self._hanging = requests

    def resume(self):
        self._hanging = ()

    def _lead(self, plain):
        with (self.tls.wrap_socket(plain.dup(), server_side=True) if self.tls else plain as client,
              socket.create_connection(("127.0.0.1", self._broker_port)) as broker,
              client.makefile("rb") as requests, broker.makefile("rb") as answers):
            steps, is_known = login(self.mechanism, self.compares_nonce), self.mechanism is None
            next(steps)
            while True:
                request = read_frame(requests)
                kind, _, number, name_bytes = struct.unpack_from(">HH4sH", request)
                body = request[10 + name_bytes:]
                if kind in self._hanging:
                    self.swallowed += 1
                    requests.read()
                    return
                if kind == SASL_HANDSHAKE and body[2:].decode() == self.mechanism:
                    answer = number + struct.pack(">HI", 0, 1) + body
                elif kind == SASL_AUTHENTICATE:
                    text, is_known = steps.send(body[4:])
                    answer = number + struct.pack(">Hh", LOGIN_FAILED if text is None else 0, -1) + framed(text or b"")
                elif is_known or kind == API_VERSIONS:
                    if kind == PRODUCE and len(request) > self.batch_bytes_max:
                        self._cluster.fail_next(PRODUCE, TOO_LARGE)
                    broker.sendall(framed(request))
                    answer = self._changed(kind, read_frame(answers))
                else:
                    return
                client.sendall(framed(answer))
                self.answered[kind] += 1

    def _changed(self, kind, answer):
        if kind in (METADATA, FIND_COORDINATOR):
            return answer.replace(*(b"127.0.0.1" + struct.pack(">I", port) for port in (self._broker_port, self.port)))
        if kind == API_VERSIONS and answer[4:6] == b"\0\0":
            count = int.from_bytes(answer[6:10], "big") + 2
            return answer[:6] + struct.pack(">I6H", count, SASL_HANDSHAKE, 0, 1, SASL_AUTHENTICATE, 0, 0) + answer[10:]
        return answer
