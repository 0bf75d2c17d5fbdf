"""Collects all faults of the nemesis. Each kind has its own file."""

import pathlib
import sys

# The faults reuse the code of tests/faults for a single node. The path is set here because test
# discovery imports this package first.
TESTS = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(TESTS / "bench"), str(TESTS / "faults")]

from strikes import (  # noqa: E402
    always, clients, clocks, disks, files, members, network, processes, stalls, storms, strangers,
    versions)

FAULTS = [*processes.FAULTS, *disks.FAULTS, *files.FAULTS, *members.FAULTS, *network.FAULTS,
          *strangers.FAULTS, *clocks.FAULTS, *clients.FAULTS, *stalls.FAULTS, *storms.FAULTS,
          *versions.FAULTS]
GAPS = [*processes.GAPS, *disks.GAPS, *files.GAPS, *network.GAPS, *strangers.GAPS, *clients.GAPS,
        *storms.GAPS, *always.GAPS]
for rows in (FAULTS, GAPS):
    rows.sort(key=lambda one: one.row)
BY_NAME = {fault.name: fault for fault in FAULTS}
