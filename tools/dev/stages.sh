# shellcheck shell=bash
# The stages of `./dev test`. Each is a function stage_<name> that builds what it needs.

readonly SIMULATORS=(raft_scenarios godwit_sim godwit_session_sim godwit_server_sim godwit_member_sim
  godwit_scale_sim godwit_node_sim godwit_cluster_sim godwit_storm_sim model_check_store model_check_nodes)
# The simulators are built once, with planted bugs that are all off until a flag names one.
readonly SIMULATORS_BIN=build/mutants/bin

build_release() { built release godwit godwit_load floor_relay failing_calls wall_clock; }
build_asan() { built asan unit_tests fuzz_targets; }
build_tsan() { built tsan threaded_tests; }
build_faults() { built release godwit godwit_load godwit_checker failing_calls wall_clock; }
build_bench-counts() { built release godwit_micro_counted; }

stage_layers() {
  checked "layers" tools/check_layers.py
  checked "tidy rules" tools/tidy.py
  checked "format (./dev format repairs it)" check_format
  checked "shellcheck" check_shell
  checked "flake8 and mypy" check_python
  checked "types of the page" check_page
  run_unittest tests/tools
}

stage_tidy() {
  needed "configure tidy" configure_tidy
  checked "clang-tidy on new files" tools/clang_tidy.py --jobs "$(jobs_max)"
}

stage_headers() { checked "headers alone" check_headers; }

# These tests of CTest have no real clock, so they may wait for a processor as long as it takes.
readonly PURE_TESTS='^(unit_(access|client|front.*|membership|shard_server|mqtt|raft|records|replica|routing|session|shard|storage)|fuzz_.*|.*_seeds|sim_checkers|raft_scenarios)$'

stage_asan() {
  build_asan
  run_ctest asan -R "$PURE_TESTS" --timeout 3600
}

stage_asan-io() {
  build_asan
  run_ctest asan -E "$PURE_TESTS" --timeout 600
}

stage_tsan() {
  build_tsan
  run_ctest tsan -L threaded --timeout 600
}

stage_release() {
  build_release
  checked "rooms linked alone" compile release link_tests
  checked "no planted bugs in the release" "$PYTHON" tests/sim/mutants.py --clean build/release
  needed "build client programs" "$PYTHON" tests/clients/matrix/build.py
  export GODWIT_BIN="$RELEASE_BINARY"
  run_unittest tests/clients
  run_unittest tests/conformance/wire
  run_unittest tests/deploy
}

stage_faults() {
  build_faults
  export GODWIT_BIN="$RELEASE_BINARY"
  run_unittest tests/faults
  run_unittest tests/checker
}

stage_bench-smoke() {
  build_release
  checked "bench smoke" "$PYTHON" tests/bench/run.py smoke --godwit "$RELEASE_BINARY"
}

# counts.toml has the reference. Under another compiler a difference is told and not judged.
stage_bench-counts() {
  build_bench-counts
  checked "bench counts" bench_counts check
}

# This stage reads the reports that the stages asan, asan-io, release and faults have left.
stage_conformance() {
  checked "conformance" "$PYTHON" tools/conformance.py --gaps --check docs/conformance.md
}

# searched NAME PROGRAM ARGUMENTS...: a search on all processors that counts as one test.
searched() { checked "$1" "$SIMULATORS_BIN/$2" "${@:3}" --jobs "$(jobs_max)"; }

# The model checker plays this many traces; `deep` plays ten times as many others.
readonly MODEL_TRACES=200000

stage_model() {
  built mutants "${SIMULATORS[@]}"
  searched "model checker: a node with a store" model_check_store --count "$MODEL_TRACES"
  searched "model checker: three nodes" model_check_nodes --count 4000
  checked "model checker: mutants" "$PYTHON" tests/model/mutants.py --jobs "$(jobs_max)"
}

# Scenarios come first: they take a second, and what they find is easy to read.
stage_sim() {
  built mutants "${SIMULATORS[@]}"
  checked "scenarios" "$SIMULATORS_BIN/raft_scenarios"
  searched "simulator: new seeds" godwit_sim --first "$(date +%s)" --count 20000
  searched "simulator: the same seeds as ever" godwit_sim --count 2000
  searched "simulator: sessions over crashes" godwit_session_sim --count 3000
  searched "simulator: replicas that come back by snapshots" godwit_server_sim --count 300
  searched "simulator: disks that vanish" godwit_member_sim --count 1500
  searched "simulator: nodes that come and go" godwit_scale_sim --count 400
  searched "simulator: a broker and its clients over crashes" godwit_node_sim --count 2500
  searched "simulator: three brokers and their clients" godwit_cluster_sim --count 1500
  searched "simulator: storms" godwit_storm_sim --count 16
  checked "simulator: a broker is the same twice" "$SIMULATORS_BIN/godwit_node_sim" --determinism 100
  checked "simulator: consensus is the same twice" "$SIMULATORS_BIN/godwit_sim" --determinism 300
  checked "simulator: a pointer that decides is noticed" notices_pointers
}

# This fault is in the simulator itself: what depends on addresses must not pass for determined.
notices_pointers() { ! "$SIMULATORS_BIN/godwit_sim" --determinism 20 --planted-chance; }

stage_mutants() {
  built mutants "${SIMULATORS[@]}"
  checked "planted bugs" "$PYTHON" tests/sim/mutants.py --jobs "$(jobs_max)"
}
