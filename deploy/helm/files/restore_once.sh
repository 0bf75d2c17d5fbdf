#!/bin/sh
# This script follows match_backup.sh and ask_kubernetes.sh. It runs before each node, and fills
# $DATA/node of the first pod. Before that node starts, it notes this in the ConfigMap $NOTE, from
# which later pods get $RESTORED. So a cluster that has served never gets the snapshot again.
# shellcheck disable=SC2154

[ "$POD_NAME" = "$FIRST_POD" ] || { echo "Only $FIRST_POD restores." && exit 0; }
[ -z "${RESTORED:-}" ] || { echo "This release has had its restore." && exit 0; }

if [ -e "$DATA/node/FORMAT" ]; then
  echo "The volume has a store, which stays as it is."
else
  # The store gets its name when it is whole, so a killed restore begins again.
  rm -rf "$DATA/restoring"
  match_backup
  backups restore "$snapshot" "$DATA/restoring" --shards "${SHARDS:-$shards}"
  mv -T "$DATA/restoring" "$DATA/node"
  sync "$DATA"
fi

harm="it is missing"
if ! fetch api/v1 "configmaps/$NOTE" PATCH '{"data":{"restored":"true"}}' || [ -z "$object" ]; then
  echo "The node waits until the ConfigMap $NOTE says that it is restored: $harm." >&2
  exit 1
fi
