#!/bin/sh
# image_files.sh PROGRAM FOLDER: puts into the folder what the last stage of the Dockerfile takes.
# These are the stripped program, its health check, its licence, and the packages of the libraries
# that it links.
set -eu

top="$(dirname "$0")/.."
install -D --strip "$1" "$2/debian/godwit/usr/bin/godwit"
cp "$top/LICENSE" "$top/NOTICE" "$2"
install "$top/deploy/health_check.sh" "$2/godwit-health-check"
cd "$2"
# dpkg-shlibdeps works only in what looks like the build of a package.
mkdir debian/godwit/DEBIAN
touch debian/control
found="$(dpkg-shlibdeps -O debian/godwit/usr/bin/godwit)"
echo "${found#shlibs:Depends=}" >depends
mv debian/godwit/usr/bin/godwit .
rm -r debian
