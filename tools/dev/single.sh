# shellcheck shell=bash
# These verbs run one kind of test alone, with arguments of the user.

verb_conformance() {
  local status=0
  [ "${1:-}" = --last ] || "$TOP/dev" test units units-io parsers wire clients || status=1
  "$PYTHON" tools/conformance.py --write docs/conformance.md || status=1
  return "$status"
}

# run.py starts as a module, because the clients.py beside it would hide the package `clients`.
verb_clients() {
  STEPS=5
  step "packages" "$PACKAGES_HINT" packages build run test test-all
  configure_and_compile release godwit
  step "build client programs" "what they need is in deploy/packages.txt and package-lock.json" \
    "$PYTHON" tests/clients/matrix/build.py
  step "try the clients" "tests/clients/matrix/README.md says how to try one alone" \
    env GODWIT_BIN="$RELEASE_BINARY" "$PYTHON" -m clients.matrix.run "$@"
}

readonly IMAGE_HINT="build/image keeps what was made; without it the next time begins anew"

verb_image() {
  STEPS=2
  step "packages" "$PACKAGES_HINT" packages test test-all image
  step "build and try the image" "$IMAGE_HINT" "$PYTHON" tests/deploy/image.py
}

verb_k8s() {
  STEPS=4
  step "packages" "$PACKAGES_HINT" packages build run test test-all image k8s
  configure_and_compile release godwit godwit_checker
  step "k8s $*" "tests/k8s/README.md says what is needed, and where the logs are" \
    "$PYTHON" tests/k8s/run.py "$@"
}

verb_sim() {
  [ $# -gt 0 ] || set -- --minutes 1
  STEPS=4
  step "packages" "$PACKAGES_HINT" packages build test
  configure_and_compile mutants godwit_sim
  case " $* " in
    *" --seed "*) ;;
    *) set -- --jobs "$(jobs_max)" "$@" ;;
  esac
  step "simulate $*" "./dev sim --seed N tells what happened in it; docs/internals/raft.md" \
    build/mutants/bin/godwit_sim "$@"
}

verb_search() {
  local minutes=10
  if [[ ${1-} == [0-9]* ]]; then
    minutes=$1
    shift
  fi
  [[ " $* " == *" --first"* ]] || set -- --first "$(date +%s)000" "$@"
  [[ " $* " == *" --jobs"* ]] || set -- --jobs "$(nproc)" "$@"
  [[ " $* " == *" --count"* || " $* " == *" --minutes"* ]] || set -- --minutes "$minutes" "$@"
  STEPS=4
  step "packages" "$PACKAGES_HINT" packages build test
  configure_and_compile mutants godwit_cluster_sim
  step "search $*" "./dev search --script FILE tells what happened; tests/sim/cluster/README.md" \
    build/mutants/bin/godwit_cluster_sim "$@"
}

verb_scenarios() {
  STEPS=4
  step "packages" "$PACKAGES_HINT" packages build test
  configure_and_compile mutants raft_scenarios
  step "scenarios" "if the new answer is right, ./dev scenarios --rewrite takes it" \
    build/mutants/bin/raft_scenarios "$@"
}

verb_mutants() {
  STEPS=4
  step "packages" "$PACKAGES_HINT" packages build test
  configure_and_compile mutants simulators
  step "planted bugs" "one that survives needs a scenario, or a simulator that goes there" \
    "$PYTHON" tests/sim/mutants.py "$@"
}

# What was found adds up in a file: nothing lost in twenty deaths says little, in thousands a lot.
faults() {
  "$PYTHON" tests/faults/run.py "$@" --godwit "$RELEASE_BINARY" --counts build/faults/counts.json
}
readonly FAULTS_HINT="tests/faults/README.md says how to read the table and the journal"

verb_faults() {
  STEPS=4
  step "packages" "$PACKAGES_HINT" packages build run test
  configure_and_compile release godwit godwit_load failing_calls wall_clock
  step "faults $*" "$FAULTS_HINT" faults "$@"
}

readonly CHECKER_HINT="the lines above say who missed what; tests/checker/README.md how to go on"

check_cluster() {
  "$PYTHON" tests/checker/run.py "$@" --godwit "$RELEASE_BINARY" --counts build/checker/counts.json
}

verb_check-cluster() {
  STEPS=4
  step "packages" "$PACKAGES_HINT" packages build run test
  configure_and_compile release godwit godwit_checker godwit_load failing_calls wall_clock
  step "check-cluster $*" "$CHECKER_HINT" check_cluster "$@"
}

# With --godwit, the caller has the program already.
verb_soak() {
  STEPS=4
  [[ " $*" != *" --godwit"* ]] || STEPS=2
  step "packages" "$PACKAGES_HINT" packages build run test
  [ "$STEPS" -eq 2 ] || configure_and_compile release godwit
  # The soak replaces this shell, so that a signal reaches it and it judges what it has.
  say "[$STEPS/$STEPS] soak $*"
  exec "$PYTHON" tests/soak/run.py "$@"
}
