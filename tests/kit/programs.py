"""Runs other people's clients: the programs in docs/examples, Paho, Mosquitto's command line."""

import re
import shutil
import subprocess
import sys

from kit.broker import DEADLINE_SECONDS, TOP
from kit.output import Output

EXAMPLES = TOP / "docs" / "examples"


def paho_python():
    """Returns an interpreter that has Paho; the Python on PATH need not be Debian's."""
    for candidate in (sys.executable, "/usr/bin/python3", "python3"):
        check = [candidate, "-c", "import paho.mqtt.client"]
        if subprocess.run(check, capture_output=True, check=False).returncode == 0:
            return candidate
    raise AssertionError("no Python with paho.mqtt; install python3-paho-mqtt")


def haproxy():
    """Returns the path of haproxy, or None. Debian installs it outside some users' PATH."""
    return shutil.which("haproxy") or shutil.which("haproxy", path="/usr/sbin")


def example(name, port):
    """The text of an example, with the broker's port."""
    text = (EXAMPLES / name).read_text(encoding="utf-8")
    changed, count = re.subn(r"\b1883\b", str(port), text)
    if count != 1:
        raise AssertionError(f"{name} names the port {count} times")
    return changed


class Program:
    """A client program that runs until it is stopped, and its output by line."""

    def __init__(self, command, **settings):
        self.process = subprocess.Popen(
            command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, **settings
        )
        self._output = Output(self.process.stdout)

    def lines(self):
        return self._output.lines()

    def wait_for_line(self, wanted):
        if self._output.wait_for(wanted.__eq__, DEADLINE_SECONDS) is None:
            raise AssertionError(f"no line {wanted!r} in {self.lines()}")

    def end(self):
        """Waits until the program ends by itself. Returns (exit code, lines)."""
        code = self.process.wait(DEADLINE_SECONDS)
        self._output.join(DEADLINE_SECONDS)
        self.process.stdout.close()
        return code, self.lines()

    def kill(self):
        self.process.kill()
        return self.end()


def python(source, *arguments):
    """Starts a Paho program from its source text, with unbuffered output."""
    return Program([paho_python(), "-u", "-c", source, *arguments])


def shell(source, **settings):
    return Program(["sh", "-c", f"exec {source}"], **settings)


def mosquitto_pub(port, *arguments, host="127.0.0.1"):
    """Runs mosquitto_pub to its end. Returns (exit code, output)."""
    done = subprocess.run(
        ["mosquitto_pub", "-h", host, "-p", str(port), *arguments],
        capture_output=True,
        text=True,
        timeout=DEADLINE_SECONDS,
        check=False,
    )
    return done.returncode, done.stdout + done.stderr


def mosquitto_sub(port, *arguments, host="127.0.0.1"):
    """Starts mosquitto_sub, and does not wait until it has subscribed."""
    return Program(["mosquitto_sub", "-h", host, "-p", str(port), *arguments])
