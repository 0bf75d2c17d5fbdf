"""A client of the administration that holds every request and response to the OpenAPI document."""

import contextlib
import http.client
import json
import re
import urllib.parse

import jsonschema

from kit import mqtt_packets as mqtt
from kit.broker import DEADLINE_SECONDS, BrokerTest, run
from kit.members import KEPT, MembersTest
from kit.raw_client import RawClient
from kit.reserved_ports import HOST

PREFIX = "/api/v1"
ROLES = ("look", "steer", "all")
# It has markup, quotes, line ends, an escape sequence, a C1 control and a right-to-left override.
HOSTILE = "<b>\"'\\ &%=?\n\r\x1b[2J\x9b\u202e\u00e4"


def make_tokens(file):
    """Returns a token for each role. Its name is that of the role."""
    return {role: run("token", str(file), role, "--role", role).stdout.strip() for role in ROLES}


def strict(schema):
    """Returns the schema with no room for fields that it does not name."""
    if isinstance(schema, list):
        return [strict(one) for one in schema]
    if not isinstance(schema, dict):
        return schema
    closed = {"additionalProperties": False} if "properties" in schema else {}
    return {name: strict(one) for name, one in schema.items()} | closed


class Problem(AssertionError):
    def __init__(self, body):
        super().__init__(body)
        self.status, self.detail = body["status"], body["detail"]


class Admin:
    """Speaks to one node. `used` collects the routes that have succeeded."""

    def __init__(self, port, token):
        self.port, self.token, self.used = port, token, set()
        self.document = json.loads(self.raw("GET", "/openapi.json")[2])
        self._components = strict(self.document["components"])

    def routes(self):
        return {(method.upper(), path) for path, methods in self.document["paths"].items() for method in methods}

    def raw(self, method, target, body=None, headers=None):
        """Returns status, header fields and body."""
        if headers is None:
            headers = {"Authorization": f"Bearer {self.token}"} if self.token else {}
        with contextlib.closing(http.client.HTTPConnection(HOST, self.port, timeout=DEADLINE_SECONDS)) as connection:
            connection.request(method, PREFIX + target, body, headers)
            answer = connection.getresponse()
            return answer.status, answer.headers, answer.read()

    def call(self, method, path, **arguments):
        """Returns the response, or raises a Problem. The document says where each argument goes."""
        operation = self.document["paths"][path][method.lower()]
        target = re.sub(r"\{(\w+)\}", lambda name: urllib.parse.quote(str(arguments.pop(name[1])), safe=""), path)
        query = {one["name"]: arguments.pop(one["name"]) for one in operation.get("parameters", ())
                 if one["name"] in arguments}
        query = {name: json.dumps(value) if isinstance(value, bool) else value for name, value in query.items()}
        status, fields, body = self.raw(method, f"{target}?{urllib.parse.urlencode(query)}",
                                        json.dumps(arguments) if arguments else None)
        described = operation["responses"]["200"] if status == 200 else self._components["responses"]["Problem"]
        schema = described["content"][fields["Content-Type"]].get("schema")
        if schema is not None:
            body = json.loads(body)
            jsonschema.Draft202012Validator(strict(schema) | {"components": self._components}).validate(body)
        if status != 200:
            raise Problem(body)
        self.used.add((method, path))
        return body

    def get(self, path, **arguments):
        return self.call("GET", path, **arguments)

    def problem(self, method, path, **arguments):
        try:
            answer = self.call(method, path, **arguments)
        except Problem as problem:
            return problem
        raise AssertionError(f"{method} {path} has succeeded: {answer}")

    def pages(self, path, **arguments):
        """A busy node ends a page early, so even a short list may have several."""
        pages = [self.get(path, **arguments)]
        while pages[-1]["next"] is not None:
            pages.append(self.get(path, **arguments, cursor=pages[-1]["next"]))
        return pages

    def items(self, path, **arguments):
        return [item for page in self.pages(path, **arguments) for item in page["items"]]

    def column(self, name, path, **arguments):
        return sorted(item[name] for item in self.items(path, **arguments))

    def client(self, client_id):
        return self.get("/clients/{client_id}", client_id=client_id)

    def publish(self, topic, payload="x", **arguments):
        return self.call("POST", "/publish", topic=topic, payload=payload, **arguments)


class WithClients:
    """Gives a test MQTT clients. `where` is a broker or a node."""

    def attempt(self, where, client_id, **settings):
        """Returns a client and its CONNACK."""
        port = where.port if hasattr(where, "port") else where.ports.mqtt
        client = self.enterContext(RawClient(port, receive_buffer=settings.pop("receive_buffer", None)))
        return client, client.connect(client_id, **settings)

    def connected(self, where, client_id, *filters, qos=1, **settings):
        client, answer = self.attempt(where, client_id, **settings)
        self.assertEqual(answer.reason, 0)
        if filters:
            self.assertEqual(client.subscribe(*filters, qos=qos), [qos & 3] * len(filters))
        return client

    def absent(self, where, client_id, *filters, **settings):
        self.connected(where, client_id, *filters, **KEPT | settings).disconnect()

    def expect_expelled(self, client):
        self.assertEqual([(one.kind, one.reason) for one in client.expect_closed()][-1:], [(mqtt.DISCONNECT, 0x98)])


class AdminOfOne(WithClients, BrokerTest):
    def start_with_admin(self, *settings, files=None, wrapper_for=lambda folder: ()):
        """Starts a node that lets anonymous clients in. `files` maps options to their contents.

        `wrapper_for` gets the node's directory, and returns a prefix for its command.
        """
        flags = ["--allow-anonymous", "--directory", "data"]
        for setting in ("storage.ballast_bytes=0", "storage.shards=4", "http.tokens_file=tokens", *settings,
                        *(f"{name}={name}" for name in files or ())):
            flags += ["--set", setting]
        self.broker = self.make_broker(flags=flags)
        self.tokens = make_tokens(self.broker.folder / "tokens")
        for name, text in (files or {}).items():
            self.broker.write(name, text)
        self.broker.start(wrapper_for(self.broker.folder / "data"))
        self.admin = Admin(self.broker.http_port, self.tokens["all"])

    def ctl(self, *words, **settings):
        return run("ctl", *words, "--directory", str(self.broker.folder / "data"), **settings)


class AdminOfCluster(WithClients, MembersTest):
    def make_steered(self, count=3, **settings):
        self.token_file = self.new_folder() / "tokens"
        self.tokens = make_tokens(self.token_file)
        return self.make_nodes({"http.tokens_file": self.token_file, **settings}, count=count)

    def start_steered(self, count=3, **settings):
        """Starts the first three nodes, and waits until each knows the other two."""
        nodes = self.make_steered(count, **settings)
        self.start(*nodes[:3])
        self.wait_until_even(*nodes[:3])
        return nodes

    def admin_at(self, node):
        return Admin(node.ports.http, self.tokens["all"])
