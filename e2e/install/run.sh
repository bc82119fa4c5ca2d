#!/usr/bin/env bash
# run.sh (`make e2e-install`, as root): a release is used where strangers would use it. With --prepare, it only builds what it needs.
#
#   E2E_STORIES   of `workstations arm64 servers demo` (the default), and `tests`: `make test` in Debian 13, after `demo`
set -euo pipefail
export RUN_DIR=.run/install PORT_BASE=${PORT_BASE:-27000}
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
# shellcheck source=e2e/hosts/tree.sh
source "$ROOT/e2e/hosts/tree.sh"
# shellcheck source=e2e/install/lib.sh
source "$ROOT/e2e/install/lib.sh"
cd "$ROOT"
((EUID == 0)) || fail "root file systems are made and entered as root"
[[ $(published_architecture) == amd64 ]] || fail "this lane runs on amd64"
stories=${E2E_STORIES:-workstations arm64 servers demo}
files=$RUN_DIR/files nowhere=http://127.0.0.1:$((PORT_BASE + 9))
unset E2E_STORIES RELEASE_ARM64

start_api_server() {
  hack/down.sh
  COMPONENTS="etcd apiserver" e2e/kubernetes/up.sh
  hack/install.sh
  printf 'name,address\nh1,10.0.0.11\n' >"$RUN_DIR/hosts.csv"
}
plugin() { there kubectl-endstate "$@"; }

# Of RHEL 9 there is only its glibc.
story_workstations() {
  local release variables=(AWS_ACCESS_KEY_ID=a AWS_SECRET_ACCESS_KEY=b)
  start_api_server
  for release in bookworm trixie; do
    install_in "workstation-$release" "$files"/kubectl-endstate-*-linux-amd64.tar.gz
    kubectl_admin create namespace "$release"
    check "$release: it has no age, rclone, Helm or compiler" \
      there sh -c '! { command -v age || command -v rclone || command -v helm || command -v g++; }'
    check "$release: the plugin imports hosts" plugin hosts import -n "$release" hosts.csv
    check "$release: which the API server has" kubectl_admin -n "$release" get host h1
    check "$release: enrol finds the agent's bundle" plugin enrol -n "$release" h1 --ssh --dry-run --server https://meta.test
    kubectl_admin -n "$release" delete host h1 # the next import is of the same server
    refuses "$release: bootstrap finds the image, and goes on to the mirror" "can't get $nowhere" \
      plugin bootstrap hosts.csv --meta h1 --kubernetes v1.37.3 --mirror "$nowhere" -o yaml
    there /opt/endstate/libexec/endstate/age-keygen -o /key 2>/dev/null
    refuses "$release: a restore runs rclone" "its server can't be reached" \
      plugin restore --from s3://b/p --endpoint "$nowhere" --key /key --host-server https://meta.test
    check "$release: support writes its archive" plugin support --output /support.tar.gz
  done
  [[ -d .cache/systems/el9 ]] || { warn "without micromamba, RHEL 9 is left out" && return; }
  install_in el9 "$files"/kubectl-endstate-*-linux-amd64.tar.gz
  check "with RHEL 9's libraries, the plugin imports hosts" plugin hosts import hosts.csv
}

# The agent needs openat2(2), which Debian 12's QEMU lacks.
emulator=$ROOT/.cache/systems/qemu
on_arm64() { # NAME LIBRARIES PROGRAM
  # shellcheck disable=SC2016 # for the wrapper
  printf '#!/bin/sh\nexec "%s" -L "%s" "%s" "$@"\n' "$emulator/usr/bin/qemu-aarch64" "$2" "$3" |
    install -D /dev/stdin "$RUN_DIR/arm64/bin/$1"
}
story_arm64() {
  local arm=$RUN_DIR/arm64 libraries=$ROOT/.cache/sysroot-arm64
  hack/down.sh
  rm -rf "$arm" && mkdir -p "$arm"/{tarball,bundle,host/var/lib}
  tar -C "$arm/tarball" -xf "$files"/kubectl-endstate-*-linux-arm64.tar.gz
  tar -C "$arm/bundle" -xf "$arm/tarball/share/endstate/endstate-agent-linux-arm64.tar.gz"
  unpack_image "$arm/tarball/share/endstate/endstate-operator-arm64.tar" "$arm/image"
  on_arm64 endstate-operator "$arm/image" "$arm/image/usr/local/bin/endstate-operator"
  on_arm64 kubectl-endstate "$libraries" "$arm/tarball/bin/kubectl-endstate"
  on_arm64 endstate-agent "$libraries" "$arm/bundle/bin/endstate-agent"
  check "arm64: the agent needs nothing that the oldest system lacks" \
    e2e/hosts/systems.sh --symbols "$arm/tarball/share/endstate/endstate-agent-linux-arm64.tar.gz"
  check "arm64: its Helm runs" qemu-aarch64-static "$arm/tarball/libexec/endstate/helm" version
  check "arm64: the operator of the image becomes the leader" env BUILD_BIN="$arm/bin" WITHOUT_FLEET=1 hack/up.sh
  local plugin=("$arm/bin/kubectl-endstate" --kubeconfig "$RUN_DIR/kubeconfig")
  check "arm64: the plugin imports a host" "${plugin[@]}" hosts import - <<<$'name,address\nh1,10.0.0.11'
  check "arm64: the agent enrols with the plugin's token" "$arm/bin/endstate-agent" --root "$arm/host" --enrol - < <(
    "${plugin[@]}" enrol h1 --server https://meta.test | sed "s|https://meta.test|https://127.0.0.1:$((PORT_BASE + 443))|"
  )
  check "arm64: and the operator calls the Host Ready" kubectl_admin wait host h1 --for jsonpath=.status.phase=Ready --timeout 60s
  refuses "the tarball has the image for servers of amd64, too" "can't get $nowhere" \
    "${plugin[@]}" bootstrap manifests/samples/hosts.csv --meta h1 --kubernetes v1.37.3 --arch amd64 --mirror "$nowhere" -o yaml
  refuses "an image for other servers is refused" "the image is for arm64" "${plugin[@]}" bootstrap manifests/samples/hosts.csv --meta h1 \
    --kubernetes v1.37.3 --arch amd64 --image "$files"/endstate-operator-*-arm64.oci.tar -o yaml
}

story_servers() {
  hack/down.sh
  env -u RUN_DIR -u PORT_BASE e2e/install/servers.sh "$files" || cases_failed=$((cases_failed + 1))
}

# It is lent the Kubernetes binaries, whose build would take most of the time, and a ccache that outlives it.
in_clone() {
  local lent=("$(git rev-parse --absolute-git-dir)" "$(kube_bin_dir)" "$ROOT/.cache/systems/ccache")
  local variables=("ENDSTATE_KUBE_BIN_DIR=${lent[1]}" "CCACHE_DIR=${lent[2]}" "PORT_BASE=$PORT_BASE" DEMO_SHORT=1
    "GIT_URL=file://${lent[0]}" {NODE_EXTRA_CA_CERTS,MAMBA_SSL_VERIFY}"=/etc/ssl/certs/ca-certificates.crt")
  mkdir -p "${lent[2]}"
  there sh -ec "$1" 2>&1 | tee "$RUN_DIR/clone.log"
}
story_demo() {
  hack/down.sh
  rm -rf "$system" && cp -a --reflink=auto .cache/systems/workstation-trixie "$system"
  # What this machine needs to reach its mirrors.
  cp /etc/{resolv.conf,hosts} "$system/etc/"
  cp /etc/ssl/certs/ca-certificates.crt "$system/usr/local/share/ca-certificates/site.crt"
  type -P micromamba >/dev/null || fail "the story demo needs micromamba, with which the clone fetches its compiler"
  install "$(type -P micromamba)" "$system/usr/local/bin/"
  mkdir -p "$system"/var/lib/apt/lists/partial
  # shellcheck disable=SC2016 # the inner shell expands it
  check "trixie: a clone passes make demo" in_clone 'update-ca-certificates; apt-get update
    apt-get -y --no-install-recommends install git make; git clone "$GIT_URL" /endstate; cd /endstate; make demo; make down'
  check "without a linter or a test library" there sh -c '! { command -v shellcheck || test -e /usr/include/catch2; }'
  check "cmake --install gives a plugin that runs" in_clone 'cd /endstate; hack/build.sh release programs
    .cache/toolchain/bin/cmake --install build/release --prefix /opt/own; /opt/own/bin/kubectl-endstate version --client'
}
story_tests() { check "trixie: and make test" in_clone 'cd /endstate; make test'; }

# shellcheck disable=SC2086 # a list
require_stories $stories
hack/setup.sh --packages hack/packages-hosts.txt
mkdir -p .cache/systems
for release in bookworm trixie; do debian_tree "$ROOT/.cache/systems/workstation-$release" ca-certificates,openssh-client "$release"; done
[[ $stories != *workstations* ]] || e2e/hosts/systems.sh --prepare
[[ -n ${E2E_NO_BUILD:-} ]] || hack/build.sh release programs
if [[ $stories == *arm64* ]]; then
  export RELEASE_ARM64=yes
  hack/release/cross.sh
  debian_tree "$emulator" qemu-user trixie
fi
[[ $stories != *servers* ]] || e2e/cluster/build.sh kubeadm
[[ ${1:-} != --prepare ]] || exit 0

trap 'hack/down.sh; [[ -n ${KEEP:-} ]] || rm -rf "${RUN_DIR:?}"/{files,system,arm64}' EXIT
[[ ! $stories =~ workstations|arm64|servers ]] || check "a release is made" env RELEASE_DIR="$files" hack/release.sh
for story in $stories; do "story_$story"; done
finish
