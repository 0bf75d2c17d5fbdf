# shellcheck shell=bash
# These functions install the Debian packages that deploy/packages.txt lists.

packages_of() {
  awk -v groups=" $* " '
    { sub(/#.*/, "") }
    /^\[/ { gsub(/[][ \t]/, ""); wanted = index(groups, " " $0 " "); next }
    wanted && NF { print $1 }
  ' deploy/packages.txt
}

missing_packages() {
  local wanted installed
  wanted="$(packages_of "$@" | sort -u)"
  # shellcheck disable=SC2086  # a list of words
  installed="$(dpkg-query -W -f='${db:Status-Status} ${Package}\n' $wanted 2>/dev/null |
    sed -n 's/^installed //p' | sort -u)"
  comm -23 <(printf '%s\n' "$wanted") <(printf '%s\n' "$installed") | tr '\n' ' '
}

as_root() {
  if [ "$(id -u)" -eq 0 ]; then
    "$@"
  else
    sudo "$@"
  fi
}

# Some test packages bring servers. Debian starts them on installation unless policy-rc.d objects.
install_quietly() {
  local policy=/usr/sbin/policy-rc.d ours=no status=0
  if [ ! -e "$policy" ]; then
    ours=yes
    printf '#!/bin/sh\nexit 101\n' | as_root tee "$policy" >/dev/null &&
      as_root chmod 755 "$policy" || status=$?
  fi
  [ "$status" -ne 0 ] || as_root env DEBIAN_FRONTEND=noninteractive \
    apt-get install -y -q --no-install-recommends "$@" || status=$?
  [ "$ours" = no ] || as_root rm -f "$policy"
  if [ "$status" -eq 0 ] && [ -d /run/systemd/system ]; then
    local server
    for server in containerd etcd-server mosquitto nats-server prometheus prometheus-node-exporter; do
      case " $* " in *" $server "*) as_root systemctl disable -q "${server/etcd-server/etcd}" || true ;; esac
    done
  fi
  return "$status"
}

install_missing() {
  local missing
  missing="$(missing_packages "$@")"
  [ -n "$missing" ] || return 0
  if ! as_root true 2>/dev/null; then
    die "packages are missing, and you are not root and cannot use sudo. Have an administrator" \
      "run this, and then start again: apt-get update && apt-get install $missing"
  fi
  say "installing: $missing"
  # One source that does not answer is no reason to stop, because the others may have everything.
  as_root apt-get update -q || true
  # shellcheck disable=SC2086  # a list of words
  install_quietly $missing && return
  stop_if_disk_is_full /var /usr
  die "apt could not install the packages. If the lines above say that it cannot reach a server," \
    "connect to the network or give apt a proxy, and start again. These are missing: $missing"
}

packages() {
  if command -v dpkg-query >/dev/null && command -v apt-get >/dev/null; then
    install_missing "$@" || return
  else
    say "dev: not a Debian system; deploy/packages.txt says what is needed" >&2
  fi
  require_toolchain "$@"
}
readonly PACKAGES_HINT="see the lines above; the list is deploy/packages.txt, made for Debian 12 and 13"

verb_packages() {
  [ $# -gt 0 ] || set -- build run test
  STEPS=1
  step "packages: $*" "$PACKAGES_HINT" packages "$@"
}
