"""Measures connectors on one node, and prints each figure beside its target.

What is compared takes turns, and each figure is the median of the rounds. A lost message ends the
run with an error; a missed target is only printed.
"""

import argparse
import contextlib
import inspect
import json
import os
import pathlib
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from typing import Any

from bench.harness import procfs, programs
from connectors.harness import connector
from connectors.targets.postgresql import PASSWORD, Postgresql
from connectors.targets.webhook import HANG, Webhook
from kit.broker import Broker, program, run, wait_until
from kit.metrics_page import NotServed
from kit.raw_client import RawClient
from kit.reserved_ports import HOST, reserve_ports

Stack = contextlib.ExitStack
PAYLOAD = '{"n": %7d, "temperature": 21.5, "humidity": 40, "ok": true}'
PAYLOAD_BYTES = len(PAYLOAD % 0)
BATCH_ROWS = 500
SETTLE_SECONDS = 6  # A shard writes its state up to five seconds late.
DRAIN_SECONDS_MAX = 600
LOAD_FAULTS = ("lost", "duplicates", "reordered", "misrouted", "damaged", "refused", "unanswered", "disconnects")
INSERT = "insert into readings values "
STATEMENTS = {"plain": INSERT + "($1, $2, $3)", "row-by-row": "insert into readings select $1, $2, $3"}
SELECT = """select json_object('device', level2, 'n', payload ->> 'n', 'celsius', payload ->> 'temperature') as payload
            from message where payload ->> 'temperature' > 20"""


def figure(broker: Broker, name: str, what: str) -> float | None:
    try:
        return broker.metric(f"godwit_connector_{what}", connector=name)
    except NotServed:
        return None


def start_godwit(stack: Stack, kind: str = "", config: str = "", **connectors: dict[str, Any]) -> Broker:
    """Each connector takes the topics below its name."""
    config += "".join(connector(name, kind, out=[f"{name}/#"], **options) for name, options in connectors.items())
    broker = Broker(config=config, flags=["--allow-anonymous"])
    stack.callback(broker.remove)
    os.chmod(broker.write("password", PASSWORD), 0o600)
    stack.callback(broker.start().stop)
    wait_until(lambda: all(figure(broker, name, "up") for name in connectors), "the connectors to start")
    return broker


def start_mosquitto(stack: Stack, in_flight: int, more: str = "") -> tuple[int, int]:
    """Returns the process id and the port."""
    port, = reserve_ports(1)
    file = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="godwit-bench-")), "mosquitto.conf")
    # At max_queued_messages Mosquitto drops what it has acknowledged. A fast run of its bridge reaches 100,000.
    file.write_text(f"listener {port} {HOST}\nallow_anonymous true\nlog_dest none\nset_tcp_nodelay true\n"
                    f"max_queued_messages 10000000\nmax_inflight_messages {in_flight}\n{more}")
    process = stack.enter_context(subprocess.Popen([shutil.which("mosquitto") or "/usr/sbin/mosquitto", "-c", str(file)]))
    stack.callback(process.kill)

    def listens() -> bool:
        with socket.socket() as probe:
            return probe.connect_ex((HOST, port)) == 0

    wait_until(listens, "Mosquitto to listen")
    return process.pid, port


def load(options: argparse.Namespace, **flags: object) -> dict[str, float]:
    flags = {"mode": "pubsub", "host": HOST, "protocol": 4, "qos": 1, "size": PAYLOAD_BYTES, "publishers": 10,
             "subscribers": 10, "warmup": 0.5, "seconds": options.seconds} | flags
    words = [word for name, value in flags.items() for word in ("--" + name.replace("_", "-"), str(value))]
    generator = options.load or programs.find_own("godwit_load", pathlib.Path(program()))
    result = json.loads(subprocess.check_output([generator, *words]))
    if not result["delivered"] or any(result[name] for name in LOAD_FAULTS):
        broker = os.readlink(f"/proc/{flags['pid']}/exe") if "pid" in flags else program()
        sys.exit(f"the load has found a fault behind {broker}: {result}")
    return result


def fill(broker: Broker, name: str, count: int) -> None:
    with tempfile.TemporaryFile("w+") as lines:
        lines.writelines(PAYLOAD % number + "\n" for number in range(count))
        lines.seek(0)
        subprocess.run([program(), "pub", "-h", HOST, "-p", str(broker.port), "-q", "1", "-t", f"{name}/device", "-l"],
                       stdin=lines, check=True)
    wait_until(lambda: figure(broker, name, "waiting_messages") == count, "the backlog")


def compare(options: argparse.Namespace, ways: dict[str, Callable[[], tuple]], *columns: str) -> list[float]:
    """Prints a table, and returns the first figure of each way."""
    rounds = [[way() for way in ways.values()] for _ in range(options.rounds)]
    print(f"| | {' | '.join(columns)} |\n|---|{'---:|' * len(columns)}")
    for name, results in zip(ways, zip(*rounds)):
        cells = ["{0:,.{3}f} ({1:,.{3}f} to {2:,.{3}f})".format(statistics.median(one), min(one), max(one), 2 * (max(one) < 100))
                 for one in zip(*results)]
        print(f"| {name} | {' | '.join(cells)} |")
    return [statistics.median(result[0] for result in results) for results in zip(*rounds)]


def judge(text: str, is_met: bool) -> None:
    print(f"\n{text}: {'met' if is_met else 'NOT MET'}.", flush=True)


def bridge(stack: Stack, options: argparse.Namespace) -> None:
    """Ten publishers, with 100 messages of QoS 1 and 63 bytes under way each, reach ten subscribers of a far
    Mosquitto through a bridge. Godwit syncs each message to disk; Mosquitto has no persistence."""
    compare_bridges(stack, options, start_mosquitto(stack, 2000)[1])


def fast_bridge(stack: Stack, options: argparse.Namespace) -> None:
    """A far Mosquitto limits both bridges. So here the far broker is a Godwit with a Receive Maximum of 2,000."""
    far = start_godwit(stack, config="[limits]\nreceive_maximum = 2000\n")
    try:
        compare_bridges(stack, options, far.port)
    except SystemExit:
        names = ("publish_received", "publish_sent", "messages_dropped")
        print("The far broker counts", {name: far.metric(f"godwit_{name}_total") for name in names})
        raise


def compare_bridges(stack: Stack, options: argparse.Namespace, far: int) -> None:
    sources = {}
    for protocol in ("5.0", "3.1.1"):
        broker = start_godwit(stack, "mqtt", bench={"url": f"mqtt://{HOST}:{far}", "protocol": protocol})
        sources[f"Godwit, MQTT {protocol}"] = (broker.process.pid, broker.port)
    for in_flight in (20, 2000):
        with RawClient(far) as watcher:
            watcher.connect()
            watcher.subscribe(f"up/{in_flight}")
            sources[f"Mosquitto, max_inflight_messages {in_flight}"] = start_mosquitto(
                stack, in_flight, f"connection far{in_flight}\naddress {HOST}:{far}\ntopic bench/# out 1\n"
                                  f"notification_topic up/{in_flight}\n")
            watcher.receive()

    def carry(pid: int, port: int) -> tuple[float, float]:
        result = load(options, pid=pid, port=port, subscriber_port=far, window=100)
        return result["delivered_per_s"], result["broker_cpu_us_per_delivery"]

    ours, older, *theirs = compare(options, {name: lambda source=source: carry(*source) for name, source in sources.items()},
                                   "Messages a second", "CPU of the bridging broker, µs a message")
    judge(f"{ours / max(theirs):.2f} times the faster Mosquitto, which speaks 3.1.1 ({older / max(theirs):.2f} with that "
          "version); the target is at least 1", ours >= max(theirs))


def postgresql(stack: Stack, options: argparse.Namespace) -> None:
    """psql sends INSERT ... VALUES with 500 rows of literals, each statement a transaction. The connector drains a
    backlog with INSERT ... VALUES ($1, $2, $3), and with a statement that it must run row by row. The table has
    timestamptz, text and jsonb, and no index. The server's clock times all, from the first transaction to the last."""
    server = stack.enter_context(Postgresql())
    server.sql("create table readings (time timestamptz, device text, value jsonb, began timestamptz default now());"
               "grant insert on readings to godwit; grant create on schema public to godwit")
    common = {"url": server.url, "password_file": "password", "parameters": ["time", "level2", "payload"]}
    broker = start_godwit(stack, "postgresql", **{name: common | {"statement": text} for name, text in STATEMENTS.items()})
    rows = [f"('2026-01-31T08:15:00.250Z', 'device', '{PAYLOAD % number}')" for number in range(options.rows)]

    def rate() -> tuple[float, float]:
        (count, distinct, transactions, timed, seconds), = server.rows("""
            select count(*) as a, count(distinct (value->'n')::int) as b, count(distinct began) as c,
              count(*) filter (where began < (select max(began) from readings)) as d,
              extract(epoch from max(began) - min(began)) as e from readings""")
        if not count == distinct == options.rows:
            sys.exit(f"{options.rows} messages have made {count} rows, of which {distinct} differ")
        server.sql("truncate readings; checkpoint")
        return timed / seconds, count / transactions

    def by_psql() -> tuple[float, float]:
        server.sql("".join(INSERT + ",".join(rows[at:at + BATCH_ROWS]) + ";\n" for at in range(0, len(rows), BATCH_ROWS)))
        return rate()

    def by_connector(name: str) -> tuple[float, float]:
        run("ctl", "connectors", "pause", name, "--directory", "godwit-data", cwd=broker.folder).check_returncode()
        fill(broker, name, options.rows)
        run("ctl", "connectors", "resume", name, "--directory", "godwit-data", cwd=broker.folder).check_returncode()
        # Frequent looks would take CPU time from what is measured.
        wait_until(lambda: time.sleep(0.5) or figure(broker, name, "waiting_messages") == 0, "the rows", DRAIN_SECONDS_MAX)
        return rate()

    ways = {"psql": by_psql} | {f"Godwit, {name}": lambda name=name: by_connector(name) for name in STATEMENTS}
    theirs, ours, single = compare(options, ways, "Rows a second", "Rows a transaction")
    judge(f"{ours / theirs:.2f} times psql ({single / theirs:.2f} row by row); the target is at least 0.5", ours >= theirs / 2)


def select(stack: Stack, options: argparse.Namespace) -> None:
    """Each connector drains a backlog, with and without a select that reads two fields of the payload and builds a new
    object. The fastest targets show its cost best: a webhook that only counts lines, and PostgreSQL."""
    hook = stack.enter_context(Webhook())
    server = stack.enter_context(Postgresql())
    server.sql("create table readings (time timestamptz, device text, value jsonb); grant insert on readings to godwit;"
               "grant create on schema public to godwit")
    targets: dict[str, dict[str, Any]] = {
        "webhook": {"url": hook.url, "body": "lines", "batch_messages_max": 500},
        "postgresql": {"url": server.url, "password_file": "password", "parameters": ["time", "level2", "payload"],
                       "statement": STATEMENTS["plain"]}}
    for kind, common in targets.items():
        broker = start_godwit(stack, kind, plain=common, select=common | {"select": SELECT})

        def drain(name: str, broker: Broker = broker) -> tuple[float, float]:
            run("ctl", "connectors", "pause", name, "--directory", "godwit-data", cwd=broker.folder).check_returncode()
            fill(broker, name, options.rows)
            hook.requests.clear()
            run("ctl", "connectors", "resume", name, "--directory", "godwit-data", cwd=broker.folder).check_returncode()
            pids, first = [broker.process.pid], figure(broker, name, "delivered_total") or 0
            began, cpu, last = time.monotonic(), procfs.cpu_seconds(pids), (first // options.rows + 1) * options.rows
            wait_until(lambda: time.sleep(0.03) or figure(broker, name, "delivered_total") == last, "the backlog", DRAIN_SECONDS_MAX)
            return (last - first) / (time.monotonic() - began), (procfs.cpu_seconds(pids) - cpu) * 1e6 / (last - first)

        plain, selected = compare(options, {f"{kind}, {name}": lambda name=name: drain(name) for name in ("plain", "select")},
                                  "Messages a second", "CPU of the node, µs a message")
        judge(f"With select, {kind} keeps {selected / plain:.0%} of its rate; the target is at least 70%", selected >= 0.7 * plain)


def start_with_hanging_target(stack: Stack) -> tuple[Broker, Webhook]:
    hook = stack.enter_context(Webhook())
    hook.answer = HANG
    return start_godwit(stack, "webhook", stuck={"url": hook.url, "timeout_seconds": 2}), hook


def backlog(stack: Stack, options: argparse.Namespace) -> None:
    """Messages of 63 bytes wait for a webhook that hangs. Memory is the resident set of a new node."""
    broker, _ = start_with_hanging_target(stack)
    pids = [broker.process.pid]
    before = procfs.rss_bytes(pids)
    procfs.forget_peak(pids)
    fill(broker, "stuck", options.backlog)
    filled = time.monotonic()
    added = {"at the peak": procfs.peak_rss_bytes(pids) - before}
    for seconds in (2 * SETTLE_SECONDS, 60):
        time.sleep(filled + seconds - time.monotonic())
        added[f"after {seconds} s"] = procfs.rss_bytes(pids) - before
    print(f"The node began with {before / 1e6:.1f} MB.")
    for when, size in added.items():
        judge(f"{options.backlog:,} messages add {size / 1e6:.1f} MB {when}; the target is at most 30 for a million", size <= 30e6)


def hanging(stack: Stack, options: argparse.Namespace) -> None:
    """Ten pairs of clients with persistent subscribers exchange 2,000 messages of QoS 1 a second. One node has no
    connector. The other has 10,000 messages for a webhook that never answers, and gives up each request after 2 s."""
    stuck, hook = start_with_hanging_target(stack)
    fill(stuck, "stuck", 10_000)
    wait_until(lambda: hook.requests, "a request")
    calm = start_godwit(stack)
    time.sleep(SETTLE_SECONDS)

    def delay(broker: Broker) -> tuple[float, float]:
        result = load(options, port=broker.port, rate=2000, kept="subscribers")
        return result["latency_p99_us"], result["latency_p50_us"]

    without, beside = compare(options, {"no connector": lambda: delay(calm), "a hanging target": lambda: delay(stuck)},
                              "Delivery, p99 in µs", "p50 in µs")
    judge(f"The p99 changes by {beside / without - 1:+.0%}; the target is at most +20%", beside <= 1.2 * without)


def idle(stack: Stack, options: argparse.Namespace) -> None:
    """A node without connectors is idle for 2 s. Private memory is its anonymous pages, with the relocated data of
    libraries; the resident set also has the pages of files, which processes share."""
    stack.callback(os.environ.update, GODWIT_BIN=program())

    def memory(path: str) -> tuple[float, ...]:
        os.environ["GODWIT_BIN"] = os.path.abspath(path)
        with Stack() as own:
            rollup = f"/proc/{start_godwit(own).process.pid}/smaps_rollup"
            time.sleep(2)
            return tuple(int(procfs.field_of(rollup, name).split()[0]) * 1024 / 1e6 for name in ("Anonymous", "Rss"))

    paths = {"this program": program(), "the earlier program": options.earlier}
    now, *earlier = compare(options, {name: lambda path=path: memory(path) for name, path in paths.items() if path},
                            "Private MB", "Resident MB")
    if earlier:
        judge(f"Private memory changes by {now - earlier[0]:+.2f} MB; the target is at most +1", now - earlier[0] <= 1)
    else:
        print("\nThe target is not judged without --earlier.")


PARTS = {part.__name__: part for part in (bridge, fast_bridge, postgresql, select, backlog, hanging, idle)}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--parts", default=",".join(PARTS), help="some of %(default)s")
    parser.add_argument("--godwit", help="the program to measure")
    parser.add_argument("--earlier", help="a program from before connectors, for the part idle")
    parser.add_argument("--load", help="a godwit_load to use")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=4, help="the length of a run of bridge and hanging")
    parser.add_argument("--rows", type=int, default=100_000, help="the rows of a run of postgresql and select")
    parser.add_argument("--backlog", type=int, default=1_000_000, help="the messages of the part backlog")
    options = parser.parse_args()
    if not set(options.parts.split(",")) <= set(PARTS):
        parser.error(f"the parts are {', '.join(PARTS)}")
    if options.rounds < 1 or options.rows <= BATCH_ROWS:
        parser.error(f"it takes at least one round, and more than {BATCH_ROWS} rows")
    os.environ["GODWIT_BIN"] = os.path.abspath(options.godwit or program())
    print(", ".join(f"{name}: {value}" for name, value in procfs.machine().items()))
    for name in options.parts.split(","):
        print(f"\n## {name}\n\n{inspect.getdoc(PARTS[name])}\n", flush=True)
        with Stack() as stack:
            PARTS[name](stack, options)


if __name__ == "__main__":
    main()
