# shellcheck shell=bash
# A stage runs its tests through these functions, which count them and remember failures.

# Each stage leaves its output here as <stage>.log.
readonly RESULTS="$TOP/build/test"
# All stages add lines `<passed> <failed> <name>` to this file.
COUNTS="$RESULTS/counts"
STAGE_FAILED=0

count() { printf '%s %s %s\n' "$1" "$2" "$3" >>"$COUNTS"; }

fail() {
  count 0 1 "$1"
  say "FAILED: $1"
  STAGE_FAILED=1
}

# checked NAME COMMAND...: the command counts as one test.
checked() {
  local start=$SECONDS
  if "${@:2}"; then
    count 1 0 "$1"
    say "passed in $(clock $((SECONDS - start))): $1"
  else
    fail "$1"
  fi
}

# needed NAME COMMAND...: the stage ends if the command fails.
needed() { ("${@:2}") || { fail "$1" && exit 1; }; }

# built PRESET TARGETS...
built() {
  needed "configure $1" configure "$1"
  needed "build $1" compile "$@"
}

# Address randomisation with many bits is too much for the thread sanitizer of g++ 12.
fixed_addresses() {
  if setarch "$(uname -m)" -R true 2>/dev/null; then
    setarch "$(uname -m)" -R "$@"
  else
    "$@"
  fi
}

# run_ctest PRESET CTEST-ARGUMENTS...: the reports of tests that it does not run stay.
run_ctest() {
  local preset="$1" status=0
  shift
  rm -f "build/$preset/ctest.xml"
  ctest --test-dir "build/$preset" -N "$@" |
    sed -nE "s|^ *Test +#[0-9]+: (.*)|build/$preset/gtest/\1.xml|p" | xargs rm -f
  fixed_addresses ctest --test-dir "build/$preset" -j "$(jobs_max)" --output-on-failure \
    --output-junit "$TOP/build/$preset/ctest.xml" "$@" || status=1
  "$PYTHON" tools/count_tests.py ctest "build/$preset" >>"$COUNTS" || status=1
  [ "$status" -eq 0 ] || STAGE_FAILED=1
}

run_unittest() {
  local folder="$1" log status=0
  log="build/unittest-$(basename "$folder").log"
  "$PYTHON" -m unittest discover -s "$folder" -v 2>&1 | tee "$log" || status=1
  "$PYTHON" tools/count_tests.py unittest "$log" "$folder" >>"$COUNTS" || status=1
  [ "$status" -eq 0 ] || STAGE_FAILED=1
}
