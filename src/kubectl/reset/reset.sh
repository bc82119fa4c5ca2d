#!/bin/sh
# What `kubectl endstate reset` does on a host. It follows setup.sh and inspect.sh in one script. Before it comes this value:
#
#   depth   what is removed. `agent`: only that. `packages`: also what it has installed. `cluster`: also the meta cluster's data
#
# shellcheck disable=SC2154,SC2015 # the value above, and those of the other two files; what follows || ends the work
own=$root/var/lib/endstate
mark=$own/resetting # the removal has begun, with this depth
confirmed=$own/reset-confirmed
skipped=$own/reset-skipped # the agent's lines about hooks that it has given up

# A node that kubeadm has made for somebody else stays one.
find_depth() {
  if [ -s "$mark" ]; then
    cat "$mark"
  elif [ -f "$own-kubeadm/bootstrap" ] || [ -L "$own/current/endstate-image" ]; then
    say cluster
  elif [ -n "$(ls "$own/current" 2>/dev/null)" ] && [ ! -f "$root$kube/kubelet.conf" ] && [ ! -d "$root/var/lib/etcd/member" ]; then
    say packages
  elif [ -d "$own" ] || [ -d "$own-images" ] || [ -e "$root/usr/local/bin/endstate-agent" ]; then
    say agent
  fi
}
loses_volumes() { [ "$depth" = cluster ] || { [ ! -f "$root$kube/kubelet.conf" ] && [ ! -d "$root/var/lib/etcd/member" ]; }; }
ask_etcd() {
  curl -sf --noproxy '*' --max-time 3 --cacert "$kube"/pki/etcd/ca.crt --cert "$kube"/pki/etcd/healthcheck-client.crt \
    --key "$kube"/pki/etcd/healthcheck-client.key "$@"
}
# etcd lists its members also without a quorum, and without an API server.
living_members() {
  ask_etcd "$(etcd_flag advertise-client-urls | cut -d , -f 1)/v3/cluster/member/list" -d '{}' | tr '{' '\n' |
    sed -n 's/.*"name": *"\([^"]*\)".*"clientURLs": *\["\([^"]*\)".*/\1 \2\n/p' | while read -r name url; do
    [ -z "$url" ] || ! ask_etcd "$url/version" >/dev/null || say "$name"
  done
}

names_in() { find "$1" -mindepth 1 -maxdepth 1 -printf '%f\n' 2>/dev/null | sort; }
# A confirmation holds for an hour, and only while the host has what it had then: a Machine or a cluster may have come since.
belongings() { say "$depth" && names_in "$own/current" && names_in "$own-volumes"; }
is_confirmed() {
  [ -f "$confirmed" ] && [ "$(cat "$confirmed")" = "$(belongings)" ] || return 1
  age=$(($(date +%s) - $(stat -c %Y "$confirmed")))
  [ "$age" -ge 0 ] && [ "$age" -lt 3600 ]
}
# The folders that reset_host empties.
folders_to_empty() {
  printf '%s\n' "$own" "$own-images"
  ! loses_volumes || say "$own-volumes"
  [ "$depth" = agent ] || printf '%s\n' "$root"/etc/endstate/kubelet "$root"/var/lib/kubelet/pki
  [ "$depth" = cluster ] || return 0
  printf '%s\n' /var/lib/kubelet /var/lib/etcd "$kube"/pki "$kube"/encryption "$kube"/tmp "$kube"/manifests "$own-kubeadm" \
    "$aside" /etc/endstate/kubeadm
  etcd_flag data-dir | sed 's,$,/member,'
}

look() {
  depth=$(find_depth)
  say "$depth" | fact depth
  uname -m | fact machine
  enrolled_as host | fact host
  enrolled_as hostUID | fact uid
  [ ! -s "$mark" ] && ! is_confirmed || echo yes | fact begun
  [ -z "$depth" ] || folders_to_empty | while read -r folder; do [ ! -L "$folder" ] || say "${folder#"$root"}"; done | fact links
  [ ! -x "$root/usr/bin/endstate-agent" ] || echo yes | fact packaged
  names_in "$own/current" | fact packages
  ! loses_volumes || names_in "$own-volumes" | fact volumes
  if [ "$depth" = cluster ]; then
    [ ! -f "$kube"/admin.conf ] || fact admin <"$kube"/admin.conf
    [ ! -f "$kube"/kubelet.conf ] || [ -f "$own-kubeadm/joining" ] || echo yes | fact joined
    living_members | fact members
    meta_endpoint | fact endpoint
  fi
  say "endstate: done"
}

# The next run knows from it what was confirmed, also when the meta cluster is gone.
begin() {
  mkdir -p "$own" && belongings >"$confirmed" && sync "$confirmed" || die "can't write $confirmed"
  say "endstate: done"
}

by_agent() { "$agent" "$@" 2>"$work/log" || die "$(tail -n 1 "$work/log" | sed 's/^endstate-agent: //')"; }
# What is mounted below belongs to others, and is only detached. A folder itself may be a mount point.
empty() {
  by_agent --unmount --empty "$@"
  rmdir "$@" 2>/dev/null || true
}
# The hook that resets a member would first leave etcd, which the last one can't.
end_control_plane() {
  systemctl stop kubelet.service 2>/dev/null
  systemctl kill --signal=SIGKILL kubepods.slice 2>/dev/null
  systemctl stop kubepods.slice 2>/dev/null
  by_agent --unmount --empty /var/lib/kubelet # or kubeadm reset would
  data=$(etcd_flag data-dir)
  [ -z "$data" ] || empty "$data/member" # only the manifest knows this folder, in which others may have files
  rm -f "$kube"/admin.conf "$kube"/manifests/etcd.yaml "$kube"/manifests/kube-apiserver.yaml
  empty /var/lib/etcd "$kube"/pki "$kube"/encryption "$kube"/tmp "$aside"
  mkdir -p "$own-kubeadm" && : >"$own-kubeadm/left"
}
remove_packages() { by_agent --reset "$1" --root "${root:-/}" ${root:+--services process} >>"$skipped"; }
# The host's own options stay.
remove_agent() {
  if [ -f "$conf" ]; then
    sed -i '/^# kubectl endstate enrol replaces the next line/,+1d' "$conf"
    grep -qvx 'follow-redirects = true' "$conf" || rm -f "$conf"
  fi
  rm -f "$root"/usr/local/bin/endstate-agent "$root"/etc/systemd/system/endstate-agent.service || die "can't remove the agent"
  by_agent --remove "$root"/usr/local/lib/endstate "$root"/usr/local/share/doc/endstate-agent
  rmdir "${conf%/*}" 2>/dev/null
  systemctl daemon-reload
}

reset_host() {
  trap 'rm -rf "$work"' EXIT
  trap '' HUP PIPE
  # An earlier run or a bootstrap may still be at work, without its connection.
  exec 9>"$root/run/endstate-seed.lock"
  flock -w 1800 9 || die "an earlier command doesn't end on this host"
  mkdir -p "$own" && say "$depth" >"$mark" && sync "$mark" || die "can't write $mark"
  make_work
  unpack
  [ -z "$failed" ] && [ -n "$agent" ] || die "the agent can't run here"
  systemctl disable -q endstate-agent.service 2>/dev/null
  systemctl stop endstate-agent.service 2>/dev/null
  [ -n "$root" ] || ! systemctl -q is-active endstate-agent.service || die "the agent doesn't stop"
  [ "$depth" != cluster ] || end_control_plane
  if [ "$depth" != agent ]; then
    remove_packages remove
    empty "$root"/etc/endstate/kubelet "$root"/var/lib/kubelet/pki
    rm -f "$root"/var/lib/kubelet/kubeconfig "$root"/etc/endstate/proxy.env
  elif [ -n "$(ls "$own/current" 2>/dev/null)" ]; then
    remove_packages keep
  fi
  if [ "$depth" = cluster ]; then
    empty /var/lib/kubelet "$kube"/manifests "$own-kubeadm" /etc/endstate/kubeadm
    for name in kubelet bootstrap-kubelet controller-manager scheduler super-admin; do rm -f "$kube/$name.conf"; done
  fi
  ! loses_volumes || empty "$own-volumes"
  remove_agent
  empty "$own-images"
  for path in "$own"/* "$own"/.[!.]*; do
    case $path in "$mark" | "$skipped" | "$work") ;; *) by_agent --unmount --remove "$path" ;; esac
  done
  rm -rf "$work"
  # If the connection is lost, this fails, and the next run reports them.
  [ ! -s "$skipped" ] || sed -n 's/^skipped: //p' "$skipped" | sort -u | fact skipped || exit 1
  rm -f "$skipped" "$mark"
  rmdir "$own" 2>/dev/null
  sync
  say "endstate: done"
}
