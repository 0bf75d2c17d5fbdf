"""Runs a command in namespaces and cgroups of its own.

The sandbox has no link to any network, and cannot change the kernel's settings. When the command
ends in any way, the kernel removes all its processes, mounts and interfaces.
"""

import os
import pathlib
import subprocess

from k8s.kube.processes import wait_until

CGROUPS = pathlib.Path("/sys/fs/cgroup")
MARK = "GODWIT_K8S_SANDBOX"
ENTER = pathlib.Path(__file__).with_name("enter_cgroup.sh")
# A kubelet insists on writing some settings of the kernel, so it gets copies of them. The first
# process is catatonit, which collects orphans.
PREPARE = """
set -e
mount -t tmpfs tmpfs /run
for settings in /proc/sys/kernel /proc/sys/vm; do mount --bind -o ro $settings $settings; done
for name in kernel/panic kernel/panic_on_oops vm/overcommit_memory vm/panic_on_oom \\
    kernel/keys/root_maxkeys kernel/keys/root_maxbytes; do
    copy=$(mktemp -p /run) && cat /proc/sys/$name >$copy && mount --bind $copy /proc/sys/$name
done
exec catatonit -- "$@"
"""


def expect_inside() -> None:
    if MARK not in os.environ:
        raise RuntimeError("a cluster outside the sandbox would change the network of this machine")


def run(command: list[str]) -> int:
    """Returns the exit status of the command."""
    name = f"godwit-k8s-{os.getpid()}"
    process = subprocess.Popen(
        ["setpriv", "--pdeathsig", "KILL", ENTER, name,
         "unshare", "--net", "--pid", "--mount-proc", "--kill-child", "sh", "-c", PREPARE, "sh", *command],
        env={**os.environ, MARK: name})
    try:
        return process.wait()
    finally:
        process.kill()
        process.wait()
        wait_until(lambda: _remove_cgroups(name), "the processes of the sandbox to end")


def _remove_cgroups(name: str) -> bool:
    """Returns false while one of them still has a process."""
    try:
        for folder, _, _ in os.walk(CGROUPS, topdown=False):
            if name in pathlib.Path(folder).parts:
                os.rmdir(folder)
    except OSError:
        return False
    return True
