"""The rows: each is one duty of a server, tried from outside through its connections.

A row is a function in a rows_*.py that takes a visit (servers.py) and raises when the server does not
conform. With `cases`, a table by name, it also takes a value of the table and runs once for each.
"""

import collections
import importlib
import pathlib

from kit.raw_client import Closed

Row = collections.namedtuple("Row", "name ids run cases mute only alone")
REGISTERED = {}

# A server's fault raises one of these. Any other exception is a bug in the row.
NOT_CONFORMING = (AssertionError, Closed, TimeoutError, ConnectionError)


def row(*ids, cases=None, mute=None, only=None, alone=False):
    """Registers a row.

    ids: the statements that the row checks, cited as in a test.
    mute: the reason why the row cannot fail on a server that never answers.
    alone: the row receives the messages of other rows, so none may run beside it.
    only: the reason why only Godwit has to pass: our choice where the standard allows several.
    """

    def register(function):
        name = function.__name__
        if name in REGISTERED:
            raise ValueError(f"two rows are called {name}")
        REGISTERED[name] = Row(name, ids, function, cases, mute, only, alone)
        return function

    return register


def all_rows():
    """Imports all rows_*.py beside this file, and returns their rows."""
    for path in sorted(pathlib.Path(__file__).parent.glob("rows_*.py")):
        importlib.import_module(path.stem)
    return REGISTERED


def cases_of(item):
    """Returns the names of the row's cases, or [None] if it has no table."""
    return list(item.cases) if item.cases else [None]


def fault(item, case, visit):
    """Runs one case. Returns None, or the server's fault as text."""
    with visit:
        try:
            if case is None:
                item.run(visit)
            else:
                item.run(visit, item.cases[case])
        except NOT_CONFORMING as error:
            return f"{type(error).__name__}: {error}" if str(error) else type(error).__name__
    return None
