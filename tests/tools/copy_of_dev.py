"""The real ./dev and its runner in a small tree that needs no packages."""

import os
import pathlib
import shutil
import subprocess
import textwrap

from planted_tree import PlantedTree

TOP = pathlib.Path(__file__).resolve().parents[2]


def run(*words, **settings):
    return subprocess.run(words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True,
                          stderr=subprocess.STDOUT, check=False, timeout=900, **settings)


def stage(name, *lines, part="gate", lane="waits", cpu_seconds=60):
    """Returns the table of a stage. Without further lines it has one check, which passes."""
    return "\n".join([f"[stage.{name}]", 'about = "a stage"', f'part = "{part}"', f'lane = "{lane}"',
                      f"cpu_seconds = {cpu_seconds}", *(lines or ['checks.one = "true"']), ""])


def build(name, command):
    return f"[build.{name}]\ncommand = '{command}'\ncpu_seconds = 60\n"


class CopyOfDev(PlantedTree):
    def setUp(self):
        super().setUp()
        self.dev = shutil.copy(TOP / "dev", self.top)
        shutil.copytree(TOP / "tools", self.top / "tools")
        self.write(".gitignore", "/build/\n")
        self.write("deploy/packages.txt", "[build]\nbash\n")
        self.write("tests/allowed_skips.toml")
        self.write("tests/kit/released.py")

    def plan(self, *tables):
        self.write("tests/stages.toml", "".join(tables))

    def module(self, name, body):
        self.write(f"tests/{name}.py", "import os, unittest\n" + textwrap.dedent(body))

    def dev_test(self, *words):
        return run(self.dev, "test", *words)

    def git(self, *words):
        subprocess.run(["git", "-c", "user.name=a", "-c", "user.email=a@example.org", *words], check=True,
                       cwd=self.top, capture_output=True, env=os.environ | {"GIT_CONFIG_GLOBAL": os.devnull})

    def commit(self):
        self.git("init")
        self.git("add", ".")
        self.git("commit", "--allow-empty", "--message=next")

    def assert_passes(self, done, last_line):
        self.assertEqual((done.returncode, done.stdout.splitlines()[-1]), (0, last_line), done.stdout)

    def assert_stops(self, done, *parts):
        self.assertNotEqual(done.returncode, 0, done.stdout)
        for part in parts:
            self.assertIn(part, done.stdout)
