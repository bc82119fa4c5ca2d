#!/usr/bin/env bash
# run.sh (`make e2e-install`, as root): the release's tarball is used in a bare Debian 12 and 13, which have neither the checkout nor a
# compiler, against a real API server. With --prepare, it only makes these systems.
set -euo pipefail
export RUN_DIR=.run/install PORT_BASE=${PORT_BASE:-27000}
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
# shellcheck source=e2e/hosts/tree.sh
source "$ROOT/e2e/hosts/tree.sh"
cd "$ROOT"
((EUID == 0)) || fail "root file systems are made and entered as root"
hack/setup.sh --packages hack/packages-hosts.txt
releases=(bookworm trixie)
mkdir -p .cache/systems
for release in "${releases[@]}"; do debian_tree "$ROOT/.cache/systems/workstation-$release" ca-certificates "$release"; done
[[ ${1:-} != --prepare ]] || exit 0
[[ -n ${E2E_NO_BUILD:-} ]] || hack/build.sh release programs

e2e/kubernetes/down.sh
trap 'e2e/kubernetes/down.sh; rm -rf "${RUN_DIR:?}"/{files,system}' EXIT
COMPONENTS="etcd apiserver" e2e/kubernetes/up.sh
hack/install.sh
check "a release is made" env RELEASE_DIR="$RUN_DIR/files" hack/release.sh
system=$RUN_DIR/system

# krew, too, leaves only a link in the PATH.
install_in() { # RELEASE
  rm -rf "$system" && cp -a --reflink=auto ".cache/systems/workstation-$1" "$system"
  mkdir "$system/opt/endstate" && tar -C "$system/opt/endstate" -xf "$RUN_DIR"/files/kubectl-endstate-*-linux-*.tar.gz
  ln -s /opt/endstate/bin/kubectl-endstate "$system/usr/local/bin/"
  kubectl_admin config view --raw --flatten >"$system/kubeconfig"
  cp manifests/samples/hosts.csv "$system/"
}
there() {
  env -i PATH=/usr/local/bin:/usr/bin KUBECONFIG=/kubeconfig HOME=/root LD_BIND_NOW=1 AWS_ACCESS_KEY_ID=a AWS_SECRET_ACCESS_KEY=b \
    "$(type -P unshare)" --mount --pid --fork --root "$system" --mount-proc "$@"
}
plugin() { there kubectl-endstate "$@"; }
nowhere=http://127.0.0.1:$((PORT_BASE + 9))

for release in "${releases[@]}"; do
  install_in "$release"
  kubectl_admin create namespace "$release"
  check "$release: it has no age, rclone or compiler" there sh -c '! { command -v age || command -v rclone || command -v g++; }'
  check "$release: the plugin imports hosts" plugin hosts import -n "$release" /hosts.csv
  check "$release: which the API server has" kubectl_admin -n "$release" get host h1
  check "$release: enrol finds the agent's bundle" plugin enrol -n "$release" h1 --ssh --dry-run --server https://meta.test
  refuses "$release: bootstrap finds the image, and goes on to the mirror" "can't get $nowhere" \
    plugin bootstrap /hosts.csv --meta h1 --kubernetes v1.37.3 --mirror "$nowhere" --dry-run
  there /opt/endstate/libexec/endstate/age-keygen -o /key 2>/dev/null
  refuses "$release: a restore runs rclone" "its server can't be reached" \
    plugin restore --from s3://b/p --endpoint "$nowhere" --key /key --host-server https://meta.test
  check "$release: support writes its archive" plugin support --output /support.tar.gz
done
finish
