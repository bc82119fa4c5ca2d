#!/usr/bin/env bash
# rclone.sh: prints the path of the rclone that goes into endstate's image. Debian 12 has 1.60, which Cloudflare R2 and Google Cloud Storage
# refuse. So it is ENDSTATE_RCLONE, else conda-forge's if micromamba is installed, and only else Debian's.
# With TARGET_ARCH=arm64 on amd64, it is ENDSTATE_RCLONE_ARM64, else Debian's.
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
prefix=$ROOT/.cache/rclone

if [[ ${TARGET_ARCH:-$(published_architecture)} != "$(published_architecture)" ]]; then
  [[ -n ${ENDSTATE_RCLONE_ARM64:-} ]] || echo "note: arm64 gets Debian's old rclone; set ENDSTATE_RCLONE_ARM64 to a current one" >&2
  echo "${ENDSTATE_RCLONE_ARM64:-$ROOT/.cache/sysroot-arm64/usr/bin/rclone}"
elif [[ -n ${ENDSTATE_RCLONE:-} ]]; then
  echo "$ENDSTATE_RCLONE"
elif [[ -x $prefix/rclone ]] || type -P micromamba >/dev/null; then
  mkdir -p "$prefix"
  exec 9>"$prefix/lock" && flock 9
  if [[ ! -x $prefix/rclone ]]; then
    rm -rf "$prefix/conda"
    with_progress "fetching rclone from conda-forge" "$prefix/log" \
      micromamba create --yes --quiet --prefix "$prefix/conda" --override-channels --channel conda-forge 'rclone>=1.73,<2' >&2
    mv "$prefix/conda/bin/rclone" "$prefix/rclone"
  fi
  echo "$prefix/rclone"
else
  echo "note: the image gets Debian's old rclone; set ENDSTATE_RCLONE to the path of a current one" >&2
  echo /usr/bin/rclone
fi
