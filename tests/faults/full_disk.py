"""Another program fills the disk.

The broker refuses publishes while little space is left. It exits when a write finds no space, and
starts again on the full disk. It resumes its work when space is free.
"""

import contextlib
import os
import pathlib

from faults.cycle import Cycle, judged
from faults.disk_error import ended_by_disk
from faults.disks import Ext4
from faults.scene import Scene
from faults.story import READY_SECONDS, Story

MIB = 1024 * 1024
LOAD_LASTS = (0.2, 0.5)
# This share is below the broker's reserve of 10 %, which the broker checks once a second.
LEFT_SHARE = 0.06


def take_space(file: pathlib.Path, left: float):
    """Grows `file` until only the share `left` of its disk is free."""
    with open(file, "wb") as taken:
        disk = os.fstatvfs(taken.fileno())
        size = disk.f_bavail * disk.f_frsize - int(left * disk.f_blocks * disk.f_frsize)
        with contextlib.suppress(OSError):  # The broker writes too.
            os.posix_fallocate(taken.fileno(), 0, size)


class FullDisk(Story):
    """Every second cycle leaves no space at all."""

    SETTINGS = {"storage.ballast_bytes": "32 MiB"}
    PROTOCOL = 5  # MQTT 3.1.1 cannot refuse a publish; it closes the connection.

    @contextlib.contextmanager
    def place(self):
        with Ext4(size_mib=600) as folder:
            self._file = folder / "neighbour"
            yield folder

    def cycle(self, stage: Scene, number: int) -> Cycle:
        left = 0 if number % 2 == 0 else LEFT_SHARE
        # After a full disk, the broker recreates the ballast when there is space. Any cycle may
        # need it, because a fast broker uses up the share before its next check.
        stage.wait_until((stage.broker.directory / "data" / "ballast").exists, "the ballast")
        result = stage.struck(lambda: self._crowd(stage, left), LOAD_LASTS)
        broker = stage.broker
        if result["died"]:
            broker.start(READY_SECONDS)  # The disk is still full.
        self._file.unlink(missing_ok=True)
        found = judged([result, stage.everybody_back()], broker.start_seconds)
        refused = found.faults.pop("refused", 0)
        found.note = f"refused {refused:,}" + (", ended" if result["died"] else "")
        return found

    def _crowd(self, stage: Scene, left: float) -> int:
        """Fills the disk, and returns how many publishes were in flight at that moment."""
        before = stage.publishes()
        take_space(self._file, left)
        broker = stage.broker
        stage.wait_until(lambda: broker.has_ended or stage.publishes().refused > before.refused,
                         "a refusal")
        if broker.has_ended:
            ended_by_disk(broker)
            return before.in_flight
        self._file.unlink()
        answered = stage.publishes().answered
        stage.wait_until(lambda: stage.publishes().answered > answered, "publishes to go on")
        return before.in_flight
