# shellcheck shell=bash
# `./dev test` runs its stages in two lanes, so that no processor idles while a test waits.

# These stages wait for real clients and timers most of the time.
readonly WAITING_STAGES="layers release bench-smoke"
# These know no real clock. They run meanwhile, on processor time that nothing else wants.
readonly BACKGROUND_STAGES="model sim mutants headers tidy bench-counts asan"
# These come last and have the machine to themselves, because they make load or judge times. The
# background lane compiles them beforehand.
readonly QUIET_STAGES="asan-io tsan faults conformance"
readonly STAGES="$WAITING_STAGES $BACKGROUND_STAGES $QUIET_STAGES"

readonly TEST_SECONDS_WARNED=3600
readonly FAILURE_LINES_MAX=60

# among WANTED STAGES: prints those of the stages that are wanted.
among() {
  local stage
  for stage in $2; do
    [[ " $1 " != *" $stage "* ]] || printf '%s ' "$stage"
  done
}

run_stage() {
  "stage_$1"
  exit "$STAGE_FAILED"
}

# timed_stage STAGE [silent]: runs it as a process of its own. Only success leaves <stage>.passed.
timed_stage() {
  local stage="$1" start=$SECONDS outcome=passed
  if [ $# -eq 1 ]; then
    say "==== $stage"
    "$TOP/dev" run-stage "$stage" 2>&1 | tee "$RESULTS/$stage.log" || outcome=FAILED
  else
    "$TOP/dev" run-stage "$stage" >"$RESULTS/$stage.log" 2>&1 || outcome=FAILED
  fi
  say "==== $stage: $outcome in $(clock $((SECONDS - start)))" | tee "$RESULTS/$stage.$outcome"
}

# set_session_niceness PID NICENESS: where the kernel shares time among sessions first, only this
# makes a process yield to the brokers of the tests, which have sessions of their own.
set_session_niceness() { { say "$2" >"/proc/$1/autogroup"; } 2>/dev/null || true; }

run_background() {
  local stage
  set_session_niceness $$ 19
  for stage in $(among "$*" "$BACKGROUND_STAGES"); do
    timed_stage "$stage" silent
  done
  for stage in $(among "$*" "$QUIET_STAGES"); do
    if declare -F "build_$stage" >/dev/null; then
      say "==== $stage: compiling in the background"
      # The stage itself builds again, and counts and shows a failure then.
      (COUNTS=/dev/null "build_$stage") >"$RESULTS/$stage.log" 2>&1 || true
    fi
  done
}

BACKGROUND=""

# The lane is a session of its own, so that all of it ends with this script.
start_background() {
  local -a yielding=(chrt --idle 0)
  "${yielding[@]}" true 2>/dev/null || yielding=(nice -n 19)
  say "==== in the background: $(among "$1" "$BACKGROUND_STAGES")(output in build/test)"
  setsid "${yielding[@]}" "$TOP/dev" run-background "$1" </dev/null &
  BACKGROUND=$!
  trap 'kill -- "-$BACKGROUND" 2>/dev/null' EXIT
}

run_stages() {
  local stage
  if [[ "$1" != *" "* ]]; then
    timed_stage "$1"
    return
  fi
  start_background "$1"
  for stage in $(among "$1" "$WAITING_STAGES"); do timed_stage "$stage"; done
  say "==== waiting for the background"
  set_session_niceness "$BACKGROUND" 0
  wait "$BACKGROUND" || true
  trap - EXIT
  for stage in $(among "$1" "$QUIET_STAGES"); do timed_stage "$stage"; done
}

# Repeats what a stage said about its failures, because readers of a long log begin at its end.
show_failures() {
  local log="$RESULTS/$1.log"
  say "==== from build/test/$1.log"
  { grep -aE -B3 -A25 '^(FAIL|ERROR|FAILED): |: Failure$|Sanitizer|error: |SURVIVES|survives' "$log" ||
    tail "$log"; } 2>&1 | sed -n "1,${FAILURE_LINES_MAX}p" | cut -c1-300 || true
}

# summarise STAGES SECONDS: fails unless each of the stages has passed.
summarise() {
  local stage failed=""
  for stage in $1; do
    if [ ! -e "$RESULTS/$stage.passed" ]; then
      failed="$failed $stage"
    elif [ "$stage" != "$1" ]; then
      cat "$RESULTS/$stage.passed"
    fi
  done
  for stage in $failed; do show_failures "$stage"; done
  say "==== $(clock "$2") in all"
  [ "$2" -le "$TEST_SECONDS_WARNED" ] ||
    say "WARNING: the tests took longer than an hour; docs/building.md has the usual times"
  awk '$2 > 0 { name = $0; sub(/^[0-9]+ [0-9]+ /, "", name); print "failed: " name }' "$COUNTS"
  [ -z "$failed" ] || say "failed stages:$failed (each runs alone: ./dev test <stage>)"
  awk '{ passed += $1; failed += $2 } END { print passed + 0 " passed, " failed + 0 " failed" }' \
    "$COUNTS"
  [ -z "$failed" ]
}

verb_test() {
  local stages="${*:-$STAGES}" stage start=$SECONDS
  for stage in $stages; do
    [ -n "$(among "$stage" "$STAGES")" ] || die "no stage \`$stage\`; the stages are: $STAGES"
  done
  packages build run test || die "$PACKAGES_HINT"
  say "==== packages: $(clock $((SECONDS - start)))"
  # A test must not see a tree with half of its rooms and call that a success.
  export GODWIT_COMPLETE=1
  mkdir -p "$RESULTS"
  rm -f "$RESULTS"/*.passed "$RESULTS"/*.FAILED
  : >"$COUNTS"
  run_stages "$stages"
  summarise "$stages" $((SECONDS - start))
}
