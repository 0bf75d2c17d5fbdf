"""The ways in by HTTP, CoAP and AMQP."""

import socket
import struct
import subprocess
import uuid

from kit import amqp, coap, http_door
from kit.broker import DEADLINE_SECONDS
from kit.reserved_ports import HOST

from guards.ways import Delaying, Past, Refused, Way


def one_filter_for(topics):
    return topics[0] if len(topics) == 1 else topics[0].rpartition("/")[0] + "/+"


class Http(Way):
    """A durable reader is a queue, and any other is a stream."""

    KIND = "http"
    _door = None

    def door(self):
        if not self._door:
            fields = self.login.password and http_door.login(self.login.user, self.login.password)
            self._door = self.enter_context(http_door.DoorClient(self.port, fields, self.wrap))
        return self._door

    def ask(self, *request, **query):
        if (answer := self.door().request(*request, **query)).status >= 400:
            self.leave()
            raise Refused(f"{answer.status} {answer.json()['message']}")
        return answer

    def fields(self):
        return {}

    def prepare(self, message):
        self.door()
        if message.retain and not message.payload:
            return lambda: self.ask("DELETE", "/v1/topics/-", topic=message.topic)
        return lambda: self.ask("PUT" if message.retain else "POST", "/v1/topics/-", message.payload, self.fields(),
                                topic=message.topic, qos=message.qos, userProperty=list(map(":".join, message.pairs)))

    def _fetch(self, **query):
        return self.ask("POST", f"/v1/queues/{self.login.client_id}", filter=self._queued, **query).json()

    def subscribe(self, *topics, durable=False):
        self._queued, self._ack = durable and topics, ""
        if durable:
            self._fetch(max=0)
            self._queued = topics[-1:]  # Filters accumulate, so a denied first one need not be named again.
        else:
            self.ask("GET", "/v1/events", filter=topics, qos=1)

    def take(self):
        if self._queued:
            batch = self._fetch(max=1, wait=int(DEADLINE_SECONDS) + 1, ack=self._ack)
            self._ack = batch["ack"]
            return http_door.payloads_of(batch)[0]
        if "error" in (data := self._door.event()["data"]):
            raise Refused(data["error"])
        return http_door.payload_of(data)

    def get(self, topic):
        return self.ask("GET", "/v1/topics/-", topic=topic).body

    def log_in_as(self, login):
        self.login, self.door().fields = login, http_door.login(login.user, login.password) if login.password else {}

    def give_back(self):
        self._ack = ""

    def leave(self):
        self.close()
        self._door = None


class KeyedHttp(Http):
    """A publish with an Idempotency-Key has a client and a session of its own."""

    def fields(self):
        return {"Idempotency-Key": uuid.uuid4().hex}


class PastByHttp(Http):
    """It polls the pages of a history. A page has one filter."""

    READS = NEEDS_HISTORY = True
    TABLES, ROWS = Past.TABLES, Past.ROWS

    def _page(self, start, **query):
        page = self.ask("GET", "/v1/history/all", filter=self._filter, start=start, **query).json()
        self._next = page["next"]
        return page["messages"]

    def subscribe(self, *topics, durable=False):
        self._filter = one_filter_for(topics)
        self._page("now")

    def take(self):
        return http_door.payload_of(self.cell.wait(lambda: self._page(self._next, max=1), "a message in the history")[0])


class Coap(Way):
    """The device keeps its handle for good, and its socket while it keeps its address."""

    KIND = "coap"
    _device = _address = _query = _targets = _last = None

    def _log_in(self):
        if not self._device or self._address != self.login.address:
            self._address = self.login.address
            self._device = self.enter_context(coap.Device(self.port, self.login.address))
            if self.login.certificate:
                self._use_dtls()
        if not self._query:
            handle = self.login.password and self._ask(coap.POST, f"/login?user={self.login.user}", self.login.password.encode())
            self._query = f"?client={self.login.client_id}" + (f"&login={handle.payload.decode()}" if handle else "")

    def _use_dtls(self):
        """Python has no DTLS. A socket of packets keeps the datagrams of s_client apart."""
        self._device.socket.close()
        self._device.socket, theirs = socket.socketpair(type=socket.SOCK_SEQPACKET)
        command = ["openssl", "s_client", "-quiet", "-dtls1_2", "-connect", f"{HOST}:{self.port}",
                   "-cert", self.login.certificate.certificate, "-key", self.login.certificate.key]
        with theirs:
            self.callback(self.enter_context(subprocess.Popen(command, stdin=theirs, stdout=theirs, stderr=subprocess.DEVNULL)).kill)

    @staticmethod
    def _good(receive, *arguments, **options):
        try:
            response = receive(*arguments, **options)
        except struct.error:
            raise Refused("DTLS has ended") from None
        if not response.code.startswith("2."):
            raise Refused(f"{response.code} {response.payload.decode()}")
        return response

    def _ask(self, method, target, payload=b"", **options):
        if len(payload) > coap.BLOCK_BYTES:
            return self._good(self._device.upload, method, target, payload)
        return self._good(self._device.request, method, target, payload, **options)

    def prepare(self, message):
        self._log_in()
        method = (coap.PUT if message.payload else coap.DELETE) if message.retain else coap.POST
        return lambda: self._ask(method, f"/ps/{message.topic}{self._query}", message.payload, kind=coap.CON if message.qos else coap.NON)

    def subscribe(self, *topics, durable=False):
        self._log_in()
        self._last, self._retained, self._targets = None, [], {}
        for target in (f"/ps/{topic}{self._query}&keep=true" for topic in topics):
            response = self._ask(coap.GET, target, observe=0)
            self._targets[response.token] = target
            self._retained += [response.payload] * bool(response.payload)

    def take(self):
        if self._retained:
            return self._retained.pop(0)
        if self._last:
            self._device.acknowledge(self._last)
        self._last = self._good(self._device.receive)
        if self._last.option("block2") is None:
            return self._last.payload
        return self._device.download(self._targets[self._last.token], self._device.acknowledge(self._last))

    def get(self, topic, **options):
        self._log_in()
        return self._ask(coap.GET, f"/ps/{topic}{self._query}", **options).payload

    def log_in_as(self, login):
        self.login, self._query = login, None

    def listed(self):
        return self._ask(coap.GET, f"/ps{self._query}").payload.decode()

    def leave(self):
        while self._targets:
            token, target = self._targets.popitem()
            self._device.request(coap.GET, target, observe=1, token=token)


class Amqp(Way):
    KIND = "amqp"
    _client = _sender = _receiver = _last = None

    def _connect(self):
        if not self._client:
            login = self.login
            how = "EXTERNAL" if login.certificate else (login.user, login.password) if login.password else "ANONYMOUS"
            self._client = self.enter_context(amqp.AmqpClient(self.port, how, login.client_id, self.wrap))
        return self._client

    def prepare(self, message):
        def publish():
            delivery = self._sender.start(message.payload, not message.qos, address=message.topic, properties=dict(message.pairs),
                                          annotations=amqp.RETAIN if message.retain else None)
            outcome = self._sender.outcome(delivery) if message.qos else self._sender.send(b"behind it", address="open/mark")
            if outcome != "accepted":
                raise Refused(outcome)

        self._sender = self._sender or self._connect().sender()
        return publish

    def subscribe(self, *topics, durable=False):
        self._receiver, self._last = self._connect().receiver(one_filter_for(topics), durable and "link", credit=1), None

    def take(self):
        if self._last:
            self._last.settle()
        self._last = self._receiver.receive()
        return bytes(self._last.payload)

    def give_back(self, outcome="released"):
        self._last.settle(outcome)
        self._last = None

    def leave(self):
        self.close()
        self._client = self._sender = None


class DelayedByHttp(Delaying, Http):
    pass


class DelayedByCoap(Delaying, Coap):
    pass


class DelayedByAmqp(Delaying, Amqp):
    pass
