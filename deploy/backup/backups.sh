#!/bin/sh
# Keeps the backups of Godwit in a repository of restic. The chart and the systemd unit both run
# this script, and docs/operations/scheduled-backups.md explains its variables.
#
#   init                     creates the repository, unless it exists
#   save                     makes a backup, uploads it, reads it back, and removes old ones
#   list                     prints the snapshots of all names
#   identify SNAPSHOT        prints its id, its cluster.id and its number of shards
#   restore SNAPSHOT FOLDER  makes a store of it; further words go to `godwit restore`
#
# SNAPSHOT is an id, or `latest` for the newest one of $BACKUP_NAME.
set -euf
umask 077

: "${BACKUP_NAME:=godwit}" "${BACKUP_URL:=http://localhost:9883}" "${BACKUP_ANSWER_SECONDS:=120}"
# restic takes a lock for stale after 30 minutes.
: "${BACKUP_LOCK_SECONDS:=2100}"

fail() { printf '%s\n' "$*" >&2 && exit 1; }

# Reading takes no lock, so it needs no right to write, and no stale lock holds up a restore.
look() { timeout "$BACKUP_ANSWER_SECONDS" restic ${RESTIC_CACERT:+--cacert "$RESTIC_CACERT"} --no-lock "$@"; }
# Without `--quiet`, restic prints notices into the data, as when it has met the lock of another.
dump() { run --quiet dump "$@" /godwit.backup; }
run() { restic ${RESTIC_CACERT:+--cacert "$RESTIC_CACERT"} "$@"; }

# Runs a command that needs a lock. It waits for the locks of others, and removes stale ones. The
# file `said` gets the output too.
in_turn() {
  give_up_at=$(($(date +%s) + BACKUP_LOCK_SECONDS)) pause=1
  while true; do
    rm -f "$work/succeeded"
    { "$@" 2>&1 && touch "$work/succeeded"; } | tee "$work/said"
    [ ! -e "$work/succeeded" ] || return 0
    grep -q 'repository is already locked' "$work/said" && [ "$(date +%s)" -lt "$give_up_at" ] || return 1
    run unlock --quiet || return 1
    sleep $pause
    pause=$((pause < 60 ? 2 * pause : pause))
  done
}

# Old versions of restic end with 1 at every error, and their `init` does not tell a repository that
# is absent from one that does not answer. So only the server's own word counts as its absence.
has_repository() {
  look cat config >/dev/null 2>"$work/said" && return
  if [ $? != 10 ] && ! grep -q -e 'specified key does not exist' -e 'config: no such file' "$work/said"; then
    fail "$(cat "$work/said")
The repository cannot be opened. Check its address, the bucket, the keys and the password."
  fi
  return 1
}

open_repository() { has_repository || fail "There is no repository at that address."; }

# No backup does this by itself, because two that began together would spoil each other's keys.
init() {
  has_repository || { run init && open_repository; } || fail "The repository cannot be created."
  echo "The repository is ready."
}

# Writes the snapshots that fit the arguments to the file `snapshots`, the oldest first.
find_snapshots() {
  # restic passes over a snapshot that it cannot read. That may be the newest, or one that was just removed.
  for _ in 1 2 3; do
    look snapshots --json "$@" >"$work/snapshots" 2>"$work/said" &&
      ! grep -q -e 'could not load' -e 'failed to load' "$work/said" && return
  done
  fail "$(cat "$work/said")
Not all snapshots can be read. \`restic check\` says more. A restore by id needs only that one."
}

# Sets $snapshot to an id.
choose_snapshot() {
  case $1 in
    latest) find_snapshots --host "$BACKUP_NAME" --tag godwit ;;
    '' | *[!0-9a-f]*) fail "A snapshot is \`latest\`, or an id that restic shows." ;;
    *) find_snapshots "$1" ;;
  esac
  snapshot=$(grep -o '"short_id":"[0-9a-f]*' "$work/snapshots" | sed -n '$s/.*"//p')
  [ -n "$snapshot" ] || fail "$(look snapshots --tag godwit)
The repository has no snapshot $1 of $BACKUP_NAME. The column Host above has the names."
}

# Sets $cluster and $shards from the beginning of a backup (docs/internals/backup.md).
read_header() {
  head -n 1 "$1" | grep -qx 'godwit backup [1-3]' || return 1
  cluster=$(od -An -v -j21 -N16 -tx1 "$1" | tr -d ' \n')
  shards=$(od -An -j37 -N2 -tu2 --endian=big "$1" | tr -d ' ')
  [ -n "$shards" ]
}

ask_node() { godwit "$@" --http "$BACKUP_URL" ${BACKUP_NODE_CA_FILE:+--ca-file "$BACKUP_NODE_CA_FILE"}; }
has_other_tag() { grep -o "\"$1=[^\"]*\"" "$work/snapshots" | grep -qvxF "\"$1=$2\""; }

# Sets $tags. A cluster that has begun empty in the place of a lost one must neither become `latest`
# nor push the good snapshots out. It has another id, or else a later founding; a restored cluster
# has the same id and no time of founding.
claim_name() {
  page=$(ask_node cluster status --json) || fail "The node does not say when its cluster was founded."
  founded=$(printf %s "$page" | sed -n 's/.*"founded_at": *\([0-9]*\).*/\1/p')
  # The id is a secret, and logs show tags.
  hash=$(echo "$cluster" | sha256sum | cut -c -16)
  tags=godwit,cluster=$hash,founded=${founded:=0}
  find_snapshots --host "$BACKUP_NAME" --tag godwit
  if has_other_tag cluster "$hash" || { [ "$founded" != 0 ] && has_other_tag founded "$founded"; }; then
    fail "The snapshots of $BACKUP_NAME are those of another cluster, or this one has begun empty since." \
      "Nothing is uploaded or removed. Restore one of them, or give this cluster's backups another name."
  fi
}

# A new snapshot shares most of its data with old ones, and so it shares their damage. The lock
# keeps others from moving that data meanwhile.
read_back() { dump "$1" | cmp - "$work/godwit.backup"; }

save() {
  open_repository
  # A pipe would let restic save a cut backup. The file gets its name only when it is verified.
  ask_node backup "$work/godwit.backup" --token-file "${BACKUP_TOKEN_FILE:?}" ||
    fail "No backup was made, and nothing is uploaded."
  read_header "$work/godwit.backup" || fail "This script does not know the format of the backup."
  claim_name
  (cd "$work" && in_turn run backup --host "$BACKUP_NAME" --tag "$tags" godwit.backup) ||
    fail "The upload has failed."
  snapshot=$(sed -n 's/^snapshot \([0-9a-f]*\) saved.*/\1/p' "$work/said")
  in_turn read_back "${snapshot:?}" ||
    fail "The snapshot $snapshot cannot be read back, so no old one is removed. Run \`restic check --read-data\`."
  rm "$work/godwit.backup"
  echo "The snapshot $snapshot of $BACKUP_NAME is stored, and was read back."
  # shellcheck disable=SC2086  # a list of flags
  [ -z "${BACKUP_KEEP:-}" ] ||
    in_turn run forget --host "$BACKUP_NAME" --tag godwit --group-by host --compact --prune $BACKUP_KEEP ||
    fail "The backup is stored, but old ones could not be removed."
}

identify() {
  open_repository
  choose_snapshot "$1"
  dump --no-lock "$snapshot" 2>"$work/said" | head -c 64 >"$work/header"
  read_header "$work/header" || fail "$(cat "$work/said")
The snapshot $snapshot is damaged, or no backup that this version knows."
  echo "$snapshot $cluster $shards"
}

# This pipe is safe, because `godwit restore` keeps nothing of a backup that is cut off.
restore() {
  open_repository
  choose_snapshot "$1"
  shift
  dump --no-lock "$snapshot" | godwit restore - --directory "$@" || fail "The snapshot $snapshot was not restored."
}

case ${1:-}/$# in
  init/1 | save/1 | list/1 | identify/2 | restore/[3-9]) ;;
  *) echo "Usage: $0 init | save | list | identify SNAPSHOT | restore SNAPSHOT FOLDER [FLAG...]" >&2 && exit 2 ;;
esac
command -v restic >/dev/null || fail "restic is not installed."

# A killed run leaves its backup in $BACKUP_FOLDER, so the next one uses the same place.
if [ -n "${BACKUP_FOLDER:-}" ]; then
  work=$BACKUP_FOLDER/work
  rm -rf "$work"
  mkdir "$work"
else
  work=$(mktemp -d)
fi
trap 'rm -rf "$work"' EXIT
trap 'exit 1' INT TERM
export TMPDIR="$work" RESTIC_CACHE_DIR="$work/cache"

case $1 in
  init) init ;;
  save) save ;;
  list) look snapshots --tag godwit ;;
  identify) identify "$2" ;;
  restore) shift && restore "$@" ;;
esac
