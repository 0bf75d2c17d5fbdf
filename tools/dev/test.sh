# shellcheck shell=bash
# `./dev test` installs what the gate needs, and hands over to tools/run_tests.py.

# The tests of compatibility are not skipped in `all`, so it builds the releases that they lack.
build_releases() {
  local commits commit
  commits="$("$PYTHON" tests/kit/released.py)"
  for commit in $commits; do verb_previous "$commit"; done
}

verb_test() {
  case " $* " in
    *" --list "* | *" --help "* | *" -h "*) ;;
    *" all "*) packages build run test && build_releases ;;
    *) packages build run test ;;
  esac
  exec "$PYTHON" tools/run_tests.py --jobs "$(jobs_max)" "$@"
}

verb_python() { exec "$PYTHON" "$@"; }
