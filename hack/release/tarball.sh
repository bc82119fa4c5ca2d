#!/usr/bin/env bash
# tarball.sh SHARE FILE.tar.gz: writes the one download that is enough for `bootstrap`, for the workstations of docs/systems.md.
#
#   bin/                   the plugin and its completion
#   lib/kubectl-endstate/  its libraries
#   libexec/endstate/      age, age-keygen, rclone and helm
#   share/endstate/        the folder SHARE: the agents' bundles, the images and the chart
#
#   SOURCE_DATE_EPOCH   the time of all files in it
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
# shellcheck source=hack/release/linked.sh
source "$ROOT/hack/release/linked.sh"
(($# == 2)) || fail "tarball.sh SHARE FILE.tar.gz"
program=$BUILD_BIN/kubectl-endstate
umask 022
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
mkdir -p "$tree"/{bin,lib/kubectl-endstate,libexec/endstate,share/doc/kubectl-endstate}
copy_program "$program" "$tree/bin/kubectl-endstate"
install "$ROOT/src/kubectl/kubectl_complete-endstate" "$tree/bin/"
bring_libraries "$program" "$tree/lib/kubectl-endstate"
mapfile -t helpers < <(programs_brought)
install "${helpers[@]}" "$(helm_brought)" "$tree/libexec/endstate/"
[[ -x $tree/libexec/endstate/rclone ]] || fail "ENDSTATE_RCLONE must be a file with the name rclone"
cp -r "$1" "$tree/share/endstate"
mapfile -t packages < <(
  compiled_in "$program" && packages_of "${helpers[@]}" /usr/bin/rclone
  find "$tree/lib/kubectl-endstate" -type f -printf '%f\n' | packages_behind "$program"
)
notices "${packages[@]}" >"$tree/share/doc/kubectl-endstate/copyright"
# The best compression would take five times as long, and save a tenth.
tar -C "$tree" --sort=name --mtime="@${SOURCE_DATE_EPOCH:-0}" --owner=0 --group=0 --numeric-owner -I 'gzip -n -1' -cf "$2" \
  bin lib libexec share
