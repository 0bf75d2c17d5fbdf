"""The queues of thousands of sessions are full. Each must hold exactly the newest messages, in
order, even if the broker dies meanwhile. The count of dropped messages must be exact."""

import concurrent.futures
import urllib.request

from faults.cycle import Cycle
from faults.scene import Scene
from faults.steps import MESSAGES, STEPS, Publisher, connected, mqtt
from faults.story import READY_SECONDS, Story
from kit.metrics_page import sum_of

LIMIT = 50  # The limit is below the number of messages of one publisher.
LATER = 20
READERS = 8


class FullQueues(Story):
    """Publishes a hundred messages, kills the broker in the middle, and publishes some more."""

    CYCLES_PER_DIRECTORY = 1
    SETTINGS = {"limits.queue_messages_max": LIMIT}
    SESSIONS = 1000
    TOPIC = "full"

    def cycle(self, stage: Scene, number: int) -> Cycle:
        broker, port = stage.broker, stage.broker.ports["tcp"]
        made = stage.beside(mode="connrate", kept="subscribers", filter=self.TOPIC, qos=1,
                            client_id="full-", count=self.SESSIONS)
        publisher = Publisher(self.TOPIC)
        with connected(port, "publisher") as peer:
            publisher.go(peer, self.chance.randint(1, len(STEPS) - 1))
            broker.kill()
        broker.start(READY_SECONDS)
        with connected(port, "publisher") as peer:
            publisher.go(peer, len(STEPS), repeat=True)
            before = dropped(broker)
            last = MESSAGES[-1] + LATER
            for message in range(MESSAGES[-1] + 1, last + 1):
                peer.publish(self.TOPIC, b"%d" % message, qos=2)
            miscounted = abs(dropped(broker) - before - self.SESSIONS * LATER)
        wrong = self._wrong(port, [b"%d" % each for each in range(last - LIMIT + 1, last + 1)])
        faults = {"wrong_queues": wrong, "miscounted": miscounted, **made["faults"]}
        return Cycle(in_flight=len(MESSAGES), accepted=last, repeats=0,
                     restart_seconds=broker.start_seconds,
                     note=f"{self.SESSIONS:,} queues of {LIMIT}",
                     faults={name: count for name, count in faults.items() if count})

    def _wrong(self, port: int, wanted: list) -> int:
        """Returns the number of sessions whose messages differ from `wanted`."""
        def is_wrong(number: int) -> bool:
            with connected(port, f"full-i{number}") as peer:
                came = [peer.receive().payload for _ in wanted]
                peer.send(mqtt.packet(mqtt.PINGREQ, 0, b""))
                return came != wanted or peer.receive().kind != mqtt.PINGRESP

        with concurrent.futures.ThreadPoolExecutor(READERS) as readers:
            return sum(readers.map(is_wrong, range(self.SESSIONS)))


class TenThousandFullQueues(FullQueues):
    SESSIONS = 10_000


def dropped(broker) -> int:
    """Returns the broker's own count of messages dropped from full queues."""
    with urllib.request.urlopen(f"http://127.0.0.1:{broker.other_port}/metrics") as page:
        return int(sum_of(page.read().decode(), "godwit_messages_dropped_total", reason="queue_full"))
