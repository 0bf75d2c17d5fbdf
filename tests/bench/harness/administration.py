"""Measures the answers of the administration in a full cluster, and what its clients notice of them."""

import contextlib
import http.client
import json
import statistics
import time

from bench.harness import backup, measure, storms
from bench.harness.cluster import Cluster

SECONDS = 20
# Each row has the target of a request. `{client}` is the id of a stored session.
REQUESTS = {
    "`sessions list`": "sessions",
    "`sessions list --search` of no id": "sessions?search=nobody",
    "`clients list`": "clients",
    "`queues list`": "queues",
    "`clients slow`": "slow-subscribers",
    "`subscriptions match`": "subscribers?topic=nobody",
    "`groups list`": "groups",
    "`retained list`": "retained",
    "`clients show`": "clients/{client}",
    "`explain`": "explain?client_id={client}&topic=a",
}


def get(port: int, token: str, target: str) -> dict:
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=30)) as connection:
        connection.request("GET", f"/api/v1/{target}", headers={"Authorization": f"Bearer {token}"})
        response = connection.getresponse()
        body = json.load(response)
    if response.status != 200 or body["missing"]:
        raise measure.LoadFailed(f"{target} was answered with {body}")
    return body


def ask_for_a_while(port: int, token: str, pause: float) -> dict[str, list[float]]:
    """Sends the requests in turn, and returns the seconds that each has taken."""
    client = get(port, token, "sessions?state=absent&limit=1")["items"][0]["client_id"]
    seconds: dict[str, list[float]] = {name: [] for name in REQUESTS}
    until = time.monotonic() + SECONDS
    while time.monotonic() < until:
        for name, target in REQUESTS.items():
            began = time.monotonic()
            get(port, token, target.format(client=client))
            seconds[name].append(time.monotonic() - began)
            time.sleep(pause)
    return seconds


def of_a_full_cluster(load: measure.Load, cluster: Cluster, token: str, count: int) -> dict:
    """The node that is asked also has the publishers. It gets a request a tenth of a second after each answer."""
    filled = backup.fill(load, cluster, count)
    seconds: dict[str, list[float]] = {}
    before = load.run(seconds=SECONDS, **storms.BYSTANDERS)
    beside = load.during(lambda: seconds.update(ask_for_a_while(cluster.home.ports.http, token, 0.1)),
                         **storms.BYSTANDERS)
    return {"answers_s": {name: (statistics.median(its), max(its)) for name, its in seconds.items()},
            "others_p99_us": before["latency_p99_us"], "others_beside_p99_us": beside["latency_p99_us"],
            "faults": measure.sum_of_faults([*filled, before, beside])}
