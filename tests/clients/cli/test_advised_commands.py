"""Every command that an alert, a dashboard, a page or a message advises runs as it is written."""

import re
import shlex
import shutil
import subprocess
import unittest

from advice import SOURCES, Advice, advice_in, all_advice
from kit.administration import WithClients
from kit.broker import TOP, BrokerTest, environment, program, run, table
from kit.reserved_ports import HOST, reserve_ports

# With 1 the node has refused, and with 4 it has no such thing. In both cases the command was understood.
UNDERSTOOD = (0, 1, 4)
# A text of C++ that ends with a blank goes on with a variable.
PLACEHOLDER = re.compile(r"\{\{.*?\}\}|\{\w*\}|(?<= )(?:[A-Z]{2,}(?= |$)|$)")
# The first pattern that fits a command up to the end of its placeholder gives the value.
VALUES = {
    r"^godwit (COMMAND|\{\})": "pub",
    r"--config \S*": "godwit.toml",
    r"--directory \S*": "stopped",
    r"mosquitto \S*": "etc/mosquitto/mosquitto.conf",
    r"(verify|restore) FILE": "backup",
    r"users import FILE": "users",
    r"(tenants \w+|--tenant) \S*": "acme",
    r"connectors \w+ (\S*|\{\{ \$labels.connector \}\})": "hook",
    r"HOST|NODE|\$pod \}\}|\$labels.instance \}\}": HOST,
    r"\$client \}\}": "-t hello -q 1",
    r"TOPIC|FILTER": "hello",
    r"ID": "meter",
    r"NAME|USER": "alice",
    r"FILE": "new-file",
}
# The test adds these words to keep a command on its own ports, and to need no person who types or interrupts.
ADDED = {
    r"pub|sub|bench": "-p {port}",
    r"cluster status": "--http {host}:{http_port}",
    r"serve": "--bind {host}:0 --http-bind {host}:0",
    r"sub(?!.* -[EC]\b)": "-E",
    r"ctl trace": "--seconds 1",
    r"passwd(?!.* --(token|delete|stdin))": "--stdin",
}
OPEN = table("access", allow_anonymous=True)
FILES = {"godwit.toml": OPEN, "etc/mosquitto/mosquitto.conf": "allow_anonymous true\n"}


def filled_in(command):
    def value(placeholder):
        for pattern, text in VALUES.items():
            if re.search(f"(?:{pattern})$", command[:placeholder.end()]):
                return text
        raise AssertionError(f"VALUES has nothing for {placeholder[0]!r} in: {command}")

    return PLACEHOLDER.sub(value, command)


def fault_of_name(name):
    """A name need not be complete, but the program has to know each of its words."""
    lines = (TOP / "tests" / "data" / "interface" / "commands.txt").read_text().splitlines()
    command = max((line for line in lines if f"{name} ".startswith(f"{line} ")), key=len)
    known = {word for line in lines if line.startswith(f"{command} ") for word in re.findall(r"[\w-]+", line)}
    return ", ".join(f"{word} is unknown" for word in name.removeprefix(command).split() if word not in known)


class Finding(unittest.TestCase):
    def test_reads_what_the_reader_of_each_kind_of_file_sees(self):
        for suffix, source, commands in (
            (".cc", 'f(1\'000, \'"\', "Use `godwit "\n  "ctl a`.");  // `godwit no`', ["ctl a"]),
            (".cc", 'R"x(See "`godwit\nno`" and `godwit ctl\nb`)x" "so: godwit c " + name', ["ctl b", "c "]),
            (".cc", '"set it with godwit a F; or (godwit bench: no)"', ["a F"]),
            (".js", "// `godwit no`\ncode(\"godwit a '#'\"), `Or use godwit b.`", ["a '#'", "b"]),
            (".html", "<code>godwit a</code>", ["a"]),
            (".yaml", "# `godwit no`\nrules:\n- action: >\n    Run `godwit a\n    {{ $labels.b }}`.", ["a {{ $labels.b }}"]),
            (".txt", "  $ kubectl exec pod -c godwit -- godwit a -m 'b c'\n", ["a -m 'b c'"]),
        ):
            self.assertEqual(advice_in(source, suffix), {Advice(f"godwit {one}") for one in commands}, source)

    def test_tells_a_name_from_an_advice(self):
        self.assertEqual(advice_in("It is written by `godwit a`. Run `godwit b`.", ".md"),
                         {Advice("godwit a", is_only_named=True), Advice("godwit b")})


class Commands(WithClients, BrokerTest):
    def setUp(self):
        """Starts a node with a session and a connector, and makes the files that commands need."""
        hook = table("connector", name="hook", kind="webhook", out=["hook"], url=f"http://{HOST}:{reserve_ports(1)[0]}")
        self.node = self.start_broker(config=OPEN + table("storage", shards=1) + hook.replace("[connector]", "[[connector]]"))
        self.store, self.files = self.node.folder / "godwit-data", self.node.folder / "files"
        self.node.stop()
        shutil.copytree(self.store, self.files / "stopped", ignore=shutil.ignore_patterns("control"))
        self.node.restart()
        self.absent(self.node, "meter", "hello")
        for name, text in FILES.items():
            (self.files / name).parent.mkdir(parents=True, exist_ok=True)
            (self.files / name).write_text(text)
        for words in (["backup", "--directory", str(self.store), "backup"], ["passwd", "users", "bob", "--token"]):
            made = run(*words, cwd=self.files)
            self.assertEqual(made.returncode, 0, made.stderr)

    def fault_of(self, command, exit_codes=UNDERSTOOD):
        """Runs a command among copies of the files, as on the node's machine. Returns what is wrong with it."""
        line = filled_in(command).removeprefix("godwit ")
        for pattern, added in ADDED.items():
            if re.match(rf"(?:{pattern})(?: |$)", line):
                line += " " + added.format(host=HOST, port=self.node.port, http_port=self.node.http_port)
        words = [word.lstrip("/") for word in shlex.split(line)]  # The folder stands for the root of the machine.
        folder = self.node.folder / "work"
        shutil.rmtree(folder, ignore_errors=True)
        shutil.copytree(self.files, folder, ignore=lambda at, names: [
            name for name in names if at == str(self.files) and name not in line])
        if words[0] == "serve":
            return self.fault_of_start(words, folder)
        store = folder / "stopped" if "--stopped" in words else self.store
        done = run(*words, cwd=folder, input_text="a password\n",
                   env={"GODWIT_STORAGE__DIRECTORY": str(store), "GODWIT_ACCESS__ALLOW_ANONYMOUS": "true"})
        return "" if done.returncode in exit_codes else f"exit code {done.returncode}: {' '.join(done.stderr.split())}"

    @staticmethod
    def fault_of_start(words, folder):
        small = environment(GODWIT_STORAGE__DIRECTORY="new-store", GODWIT_STORAGE__SHARDS="1", GODWIT_STORAGE__BALLAST_BYTES="0")
        with subprocess.Popen([program(), *words], cwd=folder, env=small, stderr=subprocess.PIPE, text=True) as node:
            line = ""
            for line in node.stderr:
                if " event=ready" in line:
                    node.kill()
                    return ""
            return f"it does not start: {line}"

    def test_every_advised_command_runs(self):
        advised = all_advice()
        for pattern in SOURCES:
            read = {str(path.relative_to(TOP)) for path in TOP.glob(pattern)}
            self.assertTrue(any(read.intersection(files) for files in advised.values()), f"no command in {pattern}")
        self.assertEqual(self.fault_of("godwit ctl nodes", exit_codes=[0]), "", "commands do not reach the node")
        faults = [f"`{command}` in {', '.join(files)}: {fault}" for (command, is_only_named), files in sorted(advised.items())
                  if (fault := fault_of_name(command) if is_only_named else self.fault_of(command))]
        if faults:
            self.fail("\n" + "\n".join(faults))

    def test_a_wrong_command_is_found(self):
        for command in ("ctl queues lost", "ctl queues list --longest", "ctl queues clear", "status", "serve --fast"):
            self.assertRegex(self.fault_of(f"godwit {command}"), "exit code 2|does not start", command)
        for command in ("ctl queues lost", "sub --fast", "completion csh"):
            self.assertTrue(fault_of_name(f"godwit {command}"), command)


if __name__ == "__main__":
    unittest.main()
