#!/bin/bash
# The health check of the image asks /livez of the broker in its container. It does not ask /readyz,
# because Docker Swarm hides an unhealthy node from the others, which it needs to become ready.
#
# An orchestrator ends unhealthy containers, so the check passes where it has nothing to ask.
set -u

# Prints http.bind of the process $1, whose flags follow.
http_bind_of() (
  cd "$1/cwd" || exit
  while IFS= read -r -d '' variable; do
    [[ $variable != GODWIT_* ]] || export "${variable?}"
  done <"$1/environ"
  "$1/exe" config show "${@:2}" | sed -n '/^\[http\]/,/^$/s/^bind = "\([^"]*\)".*/\1/p'
)

for process in /proc/[0-9]*; do
  [[ $process/exe -ef /usr/bin/godwit ]] || continue
  mapfile -d '' words <"$process/cmdline" || continue
  [[ ${words[1]-} == serve ]] || continue
  address=$(http_bind_of "$process" "${words[@]:2}")
  case $address in
    '' | off | *:0) break ;;
    '*':* | 0.0.0.0:* | '[::]':*) address=localhost:${address##*:} ;;
  esac
  curl --fail --silent --show-error --globoff --noproxy '*' --max-time 5 "http://$address/livez" || exit 1
  exit 0
done
echo "not checked: this container has no broker with a known HTTP port"
