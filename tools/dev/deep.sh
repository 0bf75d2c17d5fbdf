# shellcheck shell=bash
# These tests take hours, so `./dev test all` leaves them out.

deep_tsan() {
  ctest --test-dir build/tsan -j "$(jobs_max)" --output-on-failure -L unit
}

deep_tsan_clients() {
  local folder status=0
  for folder in $(dirname tests/clients/*/test_*.py | uniq); do
    GODWIT_BIN="$TOP/build/tsan/bin/godwit" GODWIT_TEST_DEADLINE="${GODWIT_TEST_DEADLINE:-90}" \
      "$PYTHON" -m unittest discover -s "$folder" || status=1
  done
  return "$status"
}

deep_fuzz() {
  mkdir -p build/fuzz/logs
  # shellcheck disable=SC2016  # the inner shell expands them
  fuzz_names | xargs -r -n 1 -P 2 bash -c '
    if "$0" run-fuzz "$1" >"build/fuzz/logs/$1.log" 2>&1; then
      echo "fuzz $1: no finding"
    else
      echo "fuzz $1: FAILED, see build/fuzz/logs/$1.log"
      tail -n 30 "build/fuzz/logs/$1.log"
      exit 1
    fi' "$TOP/dev"
}

# These two search with the release build, whose objects are those of the program itself.
deep_model() {
  build/release/bin/model_check_store --first "$(date +%s)000" --count 2000000 --jobs "$(jobs_max)"
}

deep_sim() {
  build/release/bin/godwit_sim --first "$(date +%s)000" --minutes 60 --jobs "$(jobs_max)"
}

deep_tidy() { source_files | for_clang_tidy | clang_tidy; }

verb_deep() {
  STEPS=20
  step "packages" "$PACKAGES_HINT" packages build run test test-all image
  configure_and_compile tsan unit_tests godwit
  step "unit tests under TSan" "the report above names both threads" deep_tsan
  step "client tests under TSan" "the report above names both threads" deep_tsan_clients
  configure_and_compile fuzz fuzz_targets
  step "fuzz every target: 10000000 runs" "$FUZZ_HINT" deep_fuzz
  configure_and_compile release model_check_store godwit_sim godwit godwit_load failing_calls \
    wall_clock godwit_checker
  step "model checker: 2000000 traces" \
    "build/release/bin/model_check_store --seed N tells the trace" deep_model
  step "simulator: an hour" "./dev sim --seed N tells the run" deep_sim
  step "faults: half an hour" "$FAULTS_HINT" faults --hours 0.5
  step "a cluster under attack: half an hour" "$CHECKER_HINT" check_cluster --seconds 1800
  step "the image" "$IMAGE_HINT" "$PYTHON" tests/deploy/image.py
  step "builds in another project" "$BUILD_HINT" tests/deploy/from_outside.sh
  step "Debian 13 in a chroot" "$BUILD_HINT" as_root ./dev python tests/deploy/other_debian.py
  step "all headers alone" "$HEADERS_HINT" check_headers
  step "configure tidy" "$CONFIGURE_HINT" configure_tidy
  step "clang-tidy on the whole tree" "the checks and names are in .clang-tidy" deep_tidy
}
