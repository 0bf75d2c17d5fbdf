"""Calculates what 100 million connections would ask of a node, from the figures of a small cluster."""

from bench.costs.figures import number
from bench.costs.shares import PAYLOAD_BYTES, Shares
from faults.marks import line

# All of these are assumptions.
DEVICES = 100_000_000
STORAGE_NODES = EDGE_NODES = 32
MESSAGES_A_SECOND = 1_100_000
CONNECTION_BYTES = {"TLS": 14_000, "Godwit": 1_300, "kernel": 4_000}
ROUTE_BYTES = 60
REWRITES = 3
COPY_BYTES_A_SECOND = 100_000_000


def table(measured: Shares) -> list[str]:
    """Returns lines of Markdown. A measured figure is the sum over the nodes, so it includes all copies."""
    memory, disk, cpu_us, stored = (sum(measured[name])
                                    for name in ("resident_bytes", "disk_bytes", "single_cpu_us", "stored_bytes"))
    sessions, messages = DEVICES / STORAGE_NODES, MESSAGES_A_SECOND / STORAGE_NODES
    parts = " + ".join(f"{size:,} {name}" for name, size in CONNECTION_BYTES.items())
    rows = [
        ("edge node, connections", f"{DEVICES / EDGE_NODES:,.0f} × ({parts}) bytes (assumed)",
         DEVICES / EDGE_NODES * sum(CONNECTION_BYTES.values()) / 1e9, "GB"),
        ("every node, routes", f"{DEVICES:,} × {ROUTE_BYTES} bytes (the bound of `./dev bench edge`)",
         DEVICES * ROUTE_BYTES / 1e9, "GB"),
        ("storage node, sessions in memory", f"{sessions:,.0f} × {number(memory)} bytes (measured)",
         sessions * memory / 1e9, "GB"),
        ("storage node, sessions on disk", f"{sessions:,.0f} × {number(disk)} bytes (measured)", sessions * disk / 1e9, "GB"),
        ("storage node, CPU", f"{messages:,.0f} a second × {number(cpu_us)} µs (measured, with the clients' sockets)",
         messages * cpu_us / 1e6, "cores"),
        ("storage node, disk", f"{messages:,.0f} a second × {number(stored)} bytes (measured) × {REWRITES} writes (assumed)",
         messages * stored * REWRITES / 1e6, "MB/s"),
        ("a storage node is replaced", f"its sessions on disk at {COPY_BYTES_A_SECOND / 1e6:.0f} MB/s (assumed)",
         sessions * disk / COPY_BYTES_A_SECOND, "s"),
    ]
    return [f"This is a calculation from the sums over {len(measured['cpu_us'])} nodes; no such cluster was run. It assumes:", "",
            f"- {DEVICES:,} devices with TLS, a persistent session and one subscription each;",
            f"- {MESSAGES_A_SECOND:,} messages a second of {PAYLOAD_BYTES} bytes at QoS 1, each to one receiver;",
            f"- {EDGE_NODES} edge nodes and {STORAGE_NODES} storage nodes with even shares;",
            "- that a session and a message cost the cluster what they cost here, although more nodes make batches smaller;",
            "- that a node can use the cores that it needs, although its exchange and its commit thread are one each.", "",
            line(["What", "Calculation", "A node"]), line(["---", "---", "---:"]),
            *(line([what, how, f"{number(result)} {unit}"]) for what, how, result, unit in rows)]
