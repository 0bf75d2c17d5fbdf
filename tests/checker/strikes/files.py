"""Files that are damaged while their node does not run."""

import contextlib
import pathlib
import shutil
import subprocess
import tempfile

import damage
from disk_error import EXIT_DISK, EXIT_REFUSED
from nemesis import Fault, Gap, Nemesis, NodeFailed

# Tables are left out, because a node may find a damaged table only long after its start.
KINDS = {kind: files for kind, files in damage.KINDS.items() if kind != "table"}
KINDS["companions"] = "companions"


@contextlib.contextmanager
def copy_of(folder: pathlib.Path):
    """Copies the folder, and yields a function that restores the copy."""
    with tempfile.TemporaryDirectory(prefix="checker-copy-") as copy:
        shutil.copytree(folder, copy, dirs_exist_ok=True)

        def bring_back():
            for entry in folder.iterdir():  # The folder itself is a mounted disk.
                shutil.rmtree(entry) if entry.is_dir() else entry.unlink()
            shutil.copytree(copy, folder, dirs_exist_ok=True)
            # The restored files must survive a power loss that is meant for the node.
            subprocess.run(["sync", "--file-system", folder], check=True)

        yield bring_back


def damage_one(nemesis: Nemesis, victim):
    """Damages one file. The node must refuse to start and say where, or still have all data."""
    chance, folder = nemesis.chance, nemesis.place(victim).folder
    kind, harm = chance.choice(list(KINDS)), chance.choice(damage.HARMS)
    with copy_of(folder) as bring_back:
        harm(chance.choice([file for file in folder.glob(KINDS[kind]) if file.stat().st_size]), chance)
        told = victim.log.stat().st_size
        victim.start()
        nemesis.wait_until(lambda: not victim.runs or victim.page("livez"),
                           f"node {victim.number} to start or to end")
        if victim.runs:
            return
        nemesis.wait_for_end(victim, EXIT_REFUSED, EXIT_DISK)
        if str(victim.folder).encode() not in victim.log.read_bytes()[told:]:
            raise NodeFailed(f"node {victim.number} does not say where its {kind} is damaged")
        bring_back()
    victim.start()


def damage_all(nemesis: Nemesis, victims: list):
    """Damages each node in a random way. The nodes stop gracefully first, so that their end markers
    cover all data."""
    for victim in victims:
        victim.stop()
    for victim in victims:
        nemesis.wait_for_end(victim, 0)
    for victim in victims:
        damage_one(nemesis, victim)


FAULTS = [
    Fault("damage", "R19", "stop", "a file of a node is damaged: a bit, a block, its end, all of it",
          1, damage_all, on_disks=True),
    Fault("damage-all", "R20", "stop", "a file of each node is damaged, in another way", 3, damage_all,
          on_disks=True),
]

GAPS = [
    Gap("R19, R20", "damaged files",
        "a node says so and does not start, and gets the files back that it had; the others cannot "
        "heal it yet; tables are damaged only in a node alone (tests/faults)"),
]
