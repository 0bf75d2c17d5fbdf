"""Runs the clients of a run (godwit_checker clients), and the judge of their history."""

import json
import subprocess
import tempfile
from collections.abc import Callable

ARRIVAL_SECONDS = 60


class CrowdFailed(Exception):
    """The clients did not start or exited too early, or the judge failed."""


class Crowd:
    """A context manager that runs the clients. Their history is complete after finish()."""

    def __init__(self, program: str, history, ports: list, **options):
        self._command = [program, "clients", "--history", str(history),
                         "--ports", ",".join(map(str, ports))]
        for name, value in options.items():
            self._command += [f"--{name}", str(value)]
        self._process = None

    def __enter__(self):
        self._process = subprocess.Popen(self._command, stdin=subprocess.PIPE,
                                         stdout=subprocess.PIPE, text=True)
        self._hear("up")
        return self

    def __exit__(self, *_):
        if self._process.poll() is None:
            self._process.kill()
        self._process.wait()
        self._process.stdin.close()
        self._process.stdout.close()

    def _hear(self, word: str):
        heard = self._process.stdout.readline().strip()
        if heard != word:
            raise CrowdFailed(f"the clients said `{heard}` instead of `{word}`")

    def tell(self, words: str):
        """Sends a command to the clients, and returns when it is in the history."""
        self._process.stdin.write(words + "\n")
        self._process.stdin.flush()
        self._hear(words.split()[0])

    def finish(self):
        """Waits until every client has the messages that it is owed, or has timed out."""
        self.tell("finish")
        if self._process.wait() != 0:
            raise CrowdFailed(f"the clients ended with {self._process.returncode}")


class Judgement:
    """The judge's verdict on a history."""

    def __init__(self, program: str, history):
        done = subprocess.run([program, "judge", "--history", str(history)], check=False,
                              capture_output=True, text=True)
        if done.returncode not in (0, 1, 3):
            raise CrowdFailed(done.stderr.strip() or f"the judge ended with {done.returncode}")
        lines = done.stdout.splitlines()
        said = [line for line in lines if not line.startswith("{")]
        self.weaknesses = [line for line in said if line.startswith("INVALID: ")]
        self.violations = [line for line in said if line not in self.weaknesses]
        # The first part covers the time before any fault. Each other part runs from one fault to
        # the next.
        self.parts = [json.loads(line) for line in lines if line.startswith("{")]

    def sum(self, name: str) -> int:
        return sum(part[name] for part in self.parts)

    def invariants(self) -> set:
        return {violation.split()[0] for violation in self.violations}


def judged(program, ports: list, live: Callable) -> Judgement:
    """Runs clients during `live(crowd)`, and returns the judgement of their history."""
    with tempfile.NamedTemporaryFile(prefix="checker-") as history:
        with Crowd(str(program), history.name, ports, seed=1, rate=3000, patience=5) as crowd:
            live(crowd)
            crowd.finish()
        return Judgement(str(program), history.name)
