# shellcheck shell=bash
# These functions measure which lines the fuzzers and the tests reach.

readonly COVERED="broker/mqtt broker/session broker/routing"
readonly COVERAGE_LEAST=95

replay_corpora() {
  local name
  find build/coverage -name '*.gcda' -delete
  for name in $(cd tests/data/fuzz && ls); do
    mkdir -p "build/fuzz/corpus/$name"
    "build/coverage/bin/fuzz_$name" "tests/data/fuzz/$name" "build/fuzz/corpus/$name" >/dev/null ||
      return 1
  done
}

report_coverage() {
  # shellcheck disable=SC2086  # a list of words
  "$PYTHON" tools/coverage.py build/coverage --least "$COVERAGE_LEAST" "$@" $COVERED
}

run_all_for_coverage() {
  ctest --test-dir build/coverage -j "$(jobs_max)" --output-on-failure -L unit &&
    build/coverage/bin/model_check_store --count 5000
}

readonly COVERAGE_HINT="tools/coverage.py build/coverage --lines broker/mqtt names the lines"

verb_coverage() {
  STEPS=7
  step "packages" "$PACKAGES_HINT" packages build test
  configure_and_compile coverage unit_tests fuzz_targets model_check_store
  step "replay the fuzzers' inputs" "run the program of that name on the input" replay_corpora
  step "lines that the fuzzers reach" "$COVERAGE_HINT" report_coverage
  step "unit tests and model checker" "./dev test units says more" run_all_for_coverage
  step "lines that all of them reach" "$COVERAGE_HINT" report_coverage
}
