# shellcheck shell=bash
# These functions make what users install: the Debian packages, and all files of a release.

readonly RELEASE_HINT="the lines above say why; docs/operations/releases.md describes the steps"

verb_deb() {
  local -a prebuilt=()
  case "$*" in
    "") STEPS=4 prebuilt=(--prebuilt build/release) ;;
    --from-source) STEPS=2 ;;
    *) die "deb takes --from-source or nothing" ;;
  esac
  step "packages" "$PACKAGES_HINT" packages build package
  [ "${#prebuilt[@]}" -eq 0 ] || build_broker
  rm -rf build/deb
  step "make the packages in build/deb" "$RELEASE_HINT" \
    "$PYTHON" tools/deb.py --output build/deb "${prebuilt[@]}"
}

verb_release() {
  local -a needed=(build package)
  case "$*" in
    "") needed+=(image) ;;
    --no-image) ;;
    *) die "release takes --no-image or nothing" ;;
  esac
  STEPS=5
  step "packages" "$PACKAGES_HINT" packages "${needed[@]}"
  step "check commit and version" "$RELEASE_HINT" "$PYTHON" tools/release.py --check "$@"
  build_broker
  step "make the files in build/dist" "$RELEASE_HINT" "$PYTHON" tools/release.py "$@"
}
