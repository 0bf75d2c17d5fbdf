"""Gives a broker its own wall clock, with tests/faults/wall_clock.cc."""

import mmap
import pathlib
import struct
import tempfile
import time

HOUR, DAY = 3600, 86_400
# Each value has the offset in seconds, and the seconds that the clock gains each second.
TIMES = {"+1h": (HOUR, 0), "-1h": (-HOUR, 0), "+1d": (DAY, 0), "-1d": (-DAY, 0),
         "+1y": (365 * DAY, 0), "-1y": (-365 * DAY, 0), "x10": (0, 9)}


class WallClock:
    """A clock that shows the real time until set(). Its file must exist until the broker starts."""

    LIBRARY = "wall_clock.so"
    LAYOUT = struct.Struct("=3q")

    def __init__(self):
        self._file = tempfile.NamedTemporaryFile(prefix="wall-clock-")
        self._file.truncate(self.LAYOUT.size)
        self._memory = mmap.mmap(self._file.fileno(), self.LAYOUT.size)

    def believed_by(self, programs: pathlib.Path) -> list:
        """Returns the command prefix that installs this clock. The library is in `programs`."""
        if not (programs / self.LIBRARY).exists():  # The loader would only warn.
            raise FileNotFoundError(f"{programs / self.LIBRARY} is not built")
        return ["env", f"LD_PRELOAD={programs / self.LIBRARY}", f"WALL_CLOCK={self._file.name}"]

    def set(self, ahead_seconds: int, gains: int):
        self.LAYOUT.pack_into(self._memory, 0, ahead_seconds * 10**9, gains, time.monotonic_ns())
