# shellcheck shell=bash
# These functions tell the user what happens: numbered steps, their times, and failures.

say() { printf '%s\n' "$*"; }
die() {
  printf 'dev: %s\n' "$*" >&2
  exit 1
}
clock() { printf '%d:%02d' $(($1 / 60)) $(($1 % 60)); }

STEP=0
STEPS=0

# step TITLE HINT COMMAND...: one numbered step with its time, and what to do when it fails.
step() {
  local title="$1" hint="$2" start=$SECONDS status=0
  shift 2
  STEP=$((STEP + 1))
  say "[$STEP/$STEPS] $title"
  "$@" || status=$?
  if [ "$status" -ne 0 ]; then
    say "[$STEP/$STEPS] $title: FAILED after $((SECONDS - start)) s" >&2
    say "dev: $hint" >&2
    exit "$status"
  fi
  say "[$STEP/$STEPS] $title: $((SECONDS - start)) s"
}

# A compiler that fails removes its unfinished files, so a full disk has some room afterwards.
readonly DISK_FULL_BELOW_MIB=200

stop_if_disk_is_full() {
  local folder free
  for folder in "$@"; do
    free="$(df --output=avail -BM "$folder" 2>/dev/null | tr -dc 0-9)" || continue
    [ "$free" -ge "$DISK_FULL_BELOW_MIB" ] ||
      die "the disk of $folder is full ($free MiB free). Make room and start again; what is" \
        "finished is kept. docs/building.md says how much room is needed."
  done
}
