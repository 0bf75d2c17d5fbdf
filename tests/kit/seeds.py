"""The one source of chance in the Python tests. A run makes the same choices as every other run,
unless GODWIT_TEST_SEED names another seed."""

import contextlib
import os
import random

SEED = int(os.environ.get("GODWIT_TEST_SEED") or 1)


def seed_of_a_search():
    """Returns the seed of a program that searches for faults: a new one, unless one is named."""
    return SEED if os.environ.get("GODWIT_TEST_SEED") else random.randrange(10**6)


@contextlib.contextmanager
def seeded():
    """Adds the seed to whatever fails inside. It is a context manager and a decorator."""
    try:
        yield
    except Exception as failure:
        failure.add_note(f"GODWIT_TEST_SEED={SEED} repeats the choices of this test.")
        raise


def noise(size, number=0):
    """Returns bytes that cannot be compressed. They depend on `number` alone, not on the seed."""
    return random.Random(number).randbytes(size)
