"""Files that are damaged or lost while their node does not run."""

import contextlib
import pathlib
import shutil
import subprocess
import tempfile

from checker.nemesis import Fault, Gap, Nemesis, NodeFailed
from faults import damage
from faults.disk_error import EXIT_DISK, EXIT_REFUSED

# Tables are left out, because a node may find a damaged table only long after its start.
KINDS = {kind: files for kind, files in damage.KINDS.items() if kind != "table"}
KINDS["companions"] = "companions"


def empty(folder: pathlib.Path):
    """Deletes all that is in the folder. The folder itself may be a mounted disk."""
    for entry in folder.iterdir():
        shutil.rmtree(entry) if entry.is_dir() else entry.unlink()


@contextlib.contextmanager
def copy_of(folder: pathlib.Path):
    """Copies the folder, and yields a function that restores the copy."""
    with tempfile.TemporaryDirectory(prefix="checker-copy-") as copy:
        shutil.copytree(folder, copy, dirs_exist_ok=True, ignore=shutil.ignore_patterns("control"))

        def bring_back():
            empty(folder)
            shutil.copytree(copy, folder, dirs_exist_ok=True)
            # The restored files must survive a power loss that is meant for the node.
            subprocess.run(["sync", "--file-system", folder], check=True)

        yield bring_back


def lose_disk(nemesis: Nemesis, victims: list):
    """Kills a node and starts it with an empty directory. It must come back under a new id, and
    must not be ready before all its replicas vote."""
    [victim] = victims
    former_id = victim.metric("godwit_cluster_node_id")
    victim.kill()
    empty(victim.folder)
    nemesis.bring_back(victims)
    nemesis.wait_until_ready()
    if (voting := victim.metric("godwit_replicas", "voting")) != victim.metric("godwit_replicas"):
        raise NodeFailed(f"node {victim.number} is ready though only {voting:.0f} replicas vote")
    if victim.metric("godwit_cluster_node_id") <= former_id:
        raise NodeFailed(f"node {victim.number} has no new id")


def start_damaged(nemesis: Nemesis, victim, kind: str) -> bool:
    """Starts a node, and returns whether it runs. If it refuses, it must name its directory."""
    told = victim.log.stat().st_size
    victim.start()
    nemesis.wait_until(lambda: not victim.runs or victim.replicas(),
                       f"node {victim.number} to start or to end")
    if victim.runs:
        return True
    nemesis.wait_for_end(victim, EXIT_REFUSED, EXIT_DISK)
    if str(victim.folder).encode() not in victim.log.read_bytes()[told:]:
        raise NodeFailed(f"node {victim.number} does not say where its {kind} is damaged")
    return False


def harm_a_file(nemesis: Nemesis, victim) -> str:
    """Damages one file, and returns its kind."""
    chance, folder = nemesis.chance, nemesis.place(victim).folder
    kind, harm = chance.choice(list(KINDS)), chance.choice(damage.HARMS)
    harm(chance.choice([file for file in folder.glob(KINDS[kind]) if file.stat().st_size]), chance)
    return kind


def stop_all(nemesis: Nemesis, victims: list):
    """Stops the nodes gracefully, so that their end markers cover all data."""
    for victim in victims:
        victim.stop()
    for victim in victims:
        nemesis.wait_for_end(victim, 0)


def damage_one(nemesis: Nemesis, victims: list):
    """The node must have all data, or copy anew what it lacks. If it refuses to start, it gets an
    empty directory, as its message advises."""
    [victim] = victims
    stop_all(nemesis, victims)
    if not start_damaged(nemesis, victim, harm_a_file(nemesis, victim)):
        empty(victim.folder)
        victim.start()


def damage_all(nemesis: Nemesis, victims: list):
    """The first node that misses replicas goes on like that. Each further one gets its files back,
    because a copy needs a whole majority, and so does a node that refuses to start.

    Each node is tried while the others are down. So it acknowledges nothing, and the files that it
    gets back are no old copy.
    """
    stop_all(nemesis, victims)
    is_one_short = False
    for victim in victims:
        with copy_of(nemesis.place(victim).folder) as bring_back:
            runs = start_damaged(nemesis, victim, harm_a_file(nemesis, victim))
            is_short = runs and victim.replicas()["missing"] > 0
            victim.kill()
            if not runs or (is_short and is_one_short):
                bring_back()
            is_one_short = is_one_short or is_short
    for victim in victims:
        victim.start()


FAULTS = [
    Fault("lose-disk", "R08", "kill", "kill -9 of a node, which comes back with an empty directory",
          1, lose_disk, on_links=False),
    Fault("damage", "R19", "stop", "a file of a node is damaged: a bit, a block, its end, all of it",
          1, damage_one, on_disks=True),
    Fault("damage-all", "R20", "stop", "a file of each node is damaged, in another way", 3, damage_all,
          on_disks=True),
]

GAPS = [
    Gap("R19, R20", "damaged files",
        "one node at a time is healed by the others, and further ones get the files back that they "
        "had; tables are damaged only in a node alone (tests/faults)"),
]
