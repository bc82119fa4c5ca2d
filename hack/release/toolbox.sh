#!/usr/bin/env bash
# toolbox.sh NAME:TAG SHARE: the image for workstations that don't run Linux, as an OCI layout on standard output. It has the plugin with
# all that it runs, ssh and a shell for that, and the folder SHARE as in tarball.sh. It runs as root, who owns what Docker Desktop mounts.
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
# shellcheck source=hack/release/linked.sh
source "$ROOT/hack/release/linked.sh"
(($# == 2)) || fail "toolbox.sh NAME:TAG SHARE"
umask 022
added=$(mktemp -d)
trap 'rm -rf "$added"' EXIT
mkdir -p "$added"/{bin,etc,root,work,usr/local/share,usr/share/doc/endstate}
cp -r "$2" "$added/usr/local/share/endstate"
ln -s /usr/local/bin/dash "$added/bin/sh"
echo 'root:x:0:0::/root:/bin/sh' >"$added/etc/passwd"
notices openssh-client dash >"$added/usr/share/doc/endstate/copyright-of-ssh"
IMAGE_ADD=$added IMAGE_SETTINGS='"Env":["PATH=/usr/local/bin","HOME=/root"],"WorkingDir":"/work"' \
  "$ROOT/hack/image.sh" "$1" "$BUILD_BIN/kubectl-endstate" "$(helm_brought)" "$sysroot"/usr/bin/{ssh,dash}
