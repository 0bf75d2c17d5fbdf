"""Measures what many tenants add to a login, and what a flooding tenant adds to the delay of another.

The ways take turns, and each figure is the median of the rounds. A missed target is only printed.
"""

import argparse
import concurrent.futures
import contextlib
import functools
import inspect
import json
import os
import sys
import tempfile
import threading
import time

from bench.connector_costs import compare, judge, load
from bench.harness import procfs
from bench.logins import Fleet, start_with_secrets
from bench.rates import EXCESS, READERS, flood
from identity.harness import Godwit, listener
from kit import mqtt_packets as mqtt
from kit.administration import Admin
from kit.broker import program, table
from kit.raw_client import RawClient
from run import raise_descriptor_limit

FEW = 10
STEPS = 5
QUOTAS = {"connections_max": 100_000, "sessions_max": 100_000, "messages_per_second": 100_000}


def make_godwit(stack: contextlib.ExitStack, nodes: int = 1) -> Godwit:
    godwit = Godwit(stack.enter_context(tempfile.TemporaryDirectory(prefix="godwit-tenants-")), nodes)
    stack.callback(godwit.stop)
    return godwit


def cpu_seconds(godwit: Godwit) -> float:
    return procfs.exact_cpu_seconds([node.process.pid for node in godwit.nodes])


def create(godwit: Godwit, numbers: range) -> tuple[float, float]:
    """Returns the time and the CPU time for each tenant, in milliseconds."""
    admin = Admin(godwit.nodes[0].ports.http, None)
    began, cpu_before = time.monotonic(), cpu_seconds(godwit)
    for number in numbers:
        status, _, body = admin.raw("PUT", f"/tenants/t{number}", json.dumps({"user": f"t{number}-*"} | QUOTAS))
        if status != 200:
            sys.exit(f"tenants: {body.decode()}")
    return 1e3 * (time.monotonic() - began) / len(numbers), 1e3 * (cpu_seconds(godwit) - cpu_before) / len(numbers)


def log_in(godwit: Godwit, connects: list[bytes]) -> tuple[float, float]:
    """Returns the microseconds of CPU time for a login, and the milliseconds for an idle second with all clients connected."""
    with Fleet(godwit.port, connects) as fleet:
        before = cpu_seconds(godwit)
        fleet.log_in()
        logged_in = cpu_seconds(godwit)
        time.sleep(2)
        idle = (cpu_seconds(godwit) - logged_in) / 2
        if godwit.metric("godwit_tenant_connections") != len(connects):
            sys.exit("tenants: not all clients have a tenant")
    godwit.wait(lambda: godwit.metric("godwit_tenant_connections") == 0, "the clients to leave")
    return 1e6 * (logged_in - before) / len(connects), 1e3 * idle


def logins(options: argparse.Namespace) -> None:
    """Tenants are stored one after the other, each with quotas and a prefix of user names. Clients with drawn secrets
    and clean sessions, whose login costs least, are spread over all tenants. The CPU time is that of all nodes."""
    with contextlib.ExitStack() as stack:
        ways = {}
        print("| Tenants created | ms each | CPU time, ms each |\n|---|---:|---:|")
        for count, steps in ((FEW, 1), (options.tenants, STEPS)):
            godwit = make_godwit(stack, options.nodes)
            secrets = start_with_secrets(godwit, [f"t{number % count}-{number}" for number in range(options.clients)])
            for step in range(steps):
                numbers = range(count * step // steps, count * (step + 1) // steps)
                print("| {:,} to {:,} | {:.2f} | {:.2f} |".format(numbers.start + 1, numbers.stop, *create(godwit, numbers)), flush=True)
            connects = [mqtt.Connect(name, keep_alive=0, user_name=name, password=secret.encode()).encode()
                        for name, secret in secrets.items()]
            ways[f"{count:,} tenants"] = functools.partial(log_in, godwit, connects)
        print()
        few, many = compare(options, ways, "CPU time of a login, µs", "CPU time of an idle second, ms")
    judge(f"A login among {options.tenants:,} tenants costs {many / few:.2f} times that among {FEW}; the target is at most 1.2",
          many <= 1.2 * few)


def delay(options: argparse.Namespace, excess: int, rate: int) -> tuple[float, float, float]:
    with contextlib.ExitStack() as stack:
        godwit = make_godwit(stack)
        godwit.access["allow_anonymous"] = True
        godwit.configure("io_threads = 1\n" + "".join(
            listener("tcp", name=name) + table("[tenant]", name=name, listener=name, messages_per_second=its_rate)
            for name, its_rate in (("quiet", 2 * options.messages), ("loud", rate))))
        quiet, loud = godwit.start().ports_of("tcp")
        clients = [stack.enter_context(RawClient(loud, version=mqtt.V311)) for _ in range(1 + READERS)]
        for number, client in enumerate(clients):
            client.connect(f"loud{number}", keep_alive=0)
            if number:
                client.subscribe("flood")
            client.socket.setblocking(False)
        flooder, *readers = (client.socket for client in clients)
        stop = threading.Event()
        pool = stack.enter_context(concurrent.futures.ThreadPoolExecutor())
        passed = pool.submit(flood, flooder, readers, excess * options.rate, stop)
        try:
            result = load(options, port=quiet, publishers=options.devices, rate=options.messages)
        finally:
            stop.set()
        return result["latency_p99_us"], result["latency_p50_us"], passed.result()


def neighbour(options: argparse.Namespace) -> None:
    """The devices of one tenant publish at QoS 1 to ten subscribers, at half of its rate. A client of another tenant
    publishes at QoS 0 to four subscribers, as far as its socket takes the bytes. Each run has a new node with one I/O thread."""
    ways = {"silent": lambda: delay(options, 0, options.rate),
            "at its rate": lambda: delay(options, 1, options.rate),
            "flooding, with its quota": lambda: delay(options, EXCESS, options.rate),
            "flooding, without": lambda: delay(options, EXCESS, 0)}
    silent, lawful, limited, unlimited = compare(options, ways, "Delivery, p99 in µs", "p50 in µs",
                                                 "Other tenant's messages a second, with its burst")
    for name, before in [("silent", silent), ("at its rate", lawful)]:
        judge(f"Against the other tenant when it is {name}, the p99 changes by {limited / before - 1:+.0%} "
              f"({unlimited / before - 1:+.0%} without the quota); the target is at most +20%", limited <= 1.2 * before)


def main() -> None:
    parts = {part.__name__: part for part in (logins, neighbour)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--parts", nargs="+", choices=parts, default=list(parts))
    parser.add_argument("--godwit", help="the program to measure")
    parser.add_argument("--load", help="a godwit_load to use")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--tenants", type=int, default=10_000, help="logins: the larger number of tenants")
    parser.add_argument("--clients", type=int, default=10_000, help="logins: the clients of a round")
    parser.add_argument("--nodes", type=int, choices=(1, 3), default=1, help="logins: the size of the cluster")
    parser.add_argument("--seconds", type=float, default=3, help="neighbour: the length of a run")
    parser.add_argument("--devices", type=int, default=500, help="neighbour: the publishers of the quiet tenant")
    parser.add_argument("--messages", type=int, default=5_000, help="neighbour: their messages a second")
    parser.add_argument("--rate", type=int, default=1_000, help="neighbour: messages_per_second of the other tenant")
    options = parser.parse_args()
    if options.tenants <= FEW:
        parser.error(f"--tenants must be more than {FEW}")
    os.environ["GODWIT_BIN"] = os.path.abspath(options.godwit or program())
    raise_descriptor_limit()
    print(", ".join(f"{name}: {value}" for name, value in procfs.machine().items()))
    for name in options.parts:
        print(f"\n## {name}\n\n{inspect.getdoc(parts[name])}\n", flush=True)
        parts[name](options)


if __name__ == "__main__":
    main()
