# shellcheck shell=bash
# These functions configure and compile a preset, and start what they have built.

# One job a processor, but 2 GiB of memory for each.
jobs_max() {
  local processors memory
  processors="$(nproc)"
  memory=$(($(awk '/^MemTotal:/ { print $2 }' /proc/meminfo) / 1024 / 1024 / 2))
  [ "$memory" -ge 1 ] || memory=1
  say $((processors < memory ? processors : memory))
}

# Two builds in one directory would break each other; the second one waits.
locked() {
  local preset="$1"
  shift
  mkdir -p build
  flock "build/.$preset.lock" "$@"
}

# Debian's libraries fit Debian's tools, and a tool of the same name may hide one of these.
stop_if_a_tool_is_foreign() {
  local tool found
  for tool in protoc pkg-config; do
    found="$(command -v "$tool")" || continue
    [ ! -e "/usr/bin/$tool" ] || [ "$found" -ef "/usr/bin/$tool" ] ||
      die "the build used $found, which comes before /usr/bin/$tool in PATH. Take its folder out" \
        "of PATH, remove the folder build, and start again."
  done
}

# Names the cause of a failed build if it lies in the machine and not in the source.
explain_failed_build() {
  stop_if_disk_is_full "$TOP" "$TOP/build" "${TMPDIR:-/tmp}" "$(ccache -k cache_dir 2>/dev/null)"
  stop_if_a_tool_is_foreign
  return 1
}

configure() {
  locked "$1" cmake --preset "$1" --log-level=WARNING >/dev/null || explain_failed_build
}

compile() {
  local preset="$1"
  shift
  locked "$preset" cmake --build "build/$preset" -j "$(jobs_max)" --target "$@" ||
    explain_failed_build
}

readonly CONFIGURE_HINT="CMake did not like a CMakeLists.txt; when nothing else helps: rm -rf build"
readonly BUILD_HINT="the first \`error:\` above says where; after a change, the same command again"

configure_and_compile() {
  local preset="$1"
  shift
  step "configure $preset" "$CONFIGURE_HINT" configure "$preset"
  step "build $preset: $*" "$BUILD_HINT" compile "$preset" "$@"
}

default_targets() {
  case "$1" in
    release) say all ;;
    mutants) say simulators ;;
    parsers) say parser_tests ;;
    fuzz) say fuzz_targets ;;
    *) say "all unit_tests fuzz_targets" ;;
  esac
}

verb_build() {
  local preset="${1:-debug}"
  [ $# -eq 0 ] || shift
  local groups="build"
  [ "$preset" = release ] || groups="build test"
  STEPS=3
  # shellcheck disable=SC2086
  step "packages" "$PACKAGES_HINT" packages $groups
  if [ $# -eq 0 ]; then
    # shellcheck disable=SC2046
    set -- $(default_targets "$preset")
  fi
  configure_and_compile "$preset" "$@"
}

# A checkout of its own, built by its own ./dev. Only the path goes to standard output.
# A commit without tools/dev/toolchain.sh is written for Debian's own compiler and CMake.
verb_previous() {
  [ $# -eq 1 ] || die "previous takes one commit"
  local commit folder
  commit="$(git rev-parse --verify --quiet "$1^{commit}")" || die "there is no commit \`$1\`"
  folder="build/previous/${commit:0:12}"
  [ -d "$folder/.git" ] || git clone --quiet --shared --no-checkout "$TOP" "$folder"
  git -C "$folder" checkout --quiet --force --detach "$commit"
  local path="$PATH"
  [ -e "$folder/tools/dev/toolchain.sh" ] || path="/usr/bin:$PATH"
  PATH="$path" "$folder/dev" build release godwit >&2 || die "commit $commit does not build"
  say "$TOP/$folder/build/release/bin/godwit"
}

readonly RELEASE_BINARY="$TOP/build/release/bin/godwit"

# Only a first build is long enough to need an estimate.
compile_broker() {
  local object
  local -a missing=()
  while read -r object; do
    [ -e "build/release/$object" ] || missing+=("$object")
  done < <(ninja -C build/release -t inputs godwit | grep '\.o$')
  if [ "${#missing[@]}" -eq 0 ]; then
    compile release godwit
  else
    NINJA_STATUS='[%f/%t] ' compile release godwit | show_progress "${missing[@]}"
  fi
}

build_broker() {
  step "configure build/release" "$CONFIGURE_HINT" configure release
  step "compile the broker" "$BUILD_HINT" compile_broker
}

prepare_broker() {
  STEPS=3
  step "install the Debian packages that are missing" "$PACKAGES_HINT" packages build run
  build_broker
}

# port_is_taken tcp|udp PORT. The state of a listener is 0A, and that of an unconnected UDP socket 07.
port_is_taken() {
  grep -qsE ":$(printf %04X "$2") [0:]+ 0[A7] " "/proc/net/$1" "/proc/net/${1}6"
}

verb_run() {
  local listener kind protocol port
  prepare_broker
  if (($# == 0)); then
    # Other programs may have these ports, and that must not stop the first start.
    for listener in "http tcp 8080" "coap udp 5683" "amqp tcp 5672"; do
      read -r kind protocol port <<<"$listener"
      if port_is_taken "$protocol" "$port"; then
        say "Port $port is taken. For another one, add --set listener.$kind.bind=localhost:PORT."
      else
        set -- "$@" --set "listener.$kind.bind=localhost:$port"
      fi
    done
    set -- "$@" --set connector.name=demo --set connector.kind=history --set 'connector.out=demo/#' \
      --set connector.queue_messages_max=100000 --set connector.queue_bytes_max=16MiB
  fi
  say "starting: build/release/bin/godwit serve --development $*"
  say "Ctrl-C stops it. Its two \`hint\` lines are commands to try in other terminals."
  exec "$RELEASE_BINARY" serve --development "$@"
}

verb_cluster() {
  prepare_broker
  exec "$PYTHON" tools/local_cluster.py --godwit "$RELEASE_BINARY" "$@"
}
