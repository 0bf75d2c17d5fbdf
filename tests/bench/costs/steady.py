"""Measures many clients that each send seldom, and nodes without clients."""

import dataclasses
import math
import statistics
from collections.abc import Mapping

from bench.costs import shares
from bench.costs.figures import Figures, costs
from bench.costs.nodes import Nodes
from bench.costs.traffic import Generators, faultless
from bench.harness import durable, measure, procfs

# These are options of godwit_load.
Clients = Mapping[str, object]

BACKENDS = 4
DEVICES: Clients = {"publishers": 900, "protocol": 5, "qos": 1, "size": 256, "kept": "subscribers", **durable.PATIENT}
TELEMETRY: Clients = {**DEVICES, "topology": "shared", "subscribers": BACKENDS}
NARROW: Clients = {**TELEMETRY, "receive_maximum": 20}
WAITING: Clients = {**TELEMETRY, "publishers": 1, "window": 1, "answers_only": 1}
COMMANDS: Clients = {**DEVICES, "topology": "pairs", "crossed": 1}


@dataclasses.dataclass(frozen=True)
class Traffic:
    """Calling it measures nodes of Godwit."""

    clients: Clients
    rate: int = 0  # With 0, the answers set the pace.
    seconds_max: float = math.inf
    counts_drops: bool = False  # Lost messages are then a figure, which the caller judges.

    def __call__(self, nodes: Nodes, generators: Generators) -> Figures:
        grown: Figures = {}
        cores: list[float] = []

        def phase() -> None:
            before = nodes.counters()
            # The CPU time of the counters would include the making of metrics pages.
            cores.extend(procfs.cores_in_use(nodes.pids, self.seconds(generators)))
            grown.update(nodes.since(before))

        result = generators.load(nodes).during(phase, ports=nodes.all_ports, **self.options(generators))
        figures = self.figures(result, sum(cores), len(cores))
        if not grown["published"]:
            raise measure.LoadFailed("the nodes have counted no publish")
        return costs(grown, grown["published"]) | figures

    def seconds(self, generators: Generators) -> float:
        return min(generators.seconds, self.seconds_max)

    def options(self, generators: Generators) -> dict[str, object]:
        return {**self.clients, "rate": self.rate, "warmup": generators.warmup_seconds}

    def figures(self, result: dict, cores: float, nodes: int) -> Figures:
        """Judges a result of godwit_load. `cores` is the sum over the nodes."""
        # Without any other fault, each lost message had been acknowledged.
        if not (self.counts_drops and set(result["faults"]) == {"lost"}):
            faultless(result)
        if not (rate := result["answered_per_s"]) or not result["delivered_per_s"]:
            raise measure.LoadFailed("no message has moved in the measured phase")
        figures = {"cpu_us": 1e6 * cores / rate, "cores": cores / nodes, "rate": rate,
                   "answer_ms": result["answer_p50_us"] / 1000, "answer_p99_ms": result["answer_p99_us"] / 1000,
                   "delivery_ms": result["latency_p50_us"] / 1000}
        if even := result.get("share_mean"):
            figures["uneven_percent"] = 100 * max(result["share_max"] - even, even - result["share_min"]) / even
        if self.counts_drops:
            figures["dropped"] = result["faults"].get("lost", 0)
        if result["missed_slots"]:
            figures["unsent"] = result["missed_slots"]
        return figures


def spread_and_rest(nodes: Nodes) -> None:
    shares.spread_and_rest(nodes, str(nodes.godwit))


def idle(nodes: Nodes, generators: Generators) -> Figures:
    """The figures are those of a mean node."""
    before = nodes.counters()
    cores = procfs.cores_in_use(nodes.pids, generators.seconds)
    grown = nodes.since(before)
    figures = {"cores": statistics.mean(cores), "idle_batches": grown["batches"] / grown["seconds"] / len(cores)}
    return figures | ({"elections": grown["elections"]} if grown["elections"] else {})
