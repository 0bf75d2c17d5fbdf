"""Builds the image of deploy/Dockerfile.

It uses docker or podman where one of them works. Otherwise buildah builds on a base that debootstrap
makes, and with this machine's micromamba, so that no registry is asked. That needs root, and
build/image keeps the base.
"""

import os
import pathlib
import platform
import shutil
import subprocess
import tempfile

from source_tree import TOP

PLACE = TOP / "build" / "image"
SUITES = {"12": "bookworm", "13": "trixie"}
# Debian's slim images leave these folders of /usr/share empty, except for the licences.
SLIMMED = ("doc", "info", "lintian", "locale", "man")
# This local image stands in for the one from which the Dockerfile copies micromamba.
MICROMAMBA = "localhost/mambaorg/micromamba:2"
# The OCI format, which podman and buildah prefer, has no health check.
DOCKER_FORMAT = {"BUILDAH_FORMAT": "docker"}


def run(*command: object, env: dict[str, str] | None = None) -> str:
    return subprocess.check_output([str(word) for word in command], text=True, env=env).strip()


def find_engine() -> str:
    """Returns the program that builds and runs images here, or an empty string."""
    return next((name for name in ("docker", "podman") if shutil.which(name) and subprocess.run(
        [name, "info"], capture_output=True, check=False).returncode == 0), "")


def host_release() -> str:
    """Returns this machine's Debian release, or "" if no base image has its libraries."""
    system = platform.freedesktop_os_release()
    release = system.get("VERSION_ID", "")
    return release if system["ID"] == "debian" and release in SUITES else ""


def context_of_program(program: pathlib.Path, context: pathlib.Path) -> None:
    """Makes a context whose first stage copies a program of this machine instead of compiling."""
    run(TOP / "deploy" / "image_files.sh", program, context / "image")
    head, _, last_stage = (TOP / "deploy" / "Dockerfile").read_text().split("\nFROM ")
    (context / "deploy").mkdir()
    (context / "deploy" / "Dockerfile").write_text(
        f"{head}\nFROM scratch AS build\nCOPY image /image\n\nFROM {last_stage}")


def slim(root: pathlib.Path) -> None:
    """Removes what Debian's slim images lack, and tells dpkg to leave it out of further packages."""
    rules = [f"path-exclude /usr/share/{name}/*\n" for name in SLIMMED]
    (root / "etc/dpkg/dpkg.cfg.d/slim").write_text("".join(rules) + "path-include /usr/share/doc/*/copyright\n")
    for name in SLIMMED:
        for path in list((root / "usr/share" / name).rglob("*")):
            if path.name != "copyright" and not path.is_dir():
                path.unlink()
    run("chroot", root, "sh", "-c",
        "apt-get clean && rm -rf /var/lib/apt/lists/* /var/cache/debconf/*-old /var/log/*.log")


def build_flags(tag: str, release: str) -> list[str]:
    return ["--build-arg", f"DEBIAN={release}", "-f", "deploy/Dockerfile", "-t", tag, "."]


class Engine:
    def __init__(self, program: str, tag: str) -> None:
        self._program = program
        self._tag = tag

    def build(self, context: pathlib.Path, release: str) -> None:
        subprocess.run([self._program, "build", *build_flags(self._tag, release)], cwd=context,
                       env={**os.environ, **DOCKER_FORMAT}, check=True)

    def unpack(self, root: pathlib.Path) -> None:
        container = run(self._program, "create", self._tag)
        try:
            run("sh", "-c", '"$0" export "$1" | tar -xf - -C "$2"', self._program, container, root)
        finally:
            run(self._program, "rm", container)

    def save(self, archive: pathlib.Path) -> None:
        run(self._program, "save", "--output", archive, self._tag)


class Buildah:
    def __init__(self, tag: str) -> None:
        self._tag = tag
        settings = PLACE / "storage.conf"
        settings.write_text(f'[storage]\ndriver = "vfs"\nrunroot = "{PLACE}/run"\n'
                            f'graphroot = "{PLACE}/storage"\n')
        self._environment = {**os.environ, "CONTAINERS_STORAGE_CONF": str(settings),
                             "BUILDAH_ISOLATION": "chroot", **DOCKER_FORMAT}

    def _buildah(self, *words: object) -> str:
        return run("buildah", *words, env=self._environment)

    def _has(self, image: str) -> bool:
        return image in self._buildah("images", "--format", "{{.Name}}:{{.Tag}}").splitlines()

    def _make_image(self, image: str, content: pathlib.Path, place: str) -> None:
        container = self._buildah("from", "scratch")
        self._buildah("copy", "--quiet", container, content, place)
        self._buildah("commit", "--quiet", "--rm", container, image)

    def _make_base(self, release: str) -> None:
        base = f"localhost/debian:{release}-slim"
        if self._has(base):
            return
        with tempfile.TemporaryDirectory(dir=PLACE) as folder:
            print("debootstrap makes the base of the image", flush=True)
            root = pathlib.Path(folder)
            run("unshare", "--mount", "debootstrap", "--variant=minbase", SUITES[release], root)
            slim(root)
            # debootstrap copies these files from this machine, but the image goes to other people.
            for name in ("hostname", "resolv.conf"):
                (root / "etc" / name).write_text("")
            self._make_image(base, root, "/")

    def _prepare_micromamba(self) -> list[str]:
        """Returns flags with which micromamba trusts the CAs of this machine, which a proxy may need."""
        if (program := shutil.which("micromamba")) and not self._has(MICROMAMBA):
            self._make_image(MICROMAMBA, pathlib.Path(program).resolve(), "/bin/micromamba")
        settings = PLACE / "conda"
        settings.mkdir(exist_ok=True)
        shutil.copy("/etc/ssl/certs/ca-certificates.crt", settings)
        (settings / ".condarc").write_text("ssl_verify: /etc/conda/ca-certificates.crt\n")
        return ["--volume", f"{settings}:/etc/conda:ro"]

    def build(self, context: pathlib.Path, release: str) -> None:
        self._make_base(release)
        compiles = "micromamba" in (context / "deploy" / "Dockerfile").read_text()
        flags = self._prepare_micromamba() if compiles else []
        subprocess.run(["buildah", "build", "--pull=never", *flags, *build_flags(self._tag, release)],
                       cwd=context, env=self._environment, check=True)

    def unpack(self, root: pathlib.Path) -> None:
        container = self._buildah("from", "--pull=never", self._tag)
        try:
            mounted = self._buildah("mount", container)
            run("cp", "-a", f"{mounted}/.", root)
        finally:
            self._buildah("rm", container)

    def save(self, archive: pathlib.Path) -> None:
        self._buildah("push", "--quiet", self._tag, f"docker-archive:{archive}:{self._tag}")


def choose(tag: str) -> Engine | Buildah:
    PLACE.mkdir(parents=True, exist_ok=True)
    engine = find_engine()
    return Engine(engine, tag) if engine else Buildah(tag)
