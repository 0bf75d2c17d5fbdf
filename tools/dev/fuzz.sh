# shellcheck shell=bash
# These functions run the fuzz targets.

fuzz_names() {
  ninja -C build/fuzz -t targets all | sed -nE 's/^fuzz_([a-z0-9_]+): phony$/\1/p' |
    grep -vx targets | sort -u || true
}

fuzz_one() {
  local name="$1" runs="$2"
  local corpus="build/fuzz/corpus/$name" findings="build/fuzz/findings"
  mkdir -p "$corpus" "$findings" "tests/data/fuzz/$name"
  local -a options=(-runs="$runs" -timeout=10 -rss_limit_mb=2048 -print_final_stats=1
    -artifact_prefix="$findings/$name-")
  # With a corpus of small steps the usual schedule spends most of the time on itself.
  case "$name" in front | amqp | coap) options+=(-entropic=0) ;; esac
  [ ! -f "tests/fuzz/$name.dict" ] || options+=(-dict="tests/fuzz/$name.dict")
  "build/fuzz/bin/fuzz_$name" "${options[@]}" "$corpus" "tests/data/fuzz/$name"
}

fuzz_merge() {
  mkdir -p "build/fuzz/corpus/$1" "tests/data/fuzz/$1"
  "build/fuzz/bin/fuzz_$1" -merge=1 "tests/data/fuzz/$1" "build/fuzz/corpus/$1"
}

readonly FUZZ_HINT="the input is in build/fuzz/findings; run build/fuzz/bin/fuzz_<name> on it alone"

verb_fuzz() {
  local name="" runs=1000000 merge=no
  while [ $# -gt 0 ]; do
    case "$1" in
      --runs)
        [ $# -ge 2 ] || die "--runs needs a number"
        runs="$2"
        shift
        ;;
      --merge) merge=yes ;;
      -*) die "unknown option $1; see ./dev help" ;;
      *) name="$1" ;;
    esac
    shift
  done
  STEPS=$((${#name} > 0 ? 4 : 2))
  step "packages" "$PACKAGES_HINT" packages build test
  if [ -z "$name" ]; then
    step "configure fuzz" "$CONFIGURE_HINT" configure fuzz
    say "fuzz targets:" && fuzz_names
    return 0
  fi
  configure_and_compile fuzz "fuzz_$name"
  if [ "$merge" = yes ]; then
    step "merge $name" "$FUZZ_HINT" fuzz_merge "$name"
  else
    step "fuzz $name: $runs runs" "$FUZZ_HINT" fuzz_one "$name" "$runs"
  fi
}
