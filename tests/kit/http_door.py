"""A client of the HTTP door that does exactly what a test says, and bases for its tests."""

import base64
import dataclasses
import http.client
import json
import urllib.parse

from kit import tls_client
from kit.broker import BrokerTest, table, wait_until
from kit.broker_cluster import BrokerCluster

LISTENER = table("listener.http", bind="127.0.0.1:0")
SMALL_STORE = table("storage", shards=4, ballast_bytes=0)
BINARY = bytes(range(256))


def login(user, password, scheme="Basic"):
    return {"Authorization": f"{scheme} {base64.b64encode(f'{user}:{password}'.encode()).decode()}"}


def encode(method, path, body=None, fields=None, **query):
    """Returns the bytes of a request. A list in `query` repeats its parameter."""
    target = f"{path}?{urllib.parse.urlencode(query, doseq=True)}" if query else path
    length = {} if body is None else {"Content-Length": len(body)}
    lines = [f"{name}: {value}\r\n" for name, value in ({"Host": "localhost"} | length | (fields or {})).items()]
    return f"{method} {target} HTTP/1.1\r\n{''.join(lines)}\r\n".encode() + (body or b"")


def payload_of(message):
    return message["payload"].encode() if "payload" in message else base64.b64decode(message["payload_base64"])


def payloads_of(batch):
    return [payload_of(message) for message in batch["messages"]]


@dataclasses.dataclass
class Answer:
    status: int
    fields: http.client.HTTPMessage
    body: bytes

    @property
    def problem(self):
        """Returns the status and the name of the error, which is None after a success."""
        return self.status, self.json()["error"] if self.status >= 400 else None

    def json(self):
        return json.loads(self.body)

    def expect(self, status):
        if self.status != status:
            raise AssertionError(f"expected {status}, got {self.status} {self.body[:300]}")
        return self


class DoorClient:
    """One connection, which is never opened again. Each request has the header `fields`."""

    def __init__(self, port, fields=None, wrap=lambda plain: plain):
        self.fields = fields or {}
        self.socket = wrap(tls_client.plain_socket(port))
        self._input = self.socket.makefile("rb")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._input.close()
        self.socket.close()

    def send(self, data):
        self.socket.sendall(data)
        return self

    def ask(self, method, path, body=None, fields=None, **query):
        """Sends a request without waiting for its answer."""
        return self.send(encode(method, path, body, self.fields | (fields or {}), **query))

    def _line(self):
        line = self._input.readline()
        if not line:
            raise ConnectionError("the broker has closed the connection")
        return line

    def answer(self, has_body=True):
        """Returns the next answer, or the head of a stream."""
        status = int(self._line().removeprefix(b"HTTP/1.1 ")[:3])
        fields = http.client.parse_headers(self._input)
        return Answer(status, fields, self._input.read(int(fields.get("Content-Length", 0)) if has_body else 0))

    def rest(self):
        """Returns all bytes until the broker closes the connection."""
        return self._input.read()

    def request(self, method, path, body=None, fields=None, **query):
        return self.ask(method, path, body, fields, **query).answer(method != "HEAD")

    def topic(self, method, topic, body=None, fields=None, **query):
        return self.request(method, "/v1/topics/" + urllib.parse.quote(topic), body, fields, **query)

    def publish(self, topic, *payloads):
        for payload in payloads:
            self.topic("POST", topic, payload).expect(200)

    def listen(self, *filters, **query):
        self.request("GET", "/v1/events", filter=filters, **query).expect(200)
        return self

    def event(self):
        """Returns the fields of the next event that has data."""
        event = {}
        while (line := self._line()) != b"\n" or "data" not in event:
            name, _, value = line.decode().removesuffix("\n").partition(": ")
            event[name] = value
        return event | {"data": json.loads(event["data"])}

    def fetch(self, queue, *filters, **query):
        return self.request("POST", f"/v1/queues/{queue}", filter=filters, **query).expect(200).json()


class DoorTest(BrokerTest):
    def start_door(self, config="", **options):
        """Starts a node that lets anonymous clients in. `options` are those of its listener."""
        listener = table("listener.http", bind="127.0.0.1:0", **options)
        self.broker = self.start_open_broker(config=config + SMALL_STORE + listener)

    def door(self, fields=None):
        return self.enterContext(DoorClient(self.broker.ports_of("http_door")[0], fields))

    def wait_for_requests(self, route, count):
        wait_until(lambda: self.broker.metric("godwit_door_requests_total", route=route) == count,
                   f"{count} requests to {route}")


class DoorClusterTest(BrokerTest):
    def start_cluster(self):
        self.cluster = BrokerCluster(SMALL_STORE + LISTENER).start()
        self.addCleanup(lambda: self.assertEqual(self.cluster.stop(), []))
        return self.cluster.nodes

    def port_of(self, node):
        return self.cluster.port_of(node, "http_door")


def insist(port, method, path, body=None, **query):
    """Repeats a request that an election, or the late news of a takeover, makes fail."""

    def attempt():
        with DoorClient(port) as client:
            answer = client.request(method, path, body, **query)
        return answer.status not in (409, 503, 504) and answer

    return wait_until(attempt, f"an answer to {method} {path}")
