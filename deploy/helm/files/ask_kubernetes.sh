#!/bin/sh
# These functions speak to the API server about $NAMESPACE. $ACCOUNT is the folder of the service account.
# shellcheck disable=SC2034

host=$KUBERNETES_SERVICE_HOST
case $host in *:*) host="[$host]" ;; esac

# Sets $object to one line of JSON, or to nothing if there is no such object. A method and a patch
# may follow the API and the path. Fails with the reason in $harm.
fetch() {
  # The token goes through a pipe, so that the list of processes does not show it.
  object=$(echo "Authorization: Bearer $(cat "$ACCOUNT/token")" |
    curl --silent --show-error --max-time 20 --noproxy '*' --cacert "$ACCOUNT/ca.crt" \
      --request "${3:-GET}" --header @- --write-out ' %{http_code}' \
      ${4:+--header Content-Type:application/merge-patch+json --data "$4"} \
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
