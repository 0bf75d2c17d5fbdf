"""Runs npm's oidc-provider, which is installed at the first use."""

import json

from clients.matrix import build
from kit.folder_lock import locked
from kit.programs import Program

INSTALLED = build.OUT / "oidc"


def key_file(folder, *keys):
    file = folder / "keys.json"
    file.write_text(json.dumps({"keys": [json.loads(key.export_private()) for key in keys]}))
    return file


def start(test, script, *arguments):
    """Runs a script of the folder oidc until the test ends."""
    files = tuple(f"../../identity/oidc/{name}" for name in (*build.NODE_FILES, "provider.mjs", "people.mjs"))
    with locked(INSTALLED):
        build.build(build.Target("oidc", files, "oidc/node_modules", build.node().command, folder=INSTALLED))
    provider = Program(["node", str(INSTALLED / script), *map(str, arguments)])
    test.addCleanup(provider.kill)
    provider.wait_for_line("ready")
    return provider
