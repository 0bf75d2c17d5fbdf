#!/bin/sh
# These functions speak to the first ready node of $NODE_URLS, with the token in $TOKEN_FILE.

# Sets $node to its URL, and $page to its /cluster. Fails if none is ready. A node with an older
# state than one that was read before is passed over, because it may not know a member.
read_cluster() {
  for node in $NODE_URLS; do
    page=$(curl --silent --fail --fail-early --max-time 5 --noproxy '*' "$node/readyz" "$node/cluster") || continue
    version=$(printf %s "$page" | grep -o '"version":[0-9]*' | sed 's/.*://; q')
    [ "${version:-0}" -ge "${newest:-0}" ] && newest=$version && return
  done
  return 1
}

shows() { printf %s "$page" | grep -q "$1"; }

# Five nodes with a copy on each show five copies too, but only three of them vote.
keeps_copies() { shows '"is_spread":true' && shows "\"copies\":$1"; }

# Takes a route below cluster/, and JSON. Fails with the reason in $answer unless the node agrees.
ask() {
  answer=$(echo "Authorization: Bearer $(cat "$TOKEN_FILE")" |
    curl --silent --show-error --max-time 30 --noproxy '*' --header @- --write-out ' %{http_code}' \
      --header 'Content-Type: application/json' --data "$2" "$node/api/v1/cluster/$1" 2>&1) || true
  case ${answer##* } in 2??) return 0 ;; esac
  answer=$(printf %s "${answer% *}" | sed -E 's/.*"detail":"(([^"\\]|\\.)*)".*/\1/; s/\.$//')
  return 1
}

# Fails, and prints nothing, if the line is the same as the last one.
say_if_new() { [ "$1" != "${said:-}" ] && said=$1 && echo "$1"; }
