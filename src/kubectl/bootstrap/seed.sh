#!/bin/sh
# What `kubectl endstate bootstrap` does on a host before that has an agent. It follows setup.sh and inspect.sh in one script. Before it
# come these values:
#
#   endpoint          of the meta cluster
#   shared            the address that its members hold in turn; nothing if there is none, or if they hold it already
#   is_member         not empty for a member or a spare
#   assignment        seed: the spec of a HostAssignment
#   kubeadm_config    seed: for kubeadm init
#   admission_config  seed: for the API server
# shellcheck disable=SC2154,SC2015 # the values above, and those of the other two files; what follows || ends the work
state=/var/lib/endstate-kubeadm

is_seed() { grep -qsxF "$endpoint" $state/bootstrap; }

# What an earlier run has done here.
probe() {
  ! is_seed || echo yes | fact seed
  uname -m | fact machine
  find /var/lib/endstate-images -name '*.tar' 2>/dev/null | fact images
  meta_endpoint | fact endpoint
  if [ "$(meta_endpoint)" = "$endpoint" ] && [ -f "$kube"/admin.conf ] && [ ! -f $state/joining ]; then
    fact admin <"$kube"/admin.conf
    inspect_keys
  fi
  say "endstate: done"
}

check_empty() {
  for unit in kubelet containerd crio docker k3s k0scontroller etcd; do
    ! systemctl -q is-active $unit.service || problem ports "$unit.service runs here: give a bare server, or use kubectl endstate adopt"
  done
  [ -n "$is_member" ] || return 0
  for path in $kube/kubelet.conf $kube/admin.conf /var/lib/etcd/member; do
    [ ! -e "$path" ] || problem ports "$path is of another cluster: save what you need, and run kubeadm reset"
  done
  for port in 2379 2380 2381 6443 10257 10259; do
    ! grep -qs ":$(printf %04X $port) [0-9A-F]*:0000 0A " /proc/net/tcp /proc/net/tcp6 ||
      problem ports "the control plane's $port is in use"
  done
}

# Whoever has the address answers ARP, also behind a firewall.
check_shared() {
  [ -n "$shared" ] && [ -n "$is_member" ] || return 0
  case $(ip -4 route get "$shared" 2>&1) in
    local*) is_seed || problem --address "this host has $shared: give an address that no machine has" ;;
    *" via "* | *nreachable*) problem --address "$shared isn't in this host's subnet" ;;
    *)
      ip neigh flush to "$shared"
      bash -c 'echo >"/dev/udp/$0/9"' "$shared" 2>/dev/null
      sleep 2
      ! ip neigh show to "$shared" | grep -q lladdr ||
        problem --address "$shared is taken, by $(ip neigh show to "$shared" | sed 's/.*lladdr \([^ ]*\).*/\1/'): give a free address"
      ;;
  esac
}

check_host() {
  for check in systemd cgroups address selinux identity ca shared; do "check_$check"; done
  is_seed || { check_ports && check_empty; }
  [ -z "$failed" ] || exit 1
  uname -m | fact machine
  say "endstate: done"
}

seed() {
  trap 'rm -rf "$work"' EXIT
  trap '' HUP PIPE
  # An earlier run may still be at work, without its connection.
  exec 9>/run/endstate-seed.lock
  flock -w 1800 9 || die "an earlier bootstrap doesn't end on this host"
  make_work
  unpack
  [ -z "$failed" ] && [ -n "$agent" ] || die "the agent can't run here"
  settle_host
  write_proxy && install_agent && configure || die "can't install the agent"
  umask 077
  mkdir -p $state "$kube"/encryption && say "$endpoint" >$state/bootstrap || die "can't write to $state"
  if [ ! -s "$kube"/encryption/config.yaml ]; then
    printf 'apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources:\n- resources: [secrets]\n  providers:\n%s\n' \
      "  - secretbox: {keys: [{name: first, secret: \"$(head -c 32 /dev/urandom | base64)\"}]}" >"$kube"/encryption/config.yaml
  fi
  if [ ! -f "$kube"/kubelet.conf ] || [ -f $state/joining ]; then
    say "$kubeadm_config" >$state/init.yaml
    mkdir -p "$kube"/pod-security && say "$admission_config" >"$kube"/pod-security/config.yaml || die "can't write to $kube"
  fi
  say "$assignment" >"$work/assignment"
  sync
  "$agent" --seed "$work/assignment" --config "$conf" >$state/seed.log 2>&1 9>&- ||
    die "$(tail -n 1 $state/seed.log | sed 's/^endstate-agent: //')"
  probe
}
