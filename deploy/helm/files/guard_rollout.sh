#!/bin/sh
# Fails if the coming change of the StatefulSet $SET would stop a ready pod while another one is
# down, and that is still so after $WAIT_SECONDS. The change leaves $REPLICAS pods, numbered from
# $START, and gives all but the first $PARTITION of them the template with $CHECKSUM.
#
# Kubernetes renews the pods from the last to the first. It waits for those that it has passed, but
# neither for those with lower numbers nor for those that are scaled away.
set -eu

host=$KUBERNETES_SERVICE_HOST
case $host in *:*) host="[$host]" ;; esac

# Sets $object to one line of JSON, or to nothing if there is no such object. A method may follow
# the API and the path.
fetch() {
  # The token goes through a pipe, so that the list of processes does not show it.
  object=$(echo "Authorization: Bearer $(cat "$ACCOUNT/token")" |
    curl --silent --show-error --max-time 20 --noproxy '*' --cacert "$ACCOUNT/ca.crt" \
      --request "${3:-GET}" --header @- --write-out ' %{http_code}' \
      "https://$host:$KUBERNETES_SERVICE_PORT/$1/namespaces/$NAMESPACE/$2?pretty=false") || true
  case ${object##* } in
    200 | 202) ;;
    404) object= ;;
    *) harm="$2 cannot be read: $object" && return 1 ;;
  esac
}

# Quotes within JSON's texts are escaped, so these patterns match nothing in an annotation.
has() { printf %s "$object" | grep -q "$1"; }
first() { printf %s "$object" | grep -o "\"$1\":$2" | sed 's/.*://; s/"//g; q'; }
is_ready() { has '"type":"Ready",[^}]*"status":"True"' && ! has '"deletionTimestamp":"'; }

# Sets $harm to what the change would do now. Sets $next if an earlier rollout has yet to stop that
# ready pod.
look() {
  harm='' next='' down=''
  fetch apis/apps/v1 "statefulsets/$SET" && [ "$object" ] || return 0
  count=$(first replicas '[0-9]\+')
  revision=$(first updateRevision '"[^"]*')
  template=$(first checksum/pod '"[^"]*')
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
