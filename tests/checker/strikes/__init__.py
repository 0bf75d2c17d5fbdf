"""All faults of the nemesis, a file for each kind."""

import pathlib
import sys

# They do what tests/faults does to a node alone. Who looks for tests comes here before anywhere else.
TESTS = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(TESTS / "bench"), str(TESTS / "faults")]

from strikes import (  # noqa: E402
    always, clients, clocks, disks, files, network, processes, storms, strangers)

FAULTS = [*processes.FAULTS, *disks.FAULTS, *files.FAULTS, *network.FAULTS, *strangers.FAULTS,
          *clocks.FAULTS, *clients.FAULTS, *storms.FAULTS]
GAPS = [*processes.GAPS, *disks.GAPS, *files.GAPS, *network.GAPS, *strangers.GAPS, *clients.GAPS,
        *storms.GAPS, *always.GAPS]
for rows in (FAULTS, GAPS):
    rows.sort(key=lambda one: one.row)
BY_NAME = {fault.name: fault for fault in FAULTS}
