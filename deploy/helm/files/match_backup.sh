#!/bin/sh
# This script follows backups.sh, which is the function `backups` here. It fails unless the release
# fits $SNAPSHOT, and sets $snapshot, $cluster and $shards. $SHARDS is storage.shards if the values
# set it, and $CLUSTER_ID is the id in the Secret $CLUSTER_SECRET if there is one.
# shellcheck disable=SC2153
set -eu

match_backup() {
  found=$(backups identify "$SNAPSHOT")
  read -r snapshot cluster shards <<END
$found
END
  # A number that nobody has chosen must not divide the shards for good.
  default=$(godwit config sample | sed -n 's/^#shards = //p')
  if [ $((${SHARDS:-$shards} % shards)) != 0 ] || { [ -z "$SHARDS" ] && [ "$shards" != "$default" ]; }; then
    echo "The snapshot $snapshot has $shards shards. Set config.storage.shards=$shards, or a multiple." >&2
    exit 1
  fi
  if [ "$(echo "${CLUSTER_ID:-$cluster}" | tr A-F a-f)" != "$cluster" ]; then
    echo "The Secret $CLUSTER_SECRET has another id than the snapshot $snapshot. Without that Secret," \
      "and without cluster.existingSecret, the chart takes the id from the snapshot." >&2
    exit 1
  fi
  echo "The snapshot $snapshot fits this release."
}
