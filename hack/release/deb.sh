#!/usr/bin/env bash
# deb.sh endstate-agent|kubectl-endstate VERSION FILE.deb: writes the Debian package of a program. The same input gives the same file.
#
#   endstate-agent     the files of agent_bundle.sh below /usr, the systemd unit, which isn't started, and the options as a conffile. It
#                      needs only what a minimal Debian has
#   kubectl-endstate   the plugin, its shell completion, Helm, and the agent's bundle. Its libraries are Debian packages,
#                      but for GCC's runtime
#
#   SOURCE_DATE_EPOCH   the time of all files in the package (default: that of the last commit)
#   RELEASE_MAINTAINER  "NAME <ADDRESS>" for the field Maintainer
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
# shellcheck source=hack/release/linked.sh
source "$ROOT/hack/release/linked.sh"
(($# == 3)) || fail "deb.sh endstate-agent|kubectl-endstate VERSION FILE.deb"
name=$1 version=$2 output=$3
program=$BUILD_BIN/$name
[[ -x $program ]] || fail "no $program: run 'make build'"
export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git -C "$ROOT" log -1 --format=%ct)}
umask 022
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tree=$work/tree
mkdir -p "$tree/DEBIAN" "$tree/usr/share/doc/$name" "$work/debian"
brought=() # Debian packages whose libraries this package contains

control_script() { # NAME < what it does
  { printf '#!/bin/sh\nset -e\n' && cat; } >"$tree/DEBIAN/$1"
  chmod 755 "$tree/DEBIAN/$1"
}

lay_out_agent() {
  "$ROOT/hack/agent_bundle.sh" "$work/bundle.tar.gz" "$program"
  tar -C "$tree/usr" -xf "$work/bundle.tar.gz"
  mapfile -t brought < <(find "$tree/usr/lib/endstate" -type f -printf '%f\n' | packages_behind "$program")

  install -D -m 644 "$ROOT/manifests/agent/agent.conf" "$tree/etc/endstate/agent.conf"
  printf '/etc/endstate/agent.conf\n' >"$tree/DEBIAN/conffiles"
  mkdir -p "$tree/usr/lib/systemd/system"
  sed 's|/usr/local/bin/|/usr/bin/|g' "$ROOT/manifests/agent/endstate-agent.service" >"$tree/usr/lib/systemd/system/endstate-agent.service"
  # The user starts the agent when the host enrols. An upgrade doesn't restart it, because the agent itself may be running dpkg.
  control_script postinst <<<'[ ! -d /run/systemd/system ] || systemctl daemon-reload'
  control_script postrm <<<'[ ! -d /run/systemd/system ] || systemctl daemon-reload'
  # shellcheck disable=SC2016 # what dpkg gives the script
  control_script prerm <<<'[ "$1" != remove ] || [ ! -d /run/systemd/system ] || systemctl disable --now endstate-agent.service'
  description="agent that installs and updates the software of Kubernetes hosts
 endstate-agent runs on each worker host of a Kubernetes cluster that endstate
 manages. It installs the packages that the host's HostAssignment lists,
 repairs them if they are changed, and reports their state."
}

lay_out_plugin() {
  copy_program "$program" "$tree/usr/bin/kubectl-endstate"
  bring_libraries "$program" "$tree/usr/lib/kubectl-endstate" "$gcc_runtime"
  install -m 755 "$ROOT/src/kubectl/kubectl_complete-endstate" "$tree/usr/bin/"
  install -D "$(helm_brought)" "$tree/usr/libexec/endstate/helm"
  mkdir -p "$tree/usr/share/endstate"
  "$ROOT/hack/agent_bundle.sh" "$tree/usr/share/endstate/endstate-agent-linux-$(published_architecture).tar.gz"
  description="kubectl plugin to preview, watch and control rollouts of machines
 \"kubectl endstate\" shows what a change of a MachineSet would do before you
 apply it, explains what blocks a rollout, and enrols hosts."
}

# Prints the dependencies of the program and its libraries, without the libraries that the package contains.
dependencies() {
  printf 'Source: endstate\n\nPackage: %s\nArchitecture: any\n' "$name" >"$work/debian/control"
  env -C "$work" dpkg-shlibdeps -O --ignore-missing-info "${brought[@]/#/-x}" "$tree/usr/bin/$name" "$tree"/usr/lib/*endstate/* |
    sed -n 's/^shlibs:Depends=//p'
}

case $name in
  endstate-agent) lay_out_agent ;;
  kubectl-endstate) lay_out_plugin ;;
  *) fail "deb.sh packages endstate-agent and kubectl-endstate, not '$name'" ;;
esac
mapfile -t held < <(compiled_in "$program")
notices "${held[@]}" "${brought[@]}" >"$tree/usr/share/doc/$name/copyright"
depends=$(dependencies)
[[ -n $depends ]] || fail "dpkg-shlibdeps names nothing that $name needs"
[[ $name != kubectl-endstate ]] || depends+=', age, rclone'
# 1.0.0~rc.1 is before 1.0.0, 1.0.0-rc.1 would be after it.
cat >"$tree/DEBIAN/control" <<CONTROL
Package: $name
Version: ${version//-/\~}
Architecture: $(dpkg --print-architecture)
Maintainer: ${RELEASE_MAINTAINER:-endstate maintainers <maintainers@endstate.invalid>}
Installed-Size: $(find "$tree/usr" -type f -printf '%s\n' | awk '{ kib += int(($1 + 1023) / 1024) } END { print kib }')
Depends: $depends
Recommends: ca-certificates
Section: admin
Priority: optional
Description: $description
CONTROL
find "$tree" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +
# With several threads, the packed data would differ.
dpkg-deb --root-owner-group --threads-max=1 -Zxz -z1 --build "$tree" "$output"
