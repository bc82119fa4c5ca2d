#!/usr/bin/env bash
# sbom.sh VERSION FOLDER: prints the SBOM of the files of a release (hack/release.sh) in this folder, as SPDX 2.3 JSON.
# Each architecture (TARGET_ARCH of linked.sh) has its own, which leaves out the files that are named after the other one.
#
# The document lists each file with its SHA-256, and each Debian package whose code a program in it uses. Their relationship says how to
# fix an error in that package:
#   CONTAINS      the file contains its libraries, so a new release is needed
#   DYNAMIC_LINK  the machine has the libraries, so upgrade them there
#   STATIC_LINK   its code is a part of the program, so a new release is needed
# Licences are those that Debian's copyright files declare for the whole source package, if they are machine-readable (copyright-format
# 1.0).
#
#   SOURCE_DATE_EPOCH  the time of the document (default: that of the last commit)
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
# shellcheck source=hack/release/linked.sh
source "$ROOT/hack/release/linked.sh"
(($# == 2)) || fail "sbom.sh VERSION FOLDER"
version=$1 folder=$2
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git -C "$ROOT" log -1 --format=%ct)}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# relate FILE RELATION < packages
relate() { sed "s|^|$1\t$2\t|"; }

# relations_of FILE: "<file> <relation> <package>" a line, with tabs.
relations_of() {
  local file=$1 program one
  case $file in
    endstate-agent[_-]*) program=$BUILD_BIN/endstate-agent ;;
    endstate-operator[_-]*) program=$BUILD_BIN/endstate-operator ;;
    endstate-toolbox-* | kubectl-endstate[_-]*) program=$BUILD_BIN/kubectl-endstate ;;
    *) return 0 ;; # text
  esac
  local -a libraries helpers=() beside=()
  [[ $file != *.oci.tar ]] || mapfile -t helpers < <(programs_run_by kubectl-endstate)
  [[ $file != endstate-toolbox-* ]] || helpers+=("$sysroot"/usr/bin/{ssh,dash})
  [[ $file != *.oci.tar ]] || beside=("$BUILD_BIN/kubectl-endstate" "${helpers[@]}")
  mapfile -t libraries < <(for one in "$program" "${beside[@]}"; do shared_libraries "$one"; done)
  packages_of "${libraries[@]}" >"$work/runs"
  case $file in
    *.oci.tar) # hack/image_root.sh
      { cat "$work/runs" && packages_of "${helpers[@]}" && printf '%s\n' ca-certificates tzdata; } >"$work/brings"
      ;;
    *.deb) dpkg-deb --fsys-tarfile "$folder/$file" | tar -t | libraries_brought "$program" >"$work/brings" ;;
    *) tar -tf "$folder/$file" | libraries_brought "$program" >"$work/brings" ;;
  esac
  relate "$file" CONTAINS <"$work/brings"
  grep -vxFf "$work/brings" "$work/runs" | relate "$file" DYNAMIC_LINK || true
  compiled_in "$program" | relate "$file" STATIC_LINK
  [[ $file != *.oci.tar ]] || compiled_in "$BUILD_BIN/kubectl-endstate" | grep -vxFf <(compiled_in "$program") |
    relate "$file" STATIC_LINK || true
  # The plugin's package has the agent's bundle, and its tarball the image, too.
  local -a inner=()
  [[ $file != @(kubectl-endstate|endstate-toolbox)* ]] || inner+=("endstate-agent-$version-$target_arch.tar.gz")
  [[ $file != @(kubectl-endstate|endstate-toolbox)-* ]] || inner+=("endstate-operator-$version-$target_arch.oci.tar")
  for one in "${inner[@]}"; do relations_of "$one"; done |
    awk -F '\t' '$2 != "DYNAMIC_LINK" { print $3 }' | sort -u | relate "$file" CONTAINS
}
libraries_brought() { sed -n -E 's,.*lib/(kubectl-)?endstate/,,p' | packages_behind "$1"; }

# "License:" of the paragraph "Files: *".
licence_of() {
  awk 'BEGIN { RS = ""; FS = "\n" }
    /(^|\n)Files: *\*[ \t]*(\n|$)/ { for (i = 1; i <= NF; i++) if (sub(/^License: */, "", $i)) { print $i; exit } }' \
    "$sysroot/usr/share/doc/$1/copyright"
}
describe_packages() { # tabs between: name, version, architecture, source, its version, homepage, licence
  local line
  # shellcheck disable=SC2016 # dpkg-query's own variables
  dpkg-query -W -f '${Package}\t${Version}\t${Architecture}\t${source:Package}\t${source:Version}\t${Homepage}\n' "$@" |
    sort -u -t $'\t' -k 1,1 | while IFS= read -r line; do printf '%s\t%s\n' "$line" "$(licence_of "${line%%$'\t'*}")"; done
}

mapfile -t files < <(find "$folder" -maxdepth 1 -type f ! -name '*.spdx.json' ! -name 'SHA256SUMS*' \
  \( -name "*$target_arch*" -o ! -name '*a[mr][dm]64*' \) -printf '%f\n' | LC_ALL=C sort)
((${#files[@]} > 0)) || fail "no files in $folder"
(cd "$folder" && sha256sum -- "${files[@]}") >"$work/sums"
for file in "${files[@]}"; do relations_of "$file"; done | awk '!seen[$0]++' >"$work/relations"
mapfile -t packages < <(cut -f 3 "$work/relations" | LC_ALL=C sort -u)
describe_packages "${packages[@]}" >"$work/packages"
rclone=$(grep -qx rclone <(cut -f 3 "$work/relations") ||
  ${sysroot:+qemu-aarch64-static} "$("$ROOT/hack/rclone.sh")" version | sed -n '1s/^rclone \(v[0-9.]*\).*/\1/p')
helm=$(${sysroot:+qemu-aarch64-static} "$(helm_brought)" version --template '{{.Version}}')
system=$(. /etc/os-release && printf '%s-%s' "$ID" "$VERSION_ID")

jq -n --arg version "$version" --arg system "$system" --arg rclone "$rclone" --arg helm "${helm%+*}" --arg gcc "$(gcc_version)" \
  --arg created "$(date -u -d "@$SOURCE_DATE_EPOCH" +%FT%TZ)" \
  --arg unique "$(sha256sum <"$work/sums" | cut -c 1-16)" \
  --argjson preact "$(jq '.packages["node_modules/preact"]' "$ROOT/package-lock.json")" \
  --rawfile sums "$work/sums" --rawfile relations "$work/relations" --rawfile packages "$work/packages" -f "$ROOT/hack/release/spdx.jq"
