"""Generates a life from a seed. The same seed always gives the same life."""

import random

from clients.lives.life import (
    Acknowledge, Connect, Cut, Disconnect, Life, Publish, Release, Repeat, Step, Subscribe,
    Subscription, Unsubscribe, Will,
)
from kit import mqtt_packets as mqtt

NEVER_REACHED_SECONDS = 900  # Longer than any life lasts.
EXPIRIES = (None, 0, NEVER_REACHED_SECONDS, 0xFFFFFFFF)
TOPICS = ("t/a", "t/a/x", "t/b")
FILTERS = ("t/a", "t/a", "t/a/x", "t/b", "t/+", "t/a/+", "t/a/#", "t/+/x", "t/#")
SHARED_TOPIC = "s/a"  # No plain filter matches this topic, so each copy is the group's.
# Each group has one member: with several, any of them may get a message.
SHARES = ("$share/g{}/s/a", "$share/h{}/s/+")
STEPS = (6, 32)


class Chance:
    """Chooses each step by whether its client is connected, never by a broker's answers."""

    def __init__(self, seed: int) -> None:
        self._random = random.Random(seed)
        self._seed = seed
        self._steps: list[Step] = []
        self._version: dict[str, int] = {}  # Protocol version of each connected client.
        self._filters: dict[str, list[str]] = {}  # Filters that each client has used.
        self._options: dict[tuple[str, str], tuple[bool, bool]] = {}

    def life(self) -> Life:
        choose = self._random
        names = "abcd"[: choose.choice((2, 2, 3, 4))]
        self._filters = {name: [] for name in names}
        name = names[0]
        for _ in range(choose.randint(*STEPS)):
            if not self._steps or self._steps[-1].waits:
                name = choose.choice(names)
            self._steps.append(self._step(name))
        return Life(self._seed, tuple(self._steps))

    def _step(self, name: str) -> Step:
        choose = self._random
        common = {"serial": len(self._steps) + 1, "client": name, "waits": choose.random() < 0.6}
        if name not in self._version:
            return self._connect(common)
        if not self._filters[name] and choose.random() < 0.5:
            return self._subscribe(common)
        kinds = {
            self._publish: 40, self._subscribe: 22, self._unsubscribe: 7, self._leave: 10,
            self._connect: 5, self._answer: 10,
        }
        return choose.choices(list(kinds), list(kinds.values()))[0](common)

    def _connect(self, common: dict) -> Connect:
        choose = self._random
        version = choose.choice((mqtt.V311, mqtt.V5, mqtt.V5))
        self._version[common["client"]] = version
        will = None
        if choose.random() < 0.3:
            delay = choose.choice((0, 0, NEVER_REACHED_SECONDS // 2)) if version == mqtt.V5 else 0
            will = Will(qos=choose.randrange(3), retain=choose.random() < 0.3, delay=delay)
        return Connect(
            **common,
            version=version,
            clean=choose.random() < 0.3,
            expiry=choose.choice(EXPIRIES) if version == mqtt.V5 else None,
            will=will,
            acknowledges=choose.choice(("at once", "at once", "later", "half")),
        )

    def _subscribe(self, common: dict) -> Subscribe:
        choose = self._random
        name = common["client"]
        is_new = self._version[name] == mqtt.V5
        subscriptions = tuple(self._subscription(name, is_new) for _ in range(choose.choice((1, 1, 1, 2))))
        identifier = common["serial"] if is_new and choose.random() < 0.5 else None
        return Subscribe(**common, subscriptions=subscriptions, identifier=identifier)

    def _subscription(self, name: str, is_new: bool) -> Subscription:
        choose = self._random
        while True:
            is_shared = choose.random() < 0.1
            chosen = choose.choice(SHARES).format(name) if is_shared else choose.choice(FILTERS)
            # A repeated SUBSCRIBE keeps these options, because Mosquitto updates only the QoS.
            drawn = is_new and not is_shared and choose.random() < 0.2, is_new and choose.random() < 0.3
            no_local, as_published = self._options.setdefault((name, chosen), drawn)
            if is_new or not (no_local or as_published):
                break
        self._filters[name].append(chosen)
        handling = choose.choice((0, 0, 1, 2)) if is_new else 0
        return Subscription(filter=chosen, qos=choose.randrange(3), no_local=no_local,
                            as_published=as_published, handling=handling)

    def _unsubscribe(self, common: dict) -> Unsubscribe:
        named = self._filters[common["client"]] or ["t/a"]
        return Unsubscribe(**common, filters=(self._random.choice(named),))

    def _publish(self, common: dict) -> Publish:
        choose = self._random
        qos = choose.choice((0, 1, 1, 2, 2))
        finishes = qos == 0 or choose.random() < 0.8
        if choose.random() < 0.12:
            return Publish(**common, topic=SHARED_TOPIC, qos=qos, finishes=finishes)
        # The standard leaves open when an unfinished QoS 2 message becomes retained.
        retain = choose.random() < 0.25 and (finishes or qos < 2)
        empty = retain and choose.random() < 0.2
        topic = choose.choice(TOPICS)
        return Publish(**common, topic=topic, qos=qos, retain=retain, empty=empty, finishes=finishes)

    def _leave(self, common: dict) -> Step:
        choose = self._random
        del self._version[common["client"]]
        if choose.random() < 0.5:
            return Cut(**common)
        expiry = choose.choice((None, None, 0, NEVER_REACHED_SECONDS))
        return Disconnect(**common, reason=choose.choice((0, 0, 4)), expiry=expiry)

    def _answer(self, common: dict) -> Step:
        return self._random.choice((Repeat, Release, Acknowledge))(**common)
