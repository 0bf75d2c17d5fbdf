#!/bin/sh
# This script follows guard_rollout.sh and ask_nodes.sh. If each shard has three copies, two pods may
# be its majority. So the script removes the nodes of all pods that are to be scaled away, and fails
# if it cannot. In any other cluster, a pod gives its votes away when it stops.
# shellcheck disable=SC2154

# A removal may show no progress for this long. It goes on without the Job.
STALL_SECONDS=1800

refuse() {
  echo "The change is refused: $1."
  echo "With three or five copies of each shard, a pod may go only after its node is removed."
  for pod in $members; do
    echo "  kubectl -n $NAMESPACE exec $SET-$START -c godwit -- godwit cluster remove $pod &&"
    echo "    kubectl -n $NAMESPACE delete pvc data-$pod --wait=false"
  done
  echo "Repeat the change afterwards. See \"Changing the number of nodes\" in the chart's README."
  exit 1
}

# Prints the node's part of the page. An applicant counts only if it takes the place of a member.
entry_of() {
  printf %s "$page" | sed 's/{"node":/\n/g' | grep "^[0-9]*,\"address\":\"$1\\." |
    grep -Ev '"state":"waits for admission".*"replicas_held":(0|null)'
}

# A removed node's store is refused for good. Kubernetes keeps the claim until its pod is gone.
delete_claim() {
  [ "$DELETES_CLAIMS" = true ] || return 0
  fetch api/v1 "persistentvolumeclaims/data-$1" DELETE || echo "Delete the claim data-$1 yourself: $object"
}

# A pod that starts could be admitted, and get votes just before it goes. That of a removed node only restarts.
may_join() {
  shows "\"address\":\"$1\\.[^}]*\"state\":\"waits for admission\"" ||
    { fetch api/v1 "pods/$1" && [ "$object" ] && ! has '"restartCount":[1-9]'; }
}

# Sets $members to the pods that are to go and still have a node, and $joining to one that may get one.
find_members() {
  former=" $members " members='' joining=''
  for number in $(seq $((START + REPLICAS)) $((START + count - 1))); do
    pod=$SET-$number
    if [ "$(entry_of "$pod")" ]; then
      members="$members $pod"
      continue
    fi
    case $former in *" $pod "*) removed="$removed $pod" && echo "$pod is removed." && delete_claim "$pod" ;; esac
    case "$removed " in *" $pod "*) ;; *) if may_join "$pod"; then joining=$pod; fi ;; esac
  done
}

# Asks for all removals together, so that no shard moves twice. Sets $obstacle if one is refused.
begin_removals() {
  obstacle=''
  for pod in $members; do
    if entry_of "$pod" | grep -q '"state":"being removed"'; then
      continue
    elif [ ! -s "$TOKEN_FILE" ]; then
      refuse "it could take the majority of a shard away, and the Job has no token to remove nodes"
    elif shows '"outage":{'; then
      obstacle="some shards have no leader"
    elif ! ask remove "{\"name\":\"$pod\"}"; then
      obstacle="$pod cannot be removed: $answer"
    fi
  done
}

[ "${count:-0}" -gt "$REPLICAS" ] || exit 0
members='' removed='' began_at=$(date +%s)
moved_at=$began_at clear_at=$began_at
while true; do
  obstacle="none of the first three nodes answers as ready on port 9883"
  if read_cluster; then
    # From feature level 3 on, a sixth node spreads the cluster.
    shows '"is_spread":true' || { [ "$count" -gt 5 ] && shows '"level":[3-9]'; } || exit 0
    find_members
    shows '"is_spread":true' || members=''
    if [ -z "$members" ]; then
      # A pod that finds no machine, or is not admitted, must not block the way back.
      clear_at=$(date +%s)
      if [ -z "$joining" ] || [ "$clear_at" -ge $((began_at + WAIT_SECONDS)) ]; then exit 0; fi
      say_if_new "The change waits: $joining may still join the cluster." || true
      sleep 1
      continue
    fi
    begin_removals
  fi
  now=$(date +%s)
  if [ "$obstacle" ]; then
    [ "$now" -lt $((clear_at + WAIT_SECONDS)) ] || refuse "$obstacle"
    say_if_new "The change waits: $obstacle." || true
  else
    clear_at=$now
    left=$(printf %s "$page" | grep -o '"replicas_to_move":[0-9]*' | sed -n '$s/.*://p')
    if say_if_new "Removing$members: $left replicas have to move."; then moved_at=$now; fi
    [ "$now" -lt $((moved_at + STALL_SECONDS)) ] || refuse "no replica moves; \`godwit cluster status\` says why"
  fi
  sleep 1
done
