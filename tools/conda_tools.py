"""Finds the programs of Kubernetes, tests and the bench that Debian 12 lacks, and installs them from conda-forge.

Each package gets a folder below build/conda. Without micromamba, a program in PATH is taken.
"""

import functools
import pathlib
import shutil
import subprocess

from source_tree import TOP

KUBERNETES = "1.34.3"
PACKAGES = {
    "coredns": "coredns=1.8.4",
    "helm": "kubernetes-helm=4.2.0",
    "kube-apiserver": f"kubernetes-server={KUBERNETES}",
    "kube-controller-manager": f"kubernetes-server={KUBERNETES}",
    "kube-proxy": f"kubernetes-node={KUBERNETES}",
    "kube-scheduler": f"kubernetes-server={KUBERNETES}",
    "kubectl": f"kubernetes-client={KUBERNETES}",
    "kubelet": f"kubernetes-node={KUBERNETES}",
}
OAUTH2_PROXY = "oauth2-proxy=7.15.1"  # It signs people on to the page.
RABBITMQ = "rabbitmq-server=4.2.5"  # The tests of connectors and `./dev bench steady --peers` need it.
LIBRDKAFKA = "librdkafka=2.14.1"  # It can log in to Kafka 4 by SCRAM.
SEAWEEDFS = "seaweedfs=4.18"  # The tests of scheduled backups upload to it.
RESTIC = "restic=0.18.1"  # This is the version of the chart's `backup.image`.


def install(package: str, name: str) -> pathlib.Path:
    """Returns the place of a package's program. It is not there if the installation has failed."""
    prefix = TOP / "build" / "conda" / package.replace("=", "-")
    program = prefix / "bin" / name
    if not program.exists() and shutil.which("micromamba"):
        subprocess.run(["micromamba", "create", "--quiet", "--yes", "--prefix", str(prefix),
                        "--channel", "conda-forge", package], check=False)
    return program


@functools.cache
def find(name: str) -> pathlib.Path | None:
    """Returns the path of a program, or None if it cannot be had."""
    found = shutil.which(str(install(PACKAGES[name], name))) or shutil.which(name)
    return pathlib.Path(found) if found else None
