"""Runs three nodes of RabbitMQ, NATS or the floor on loopback, and gives them a load of persistent sessions."""

import contextlib
import dataclasses
import functools
import json
import os
import pathlib
import re
import secrets
import subprocess
import urllib.request
from collections.abc import Callable, Sequence

import conda_tools
from bench.costs.figures import Figures
from bench.costs.loads import PAIRS, STEADY_LOADS
from bench.costs.steady import BACKENDS, Traffic
from bench.costs.traffic import Generators, reported
from bench.harness import measure, procfs, programs
from bench.harness.broker import Broker, BrokerFailed, PortSource
from bench.harness.settings import BrokerSpec
from kit import mqtt_packets as mqtt
from kit.broker import wait_until
from kit.raw_client import Closed, RawClient

COPIES = 3
START_SECONDS = 120
# A message may be under way for a second here, so a short phase would consist of its edges.
STEADY_SECONDS_MIN = 15
# A broker may need minutes to make a queue for each device, or to work off a backlog.
PATIENCE = {"concurrency": 4, "drain": 30, "limit": 600}

RABBITMQ_CONF = """
listeners.tcp = none
mqtt.listeners.tcp.1 = 127.0.0.1:@PORT@
mqtt.tcp_listen_options.nodelay = true
mqtt.durable_queue_type = quorum
mqtt.prefetch = {prefetch}
queue_leader_locator = balanced
cluster_formation.peer_discovery_backend = classic_config
cluster_formation.classic_config.nodes.1 = rabbit0@localhost
"""
# Erlang's schedulers would spin while they wait, which is no cost of a message.
ERLANG_FLAGS = "-start_epmd false -kernel inet_dist_use_interface {127,0,0,1} +sbwt none +sbwtdcpu none +sbwtdio none"

NATS_CONF = """
server_name: node@PORT@
listen: 127.0.0.1:@PORT2@
http: 127.0.0.1:@HTTP@
jetstream { store_dir: "@DIR@/jetstream" }
cluster { name: bench, listen: 127.0.0.1:@ROUTE@, routes: [@ROUTES@] }
mqtt { listen: 127.0.0.1:@PORT@, stream_replicas: 3 }
"""


class _SlowStarter(Broker):
    def start(self, ready_seconds: float = START_SECONDS, through: Sequence[str] = ()) -> None:
        super().start(ready_seconds, through)


class Other:
    """Looks like one broker to godwit_load. Its processes end with `stack`."""

    PROGRAM: pathlib.Path

    def __init__(self, stack: contextlib.ExitStack, ports: PortSource) -> None:
        self._stack = stack
        self._port_source = ports
        self._nodes: list[Broker] = []
        self._start_nodes()
        self.ports = self.subscriber_ports = self._nodes[0].ports
        self.all_ports = ",".join(str(node.ports["tcp"]) for node in self._nodes)
        wait_until(self._accepts_a_client, "a CONNACK")
        self.pids = [pid for node in self._nodes for pid in procfs.descendants(node.pids[0])]

    @classmethod
    def prepare(cls) -> None:
        """Raises Missing if the program cannot be had."""
        if not cls.PROGRAM.exists():
            raise programs.Missing(f"there is no {cls.PROGRAM}, which `./dev bench fleet --peers` installs")

    @classmethod
    def title(cls) -> str:
        raise NotImplementedError

    def copies(self) -> list[int]:
        """Returns the number of replicas of each queue or stream that holds messages."""
        raise NotImplementedError

    def _start_nodes(self) -> None:
        raise NotImplementedError

    def _start(self, command: list[str], files: dict[str, str], places: dict[str, str]) -> Broker:
        broker = _SlowStarter(BrokerSpec(self.PROGRAM.name, command, judged=False, files=files), places, self._port_source)
        self._stack.push(broker)  # Before the start, which is long enough to be interrupted.
        self._stack.callback(broker.kill)
        return broker.__enter__()

    def _accepts_a_client(self) -> bool:
        with contextlib.suppress(Closed), RawClient(self.ports["tcp"], version=mqtt.V311) as client:
            return client.connect("first").reason == 0
        return False

    def check_alive(self) -> None:
        for node in self._nodes:
            node.check_alive()


class RabbitMq(Other):
    # The script in PATH would change to the user and the folders of the system's service.
    PROGRAM = pathlib.Path("/usr/lib/rabbitmq/bin/rabbitmq-server")
    PATH = os.defpath  # Erlang is found here.
    NODES = COPIES
    FILES = {"rabbitmq.conf": RABBITMQ_CONF.format(prefetch=64), "plugins": "[rabbitmq_mqtt]."}

    @classmethod
    def title(cls) -> str:
        return f"RabbitMQ {cls.PROGRAM.resolve().parents[1].name.rpartition('-')[2]}"

    def _start_nodes(self) -> None:
        # The daemon that Erlang starts by itself would listen everywhere, and stay.
        names = self._start(["env", f"PATH={self.PATH}", "epmd", "-address", "127.0.0.1", "-port", "@PORT@"], {}, {})
        cookie = pathlib.Path(f"{names.directory}/.erlang.cookie")
        cookie.write_text(secrets.token_hex(16))
        cookie.chmod(0o400)
        self._environment = [
            "env", "-i", f"PATH={self.PATH}", "LANG=C.UTF-8", f"HOME={names.directory}", f"ERL_FLAGS={ERLANG_FLAGS}",
            f"ERL_EPMD_PORT={names.ports['tcp']}", f"RABBITMQ_CONF_ENV_FILE={names.directory}/none"]
        for number in range(self.NODES):
            own = [f"NODENAME=rabbit{number}@localhost", "DIST_PORT=@PORT2@", "CONFIG_FILE=@DIR@/rabbitmq.conf",
                   "CONFIG_FILES=@DIR@/none", "ADVANCED_CONFIG_FILE=@DIR@/none.config",
                   "ENABLED_PLUGINS_FILE=@DIR@/plugins", "MNESIA_BASE=@DIR@/data", "LOG_BASE=@DIR@/log"]
            self._nodes.append(self._start(
                [*self._environment, *(f"RABBITMQ_{setting}" for setting in own), str(self.PROGRAM)],
                self.FILES, {}))

    def queues(self, *columns: str) -> list[dict]:
        return json.loads(subprocess.check_output(
            [*self._environment, str(self.PROGRAM.with_name("rabbitmqctl")), "--node", "rabbit0@localhost",
             "list_queues", "--formatter", "json", *columns], timeout=measure.LIMIT_SECONDS))

    def copies(self) -> list[int]:
        return [len(queue["members"]) for queue in self.queues("members")]


class RabbitMq4(RabbitMq):
    # Four backends take all messages, so a small window would make every load a narrow one.
    FILES = RabbitMq.FILES | {"rabbitmq.conf": RABBITMQ_CONF.format(prefetch=1000)}

    @classmethod
    def prepare(cls) -> None:
        wrapper = conda_tools.install(conda_tools.RABBITMQ, "rabbitmq-server")
        if not wrapper.exists():
            raise programs.Missing(f"--peers needs micromamba, to install {conda_tools.RABBITMQ} from conda-forge")
        cls.PROGRAM = wrapper.parents[1] / "lib" / "rabbitmq" / "sbin" / wrapper.name
        cls.PATH = f"{wrapper.parent}:{os.defpath}"

    @classmethod
    def title(cls) -> str:
        return f"RabbitMQ {conda_tools.RABBITMQ.partition('=')[2]}"


class Nats(Other):
    PROGRAM = pathlib.Path("/usr/sbin/nats-server")

    @classmethod
    def title(cls) -> str:
        return re.sub(r".*: v", "NATS ", subprocess.check_output([cls.PROGRAM, "--version"], text=True).strip())

    def _start_nodes(self) -> None:
        routes = [self._port_source.take() for _ in range(COPIES)]
        for route in routes:
            self._http_port = self._port_source.take()
            self._nodes.append(self._start(
                [str(self.PROGRAM), "-c", "@DIR@/nats.conf"], {"nats.conf": NATS_CONF},
                {"@HTTP@": str(self._http_port), "@ROUTE@": str(route),
                 "@ROUTES@": ", ".join(f'"nats://127.0.0.1:{port}"' for port in routes)}))
        wait_until(lambda: self._jetstream().get("meta_cluster", {}).get("leader"), "a leader of JetStream")

    def _jetstream(self) -> dict:
        url = f"http://127.0.0.1:{self._http_port}/jsz?consumers=true&config=true"
        with urllib.request.urlopen(url, timeout=measure.LIMIT_SECONDS) as answer:
            return json.load(answer)

    def copies(self) -> list[int]:
        return [stream["config"]["num_replicas"] for account in self._jetstream().get("account_details", ())
                for stream in account.get("stream_detail", ()) if stream["name"] == "$MQTT_msgs"]


class Floor(Other):
    """All clients use the first of its three processes."""

    @classmethod
    def prepare(cls) -> None:
        cls.PROGRAM = programs.find_own("floor_relay", None)

    @classmethod
    def title(cls) -> str:
        return "floor"

    def _start_nodes(self) -> None:
        self._nodes.append(self._start([str(self.PROGRAM), "@PORT@", "copies", "@DIR@"], {}, {}))

    def copies(self) -> list[int]:
        sizes = [file.stat().st_size for file in self._nodes[0].directory.glob("copy-*")]
        return [sum(0 < size == max(sizes) for size in sizes)]


def pairs(cluster: Other, generators: Generators) -> Figures:
    return reported(generators.load(cluster).run(seconds=max(generators.seconds, STEADY_SECONDS_MIN), **PAIRS))


@dataclasses.dataclass(frozen=True)
class Comparison:
    """Is the row of another program beside those of a load."""

    load: str
    kind: type[Other]
    measure: Callable[[Other, Generators], Figures]

    def run(self, generators: Generators) -> Figures:
        """Fails unless the messages had three copies, since a broker may fall back to one in silence."""
        with contextlib.ExitStack() as stack:
            cluster = self.kind(stack, PortSource())
            figures = self.measure(cluster, generators)
            if (copies := set(cluster.copies())) != {COPIES}:
                raise BrokerFailed(f"its queues have {sorted(copies)} copies instead of {COPIES}")
        return figures


def _without_a_group(traffic: Traffic, cluster: Other, generators: Generators) -> Figures:
    """Each backend gets a fixed part of the devices, which needs no shared subscription."""
    options = traffic.options(generators) | PATIENCE
    if is_split := options["topology"] == "shared":
        options["topology"] = "split"
    cores: list[float] = []
    result = generators.load(cluster).during(
        lambda: cores.extend(procfs.cores_in_use(cluster.pids, traffic.seconds(generators))),
        ports=cluster.all_ports, **options)
    return traffic.figures(result, sum(cores), COPIES) | ({"split": BACKENDS} if is_split else {})


def steady(kind: type[Other], load: str) -> Comparison:
    traffic = STEADY_LOADS[load].measure
    assert isinstance(traffic, Traffic), f"only Godwit can take the load {load}"
    return Comparison(load, kind, functools.partial(_without_a_group, traffic))
