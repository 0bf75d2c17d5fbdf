"""Thousands of further clients reconnect at once, while the judged clients continue."""

import json
import pathlib
import subprocess

from checker.nemesis import Fault, Gap, Nemesis, NodeFailed

CLIENTS = 4000
MESSAGES = 200
LIMIT_SECONDS = 300
SESSIONS = {"client_id": "storm", "kept": "subscribers"}


def load(nemesis: Nemesis, **options: object) -> dict:
    """Runs the load generator of tests/bench, which lies beside the broker."""
    program = pathlib.Path(nemesis.godwit).with_name("godwit_load")
    ports = ",".join(str(node.ports.mqtt) for node in nemesis.nodes)
    words = [str(program), "--ports", ports, "--limit", str(LIMIT_SECONDS)]
    for name, value in options.items():
        words += ["--" + name.replace("_", "-"), str(value)]
    done = subprocess.run(words, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise NodeFailed(f"storm: {options} did not finish: {done.stdout} {done.stderr}")
    return json.loads(done.stdout.splitlines()[-1])


def leaders_lost(nemesis: Nemesis) -> int:
    return int(sum(node.metric("godwit_raft_quorum_lost_total")
                   + node.metric("godwit_leaders_lost_total", "replaced") for node in nemesis.nodes))


def storm(nemesis: Nemesis, _: list) -> None:
    lost_before = leaders_lost(nemesis)
    load(nemesis, mode="connrate", count=CLIENTS, filter="storm/device/0", qos=1, **SESSIONS)
    load(nemesis, prefix="storm", client_id="filler", qos=1, count=MESSAGES, drain=60)
    seen = load(nemesis, mode="storm", connections=CLIENTS, expect=MESSAGES, **SESSIONS)
    # A clean start ends the sessions.
    load(nemesis, mode="connrate", count=CLIENTS, client_id="storm")
    seen["leaders_lost"] = leaders_lost(nemesis) - lost_before
    wrong = {name: seen[name] for name in ("leaders_lost", "lost", "repeats", "damaged",
                                           "sessions_lost", "connect_errors", "disconnects")
             if seen[name]}
    if wrong:
        raise NodeFailed(f"storm: {wrong}")


# Judged clients that reconnect wait with the others, so messages may be late as on a slow network.
FAULTS = [
    Fault("storm", "R40", "slow",
          f"{CLIENTS:,} more clients come back at once, to {MESSAGES} messages each", 3, storm,
          elects=False),
]

GAPS = [
    Gap("R40", "ten thousand clients with TLS, or a hundred thousand without, come back at once",
        "`./dev bench storm` has 15,000 without TLS"),
]
