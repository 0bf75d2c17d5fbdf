"""The faults of the soak. They come one at a time, and none strikes the spared node."""

import dataclasses

from checker.nemesis import Nemesis
from checker.strikes.files import empty
from checker.strikes.network import cut_off
from kit.broker import wait_until
from soak.cluster import PATIENCE_SECONDS

TARGET_AWAY_SECONDS = (8, 12)
PERIOD_SECONDS_MIN = 20


@dataclasses.dataclass(frozen=True)
class Struck:
    name: str
    node: int | None
    began: float
    healed: float


class Harm(Nemesis):
    def __init__(self, cluster, links, target, seed):
        super().__init__(cluster, links, None, seed)
        self._target = target
        self._victims = [node for node in cluster.nodes if node is not cluster.spared]

    @staticmethod
    def wait_until(condition, what, seconds=PATIENCE_SECONDS):
        wait_until(condition, what, seconds)

    def lose_disk(self, victims):
        for node in victims:
            node.kill()
            empty(node.folder)
        self.bring_back(victims)

    def take_target_away(self, _):
        self._target.kill()
        self.wait(TARGET_AWAY_SECONDS)
        self._target.start()

    def rounds(self):
        """Yields the name and the victims of each fault without end. Each round has all, in a new order."""
        while True:
            for name in self.chance.sample(list(FAULTS), len(FAULTS)):
                among = self.edges if name.startswith("edge") else [self._cluster.relayed] if name == "cut" else self._victims
                yield name, [] if name == "target" else [self.chance.choice(among)]


FAULTS = {"kill": Harm.kill, "pause": Harm.pause, "restart": Harm.stop, "disk": Harm.lose_disk, "cut": cut_off,
          "edge-kill": Harm.kill, "edge-restart": Harm.stop, "target": Harm.take_target_away}


def period_of(seconds):
    """Each quarter of a long run gets one round, so the quarters can be compared."""
    return max(seconds / 4 / len(FAULTS), PERIOD_SECONDS_MIN)
