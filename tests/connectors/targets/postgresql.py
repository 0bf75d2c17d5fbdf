"""Debian's PostgreSQL on loopback, with the database `iot` and the user `godwit`, who has no grants."""

import contextlib
import json
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile

from kit.broker import DEADLINE_SECONDS, wait_until
from kit.reserved_ports import HOST, reserve_ports

PASSWORD = "it's a \\ secret"
ADMIN_PASSWORD = os.urandom(16).hex()
LOGINS = f"hostssl all certified {HOST}/32 cert\nhost all all {HOST}/32 scram-sha-256\n"
# The server refuses to run as root.
ACCOUNT = {"user": "postgres", "group": "postgres", "extra_groups": []} if os.geteuid() == 0 else {}


def program(name):
    found = list(pathlib.Path("/usr/lib/postgresql").glob("*/bin/postgres"))
    if not found:
        raise AssertionError("PostgreSQL is not installed; install the package postgresql")
    return str(max(found, key=lambda path: float(path.parts[-3])).with_name(name))


def has_ended(pid):
    try:
        return pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0] in "ZX"
    except OSError:
        return True


class Postgresql:
    """It runs within `with`. With an Authority it offers TLS, by a certificate that names only its address."""

    def __init__(self, authority=None):
        self.port, = reserve_ports(1)
        self.url = f"postgresql://godwit@{HOST}:{self.port}/iot"
        self.process = None
        self._authority = authority
        self._settings = {"port": self.port, "listen_addresses": HOST, "unix_socket_directories": "",
                          "dynamic_shared_memory_type": "mmap"}

    def __enter__(self):
        with contextlib.ExitStack() as stack:
            self._folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="godwit-postgresql-")))
            stack.callback(self.stop)
            self._create()
            self.start()
            self.sql(f"create user godwit password $${PASSWORD}$$; create database iot", "postgres")
            self._stack = stack.pop_all()
        return self

    def __exit__(self, *_):
        self._stack.close()

    def _create(self):
        files = {"hba_file": LOGINS}
        if self._authority:
            own = self._authority.issue("postgresql", subject="/CN=db", names=f"IP:{HOST}")
            paths = {"ssl_cert_file": own.certificate, "ssl_key_file": own.key, "ssl_ca_file": self._authority.certificate}
            files |= {name: pathlib.Path(path).read_text() for name, path in paths.items()}
            self._settings["ssl"] = "on"
        self._settings |= {name: self._folder / name for name in files}
        for name, text in (files | {"password": ADMIN_PASSWORD}).items():
            (self._folder / name).touch(0o600)
            (self._folder / name).write_text(text)
        for path in [self._folder, *self._folder.iterdir()] if ACCOUNT else []:
            shutil.chown(path, ACCOUNT["user"])
        subprocess.run([program("initdb"), "data", "--no-sync", "--no-locale", "--encoding=UTF8", "--username=postgres",
                        "--pwfile=password", "--auth=scram-sha-256"],
                       cwd=self._folder, stdout=subprocess.DEVNULL, check=True, **ACCOUNT)

    def start(self):
        command = [program("postgres"), "-D", "data", *(f"--{name}={value}" for name, value in self._settings.items())]
        with (self._folder / "log").open("ab") as log:
            self.process = subprocess.Popen(command, cwd=self._folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                            **ACCOUNT)
        wait_until(self._serves, "PostgreSQL to start", 4 * DEADLINE_SECONDS)

    def _serves(self):
        if self.process.poll() is not None:
            raise AssertionError((self._folder / "log").read_text(errors="replace")[-4000:])
        return subprocess.run([program("pg_isready"), "-q", "-h", HOST, "-p", str(self.port)], check=False).returncode == 0

    def kill(self):
        """Each child has a process group of its own. The parent is halted first, so that it makes no more."""
        self.process.send_signal(signal.SIGSTOP)
        os.waitpid(self.process.pid, os.WUNTRACED)
        children = subprocess.check_output(["ps", "-o", "pid=", "--ppid", str(self.process.pid)], text=True).split()
        for pid in children:
            os.kill(int(pid), signal.SIGKILL)
        self.process.kill()
        self.process.wait()
        wait_until(lambda: all(map(has_ended, children)), "PostgreSQL to die")

    def stop(self):
        if self.process is not None:
            self.process.send_signal(signal.SIGQUIT)
            self.process.wait()

    def sql(self, text, database="iot"):
        """Runs commands through psql as the superuser, and returns their output."""
        done = subprocess.run(
            [program("psql"), "-XqAt", "-v", "ON_ERROR_STOP=1", "-h", HOST, "-p", str(self.port), database, "postgres"],
            env={"PGPASSWORD": ADMIN_PASSWORD, "PGSSLMODE": "disable"}, input=text, capture_output=True, encoding="utf-8",
            timeout=4 * DEADLINE_SECONDS, check=False)
        if done.returncode != 0:
            raise AssertionError(done.stderr)
        return done.stdout.strip()

    def rows(self, query):
        return [tuple(row.values()) for row in json.loads(self.sql(f"select json_agg(found) from ({query}) found") or "[]")]

    def arrived(self):
        return self.rows("select id, value::text from readings")
