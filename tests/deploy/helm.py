"""Renders the chart with Helm. No call reads the user's kubeconfig."""

import base64
import json
import os
import pathlib
import subprocess
import tempfile
import unittest

import conda_tools
from chart import CHART
from kit.folder_lock import locked
from manifest import Manifest
from source_tree import TOP


class Refused(Exception):
    """Helm has ended with this message."""


def program() -> pathlib.Path:
    with locked(TOP / "build" / "conda"):  # The first to ask installs it.
        found = os.environ.get("HELM_BIN") or conda_tools.find("helm")
    if not found:
        raise unittest.SkipTest("there is no helm, and no micromamba to install it")
    return pathlib.Path(found)


def run(*arguments, values="", kubeconfig=os.devnull) -> str:
    """`values` is the text of a values file, or None for a command that takes none."""
    flags = [] if values is None else ["--values", "-"]
    with tempfile.TemporaryDirectory() as home:
        done = subprocess.run([program(), *arguments, "--namespace", "mq", *flags],
                              env={"HOME": home, "KUBECONFIG": kubeconfig}, input=values,
                              capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise Refused(done.stderr + done.stdout)
    return done.stdout


def render(values="", release="godwit", chart=CHART) -> Manifest:
    return Manifest(run("template", release, chart, "--kube-version", conda_tools.KUBERNETES,
                        values=values))


def candidates(manifest: Manifest) -> dict:
    """Returns the files that the Job sends, by name."""
    return {name: base64.b64decode(text) for name, text in manifest.find("Secret")["data"].items()}


def generated_secrets(manifest: Manifest) -> dict:
    return {name: json.loads(text)["stringData"] for name, text in candidates(manifest).items()}
