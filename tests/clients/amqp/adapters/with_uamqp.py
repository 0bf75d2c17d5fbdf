"""This adapter follows a plan with python3-uamqp (README.md)."""

import json
import sys
import time
import urllib.parse

import uamqp
from uamqp import constants, errors
from uamqp.message import MessageHeader, MessageProperties

PLAN = json.loads(sys.argv[1])
PROPERTIES = ("to", "content_type", "correlation_id", "reply_to")
URL = PLAN["address"] if "://" in PLAN["address"] else "amqps://localhost/" + urllib.parse.quote(PLAN["address"], safe="/+$")
POLL_SECONDS = 0.005  # The library cannot wait for its socket.


def say(value):
    print(json.dumps(value, default=bytes.decode), flush=True)


def message_of(fields):
    header = MessageHeader()
    header.time_to_live = fields.get("ttl")
    return uamqp.Message(fields["body"], header=header, application_properties=fields.get("properties"),
                         properties=MessageProperties(**{name: fields.get(name) for name in PROPERTIES}),
                         annotations={"x-opt-retain": True} if "retain" in fields else None)


def on_sent(_message, result, delivery_state=None):
    """The library tells `released` from `rejected` only by the error that the latter carries."""
    if "settled" not in PLAN:
        say("accepted" if result == constants.MessageSendResult.Ok.value else "rejected" if delivery_state else "released")


def work(link, until=lambda: False):
    while not until():
        link.get_state()  # This call raises the link's error.
        link.work()
        CONNECTION.work()
        time.sleep(POLL_SECONDS)


def send(session):
    mode = constants.SenderSettleMode.Settled if "settled" in PLAN else constants.SenderSettleMode.Unsettled
    sender = uamqp.MessageSender(session, PLAN["name"], uamqp.Target(URL), send_settle_mode=mode)
    sender.open()
    work(sender, lambda: sender.get_state() == constants.MessageSenderState.Open)
    messages = [message_of(fields) for fields in PLAN["send"]]
    for message in messages:
        sender.send(message, on_sent)
    work(sender)


def on_message(message):
    header, body, outcomes = message.header or MessageHeader(), message.get_data(), PLAN["outcomes"]
    say({"body": body if isinstance(body, bytes) else b"".join(body), "ttl": header.time_to_live,
         "delivery_count": header.delivery_count or 0, "retain": (message.annotations or {}).get(b"x-opt-retain", False),
         "properties": {name.decode(): value for name, value in (message.application_properties or {}).items()}}
        | {name: getattr(message.properties, name) for name in PROPERTIES})
    {"accepted": message.accept, "released": message.release, "rejected": message.reject, "held": lambda: None,
     "modified": lambda: message.modify(True, False)}[outcomes[0]]()
    if len(outcomes) > 1 or "end" in PLAN:
        outcomes.pop(0)


class Receiver(uamqp.MessageReceiver):
    def on_state_changed(self, previous_state, new_state):
        super().on_state_changed(previous_state, new_state)
        if new_state == constants.MessageReceiverState.Open:
            say("attached")


def receive(session):
    source = uamqp.Source(URL)
    if "durable" in PLAN:
        source.durable = 2
    if "never" in PLAN:
        source.expiry_policy = b"never"
    receiver = Receiver(session, source, PLAN["name"], on_message, name=PLAN["name"])
    receiver.open()
    work(receiver, lambda: not PLAN["outcomes"])
    receiver.close()
    try:
        work(receiver, lambda: receiver.get_state() != constants.MessageReceiverState.Closing)
    except errors.LinkDetach:
        pass  # The library takes every detach for an error.
    say("ended")


LOGIN = uamqp.authentication.SASLPlain("localhost", PLAN["user"], PLAN["password"], PLAN["port"], verify=PLAN["ca"])
CONNECTION = uamqp.Connection("localhost", LOGIN, container_id=PLAN["name"])
try:
    (send if "send" in PLAN else receive)(uamqp.Session(CONNECTION, incoming_window=65536, outgoing_window=65536))
except errors.AMQPError:
    say("failed")
