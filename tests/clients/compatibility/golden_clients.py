"""The MQTT clients of a golden store come back, and get what their list says, each message once."""

from golden_identity import token_login
from golden_steering import KEPT
from kit import mqtt_packets as mqtt
from kit.raw_client import RawClient

LAST = b"still there"
LONG_SECONDS = 50 * 365 * 86_400  # What lasts for ever has 136 years from the day when it was stored.


def credentials(its):
    if "user" not in its:
        return {}
    if "token" in its:
        return token_login(its["user"], **its["token"])
    return {"user_name": its["user"], "password": its.get("password", f"{its['user']}-secret").encode()}


def expected(message, identifier):
    """Returns a listed message in the form of `seen`. Anything not listed must be absent."""
    wanted = {"dup": False, "retain": False, "expires": False} | message
    wanted["payload"] = message["payload"].encode() * wanted.pop("times", 1)
    wanted["properties"] = dict(wanted.get("properties", {}))
    if identifier is not None:
        wanted["properties"]["subscription_identifier"] = identifier
    return wanted


def seen(message):
    names = ("topic", "qos", "payload", "dup", "retain")
    properties = dict(message.properties)
    if "user_property" in properties:
        properties["user_property"] = [list(pair) for pair in properties["user_property"]]
    expires = properties.get("message_expiry_interval", 0) > LONG_SECONDS
    if expires:
        del properties["message_expiry_interval"]
    return {name: getattr(message, name) for name in names} | {"properties": properties, "expires": expires}


def by_topic(messages):
    """Sorts messages by topic, because the order between topics is free."""
    return sorted(messages, key=lambda message: message["topic"])


def without_repeats(messages):
    """Keeps each payload once and clears DUP, which does not matter then."""
    return list({one["payload"]: one | {"dup": False} for one in messages}.values())


class ComesBack:
    """A client of the list. With `copies`, it ignores exact copies of the messages that it has taken."""

    def __init__(self, test, port, name, its):
        self._test, self._its = test, its
        self.name = name
        self._taken = []
        version = its.get("version", mqtt.V5)
        self._client = RawClient(port, version=version)
        test.addCleanup(self._client.socket.close)
        is_new = its.get("new", False)
        settings = KEPT if version == mqtt.V5 and not is_new else {"clean": is_new}
        answer = self._client.connect(name, **settings, **credentials(its))
        has_session = not is_new and not its.get("ended")
        test.assertEqual((answer.reason, answer.session_present), (0, has_session), name)

    def goes_on(self):
        if "subscribes" in self._its:
            self._client.subscribe(self._its["subscribes"], qos=2)
        self._take()
        got = self._taken
        if self._its.get("some_again"):
            got = without_repeats(got)
        identifier = self._its.get("identifier")
        wanted = [expected(one, identifier) for one in self._its.get("gets", ())]
        self._test.assertEqual(by_topic(got), by_topic(wanted), self.name)
        for one in self._its.get("repeats", ()):
            self._repeat(one)

    def _take(self):
        """Receives as many messages as the list demands, and acknowledges each completely."""
        payloads = set()
        releases = self._its.get("releases", 0)
        while len(payloads) < len(self._its.get("gets", ())) or releases > 0:
            packet = self._client.receive()
            if packet.kind == mqtt.PUBREL:
                self._client.acknowledge(mqtt.PUBCOMP, packet.packet_id)
                releases -= 1
                continue
            self._test.assertEqual(packet.kind, mqtt.PUBLISH, packet)
            if not self._is_allowed_copy(packet):
                self._taken.append(seen(packet))
            payloads.add((packet.topic, packet.payload))
            if packet.qos:
                answer = mqtt.PUBACK if packet.qos == 1 else mqtt.PUBREC
                self._client.acknowledge(answer, packet.packet_id)
                releases += packet.qos == 2

    def _is_allowed_copy(self, message):
        return self._its.get("copies") and seen(message) in self._taken

    def _is_read_again(self, message):
        """With several I/O threads, a read that begins anew has another order."""
        return message.retain and any(one["payload"] == message.payload for one in self._taken)

    def _repeat(self, one):
        number = one["packet_id"]
        self._client.send_publish(
            one["topic"], expected(one, None)["payload"], qos=2, retain=one.get("retain", False), dup=True, number=number
        )
        for answer, next_step in ((mqtt.PUBREC, mqtt.PUBREL), (mqtt.PUBCOMP, None)):
            packet = self._client.expect(answer)
            self._test.assertEqual((packet.packet_id, packet.reason), (number, 0), self.name)
            if next_step:
                self._client.acknowledge(next_step, number)

    def hears_only(self, payload):
        """Expects `payload` and nothing else. A surplus message would arrive before it."""
        if "hears" in self._its:
            message = self._client.receive_message()
            while self._is_allowed_copy(message) or (self._its.get("some_again") and self._is_read_again(message)):
                message = self._client.receive_message()
            self._test.assertEqual((message.topic, message.payload), (self._its["hears"], payload))
            identifier = message.properties.get("subscription_identifier")
            self._test.assertEqual(identifier, self._its.get("identifier"), self.name)
        self._client.expect_silence()

    def leaves(self):
        self._client.disconnect()


def come_back(test, ports, clients):
    """Reconnects the clients one after the other, each at the next node."""
    back = []
    for name, its in clients.items():
        back.append(ComesBack(test, ports[len(back) % len(ports)], name, its))
        back[-1].goes_on()
    with RawClient(ports[0]) as publisher:
        publisher.connect("publisher")
        for topic in sorted({its["hears"] for its in clients.values() if "hears" in its}):
            test.assertEqual(publisher.publish(topic, LAST, qos=1), 0)
    for one in back:
        one.hears_only(LAST)
        one.leaves()
