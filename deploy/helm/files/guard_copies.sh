#!/bin/sh
# This script follows guard_rollout.sh and ask_nodes.sh. It acts if the installed chart has asked for
# five copies. If $COPIES is 3, it goes back to three, before any node is removed. Otherwise it lets
# a rollout begin only when a further node may fail during it.
# shellcheck disable=SC2154

# Fails with the reason in $answer.
follow_copies() {
  answer="none of the first three nodes answers as ready on port 9883"
  read_cluster || return
  keeps_copies 5 || return 0
  if [ "$COPIES" = 5 ]; then
    answer="not every shard has five running voters, so one failure during the rollout could stop it"
    shows '"failures_tolerated":2'
  elif [ -s "$TOKEN_FILE" ]; then
    ask copies '{"copies":3}' && echo "The cluster goes back to three copies of each shard."
  else
    answer="the Job has no token, so run \`godwit cluster copies 3\` first"
    return 1
  fi
}

# A change that has come so far with a pod down renews that pod first, and may be its repair.
if [ "${copies_before:-}" = 5 ] && { [ "$COPIES" = 3 ] || { [ "$restarts" ] && [ -z "$down" ]; }; }; then
  until follow_copies; do
    if [ "$(date +%s)" -ge "$deadline" ]; then
      echo "The change is refused: $answer."
      echo "\`godwit cluster status\` says more. See \"Five copies\" in the chart's README."
      exit 1
    fi
    say_if_new "The change waits: $answer." || true
    sleep 1
  done
fi
