#!/usr/bin/env bash
# toolchain.sh [--arm64]: makes sure of GCC 16, CMake 4.4 and Node.js 26. Debian has older ones, so micromamba fetches each that the PATH
# lacks from conda-forge, into .cache/toolchain. hack/lib.sh puts its folder bin into the PATH.
#
#   --arm64   the cross compiler of hack/release/cross.sh. conda-forge's may be a version behind
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
folder=$ROOT/.cache/toolchain

has() { # VERSION COMMAND...
  local found
  found=$("${@:2}" 2>/dev/null | grep -oE '[0-9]+(\.[0-9]+)+' | head -n 1) && printf '%s\n' "$1" "$found" | sort -C -V
}
# Each gets a prefix of its own, because the compiler would take the libraries of the others for the system's.
fetch() { # NAME PACKAGE
  type -P micromamba >/dev/null || fail "the build needs $1: install that, or micromamba, which then fetches it (docs/contributing.md)"
  prefix=$folder/${2%%[=>]*}
  rm -rf "$prefix" && mkdir -p "$folder/bin"
  with_progress "fetching $1 from conda-forge" "$prefix.log" \
    micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge "$2"
}
# The compiler gets Debian's headers and libraries in place of conda-forge's.
wrap_compiler() { # NAME MACHINE SYSROOT [OPTION]
  rm -f "$prefix"/lib/gcc/*/*/specs # it would make programs load libraries from the prefix
  # shellcheck disable=SC2016 # for the wrapper
  printf '#!/bin/sh\nexec "%s" "--sysroot=%s/" "-B%s" -idirafter "%s" "$@" %s\n' "$prefix/bin/$2-conda-linux-gnu-g++" "$3" \
    "$3/usr/lib/$2-linux-gnu" "$3/usr/include/$2-linux-gnu" "${4:-}" | install /dev/stdin "$folder/bin/$1"
}

if [[ ${1:-} == --arm64 ]]; then
  [[ ! -x $folder/bin/aarch64-linux-gnu-g++ ]] || exit 0
  fetch "GCC for arm64" 'gxx_impl_linux-aarch64>=15'
  ln -sf "$prefix/bin/aarch64-conda-linux-gnu-strip" "$folder/bin/aarch64-linux-gnu-strip"
  wrap_compiler aarch64-linux-gnu-g++ aarch64 "$ROOT/.cache/sysroot-arm64"
  exit
fi
if ! has 16 g++ -dumpfullversion; then
  machine=$(uname -m)
  fetch "GCC 16" "gxx_impl_linux-${machine#x86_}=16"
  mkdir -p "$folder/lib" && ln -sf "$prefix"/lib/lib{stdc++,gcc_s,*san}.so.? "$folder/lib/"
  for name in c++ g++; do wrap_compiler $name "$machine" '' "'-Wl,-rpath,$folder/lib'"; done
fi
has 4.4 cmake --version || { fetch "CMake 4.4" 'cmake>=4.4'; ln -sf "$prefix"/bin/{cmake,ctest} "$folder/bin/"; }
has 26 node --version || { fetch "Node.js 26" nodejs=26; ln -sf "$prefix"/bin/{node,npm,npx} "$folder/bin/"; }
