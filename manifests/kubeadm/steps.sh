#!/bin/sh
# steps.sh STEP [VERSION]: what the hooks and services of packages.yaml do on a node. Each step can be repeated after an interruption.
#
# The file `settings` sets PATH and `ignored` (kubeadm's preflight checks), and on a member of a control plane also: endpoint, port, name,
# address, taints, and `shared` (the address that the members hold in turn).
# shellcheck disable=SC2154,SC2015 # the settings; what follows || ends the work
set -eu
umask 022
export LC_ALL=C HOME=/root
given=/etc/endstate/kubeadm state=/var/lib/endstate-kubeadm kept=/var/lib/endstate-kept kube=/etc/kubernetes
ignored='' endpoint=''
# shellcheck source=/dev/null
[ ! -f $given/settings ] || . $given/settings
(umask 077 && mkdir -p $state $given/patches)
work=$(mktemp -d /run/endstate-kubeadm.XXXXXX)
trap 'rm -rf "$work"' EXIT

die() {
  printf '%s\n' "$*" >&2
  exit 1
}
# remove PATH...: follows no link and enters no mount. An earlier agent sets no ENDSTATE_AGENT, and neither do services and people.
remove() {
  [ -z "${ENDSTATE_AGENT:-}" ] || { "$ENDSTATE_AGENT" --remove "$@" && return; } || exit
  mounts=$(findmnt -rn -o TARGET | sed 's,.*,:&/,' | grep -F "$(realpath -m "$@" | sed 's,.*,:&/,')") && die "unmount ${mounts#:}"
  rm -rf "$@" # no agent
}
is_member() { [ -f $kube/manifests/kube-apiserver.yaml ]; }
minor_of() { printf '%s\n' "$1" | cut -d . -f 2; }
# The agent reports only the end of the output, and kubeadm's is advice and a stack.
run_kubeadm() {
  for _ in 1 2 3 4 5; do
    kubeadm "$@" >$state/kubeadm.log 2>&1 && return
    # Before an upgrade changes anything, a Job must end within 15 s. That is too short while the pods of a drained node start elsewhere.
    grep -q '\[ERROR CreateJob\]' $state/kubeadm.log || break
  done
  die "kubeadm $1 has failed (all of it: $state/kubeadm.log):" \
    "$({ grep -m 1 '\[ERROR' $state/kubeadm.log || grep -i error $state/kubeadm.log | grep -v 'stack trace' | tail -n 1; } | cut -c 1-360)"
}

# ---- the API server and etcd ----

# use_credentials KUBECONFIG
use_credentials() {
  sed -n 's/.*client-\(certificate\|key\)-data: //p' "$1" | while read -r part; do printf %s "$part" | base64 -d; done >"$work/admin.pem"
  server=$(sed -n 's/^ *server: //p' "$1")
}
etcd_flag() { sed -n "s/.*- --$1=\([^,]*\).*/\1/p" $kube/manifests/etcd.yaml 2>/dev/null || true; }
# api PATH [OPTION...]
api() {
  path=$1
  shift
  curl -sS --noproxy '*' --max-time 15 --retry 4 --retry-connrefused --cacert $kube/pki/ca.crt --cert "$work/admin.pem" "$@" "$server$path"
}
# leave_etcd PEER-URL: the agent that runs decides (src/agent/etcd/members.hpp), or the installed one if its service is stopped.
leave_etcd() {
  agent=${ENDSTATE_AGENT:-/proc/$(systemctl show -p MainPID --value endstate-agent.service)/exe}
  [ -x "$agent" ] || agent=$(PATH=/usr/local/bin:/usr/bin command -v endstate-agent) || die "endstate-agent isn't installed"
  "$agent" --leave-etcd "$1" "$server" "$work/admin.pem"
}

# ---- versions ----

# The copy of the manifests is what hand edits are told by.
step_accept() {
  remove $state/manifests
  mkdir $state/manifests
  for component in etcd kube-apiserver kube-controller-manager kube-scheduler; do
    [ ! -f $kube/manifests/$component.yaml ] || cp $kube/manifests/$component.yaml $state/manifests/
  done
}
step_note() {
  echo "$1" >$state/version
  step_accept
}

# An upgrade by the distribution would replace the programs that the agent installs.
step_hold() {
  command -v apt-mark >/dev/null || return 0
  for program in kubeadm kubelet; do
    ! dpkg-query -W $program >/dev/null 2>&1 || apt-mark hold $program >/dev/null
  done
}

step_check() {
  present=$(cat $state/version 2>/dev/null || true)
  is_member && [ "$present" != "$1" ] || return 0
  [ -n "$endpoint" ] || die "this node runs a control plane, which wasn't adopted: run kubectl endstate adopt --control-plane"
  [ "$(minor_of "$1")" -ge "$(minor_of "$present")" ] ||
    die "a control plane can't go down from $present to $1: go on with the upgrade (kubectl endstate rollout retry)"
  for copy in "$state"/manifests/*.yaml; do
    diff "$copy" "$kube/manifests/${copy##*/}" >"$work/edit" || die "${copy##*/} was edited by hand, and an upgrade would lose that:" \
      "$(grep '^[<>]' "$work/edit" | head -n 4 | tr -s ' \n' ' ')" \
      "Put it into the ConfigMap kubeadm-config or a patch, and run: sh $0 accept"
  done
  data=$(etcd_flag data-dir)
  [ "$(df -Pk $kube | awk 'NR == 2 { print $4 }')" -gt "$(($(du -sk "$data" | cut -f 1) * 3))" ] ||
    die "kubeadm copies etcd's data into $kube/tmp, and that disk needs three times their size free"
}

prune_copies() {
  for kind in etcd manifests; do
    find $kube/tmp -maxdepth 1 -name "kubeadm-backup-$kind-*" 2>/dev/null | sort | head -n -1 |
      while read -r copy; do remove "$copy"; done
  done
}
upgrade_member() {
  use_credentials $kube/admin.conf
  api /api/v1/namespaces/kube-system/configmaps/kubeadm-config -f >"$work/config"
  # kubeadm puts the manifests back after a failure, but not if it is killed.
  trap 'step_accept; prune_copies; restore_kubelet_config; rm -rf "$work"' EXIT
  if grep -qF "kubernetesVersion: v$1\\n" "$work/config"; then set -- node; else set -- apply "v$1" --yes; fi
  run_kubeadm upgrade "$@" --patches $given/patches --ignore-preflight-errors "$ignored"
}

# Unless the upgrade has ended, the kubelet that runs must find its own configuration at its next start.
restore_kubelet_config() { cp -p "$state/kubelet-$(cat $state/version)"/* /var/lib/kubelet/ 2>/dev/null || true; }
step_upgrade() {
  present=$(cat $state/version 2>/dev/null || true)
  [ -f $kube/kubelet.conf ] && [ -n "$present" ] || { step_note "$1" && return; }
  [ "$present" != "$1" ] || return 0
  if [ ! -f $state/upgrading ]; then
    remove "$state/kubelet-$present" && mkdir "$state/kubelet-$present"
    for file in config.yaml kubeadm-flags.env; do cp -p /var/lib/kubelet/$file "$state/kubelet-$present/"; done
    : >$state/upgrading
  fi
  if is_member; then
    upgrade_member "$1"
  elif [ "$(minor_of "$1")" -ge "$(minor_of "$present")" ] || [ ! -d "$state/kubelet-$1" ]; then
    trap 'restore_kubelet_config; rm -rf "$work"' EXIT
    run_kubeadm upgrade node --patches $given/patches --ignore-preflight-errors "$ignored"
  else # the cluster's configuration may have fields that the older kubelet doesn't know
    cp -p "$state/kubelet-$1"/* /var/lib/kubelet/
  fi
  trap 'prune_copies; rm -rf "$work"' EXIT
  step_note "$1"
  rm $state/upgrading
}

# ---- joining and leaving ----

step_leave_etcd() {
  use_credentials $kube/admin.conf
  leave_etcd "$(etcd_flag initial-advertise-peer-urls)"
  : >$state/left
  sync
}
has_only_copy() { [ -d "$data/member" ] || { [ -f $kube/pki/ca.key ] && [ ! -f $given/keys ]; }; }
put_aside() {
  (umask 077 && mkdir -p $kept)
  aside=$(mktemp -d "$kept/$(date -u +%Y%m%d-%H%M%S).XXX")
  [ ! -d $kube/pki ] || cp -a $kube/pki "$aside/"
  [ ! -d "$data/member" ] || mv "$data/member" "$aside/"
  sync
}
# kubeadm reset would empty these folders through links and mounts, so it must find them empty. Behind a link, only these names go.
empty_folders() {
  [ -n "${ENDSTATE_AGENT:-}" ] || return 0
  systemctl stop kubelet || true
  set -- /var/lib/kubelet/pods/*-*-*-*-* /var/lib/kubelet/*_state $kube/manifests/*.yaml $kube/pki/*.crt $kube/pki/*.key $kube/pki/*.pub
  for own in pods plugins plugins_registry device-plugins pod-resources checkpoints image_manager pki config.yaml instance-config.yaml \
    kubeadm-flags.env; do set -- "$@" /var/lib/kubelet/$own; done
  "$ENDSTATE_AGENT" --unmount --remove "$@" $kube/pki/etcd --empty /var/lib/kubelet $kube/manifests $kube/pki
}
# A reset deletes etcd's data and the keys whether or not the member could leave. So a member leaves first, by the word of another
# one, or it isn't reset. What an unfinished first start or somebody else has left here is put aside.
reset_node() {
  data=$(etcd_flag data-dir) && data=${data:-/var/lib/etcd}
  if [ -f $kube/manifests/etcd.yaml ] && [ -d "$data/member" ] && [ ! -f $state/init.yaml ] && [ ! -f $state/left ]; then
    for pause in 0 5 10 20 30; do
      sleep $pause
      ! sh "$0" leave_etcd 2>"$work/why" || break
    done
    [ -f $state/left ] || die "this member can't leave etcd, so it keeps its data and keys: $(tail -n 1 "$work/why")"
  fi
  # The agent drops its own copy by that file.
  if [ ! -f $state/left ] && has_only_copy; then put_aside; else : >/run/endstate-member-left; fi
  rm -f $kube/admin.conf # or kubeadm would wait for an API server whose etcd has just stopped
  remove "$data/member" "$data"/before-* "$data"/restore-* # first, because only the manifest knows this folder
  empty_folders
  kubeadm reset --force --skip-phases remove-etcd-member >$state/kubeadm.log 2>&1 || [ -f $state/joining ] ||
    die "kubeadm reset has failed: see $state/kubeadm.log"
  remove "$data/member" $state/left
}

# unpack_keys [-v]: each line of the file `keys` is MODE PATH BASE64. Its static pods; with -v, all else.
unpack_keys() {
  grep "$@" " $kube/manifests/" $given/keys | while read -r mode file content; do
    mkdir -p "${file%/*}"
    (umask 077 && printf %s "$content" | base64 -d >"$file")
    chmod "$mode" "$file"
  done
}
join_member() {
  unpack_keys -v
  known="--kubernetes-version v$(cat $state/version)"
  # shellcheck disable=SC2086 # two words
  run_kubeadm init phase kubeconfig admin --control-plane-endpoint "$endpoint" --apiserver-advertise-address "$address" \
    --kubeconfig-dir "$work" $known
  # shellcheck disable=SC2086
  run_kubeadm init phase certs etcd-healthcheck-client $known
  use_credentials "$work/admin.conf"
  [ -z "$again" ] || api "/api/v1/nodes/$name" -X DELETE >/dev/null
  leave_etcd "https://$address:2380"
  token=$(kubeadm token create --ttl 20m --kubeconfig "$work/admin.conf")
  cat >"$work/join.yaml" <<YAML
apiVersion: kubeadm.k8s.io/v1beta4
kind: JoinConfiguration
discovery: {file: {kubeConfigPath: "$work/admin.conf"}, tlsBootstrapToken: "$token"}
controlPlane: {localAPIEndpoint: {advertiseAddress: "$address", bindPort: $port}}
nodeRegistration:
  name: "$name"
  taints: $taints
  kubeletExtraArgs: [{name: node-ip, value: "$address"}]
patches: {directory: $given/patches}
YAML
  run_kubeadm join --config "$work/join.yaml" --ignore-preflight-errors "$ignored"
  unpack_keys # kube-vip needs admin.conf, and mustn't take the address before the API server runs
  kubeadm token delete "$token" --kubeconfig $kube/admin.conf >/dev/null || true
}
try_joining() {
  again=$(ls $state/joining 2>/dev/null || true)
  if [ -n "$again" ]; then
    [ ! -f $kube/manifests/etcd.yaml ] || systemctl start kubelet || true # the others may need its vote to let it go
    reset_node
  fi
  rm -f $state/left
  : >$state/joining
  sync
  if [ -f $state/init.yaml ]; then
    run_kubeadm init --config $state/init.yaml --skip-token-print --ignore-preflight-errors "$ignored"
  else
    join_member
  fi
}
step_attempt() { try_joining; }
step_join() {
  [ ! -f $kube/kubelet.conf ] || [ -f $state/joining ] || return 0
  [ -n "$endpoint" ] || die "this host is no node, and an adopted set takes no new ones: give it to a set with the catalog's packages"
  [ ! -d /var/lib/etcd/member ] || [ -f $state/joining ] || die "this host has etcd's data, but no $kube/kubelet.conf: put that back"
  sh "$0" attempt 2>"$work/first" || { sleep 15 && sh "$0" attempt; }
  step_accept
  rm -f $state/init.yaml $state/joining
  sync
}

step_leave() {
  reset_node
  [ ! -f $given/keys ] || cut -d ' ' -f 2 $given/keys | xargs rm -f
  remove $state $kube/tmp
}

# ---- services of a member ----

# etcd and the API server read their certificates again by themselves. The two others have theirs in kubeconfigs, and are restarted; the
# other members stand in for them.
step_renew() {
  is_member || return 0
  if kubeadm certs check-expiration -o json >"$work/expiry" 2>/dev/null; then
    least=$(sed '/"certificateAuthorities"/,$d' "$work/expiry" |
      sed -n 's/.*"residualTime": *\(-\?[1-9][0-9]*\).*/\1/p' | sort -n | head -n 1)
  fi
  if [ "${least:-0}" -lt $((${1:-90} * 86400)) ]; then
    run_kubeadm certs renew all
    : >$state/renewed
  fi
  [ -f $state/renewed ] || return 0
  for process in /proc/[0-9]*; do
    [ "$(readlink "$process/ns/net")" = "$(readlink /proc/1/ns/net)" ] || continue
    ! grep -qsxz -e "--kubeconfig=$kube/controller-manager.conf" -e "--kubeconfig=$kube/scheduler.conf" "$process/cmdline" ||
      kill "${process##*/}"
  done
  rm $state/renewed
}

# The check only lowers a host's priority, so that one still holds the address when all API servers are down.
step_address() {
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
  rm -rf "$work"
  exec keepalived --dont-fork --log-console --vrrp --use-file /run/endstate-address.conf --pid /run/endstate-address.pid \
    --vrrp_pid /run/endstate-address-vrrp.pid
}

step=$1
shift
"step_$step" "$@"
