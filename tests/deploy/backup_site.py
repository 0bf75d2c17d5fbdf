"""Supports tests of scheduled backups: real nodes with a token, restic, and a repository of the test's own in SeaweedFS."""

import functools
import json
import os
import pathlib
import secrets
import shutil
import subprocess
import unittest

from built import scratch
from kit.broker import DEADLINE_SECONDS, TOP, program, run
from kit.members import MembersTest, alone
from kit.reserved_ports import HOST
from s3_server import KEYS, S3Server

SCRIPT = TOP / "deploy" / "backup" / "backups.sh"
SECONDS_MAX = 10 * DEADLINE_SECONDS


@functools.cache
def s3():
    return unittest.enterModuleContext(S3Server(scratch()))


class BackupSite(MembersTest):
    def restic_program(self):
        return shutil.which("restic") or self.skipTest("there is no restic")

    def setUp(self):
        super().setUp()
        self.folder = self.new_folder()
        self.path = secrets.token_hex(4)
        self.programs = self.folder / "bin"
        self.programs.mkdir()
        (self.programs / "restic").symlink_to(self.restic_program())
        (self.programs / "godwit").symlink_to(pathlib.Path(program()).resolve())
        (self.folder / "scratch").mkdir()
        (self.folder / "token").write_text(run("token", str(self.folder / "tokens"), "backup", "--role", "backup").stdout)
        self.settings = {"http.backup_tokens_file": self.folder / "tokens"}
        self.variables = KEYS | {
            "PATH": f"{self.programs}:{os.environ['PATH']}", "RESTIC_PASSWORD": "a password",
            "RESTIC_REPOSITORY": s3().repository(self.path), "RESTIC_CACERT": s3().ca_file,
            "BACKUP_FOLDER": self.folder / "scratch", "BACKUP_TOKEN_FILE": self.folder / "token"}

    def init(self, exit_code=0, words="", **variables):
        return self.finish(self.launch(SCRIPT, "init", **variables), exit_code, words)

    def make_alone(self):
        node = self.make_nodes(self.settings)[0]
        node.command = alone(node.command)
        return node

    def start_alone(self):
        node = self.make_alone()
        node.start()
        self.wait_until_ready(node)
        return node

    def launch(self, *command, **variables):
        process = self.enterContext(subprocess.Popen(command, env=self.variables | variables, stdin=subprocess.DEVNULL, text=True,
                                                     stdout=subprocess.PIPE, stderr=subprocess.STDOUT, start_new_session=True))
        self.addCleanup(lambda: process.poll() is None and os.killpg(process.pid, 9))
        return process

    def finish(self, process, exit_code=0, words=""):
        said = process.communicate(timeout=SECONDS_MAX)[0]
        self.assertEqual(process.returncode, exit_code, said)
        self.assertRegex(said, words or "(?s).*")
        return said

    def begin_saving(self, node, **variables):
        return self.launch(SCRIPT, "save", **{"BACKUP_URL": f"http://{HOST}:{node.ports.http}"} | variables)

    def save(self, node, exit_code=0, words="", **variables):
        said = self.finish(self.begin_saving(node, **variables), exit_code, words)
        self.assertEqual(list((self.folder / "scratch").iterdir()), [])
        return said

    def restic(self, *words):
        return self.finish(self.launch("restic", "--cacert", s3().ca_file, "--no-cache", *words))

    def snapshots(self, name=None):
        return [one["short_id"] for one in json.loads(self.restic("snapshots", "--json", "--no-lock")) if name in (None, one["hostname"])]

    def objects(self, folder):
        return s3().names(f"{self.path}/{folder}")

    def wrap(self, name, script):
        """Lets a script run in the place of a program, which it may call as `real`."""
        real = (self.programs / name).resolve()
        (self.programs / name).unlink()
        (self.programs / name).write_text(f'#!/bin/sh\nreal() {{ "{real}" "$@"; }}\n{script}\n')
        (self.programs / name).chmod(0o755)
        return lambda: ((self.programs / name).unlink(), (self.programs / name).symlink_to(real))
