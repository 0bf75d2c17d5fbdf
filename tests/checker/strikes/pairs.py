"""Two of five nodes with five copies of each shard die with their disks. The cluster keeps its five nodes."""

import itertools

from checker.nemesis import Fault, Nemesis
from checker.strikes.files import empty
from checker.strikes.spread import TOLERATED, expect_service, settle, start_empty
from kit import spread

COPIES = 5
PAIRS = list(itertools.combinations(range(COPIES), 2))


def five_of(nemesis: Nemesis) -> list:
    return (nemesis.nodes + nemesis.spares)[:COPIES]


def keep_five_copies(nemesis: Nemesis):
    five = five_of(nemesis)
    if not nemesis.pairs_lost:
        start_empty(nemesis, five[0], five[len(nemesis.nodes):])
        spread.ask_for_copies(nemesis.godwit, five[0], COPIES)
        settle(nemesis, five)
    nemesis.wait_until(lambda: all(node.metric(TOLERATED) == 2 and node.metric("godwit_shards_led") for node in five),
                       "all nodes to lead shards, and to say that two may fail", spread.MOVES_SECONDS)


def lose_next_pair(nemesis: Nemesis, _):
    five = five_of(nemesis)
    victims = [five[index] for index in PAIRS[nemesis.pairs_lost % len(PAIRS)]]
    nemesis.pairs_lost += 1
    shards = spread.replicas_held(five[0])[five[0].address]
    for node in victims:
        node.process.kill()
    for node in victims:
        node.process.wait()
        empty(node.folder)
    expect_service(nemesis, [node for node in five if node not in victims], shards)
    for node in victims:
        node.start()
    settle(nemesis, five)
    print(f"pair: nodes {victims[0].number} and {victims[1].number} are replaced", flush=True)


FAULTS = [
    Fault("pair", "R08", "kill", "kill -9 of two of five nodes with five copies, which come back empty; ten strikes hit "
          "all pairs", 0, lose_next_pair, is_mild=True, on_links=False, spreads=True, stands_alone=True,
          prepare=keep_five_copies),
]
