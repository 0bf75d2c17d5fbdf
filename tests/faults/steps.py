"""The broker dies between two steps of the QoS 2 exchange, with the publisher or the subscriber,
for a hundred messages at once. Each message must arrive exactly once."""

from faults.cycle import Cycle
from faults.scene import Scene
from faults.story import READY_SECONDS, Story
from kit import mqtt_packets as mqtt
from kit.raw_client import RawClient

MESSAGES = range(1, 101)  # Each number is a message's packet id and its payload.
STEPS = ("PUBLISH", "PUBREC", "PUBREL", "PUBCOMP")


class Publisher:
    """The publisher's session state: the step that each message has reached."""

    NAME = "publisher"

    def __init__(self, topic: str):
        self._topic = topic
        self._received = set()  # Packet ids whose PUBREC has arrived.
        self._done = set()

    def go(self, peer: RawClient, steps: int, repeat=False):
        """Performs the first `steps` steps for every unfinished message."""
        opened = [number for number in MESSAGES if number not in self._done]
        unknown = [number for number in opened if number not in self._received]
        for number in unknown:
            peer.send_publish(self._topic, b"%d" % number, qos=2, dup=repeat, number=number)
        if steps > 1:
            self._received |= {peer.expect(mqtt.PUBREC).packet_id for _ in unknown}
        if steps > 2:
            for number in opened:
                peer.acknowledge(mqtt.PUBREL, number)
        if steps > 3:
            self._done |= {peer.expect(mqtt.PUBCOMP).packet_id for _ in opened}


class Subscriber:
    """The subscriber's session state: the ids that wait for PUBREL, and the received messages."""

    NAME = "subscriber"

    def __init__(self):
        self._held = {}
        self.came = []
        self.repeats = 0
        self.wrong = 0  # Counts new messages that reused an id before its release.

    def go(self, peer: RawClient, steps: int):
        """Performs the first `steps` steps for all messages."""
        while len(self.came) < len(MESSAGES) or (steps > 2 and self._held):
            self._answer(peer, peer.receive(), steps)

    def finish(self, peer: RawClient):
        """Completes all unfinished exchanges, until no more packets arrive."""
        is_quiet = False
        while self._held or not is_quiet:
            peer.send(mqtt.packet(mqtt.PINGREQ, 0, b""))
            is_quiet = True
            while (packet := peer.receive()).kind != mqtt.PINGRESP:
                is_quiet = False
                self._answer(peer, packet, len(STEPS))

    def _answer(self, peer: RawClient, packet, steps: int):
        if packet.kind == mqtt.PUBLISH:
            self._take(packet)
            if steps > 1:
                peer.acknowledge(mqtt.PUBREC, packet.packet_id)
        elif packet.kind == mqtt.PUBREL:
            self._held.pop(packet.packet_id, None)
            if steps > 3:
                peer.acknowledge(mqtt.PUBCOMP, packet.packet_id)

    def _take(self, packet):
        if packet.packet_id not in self._held:
            self._held[packet.packet_id] = packet.payload
            self.came.append(packet.payload)
            return
        self.repeats += 1
        self.wrong += self._held[packet.packet_id] != packet.payload


class Steps(Story):
    """Kills the broker eight times: after each step of the publisher, then of the subscriber."""

    CYCLES_PER_DIRECTORY = 2 * len(STEPS)

    def cycle(self, stage: Scene, number: int) -> Cycle:
        steps = (number - 1) % len(STEPS) + 1
        is_publisher = number <= len(STEPS)
        names = {each.NAME: f"{each.NAME}-{number}" for each in (Publisher, Subscriber)}
        publisher, subscriber = Publisher(f"steps/{number}"), Subscriber()
        port = stage.broker.ports["tcp"]
        with connected(port, names["subscriber"]) as peer:
            peer.subscribe(f"steps/{number}", qos=2)
        with connected(port, names["publisher"]) as peer:
            publisher.go(peer, steps if is_publisher else len(STEPS))
            if not is_publisher:
                with connected(port, names["subscriber"]) as reader:
                    subscriber.go(reader, steps)
                    stage.broker.kill()
            stage.broker.kill()
        stage.broker.start(READY_SECONDS)
        with connected(port, names["publisher"]) as peer:
            publisher.go(peer, len(STEPS), repeat=True)
        with connected(port, names["subscriber"]) as peer:
            subscriber.finish(peer)
        return self._judged(stage, subscriber, f"after {STEPS[steps - 1]} of the "
                            + ("publisher" if is_publisher else "subscriber"))

    @staticmethod
    def _judged(stage: Scene, subscriber: Subscriber, where: str) -> Cycle:
        came = set(subscriber.came)
        counts = {"lost": len(MESSAGES) - len(came), "reused_ids": subscriber.wrong,
                  "duplicates": len(subscriber.came) - len(came)}
        return Cycle(in_flight=len(MESSAGES), accepted=len(MESSAGES), repeats=subscriber.repeats,
                     restart_seconds=stage.broker.start_seconds, note=where,
                     faults={name: count for name, count in counts.items() if count})


def connected(port: int, name: str) -> RawClient:
    """Returns a connected client with a persistent session."""
    client = RawClient(port, version=mqtt.V311)
    client.connect(name, clean=False)
    return client
