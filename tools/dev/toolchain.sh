# shellcheck shell=bash
# Godwit needs a newer g++, CMake and Node.js than Debian has. These functions take them from PATH,
# or else install them from conda-forge into build/toolchain.

readonly TOOLCHAIN="$TOP/build/toolchain"
export PATH="$TOOLCHAIN/bin:$PATH"

# Prints nothing if the program is missing or broken.
version_of() { "$1" --version 2>/dev/null | sed -nE '1s/.*[ v]([0-9]+(\.[0-9]+)+).*/\1/p' || true; }

# is_recent PROGRAM VERSION
is_recent() { printf '%s\n' "$2" "$(version_of "$1")" | sort --version-sort --check=quiet; }

# link_programs FOLDER NAME...
link_programs() {
  local name
  for name in "${@:2}"; do ln -sf "$1/bin/$name" "$TOOLCHAIN/bin/$name"; done
}

# As it comes, conda-forge's GCC builds for conda: with a C library of its own, and with its own
# folder in the run path of each program. Godwit links the libraries of the system.
link_gcc() {
  local name
  rm -f "$1"/lib/gcc/*/*/specs
  for name in gcc g++ cc c++; do
    printf '#!/usr/bin/env bash\nexec %q --sysroot=/ "$@"\n' "$1"/bin/*-gnu-"$name" >"$TOOLCHAIN/bin/$name"
    chmod +x "$TOOLCHAIN/bin/$name"
  done
  ln -sf "$1"/bin/*-gnu-gcov "$TOOLCHAIN/bin/gcov"
}

# require PROGRAM VERSION PACKAGE
require() {
  local found prefix="$TOOLCHAIN/$3"
  ! is_recent "$1" "$2" || return 0
  found="$(version_of "$1")"
  command -v micromamba >/dev/null ||
    die "Godwit needs $1 $2 or later, and PATH has ${found:-none}. Put a newer one first in PATH," \
      "or install micromamba, with which ./dev gets it from conda-forge. Then start again."
  say "installing $1 $2 from conda-forge into build/toolchain"
  mkdir -p "$TOOLCHAIN/bin"
  micromamba create --yes --prefix "$prefix" --override-channels --channel conda-forge "$3=$2" ||
    die "micromamba could not install $3=$2; the lines above say why"
  case "$1" in
    g++) link_gcc "$prefix" ;;
    cmake) link_programs "$prefix" cmake ctest ;;
    node) link_programs "$prefix" node npm ;;
  esac
  hash -r
  is_recent "$1" "$2" || die "the $1 in $prefix does not run"
}

# The arguments are groups of deploy/packages.txt.
require_toolchain() {
  local platform=linux-64
  [ "$(uname -m)" = x86_64 ] || platform="linux-$(uname -m)"
  case " $* " in *" build "*) require g++ 16 "gxx_impl_$platform" && require cmake 4.4 cmake ;; esac
  case " $* " in *" test-all "* | *" node "*) require node 26 nodejs ;; esac
}
