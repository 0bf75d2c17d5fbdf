# shellcheck shell=bash
# These functions measure the release build.

bench_counts() { "$PYTHON" tests/bench/micro/counts.py "$1" --jobs "$(jobs_max)"; }

# Debian would start RabbitMQ and Erlang's name server at the next boot, on all addresses. Those that
# were installed before stay as they are.
bench_peer_packages() {
  local units=()
  command -v epmd >/dev/null || units+=(epmd.socket epmd.service)
  [ -e /usr/sbin/rabbitmq-server ] || units+=(rabbitmq-server.service)
  packages bench-peers || return
  if [ ${#units[@]} -gt 0 ] && [ -d /run/systemd/system ]; then
    as_root systemctl disable -q "${units[@]}"
  fi
}

# verb_bench [quick|full|smoke|storm|fleet|steady|edge|nodes|groups|threads|connectors|logins|--check|--accept|micro]
#   [further arguments of the program behind it]
verb_bench() {
  [ $# -gt 0 ] || set -- quick
  STEPS=4
  step "packages" "$PACKAGES_HINT" packages build run test test-all
  case "$1" in
    --check)
      configure_and_compile release godwit_micro_counted
      step "instruction counts" "the lines above say what grew and how to go on" bench_counts check
      ;;
    --accept)
      configure_and_compile release godwit_micro_counted
      step "instruction counts" "the line above says why there are none" bench_counts accept
      ;;
    micro)
      configure_and_compile release godwit_micro
      step "small benchmarks" "godwit_micro --help lists the options" \
        build/release/bin/godwit_micro "${@:2}"
      ;;
    storm)
      configure_and_compile release godwit godwit_load
      step "storms" "the lines above say where a leader or a message was lost" \
        "$PYTHON" tests/bench/storm.py "${@:2}" --godwit "$RELEASE_BINARY"
      ;;
    fleet)
      if [[ " $* " == *" --peers "* ]]; then
        STEPS=5
        step "packages of the peers" "$PACKAGES_HINT" bench_peer_packages
      fi
      configure_and_compile release godwit godwit_load
      step "costs of a fleet" "the lines above say which load has failed, and why" \
        "$PYTHON" tests/bench/fleet.py --godwit "$RELEASE_BINARY" "${@:2}"
      ;;
    steady)
      configure_and_compile release godwit godwit_load floor_relay
      step "costs of a steady fleet" "the lines above say which load has failed, and why" \
        "$PYTHON" tests/bench/steady_fleet.py --godwit "$RELEASE_BINARY" "${@:2}"
      ;;
    edge)
      configure_and_compile release godwit godwit_load
      step "edge nodes" "the lines above say which part has failed, and why" \
        "$PYTHON" tests/bench/edge.py --godwit "$RELEASE_BINARY" "${@:2}"
      ;;
    nodes)
      configure_and_compile release godwit godwit_load
      step "the work of a node" "the lines above say which cluster has failed, and why" \
        "$PYTHON" tests/bench/node_work.py --godwit "$RELEASE_BINARY" "${@:2}"
      ;;
    large)
      configure_and_compile release godwit godwit_load
      step "the large run" "the last line above says what has failed" \
        "$PYTHON" tests/bench/large_run.py --godwit "$RELEASE_BINARY" "${@:2}"
      ;;
    groups)
      configure_and_compile release godwit godwit_load
      step "shared groups" "the lines above say which program has failed, and why" \
        "$PYTHON" tests/bench/groups.py --godwit "$RELEASE_BINARY" "${@:2}"
      ;;
    connectors)
      configure_and_compile release godwit godwit_load
      step "connectors" "the lines above say what has failed" \
        "$PYTHON" tests/bench/connector_costs.py --godwit "$RELEASE_BINARY" "${@:2}"
      ;;
    logins)
      configure_and_compile release godwit
      step "logins after a restart" "the lines above say what has failed" \
        "$PYTHON" tests/bench/logins.py --godwit "$RELEASE_BINARY" "${@:2}"
      ;;
    threads)
      configure_and_compile release godwit
      step "threads" "the line above says what has failed" \
        "$PYTHON" tests/bench/threads.py --godwit "$RELEASE_BINARY" "${@:2}"
      ;;
    *)
      configure_and_compile release godwit godwit_load floor_relay
      step "bench $*" "a lost message is a bug of the broker or of the bench; both are ours" \
        "$PYTHON" tests/bench/run.py "$@" --godwit "$RELEASE_BINARY"
      ;;
  esac
}
