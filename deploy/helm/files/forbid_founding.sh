#!/bin/sh
# This script follows ask_kubernetes.sh. Once the StatefulSet $SET has been a cluster, it sets $KEY in
# the ConfigMap from which each starting node takes cluster.may_found.
# shellcheck disable=SC2154
set -eu

options=$(godwit config sample)
case $options in
  *may_found*) ;;
  *) echo "This version cannot forbid founding." && exit 0 ;;
esac

# The key of another image proves it too. Otherwise all pods have to be ready: one that is not may
# have the data of an older cluster, to which only nodes that may found will yield.
is_founded() {
  fetch api/v1 "configmaps/$SET-founded" && has '"data":{[^}]*:"false"' && return
  fetch apis/apps/v1 "statefulsets/$SET" || return
  ready=$(first readyReplicas '[0-9]\+')
  [ "${ready:-0}" -ge 3 ] && [ "$ready" -ge "$(first replicas '[0-9]\+')" ]
}

while true; do
  harm="not all pods are ready"
  if is_founded && fetch api/v1 "configmaps/$SET-founded" PATCH "{\"data\":{\"$KEY\":\"false\"}}"; then
    [ -z "$object" ] || break
    harm="the ConfigMap $SET-founded is missing"
  fi
  [ "$harm" = "${said:-}" ] || echo "Founding is still allowed: $harm."
  said=$harm
  sleep 2
done
echo "From now on, pods with empty volumes found no cluster."
