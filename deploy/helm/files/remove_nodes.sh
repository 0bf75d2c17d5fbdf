#!/bin/sh
# This script follows guard_rollout.sh and ask_nodes.sh. If each shard has three copies, two pods may
# be its majority. So the script removes the nodes of all pods that are to be scaled away, and fails
# if it cannot. In any other cluster, a pod gives its votes away when it stops.
# shellcheck disable=SC2154

# A removal may show no progress for this long. It goes on without the Job.
STALL_SECONDS=1800

refuse() {
  echo "The change is refused: $1."
  echo "With three copies of each shard, a pod may go only after its node is removed."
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

# Sets $members to the pods that are to go and still have a node.
find_members() {
  former=" $members " members=''
  for number in $(seq $((START + REPLICAS)) $((START + count - 1))); do
    if [ "$(entry_of "$SET-$number")" ]; then
      members="$members $SET-$number"
    else
      case $former in *" $SET-$number "*) echo "$SET-$number is removed." && delete_claim "$SET-$number" ;; esac
    fi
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
members='' moved_at=$(date +%s) clear_at=$(date +%s)
while true; do
  obstacle="none of the first three nodes answers as ready on port 9883"
  if read_cluster; then
    shows '"is_spread":true' || exit 0
    find_members
    [ "$members" ] || exit 0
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
