"""This adapter follows a plan with python3-qpid-proton (README.md)."""

import json
import sys

from proton import Delivery, Message, SSLDomain, Terminus, symbol
from proton.handlers import MessagingHandler
from proton.reactor import AtMostOnce, Container, ReceiverOption

PLAN = json.loads(sys.argv[1])
RETAIN = symbol("x-opt-retain")
SAME_NAMES = ("content_type", "correlation_id", "reply_to", "properties")


def say(value):
    print(json.dumps(value), flush=True)


def message_of(fields):
    return Message(fields["body"], address=fields.get("to"), ttl=fields.get("ttl", 0) / 1000,
                   annotations={RETAIN: True} if "retain" in fields else None,
                   **{name: fields[name] for name in SAME_NAMES if name in fields})


class Source(ReceiverOption):
    def apply(self, receiver):
        if "durable" in PLAN:
            receiver.source.durability = Terminus.DELIVERIES
        if "never" in PLAN:
            receiver.source.expiry_policy = Terminus.EXPIRE_NEVER
        if "shared" in PLAN:
            receiver.source.capabilities.put_symbol("shared")


class Adapter(MessagingHandler):
    def on_start(self, event):
        tls = SSLDomain(SSLDomain.MODE_CLIENT)
        tls.set_trusted_ca_db(PLAN["ca"])
        tls.set_peer_authentication(SSLDomain.VERIFY_PEER_NAME)
        if "certificate" in PLAN:
            tls.set_credentials(PLAN["certificate"], PLAN["key"], None)
            login = {"allowed_mechs": "EXTERNAL"}
        else:
            login = {"user": PLAN["user"], "password": PLAN["password"]}
        container = event.container
        container.container_id = PLAN["name"]
        connection = container.connect(f"amqps://127.0.0.1:{PLAN['port']}", sni="localhost", ssl_domain=tls, reconnect=False, **login)
        if "send" in PLAN:
            container.create_sender(connection, PLAN.get("address"), options=AtMostOnce() if "settled" in PLAN else None)
        else:
            container.create_receiver(connection, PLAN["address"], name=PLAN["name"], options=Source()).flow(PLAN.get("credit", 0))

    def on_sendable(self, event):
        while PLAN["send"] and event.sender.credit:
            event.sender.send(message_of(PLAN["send"].pop(0)))

    def on_settled(self, event):
        if event.link.is_sender:
            say(str(event.delivery.remote_state).lower())

    def on_link_opened(self, event):
        if event.link.is_receiver and event.link.remote_source.address:
            say("attached")

    def on_message(self, event):
        message, outcomes = event.message, PLAN["outcomes"]
        say({"body": message.body if isinstance(message.body, str) else message.body.decode(), "to": message.address,
             "ttl": message.ttl * 1000, "retain": (message.annotations or {}).get(RETAIN, False),
             "delivery_count": message.delivery_count} | {name: getattr(message, name) for name in SAME_NAMES})
        if outcomes[0] != "held":
            self.settle(event.delivery, getattr(Delivery, outcomes[0].upper()))
        if len(outcomes) > 1:
            outcomes.pop(0)
        elif "end" in PLAN:
            getattr(event.link, PLAN["end"])()

    def on_link_closed(self, _):
        say("ended")

    def on_link_error(self, _):
        say("failed")

    on_link_remote_detach = on_link_closed
    on_transport_error = on_connection_error = on_link_error


Container(Adapter(prefetch=0 if "credit" in PLAN else 10, auto_accept=False)).run()
