#!/usr/bin/env bash
# Tests the files that `make release` writes: they are complete, signed, and the same in each run. Each file is used as users would use it,
# and the manifests are applied to a real API server.
set -euo pipefail
export RUN_DIR=.run/test-release PORT_BASE=${TEST_PORT_BASE:-17000}
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
cd "$ROOT"
unset RELEASE_ARM64 VERSION RELEASE_DIR RELEASE_KEY SOURCE_DATE_EPOCH

e2e/kubernetes/down.sh
trap 'e2e/kubernetes/down.sh' EXIT
COMPONENTS="etcd apiserver" e2e/kubernetes/up.sh

work=$RUN_DIR/release files=$RUN_DIR/release/files
rm -rf "$work"
mkdir -p "$work/again"
version=$("$BUILD_BIN/endstate-operator" --version)
arch=$(dpkg --print-architecture)
agent=$files/endstate-agent_${version}_$arch.deb plugin=$files/kubectl-endstate_${version}_$arch.deb
image=$files/endstate-operator-$version-$arch.oci.tar chart=$files/endstate-$version.tgz sbom=$files/endstate-$version.spdx.json

# --- complete, and signed ---
openssl genrsa -out "$work/key.pem" 2048 2>/dev/null
openssl pkey -in "$work/key.pem" -pubout -out "$work/key.pub"
check "a release is made" env RELEASE_DIR="$files" RELEASE_KEY="$work/key.pem" hack/release.sh
are_all_there() {
  diff <(LC_ALL=C ls "$files") <(
    LC_ALL=C sort <<NAMES
SHA256SUMS
SHA256SUMS.sig
endstate-$version.spdx.json
endstate-$version.tgz
endstate-$version.yaml
endstate-agent-$version-$arch.tar.gz
endstate-agent_${version}_$arch.deb
endstate-hosted-$version.yaml
endstate-krew-$version.yaml
endstate-operator-$version-$arch.oci.tar
endstate-toolbox-$version-$arch.oci.tar
kubectl-endstate-$version-linux-$arch.tar.gz
kubectl-endstate_${version}_$arch.deb
NAMES
  )
}
check "all files are there, and no other" are_all_there
sums_hold() { (cd "$1" && sha256sum --check "${@:2}" SHA256SUMS); }
sums_name_all() { [[ $(wc -l <"$files/SHA256SUMS") == 11 ]]; }
is_signed() { openssl dgst -sha256 -verify "$work/key.pub" -signature "$files/SHA256SUMS.sig" "$1"; }
check "the checksums hold" sums_hold "$files" --strict
check "and name each file" sums_name_all
check "they are signed by the key" is_signed "$files/SHA256SUMS"
mkdir "$work/changed"
cp "$files/SHA256SUMS" "$chart" "$work/changed/"
printf 'x' >>"$work/changed/$(basename "$chart")"
refuses "a changed file is seen" "FAILED" sums_hold "$work/changed" --ignore-missing
(cd "$work/changed" && sha256sum -- *.tgz >SHA256SUMS)
refuses "and so are changed checksums" "erification" is_signed "$work/changed/SHA256SUMS"

# --- packages ---
field_is() { [[ $(dpkg-deb --field "$1" "$2") == "$3" ]]; } # FILE FIELD VALUE
needs() { dpkg-deb --field "$1" Depends | grep -E "(^|, )$2( |,|$)"; }
holds() { dpkg-deb --contents "$1" | grep -E " root/root .* \./$2\$"; }
needs_not() { ! needs "$@"; }
for deb in "$agent" "$plugin"; do
  name=$(basename "$deb" | cut -d _ -f 1)
  check "$name: dpkg reads it" dpkg-deb --info "$deb"
  check "$name: its name" field_is "$deb" Package "$name"
  check "$name: its version" field_is "$deb" Version "${version//-/\~}"
  check "$name: its program" holds "$deb" "usr/bin/$name"
  check "$name: the licences of what it holds" holds "$deb" "usr/share/doc/$name/copyright"
  mkdir "$work/$name"
  check "$name: unpacked" dpkg-deb --extract "$deb" "$work/$name"
  check "$name: the program runs" test "$("$work/$name/usr/bin/$name" --version)" = "$version"
done
check "the plugin needs libcurl" needs "$plugin" libcurl4
check "and has its completion" holds "$plugin" usr/bin/kubectl_complete-endstate
brings_bundle() { cmp "$work/kubectl-endstate/usr/share/endstate/endstate-agent-linux-$arch.tar.gz" "$files"/endstate-agent-*.tar.gz; }
check "and the agent's bundle, where enrol looks for it" brings_bundle
check "the agent needs what a bare Debian has" needs "$agent" libc6
check "and brings its own libcurl" needs_not "$agent" libcurl4
brings_libraries() { ldd "$work/endstate-agent/usr/bin/endstate-agent" | grep -F "libcurl.so.4 => $work/endstate-agent/usr/"; }
check "which it takes" brings_libraries
unit_starts() { grep -x "ExecStart=$1 .*" "$work/endstate-agent/usr/lib/systemd/system/endstate-agent.service"; }
check "the agent's unit names the program" unit_starts /usr/bin/endstate-agent
has_conffile() { dpkg-deb --info "$agent" conffiles | grep -x /etc/endstate/agent.conf; }
check "and its options are kept by an upgrade" has_conffile
# A word that is wrong by itself ends the agent before it does anything; a file that can't be read would end it earlier.
refuses "the file of options can be read" "go together" \
  "$work/endstate-agent/usr/bin/endstate-agent" --config "$work/endstate-agent/etc/endstate/agent.conf" --host-uid none
has_agent() { tar -tf "$files/endstate-agent-$version-$arch.tar.gz" | grep -x bin/endstate-agent; }
check "agents can be upgraded by a package" has_agent
check "the bundle needs nothing that the oldest supported system lacks" e2e/hosts/systems.sh --symbols "$files"/endstate-agent-*.tar.gz

tarball=$files/kubectl-endstate-$version-linux-$arch.tar.gz
mkdir "$work/tarball" && tar -C "$work/tarball" -xf "$tarball"
check "the tarball's plugin takes its own libraries" grep -F "libcurl.so.4 => $work/tarball/" <(ldd "$work/tarball/bin/kubectl-endstate")
check "it has the image" cmp "$work/tarball/share/endstate/endstate-operator-$arch.tar" "$image"
check "and Helm, which renders its chart" \
  "$work/tarball/libexec/endstate/helm" template -n endstate-system "$work/tarball/share/endstate/chart"
for program in tarball/bin/kubectl-endstate kubectl-endstate/usr/bin/kubectl-endstate endstate-agent/usr/bin/endstate-agent; do
  check "$program takes its own libstdc++" grep -F "libstdc++.so.6 => $work/${program%%/*}/" <(ldd "$work/$program")
done
check "and its own plugin runs" answers "$version" "$work/tarball/bin/kubectl-endstate" --version
check "krew gets its checksum" grep -F "$(sha256sum <"$tarball" | cut -c -64)" "$files/endstate-krew-$version.yaml"

# --- image, chart, manifests ---
image_name_is() { tar -xOf "$image" ./index.json | jq -e --arg name "$1" '.manifests[0].annotations["io.containerd.image.name"] == $name'; }
check "the image has the version as its tag" image_name_is "endstate/endstate-operator:$version"
chart_says() { "$(helm_binary)" show chart "$chart" | grep -xF "$1: $version"; }
check "the chart's version" chart_says version
check "and that of what it installs" chart_says appVersion
runs_image() { "$(helm_binary)" template endstate "$chart" --namespace endstate-system | grep -F "image: \"$1\""; }
check "it is rendered, with that image" runs_image "endstate/endstate-operator:$version"
check "the manifests are applied by one call, to a new cluster" \
  kubectl_admin apply --server-side --validate=strict -f "$files/endstate-$version.yaml"
crds_served() {
  kubectl_admin wait --for=condition=Established --timeout=60s crd --all
  [[ $(kubectl_admin get crd -o name | wc -l) == "$(find manifests/crds -name '*.yaml' | wc -l)" ]]
}
check "all CRDs are served" crds_served
check "the operator has its account" kubectl_admin get serviceaccount -n endstate-system endstate-operator
check "the policies are bound" kubectl_admin get validatingadmissionpolicybinding delete-protection.endstate.dev
refuses "the simulator has no rights" "not found" kubectl_admin get clusterrole endstate-fleet
refuses "the operator has no rights for hosted control planes" "not found" kubectl_admin get clusterrole endstate-operator-hosted
check "a second file adds them" kubectl_admin apply --server-side --validate=strict -f "$files/endstate-hosted-$version.yaml"
check "they are bound to the operator" kubectl_admin get clusterrolebinding endstate-operator-hosted

# --- SBOM ---
says() { jq -e "$1" "$sbom"; }
check "the SBOM is an SPDX document" says '.spdxVersion == "SPDX-2.3" and .dataLicense == "CC0-1.0" and .SPDXID == "SPDXRef-DOCUMENT"'
check "with a name of its own" says '(.name | length > 0) and (.documentNamespace | startswith("https://"))'
check "made by somebody, at some time" says '.creationInfo | (.created | fromdate > 0) and (.creators | length > 0)'
check "each package has an identity" says \
  'all(.packages[]; .SPDXID | test("^SPDXRef-[A-Za-z0-9.-]+$")) and (.packages | map(.SPDXID) | length == (unique | length))'
check "a version, a supplier and a licence" says \
  'all(.packages[]; .name and .versionInfo and .supplier and .downloadLocation and .licenseDeclared)'
check "each relation is between what is listed" says \
  '[.relationships[] | .spdxElementId, .relatedSpdxElement] - [.SPDXID, .packages[].SPDXID] == [] and (.relationships | length > 0)'
check "libcurl is in it" says '.packages | any(.name == "libcurl4")'
check "and OpenSSL" says '.packages | any(.sourceInfo // "" | contains(" openssl "))'
has_the_sums() {
  diff <(jq -r '.packages[] | select(.checksums) | .checksums[0].checksumValue + "  " + .packageFileName' "$sbom" | LC_ALL=C sort) \
    <(grep -v 'spdx\.json$' "$files/SHA256SUMS" | LC_ALL=C sort)
}
check "and each file with its checksum" has_the_sums

# --- again ---
refuses "a folder with other files is left alone" "holds other files" env RELEASE_DIR="$work" hack/release.sh
touch "$work/again/endstate-0.0.1.tgz"
(cd "$work/again" && sha256sum -- * >"$work/old" && mv "$work/old" SHA256SUMS)
refuses "a version that none can be is refused" "VERSION is like" env VERSION=v1 RELEASE_DIR="$work/again" hack/release.sh
unsigned() { RELEASE_DIR=$work/again hack/release.sh | grep -F "nothing is signed"; }
check "without a key it says that nothing is signed" unsigned
check "a second run gives the same files" diff "$files/SHA256SUMS" "$work/again/SHA256SUMS"
check "and the release before is gone" test ! -e "$work/again/endstate-0.0.1.tgz"
finish
