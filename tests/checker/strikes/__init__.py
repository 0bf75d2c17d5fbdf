"""Collects all faults of the nemesis. Each kind has its own file."""

from checker.strikes import (
    always, clients, clocks, disks, edges, files, members, network, pairs, processes, spread, stalls,
    storms, strangers, versions)

FAULTS = [*processes.FAULTS, *disks.FAULTS, *files.FAULTS, *members.FAULTS, *network.FAULTS,
          *strangers.FAULTS, *clocks.FAULTS, *clients.FAULTS, *stalls.FAULTS, *storms.FAULTS,
          *versions.FAULTS, *edges.FAULTS, *spread.FAULTS, *pairs.FAULTS]
GAPS = [*processes.GAPS, *disks.GAPS, *files.GAPS, *network.GAPS, *strangers.GAPS, *clients.GAPS,
        *storms.GAPS, *always.GAPS]
for rows in (FAULTS, GAPS):
    rows.sort(key=lambda one: one.row)
# These faults count on a copy of each shard on every node.
OF_COPIES_EVERYWHERE = {"two-of-five", *(fault.name for fault in members.FAULTS + versions.FAULTS)}
BY_NAME = {fault.name: fault for fault in FAULTS}
