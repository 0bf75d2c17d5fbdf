"""The paths over HTTP, CoAP and AMQP, and the receivers of the connector and of the history."""

import contextlib
import functools

from connectors.targets.webhook import Webhook
from kit import coap
from kit.amqp import AmqpClient
from kit.http_door import DoorClient, payload_of, payloads_of
from soak.drivers import WAVE_SECONDS
from soak.mqtt_paths import LOOK_SECONDS

HISTORY_POLL_SECONDS = 10
AMQP_A_WAVE = 10


class Target(Webhook):
    """A webhook that keeps no request."""

    def __init__(self, path):
        super().__init__()
        self._path = path

    def take(self, request):
        for message in request.messages:
            self._path.arrive(payload_of(message))
        return b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"


class Cursor:
    """A path, and how far its reader has come. That outlasts the reader's connections."""

    def __init__(self, path, at=""):
        self.path, self.at = path, at


def write_http(path, driver):
    with DoorClient(driver.port("http")) as client:
        for _ in driver.stay(WAVE_SECONDS):
            number = path.begin()
            client.publish(path.topic, path.payload(number))
            path.acknowledge(number)


def read_http(cursor, driver):
    with DoorClient(driver.port("http")) as client:
        for _ in driver.stay(WAVE_SECONDS):
            batch = client.fetch("reader", cursor.path.topic, ack=cursor.at, max=256, wait=1)
            driver.is_subscribed = True
            for payload in payloads_of(batch):
                cursor.path.arrive(payload)
            cursor.at = batch["ack"]


def write_coap(path, driver):
    with coap.Device(driver.port("coap")) as device:
        for _ in driver.stay(WAVE_SECONDS):
            number = path.begin()
            device.request(coap.POST, f"/ps/{path.topic}", path.payload(number)).expect("2.04")
            path.acknowledge(number)


def read_coap(cursor, driver):
    with coap.Device(driver.port("coap")) as device:
        for _ in driver.stay():
            answer = device.request(coap.GET, f"/queue/{cursor.path.topic}?client=reader&ack={cursor.at}").expect("2.05")
            driver.is_subscribed = True
            cursor.at = (answer.option("etag") or b"").hex()
            if cursor.at:
                cursor.path.arrive(answer.payload)
            else:
                driver.rest(WAVE_SECONDS)


def write_amqp(path, driver):
    with AmqpClient(driver.port("amqp"), container=driver.load.new_id()) as client:
        sender = client.sender(path.topic)
        for _ in driver.stay(WAVE_SECONDS):
            numbers = [path.begin() for _ in range(AMQP_A_WAVE)]
            for number, delivery in [(number, sender.start(path.payload(number))) for number in numbers]:
                if sender.outcome(delivery) == "accepted":
                    path.acknowledge(number)
        client.close()


def read_amqp(path, driver):
    with AmqpClient(driver.port("amqp"), container="reader") as client:
        receiver = client.receiver(path.topic, durable="reader")
        driver.is_subscribed = True
        for _ in driver.stay():
            with contextlib.suppress(TimeoutError):
                received = receiver.receive(LOOK_SECONDS)
                path.arrive(bytes(received.payload))
                received.settle()


def read_history(cursor, driver):
    """Follows the history by its positions. What a limit has removed unread stays owed."""
    driver.is_subscribed = True
    with DoorClient(driver.port("http")) as client:
        answer = client.request("GET", "/v1/history/timed", start=cursor.at, max=256)
    if answer.status == 410:
        cursor.at = "first"
    page = answer.expect(200).json()
    for payload in payloads_of(page):
        cursor.path.arrive(payload)
    cursor.at = page["next"]
    if not page["more"]:
        driver.rest(HISTORY_POLL_SECONDS)


def add_to(load):
    paths = load.ledger
    for name, write in (("http", write_http), ("coap", write_coap), ("amqp", write_amqp)):
        load.add_writer(name, functools.partial(write, paths[name]))
    load.add_reader("http", functools.partial(read_http, Cursor(paths["http"])))
    load.add_reader("coap", functools.partial(read_coap, Cursor(paths["coap"])))
    load.add_reader("amqp", functools.partial(read_amqp, paths["amqp"]))
    load.add_reader("history", functools.partial(read_history, Cursor(paths["history"], "first")))
