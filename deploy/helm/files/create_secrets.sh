#!/bin/sh
# Creates a Secret in $NAMESPACE from each file in $CANDIDATES, unless one of that name exists.
# $ACCOUNT is the folder of the service account.
set -eu

host=$KUBERNETES_SERVICE_HOST
case $host in *:*) host="[$host]" ;; esac

for candidate in "$CANDIDATES"/*; do
  name=${candidate##*/}
  # The token goes through a pipe, so that the list of processes does not show it.
  answer=$(echo "Authorization: Bearer $(cat "$ACCOUNT/token")" |
    curl --silent --show-error --max-time 20 --noproxy '*' --cacert "$ACCOUNT/ca.crt" \
      --header @- --header 'Content-Type: application/json' --data-binary "@$candidate" \
      --write-out ' %{http_code}' \
      "https://$host:$KUBERNETES_SERVICE_PORT/api/v1/namespaces/$NAMESPACE/secrets")
  case ${answer##* } in
    2??) echo "The Secret $name is created." ;;
    409) echo "The Secret $name exists, and is kept." ;;
    *) echo "The Secret $name could not be created: $answer" >&2 && exit 1 ;;
  esac
done
