#!/bin/sh
# Checks that all $NODES are ready, and that a message waits for a client that is away.
set -eu

for node in $NODES; do
  printf '%s: ' "$node"
  curl --silent --show-error --fail --max-time 5 --noproxy '*' --retry 5 --retry-all-errors \
    "http://$node:9883/readyz"
done

if [ -z "${MQTT_PASSWORD:-}" ]; then
  echo "No message is sent, because the chart knows no way in with these values."
  exit 0
fi

client() {
  printf '%s\n' "$MQTT_PASSWORD" | godwit "$@" --host "$MQTT_HOST" --port "$MQTT_PORT" \
    --username "$MQTT_USER" --password-file /dev/stdin --topic godwit/helm-test --qos 1
}
client sub --id helm-test --session-expiry 60 --exit-after-subscribe
client pub --message "The message has arrived."
client sub --id helm-test --keep-session --session-expiry 0 --count 1 --timeout 20
