"""Measures one run of one scenario against a running broker.

A measurement returns a dictionary: `key`, the figure that is compared (lower is better), `faults`,
and all results of the load generator.
"""

import json
import subprocess
import time

from bench.harness import procfs

# These counters must be zero in a run of a correct broker.
FAULTS = (
    "lost", "duplicates", "reordered", "misrouted", "damaged", "refused", "unknown_answers",
    "unanswered", "duplicate_flags", "connect_errors", "refused_filters", "disconnects",
    "sessions_lost", "reused_ids", "cut_off", "pings_unanswered",
)
SECURE = {"tls", "wss"}
LIMIT_SECONDS = 120
# A broker that writes a file for each retained message needs a minute or two for a million.
STORE_LIMIT_SECONDS = 400
SETTLE_SECONDS = 1.0
# A thread with a smaller share of the CPU time does not count as handling messages.
BUSY_SHARE = 0.1
# These clients must not slow down while another client fetches all retained messages.
OTHERS = {"prefix": "others", "client_id": "others", "publishers": 10, "rate": 2000}


class LoadFailed(Exception):
    """The load generator could not do its work."""


class Load:
    """Runs godwit_load against one broker."""

    def __init__(self, program: str, broker):
        self._program = program
        self._broker = broker

    def command(self, options: dict) -> list:
        transport = options.get("transport", "tcp")
        subscribers = options.get("subscriber_transport", transport)
        words = [self._program, "--port", str(self._broker.ports[transport])]
        words += ["--subscriber-port", str(self._broker.subscriber_ports[subscribers])]
        if {transport, subscribers} & SECURE:
            words += ["--ca", self._broker.ca_file]
        words += ["--pid", ",".join(map(str, self._broker.pids))]
        options = {"limit": LIMIT_SECONDS, **options}
        for name, value in options.items():
            words += ["--" + name.replace("_", "-"), str(value)]
        return words

    def run(self, behind=False, **options) -> dict:
        """Runs the load to its end. With `behind`, it runs at the lowest CPU priority."""
        command = [*(["nice", "-n", "19"] if behind else []), *self.command(options)]
        done = subprocess.run(command, capture_output=True, text=True,
                              timeout=options.get("limit", LIMIT_SECONDS) * 2, check=False)
        self._broker.check_alive()
        if not done.stdout.strip():
            raise LoadFailed(f"status {done.returncode}: {done.stderr.strip()[-300:]}")
        result = json.loads(done.stdout.strip().splitlines()[-1])
        result["faults"] = faults_of(result)
        if done.returncode != 0 and not result["faults"]:
            result["faults"] = {"unfinished": 1}
        return result

    def start(self, **options) -> subprocess.Popen:
        return subprocess.Popen(self.command(options), stdin=subprocess.PIPE,
                                stdout=subprocess.PIPE, text=True)

    def during(self, work, **options) -> dict:
        """Runs and measures traffic from the start of `work` to its end."""
        traffic = self.start(**{"until_input_ends": 1, "seconds": LIMIT_SECONDS} | options)
        try:
            if not json.loads(traffic.stdout.readline() or "{}").get("measuring"):
                raise LoadFailed("the traffic beside did not begin")
            work()
            traffic.stdin.close()
            last = traffic.stdout.readline()
            traffic.wait(LIMIT_SECONDS)
        finally:
            end(traffic)
        self._broker.check_alive()
        if not last:
            raise LoadFailed(f"the traffic beside ended with {traffic.returncode}")
        result = json.loads(last)
        result["faults"] = faults_of(result)
        return result


def end(process: subprocess.Popen):
    """Kills the process if it still runs, and closes its pipes."""
    if process.poll() is None:
        process.kill()
        process.wait()
    process.stdin.close()
    process.stdout.close()


def faults_of(result: dict) -> dict:
    return {name: result[name] for name in FAULTS if result.get(name)}


def sum_of_faults(results: list) -> dict:
    total = {}
    for result in results:
        for name, count in result["faults"].items():
            total[name] = total.get(name, 0) + count
    return total


def pubsub(seconds_from="seconds", key="broker_cpu_us_per_delivery", **options):
    """Runs traffic for a fixed time. The figure is the broker's CPU time per delivered message."""

    def measure(load, broker, depth):
        del broker
        wanted = dict(options)
        if wanted.get("topology") == "wild":
            wanted["wild_clients"], wanted["wild_filters"] = depth.wild
        result = load.run(seconds=getattr(depth, seconds_from), warmup=depth.warmup, **wanted)
        if not result["delivered"]:
            raise LoadFailed("nothing was delivered")
        result["key"] = result[key]
        result["rate"] = result["delivered_per_s"]
        return result

    return measure


def on_threads(count: int, traffic):
    """Runs `traffic`, and fails unless at least `count` threads of the broker shared the work."""

    def measure(load, broker, depth):
        before = procfs.thread_cpu_seconds(broker.pids)
        result = traffic(load, broker, depth)
        after = procfs.thread_cpu_seconds(broker.pids)
        spent = [after[thread] - before.get(thread, 0) for thread in after]
        result["busy_threads"] = busy = sum(each > sum(spent) * BUSY_SHARE for each in spent)
        if busy < count:
            raise LoadFailed(f"{busy} threads of the broker were busy instead of {count}")
        return result

    return measure


def with_asking_rules(traffic):
    """Runs `traffic`, and fails unless the rules hide some topics from a subscription to `bench/#`.
    With other rules, the broker would not ask the policy at each delivery."""

    def measure(load, broker, depth):
        result = traffic(load, broker, depth)
        hidden = load.run(mode="retain", count=10, qos=1, window=10)
        seen = load.run(mode="fetch", filter="bench/#", drain=0.2)
        if seen["received"]:
            raise LoadFailed("the rules allow all topics of bench/#")
        result["faults"] = sum_of_faults([result, hidden, seen])
        return result

    return measure


def held(load, broker, cpu_seconds: float, connections: int, **options) -> dict:
    """Connects the clients, waits for the broker to settle, measures memory, and disconnects."""
    before = procfs.pss_bytes(broker.pids)
    client = load.start(mode="idle", concurrency=200, connections=connections, **options)
    try:
        line = client.stdout.readline()
        if not line:
            raise LoadFailed(f"idle: ended with {client.wait()}")
        result = json.loads(line)
        time.sleep(SETTLE_SECONDS)
        result["pss_bytes"] = procfs.pss_bytes(broker.pids) - before
        cpu_before = procfs.cpu_seconds(broker.pids)
        time.sleep(cpu_seconds)
        idle_cpu = procfs.cpu_seconds(broker.pids) - cpu_before
        result["idle_cores"] = idle_cpu / cpu_seconds
        client.stdin.close()
        last = client.stdout.readline()
        client.wait(LIMIT_SECONDS)
    finally:
        end(client)
    broker.check_alive()
    result["disconnects"] = json.loads(last)["disconnects"] if last else connections
    result["faults"] = faults_of(result)
    time.sleep(SETTLE_SECONDS)
    result["pss_bytes_after_close"] = procfs.pss_bytes(broker.pids) - before
    return result


def idle(transport="tcp"):
    """Opens idle connections. The figure is the memory per connection."""

    def measure(load, broker, depth):
        result = held(load, broker, cpu_seconds=1.0, connections=depth.idle_connections,
                      transport=transport)
        result["size"] = result["connected"]
        result["key"] = result["pss_bytes"] / max(1, result["connected"])
        result["rate"] = result["connected"] / result["connect_s"]
        return result

    return measure


def subscriptions(load, broker, depth):
    clients, filters = depth.subscriptions
    result = held(load, broker, cpu_seconds=0.2, connections=clients, subscriptions=filters)
    result["size"] = result["subscriptions"]
    result["key"] = result["pss_bytes"] / max(1, result["subscriptions"])
    result["rate"] = result["subscriptions"] / result["connect_s"]
    return result


def connect_rate(transport="tcp"):
    """Opens connections and closes them at once. No TLS session is resumed."""

    def measure(load, broker, depth):
        del broker
        count = depth.handshakes if transport in SECURE else depth.connects
        result = load.run(mode="connrate", count=count, transport=transport)
        result["key"] = result["broker_cpu_us_per_connect"]
        result["rate"] = result["connects_per_s"]
        return result

    return measure


def retained(load, broker, depth):
    """Stores messages, then fetches all of them, one level of them, and one of each level."""
    count = depth.retained
    levels = count // 1000
    before = procfs.pss_bytes(broker.pids)
    stored = load.run(mode="retain", count=count, qos=1, window=50, limit=STORE_LIMIT_SECONDS)
    time.sleep(SETTLE_SECONDS)
    pss = procfs.pss_bytes(broker.pids) - before
    everything = load.run(mode="fetch", filter="bench/#", expect=count, drain=10)
    level = load.run(mode="fetch", filter="bench/1/+", expect=1000, drain=5)
    middle = load.run(mode="fetch", filter="bench/+/7", expect=levels, drain=5)
    return {
        "key": pss / count,
        "size": count,
        "rate": count / stored["elapsed_s"],
        "faults": sum_of_faults([stored, everything, level, middle]),
        "store_cpu_us": stored["broker_cpu_us_per_publish"],
        "fetch_all_s": everything["elapsed_s"],
        "fetch_all_cpu_us": everything["broker_cpu_us_per_delivery"],
        "fetch_level_ms": level["elapsed_s"] * 1000,
        "fetch_middle_ms": middle["elapsed_s"] * 1000,
    }


def retained_stream(load, broker, depth):
    """Sends all retained messages to one new subscriber: first alone, then beside light traffic.

    The figure is the broker's CPU time in the first case. In the second case the subscriber runs at
    a low priority, so that the other clients' latency shows the effect of the broker and not of a
    busy machine.
    """
    count = depth.retained
    stored = load.run(mode="retain", count=count, qos=1, window=50, limit=STORE_LIMIT_SECONDS)
    quiet = load.run(seconds=depth.paced_seconds, warmup=depth.warmup, **OTHERS)
    before = procfs.rss_bytes(broker.pids)
    procfs.forget_peak(broker.pids)
    alone = load.run(mode="fetch", filter="#", expect=count, drain=10)
    streams = []

    def stream():
        # The filter `#` would also match the other clients' messages.
        streams.append(load.run(behind=True, mode="fetch", filter="bench/#", expect=count,
                                drain=10))

    beside = load.during(stream, warmup=depth.warmup, **OTHERS)
    return {
        "key": alone["broker_cpu_ms"] / 1e3 * 1e6 / count,
        "size": count,
        "rate": count / alone["elapsed_s"],
        "faults": sum_of_faults([stored, quiet, alone, beside, *streams]),
        "stream_s": alone["elapsed_s"],
        "stream_beside_s": streams[0]["elapsed_s"],
        "peak_growth_bytes": max(0, procfs.peak_rss_bytes(broker.pids) - before),
        "others_p99_us": quiet["latency_p99_us"],
        "others_beside_p99_us": beside["latency_p99_us"],
        "others_p99_times": beside["latency_p99_us"] / quiet["latency_p99_us"],
    }
