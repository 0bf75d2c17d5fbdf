"""Runs SeaweedFS as a server of S3 with TLS. Its other parts listen on loopback, and it reports to nobody."""

import json
import pathlib
import shutil
import subprocess
import unittest

import conda_tools
from kit.broker import DEADLINE_SECONDS, wait_until
from kit.certificates import Authority
from kit.folder_lock import locked
from kit.reserved_ports import HOST, reserve_ports
from source_tree import TOP

BUCKET = "backups"
KEYS = {"AWS_ACCESS_KEY_ID": "writer", "AWS_SECRET_ACCESS_KEY": "the-secret-of-the-writer"}
READ_ONLY_KEYS = {"AWS_ACCESS_KEY_ID": "reader", "AWS_SECRET_ACCESS_KEY": "the-secret-of-the-reader"}
PARTS = ("master", "volume", "filer", "s3")


def from_conda(package: str, name: str) -> pathlib.Path:
    with locked(TOP / "build" / "conda"):
        found = shutil.which(conda_tools.install(package, name)) or shutil.which(name)
    if not found:
        raise unittest.SkipTest(f"there is no {name}, and no micromamba to install it")
    return pathlib.Path(found)


class S3Server:
    """`host` is loopback, or an address in a network namespace of the test. `inside` enters such a namespace."""

    def __init__(self, folder: pathlib.Path, host=HOST, inside=()):
        self._folder, self._inside = folder, inside
        self._program = from_conda(conda_tools.SEAWEEDFS, "weed")
        self._ports = {f"{part}.port{kind}": reserve_ports(1)[0] for part in PARTS for kind in ("", ".grpc")}
        self.host, self.port = host, self._ports["s3.port"]
        (folder / "data").mkdir(parents=True)
        authority = Authority(folder)
        self.ca_file = authority.certificate
        self._certificate = authority.issue("s3", names=f"IP:{host}")
        (folder / "users.json").write_text(json.dumps({"identities": [
            {"name": keys["AWS_ACCESS_KEY_ID"], "actions": actions,
             "credentials": [{"accessKey": keys["AWS_ACCESS_KEY_ID"], "secretKey": keys["AWS_SECRET_ACCESS_KEY"]}]}
            for keys, actions in ((KEYS, ["Read", "List", "Write"]), (READ_ONLY_KEYS, ["Read", "List"]))]}))

    def repository(self, path: str) -> str:
        return f"s3:https://{self.host}:{self.port}/{BUCKET}/{path}"

    def __enter__(self):
        with open(self._folder / "log", "ab") as log:
            self.process = subprocess.Popen([
                *self._inside, "setpriv", "--pdeathsig=KILL", self._program, "server", "-dir=data",
                f"-ip={HOST}", f"-ip.bind={HOST}", "-master.telemetry=false", "-master.raftHashicorp",
                "-master.volumeSizeLimitMB=64", "-volume.max=100", "-filer.localSocket=filer.sock",
                "-s3", f"-s3.ip.bind={self.host}", "-s3.port.iceberg=0", "-s3.localSocket=s3.sock", "-s3.config=users.json",
                f"-s3.cert.file={self._certificate.certificate}", f"-s3.key.file={self._certificate.key}",
                *(f"-{name}={port}" for name, port in self._ports.items())], cwd=self._folder, stdout=log, stderr=log)
        try:
            wait_until(self._is_ready, "SeaweedFS", 4 * DEADLINE_SECONDS)
            self._expect_only_own_addresses()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()
        for part in PARTS:  # No flag moves these.
            pathlib.Path(f"/tmp/seaweedfs-{part}-grpc-{self._ports[f'{part}.port.grpc']}.sock").unlink(missing_ok=True)

    def _curl(self, *words, given=b"") -> subprocess.CompletedProcess:
        return subprocess.run([*self._inside, "curl", "--silent", "--fail", "--noproxy", "*", "--max-time", str(DEADLINE_SECONDS),
                               *words], input=given, capture_output=True, check=False)

    def _file(self, path: str) -> str:
        return f"http://{HOST}:{self._ports['filer.port']}/buckets/{BUCKET}/{path}"

    def _put(self, path: str, content: bytes) -> bool:
        return self._curl("--upload-file", "-", self._file(path), given=content).returncode == 0

    def _is_ready(self) -> bool:
        """The first file also makes the bucket."""
        assert self.process.poll() is None, (self._folder / "log").read_text()
        return self._put("first", b"file") and not self._curl(
            "--cacert", self.ca_file, f"https://{self.host}:{self.port}/healthz").returncode

    def _expect_only_own_addresses(self):
        sockets = subprocess.check_output([*self._inside, "ss", "--no-header", "-lntup"], text=True).splitlines()
        found = {line.split()[4].rpartition(":")[0] for line in sockets if f"pid={self.process.pid}," in line}
        assert found == {HOST, self.host}, found

    def names(self, folder: str) -> list[str]:
        """Returns the paths of the objects below a folder of the bucket."""
        listed = self._curl("--header", "Accept: application/json", self._file(f"{folder}/")).stdout
        paths = []
        for entry in json.loads(listed or "{}").get("Entries") or []:
            path = entry["FullPath"].removeprefix(f"/buckets/{BUCKET}/")
            paths += self.names(path) if entry["Mode"] >> 31 else [path]
        return paths

    def read(self, path: str) -> bytes:
        done = self._curl(self._file(path))
        done.check_returncode()
        return done.stdout

    def damage(self, path: str):
        """Flips a bit in the middle of an object."""
        content = bytearray(self.read(path))
        content[len(content) // 2] ^= 1
        assert self._put(path, content)
