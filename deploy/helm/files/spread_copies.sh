#!/bin/sh
# This script follows ask_nodes.sh. It asks for $COPIES copies of each shard until the cluster agrees,
# which needs so many nodes, and a version that knows them on all. The Job's deadline ends the attempts.
set -eu

while true; do
  answer="none of the first three nodes answers as ready on port 9883"
  if read_cluster && { keeps_copies "$COPIES" || ask copies "{\"copies\":$COPIES}"; }; then
    echo "The cluster keeps $COPIES copies of each shard."
    exit 0
  fi
  say_if_new "The cluster does not have $COPIES copies yet: $answer" || true
  sleep 2
done
