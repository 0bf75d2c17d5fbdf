"""Faults that clients cause in a healthy cluster."""

import functools

from checker.nemesis import Fault, Gap, Nemesis

# This time is longer than the delay of the wills.
UNREST_SECONDS = (4, 7)


def unrest(nemesis: Nemesis, _, kind: str):
    nemesis.crowd.tell(f"unrest {kind}")
    nemesis.wait(UNREST_SECONDS)


FAULTS = [
    Fault(name, row, "clients", told, 3, functools.partial(unrest, kind=name), elects=False)
    for name, row, told in (
        ("deaths", "R46", "all clients with a will are gone at once"),
        ("disputes", "R47", "two devices with one client id push each other out, on different nodes"),
        ("groups", "R48", "members of shared groups die with unanswered messages, join and leave; one "
         "of each answers nothing"),
    )
]

GAPS = [
    Gap("R46", "ten thousand clients with a will die at once", "they are a dozen"),
]
