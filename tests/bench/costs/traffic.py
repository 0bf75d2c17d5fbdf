"""Measures loads of many small messages or connects, which the two generators make and check."""

import dataclasses
import json
import math
import pathlib
import subprocess
import time

from bench.costs.figures import Figures, costs
from bench.costs.nodes import LOOK_SECONDS, Nodes
from bench.harness import durable, measure, programs, storms

WARMUP_SECONDS = 0.4
# `godwit bench` publishes at least this long after the measured phase.
TAIL_SECONDS = 0.5
UNREACHABLE_RATE = 9_000_000  # It keeps the windows of all publishers full.
CONNECTS = 2000
ABSENT_SESSIONS = 2000
BROADCASTS = 100


@dataclasses.dataclass(frozen=True)
class Generators:
    """They are the same for all programs that are measured."""

    godwit: pathlib.Path  # Its command `bench` is used.
    seconds: int  # The length of a steady phase.
    warmup_seconds: float = WARMUP_SECONDS

    @staticmethod
    def load(broker: object) -> measure.Load:
        return measure.Load(str(programs.find_own("godwit_load", None)), broker)


def faultless(result: dict) -> dict:
    """Returns a result of godwit_load, or raises LoadFailed."""
    if result["faults"]:
        raise measure.LoadFailed(", ".join(f"{name} {count}" for name, count in result["faults"].items()))
    return result


def _steady_phase(nodes: Nodes, seconds: float) -> Figures:
    before = nodes.counters()
    time.sleep(seconds)
    grown = nodes.since(before)
    # A message that is under way at an edge of the phase has had about half of its work in it.
    messages = (grown["published"] + grown["delivered"]) / 2
    if not messages:
        raise measure.LoadFailed(f"no message has moved in {seconds} s")
    return costs(grown, messages) | {"rate": messages / grown["seconds"],
                                     "cores": grown["cpu_us"] / 1e6 / grown["seconds"] / len(nodes.nodes)}


def by_godwit_bench(nodes: Nodes, generators: Generators, words: str, rate: int) -> Figures:
    seconds = math.ceil(generators.warmup_seconds + generators.seconds + TAIL_SECONDS)
    command = [str(generators.godwit), "bench", *words.split(), "--host", "127.0.0.1", "--json", "--quiet",
               "--port", str(nodes.ports["tcp"]), "--rate", str(rate), "--seconds", str(seconds)]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as generator:
        try:
            # The generator gives up by itself if it cannot connect or subscribe.
            while generator.poll() is None and not nodes.home.metric("godwit_publish_received_total"):
                time.sleep(LOOK_SECONDS)
            time.sleep(generators.warmup_seconds)
            figures = _steady_phase(nodes, generators.seconds) if generator.poll() is None else {}
            output, errors = generator.communicate(timeout=measure.LIMIT_SECONDS)
        finally:
            generator.kill()
    result = json.loads(output or "{}")
    if generator.returncode != 0 or not figures or result["received"] != result["published"]:
        counts = ", ".join(f"{name} {count}" for name, count in result.items() if isinstance(count, int))
        raise measure.LoadFailed(f"godwit bench has ended with {generator.returncode}: {counts} {errors.strip()}")
    if rate == UNREACHABLE_RATE:
        return figures  # The generator's times count from a schedule, which it cannot keep.
    return figures | {"answer_ms": result["acknowledgement_us"]["p50"] / 1000}


def reported(result: dict) -> Figures:
    """Returns what godwit_load has measured by itself, which it can do for any broker."""
    if not faultless(result)["delivered_per_s"]:
        raise measure.LoadFailed("nothing was delivered")
    return {"cpu_us": result["broker_cpu_us_per_delivery"], "rate": result["delivered_per_s"],
            "answer_ms": result["answer_p50_us"] / 1000}


def by_godwit_load(nodes: Nodes, generators: Generators, **options: object) -> Figures:
    phases: list[Figures] = []
    options = {"warmup": generators.warmup_seconds, **durable.PATIENT, **options}
    result = generators.load(nodes).during(lambda: phases.append(_steady_phase(nodes, generators.seconds)), **options)
    return phases[0] | reported(result)


def connects(nodes: Nodes, generators: Generators) -> Figures:
    """Persistent clients connect, subscribe and leave. The figures are those of one client."""
    load = generators.load(nodes)
    clients = {"mode": "connrate", "count": CONNECTS, "kept": "subscribers", "qos": 1}
    before = nodes.counters()
    result = faultless(load.run(subscriptions=1, **clients))
    grown = nodes.since(before)
    if missing := CONNECTS - faultless(load.run(**clients))["sessions_present"]:
        raise measure.LoadFailed(f"sessions_lost {missing}")
    return costs(grown, CONNECTS) | {"rate": result["connects_per_s"]}


def small_broadcast(nodes: Nodes, generators: Generators) -> Figures:
    """Messages go one by one to absent sessions. The figures are those of one message and session."""
    load = generators.load(nodes)
    faultless(storms.subscribe(load, ABSENT_SESSIONS))
    nodes.settled_writes()
    before = nodes.counters()
    result = faultless(load.run(qos=1, prefix="storm", count=BROADCASTS, window=1, **durable.PATIENT))
    nodes.settled_writes()
    grown = nodes.since(before)
    faultless(load.run(mode="storm", connections=ABSENT_SESSIONS, kept="subscribers", client_id="storm",
                       expect=BROADCASTS, protocol=5))
    return costs(grown, ABSENT_SESSIONS * BROADCASTS) | {"answer_ms": result["answer_p50_us"] / 1000}
