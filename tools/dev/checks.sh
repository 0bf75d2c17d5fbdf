# shellcheck shell=bash
# These checks read the source and run none of it: format, rules and linters.

# files_like PATTERN...
files_like() {
  git ls-files -co --exclude-standard -- "$@" | while read -r file; do
    [ ! -f "$file" ] || printf '%s\n' "$file"
  done
}

source_files() { files_like '*.h' '*.cc'; }

check_format() {
  local found
  found="$(source_files | xargs -r -d '\n' clang-format-22 --dry-run 2>&1 |
    sed -nE 's/^([^: ]+):[0-9]+:[0-9]+: .*/\1: not formatted/p' | uniq)"
  [ -z "$found" ] || { say "$found" && return 1; }
}

# The files of tools/dev share their variables, so each is read together with the others.
check_shell() {
  cat dev tools/dev/*.sh |
    shellcheck - .ci/run cmake/with-broker deploy/*.sh deploy/debian/godwit.post* tests/deploy/*.sh \
      deploy/helm/files/*.sh tests/k8s/kube/*.sh
}

# flake8 looks for mistakes in all Python and leaves its layout alone. mypy reads the tools, which
# it must not find on the path: it would take them for libraries, and hide their errors.
check_python() {
  files_like '*.py' | xargs -r -d '\n' "$PYTHON" -m flake8 --select=F,E7,E9,W6 &&
    env -u PYTHONPATH "$PYTHON" -m mypy --cache-dir=build/mypy --no-error-summary tools
}

# With the headers that are made of schemas.
configure_tidy() { configure tidy && compile tidy room_proto >/dev/null; }

# clang-tidy on the files named on standard input. A header is read through its source file.
clang_tidy() {
  sort -u | xargs -r -d '\n' -n 1 -P "$(jobs_max)" \
    clang-tidy-22 --quiet -p build/tidy 2>&1 |
    sed -E '/^[0-9]+ warnings? (and [0-9]+ errors? )?generated|^Suppressed |^Use -header-filter/d'
}

changed_files() {
  { git diff --name-only HEAD && git ls-files -o --exclude-standard; } 2>/dev/null
}

for_clang_tidy() {
  local file
  while read -r file; do
    [ -f "$file" ] || continue
    case "$file" in
      *.cc) printf '%s\n' "$file" ;;
      *.h) [ -f "${file%.h}.cc" ] && printf '%s\n' "${file%.h}.cc" || printf '%s\n' "$file" ;;
    esac
  done
}

tidy_changed() {
  if [ $# -gt 0 ]; then
    printf '%s\n' "$@" | for_clang_tidy | clang_tidy
  else
    changed_files | for_clang_tidy | clang_tidy
  fi
}

verb_check() {
  STEPS=6
  step "packages" "$PACKAGES_HINT" packages build test
  step "layers" "the table of allowed arrows is in tools/check_layers.py" tools/check_layers.py
  step "tidy rules" "docs/STYLE.md explains them" tools/tidy.py
  step "format" "./dev format" check_format
  step "configure tidy" "$CONFIGURE_HINT" configure_tidy
  step "clang-tidy" "the checks and names are in .clang-tidy" tidy_changed "$@"
}

readonly HEADERS_HINT="a header has to include what it uses"
check_headers() { "$PYTHON" tools/check_headers.py --jobs "$(jobs_max)" "$@"; }

check_tidy() { configure_tidy && "$PYTHON" tools/clang_tidy.py --jobs "$(jobs_max)" "$@"; }

verb_tidy() {
  STEPS=3
  step "packages" "$PACKAGES_HINT" packages build test
  step "clang-tidy" "the checks and names are in .clang-tidy" check_tidy
  step "headers alone" "$HEADERS_HINT" check_headers
}

verb_format() {
  if [ $# -gt 0 ]; then
    clang-format-22 -i "$@"
  else
    source_files | xargs -r -d '\n' clang-format-22 -i
  fi
}
