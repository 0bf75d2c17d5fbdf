"""Clients that come once under a new id, and an operator. All that they leave behind expires."""

import contextlib
import functools

from kit import coap
from kit import mqtt_packets as mqtt
from kit.amqp import AmqpClient
from kit.http_door import DoorClient
from soak.drivers import WAVE_SECONDS, Refused, check, lasting, leave

# In each wave, one client comes by each entry.
LISTENERS = ["tcp"] * 48 + ["globex"] * 8 + ["ws"] * 3 + ["tls"]
# The write-ahead log is a sawtooth of 64 MiB. With fewer bytes, one tooth would last longer than a quarter.
PAYLOAD_BYTES = 6000
EXPIRY_SECONDS = 20
GATEWAY_SECONDS = 3 * WAVE_SECONDS
OPERATOR_SECONDS = 10
LISTS = ("clients list", "sessions list", "queues list", "subscriptions list", "groups list", "retained list",
         "tenants list", "connectors list", "histories list", "delayed list", "nodes", "alarms", "shards")


def come_and_go(path, driver):
    driver.rest(WAVE_SECONDS)
    chance = driver.chance
    with contextlib.ExitStack() as stack:
        clients = {driver.load.new_id(): stack.enter_context(driver.open(listener)) for listener in LISTENERS}
        for name, client in clients.items():
            settings = lasting(EXPIRY_SECONDS) if chance.random() < 0.25 else {}
            will = mqtt.Will(f"gone/{name}", b"gone") if chance.random() < 0.1 else None
            client.send(mqtt.Connect(name, will=will, **settings).encode())
        for name, client in clients.items():
            check(client.expect(mqtt.CONNACK).reason)
            group = f"$share/{name}/" if chance.random() < 0.1 else ""
            client.send_subscribe(f"{group}orders/{name}/+/#", qos=1)
        for name, client in clients.items():
            check(*client.expect(mqtt.SUBACK).reasons)
            # A client that orders something from itself leaves without acknowledging it.
            topic = f"orders/{name}/lamp" if chance.random() < 0.2 else f"devices/{name}/state"
            client.send_publish(topic, chance.randbytes(PAYLOAD_BYTES), qos=1, retain=chance.random() < 0.2,
                                properties={"message_expiry_interval": EXPIRY_SECONDS})
        for client in clients.values():
            check(client.expect_past_messages(mqtt.PUBACK).reason)
            client.cut() if chance.random() < 0.3 else leave(client)
            path.count()


def visit_http(driver, name):
    with DoorClient(driver.port("http")) as client:
        client.fetch(name, f"orders/{name}", sessionExpiry=EXPIRY_SECONDS)
        client.topic("POST", f"orders/{name}", b"on", {"Idempotency-Key": name}).expect(200)
        client.listen(f"orders/{name}/#")


def visit_coap(driver, name):
    with coap.Device(driver.port("coap")) as device:
        target = f"/ps/orders/{name}?client={name}&sessionExpiry={EXPIRY_SECONDS}"
        token = device.request(coap.GET, target, observe=0).expect("2.05").token
        device.request(coap.PUT, f"/ps/devices/{name}/state", b"on", max_age=EXPIRY_SECONDS).expect("2.04")
        device.request(coap.GET, target, observe=1, token=token).expect("2.05")


def visit_amqp(driver, name):
    with AmqpClient(driver.port("amqp"), container=name) as client:
        receiver = client.receiver(f"orders/{name}", durable=driver.chance.choice([None, name]))
        client.sender(f"orders/{name}").send(b"on")
        receiver.receive().settle()


def visit_history(driver, name):
    with driver.open() as client:
        check(client.connect(name).reason)
        client.send_subscribe("$history/counted/last-5/devices/#")
        check(*client.expect_past_messages(mqtt.SUBACK).reasons)
        client.expect(mqtt.PUBLISH)


def command(driver, *words):
    cluster = driver.load.cluster
    done = cluster.ask(driver.chance.choice(cluster.nodes), *words)
    if done.returncode:
        raise Refused(f"{words} has ended with {done.returncode}: {done.stderr}")


def look(driver, _):
    command(driver, "ctl", *driver.chance.choice(LISTS).split())


def back_up(driver, _):
    """The command verifies the file."""
    file = driver.node.folder.parent / "backup"
    file.unlink(missing_ok=True)
    command(driver, "backup", file)


class Tenants:
    """Stores a tenant and removes it again. A failed attempt is repeated under the same name."""

    def __init__(self):
        self._name = None

    def __call__(self, driver, name):
        self._name = self._name or name
        with contextlib.suppress(Refused):  # An interrupted removal refuses this.
            command(driver, "ctl", "tenants", "set", self._name, "--user", self._name)
        command(driver, "ctl", "tenants", "remove", self._name, "--forget")
        self._name = None


def repeat(path, act, seconds, driver):
    act(driver, driver.load.new_id())
    path.count()
    driver.rest(seconds)


def add_to(load, seldom_seconds):
    load.add_writer("new-ids", functools.partial(come_and_go, load.ledger["new-ids"]))
    for name, act, seconds in (
            ("new-http", visit_http, GATEWAY_SECONDS), ("new-coap", visit_coap, GATEWAY_SECONDS),
            ("new-amqp", visit_amqp, GATEWAY_SECONDS), ("history-readers", visit_history, GATEWAY_SECONDS),
            ("lists", look, OPERATOR_SECONDS), ("new-tenants", Tenants(), seldom_seconds),
            ("backups", back_up, seldom_seconds)):
        load.add_writer(name, functools.partial(repeat, load.ledger[name], act, seconds))
