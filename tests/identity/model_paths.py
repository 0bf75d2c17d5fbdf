"""Takes the paths of a scene of tests/model/rights over each protocol, for test_model.py.

Each path returns the positions of the topics that arrive, or None if the subscription is refused.
"""

import contextlib
import itertools

from kit import coap, websocket_client
from kit import mqtt_packets as mqtt
from kit.amqp import AmqpClient, Ended
from kit.http_door import DoorClient, payload_of, payloads_of
from kit.raw_client import RawClient

NUMBERS = itertools.count()


def payloads(client):
    while True:
        yield client.receive_message().payload


class Round(contextlib.ExitStack):
    """One path of one scene. `port(kind)` chooses a node. `tokens` are the witness's, the first and the later one."""

    SIDE = "gateway"

    def __init__(self, scenes, path, port, tokens, wait_until_absent):
        super().__init__()
        self.scene, self.port = scenes[self.SIDE], port
        self.wait_until_absent = wait_until_absent
        of_witness, self.token, self.later_token = tokens
        self.case = self.scene["paths"][path]
        self.name = f"round{next(NUMBERS)}"
        self.filter = f"$share/{self.name}/" * (path == "group") + self.scene["filter"]
        self.messages = [(topic, f"{self.name} {at}".encode()) for at, topic in enumerate(self.case["topics"])]
        self.witness = self.enter_context(RawClient(port("tcp")))
        assert self.witness.connect(user_name="witness", password=of_witness.encode()).reason == 0

    def publish_all(self, retain=False):
        for topic, payload in self.messages:
            assert self.witness.publish(topic, payload, qos=1, retain=retain) < 0x80

    def watch(self):
        assert self.witness.subscribe("#", "$x/#", "$SYS/a/b", "$dead/a/b", qos=1) == [1] * 4

    def until_marker(self, arriving):
        """A last message on an allowed topic shows that no denied one is under way."""
        assert self.case["arriving"], "the broker takes a subscription that the model refuses"
        self.witness.publish(self.case["topics"][self.case["arriving"][0]], f"{self.name} -1".encode(), qos=1)
        seen = set()
        while not seen >= {-1, *self.case["arriving"]}:
            seen.update(self.positions([next(arriving)]))
        return sorted(seen - {-1})

    def positions(self, found):
        """Retained messages of other rounds do not count."""
        return [int(one.split()[1]) for one in found if one.startswith(f"{self.name} ".encode())]

    def live(self):
        arriving = self.subscribe()
        self.publish_all()
        return arriving and self.until_marker(arriving)

    def group(self):
        return self.live()

    def retained(self):
        self.publish_all(retain=True)
        return self.until_marker(self.subscribe())

    def publish(self):
        self.watch()
        self.send_all()
        return self.until_marker(payloads(self.witness))


class Mqtt5(Round):
    SIDE, KIND, VERSION = "mqtt", "tcp", mqtt.V5
    PATHS = ("live", "publish", "queued", "will", "group", "retained")

    def connect(self, token, clean=True, will=None):
        wrap = websocket_client.wrap() if self.KIND == "ws" else lambda plain: plain
        client = self.enter_context(RawClient(self.port(self.KIND), version=self.VERSION, wrap=wrap))
        answer = client.connect(self.scene["client_id"], user_name=self.scene["user"], password=token.encode(),
                                clean=clean, will=will, properties={"session_expiry_interval": 0 if clean else 600})
        assert answer.reason in ((0, 5, 0x87) if will else (0,)), answer
        return None if answer.reason else client

    def __exit__(self, *error):
        """The session ends, because another user may have the client id in the next scene."""
        self.connect(self.token).disconnect()
        return super().__exit__(*error)

    def subscribe(self):
        client = self.connect(self.token, clean=not self.scene["is_persistent"])
        return payloads(client) if client.subscribe(self.filter, qos=1) == [1] else None

    def send_all(self):
        client = self.connect(self.token)
        for topic, payload in self.messages:
            client.publish(topic, payload, qos=1)

    def queued(self):
        client = self.connect(self.token, clean=False)
        assert client.subscribe(self.filter, qos=1) == [1]
        client.disconnect()
        self.publish_all()
        return self.until_marker(payloads(self.connect(self.later_token, clean=False)))

    def will(self):
        """Each will waits in its shard, until the next clean start ends its session."""
        self.watch()
        for topic, payload in self.messages:
            will = mqtt.Will(topic, payload, qos=1, properties={"will_delay_interval": 600})
            if client := self.connect(self.token, clean=False, will=will):
                client.cut()
                self.connect(self.token).disconnect()
        return self.until_marker(payloads(self.witness))


class Mqtt311(Mqtt5):
    VERSION = mqtt.V311


class WebSocket(Mqtt5):
    KIND = "ws"


class Http(Round):
    PATHS = ("live", "publish", "queued", "group", "retained")

    def connect(self, token, port=None):
        return self.enter_context(DoorClient(port or self.port("http_door"), {"Authorization": f"Bearer {token}"}))

    def subscribe(self):
        door = self.connect(self.token)
        answer = door.request("GET", "/v1/events", filter=self.filter, qos=1)
        if answer.status == 403:
            return None
        answer.expect(200)
        return (payload_of(event["data"]) for event in iter(door.event, None))

    def send_all(self):
        for topic, payload in self.messages:
            assert self.connect(self.token).topic("POST", topic, payload).status in (200, 403)

    def retained(self):
        by_stream = super().retained()
        by_get = self.positions(self.connect(self.token).topic("GET", topic).body for topic, _ in self.messages)
        assert by_get == by_stream, (by_get, by_stream)
        return by_stream

    def queued(self):
        """Both tokens go to one door, which reads ahead under the first."""
        port = self.port("http_door")
        self.connect(self.token, port).fetch(self.name, self.filter)
        self.publish_all()
        door = self.connect(self.later_token, port)

        def fetched(ack=""):
            while (batch := door.fetch(self.name, self.filter, ack=ack, wait=20))["messages"]:
                ack = batch["ack"]
                yield from payloads_of(batch)

        return self.until_marker(fetched())


class Amqp(Round):
    PATHS = Http.PATHS

    def connect(self, token):
        return self.enter_context(AmqpClient(self.port("amqp"), (self.scene["user"], token)))

    def subscribe(self, token=None, durable=None):
        client = self.connect(token or self.token)
        try:
            receiver = client.receiver(self.filter, durable)
        except Ended as ended:
            assert ended.name == "amqp:unauthorized-access", ended
            return None
        return (bytes(one.settle().payload) for one in iter(receiver.receive, None))

    def send_all(self):
        sender = self.connect(self.token).sender()
        for topic, payload in self.messages:
            sender.send(payload, address=topic)

    def queued(self):
        self.connect(self.token).receiver(self.filter, self.name).detach()
        self.wait_until_absent(self.name)
        self.publish_all()
        return self.until_marker(self.subscribe(self.later_token, self.name))


class Coap(Round):
    """A request names one topic, so each denial is an answer."""

    PATHS = ("live", "publish", "queued", "retained")

    def ask(self, login, method, topic, payload=b"", **options):
        """Returns a new device, its target, and the response, which is None after a denial."""
        device = self.enter_context(coap.Device(self.port("coap"))).prove()
        handle = device.upload(coap.POST, "/login", login.encode(), 512).expect("2.04").payload.decode()
        target = f"/ps/{topic}?login={handle}&client={self.name}" + "&keep=true" * ("observe" in options)
        response = device.insist(method, target, payload, **options)
        assert response.code in ("2.04", "2.05", "4.03"), response
        return device, target, None if response.code == "4.03" else response

    def observe(self, token, topics):
        asked = {topic: self.ask(token, coap.GET, topic, observe=0) for topic in topics}
        return {topic: one for topic, one in asked.items() if one[2]}

    def notified(self, observers):
        return self.positions(device.notification().payload for device, _, _ in observers.values())

    def live(self):
        observers = self.observe(self.token, self.case["topics"])
        self.publish_all()
        return self.notified(observers)

    def send_all(self):
        for topic, payload in self.messages:
            self.ask(self.token, coap.POST, topic, payload)

    def retained(self):
        self.publish_all(retain=True)
        responses = [self.ask(self.token, coap.GET, topic)[2] for topic, _ in self.messages]
        return self.positions(one.payload for one in responses if one)

    def queued(self):
        observers = self.observe(self.token, self.case["topics"])
        for device, target, response in observers.values():
            device.request(coap.GET, target, observe=1, token=response.token).expect("2.05")
        self.wait_until_absent(self.name)
        self.publish_all()
        return self.notified(self.observe(self.later_token, observers))


PROTOCOLS = (Mqtt5, Mqtt311, WebSocket, Http, Amqp, Coap)
