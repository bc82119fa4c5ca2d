#!/usr/bin/env bash
# build.sh [conformance | kubeadm | gatekeeper | vet]: what `make cluster` is made of, into .cache/cluster. A second call does nothing.
#
#   bin/      programs that no package registry has, from programs/go.mod; Kubernetes and etcd are those of e2e/kubernetes/build.sh.
#             conformance: also Kubernetes' e2e.test, ginkgo, and the programs of the suite's images. vet: `go vet` on our own
#   server/   a bare Debian with systemd and sshd: the disk of a new server
#   member/   kubeadm: the same with curl and keepalived, for e2e/kubeadm
#   tools/    a Debian with the registry, the file server, and what images take from Debian's packages; so none of it is installed here
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/hosts/tree.sh
source "$ROOT/e2e/hosts/tree.sh"
((EUID == 0)) || fail "this makes file systems of hosts, and needs root"
module=$ROOT/e2e/cluster/programs
bin=$ROOT/.cache/cluster/bin
mkdir -p "$bin"

# compile NAME PACKAGE [LDFLAGS [GO-COMMAND...]]: Kubernetes' code is mostly generated and hardly runs, so it is compiled with few
# optimizations, and with none below $unoptimized: that saves half of the time.
compile() {
  local name=$1 package=$2 flags="-s -w ${3:-}" stamp
  local -a verb=("${@:4}")
  stamp=$({ find "$module" -type f | sort | xargs cat && printf '%s\n' "$package" "$flags"; } | sha256sum | cut -d ' ' -f 1)
  [[ ! -x $bin/$name || ! -f $bin/.$name.stamp || $(<"$bin/.$name.stamp") != "$stamp" ]] || return 0
  ((${#verb[@]} > 0)) || verb=(build)
  with_progress "building $name from Go modules" "$bin/.$name.log" \
    "${go[@]}" -C "$module" "${verb[@]}" -buildvcs=false -trimpath -tags no_btrfs,no_devmapper,no_zfs \
    '-gcflags=k8s.io/...=-l' "-gcflags=${unoptimized:-k8s.io/kubernetes}/...=-N -l" -ldflags "$flags" -o "$bin/$name.part" "$package" ||
    fail "$name could not be built"
  mv -f "$bin/$name.part" "$bin/$name"
  printf '%s\n' "$stamp" >"$bin/.$name.stamp"
}

kubernetes_flags() {
  local version minor package
  version=$(pinned "$module" k8s.io/kubernetes)
  IFS=. read -r _ minor _ <<<"$version"
  for package in k8s.io/component-base/version k8s.io/client-go/pkg/version; do
    printf -- '-X %s.%s ' "$package" "gitVersion=$version" "$package" gitMajor=1 "$package" "gitMinor=$minor"
  done
}

build_cluster() {
  local name containerd=github.com/containerd/containerd/v2
  compile proxy-server sigs.k8s.io/apiserver-network-proxy/cmd/server
  compile coredns ./coredns
  compile metrics-server sigs.k8s.io/metrics-server/cmd/metrics-server "$(kubernetes_flags)"
  for name in containerd containerd-shim-runc-v2 ctr; do
    compile "$name" "$containerd/cmd/$name" "-X $containerd/version.Version=$(pinned "$module" "$containerd")"
  done
  module=$ROOT/e2e/cluster/tunnel-agent unoptimized=k8s.io compile proxy-agent sigs.k8s.io/apiserver-network-proxy/cmd/agent
  module=$ROOT/e2e/cluster/portmap compile portmap github.com/containernetworking/plugins/plugins/meta/portmap # Debian's needs iptables
  compile agnhost k8s.io/kubernetes/test/images/agnhost '-X main.Version=2.56'
}

build_conformance() {
  compile e2e.test k8s.io/kubernetes/test/e2e "$(kubernetes_flags)" test -c -vet=off
  compile ginkgo github.com/onsi/ginkgo/v2/ginkgo
  compile nnp k8s.io/kubernetes/test/images/nonewprivs
  compile sample-apiserver k8s.io/sample-apiserver "$(kubernetes_flags)"
}

# pack_chart NAME MODULE: the module's folder charts/NAME, as it is.
pack_chart() {
  local folder archive=$bin/../$1-chart
  [[ $archive.tgz -nt $module/go.mod ]] && return
  folder=$("${go[@]}" -C "$module" mod download -json "$2" | jq -er .Dir)
  tar -C "$folder/charts" -czf "$archive.part" "$1" && mv "$archive".{part,tgz}
}

build_metallb() {
  local name
  for name in controller speaker; do compile "metallb-$name" "go.universe.tf/metallb/$name"; done
  pack_chart metallb go.universe.tf/metallb
}

build_gatekeeper() {
  compile gatekeeper github.com/open-policy-agent/gatekeeper/v3
  pack_chart gatekeeper github.com/open-policy-agent/gatekeeper/v3
}

build_kubeadm() {
  "$ROOT/e2e/kubernetes/build.sh" kubeadm
  debian_tree "$ROOT/.cache/cluster/member" "$bare,curl,keepalived"
  module=$ROOT/e2e/cluster/local-path unoptimized=k8s.io compile local-path-provisioner github.com/rancher/local-path-provisioner
  module=$ROOT/e2e/cluster/metallb unoptimized=k8s.io build_metallb
}

bare=systemd,systemd-sysv,dbus,iproute2,iptables,kmod,procps,openssh-server,ca-certificates
exec 9>"$bin/.lock"
flock -w 3600 9 || fail "another build of the cluster's programs doesn't end"
for list in hosted hosts cluster; do "$ROOT/hack/setup.sh" --packages "$ROOT/hack/packages-$list.txt"; done
"$ROOT/e2e/hosted/build.sh"
"$ROOT/e2e/kubernetes/build.sh" previous-node
debian_tree "$ROOT/.cache/cluster/server" "$bare"
debian_tree "$ROOT/.cache/cluster/tools" \
  docker-registry,nginx-light,apache2-bin,bind9-dnsutils,curl,netcat-openbsd,iproute2,iptables,nftables,ipset,conntrack,busybox-static
go=(env CGO_ENABLED=0 GOTOOLCHAIN=local GOWORK=off GOGC=800 "$("$ROOT/e2e/kubernetes/go.sh")")
build_cluster
case ${1:-} in
  '') ;;
  conformance) build_conformance ;;
  kubeadm) build_kubeadm ;;
  gatekeeper) module=$ROOT/e2e/cluster/gatekeeper unoptimized=k8s.io build_gatekeeper ;;
  vet) "${go[@]}" -C "$module" vet -trimpath '-gcflags=k8s.io/...=-l' ./... ;;
  *) fail "build.sh [conformance | kubeadm | gatekeeper | vet], not '$1'" ;;
esac
