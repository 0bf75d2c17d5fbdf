"""Builds the images that the machines get. An image is built again only if its inputs have changed."""

import functools
import hashlib
import pathlib
import re
import shutil
import tempfile
import unittest
from collections.abc import Callable

import conda_tools
import image_builder
from deploy.s3_server import from_conda
from helm_release import CURRENT, PREVIOUS, REPOSITORY, RESTIC
from k8s.kube.machine import PAUSE_IMAGE
from kit.released import first_release_in
from source_tree import TOP

PLACE = TOP / "build" / "k8s" / "images"


def _archive(tag: str, make_context: Callable[[pathlib.Path], None]) -> pathlib.Path:
    folder = PLACE / tag.rpartition(":")[2]
    with tempfile.TemporaryDirectory() as temporary:
        context = pathlib.Path(temporary)
        make_context(context)
        inputs = b"".join(path.read_bytes() for path in sorted(context.rglob("*")) if path.is_file())
        archive = folder / f"{hashlib.sha256(inputs).hexdigest()[:16]}.tar"
        if not archive.exists():
            shutil.rmtree(folder, ignore_errors=True)
            folder.mkdir(parents=True)
            builder = image_builder.choose(tag)
            builder.build(context, image_builder.host_release())
            builder.save(folder / "new")
            (folder / "new").rename(archive)
    return archive


def _context_of_pause(context: pathlib.Path) -> None:
    """This image has the process that holds a pod's namespaces."""
    shutil.copy(shutil.which("catatonit"), context)
    (context / "deploy").mkdir()
    (context / "deploy" / "Dockerfile").write_text(
        'FROM scratch\nCOPY catatonit /\nENTRYPOINT ["/catatonit", "-P"]\n')


def _context_of_first_release(program: pathlib.Path, context: pathlib.Path) -> None:
    """That program refuses the variables that came later, and the chart needs none of the image's."""
    image_builder.context_of_program(program, context)
    dockerfile = context / "deploy" / "Dockerfile"
    dockerfile.write_text(re.sub(r"(?m)^ENV .*", "", dockerfile.read_text()))


def _context_of_restic(context: pathlib.Path) -> None:
    """This image stands in for that of restic's makers, with the same version in the same place."""
    shutil.copy(from_conda(conda_tools.RESTIC, "restic"), context)
    (context / "deploy").mkdir()
    (context / "deploy" / "Dockerfile").write_text("ARG DEBIAN\nFROM debian:${DEBIAN}-slim\nCOPY restic /usr/bin/\n")


def why_not() -> str:
    try:
        from_conda(conda_tools.RESTIC, "restic")
        from_conda(conda_tools.SEAWEEDFS, "weed")  # The sandbox could not install it.
    except unittest.SkipTest as reason:
        return str(reason)
    return "" if image_builder.host_release() else "only a program of Debian 12 or 13 fits the image"


def provide(godwit: pathlib.Path, folder: pathlib.Path) -> None:
    """Puts an archive of each image into the folder. Those of deploy/Dockerfile are named TAG.tar."""
    contexts = {CURRENT: functools.partial(image_builder.context_of_program, godwit), RESTIC: _context_of_restic}
    try:
        contexts[PREVIOUS] = functools.partial(_context_of_first_release, first_release_in(folder))
    except unittest.SkipTest as reason:
        print(reason)
    (folder / "pause.tar").hardlink_to(_archive(PAUSE_IMAGE, _context_of_pause))
    for tag, make_context in contexts.items():
        (folder / f"{tag}.tar").hardlink_to(_archive(f"{REPOSITORY}:{tag}", make_context))
