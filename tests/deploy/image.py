"""Builds the image of deploy/Dockerfile, checks it alone, and runs the pods of test_manifest.py from it.

    ./dev image                      compiles in the image, as `docker build` does for a user
    tests/deploy/image.py PROGRAM    takes a program of this machine, as `./dev release` does
"""

import os
import pathlib
import subprocess
import sys
import tempfile

import image_builder
import source_tree

HERE = pathlib.Path(__file__).resolve().parent


def main(program: str = "") -> int:
    if os.geteuid() != 0:
        print("image: network namespaces and the files of an image need root", file=sys.stderr)
        return 2
    builder = image_builder.choose("godwit")
    release = image_builder.host_release()
    with tempfile.TemporaryDirectory(dir=image_builder.PLACE) as folder:
        context, root = pathlib.Path(folder, "context"), pathlib.Path(folder, "root")
        if program and release:
            image_builder.context_of_program(pathlib.Path(program), context)
        else:
            source_tree.copy(context)
        builder.build(context, release or "12")
        root.mkdir()
        builder.unpack(root)
        archive = pathlib.Path(folder, "image.tar")
        builder.save(archive)
        environment = {**os.environ, "GODWIT_IMAGE_ROOT": str(root), "GODWIT_IMAGE_ARCHIVE": str(archive)}
        codes = [subprocess.run([sys.executable, HERE / name, "-v"], env=environment, check=False).returncode
                 for name in ("image_alone.py", "test_manifest.py")]
        return int(any(codes))


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:2]))
