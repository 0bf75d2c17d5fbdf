#!/bin/sh
# This script follows match_backup.sh. If $CANDIDATE is set, create_secrets.sh follows it, and
# creates that Secret with the id of the snapshot.
# shellcheck disable=SC2153,SC2154

match_backup
if [ -n "${CANDIDATE:-}" ]; then
  mkdir -p "$CANDIDATES"
  printf %s "$CANDIDATE" | sed "s/\"id\":\"ID\"/\"id\":\"$cluster\"/" >"$CANDIDATES/$CLUSTER_SECRET"
fi
