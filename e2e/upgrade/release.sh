#!/usr/bin/env bash
# release.sh [FOLDER | REFERENCE]: prints the folder with the files of an earlier release (default: the previous one). Of a git reference
# they are built first, from a checkout of its own and with its own scripts; they are kept in .cache/releases. Format 1 is older than
# `make release`: its folder has the chart, the operator and the fleet.
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
cd "$ROOT"

make_release() { # COMMIT FOLDER
  local source=build/upgrade-source
  rm -rf "$source" "$2.part"
  git clone --quiet --shared --no-checkout . "$source"
  git -C "$source" checkout --quiet --detach "$1"
  hack/setup.sh --packages "$source/hack/packages.txt"
  if grep -qx 'g++' "$source/hack/packages.txt"; then # it was released with Debian's compiler and libstdc++
    local -x CXX=/usr/bin/g++ LD_LIBRARY_PATH=/usr/lib/$HOSTTYPE-linux-gnu
  fi
  if [[ -x $source/hack/release.sh ]]; then
    env -C "$source" -u RUN_DIR -u PORT_BASE -u BUILD_BIN hack/build.sh release programs
    env -C "$source" -u RUN_DIR -u PORT_BASE -u BUILD_BIN -u VERSION KUBERNETES_CACHE="$ROOT/.cache/kubernetes" \
      ENDSTATE_KUBE_BIN_DIR="$(kube_bin_dir)" RELEASE_DIR="$2.part" hack/release.sh
  else
    env -C "$source" -u RUN_DIR -u PORT_BASE -u BUILD_BIN hack/build.sh release endstate-operator endstate-fleet
    "$(helm_binary)" package "$source/charts/endstate" --destination "$2.part"
    cp "$source"/build/bin/endstate-{operator,fleet} "$2.part"
  fi
  mv "$2.part" "$2"
  rm -rf "$source"
}

from=${1:-26ec9261}
folder=$from
if [[ ! -d $from ]]; then
  commit=$(git rev-parse --quiet --verify "$from^{commit}") || fail "UPGRADE_FROM: there is no folder and no git reference '$from'"
  folder=$ROOT/.cache/releases/$commit
  mkdir -p "${folder%/*}"
  [[ -d $folder ]] || make_release "$commit" "$folder" >&2
fi
printf '%s\n' "$folder"
