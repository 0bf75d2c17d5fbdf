"""An AMQP 1.0 client that does exactly what a test says, and bases for its tests.

    with AmqpClient(port) as client:
        receiver = client.receiver("fleet/#")
        client.sender("fleet/7").send(b"on")    # returns "accepted"
        receiver.receive().settle().payload

Proton's engine runs on a socket of the test, and only while the test waits for something.
"""

import collections
import contextlib
import itertools
import time

import proton
from proton import Delivery, Endpoint, Event, Terminus

from kit import tls_client
from kit.broker import DEADLINE_SECONDS, BrokerTest, parse_logfmt, table
from kit.broker_cluster import BrokerCluster
from kit.http_door import SMALL_STORE

LISTENER = table("listener.amqp", bind="127.0.0.1:0")
RETAIN = {proton.symbol("x-opt-retain"): True}
OUTCOMES = {"accepted": Delivery.ACCEPTED, "rejected": Delivery.REJECTED, "released": Delivery.RELEASED,
            "modified": Delivery.MODIFIED}
TICK_SECONDS = 0.2
NUMBERS = itertools.count()


class Ended(ConnectionError):
    """The link or its connection has ended. `name` is AMQP's name of the error, or None."""

    def __init__(self, condition):
        self.name, self.description = (condition.name, condition.description) if condition else (None, None)
        super().__init__(f"{self.name}: {self.description}")


def encode(body, **fields):
    """Returns a message with bytes in a data section. `fields` are those of proton.Message."""
    return proton.Message(body=body, inferred=isinstance(body, bytes), **fields).encode()


def child_of(log):
    """Returns the process id of the latest AMQP process in the lines of a node's log."""
    return int([parse_logfmt(line) for line in log if "event=amqp_process_started" in line][-1]["pid"])


class Link:
    def __init__(self, client, link):
        self.client, self.link = client, link
        link.owner = self

    def wait(self, condition, seconds=DEADLINE_SECONDS):
        """Waits as AmqpClient.wait does, and raises Ended also if the broker detaches the link."""
        self.client.wait(lambda: condition() or self.link in self.client.detached, seconds)
        if self.link in self.client.detached and not condition():
            raise Ended(self.link.remote_condition)

    def attach(self, remote_terminus):
        self.link.open()
        self.wait(lambda: self.link.state & Endpoint.REMOTE_ACTIVE and remote_terminus.type != Terminus.UNSPECIFIED)
        return self

    def detach(self, closed=False):
        (self.link.close if closed else self.link.detach)()
        self.client.wait(lambda: self.link in self.client.detached)
        self.link.free()  # Otherwise Proton would take a later link of that name for this one.


class Sender(Link):
    def start(self, body, settled=False, **fields):
        """Queues a message, and returns its delivery."""
        return self.start_encoded(encode(body, **fields), settled)

    def start_encoded(self, data, settled=False):
        delivery = self.link.delivery(str(next(NUMBERS)))
        self.link.stream(data)
        self.link.advance()
        if settled:
            delivery.settle()
        return delivery

    def outcome(self, delivery, seconds=DEADLINE_SECONDS):
        """Returns "accepted", "released", "modified", or "rejected " and the name of the error."""
        self.wait(lambda: delivery.remote_state, seconds)
        name, condition = str(delivery.remote_state).lower(), delivery.remote.condition
        delivery.settle()
        return f"{name} {condition.name}" if condition else name

    def send(self, body, **fields):
        return self.outcome(self.start(body, **fields))


class Received:
    def __init__(self, receiver, delivery, data):
        self.receiver, self.delivery, self.message = receiver, delivery, proton.Message()
        self.message.decode(data)
        self.topic, self.payload = self.message.address, self.message.body

    def settle(self, outcome="accepted", credit=1):
        self.delivery.update(OUTCOMES[outcome])
        self.delivery.settle()
        self.receiver.link.flow(credit)
        self.receiver.client.flush()
        return self


class Receiver(Link):
    def __init__(self, client, link):
        super().__init__(client, link)
        self.arrived = collections.deque()

    def collect(self):
        while (delivery := self.link.current) and not delivery.partial:
            self.arrived.append(Received(self, delivery, self.link.recv(delivery.pending)))
            self.link.advance()

    def receive(self, seconds=DEADLINE_SECONDS):
        """Returns the next message, which is not yet settled."""
        self.wait(lambda: self.arrived, seconds)
        return self.arrived.popleft()


class AmqpClient:
    """One connection with one session. `login` is (user, password), "ANONYMOUS" or "EXTERNAL"."""

    def __init__(self, port, login="ANONYMOUS", container="test", wrap=lambda plain: plain):
        self.socket = wrap(tls_client.plain_socket(port))
        self.detached = set()
        self.connection, self.transport, self._events = proton.Connection(), proton.Transport(), proton.Collector()
        self.connection.collect(self._events)
        self.connection.container = container
        if isinstance(login, tuple):
            (self.connection.user, self.connection.password), login = login, "PLAIN"
        self.transport.sasl().allow_insecure_mechs = True
        self.transport.sasl().allowed_mechs(login)
        self.transport.bind(self.connection)
        self.connection.open()
        self.session = self.connection.session()
        self.session.open()
        with contextlib.ExitStack() as on_failure:
            on_failure.enter_context(self)
            self.wait(lambda: self.session.state & Endpoint.REMOTE_ACTIVE)
            on_failure.pop_all()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        """The socket closes without a frame, as that of a killed program does."""
        self.socket.close()

    def flush(self):
        while (size := self.transport.pending()) > 0:
            # The reason for a closed socket may still wait to be read.
            with contextlib.suppress(ConnectionError):
                self.socket.sendall(self.transport.peek(size))
            self.transport.pop(size)

    def _read(self, seconds):
        self.socket.settimeout(seconds)
        try:
            data = self.socket.recv(self.transport.capacity())
        except TimeoutError:
            return
        except ConnectionError:
            data = b""
        finally:
            self.socket.settimeout(DEADLINE_SECONDS)
        self.transport.push(data) if data else self.transport.close_tail()
        receivers = set()
        while event := self._events.peek():
            if event.type in (Event.LINK_REMOTE_CLOSE, Event.LINK_REMOTE_DETACH):
                self.detached.add(event.link)
            elif event.type == Event.DELIVERY and (link := event.link).is_receiver:
                receivers.add(link.owner)
            self._events.pop()
        for receiver in receivers:
            receiver.collect()

    def wait(self, condition, seconds=DEADLINE_SECONDS):
        """Writes and reads until `condition()` is true. Raises Ended or TimeoutError."""
        deadline = time.monotonic() + seconds
        while not condition():
            is_closed = (self.connection.state | self.session.state) & Endpoint.REMOTE_CLOSED
            if is_closed or self.transport.capacity() < 0:
                raise Ended(self.connection.remote_condition or self.session.remote_condition or self.transport.condition)
            if time.monotonic() > deadline:
                raise TimeoutError(f"waited {seconds} s for the AMQP listener")
            self.transport.tick(time.monotonic())
            self.flush()
            if self.transport.capacity() > 0:
                self._read(min(seconds, TICK_SECONDS))

    def sender(self, address=None):
        """Returns a sender that has credit. Without `address`, each message needs one."""
        sender = Sender(self, self.session.sender(f"sender-{next(NUMBERS)}"))
        sender.link.target.address = address
        sender.attach(sender.link.remote_target).wait(lambda: sender.link.credit)
        return sender

    def receiver(self, address, durable=None, credit=100):
        """Returns an attached receiver. `durable` is the name of a durable link."""
        receiver = Receiver(self, self.session.receiver(durable or f"receiver-{next(NUMBERS)}"))
        receiver.link.source.address = address
        if durable:
            receiver.link.source.durability = Terminus.DELIVERIES
            receiver.link.source.expiry_policy = Terminus.EXPIRE_NEVER
        receiver.link.flow(credit)
        return receiver.attach(receiver.link.remote_source)

    def close(self):
        self.connection.close()
        self.wait(lambda: self.connection.state & Endpoint.REMOTE_CLOSED)
        self.socket.close()


class AmqpTest(BrokerTest):
    def start_amqp(self, config=""):
        """Starts a node that lets anonymous clients in."""
        self.broker = self.start_open_broker(config=config + SMALL_STORE + LISTENER)

    def start_cluster(self, config=""):
        self.cluster = BrokerCluster(config + SMALL_STORE + LISTENER).start()
        self.addCleanup(lambda: self.assertEqual(self.cluster.stop(), []))
        return self.cluster.nodes

    def amqp(self, node=None, **settings):
        port = self.cluster.port_of(node, "amqp") if node else self.broker.ports_of("amqp")[0]
        return self.enterContext(AmqpClient(port, **settings))

    def ended(self, action, *arguments, **settings):
        """Returns the error with which the broker ends the link or connection during `action`."""
        with self.assertRaises(Ended) as caught:
            action(*arguments, **settings)
        return caught.exception
