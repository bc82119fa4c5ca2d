#!/bin/sh
# What `kubectl endstate reset` does on a host. It follows setup.sh and inspect.sh in one script. Before it comes this value:
#
#   depth   what is removed. `agent`: only that. `packages`: also what it has installed. `cluster`: also the meta cluster's data
#
# shellcheck disable=SC2154,SC2015 # the value above, and those of the other two files; what follows || ends the work
own=$root/var/lib/endstate
mark=$own/resetting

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
enrolled_as() { sed -n "s/.*\"$1\": *\"\([^\"]*\)\".*/\1/p" "$identity/enrolment.json" 2>/dev/null; }

look() {
  depth=$(find_depth)
  say "$depth" | fact depth
  uname -m | fact machine
  enrolled_as host | fact host
  enrolled_as hostUID | fact uid
  [ ! -s "$mark" ] || echo yes | fact begun
  find "$own/current" -mindepth 1 -printf '%f\n' 2>/dev/null | sort | fact packages
  if [ "$depth" = cluster ]; then
    find "$own-volumes" -mindepth 1 -maxdepth 1 -printf '%f\n' 2>/dev/null | sort | fact volumes
    [ ! -f "$kube"/admin.conf ] || fact admin <"$kube"/admin.conf
    sed -n "s/^endpoint='\(.*\)'/\1/p" /etc/endstate/kubeadm/settings 2>/dev/null | fact endpoint
  fi
  say "endstate: done"
}

# The next run knows from it what was confirmed, also when the meta cluster is gone.
begin() {
  mkdir -p "$own" && say "$depth" >"$mark" && sync "$mark" || die "can't write $mark"
  say "endstate: done"
}

# A folder may be a mount point.
empty() {
  for folder; do
    [ ! -d "$folder" ] || find "$folder" -xdev -mindepth 1 ! -path "$mark" -delete || die "can't empty $folder"
    rmdir "$folder" 2>/dev/null || true
  done
}
pod_mounts() { findmnt -rn -o TARGET | grep '^/var/lib/kubelet/'; }
# The hook that resets a member would first leave etcd, which the last one can't.
end_control_plane() {
  systemctl stop kubelet.service 2>/dev/null
  systemctl kill --signal=SIGKILL kubepods.slice 2>/dev/null
  systemctl stop kubepods.slice 2>/dev/null
  pod_mounts | sort -r | xargs -r -n 1 umount --lazy --no-canonicalize
  ! pod_mounts >/dev/null || die "a volume of a pod is still mounted: $(pod_mounts | head -n 1)"
  rm -f "$kube"/admin.conf "$kube"/manifests/etcd.yaml "$kube"/manifests/kube-apiserver.yaml
  empty /var/lib/etcd "$kube"/pki "$kube"/encryption "$kube"/tmp
  mkdir -p "$own-kubeadm" && : >"$own-kubeadm/left"
}
remove_packages() {
  make_work
  unpack
  [ -z "$failed" ] && [ -n "$agent" ] || die "the agent can't run here"
  "$agent" --reset "$1" --root "${root:-/}" >"$work/log" 2>&1 || die "$(tail -n 1 "$work/log" | sed 's/^endstate-agent: //')"
  rm -rf "$work"
}
# The host's own options stay.
remove_agent() {
  if [ -f "$conf" ]; then
    sed -i '/^# kubectl endstate enrol replaces the next line/,+1d' "$conf"
    grep -qvx 'follow-redirects = true' "$conf" || rm -f "$conf"
  fi
  rm -rf "$root"/usr/local/bin/endstate-agent "$root"/usr/local/lib/endstate "$root"/usr/local/share/doc/endstate-agent \
    "$root"/etc/systemd/system/endstate-agent.service || die "can't remove the agent"
  rmdir "${conf%/*}" 2>/dev/null
  systemctl daemon-reload
}

reset_host() {
  trap 'rm -rf "$work"' EXIT
  trap '' HUP PIPE
  # An earlier run or a bootstrap may still be at work, without its connection.
  exec 9>"$root/run/endstate-seed.lock"
  flock -w 1800 9 || die "an earlier command doesn't end on this host"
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
    empty /var/lib/kubelet "$kube"/manifests "$own-kubeadm" "$own-volumes" /etc/endstate/kubeadm
    for name in kubelet bootstrap-kubelet controller-manager scheduler super-admin; do rm -f "$kube/$name.conf"; done
  fi
  remove_agent
  empty "$own-images" "$own"
  rm -f "$mark"
  empty "$own"
  sync
  say "endstate: done"
}
