#!/bin/sh
# from_outside.sh [WAY...]: builds tests/deploy/consumer, which clones and compiles the last commit,
# and runs its test. The ways are FetchContent and ExternalProject, and each is a whole build.
set -eu

cd "$(dirname "$0")/../.."
[ $# -gt 0 ] || set -- FetchContent ExternalProject
CMAKE_BUILD_PARALLEL_LEVEL="$(nproc)"
export CMAKE_BUILD_PARALLEL_LEVEL
commit="$(git rev-parse HEAD)"
# The broker takes every variable with this prefix for one of its options.
for name in $(env | sed -n 's/^\(GODWIT_[A-Z0-9_]*\)=.*/\1/p'); do
  unset "$name"
done

for way in "$@"; do
  case "$way" in
    FetchContent) program=_deps/godwit-build/bin/godwit ;;
    ExternalProject) program=godwit/bin/godwit ;;
    *) echo "from_outside.sh: the ways are FetchContent and ExternalProject" >&2 && exit 2 ;;
  esac
  build="build/outside/$way"
  rm -rf "$build"
  cmake -S tests/deploy/consumer -B "$build" "-DWAY=$way" "-DURL=file://$PWD" "-DTAG=$commit"
  cmake --build "$build"
  ctest --test-dir "$build" --output-on-failure --no-tests=error
  "$build/$program" version | grep "($(printf %.12s "$commit"), release)"
done
