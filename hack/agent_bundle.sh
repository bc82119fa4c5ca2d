#!/usr/bin/env bash
# agent_bundle.sh FILE.tar.gz [PROGRAM]: the agent for all systems of docs/systems.md, with its libraries, its unit and the licences. The
# build calls this. `kubectl endstate enrol` installs the bundle; as it is, it is the artifact of a package for the slot endstate-agent.
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=hack/release/linked.sh
source "$ROOT/hack/release/linked.sh"
output=${1:?FILE.tar.gz} program=${2:-$BUILD_BIN/endstate-agent}
[[ -x $program ]] || fail "no $program: run 'make build'"
umask 022
work=$(mktemp -d)
trap 'rm -rf "$work" "$output.part"' EXIT
mkdir -p "$work"/{bin,lib/endstate,lib/systemd/system,share/doc/endstate-agent}
copy_program "$program" "$work/bin/endstate-agent"
bring_libraries "$program" "$work/lib/endstate"
install -m 644 "$ROOT/manifests/agent/endstate-agent.service" "$work/lib/systemd/system/"
mapfile -t packages < <(compiled_in endstate-agent && find "$work/lib/endstate" -type f -printf '%f\n' | packages_behind "$program")
notices "${packages[@]}" >"$work/share/doc/endstate-agent/copyright"
tar -C "$work" --owner=0 --group=0 --sort=name --mtime=@0 -I 'gzip -n' -cf "$output.part" bin lib share
mv -f "$output.part" "$output"
say "$output: $(stat -c %s "$output") bytes packed, $(du -sb "$work" | cut -f 1) unpacked"
