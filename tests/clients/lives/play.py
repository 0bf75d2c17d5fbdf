"""Plays a life to a broker, burst by burst, and records what each client received."""

import time
from collections.abc import Callable, Sequence

from clients.lives.client import LifeClient
from clients.lives.heard import Answer, Heard
from clients.lives.life import Life, Step, Subscribe, bursts
from clients.lives.servers import Served
from kit.broker import DEADLINE_SECONDS

Window = dict[str, list[Heard]]  # Packets between one burst and the next, by client.
ROUNDS_MAX = 1000
ANSWER_SECONDS = DEADLINE_SECONDS / 3


class Stage:
    """The clients of a life at one broker."""

    def __init__(self, life: Life, server: Served, answer_seconds: float = ANSWER_SECONDS) -> None:
        self._server = server
        self._seconds = answer_seconds
        place, ports = server.place(), server.ports()
        names = sorted({step.client for step in life.steps})
        self._clients = {name: LifeClient(name, place, ports, answer_seconds) for name in names}

    def __enter__(self) -> "Stage":
        return self

    def __exit__(self, *_: object) -> None:
        for client in self._clients.values():
            client.leave()

    def play(self, burst: Sequence[Step]) -> Window:
        speaker = self._clients[burst[0].client]
        speaker.say(burst)
        speaker.listen()
        if any(isinstance(step, Subscribe) for step in burst):
            self._server.finish_retained_reads()
        missing = [will for will in self._due_wills(speaker)
                   if not self._server.has_published_will(will, self._seconds)]
        window = self.listen()
        window[burst[0].client] += [Answer("silence", "instead of the will")] * len(missing)
        return window

    def _due_wills(self, speaker: LifeClient) -> list[str]:
        at_takeover = speaker.take_due_wills(at_takeover=True)
        wills = speaker.take_due_wills(at_takeover=False)
        return wills + (at_takeover if self._server.publishes_wills_at_takeover else [])

    def listen(self) -> Window:
        """Reads until all clients receive only PINGRESP, so that none has anything to answer."""
        for _ in range(ROUNDS_MAX):
            self._server.flush()
            if not any([client.listen() for client in self._clients.values()]):
                return {name: client.take_heard() for name, client in self._clients.items()}
        raise AssertionError(f"{ROUNDS_MAX} rounds, and there is still something to hear")


def wait_for(stage: Stage, window: Window, lacks: Callable[[Window], bool], seconds: float) -> None:
    """Keeps reading until the window is complete, for at most `seconds`."""
    deadline = time.monotonic() + seconds
    while lacks(window) and time.monotonic() < deadline:
        for name, heard in stage.listen().items():
            window[name] += heard


def record(life: Life, server: Served) -> list[Window]:
    with Stage(life, server) as stage:
        return [stage.play(burst) for burst in bursts(life.steps)]
