"""Links between nodes that are cut, slow or unreliable."""

import functools
import time

from checker.links import Weather
from checker.nemesis import BEYOND_LEASE_SECONDS, Fault, Gap, Nemesis

FLAP_SECONDS = (0.3, 2)
RESET_SECONDS = (0.2, 0.8)
# The fault half-closes this many connections between nodes, one after the other.
HALF_OPEN = 4
BLACK_HOLE = Weather(piece_bytes_max=1400)
DELAYED = Weather(delay_seconds=(0.005, 0.1))
LOSSY = Weather(delay_seconds=(0.001, 0.01), losses=0.1)
NARROW = Weather(bytes_per_second=125_000)


def ways_of(nemesis: Nemesis, victim) -> list:
    """Returns the links between the victim and all other nodes, in both directions."""
    others = [node for node in nemesis.nodes + nemesis.edges if node is not victim]
    return ([(victim.number, node.number) for node in others]
            + [(node.number, victim.number) for node in others])


def cut_off(nemesis: Nemesis, victims: list):
    [victim] = victims
    nemesis.cut(ways_of(nemesis, victim))


def flap(nemesis: Nemesis, victims: list):
    [victim] = victims
    for _ in range(nemesis.chance.randint(4, 8)):
        nemesis.cut(ways_of(nemesis, victim), FLAP_SECONDS)
        nemesis.wait(FLAP_SECONDS)


def cut_mouth(nemesis: Nemesis, victims: list):
    [victim] = victims
    nemesis.cut([(victim.number, node.number) for node in nemesis.others(victim)])


def cut_pair(nemesis: Nemesis, victims: list):
    first, second = victims
    nemesis.cut([(first.number, second.number), (second.number, first.number)])


def strand(nemesis: Nemesis, victims: list):
    [victim] = victims
    nemesis.crowd.tell(f"unrest stranded {victim.number}")
    cut_off(nemesis, victims)


def worsen(nemesis: Nemesis, victims: list, weather: Weather):
    nemesis.links.slow({way for victim in victims for way in ways_of(nemesis, victim)}, weather)
    nemesis.wait(BEYOND_LEASE_SECONDS)
    nemesis.links.heal()


def reset(nemesis: Nemesis, _):
    nemesis.crowd.tell("unrest resets")
    deadline = time.monotonic() + nemesis.chance.uniform(*BEYOND_LEASE_SECONDS)
    while time.monotonic() < deadline:
        nemesis.links.reset()
        nemesis.wait(RESET_SECONDS)


def forget(nemesis: Nemesis, _):
    for _ in range(HALF_OPEN):
        nemesis.links.forget()
        nemesis.wait(FLAP_SECONDS)


FAULTS = [
    Fault("cut", "R30", "cut", "a node does not reach the others, nor they it", 1, cut_off),
    Fault("cut-mouth", "R31", "cut", "a node hears the others, and they do not hear it", 1,
          cut_mouth),
    Fault("flap", "R32", "flap", "a node is cut off and back again, every second or so", 1, flap,
          elects=False),
    Fault("cut-pair", "R31", "cut", "two nodes do not reach each other, the third reaches both", 2,
          cut_pair, elects=False),
    Fault("delay", "R33", "slow", "between all nodes 5 to 100 ms, each time another", 3,
          functools.partial(worsen, weather=DELAYED), elects=False, is_mild=True),
    Fault("loss", "R33", "slow", "one piece in ten stalls until it is repeated", 3,
          functools.partial(worsen, weather=LOSSY), elects=False),
    Fault("narrow", "R33", "slow", "1 Mbit/s to and from a node", 1,
          functools.partial(worsen, weather=NARROW), elects=False),
    Fault("reset", "R34", "reset", "connections of clients are reset, fifty a second, and two of nodes",
          3, reset, elects=False),
    Fault("half-open", "R35", "reset", "connections between nodes end for one side only", 3, forget,
          elects=False),
    Fault("black-hole", "R35", "slow", "nothing larger than 1,400 bytes reaches or leaves a node", 1,
          functools.partial(worsen, weather=BLACK_HOLE), elects=False),
    Fault("strand", "R36", "cut", "a node is cut off, and the only one that half of the clients reach; "
          "all move every two seconds", 1, strand),
]

GAPS = [
    Gap("R30", "a minority is cut off", "one of three nodes; larger clusters are only simulated"),
    Gap("R32", "a node is cut off and back again", "four to eight times in a row, not for ten minutes"),
    Gap("R33", "packets are lost or overtake each other",
        "streams are relayed, so a lost packet is a stall, and none overtakes another"),
    Gap("R39", "the address of a node changes, or its name is not known for a while",
        "tests/deploy moves a node, without load; names are always known"),
]
