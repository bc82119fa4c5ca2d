# shellcheck shell=bash
# Finds the Debian packages whose code a program uses, and their licences, for the files of a release (hack/image_root.sh, deb.sh, sbom.sh).
# To be sourced after hack/lib.sh.
#
#   TARGET_ARCH   arm64 on amd64: the programs, libraries and packages are those of cross.sh. Paths of libraries are then below `sysroot`

target_arch=${TARGET_ARCH:-$(published_architecture)} sysroot=''
if [[ $target_arch != "$(published_architecture)" ]]; then
  sysroot=$ROOT/.cache/sysroot-$target_arch
  # shellcheck disable=SC2034 # the callers use it
  BUILD_BIN=$ROOT/build/$target_arch/bin
  ldd() { ! readelf --dynamic "$1" | grep -q NEEDED || qemu-aarch64-static -L "$sysroot" -E LD_TRACE_LOADED_OBJECTS=1 "$1"; }
  strip() { aarch64-linux-gnu-strip "$@"; }
  dpkg-query() { command dpkg-query --admindir "$sysroot/var/lib/dpkg" "$@"; }
fi

# shared_libraries PROGRAM: paths that ldd prints: "libx.so => /lib/libx.so (0x...)" and "/lib64/ld-linux-x86-64.so.2 (0x...)". A static
# program has none. A position-independent Go program still needs the loader, which ldd doesn't print for it.
shared_libraries() {
  { ldd "$1" || true; readelf --program-headers "$1" | grep -F 'program interpreter' || true; } 2>/dev/null |
    { grep -oE '/[^] ]+' || true; } | awk '!seen[$0]++'
}

# GCC's runtime is newer than any system's, and is no Debian package.
gcc_runtime='lib(stdc\+\+|gcc_s)\.so'
gcc_version() { "${sysroot:+aarch64-linux-gnu-}g++" -dumpfullversion; }
# copy_program PROGRAM FILE: without symbols, and without a search path for libraries that leads into this checkout (hack/toolchain.sh).
copy_program() {
  install -D -m 755 "$1" "$2"
  strip --strip-unneeded "$2"
  patchelf --force-rpath --shrink-rpath --allowed-rpath-prefixes /usr/lib "$2"
}
# copy_library PATH FOLDER. Debian's libraries are stripped already.
copy_library() {
  install -D -m 755 -t "$2" "$sysroot$1"
  [[ ! $1 =~ $gcc_runtime ]] || strip --strip-unneeded "$2/${1##*/}"
}

# bring_libraries PROGRAM FOLDER [PATTERN]: copies them, or those that match. Only glibc is the system's. `e2e/hosts/systems.sh --symbols`
# checks that the oldest one is enough for the agent.
bring_libraries() {
  local path
  while read -r path; do
    [[ $path =~ /(lib(c|m|pthread|dl|rt|resolv)\.so|ld-linux) || ! $path =~ ${3:-.} ]] || copy_library "$path" "$2"
  done < <(ldd "$1" | awk '$2 == "=>" { print $3 }')
}

# compiled_in PROGRAM: the Debian packages whose code is a part of the program itself: headers, and static libraries
# (src/agent/CMakeLists.txt).
compiled_in() {
  local -a headers=(libcli11-dev libfmt-dev libspdlog-dev nlohmann-json3-dev)
  case $(basename "$1") in
    endstate-agent) printf '%s\n' "${headers[@]}" libarchive-dev libbz2-dev liblzma-dev libzstd-dev nettle-dev zlib1g-dev ;;
    endstate-* | kubectl-endstate) printf '%s\n' "${headers[@]}" ;;
  esac
}

# programs_run_by PROGRAM: the paths of the programs that it starts in a container.
programs_run_by() {
  [[ $(basename "$1") != kubectl-endstate ]] || { printf '%s\n' "$sysroot"/usr/bin/{tar,gzip} && programs_brought; }
}
# Those of the plugin's that a workstation may lack.
programs_brought() { printf '%s\n' "$sysroot"/usr/bin/{age,age-keygen} "$("$ROOT/hack/rclone.sh")"; }
# Workstations and the operator need it.
helm_brought() { if [[ -z $sysroot ]]; then helm_binary; else printf '%s' "$ROOT/.cache/kubernetes/bin/$target_arch/helm"; fi; }

# packages_of FILE...: the Debian packages that these files belong to. /lib is a link to /usr/lib by now, and a package may say either.
packages_of() {
  (($# > 0)) || return 0
  local -a paths=("${@#"$sysroot"}")
  paths=("${paths[@]#/usr}")
  { dpkg-query -S "${paths[@]}" "${paths[@]/#//usr}" 2>/dev/null || true; } |
    sed -nE "/$gcc_runtime/d"'; s/^([a-z0-9.+-]+)(:[a-z0-9]+)?: .*/\1/p' | sort -u
}

# packages_behind PROGRAM < names of shared libraries: the Debian packages from which the program loads them on this machine.
packages_behind() {
  local -a paths
  mapfile -t paths < <(awk 'NR == FNR { wanted[$1]; next } $2 == "=>" && $1 in wanted { print $3 }' - <(ldd "$1"))
  packages_of "${paths[@]}"
}

# notices PACKAGE...: prints endstate's licence, and the copyright file of each of these packages. Packages from the same source have the
# same file, which is printed once.
notices() {
  local source version package
  cat "$ROOT/LICENSE" "$ROOT/NOTICE"
  (($# > 0)) || return 0
  printf '\n=== The runtime of GCC %s, which has the licence of the one in Debian\n\n' "$(gcc_version)"
  cat /usr/share/doc/libstdc++6/copyright
  # shellcheck disable=SC2016 # dpkg-query's own variables
  dpkg-query -W -f '${source:Package} ${source:Version} ${Package}\n' "$@" | sort -u -k 1,1 | while read -r source version package; do
    printf '\n=== %s %s\n\n' "$source" "$version"
    cat "$sysroot/usr/share/doc/$package/copyright"
  done
}
