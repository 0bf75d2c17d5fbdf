"""Formats a difference: the life, and the packets from both brokers side by side."""

from collections.abc import Sequence
from itertools import zip_longest

from clients.lives.find import Difference
from clients.lives.life import bursts
from clients.lives.play import Window

COLUMN = 58


def told(found: Difference) -> str:
    lines = [f"--- seed {found.life.seed}: {len(found.life.steps)} steps"]
    lines.append(f"{'':6}{'Mosquitto':{COLUMN}} Godwit")
    for burst, expected, got in zip(bursts(found.life.steps), found.expected, found.got):
        lines += map(str, burst)
        lines += _side_by_side(expected, got)
    return "\n".join([*lines, *(f"  {what}" for what in found.what)])


def _side_by_side(expected: Window, got: Window) -> Sequence[str]:
    lines = []
    for name in sorted(got):
        for left, right in zip_longest(expected[name], got[name], fillvalue=""):
            lines.append(f"    {name} {str(left):{COLUMN}} {right}".rstrip())
    return lines
