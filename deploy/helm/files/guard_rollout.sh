#!/bin/sh
# Fails if the coming change of the StatefulSet $SET would stop a ready pod while another one is
# down, and that is still so after $WAIT_SECONDS. The change leaves $REPLICAS pods, numbered from
# $START, and gives all but the first $PARTITION of them the template with $CHECKSUM.
#
# Kubernetes renews the pods from the last to the first. It waits for those that it has passed, but
# neither for those with lower numbers nor for those that are scaled away.
#
# This script follows ask_kubernetes.sh.
# shellcheck disable=SC2034,SC2154
set -eu

is_ready() { has '"type":"Ready",[^}]*"status":"True"' && ! has '"deletionTimestamp":"'; }

# Sets $harm to what the change would do now. Sets $next if an earlier rollout has yet to stop that
# ready pod, and $restarts if the change restarts one.
look() {
  harm='' next='' down='' restarts=''
  fetch apis/apps/v1 "statefulsets/$SET" && [ "$object" ] || return 0
  count=$(first replicas '[0-9]\+')
  revision=$(first updateRevision '"[^"]*')
  template=$(first checksum/pod '"[^"]*')
  copies_before=$(first godwit/copies '"[^"]*')
  held=$(first partition '[0-9]\+')
  if has '"type":"OnDelete"'; then held=$count; fi

  for position in $(seq 0 31); do
    [ "$position" -lt "$count" ] || break
    pod=$SET-$((START + position))
    fetch api/v1 "pods/$pod" || return 0
    if ! is_ready; then
      [ "$position" -ge "$REPLICAS" ] || down=$pod
    elif [ "$position" -ge "$REPLICAS" ]; then
      [ -z "$down" ] || harm="it would remove $pod while $down is not ready"
    else
      its=$(first controller-revision-hash '"[^"]*')
      [ "$its" = "$revision" ] || [ "$position" -lt "${held:-0}" ] || next=$pod
      if [ "$position" -lt "$PARTITION" ] || [ "$its $template" = "$revision $CHECKSUM" ]; then
        continue
      elif [ "$down" ]; then
        harm="it would restart $pod while $down is not ready"
      elif [ "$count" -gt "$REPLICAS" ]; then
        harm="it would restart $pod while others are removed; change replicaCount alone first"
      fi
      restarts=true
    fi
  done
}

# A rollout that moves could stop its next pod between the last look and the change.
deadline=$(($(date +%s) + WAIT_SECONDS))
look
while [ "$harm$next" ] && [ "$(date +%s)" -lt "$deadline" ]; do
  reason=${harm:-an earlier rollout has not reached $next}
  [ "$reason" = "${said:-}" ] || echo "The change waits: $reason."
  said=$reason
  sleep 1
  look
done
if [ "$next" ] && [ -z "$harm$down" ]; then
  harm="an earlier rollout is about to restart $next"
fi

if [ "$harm" ]; then
  echo "The change is refused: $harm."
  echo "Repeat it when all pods are ready. To repair one, see \"While a pod is down\" in the chart's README."
  echo "After a refused rollback, Helm upgrades nothing until a rollback succeeds: name its revision."
  echo "--no-hooks or rolloutGuard.enabled=false forces it, and may cost the cluster its majority."
  exit 1
fi
