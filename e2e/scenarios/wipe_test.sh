#!/usr/bin/env bash
# Tests that the hooks of a wipe delete the host's own files and no others: the catalog's, kubeadm's `leave`, and a user's `rm -rf`. The
# real agent runs them by chroot in a folder, with namespaces of its own for mounts and processes. A volume is a bind mount.
# shellcheck disable=SC2016 # for the shells in the folder
set -euo pipefail
export RUN_DIR=.run/test-wipe PORT_BASE=${TEST_PORT_BASE:-17000}
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
cd "$ROOT"

apart=(unshare --mount --pid --net --fork --mount-proc)
((EUID == 0)) || apart+=(--map-root-user)
host=$RUN_DIR/host volume=$RUN_DIR/volume

put() { for file; do install -D /dev/stdin "$host$file" <<<x; done; }
# new_host FOLDER PLACE: the folder is a link to a disk that has a file of somebody else, and the volume is mounted at that place in it.
new_host() {
  local name
  rm -rf "$RUN_DIR"
  mkdir -p "$host"/{usr,proc,dev,run,mocks,var/lib,"disk/$2"} "$volume"
  for name in bin sbin lib lib64; do ln -s "usr/$name" "$host/$name"; done
  mkdir "$host/agent" && tar -C "$host/agent" -xf "$BUILD_BIN/endstate-agent-linux-$(published_architecture).tar.gz"
  touch "$host"/{dev/null,disk/theirs} "$volume/ledger"
  ln -s /disk "$host$1"
  place=$host/disk/$2
}
in_host() {
  "${apart[@]}" sh -ec 'mount --bind "$1" "$1"; mount --rbind -o ro /usr "$1/usr"; mount -t proc proc "$1/proc"
    [ ! -d "$3" ] || mount --bind "$2" "$3"; root=$1; shift 3; PATH=$PATH:/usr/sbin exec chroot "$root" "$@"' \
    sh "$host" "$volume" "$place" "$@"
}
catalog_hook() {
  awk -v name="- name: $1" '$0 == name { found = 1 } found && inside && !/^    / { exit } inside { print substr($0, 5) }
    found && $0 == "  - |" { inside = 1 }' manifests/catalog/machine_packages.yaml
}
# by_agent SCRIPT: installs and removes a package with this hook. It fails, too, if the hook was skipped.
by_agent() {
  jq -n --arg script "$1" '{state: "Active", packages: [{name: "app", version: {name: "app-1"}, spec: {packageName: "app", version: "1",
    hooks: [{name: "remove", point: "PostUninstall", command: ["/bin/sh", "-ec", $script]}]}}]}' >"$host/order"
  in_host sh -c 'cd /agent/bin; ./endstate-agent --services process --seed /order && ./endstate-agent --services process --reset remove' \
    >"$RUN_DIR/said" && ! grep skipped "$RUN_DIR/said"
}
without_agent() { in_host env -u ENDSTATE_AGENT sh -ec "$1"; }
files_are() { diff <(printf '%s\n' "$@") <(cd "$RUN_DIR" && find host/disk volume -type f | sort); }

for runner in by_agent without_agent; do
  new_host /var/lib/kubelet pods/0-1-2-3-4/volumes/nfs/archive
  put /disk/{pods/0-1-2-3-4/token,cpu_manager_state}
  check "$runner: the kubelet's hook ends behind a link" "$runner" "$(catalog_hook remove-pods)"
  check "and has deleted only the pods' own files" files_are host/disk/theirs volume/ledger

  new_host /var/lib/containerd io.containerd.snapshotter.v1.overlayfs/1
  put /disk/io.containerd.metadata.v1.bolt/meta.db
  rm "$host/disk/theirs"
  check "$runner: so does that of containerd" "$runner" "$(catalog_hook remove-containers)"
  check "which spares the volume" files_are volume/ledger
done

new_host /var/lib/containerd tmpmounts/1
refuses "unknown files behind a link count as left" "is a link, behind which" by_agent "$(catalog_hook remove-containers)"
check "and stay" files_are host/disk/theirs volume/ledger

new_host /var/lib/app data/archive
put /disk/data/own
refuses "the rm -rf of any uninstall hook stops at a mount" "archive is a mount point" by_agent 'rm -f /nothing; rm -rf /var/lib/app/data'
check "and deletes the rest" files_are host/disk/theirs volume/ledger

new_host /var/lib/kubelet 'pods/0-1-2-3-4/volumes/my archive'
put /disk/{pki/kubelet.key,config.yaml} /etc/kubernetes/pki/ca.crt
install -D manifests/kubeadm/steps.sh "$host/etc/endstate/kubeadm/steps.sh"
echo PATH=/mocks:/usr/bin >"$host/etc/endstate/kubeadm/settings"
install /dev/stdin "$host/mocks/systemctl" <<<'#!/bin/sh'
install /dev/stdin "$host/mocks/kubeadm" <<<$'#!/bin/sh\n: >/was-reset; /bin/rm -rf /var/lib/kubelet/*'
leave='sh /etc/endstate/kubeadm/steps.sh leave'
refuses "kubeadm isn't let at a link with unknown files" "is a link, behind which" by_agent "$leave"
check "but the kubelet's key is gone" files_are host/disk/theirs volume/ledger
rm "$host/disk/theirs"
check "without them, the hook is run again and succeeds" in_host /agent/bin/endstate-agent --services process --reset remove
check "by kubeadm reset" test -f "$host/was-reset"
check "and the volume has its file" files_are volume/ledger
finish
