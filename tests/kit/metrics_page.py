"""Reads figures from the text of /metrics.

A node serves every series from its start, also one that has counted nothing. So a series that is
missing is a wrong name and never a zero, with which a comparison would pass whatever happens.
"""

import re

SAMPLE = re.compile(r"^(\w+)(?:\{(.*)\})? (\S+)$", re.MULTILINE)
LABEL = re.compile(r'(\w+)="([^"]*)"')


class NotServed(AssertionError):
    """The node does not serve a series that a test asks for."""


def sum_of(page, name, *label_values, **labels):
    """Returns the sum of the samples of that name that have these labels, and these values in any."""
    named = [(dict(LABEL.findall(its_labels)), value)
             for its_name, its_labels, value in SAMPLE.findall(page) if its_name == name]
    if not named:
        raise NotServed(f"there is no metric {name}")
    values = [float(value) for found, value in named
              if labels.items() <= found.items() and set(label_values) <= set(found.values())]
    if not values:
        raise NotServed(f"{name} has no series with {[*label_values, *labels.items()]}, "
                        f"only {[found for found, _ in named]}")
    return sum(values)
