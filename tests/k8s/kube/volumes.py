"""Gives each claim a folder that all machines can mount, as a provisioner of network disks does."""

import pathlib
import shutil
import time

from k8s.kube.api import Api, Object

VOLUMES = "/api/v1/persistentvolumes"
ANY_MACHINE = {"required": {"nodeSelectorTerms": [
    {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "Exists"}]}]}}


def volume_for(claim: Object, folder: pathlib.Path) -> Object:
    return {"metadata": {"name": folder.name},
            "spec": {"local": {"path": str(folder)}, "nodeAffinity": ANY_MACHINE,
                     "capacity": claim["spec"]["resources"]["requests"],
                     "accessModes": claim["spec"]["accessModes"],
                     "claimRef": {key: claim["metadata"][key] for key in ("namespace", "name", "uid")}}}


def provide(api: Api, parent: pathlib.Path) -> None:
    """Runs until the sandbox ends. A volume is named after the id of its claim, and goes with it."""
    parent.mkdir()
    while True:
        claims = {claim["metadata"]["uid"]: claim for claim in api.items("/api/v1/persistentvolumeclaims")}
        volumes = {folder.name for folder in parent.iterdir()}
        for name in claims.keys() - volumes:
            (parent / name).mkdir()
            api.create(VOLUMES, volume_for(claims[name], parent / name))
        for name in volumes - claims.keys():
            api.delete(f"{VOLUMES}/{name}")
            shutil.rmtree(parent / name)
        time.sleep(1)
