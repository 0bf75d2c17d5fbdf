"""Checks objects against the types of Kubernetes, cert-manager and the Prometheus operator.

Each object becomes a literal of TypeScript, because `tsc` refuses unknown fields in a literal.
"""

import json
import pathlib
import shutil
import subprocess
import tempfile
import unittest

import npm_packages
from source_tree import TOP

SOURCE = pathlib.Path(__file__).resolve().parent / "schemas"
INSTALLED = TOP / "build" / "schemas"
PACKAGES = {"cert-manager.io/v1": "@kubernetes-models/cert-manager",
            "monitoring.coreos.com/v1": "@kubernetes-models/prometheus-operator"}


def install():
    if not shutil.which("tsc"):
        raise unittest.SkipTest("there is no tsc")
    npm_packages.install(SOURCE, INSTALLED)


def literal(number: int, document: dict) -> str:
    version, kind = document["apiVersion"], document["kind"]
    module = f"{PACKAGES.get(version, 'kubernetes-models')}/{version}/{kind}"
    return f'export const object{number}: import("{module}").I{kind} = {json.dumps(document)};\n'


def faults(lists: dict) -> dict:
    """Takes lists of objects by name, and returns what `tsc` says about each list."""
    install()
    with tempfile.TemporaryDirectory(dir=INSTALLED) as folder:
        for name, documents in lists.items():
            text = "".join(literal(*each) for each in enumerate(documents))
            pathlib.Path(folder, f"{name}.ts").write_text(text)
        said = subprocess.run(["tsc", "--strict", "--noEmit", "--skipLibCheck", "--lib", "es2020",
                               *(f"{name}.ts" for name in lists)],
                              cwd=folder, capture_output=True, text=True, check=False).stdout
    messages = said.replace("\n ", " ").splitlines()
    return {name: "\n".join(one for one in messages if one.startswith(f"{name}.ts("))
            for name in lists}
