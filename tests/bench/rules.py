"""Measures what many rules cost a single node: storing one more, and a SUBSCRIBE.

Rule I is `allow role sensor subscribe d/+/mI/#`, and the token has one `acl` entry. Each cell has the
median latency, and the node's CPU time for one request.
"""

import argparse
import os
import statistics
import time
from collections.abc import Callable

from bench.harness import procfs
from faults.marks import line
from identity.harness import IdentityTest
from identity.shared_node import KEYS, SIGNER, entry, jwt
from kit.administration import Admin, make_tokens

FILTER = "d/1/#"
SAMPLE = 100


def cost(pid: int, request: Callable[[int], object], numbers: range) -> str:
    latencies, before = [], procfs.exact_cpu_seconds([pid])
    for number in numbers:
        began = time.perf_counter()
        request(number)
        latencies.append(time.perf_counter() - began)
    cpu = (procfs.exact_cpu_seconds([pid]) - before) / len(numbers)
    return f"{statistics.median(latencies) * 1e3:.2f} ms, {cpu * 1e3:.2f} ms CPU"


def measure(owner: IdentityTest, sizes: list[int]) -> None:
    node = owner.make_godwit('[http]\ntokens_file = "tokens"\n' + jwt(roles_claim="roles"), files=KEYS, rules="")
    tokens = make_tokens(node.folder / "tokens")
    node.start()
    admin, pid = Admin(node.ports_of("http")[0], tokens["all"]), node.nodes[0].process.pid

    def store(number: int) -> None:
        status = admin.raw("PUT", f"/rules/r{number}", f'{{"rule": "allow role sensor subscribe d/+/m{number}/#"}}')[0]
        owner.assertEqual(status, 200)

    for stored, size in zip([0, *sizes], sizes):
        for number in range(stored, size - SAMPLE):
            store(number)
        cells = [cost(pid, store, range(size - SAMPLE, size))]
        with owner.login(node, None, SIGNER.token(roles=["sensor"], acl=[entry("allow", "all", "own/#")])) as client:
            cells.append(cost(pid, lambda _: client.subscribe(FILTER), range(5)))
        print(line([os.environ["GODWIT_BIN"], f"{size:,}", *cells]), flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", nargs="+")
    parser.add_argument("--rules", nargs="+", type=int, default=[100, 2_000, 10_000])
    arguments = parser.parse_args()
    head = ["Program", "Rules", "Storing one", f"SUBSCRIBE to {FILTER}"]
    print(line(head), line(["---"] * len(head)), sep="\n")
    for os.environ["GODWIT_BIN"] in arguments.programs:
        owner = IdentityTest()
        try:
            measure(owner, sorted(arguments.rules))
        finally:
            owner.doCleanups()


if __name__ == "__main__":
    main()
