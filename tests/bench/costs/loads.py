"""Names the loads. tests/bench/README.md describes each."""

import dataclasses
from collections.abc import Callable, Sequence
from functools import partial

from bench.costs import bodies, steady, traffic
from bench.costs.figures import THIS, Figures
from bench.costs.nodes import NO_STORE, Nodes

Measure = Callable[[Nodes, traffic.Generators], Figures]


@dataclasses.dataclass(frozen=True)
class Load:
    measure: Measure
    rounds: int = 1
    nodes: int = 3
    settings: tuple[str, ...] = ()
    new_settings: tuple[str, ...] = ()  # The released program does not know these.
    come_to_rest: Callable[[Nodes], None] = Nodes.wait_until_at_rest

    def settings_of(self, program: str, given: Sequence[str]) -> list[str]:
        """Only this version gets the given settings. They replace those of the load."""
        settings = [*self.settings, *self.new_settings, *given] if program == THIS else self.settings
        return list({setting.partition("=")[0]: setting for setting in settings}.values())


def _bench(words: str, rate: int = traffic.UNREACHABLE_RATE) -> Measure:
    return partial(traffic.by_godwit_bench, words=words, rate=rate)


def _sustained(measure: Measure) -> Measure:
    return lambda nodes, generators: measure(nodes, dataclasses.replace(generators, seconds=60))


FLEET = "commands --devices 1000 --servers 20"
ONE_SESSION = partial(traffic.by_godwit_load, qos=1, size=256, window=60, kept="subscribers")
# Other brokers take this load too. They replicate only for persistent sessions, which they open slowly.
PAIRS = {"qos": 1, "protocol": 4, "publishers": 128, "window": 10, "kept": "subscribers", "concurrency": 4,
         "warmup": 3, "stall": 30, "drain": 30}

LOADS = {
    # These publishers wait for the delivery. Those of `godwit bench telemetry` overfill the one queue.
    "one-shard": Load(partial(traffic.by_godwit_load, qos=1, topology="fanin", publishers=100, window=10)),
    "fleet": Load(_bench(FLEET), rounds=3),
    "fleet-five": Load(_bench(FLEET), nodes=5),
    "fleet-alone": Load(_bench(FLEET), rounds=3, nodes=1),
    "fleet-qos2": Load(_bench(f"{FLEET} --qos 2"), rounds=3),
    "fleet-memory": Load(_bench(FLEET), settings=("listener.tcp.durability=memory",)),
    "thin": Load(_bench("commands --devices 1000 --servers 1"), rounds=3),
    "paced": Load(_bench("commands --devices 200 --servers 20", rate=200), rounds=3),
    "session-memory": Load(ONE_SESSION, rounds=3, nodes=1, settings=(NO_STORE,)),
    "session-disk": Load(ONE_SESSION, nodes=1),
    "shared": Load(partial(traffic.by_godwit_load, qos=1, topology="shared", protocol=5, publishers=500,
                           subscribers=4, window=2)),
    "broadcast": Load(traffic.small_broadcast),
    "connects": Load(traffic.connects),
    "firmware": Load(partial(bodies.firmware, qos=1)),
    "firmware-qos2": Load(partial(bodies.firmware, qos=2)),
    "fanout": Load(bodies.fanout),
    "large": Load(bodies.beside_large),
    "pairs": Load(partial(traffic.by_godwit_load, **PAIRS)),
}

LONG_BEAT = ("beat_milliseconds=20",)
STEADY_LOADS = {
    "telemetry-200": Load(steady.Traffic(steady.TELEMETRY, 200), rounds=3),
    "telemetry-1000": Load(steady.Traffic(steady.TELEMETRY, 1000)),
    "telemetry-5000": Load(steady.Traffic(steady.TELEMETRY, 5000)),
    "telemetry-beat": Load(steady.Traffic(steady.TELEMETRY, 1000), new_settings=LONG_BEAT),
    "commands-beat": Load(steady.Traffic(steady.COMMANDS, 1000), new_settings=LONG_BEAT),
    "narrow-200": Load(steady.Traffic(steady.NARROW, 200)),
    "narrow-8000": Load(steady.Traffic(steady.NARROW, 8000, seconds_max=8, counts_drops=True)),
    "telemetry-alone": Load(steady.Traffic(steady.TELEMETRY, 1000), nodes=1),
    "waiting": Load(steady.Traffic(steady.WAITING), rounds=3),
    "fleet": LOADS["fleet"],
    "fleet-long": Load(_sustained(_bench(FLEET))),
    "idle-nine": Load(steady.idle, nodes=9, come_to_rest=steady.spread_and_rest),
}
