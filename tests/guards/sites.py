"""Runs the nodes that the cells of one column share, and a witness that sees every message."""

import base64
import contextlib
import hashlib
import json
import pathlib
import tempfile
import urllib.parse
import uuid

from identity.harness import Godwit, authenticator, listener
from identity.tokens import AUDIENCE, ISSUER, Signer, jwks
from kit.administration import Admin
from kit.broker import program, run, table
from kit.certificates import Authority
from kit.node_set import CHEAP
from kit.nodes import LocalCluster, Ports
from kit.raw_client import RawClient
from kit.reserved_ports import reserve_ports

SECRET, OTHER_SECRET = "5" * 64, "6" * 64
RULES = ("allow user witness any #\n{}\nallow everyone any open/#\nallow everyone any $SYS/guards/#\nallow everyone any $dead/#\n"
         "allow everyone publish $delayed/#\nallow everyone subscribe $history/all\n")
KINDS = {"tcp": "tls", "http": "https", "coap": "coaps", "amqp": "amqps"}
LISTENERS = ("devices", "office", "small")

PACKET_BYTES, CONNECT_BYTES, ID_BYTES, LEVELS, PROPERTIES, SUBSCRIPTIONS = 8192, 4096, 200, 8, 8, 6
QUEUE_MESSAGES, QUEUE_BYTES, SMALL_QUEUE, RETAINED_MESSAGES, RETAINED_BYTES, CONNECTIONS = 30, 65536, 4, 6, 20000, 20

# These options need a restart, so each profile has nodes of its own.
USUAL = (table("limits", connect_packet_size_max=CONNECT_BYTES, client_id_bytes_max=ID_BYTES,
               topic_levels_max=LEVELS, user_properties_max=PROPERTIES, subscriptions_max=SUBSCRIPTIONS,
               queue_messages_max=QUEUE_MESSAGES, queue_bytes_max=QUEUE_BYTES,
               retained_messages_max=RETAINED_MESSAGES, retained_bytes_max=RETAINED_BYTES)
         + table("[queue]", user="witness", messages_max=10000, bytes_max="16 MiB")
         + table("[queue]", user="small-*", messages_max=SMALL_QUEUE)
         + table("[queue]", client_id="short-*", messages_max=SMALL_QUEUE)
         + table("[queue]", listener="small", messages_max=SMALL_QUEUE)
         + table("[queue]", tenant="tight-*", messages_max=SMALL_QUEUE)
         + table("[queue]", role="light", bytes_max=4096)
         + table("[queue]", role="refusing", messages_max=SMALL_QUEUE, when_full="refuse")
         + table("[queue]", role="mourning", dead_letters=True))
NARROW = (table("limits", connections_max=CONNECTIONS, session_expiry_seconds_max=2, maximum_packet_size=PACKET_BYTES,
                memory_budget_bytes="16 MiB", write_buffer_max="64 MiB")
          + table("mqtt", retained_messages=False, maximum_qos=1, shared_subscriptions="off"))


def password_line(user, secret=SECRET):
    """A drawn secret is quick to check."""
    return f"{user}:$drawn${base64.b64encode(hashlib.sha256(secret.encode()).digest()).decode()}\n"


def jwt(name, **options):
    usual = {"issuer": ISSUER, "audience": AUDIENCE, "roles_claim": "roles", "attribute_claims": ["site"], "expiry_spread_seconds": 0}
    return authenticator(name, "jwt", **usual | options)


class Site(contextlib.ExitStack):
    """One node, or three and an edge node. Clients under test connect to `node`."""

    def start(self, profile, has_edge):
        self.folder = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory(prefix="godwit-guards-")))
        self.godwit = godwit = Godwit(self.folder)
        if has_edge:
            cluster = LocalCluster(program(), self.folder, [Ports(*reserve_ports(3)) for _ in range(3)],
                                   ["--config", godwit.configure(""), *CHEAP])
            godwit.nodes = [*cluster.nodes, cluster.add_edge(Ports(*reserve_ports(3)))]
        self.node, self.signer, self.authority = godwit.nodes[-1], Signer(), Authority(self.folder)
        token = run("token", str(self.folder / "tokens"), "all", "--role", "all").stdout.strip()
        self._config = ("io_threads = 1\ndrain_seconds = 1\n" + profile + self._listeners() + table("http", tokens_file="tokens")
                        + table("coap", ack_timeout_milliseconds=60000) + table("amqp", rejected_topic="closed/rejected")
                        + jwt("fleet", key_file=godwit.write("keys", jwks(self.signer).decode())))
        self._write()
        self.callback(godwit.stop)
        godwit.start()
        self.ports = {kind: godwit.ports_of(kind + "_door" * kind.startswith("http"), self.node) for kind in (*KINDS, *KINDS.values())}
        self._admin = Admin(godwit.nodes[0].ports.http, token)
        self.witness = self.enter_context(Witness(self.ports["tcp"][0]))
        return self

    def await_history(self):
        """A node is ready before its connectors are. Until then, `$history/` begins ordinary filters."""
        with RawClient(self.ports["tcp"][0]) as probe:
            probe.connect(user_name="witness", password=SECRET.encode())
            self.godwit.wait(lambda: probe.subscribe("$history/all/now/open/#", qos=1) == [0], "the history")

    def _listeners(self):
        server = self.authority.issue("server")
        mutual = {"certificate_file": server.certificate, "key_file": server.key, "client_certificates": "required",
                  "client_ca_file": self.authority.certificate, "crl_file": self.authority.revocation_list(), "identity": "common_name"}
        return ("".join(listener(kind, name=name) for kind in KINDS for name in LISTENERS)
                + "".join(listener(kind, **mutual) for kind in KINDS.values()))

    def _write(self, tables="", rules="", passwords="", connector="", **access):
        self.godwit.access = {"allow_anonymous": False, "rules_file": self.godwit.write("rules", RULES.format(rules)),
                              "password_file": self.godwit.write("passwords", password_line("witness") + passwords)} | access
        self.godwit.configure(self._config + tables + connector)

    def reload(self, **additions):
        """Gives all nodes their first files with these additions."""
        self._write(**additions)
        answer = json.dumps(self.api("POST", "config", "reload"))
        if '"applied": false' in answer or '"applied": true' not in answer:
            raise AssertionError(f"the reload has failed: {answer}")

    def api(self, method, *path, query="", **body):
        """Does what `godwit ctl` does, without the cost of a process."""
        target = "".join("/" + urllib.parse.quote(part, safe="") for part in path)
        status, _, answer = self._admin.raw(method, f"{target}?{query}", json.dumps(body) if body else None)
        if status != 200:
            raise AssertionError(f"{method} {target} gets {status}: {answer.decode()}")
        return json.loads(answer)

    def ids(self, listing, user=None, **query):
        """Returns the ids of a user's "clients" or "sessions", or of those that `query` finds."""
        return self._admin.column("client_id", "/" + listing, **query or {"user": user})


class Witness(RawClient):
    """Subscribes to all that cells publish. `forbidden` maps the payloads that must never come to their rows."""

    def __init__(self, port):
        super().__init__(port)
        self.seen, self.forbidden = {}, {}
        self.connect(user_name="witness", password=SECRET.encode(), keep_alive=0)
        if self.subscribe("open/#", "closed/#", "$SYS/guards/#", "$dead/expired/#", qos=1) != [1] * 4:
            raise AssertionError("the witness cannot subscribe")

    def wait_for(self, payload):
        while payload not in self.seen:
            message = self.receive_message()
            self.seen[message.payload] = message
        return self.seen[payload]

    def say(self, topic, size=0, retain=False):
        """Publishes a new payload, and returns it once it and all earlier messages have arrived."""
        payload = new_payload(size)
        if reason := self.publish(topic, payload, 1, retain):
            raise AssertionError(f"the witness cannot publish to {topic}: {reason:#x}")
        return self.wait_for(payload).payload


def new_payload(size=0):
    return uuid.uuid4().hex.encode().ljust(size, b".")
