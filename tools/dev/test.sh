# shellcheck shell=bash
# `./dev test` installs what the gate needs, and hands over to tools/run_tests.py.

# The tests of compatibility are not skipped in `all`, so it builds the releases that they lack.
build_releases() {
  local commits commit
  commits="$("$PYTHON" tests/kit/released.py)"
  for commit in $commits; do verb_previous "$commit"; done
}

# Starts ./dev again with these arguments, unless addresses are already fixed or cannot be. With the
# widest randomisation of addresses, a program with a sanitizer of clang 14 may crash at its start.
fix_addresses() {
  local fixed
  fixed="$(setarch -R cat /proc/self/personality 2>/dev/null)" || return 0
  if [ "$fixed" != "$(cat /proc/self/personality)" ]; then
    exec setarch -R "$TOP/dev" "$@"
  fi
}

verb_test() {
  fix_addresses test "$@"
  case " $* " in
    *" --list "* | *" --help "* | *" -h "*) ;;
    *" all "*) packages build run test && build_releases ;;
    *) packages build run test ;;
  esac
  exec "$PYTHON" tools/run_tests.py --jobs "$(jobs_max)" "$@"
}

verb_python() { exec "$PYTHON" "$@"; }
