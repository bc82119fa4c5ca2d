#!/bin/sh
# Reads what `kubectl endstate adopt` must know of a node, and changes nothing there. It follows setup.sh in one script, and prints lines
# "fact NAME BASE64" (remote.hpp). Before it come these values:
#
#   node              the name of the Node
#   cluster_config    for a member of the control plane: kubeadm's ClusterConfiguration; else nothing
#   volumes           the hostPaths of that configuration, one in each line
#   patches           the patches that kubeadm was given, as lines "NAME BASE64"
# shellcheck disable=SC2154 # the values above, and those of setup.sh
kube=/etc/kubernetes
aside=$kube/endstate-restore # has the manifests while a restore is under way

fact() { printf 'fact %s %s\n' "$1" "$(base64 | tr -d '\n')"; }
manifest() { cat "$kube/manifests/$1.yaml" 2>/dev/null || cat "$aside/$1.yaml" 2>/dev/null; }
etcd_flag() { manifest etcd | sed -n "s/.*- --$1=//p"; }
meta_endpoint() { sed -n "s/^endpoint='\(.*\)'/\1/p" /etc/endstate/kubeadm/settings 2>/dev/null; }

inspect_kubelet() {
  pid=$(systemctl show -p MainPID --value kubelet.service)
  [ "${pid:-0}" != 0 ] || return 0
  tr '\0' '\n' <"/proc/$pid/cmdline" | fact kubelet_command
  "/proc/$pid/exe" --version | fact kubelet_version
  [ ! -f $kube/kubelet.conf ] || echo yes | fact joined
  fact kubelet_config </var/lib/kubelet/config.yaml
}

# Only the first flags of etcd depend on how the member came to be.
comparable() { grep -v -e '- --initial-cluster' "$1"; }
# `kubeadm upgrade diff` overlooks etcd's manifest, so all four are made again and compared.
inspect_manifests() {
  flag() { sed -n "s/.*- --$1=//p" $kube/manifests/kube-apiserver.yaml; }
  version=$(sed -n 's/^ *image: .*:\(v[^@]*\).*/\1/p' $kube/manifests/kube-apiserver.yaml)
  echo "$version" | fact server_version
  flag secure-port | fact port
  work=$(mktemp -d /run/endstate-inspect.XXXXXX) && mkdir "$work/patches" || exit
  say "$patches" | while read -r file content; do [ -z "$file" ] || say "$content" | base64 -d >"$work/patches/$file"; done
  {
    say "$cluster_config" | sed "s/^kubernetesVersion: .*/kubernetesVersion: $version/"
    printf -- '---\napiVersion: kubeadm.k8s.io/v1beta4\nkind: InitConfiguration\nnodeRegistration: {name: "%s"}\n' "$node"
    printf 'localAPIEndpoint: {advertiseAddress: "%s", bindPort: %s}\n' "$(flag advertise-address)" "$(flag secure-port)"
    printf 'patches: {directory: "%s"}\n' "$work/patches"
  } >"$work/config"
  for phase in 'control-plane all' 'etcd local'; do
    # shellcheck disable=SC2086 # two words
    env -u http_proxy -u https_proxy -u no_proxy KUBEADM_INIT_DRYRUN_DIR="$work/made" \
      kubeadm init phase $phase --dry-run --config "$work/config" >"$work/log" 2>&1 ||
      die "kubeadm: $(grep -i error "$work/log" | head -n 1)"
  done
  for component in etcd kube-apiserver kube-controller-manager kube-scheduler; do
    comparable "$(find "$work/made" -name $component.yaml | head -n 1)" >"$work/wanted"
    comparable $kube/manifests/$component.yaml | diff "$work/wanted" - | sed -n "s/^\([<>]\) */$component.yaml \1 /p"
  done | fact edits
}

with_contents() {
  while read -r file; do
    [ ! -f "$file" ] || printf '%s %s %s\n' "$(stat -c %a "$file")" "$file" "$(base64 <"$file" | tr -d '\n')"
  done
}
inspect_keys() {
  has curl && echo yes | fact curl
  {
    for file in ca.crt ca.key sa.pub sa.key front-proxy-ca.crt front-proxy-ca.key etcd/ca.crt etcd/ca.key; do say "$kube/pki/$file"; done
    say "$volumes" | while read -r path; do [ -z "$path" ] || find "$path" -type f -size -128k ! -path "$kube/pki/*"; done
  } | with_contents | fact keys
  find $kube/manifests -type f -size -128k ! -name '.*' | grep -vE '/(etcd|kube-(apiserver|controller-manager|scheduler))[.]yaml$' |
    with_contents | fact static_pods
}

inspect() {
  trap 'exit 1' HUP INT PIPE TERM
  trap 'rm -rf "$work"' EXIT
  for check in systemd address selinux identity ca; do "check_$check"; done
  [ -z "$failed" ] || exit 1
  fact boot_id </proc/sys/kernel/random/boot_id
  fact machine_id </etc/machine-id
  inspect_kubelet
  command -v kubeadm | fact kubeadm_path
  ! has kubeadm || kubeadm version -o short | fact kubeadm_version
  for unit in containerd crio; do ! systemctl -q is-active $unit.service || echo $unit; done | fact runtimes
  [ ! -f $kube/manifests/kube-apiserver.yaml ] || echo yes | fact member
  if [ -n "$cluster_config" ] && has kubeadm && [ -f $kube/manifests/kube-apiserver.yaml ] && [ -f $kube/manifests/etcd.yaml ]; then
    inspect_manifests
    inspect_keys
  fi
  say "endstate: done"
}
