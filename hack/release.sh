#!/usr/bin/env bash
# release.sh: writes the files of a release from the programs in build/bin (`make release`). Two runs on the same commit and machine write
# identical files.
#
#   kubectl-endstate-V-linux-ARCH.tar.gz   the plugin with what it runs, the agents' bundles and the images: enough for `bootstrap`
#   endstate-toolbox-V-ARCH.oci.tar        the same as an image, with ssh
#   endstate-krew-V.yaml                   the manifest with which krew installs that
#   endstate-operator-V-ARCH.oci.tar       the image of the operator and the console, an OCI layout
#   endstate-V.tgz                         the Helm chart
#   endstate-V.yaml                        CRDs, RBAC and admission policies, for `kubectl apply --server-side -f`
#   endstate-hosted-V.yaml                 the operator's additional rights for hosted control planes, to be applied after endstate-V.yaml
#   endstate-agent_V_ARCH.deb              the agent for a host, with its unit
#   endstate-agent-V-ARCH.tar.gz           its bundle, for `kubectl endstate enrol` and for packages that upgrade agents
#   kubectl-endstate_V_ARCH.deb            the kubectl plugin, with the agent's bundle
#   endstate-V.spdx.json                   an SBOM: the contents of all these files; endstate-V-arm64.spdx.json for those of RELEASE_ARM64
#   SHA256SUMS, SHA256SUMS.sig             checksums, and their signature
#
#   RELEASE_DIR        the folder for the files (default build/dist). The files of an earlier release are deleted there
#   VERSION            V (default: what `endstate-operator --version` says)
#   RELEASE_ARM64      not empty: on amd64, all but the .deb files are also made for arm64 (release/cross.sh)
#   RELEASE_KEY        a private key in PEM (RSA or EC) that signs the checksums. Without it, nothing is signed
#   RELEASE_URL        where the files will be published, for krew. Without it, krew needs --archive
#   SOURCE_DATE_EPOCH  the time of all packed files (default: that of the last commit)
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
export LC_ALL=C.UTF-8 # one order of names everywhere
umask 022
can_make_release || fail "a release is made on Debian 12, as in the devcontainer: programs of a newer system wouldn't start on older hosts"
release_dir=${RELEASE_DIR:-build/dist}
[[ $release_dir == /* ]] || release_dir=$ROOT/$release_dir
for program in endstate-operator endstate-agent kubectl-endstate; do
  [[ -x $BUILD_BIN/$program ]] || fail "no $BUILD_BIN/$program: run 'make build'"
done
built=$("$BUILD_BIN/endstate-operator" --version)
version=${VERSION:-$built}
[[ $version =~ ^[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.-]+)?$ ]] || fail "VERSION is like 1.2.3 or 1.2.3-rc.1, not '$version'"
[[ $version == "$built" ]] || warn "the programs call themselves $built, not $version"
[[ -z ${RELEASE_KEY:-} || -r $RELEASE_KEY ]] || fail "RELEASE_KEY: can't read $RELEASE_KEY"
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git -C "$ROOT" log -1 --format=%ct)}
export SOURCE_DATE_EPOCH
git -C "$ROOT" diff --quiet HEAD 2>/dev/null || warn "the files are not those of a commit: there are changes"
arch=$(dpkg --print-architecture)
archs=("$arch")
[[ -z ${RELEASE_ARM64:-} || $arch != amd64 ]] || archs+=(arm64)

# The folder is the caller's: only what an earlier release has left is taken away.
old_files=()
if [[ -f $release_dir/SHA256SUMS ]]; then
  mapfile -t old_files < <(sed -E 's/^[0-9a-f]{64}  //' "$release_dir/SHA256SUMS" | grep -vF /)
  old_files+=(SHA256SUMS SHA256SUMS.sig)
elif [[ -n $(ls -A "$release_dir" 2>/dev/null) ]]; then
  fail "$release_dir holds other files than those of a release: empty it, or give another RELEASE_DIR"
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
files=$work/files share=$work/share
mkdir -p "$files" "$share" "$work/chart"

pack() { tar --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner -I 'gzip -n' -cf "$@"; }

# These run in a process of their own, for TARGET_ARCH.
make_for_hosts() {
  # shellcheck source=hack/release/linked.sh
  source "$ROOT/hack/release/linked.sh"
  local image=$files/endstate-operator-$version-$target_arch.oci.tar bundle=$files/endstate-agent-$version-$target_arch.tar.gz
  "$ROOT/hack/image.sh" "endstate/endstate-operator:$version" "$BUILD_BIN/endstate-operator" "$BUILD_BIN/kubectl-endstate" >"$image"
  "$ROOT/hack/agent_bundle.sh" "$bundle"
  ln "$image" "$share/endstate-operator-$target_arch.tar"
  install -m 644 "$bundle" "$share/endstate-agent-linux-$target_arch.tar.gz"
}
make_for_workstations() {
  "$ROOT/hack/release/tarball.sh" "$share" "$files/kubectl-endstate-$version-linux-$TARGET_ARCH.tar.gz"
  "$ROOT/hack/release/toolbox.sh" "endstate/endstate-toolbox:$version" "$share" >"$files/endstate-toolbox-$version-$TARGET_ARCH.oci.tar"
}
for_each_arch() { # LABEL FUNCTION
  local one
  for one in "${archs[@]}"; do TARGET_ARCH=$one with_progress "$1 ($one)" "$work/log" "$2"; done
}

make_packages() {
  local name
  for name in endstate-agent kubectl-endstate; do
    "$ROOT/hack/release/deb.sh" "$name" "$version" "$files/${name}_${version}_$arch.deb"
  done
}

krew_manifest() {
  local one name
  cat <<YAML
apiVersion: krew.googlecontainertools.github.com/v1alpha2
kind: Plugin
metadata: {name: endstate}
spec:
  version: v$version
  shortDescription: Create, upgrade and repair clusters on your own servers
  platforms:
YAML
  for one in "${archs[@]}"; do
    name=kubectl-endstate-$version-linux-$one.tar.gz
    cat <<YAML
  - selector: {matchLabels: {os: linux, arch: $one}}
    uri: ${RELEASE_URL:+${RELEASE_URL%/}/}$name
    sha256: "$(sha256sum <"$files/$name" | cut -c -64)"
    bin: bin/kubectl-endstate
YAML
  done
}

# Helm packs with the time of the day: packed again.
make_chart() {
  "$(helm_binary)" package "$ROOT/charts/endstate" --version "$version" --app-version "$version" --destination "$work"
  tar -C "$work/chart" -xf "$work/endstate-$version.tgz"
  pack "$files/endstate-$version.tgz" -C "$work/chart" endstate
  mv "$work/chart/endstate" "$share/chart"
}

# In the order in which one call of kubectl can apply it: the namespace, types, rights, and last the policies, which may refuse something.
make_manifests() {
  local file manifests=$ROOT/manifests
  local -a parts=("$manifests/rbac/namespace.yaml" "$manifests"/crds/*.yaml)
  for file in "$manifests"/rbac/*.yaml; do
    case $(basename "$file") in
      namespace.yaml | fleet.yaml | operator-hosted.yaml) ;; # it is the first; for the simulator only; in a file of its own
      *) parts+=("$file") ;;
    esac
  done
  parts+=("$manifests"/policies/*.yaml)
  join_manifests "endstate-$version.yaml" "endstate $version without Helm" "${parts[@]}"
  join_manifests "endstate-hosted-$version.yaml" "endstate $version: rights for hosted clusters" "$manifests/rbac/operator-hosted.yaml"
}
join_manifests() { # NAME TITLE FILE...
  local file
  {
    printf '# %s: kubectl apply --server-side -f %s\n' "$2" "$1"
    for file in "${@:3}"; do printf -- '---\n' && cat "$file"; done
  } >"$files/$1"
}

make_sbom() {
  local name=endstate-$version
  [[ $TARGET_ARCH == "$arch" ]] || name+=-$TARGET_ARCH
  "$ROOT/hack/release/sbom.sh" "$version" "$files" >"$files/$name.spdx.json"
}

"$ROOT/e2e/kubernetes/build.sh" helm
((${#archs[@]} == 1)) || "$ROOT/hack/release/cross.sh"
for_each_arch "the operator's image and the agent's bundle" make_for_hosts
with_progress "packages of the agent and of the kubectl plugin" "$work/log" make_packages
with_progress "chart" "$work/log" make_chart
for_each_arch "tarball and toolbox" make_for_workstations
krew_manifest >"$files/endstate-krew-$version.yaml"
make_manifests
for_each_arch SBOM make_sbom
(cd "$files" && sha256sum -- * >"$work/sums" && mv "$work/sums" SHA256SUMS)
if [[ -n ${RELEASE_KEY:-} ]]; then # in the foreground: it may ask for the key's password
  openssl dgst -sha256 -sign "$RELEASE_KEY" -out "$files/SHA256SUMS.sig" "$files/SHA256SUMS" ||
    fail "RELEASE_KEY: $RELEASE_KEY can't sign; an RSA or EC key in PEM can"
fi

mkdir -p "$release_dir"
for file in "${old_files[@]}"; do rm -f "${release_dir:?}/$file"; done
mv "$files"/* "$release_dir/"
say "endstate $version is in $release_dir:"
(cd "$release_dir" && ls -sh1)
if [[ -n ${RELEASE_KEY:-} ]]; then
  say "signed. To verify, with the public key (openssl pkey -in $RELEASE_KEY -pubout), which people must have from elsewhere:"
  printf '  openssl dgst -sha256 -verify PUBLIC_KEY -signature SHA256SUMS.sig SHA256SUMS && sha256sum --check SHA256SUMS\n'
else
  say "nothing is signed: RELEASE_KEY=FILE does that. 'sha256sum --check SHA256SUMS' shows damage only, not who made the files"
fi
