# shellcheck shell=bash
# Bare servers: machines of systemd-nspawn with systemd and sshd, and nothing of Kubernetes or endstate. To be sourced after lib.sh.
# shellcheck disable=SC2153,SC2154 # variables of lib.sh

# shellcheck source=e2e/cluster/vm.sh
source "$ROOT/e2e/cluster/vm.sh"
# shellcheck source=e2e/hosts/kernel.sh
source "$ROOT/e2e/hosts/kernel.sh"

# install_system NAME TREE RELEASE HOME: what an installer would leave on the disk. The user with that home may log in.
install_system() {
  local name=$1 disk=$hosts/$1
  mkdir -p "$hosts"
  cp -a --reflink=auto "$2" "$disk"
  apt_source "$3" >"$disk/etc/apt/sources.list"
  printf '%s\n' "$name" >"$disk/etc/hostname"
  printf '127.0.0.1 localhost\n%s %s\n' "$(host_address "$name")" "$name" >"$disk/etc/hosts"
  cp "$site/resolv.conf" "$disk/etc/resolv.conf"
  install -D -m 644 "$site/ssh-key.pub" "$disk/$4/.ssh/authorized_keys"
  cat "$site/trust/ca.crt" >>"$disk/etc/ssl/certs/ca-certificates.crt"
  rm "$disk"/etc/ssh/ssh_host_*
  ssh-keygen -q -t ed25519 -N '' -C '' -f "$disk/etc/ssh/ssh_host_ed25519_key"
  printf '%s %s\n' "$(host_address "$name")" "$(<"$disk/etc/ssh/ssh_host_ed25519_key.pub")" >>"$site/known-hosts"
}
install_server() {
  local disk=$hosts/$1
  install_system "$1" "${server_tree:-$cache/server}" bookworm root
  # The drop-ins are for what a machine within a machine lacks: the capability CAP_SYS_RESOURCE, a disk of its own, and perhaps cgroup v2.
  install -D /dev/stdin "$disk/etc/containerd/conf.d/nested.toml" <<'TOML'
version = 3
[plugins."io.containerd.cri.v1.runtime"]
restrict_oom_score_adj = true
TOML
  install -D /dev/stdin "$disk/etc/kubernetes/kubelet.conf.d/nested.conf" <<'YAML'
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
evictionHard: {memory.available: 100Mi, nodefs.available: 1%, imagefs.available: 1%}
failCgroupV1: false
imageGCHighThresholdPercent: 100
imageGCLowThresholdPercent: 99
YAML
}

# Each server starts in a cgroup of its own, which it takes for the root. With cgroup v1, systemd-nspawn mounts the controllers read-only,
# so they are made writable before systemd starts.
boot_server() {
  local name=$1 folder file deadline=$((SECONDS + 120))
  kernel_for_kubelets
  for folder in /sys/fs/cgroup/*/; do [[ ! -f $folder/cgroup.procs ]] || mkdir -p "$folder/endstate-$name"; done
  for file in /sys/fs/cgroup/cpuset/cpuset.{cpus,mems}; do
    [[ ! -f $file ]] || cat "$file" >"${file%/*}/endstate-$name/${file##*/}" # a cpuset has nothing before it is given something
  done
  # shellcheck disable=SC2016 # the inner shells expand them
  start_process "$name" sh -c 'for procs in /sys/fs/cgroup/*/endstate-$0/cgroup.procs; do [ ! -f $procs ] || echo $$ >$procs; done
    exec "$@"' "$name" env SYSTEMD_SECCOMP=0 systemd-nspawn -q -D "$hosts/$name" --network-bridge="$bridge" -M "$name" --register=no \
    --keep-unit --capability=all --bind=/dev/kmsg --console=pipe --resolv-conf=off --kill-signal=SIGKILL \
    sh -c 'for group in /sys/fs/cgroup/*/; do mount -o remount,bind,rw $group 2>/dev/null; done
    ip addr add $0/24 dev host0 && ip link set host0 up && ip route add default via $1 && exec /lib/systemd/systemd' \
    "$(host_address "$name")" "$net.1"
  until host_runs "$name"; do
    if ((SECONDS >= deadline)) || ! is_running "$name"; then fail "the server $name doesn't come up: see $RUN_DIR/$name.log"; fi
    sleep 0.2
  done
}

# hosts.csv is the inventory of the servers.
start_servers() {
  local name
  printf 'name,address,idc,rack\n' >"$RUN_DIR/hosts.csv"
  for name in "${servers[@]}"; do
    install_server "$name"
    boot_server "$name"
    printf '%s,%s,dc1,rack-%s\n' "$name" "$(host_address "$name")" "${name#h}" >>"$RUN_DIR/hosts.csv"
  done
}
stop_servers() {
  local name
  for name in h{2..8}; do host_off "$name"; done # those of e2e/kubeadm, too
  vm_off
  kernel_as_before
  rm -rf "${hosts:?}"
}
