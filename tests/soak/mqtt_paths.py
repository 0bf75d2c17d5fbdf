"""The paths whose messages are published over MQTT."""

import collections
import functools
import time

from kit import mqtt_packets as mqtt
from kit.broker import DEADLINE_SECONDS
from soak.cluster import KEEP_SECONDS
from soak.drivers import WAVE_SECONDS, check, lasting, leave

READER_EXPIRY_SECONDS = 86_400
LOOK_SECONDS = 2
# What is stored is read this much later, so that faults fall between the write and the read.
LATER_SECONDS = 15
LEFT_EXPIRY_SECONDS = 5


def publish_all(driver, client, path, messages, qos=1, **settings):
    """Sends all of `messages`, which maps numbers to topics, and then notes their answers."""
    began = time.monotonic()
    waiting = {client.send_publish(topic, path.payload(number), qos, **settings): number
               for number, topic in messages.items()}
    while qos and waiting:
        answer = client.receive()
        check(answer.reason)
        if answer.kind in (mqtt.PUBACK, mqtt.PUBREC):
            path.acknowledge(waiting[answer.packet_id])
            driver.load.latencies.append(time.monotonic() - began)
        if answer.kind == mqtt.PUBREC:
            client.acknowledge(mqtt.PUBREL, answer.packet_id)
        else:
            del waiting[answer.packet_id]


def write(path, rate, listener, qos, topic, driver):
    """`topic` may have a place for the number of the message."""
    with driver.open(listener) as client:
        check(client.connect(driver.load.new_id()).reason)
        for _ in driver.stay(WAVE_SECONDS):
            numbers = [path.begin() for _ in range(rate * WAVE_SECONDS)]
            publish_all(driver, client, path, {number: topic.format(number) for number in numbers}, qos)
        leave(client)


def take(client, path, seconds=LOOK_SECONDS):
    """Handles the next packet. Returns False if none came."""
    client.socket.settimeout(seconds)
    try:
        packet = client.receive()
    except TimeoutError:
        return False
    finally:
        client.socket.settimeout(DEADLINE_SECONDS)
    if packet.kind == mqtt.PUBLISH:
        path.arrive(packet.payload)
        if packet.qos:
            client.acknowledge(mqtt.PUBACK if packet.qos == 1 else mqtt.PUBREC, packet.packet_id)
    elif packet.kind == mqtt.PUBREL:
        client.acknowledge(mqtt.PUBCOMP, packet.packet_id)
    return True


def read(path, listener, qos, topic_filter, driver):
    with driver.open(listener) as client:
        answer = client.connect(driver.name, **lasting(READER_EXPIRY_SECONDS))
        check(answer.reason)
        if driver.is_subscribed and not answer.session_present:
            driver.load.troubles.append(f"the session of the {driver.name} was gone")
            driver.is_subscribed = False
        if not driver.is_subscribed:
            client.send_subscribe(topic_filter, qos=qos)
            check(*client.expect_past_messages(mqtt.SUBACK).reasons)
            driver.is_subscribed = True
        for _ in driver.stay():
            take(client, path)
        leave(client)


def die(path, driver):
    """The CONNACK of a persistent session acknowledges its will."""
    driver.rest(WAVE_SECONDS)
    number = path.begin()
    with driver.open() as client:
        will = mqtt.Will(path.topic, path.payload(number), qos=1)
        check(client.connect(driver.load.new_id(), will=will, **lasting(LEFT_EXPIRY_SECONDS)).reason)
        path.acknowledge(number)
        client.cut()


class Stored:
    """A path whose messages each have a place of their own, where `fetch` looks for them later."""

    def __init__(self, path):
        self.path = path
        self._waiting = collections.deque()

    def topic_of(self, number):
        return f"{self.path.topic}/{number}"

    def remember(self, number):
        self._waiting.append((time.monotonic() + LATER_SECONDS, number))

    def read(self, driver):
        driver.is_subscribed = True
        driver.rest(WAVE_SECONDS)
        while self._waiting and self._waiting[0][0] < time.monotonic():
            number = self._waiting[0][1]
            self.fetch(driver, number)
            self._waiting.popleft()
            if self.path.is_owed(number):  # The node may have been behind or slow.
                self.remember(number)


class Retained(Stored):
    """Each value has a new topic, and is deleted when it was read."""

    def write(self, driver):
        with driver.open() as client:
            check(client.connect(driver.load.new_id()).reason)
            for _ in driver.stay(WAVE_SECONDS):
                number = self.path.begin()
                # A value without an answer may be stored all the same. Its expiry removes it.
                publish_all(driver, client, self.path, {number: self.topic_of(number)}, retain=True,
                            properties={"message_expiry_interval": KEEP_SECONDS})
                self.remember(number)
            leave(client)

    def fetch(self, driver, number):
        with driver.open() as client:
            check(client.connect(driver.load.new_id()).reason)
            client.send_subscribe(self.topic_of(number), qos=1)
            check(*client.expect_past_messages(mqtt.SUBACK).reasons)
            while self.path.is_owed(number) and take(client, self.path):
                pass
            if not self.path.is_owed(number):
                check(client.publish(self.topic_of(number), retain=True, qos=1))
            leave(client)


class Absent(Stored):
    """Each message waits in a new session, whose client comes back for it and then lets it expire."""

    def write(self, driver):
        driver.rest(WAVE_SECONDS)
        number = self.path.begin()
        with driver.open() as client:
            check(client.connect(f"absent-{number}", **lasting(KEEP_SECONDS)).reason)
            check(*client.subscribe(self.topic_of(number), qos=1))
            client.disconnect()
        with driver.open() as client:
            check(client.connect(driver.load.new_id()).reason)
            publish_all(driver, client, self.path, {number: self.topic_of(number)})
            self.remember(number)
            leave(client)

    def fetch(self, driver, number):
        with driver.open() as client:
            check(client.connect(f"absent-{number}", **lasting(KEEP_SECONDS)).reason)
            take(client, self.path)
            if not self.path.is_owed(number):
                expiry = mqtt.properties({"session_expiry_interval": LEFT_EXPIRY_SECONDS})
                client.send(mqtt.packet(mqtt.DISCONNECT, 0, b"\0" + expiry))


def add_to(load):
    def stream(name, rate, listener="tcp", qos=1, topic=None, filters=None):
        path = load.ledger[name]
        load.add_writer(name, functools.partial(write, path, rate, listener, qos, topic or path.topic))
        for number, topic_filter in enumerate([path.topic] if filters is None else filters, start=1):
            load.add_reader(f"{name} {number}", functools.partial(read, path, listener, qos, topic_filter))

    stream("tcp", 40, topic="soak/tcp/{}", filters=["soak/tcp/+"])
    stream("tls-qos2", 10, "tls", qos=2)
    stream("websocket", 10, "ws")
    stream("qos0", 30, qos=0)
    stream("group", 10, filters=["$share/workers/soak/group"] * 2)
    stream("tenant", 10, "acme")
    stream("delayed", 3, topic=f"$delayed/{LATER_SECONDS}/soak/delayed")
    stream("connector", 10, filters=[])
    stream("history", 5, topic="soak/history/{}", filters=[])
    wills = load.ledger["wills"]
    load.add_writer("wills", functools.partial(die, wills))
    load.add_reader("wills", functools.partial(read, wills, "tcp", 1, wills.topic))
    for stored in (Retained(load.ledger["retained"]), Absent(load.ledger["absent"])):
        load.add_writer(stored.path.name, stored.write)
        load.add_reader(stored.path.name, stored.read)
