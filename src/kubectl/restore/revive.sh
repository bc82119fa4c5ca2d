#!/bin/sh
# What `kubectl endstate restore cluster --ssh --onto` does on an empty server, besides restore.sh, which it follows in one script. Before
# it come the members' settings (steps.sh), and these values:
#
#   backup           its name
#   keys             as in the file of steps.sh
#   cluster_config   kubeadm's ClusterConfiguration, and kubelet_config its KubeletConfiguration
#   patches          as for inspect.sh
# shellcheck disable=SC2154,SC2015 # the values above, and those of the other files; what follows || ends the work
state=/var/lib/endstate-kubeadm
init=$state/revival

drop_init() {
  [ ! -d $init/patches ] || { rm -f $init/patches/* && rmdir $init/patches; } || return
  [ ! -d $init ] || { rm -f $init/* && rmdir $init; }
}
init_phase() {
  kubeadm init phase "$@" --config $init/config.yaml >$state/kubeadm.log 2>&1 ||
    die "kubeadm init phase $*: $(grep -i error $state/kubeadm.log | head -n 1)"
}
# put_keys [-v]: the other static pods; with -v, all else.
put_keys() {
  say "$keys" | grep "$@" " $kube/manifests/" | while read -r mode file content; do
    [ -z "$file" ] || { mkdir -p "${file%/*}" && (umask 077 && say "$content" | base64 -d >"$file") && chmod "$mode" "$file"; } || exit
  done
}

look_at_server() {
  has kubeadm && has kubelet && has curl || die "install kubeadm, the kubelet and curl there first, as on the members"
  systemctl -q is-active containerd.service || systemctl -q is-active crio.service || die "neither containerd nor CRI-O runs there"
  [ -d $init ] || { [ ! -e "$kube"/kubelet.conf ] && [ ! -d /var/lib/etcd/member ]; } ||
    die "it isn't empty: it has $kube/kubelet.conf, or the data of an etcd"
  [ ! -f "$kube"/pki/ca.crt ] || [ "$(cat "$kube"/pki/ca.crt)" = "$(say "$keys" | sed -n "s|^[0-9]* $kube/pki/ca.crt ||p" | base64 -d)" ] ||
    die "it isn't empty: it has the CA of another cluster"
  say "$port" | fact port
  [ ! -f /etc/systemd/system/endstate-agent.service ] || echo yes | fact agent
  kubeadm version -o short | fact kubeadm_version
  uname -n | tr '[:upper:]' '[:lower:]' | fact name
  [ ! -d $init ] || echo yes | fact begun
  [ ! -f "$init/$backup" ] || [ ! -f "$kube"/manifests/etcd.yaml ] || fact revived <"$init/$backup" # `switch` has put that there
  [ ! -f $init/registered ] || echo yes | fact registered
  say "endstate: done"
}

# An API server must never answer without the data, or the other kubelets would stop their pods. So the manifests wait for `switch`.
lay_out() {
  systemctl stop kubelet.service
  (umask 077 && mkdir -p $state) && drop_init && mkdir -p $init/patches "$aside" && put_keys -v || die "can't write the cluster's keys"
  say "$patches" | while read -r file content; do [ -z "$file" ] || say "$content" | base64 -d >"$init/patches/$file"; done
  cat >$init/config.yaml <<YAML
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: "$address", bindPort: $port}
nodeRegistration:
  name: "$name"
  taints: $taints
  kubeletExtraArgs: [{name: node-ip, value: "$address"}]
patches: {directory: $init/patches}
---
$cluster_config
---
$kubelet_config
YAML
  init_phase certs all
  init_phase kubeconfig all
  init_phase etcd local
  init_phase control-plane all
  mv "$kube"/manifests/etcd.yaml "$kube"/manifests/kube-apiserver.yaml "$kube"/manifests/kube-controller-manager.yaml \
    "$kube"/manifests/kube-scheduler.yaml "$aside"/
  say "$revived" >"$init/$backup" && sync
  init_phase kubelet-start
  systemctl -q enable kubelet.service
  say "endstate: done"
}

serve() {
  put_keys || die "can't write the other static pods"
  fact admin <"$kube"/admin.conf
  say "endstate: done"
}

# The Nodes of the lost members are gone by now, and this one may have had the name of one.
register() {
  systemctl restart kubelet.service
  init_phase mark-control-plane
  init_phase kubelet-finalize all
  : >$init/registered && sync
  say "endstate: done"
}

# From here on it is a member like any other, and isn't taken for an empty server.
forget_revival() {
  drop_init || die "can't remove $init"
  say "endstate: done"
}
