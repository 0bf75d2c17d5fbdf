"""Lists the faults of a node by number, and says how well the tests cover each."""

import dataclasses

from faults import (
    clock, damage, disk_error, expiry, failing_calls, full_disk, kill9, memory, pause, power,
    queue_limits, queues, recovery, retained, slow_disk, stalled, steps, stop, three_nodes,
)


@dataclasses.dataclass(frozen=True)
class Row:
    """One fault. `story` injects it, or `by` names the test that does, or no test covers it."""

    number: str
    fault: str
    story: type | None = None
    cycles: int = 0  # Number of cycles in a usual run.
    short: int = 0  # Number of cycles in every test run.
    short_story: type | None = None  # A smaller story for every test run, if there is one.
    long: int = 0  # Number of cycles with --long, if that does more than the usual run.
    long_story: type | None = None
    by: str = ""
    state: str = "done"  # The other states are `reduced` and `not done`; both need a reason.
    reason: str = ""
    measures: bool = False  # The row judges times, so nothing may run beside it.
    others: bool = False  # Whether the row also runs against other brokers.

    def run_in(self, depth: str) -> tuple:
        """Returns the story and its number of cycles for a depth: `short`, `usual` or `long`."""
        if depth == "short":
            return self.short_story or self.story, self.short
        if depth == "long" and self.long:
            return self.long_story, self.long
        return self.story, self.cycles


ROWS = (
    Row("R01", "one of three nodes is killed (kill -9), that of the clients or another",
        three_nodes.OneOfThree, cycles=10, short=2),
    Row("R02", "all nodes are killed at once", by="R11: a node alone is all of them"),
    Row("R03", "kill -9 while it starts, 200 times in a row", recovery.DeathsInRecovery, cycles=1,
        short=1, short_story=recovery.FewDeathsInRecovery),
    Row("R04", "asked to stop (SIGTERM)", stop.Stop, cycles=10, short=1),
    Row("R05", "stands still for half a second, for six, for a minute", pause.Pause, cycles=3,
        short=1, short_story=pause.ShortPause),
    Row("R06", "an allocation fails", memory.NoMoreMemory, cycles=5),
    Row("R10", "kill -9, an error or a pause at a call to the disk or to a client, then no power",
        failing_calls.FailingCalls, cycles=12, short=1, short_story=failing_calls.SomeFailingCalls,
        long=12, long_story=failing_calls.AllFailingCalls, state="reduced",
        reason="one call in ten of a start; --long strikes each"),
    Row("R11", "kill -9, also while it starts and while it gives out what it kept", kill9.Kill9,
        cycles=20, short=3, others=True),
    Row("R12", "loss of power: the file system ends without writing its log", power.PowerLoss,
        cycles=20, short=2, others=True),
    Row("R14", "loss of power: the disk forgets any of the sectors that were not flushed",
        power.ForgetfulDisk, cycles=10, short=1, others=True),
    Row("R16", "one fsync fails (EIO)", disk_error.FailedSync, cycles=5, short=1),
    Row("R17", "the disk is full, almost or wholly, and has room again", full_disk.FullDisk,
        cycles=4, short=1),
    Row("R18", "the disk takes nothing any more (EIO, EROFS); no more open files (EMFILE); no "
        "longer ones (EFBIG)", disk_error.FailedDisk, cycles=10, short=1),
    Row("R19", "a file is damaged: a bit, a block, its end, all of it", damage.Damage, cycles=2,
        short=1, short_story=damage.SomeDamage),
    Row("R21", "slow disk: 50 writes or flushes a second", slow_disk.SlowDisk, cycles=3, short=1,
        short_story=slow_disk.ShortSlowDisk),
    Row("R22", "the disk does not answer for some seconds", slow_disk.HangingDisk, cycles=3),
    Row("R38", "the wall clock jumps by an hour, a day, a year, and runs ten times too fast",
        clock.ClockJumps, cycles=5),
    Row("R41", "fifty of a hundred subscribers stop reading, with a memory limit of 256 MB",
        stalled.StalledSubscribers, cycles=2, short=1, short_story=stalled.ShortStall,
        long=1, long_story=stalled.LongStall, measures=True, state="reduced",
        reason="the short form; twelve minutes of it (--long) held under 256 MB with nothing lost, "
               "but the p99 of the others was 2.1 to 2.4 times as long instead of 2"),
    Row("R42", "publishers are faster than the disk", by="R21, which also bounds the memory"),
    Row("R44", "queues grow to hundreds of MB, and are drained: the disk is free again",
        queues.LongQueues, cycles=1),
    Row("R44b", "the queues of thousands of sessions are full, and the oldest messages go",
        queue_limits.FullQueues, cycles=1, long=1, long_story=queue_limits.TenThousandFullQueues),
    Row("R45", "many subscribers want all retained messages at once", retained.AllRetained,
        cycles=1, long=1, long_story=retained.MillionRetained, state="reduced",
        reason="a hundred thousand for twenty fail, because the p99 of the others rises from 0.1 to "
               "0.4 ms, which is more than twice; a million for a hundred (--long) was not run yet"),
    Row("R49", "sessions and messages by the ten thousand end in the same second",
        expiry.MassExpiry, cycles=2, long=2, long_story=expiry.LargerExpiry, state="reduced",
        reason="twenty thousand; a hundred thousand (--long) were not held yet"),
    Row("R50", "a memory limit of 256 MB", by="R41"),
    Row("R60", "kill -9 after each step of QoS 2, of the publisher and of the subscriber",
        steps.Steps, cycles=8, short=8),
    Row("R61", "the same for what the broker sends", by="R60"),
    Row("R62", "publishes are repeated with DUP after a death", by="R11"),
    Row("R63", "a session uses more than 65,535 packet ids, with deaths in between",
        kill9.ManyIds, cycles=2),
    Row("R64", "what a message and a subscription are made of, after a death",
        by="test_state.py"),
    Row("R66", "wills of those who were connected when it died", by="test_state.py"),
    Row("R67", "Session Present after a fault", by="every row: sessions that are lost are counted"),
)
BY_NUMBER = {row.number: row for row in ROWS}
