#!/usr/bin/env bash
# servers.sh FOLDER: a part of run.sh. The README's two commands are typed in a bare Debian 13 with the tarball of this release.
set -euo pipefail
files=$1
# shellcheck source=e2e/kubeadm/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../kubeadm/lib.sh"
META_MEMBERS=1
# shellcheck source=e2e/kubeadm/two_commands.sh
source e2e/kubeadm/two_commands.sh
# shellcheck source=e2e/kubeadm/reset.sh
source e2e/kubeadm/reset.sh
# shellcheck source=e2e/install/lib.sh
source e2e/install/lib.sh
on_this_site=("${from_this_site[@]}" "${by_ssh[@]}" "${nested[@]}" --kubeadm-config "$RUN_DIR/kubeadm.yaml")
# shellcheck disable=SC2317 # two_commands.sh calls it
shown() { there "$@"; }

story_tarball() {
  install_in workstation-trixie "$files"/kubectl-endstate-*-linux-"$(published_architecture)".tar.gz
  echo 'deb http://127.0.0.1:9/ air gap' >"$hosts/h2/etc/apt/sources.list"
  install "$(kubectl_binary)" "$system/usr/local/bin/"
  timed "trixie: the README's two commands give a verified cluster" run_commands README.md "On real servers"
}
story_toolbox() {
  unpack_image "$files"/endstate-toolbox-*-"$(published_architecture)".oci.tar "$system"
  check "the toolbox reaches the servers, and runs Helm" there kubectl-endstate bootstrap hosts.csv "${as_here[@]}" \
    --kubernetes "$(version_in "$older")" "${on_this_site[@]}" --set replicas=1
  check "whose value the operator has" answers 1 \
    kubectl_admin -n endstate-system get deployment endstate-operator -o 'jsonpath={.spec.replicas}'
  check "a worker whose meta cluster can't be asked is reset by force" \
    there kubectl-endstate reset hosts.csv "$worker" "${by_ssh[@]}" --force --yes --kubeconfig /none
  check "and keeps nothing" is_bare "$worker"
  rm -rf "$system"
}

play set_up tarball toolbox
