#!/bin/sh
# This script follows ask_nodes.sh. It asks for three copies of each shard until the cluster agrees,
# which it does when all nodes run a version that knows them. The Job's deadline ends the attempts.
set -eu

while true; do
  answer="none of the first three nodes answers as ready on port 9883"
  if read_cluster && { shows '"is_spread":true' || ask copies '{"copies":3}'; }; then
    echo "The cluster keeps three copies of each shard."
    exit 0
  fi
  say_if_new "The cluster does not have three copies yet: $answer" || true
  sleep 2
done
