#!/usr/bin/env bash
# cross.sh: builds the programs of a release for arm64 on amd64, into build/arm64/bin, and Helm beside the Kubernetes binaries.
#
# Debian's packages for arm64 are only unpacked, into .cache/sysroot-arm64, so this machine's dpkg gets no second architecture. Delete that
# folder to get newer ones.
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
cd "$ROOT"
sysroot=$ROOT/.cache/sysroot-arm64
mapfile -t packages < <(grep -e '-dev$' hack/packages.txt)
packages+=(libstdc++6 age rclone tar gzip dash openssh-client ca-certificates tzdata)

# With enough of dpkg's database for dpkg-query, by which linked.sh finds the package of a file.
make_sysroot() {
  local tree=$sysroot.part deb link
  local -a apt=(apt-get -q -o "Dir::State=$tree/apt" -o Dir::State::status=/dev/null -o "Dir::Cache=$tree/apt"
    -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o APT::Sandbox::User=root -o Acquire::Retries=3)
  rm -rf "$tree"
  mkdir -p "$tree"/{apt/{lists,archives}/partial,usr/{bin,lib,sbin},var/lib/dpkg/{info,updates}}
  ln -s usr/{bin,lib,sbin} "$tree/"
  "${apt[@]}" update || true # other sources than Debian's may lack arm64
  "${apt[@]}" install -y --download-only --no-install-recommends "${packages[@]}" || return
  for deb in "$tree"/apt/archives/*.deb; do
    dpkg-deb --fsys-tarfile "$deb" | tar -C "$tree" --keep-directory-symlink --no-same-owner -xv |
      sed 's,^\.,,; s,/$,,; /^$/d' >"$tree/var/lib/dpkg/info/$(dpkg-deb --field "$deb" Package).list" || return
    { echo 'Status: install ok installed' && dpkg-deb --field "$deb" && echo; } >>"$tree/var/lib/dpkg/status"
  done
  while IFS= read -r link; do ln -sfnr "$tree$(readlink "$link")" "$link"; done < <(find "$tree/usr/lib" -type l -lname '/*')
  rm -rf "$tree/apt" "$sysroot"
  echo "${packages[*]}" >"$tree/packages" && mv "$tree" "$sysroot"
}

hack/setup.sh --packages hack/packages-arm64.txt
[[ -f $sysroot/packages && $(<"$sysroot/packages") == "${packages[*]}" ]] ||
  with_progress "unpacking Debian's libraries for arm64" "$sysroot.log" make_sysroot
hack/toolchain.sh --arm64
runtime=$(dirname "$(aarch64-linux-gnu-g++ -print-libgcc-file-name)") # the programs need the compiler's own
install -C "$runtime"/{libstdc++.so.6,libgcc_s.so.1} "$sysroot/usr/lib/aarch64-linux-gnu/"
hack/build.sh arm64 endstate-operator endstate-agent kubectl-endstate
e2e/kubernetes/build.sh helm-arm64
