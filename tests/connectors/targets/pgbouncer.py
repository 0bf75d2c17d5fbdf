"""Debian's PgBouncer before a Postgresql, as hosted databases set it up, and another client of its pool."""

import os
import pathlib
import shutil
import subprocess
import tempfile

from connectors.targets.postgresql import ACCOUNT, PASSWORD, program
from kit.broker import DEADLINE_SECONDS, readable, wait_until
from kit.reserved_ports import HOST, reserve_ports


class Pgbouncer:
    """It runs within `with`. Each transaction gets the next of `size` connections to the server."""

    def __init__(self, server, mode="transaction", size=3, **settings):
        self.port, = reserve_ports(1)
        self.url = f"postgresql://godwit@{HOST}:{self.port}/iot"
        self.size = size
        self.arrived = server.arrived
        settings |= {"listen_addr": HOST, "listen_port": self.port, "unix_socket_dir": "", "auth_type": "scram-sha-256",
                     "auth_file": "users", "pool_mode": mode, "default_pool_size": size, "server_round_robin": 1}
        self._config = (f"[databases]\niot = host={HOST} port={server.port}\n[pgbouncer]\n"
                        + "".join(f"{name} = {value}\n" for name, value in settings.items()))

    def __enter__(self):
        self._folder = pathlib.Path(tempfile.mkdtemp(prefix="godwit-pgbouncer-"))
        (self._folder / "pgbouncer.ini").write_text(self._config)
        (self._folder / "users").write_text(f'"godwit" "{PASSWORD}"\n')
        for path in [self._folder, *self._folder.iterdir()] if ACCOUNT else []:
            shutil.chown(path, ACCOUNT["user"])
        self.start()
        return self

    def __exit__(self, *_):
        self.kill()
        shutil.rmtree(self._folder)

    def start(self):
        log = self._folder / "log"
        with log.open("wb") as output:
            self.process = subprocess.Popen(["/usr/sbin/pgbouncer", "pgbouncer.ini"], cwd=self._folder, stderr=output, **ACCOUNT)
        wait_until(lambda: self.process.poll() is not None or "process up" in log.read_text(), "PgBouncer to start")
        if self.process.poll() is not None:
            raise AssertionError(log.read_text())

    def kill(self):
        self.process.kill()
        self.process.wait()


class Application:
    """A session of psql within `with`. It has no name of its own, so PgBouncer may leave it that of another client."""

    END = b"end of the answer\n"

    def __init__(self, pooler):
        self._process = subprocess.Popen(
            [program("psql"), "-XqAt", "-v", "ON_ERROR_STOP=1", pooler.url + "?application_name="], env={"PGPASSWORD": PASSWORD},
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, bufsize=0)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._process.kill()
        self._process.communicate()

    def sql(self, text):
        self._process.stdin.write(text.encode() + b";\n\\echo " + self.END)
        answer, output = b"", self._process.stdout
        while not answer.endswith(self.END):
            if not (more := readable([output], DEADLINE_SECONDS) and os.read(output.fileno(), 1 << 16)):
                raise AssertionError(f"the other application fails at `{text}`: {answer.decode()}")
            answer += more
        return answer.removesuffix(self.END).decode().strip()
