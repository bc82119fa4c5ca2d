#!/bin/sh
# steps.sh STEP [ARGUMENT]: what the hooks and services of a node of kubeadm call. The agent does the work (src/agent/kubeadm).
# shellcheck disable=SC2154 # the settings
set -eu

die() {
  printf '%s\n' "$*" >&2
  exit 1
}

if [ "${1:-}" != address ]; then
  for agent in "${ENDSTATE_AGENT:-}" /usr/local/lib/endstate-agent/bin/endstate-agent /usr/local/bin/endstate-agent \
    /usr/bin/endstate-agent; do
    [ ! -x "$agent" ] || break
  done
  case $("$agent" --help 2>&1) in
    *--kubeadm*) exec "$agent" --kubeadm "$@" ;;
    *) die "this package needs a newer endstate-agent: upgrade the agent, and run kubectl endstate rollout retry" ;;
  esac
fi

# The meta cluster's address doesn't depend on the agent. The check only lowers a host's priority, so that one still holds the address when
# all API servers are down.
umask 022
# shellcheck source=/dev/null
. /etc/endstate/kubeadm/settings
interface=$(ip -o -4 address show to "$address" | awk '{ print $2; exit }')
[ -n "$interface" ] || die "no interface has $address"
# A move is announced in the shared address's subnet, which may be another interface's.
links=$(ip -4 route show match "$shared" proto kernel | awk '{ print $3 }')
echo "$links" | grep -qxF "$interface" || interface=$(echo "${links:-$interface}" | tail -n 1)
cat >/run/endstate-address.conf <<CONF
global_defs {
  script_user root
  enable_script_security
  vrrp_version 3
}
vrrp_script api_server {
  script "$(command -v curl) -skf --noproxy * --max-time 3 -o /dev/null https://127.0.0.1:$port/readyz"
  interval 1
  timeout 4
  fall 2
  rise 2
  weight 50
}
vrrp_instance endstate {
  interface $interface
  virtual_router_id $((${shared##*.} % 255 + 1))
  priority 100
  advert_int 0.5
  virtual_ipaddress {
    $shared/32
  }
  track_script {
    api_server
  }
}
CONF
exec keepalived --dont-fork --log-console --vrrp --use-file /run/endstate-address.conf --pid /run/endstate-address.pid \
  --vrrp_pid /run/endstate-address-vrrp.pid
