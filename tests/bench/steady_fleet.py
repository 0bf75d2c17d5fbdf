"""Measures what devices cost that send seldom, beside version 0.3.0, and prints one table.

  steady_fleet.py --loads telemetry-1000 --only this --set beat=off    for tuning
  steady_fleet.py --peers --write                                      makes the tables of docs/steady-fleet.md and results.md

The options and the exit status are those of fleet.py.
"""

import sys

import fleet
from bench.costs import figures, others
from bench.costs.loads import STEADY_LOADS
from kit import released

LOADS_OF_FLOOR = ("telemetry-200", "telemetry-1000")
LOADS_OF_RABBITMQ = (*LOADS_OF_FLOOR, "telemetry-5000", "commands-beat", "narrow-200", "narrow-8000", "waiting")
# docs/performance.md has a saturated cluster and an idle one.
LOADS_OF_PAGE = tuple(name for name in STEADY_LOADS if name not in ("fleet", "fleet-long", "idle-nine"))

STEADY = fleet.Suite(
    name="steady", release=released.THIRD_RELEASE, page=fleet.DOCS / "steady-fleet.md", loads=STEADY_LOADS,
    loads_of_page=LOADS_OF_PAGE, loads_of_record=tuple(STEADY_LOADS), columns=figures.STEADY_COLUMNS,
    seconds=10, warmup_seconds=2,
    # Other clusters would make the measured one late, and a late node makes larger batches.
    started_ahead=0,
    peers=[others.steady(others.RabbitMq4, load) for load in LOADS_OF_RABBITMQ],
    floors=[others.steady(others.Floor, load) for load in LOADS_OF_FLOOR])

if __name__ == "__main__":
    sys.exit(fleet.main(STEADY))
