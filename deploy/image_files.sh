#!/bin/sh
# image_files.sh PROGRAM FOLDER: puts into the folder what the last stage of the Dockerfile takes.
# These are the stripped program with its own libstdc++, its health check, its licence, and the
# packages of the other libraries that it links.
set -eu

top="$(dirname "$0")/.."
install -D --strip "$1" "$2/debian/godwit/usr/bin/godwit"
library="$(dirname "$1")/../lib/godwit/libstdc++.so.6"
mkdir -p "$2/debian/godwit/usr/lib/godwit"
[ ! -e "$library" ] || install --strip -m 644 "$library" "$2/debian/godwit/usr/lib/godwit"
cp "$top/LICENSE" "$top/NOTICE" "$2"
install "$top/deploy/health_check.sh" "$2/godwit-health-check"
cd "$2"
# dpkg-shlibdeps works only in what looks like the build of a package.
mkdir debian/godwit/DEBIAN
touch debian/control
# The libraries are those of the system, even where the loader prefers the compiler's.
found="$(dpkg-shlibdeps -O "-l/lib/$(dpkg-architecture -qDEB_HOST_MULTIARCH)" debian/godwit/usr/bin/godwit)"
echo "${found#shlibs:Depends=}" >depends
mv debian/godwit/usr/bin/godwit debian/godwit/usr/lib .
rm -r debian
