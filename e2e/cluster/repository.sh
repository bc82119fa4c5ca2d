# shellcheck shell=bash
# The site's repositories for apt, on its file server: one for each release of Debian. They have only what a story puts there, and all of it
# counts as security updates. To be sourced after lib.sh.
# shellcheck disable=SC2154 # variables of lib.sh

repository_of() { printf '%s' "$published/files/apt/$1"; } # RELEASE
apt_source() { printf 'deb [trusted=yes] %s/apt/%s ./\n' "$mirror" "$1"; }

index_repository() ( # RELEASE
  mkdir -p "$(repository_of "$1")" && cd "$(repository_of "$1")" || exit
  rm -f Release
  apt-ftparchive packages . >Packages
  apt-ftparchive -o "APT::FTPArchive::Release::Suite=$1-security" release . >../Release && mv ../Release Release
)
empty_repository() { rm -rf "$(repository_of "$1")" && index_repository "$1"; }

# make_deb FOLDER NAME VERSION DEPENDS [POSTINST]
make_deb() {
  local work
  work=$(mktemp -d) && chmod 755 "$work"
  printf 'Package: %s\nVersion: %s\nArchitecture: all\nDepends: %s\nMaintainer: endstate\nDescription: for a test\n' "$2" "$3" "$4" |
    install -D -m 644 /dev/stdin "$work/DEBIAN/control"
  [[ -z ${5:-} ]] || printf '#!/bin/sh\n%s\n' "$5" | install /dev/stdin "$work/DEBIAN/postinst"
  dpkg-deb --build "$work" "$1/$2_$3_all.deb" >/dev/null
  rm -r "$work"
}
publish_deb() { make_deb "$(repository_of "$1")" "${@:2}" && index_repository "$1"; } # RELEASE NAME VERSION DEPENDS [POSTINST]
