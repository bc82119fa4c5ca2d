#!/usr/bin/env bash
# image_root.sh FOLDER PROGRAM...: fills FOLDER with all that a container image of these programs holds, without shell or package manager.
#
# The programs, and those that they start, go to /usr/local/bin; beside them the shared libraries that they name with their licences, the
# machine's CA certificates and time zones, and the user 65532. The Dockerfile and the lanes, which have no Docker engine, use this folder.
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=hack/release/linked.sh
source "$ROOT/hack/release/linked.sh"
(($# >= 2)) || fail "image_root.sh FOLDER PROGRAM..."
root=$1
shift

mkdir -p "$root/usr/local/bin" "$root/etc/ssl/certs" "$root/tmp"
# `held` are the packages whose code is in the image.
mapfile -t helpers < <(for program in "$@"; do programs_run_by "$program"; done)
mapfile -t held < <(packages_of "${helpers[@]}")
[[ $(basename "$1") != endstate-operator ]] || set -- "$@" "$(helm_brought)"
for program in "$@" "${helpers[@]}"; do
  [[ -x $program ]] || fail "no program $program"
  ! ldd "$program" 2>/dev/null | grep -F 'not found' || fail "$program misses libraries"
  install -m 755 "$program" "$root/usr/local/bin/"
  mapfile -t libraries < <(shared_libraries "$program")
  for library in "${libraries[@]}"; do # the loader has no cache there, so it wouldn't look in the compiler's folder
    if [[ $library =~ $gcc_runtime ]]; then copy_library "$library" "$root/usr/lib"; else copy_library "$library" "$root${library%/*}"; fi
  done
  mapfile -t -O "${#held[@]}" held < <(compiled_in "$program" && packages_of "${libraries[@]}")
done
if ((${#held[@]} > 0)); then
  mkdir -p "$root/usr/share/doc/endstate"
  # Debian's notice also stands for an rclone that isn't Debian's.
  ((${#helpers[@]} == 0)) || held+=(rclone)
  notices "${held[@]}" >"$root/usr/share/doc/endstate/copyright"
fi
install -m 644 /etc/ssl/certs/ca-certificates.crt "$root/etc/ssl/certs/"
mkdir -p "$root/usr/share"
cp -r /usr/share/zoneinfo "$root/usr/share/" # schedules have time zones
rm -rf "$root/usr/share/zoneinfo"/{posix,right} # the same again in other shapes
printf 'root:x:0:0::/:/sbin/nologin\nnonroot:x:65532:65532::/:/sbin/nologin\n' >"$root/etc/passwd"
printf 'root:x:0:\nnonroot:x:65532:\n' >"$root/etc/group"
printf 'hosts: files dns\n' >"$root/etc/nsswitch.conf"
chmod 1777 "$root/tmp"
