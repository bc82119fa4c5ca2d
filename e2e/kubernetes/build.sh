#!/usr/bin/env bash
# build.sh [TARGET...]: puts the Kubernetes binaries into .cache/kubernetes/bin. They are downloaded if possible (fetch.sh), and built
# from Go modules otherwise. Without arguments, the targets are etcd, kubernetes and helm.
#
#   etcd            etcd, etcdctl, etcdutl
#   kubernetes      kube-apiserver, kube-controller-manager, kube-scheduler, kubectl
#   helm
#   helm-arm64      for a release, in .cache/kubernetes/bin/arm64; always built from Go modules
#   node            kubelet and kube-proxy, for tests with real pods
#   previous        the programs of the control plane in the minor version before, in .cache/kubernetes/bin/previous
#   previous-node   kubelet and kube-proxy of that version
#   kubeadm         of both versions
#   newest          all five programs of the newest minor version and of the one before it, in bin/newest and bin/before-newest
#   readme          those of the newest alone, with kubeadm: the version in the README's commands
#   policy          kube-router, which enforces NetworkPolicies
#
# The go.mod files in this folder have the versions, and go.work makes one list of them. A file beside each binary has the hash of its
# sources, so a second call does nothing.
# If you use your own binaries (ENDSTATE_KUBE_BIN_DIR) or cluster (ENDSTATE_KUBECONFIG), nothing is built from Go. Then `make lint` and the
# test of the chart use helm from that folder or from the PATH.
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/kubernetes/fetch.sh
source "$ROOT/e2e/kubernetes/fetch.sh"

here=$ROOT/e2e/kubernetes
cache=${KUBERNETES_CACHE:-$ROOT/.cache/kubernetes} # another one is for tests
bin=$cache/bin
(($# > 0)) || set -- etcd kubernetes helm

# Version numbers go where the programs look for them; without them kube-apiserver says v0.0.0-master and refuses to compare itself with
# anything.
kubernetes_flags() { # DIRECTORY
  local version major minor package flags=
  version=$(pinned "$1" k8s.io/kubernetes)
  IFS=. read -r major minor _ <<<"${version#v}"
  for package in k8s.io/component-base/version k8s.io/client-go/pkg/version; do
    flags+=" -X $package.gitVersion=$version -X $package.gitMajor=$major -X $package.gitMinor=$minor -X $package.gitTreeState=clean"
  done
  printf '%s' "$flags"
}

# helm compares a chart's kubeVersion with the version of its client library, which its own Makefile passes the same way.
helm_flags() {
  local client minor package flags
  client=$(pinned "$here/helm" k8s.io/client-go)
  IFS=. read -r _ minor _ <<<"${client#v}"
  flags=" -X helm.sh/helm/v3/internal/version.version=$(pinned "$here/helm" helm.sh/helm/v3)"
  for package in pkg/lint/rules pkg/chartutil; do
    flags+=" -X helm.sh/helm/v3/$package.k8sVersionMajor=1 -X helm.sh/helm/v3/$package.k8sVersionMinor=$minor"
  done
  printf '%s' "$flags"
}

# Much of what is compiled is code that was generated for each kind, and hardly runs here. Without inlining, the compiler needs less time
# for it. Code that runs all the time (codecs, etcd, HTTP, the standard library) keeps it, except in other minor versions.
compile_flags() { # DIRECTORY
  if in_workspace "$1"; then
    printf -- '-gcflags=%s/...=-l\n' k8s.io/api k8s.io/client-go k8s.io/kubernetes k8s.io/kubectl helm.sh/helm/v3
  else
    echo -gcflags=all=-l
    [[ $1 == "$here/previous" ]] || printf -- '-gcflags=%s/...=-N -l\n' k8s.io/api k8s.io/client-go k8s.io/kubernetes
  fi
}
in_workspace() { [[ $1 != "$here"/@(previous|newest|before-newest) ]]; } # DIRECTORY
# versions DIRECTORY: the files that decide which sources are compiled.
versions() {
  if in_workspace "$1"; then
    cat "$here"/go.{work,mod,sum} "$here"/{etcd,helm,kube-router}/go.{mod,sum}
  else
    cat "$1"/go.{mod,sum}
  fi
}

# build NAME DIRECTORY PACKAGE LDFLAGS
build() {
  local name=$1 directory=$2 package=$3 flags="-s -w$4" stamp version
  local -a compiling
  mapfile -t compiling < <(compile_flags "$directory")
  stamp=$({
    versions "$directory"
    cat "$here/conda-forge.sha256"
    printf '%s\n' "$package" "$flags" "${compiling[@]}" "$(uname -m)"
  } | sha256sum | cut -d ' ' -f 1)
  [[ ! -x $bin/$name || ! -f $bin/.$name.stamp || $(<"$bin/.$name.stamp") != "$stamp" ]] || return 0
  version=$(pinned "$directory" "$(module_of "$package")")
  if [[ -z ${GOARCH:-} ]] &&
    { fetch_official "$name" "$version" "$bin/$name.part" || fetch_conda_forge "$name" "$version" "$bin/$name.part" "$downloads"; }; then
    finish_binary "$name" "$stamp"
    return 0
  fi
  [[ -n ${go:-} ]] || go=$("$here/go.sh")
  # GOGC: the compiler spends a sixth of its time on collecting garbage that a machine has room for.
  local -a command=(env CGO_ENABLED=0 GOTOOLCHAIN=local GOGC="${GOGC:-800}" "$go" build -C "$directory" -buildvcs=false -trimpath
    "${compiling[@]}" -ldflags "$flags" -o "$bin/$name.part" "$package")
  in_workspace "$directory" || command=(env GOWORK=off "${command[@]}")
  with_progress "building $name $version from Go modules" "$bin/$name.log" "${command[@]}" || fail "$name could not be built"
  finish_binary "$name" "$stamp"
}
finish_binary() {
  mv -f "$bin/$1.part" "$bin/$1"
  printf '%s\n' "$2" >"$bin/.$1.stamp"
  rm -f "$bin/$1.log" "$bin/$1.part.log"
}
module_of() {
  case $1 in
    */cmd/*) printf '%s' "${1%%/cmd/*}" ;;
    *) printf '%s' "$1" ;;
  esac
}

build_kubernetes() { # DIRECTORY NAME...
  local directory=$1 name
  shift
  for name in "$@"; do build "$name" "$directory" "k8s.io/kubernetes/cmd/$name" "$(kubernetes_flags "$directory")"; done
}

build_target() {
  case $1 in
    etcd)
      build etcd "$here/etcd" go.etcd.io/etcd/server/v3 ''
      build etcdctl "$here/etcd" go.etcd.io/etcd/etcdctl/v3 ''
      build etcdutl "$here/etcd" go.etcd.io/etcd/etcdutl/v3 ''
      rm -f "$bin"/.etcd-*.tar.gz
      ;;
    kubernetes) build_kubernetes "$here" kube-apiserver kubectl kube-controller-manager kube-scheduler ;;
    node) build_kubernetes "$here" kubelet kube-proxy ;;
    previous) bin=$bin/previous build_kubernetes "$here/previous" kube-apiserver kube-controller-manager kube-scheduler ;;
    previous-node) bin=$bin/previous build_kubernetes "$here/previous" kubelet kube-proxy ;;
    kubeadm)
      build_kubernetes "$here" kubeadm
      bin=$bin/previous build_kubernetes "$here/previous" kubeadm
      ;;
    newest)
      for minor in newest before-newest; do
        mkdir -p "$bin/$minor"
        bin=$bin/$minor build_kubernetes "$here/$minor" kube-{apiserver,controller-manager,scheduler,proxy} kubelet
      done
      ;;
    readme)
      mkdir -p "$bin/newest"
      bin=$bin/newest build_kubernetes "$here/newest" kube-{apiserver,controller-manager,scheduler,proxy} kubelet kubeadm
      ;;
    policy) build kube-router "$here/kube-router" github.com/cloudnativelabs/kube-router/v2/cmd/kube-router '' ;;
    helm) build helm "$here/helm" helm.sh/helm/v3/cmd/helm "$(helm_flags)" ;;
    helm-arm64)
      mkdir -p "$bin/arm64"
      go=$("$here/go.sh")
      GOARCH=arm64 bin=$bin/arm64 build_target helm
      ;;
    *) fail "build.sh knows the targets that its header lists, not '$1'" ;;
  esac
}

# given_ready TARGET: whether the caller has taken care of it.
given_ready() {
  local name
  [[ $1 != helm-arm64 ]] || return 1
  [[ -z ${ENDSTATE_KUBECONFIG:-} ]] || return 0
  [[ -n ${ENDSTATE_KUBE_BIN_DIR:-} ]] || return 1
  case $1 in
    etcd) set -- etcd ;;
    kubernetes) set -- kube-apiserver kube-controller-manager kube-scheduler kubectl ;;
    helm) return 0 ;; # for lint and the chart's test only, which look in the PATH, too
    node) set -- kubelet kube-proxy ;;
    previous) set -- previous/{kube-apiserver,kube-controller-manager,kube-scheduler} ;;
    previous-node) set -- previous/{kubelet,kube-proxy} ;;
    kubeadm) set -- kubeadm previous/kubeadm ;;
    newest) set -- {before-,}newest/{kube-apiserver,kube-controller-manager,kube-scheduler,kube-proxy,kubelet} ;;
    readme) set -- newest/{kube-apiserver,kube-controller-manager,kube-scheduler,kube-proxy,kubelet,kubeadm} ;;
    policy) set -- kube-router ;;
  esac
  for name in "$@"; do
    [[ -x $ENDSTATE_KUBE_BIN_DIR/$name ]] || fail "ENDSTATE_KUBE_BIN_DIR ($ENDSTATE_KUBE_BIN_DIR) has no $name"
  done
}

mkdir -p "$bin/previous"
for target in "$@"; do
  ! given_ready "$target" || continue
  exec 9>"$cache/.$target.lock" # one for each target: who needs helm shouldn't wait for a kubelet
  flock -w 3600 9 || fail "another build of the target $target doesn't end"
  downloads=$cache/.$target.downloads
  rm -rf "$downloads" # an interrupted run may have left half a package
  build_target "$target"
  rm -rf "$downloads"
done
