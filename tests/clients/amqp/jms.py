"""Proton links with the names and fields that Qpid JMS gives its producers and consumers."""

import contextlib

import proton
from proton import Link, Terminus, symbol

from kit.amqp import NUMBERS, AmqpTest, Receiver, Sender
from kit.broker import wait_until

TO_QUEUE = {symbol("x-opt-jms-dest"): proton.byte(0)}
TO_TOPIC = {symbol("x-opt-jms-dest"): proton.byte(1)}
END = "end"


def put_symbols(data, names):
    if names:
        data.put_object(proton.Array(proton.UNDESCRIBED, proton.Data.SYMBOL, *map(symbol, names)))


def producer(client, address, *capabilities, outcomes=("accepted", "rejected")):
    sender = Sender(client, client.session.sender(f"qpid-jms:sender:{next(NUMBERS)}:{address}"))
    sender.link.target.address = address
    put_symbols(sender.link.target.capabilities, capabilities)
    put_symbols(sender.link.source.outcomes, [f"amqp:{name}:list" for name in outcomes])
    sender.attach(sender.link.remote_target).wait(lambda: sender.link.credit)
    return sender


def source_link(client, name, address, capabilities):
    receiver = Receiver(client, client.session.receiver(name or f"qpid-jms:receiver:{next(NUMBERS)}:{address}"))
    receiver.link.snd_settle_mode = Link.SND_UNSETTLED
    receiver.link.source.address = address
    receiver.link.source.expiry_policy = Terminus.EXPIRE_WITH_LINK
    put_symbols(receiver.link.source.capabilities, capabilities)
    return receiver


def started(receiver, credit=1000):
    """JMS gives credit only when the attach has been answered."""
    receiver.attach(receiver.link.remote_source).link.flow(credit)
    receiver.client.flush()
    return receiver


def consumer(client, address, *capabilities, name=None, credit=1000):
    return started(source_link(client, name, address, capabilities), credit)


def durable(client, name, address, *capabilities, mode=Terminus.DIST_MODE_COPY):
    receiver = source_link(client, name, address, capabilities)
    source = receiver.link.source
    source.durability, source.expiry_policy, source.distribution_mode = Terminus.DELIVERIES, Terminus.EXPIRE_NEVER, mode
    return started(receiver)


def browser(client, address, *capabilities):
    receiver = source_link(client, None, address, capabilities)
    receiver.link.snd_settle_mode = Link.SND_SETTLED
    receiver.link.source.distribution_mode = Terminus.DIST_MODE_COPY
    return started(receiver)


def look_up(client, name):
    receiver = Receiver(client, client.session.receiver(name))
    receiver.link.source.type = Terminus.UNSPECIFIED
    return receiver.attach(receiver.link.remote_source)


def unsubscribe(client, name):
    receiver = look_up(client, name)
    receiver.link.close()
    receiver.client.wait(lambda: receiver.link in client.detached)
    condition = receiver.link.remote_condition
    receiver.link.free()
    assert condition is None, condition


def take(receiver, count):
    return [receiver.receive().settle().payload for _ in range(count)]


class JmsTest(AmqpTest):
    def send(self, sender, bodies, **fields):
        deliveries = [sender.start(body, **fields) for body in bodies]
        self.assertEqual({sender.outcome(one) for one in deliveries}, {"accepted"})

    def rest_of(self, receiver, sender, **fields):
        """Returns what the receiver gets before a message that is sent now."""
        self.send(sender, [END], **fields)
        return list(iter(lambda: receiver.receive().settle().payload, END))

    def take_together(self, receivers, count):
        """Returns a list for each receiver, once they have `count` messages in all."""
        found = [[] for _ in receivers]

        def collect():
            for receiver, bodies in zip(receivers, found):
                with contextlib.suppress(TimeoutError):
                    while True:
                        bodies.append(receiver.receive(0.01).settle().payload)
            return sum(map(len, found)) >= count

        wait_until(collect, f"{count} messages")
        return found
