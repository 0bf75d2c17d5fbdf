"""zsh and fish complete a command line with what `godwit completion` writes for them."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from kit.broker import DEADLINE_SECONDS, program, run

# Each case maps a typed line to the completion of its last word.
CASES = {
    "se": "serve",
    "config sh": "show",
    "config show --config x --ch": "--changed",
    "serve --config config --allow": "--allow-anonymous",
    "serve --log-level de": "debug",
    "serve --log-level=de": "--log-level=debug",
    "serve --set io_threads=2 --set limits.queue_m": "limits.queue_messages_max=",
    "serve -c some-fi": "some-file",
    "serve --directory some": "some-folder/",
    "passwd some-fi": "some-file",
    "pub -h host --will-r": "--will-retain",
    "sub --inse": "--insecure",
    "completion z": "zsh",
}

# zsh completes only in its line editor, so it runs on a terminal. It is given each line
# and presses the keys itself, so that nothing is typed before it listens.
ZSH_EDITOR = r"""
autoload compinit
eval $LOAD
compdef _normal -vared-
zle-line-init() { zle complete-word; finished+=("$BUFFER"); zle accept-line }
zle -N zle-line-init
for typed in "${(@f)TYPED}"; do vared typed; done
print -rl -- $finished
"""


class Completion(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "some-file").touch()
        (self.folder / "some-folder").mkdir()

    def shell(self, *command, stdin=subprocess.DEVNULL, **variables):
        path = os.pathsep.join([os.path.dirname(program()), os.environ["PATH"]])
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=False,
                              env={"HOME": self.folder, "PATH": path, "TERM": "dumb", **variables},
                              stdin=stdin, start_new_session=True, timeout=DEADLINE_SECONDS)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        return done.stdout.splitlines()

    @unittest.skipUnless(shutil.which("zsh"), "zsh is not installed")
    def test_zsh(self):
        (self.folder / "_godwit").write_text(run("completion", "zsh").stdout)
        for load in ("fpath=($PWD $fpath); compinit -u -D", "compinit -u -D; source ./_godwit"):
            # The little that the editor draws fits into the terminal's buffer.
            screen, terminal = os.openpty()
            with self.subTest(load), open(screen), open(terminal):
                lines = self.shell("zsh", "-fic", ZSH_EDITOR, stdin=terminal, LOAD=load,
                                   TYPED="\n".join(f"godwit {typed}" for typed in CASES))
                self.assertEqual([line.split()[-1] for line in lines], list(CASES.values()))

    @unittest.skipUnless(shutil.which("fish"), "fish is not installed")
    def test_fish(self):
        (self.folder / "script").write_text(run("completion", "fish").stdout)
        for typed, word in CASES.items():
            with self.subTest(typed):
                lines = self.shell("fish", "-Nc", f"source script; complete -C 'godwit {typed}'")
                self.assertEqual([line.split("\t")[0] for line in lines], [word])


if __name__ == "__main__":
    unittest.main()
