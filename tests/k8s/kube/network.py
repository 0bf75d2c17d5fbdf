"""The addresses of the cluster, which lie in the range that RFC 2544 reserves for tests.

The sandbox itself is the router between the machines. The control plane, the resolver and the test
run there, and so does the only kube-proxy.
"""

from k8s.kube.processes import run

ROUTER = "198.18.0.1"
SERVICES = "198.18.64.0/20"
API_SERVICE = "198.18.64.1"


def machine_address(number: int) -> str:
    return f"198.18.0.{10 + number}"


def pod_range(number: int) -> str:
    return f"198.19.{16 * number}.0/20"


def make_router() -> None:
    # A Service may send a connection to a pod that has just ended. Clients give that up after 3 s.
    run("sysctl", "--ignore", "net.ipv4.ip_forward=1", "net.ipv4.tcp_syn_retries=1",
        "net.ipv4.tcp_syn_linear_timeouts=0")
    run("ip", "-batch", "-", given=f"""
        link set lo up
        link add router up type bridge
        address add {ROUTER}/32 dev router
        route add {SERVICES} dev router
        """)


def connect(name: str, number: int) -> None:
    """Makes the network namespace of a machine. Packets to a pod that is gone get no answer."""
    address, pods = machine_address(number), pod_range(number)
    run("ip", "netns", "add", name)
    run("ip", "-batch", "-", given=f"""
        link add {name} up type veth peer name eth0 netns {name}
        address add {ROUTER} peer {address} dev {name}
        route add {pods} via {address}
        """)
    run("ip", "-netns", name, "-batch", "-", given=f"""
        link set lo up
        link set eth0 up
        address add {address} peer {ROUTER} dev eth0
        route add default via {ROUTER}
        route add blackhole {pods}
        """)
    _nft(name, """
        add table faults
        add set faults cut { type ipv4_addr . ipv4_addr; }
        add chain faults forward { type filter hook forward priority 0; }
        add rule faults forward ip saddr . ip daddr @cut drop
        """)


def set_cut(machine: str, source: str, destination: str, is_cut: bool) -> None:
    """Makes a machine drop the packets from one address to another, or pass them again."""
    _nft(machine, f"{'add' if is_cut else 'delete'} element faults cut {{ {source} . {destination} }}")


def _nft(machine: str, commands: str) -> None:
    run("nsenter", f"--net=/run/netns/{machine}", "nft", "-f", "-", given=commands + "\n")
