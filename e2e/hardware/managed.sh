#!/usr/bin/env bash
# managed.sh (the second half of `make e2e-hardware`, as root): a virtual server loses parts, crashes, and gets a kernel that panics, and
# the operator must notice or undo each. With --prepare, it only builds the server.
set -euo pipefail
export RUN_DIR=.run/hardware-managed PORT_BASE=${PORT_BASE:-23000} WITHOUT_FLEET=1
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
# shellcheck source=e2e/hardware/server.sh
source "$ROOT/e2e/hardware/server.sh"
# shellcheck source=e2e/cluster/repository.sh
source "$ROOT/e2e/cluster/repository.sh"
cd "$ROOT"

plugin() { "$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/kubeconfig" "$@"; }
holds_for() { kubectl_admin get "$1" -o json | jq -e "(.items[0] // .) | .status | $2"; } # OBJECT FILTER
host_says() { holds_for host/h1 ".conditions[] | select(.type == \"$1\") | .message | contains(\"$2\")"; }
is_healthy() { holds_for host/h1 'all(.conditions[]; .type | test("Hardware|PartLost|Repeated") | not)'; }
explain() {
  kubectl_admin get hosts,machinesets,machines,hostassignments -o json | jq -c '.items[].status | (.conditions[]?, .packages[]?)'
  tail -n 12 "$RUN_DIR/console.log"
}
timed() {
  local began=$SECONDS
  check "$@"
  say "that took $((SECONDS - began)) s"
}

set_up() {
  SERVING_NAMES=IP:$outside COMPONENTS="etcd apiserver controller-manager" hack/up.sh >/dev/null
  mkdir -p "$RUN_DIR/shop"
  start_process shop busybox httpd -f -p "$shop_port" -h "$RUN_DIR/shop"
  install_server
  boot_server 1024 DATA-1 NVME-1
  enrol_server >/dev/null
  check "a free Host has its parts" within 120 holds_for host/h1 \
    '.parts | .processors == 1 and .memoryMiB == 1024 and .disks == ["DATA-1", "NVME-1", "SYSTEM"] and (.links | length) == 1'
  check "and is healthy" is_healthy
}

story_nvme() {
  tell_qemu 'qom-set /machine/peripheral/NVME-1 smart_critical_warning 4'
  timed "a warning of NVMe is found, with its disk" within 240 host_says HardwareDegraded '(serial number NVME-1) fails its SMART check'
  tell_qemu 'qom-set /machine/peripheral/NVME-1 smart_critical_warning 0'
  check "and ends" within 240 is_healthy
}

has_crashed() { holds_for host/h1 "[.history[]? | select(.type == \"Crash\")] | length == $1"; }
story_crashes() {
  echo 'echo 1 >/proc/sys/kernel/panic; echo c >/proc/sysrq-trigger' >&3 && answer_of_machine
  check "a panic is a crash" within 180 has_crashed 1
  tell_qemu system_reset && answer_of_machine
  check "and so is a reset" within 180 has_crashed 2
  check "two are no symptom" is_healthy
  stop_processes 5 machine
  boot_server 768 NVME-1
  timed "after a loss of power, three are" within 180 host_says RepeatedFailures '3 crashes'
  check "it has lost memory" within 60 host_says PartLost '768 of 1024 MiB'
  check "and a disk, which is named" host_says PartLost 'lacks DATA-1'
}

pool() { # PACKAGE
  kubectl_admin apply -f - <<YAML
{apiVersion: endstate.dev/v1alpha1, kind: MachineSet, metadata: {name: pool}, spec: {clusterName: hz-a, replicas: 1,
  selector: {matchLabels: {pool: pool}}, rollout: {steps: [{name: all, updated: 100%}]},
  template: {metadata: {labels: {pool: pool}}, spec: {packages: [{name: check, versionRef: {name: check-1}}, ${1:-}]}}}}
YAML
}
story_claim() {
  kubectl_admin apply -f manifests/samples/cluster.yaml -f - >/dev/null <<'YAML'
{apiVersion: endstate.dev/v1alpha1, kind: MachinePackageVersion, metadata: {name: check-1}, spec: {packageName: check, version: "1",
  hooks: [{name: ours, point: Validate, command: [sh, -c, "test -e /repaired || { echo a fan stands still; exit 1; }"]}]}}
YAML
  keep_node_ready >/dev/null 2>&1 &
  node_keeper=$!
  pool >/dev/null
  check "a broken Host isn't claimed" within 30 holds_for machines 'any(.conditions[]?; .reason == "NoFreeHost")'
  check "until its parts are accepted" plugin hosts accept h1 --reason 'a smaller server'
  check "then it is healthy" is_healthy
  check "a team's check keeps its Node closed" within 240 holds_for machines \
    'any(.conditions[]; .reason == "ValidationFailed" and (.message | contains("a fan stands still"))) and .phase != "Running"'
  in_machine 'touch /repaired; systemctl restart endstate-agent'
  check "until it is repaired" within 240 holds_for machineset/pool '.readyReplicas == 1'
}

gets_kernel() { # NAME DEB
  kubectl_admin apply -f - <<YAML
{apiVersion: endstate.dev/v1alpha1, kind: MachinePackageVersion, metadata: {name: kernel-$1}, spec: {packageName: kernel, version: "$1",
  disruption: Reboot, install: {method: Deb, artifacts: [{arch: amd64, url: "http://$outside:$shop_port/${2##*/}",
  sha256: "$(sha256sum "$2" | cut -d ' ' -f 1)"}]}}}
YAML
  pool "{name: kernel, versionRef: {name: kernel-$1}}"
}
# Skips the answers of the boots that nobody has waited for.
running_kernel() {
  while read -r -t 1 -u 4; do :; done
  in_machine 'uname -r'
}
story_kernel() {
  local former newer=("$ROOT"/.cache/vm/updates/linux-image-*.deb) bad=9.9.9-cloud-amd64
  former=$(running_kernel)
  # It has no ramdisk, so it finds no root file system.
  make_deb "$RUN_DIR/shop" "linux-image-$bad" 1 dpkg "cp /boot/vmlinuz-$former /boot/vmlinuz-$bad; update-grub"
  gets_kernel bad "$RUN_DIR/shop/linux-image-${bad}_1_all.deb" >/dev/null
  check "a new kernel panics" within 600 grep -a 'Kernel panic.*Unable to mount root' "$RUN_DIR/console.log"
  timed "the host returns by itself, and the rollout is rolled back" within 900 holds_for machineset/pool \
    '.rollout.phase == "RolledBack" and .readyReplicas == 1'
  check "on its former kernel" answers "$former" running_kernel
  in_machine "rm /boot/vmlinuz-$bad"
  cp "${newer[0]}" "$RUN_DIR/shop/newer.deb"
  gets_kernel good "$RUN_DIR/shop/newer.deb" >/dev/null
  timed "a good kernel is rolled out" plugin rollout status machineset/pool --timeout 1500s
  newer=("linux-image-$(running_kernel)")
  check "and runs" test "${newer[0]}" != "linux-image-$former"
  tell_qemu system_reset && answer_of_machine
  check "also after the next boot" answers "${newer[0]#linux-image-}" running_kernel
  check "none of these boots but the reset was a crash" within 180 has_crashed 4
}

down() {
  [[ -z ${node_keeper:-} ]] || kill "$node_keeper"
  stop_processes 5 machine shop
  hack/down.sh
  rm -f "$RUN_DIR/system.img"
}
# The operator asks for artifacts at the address that the server knows, so the run has a network of its own.
if [[ ${1:-} != --apart ]]; then
  prepare_server
  [[ ${1:-} != --prepare ]] || exit 0
  [[ -n ${E2E_NO_BUILD:-} ]] || hack/build.sh release programs agent_bundle
  exec unshare --net "$ROOT/e2e/hardware/managed.sh" --apart
fi
ip link set lo up
ip address add "$outside/32" dev lo
down >/dev/null
rm -rf "$RUN_DIR" && mkdir -p "$RUN_DIR"
trap 'down >/dev/null' EXIT
set_up
for story in ${E2E_STORIES:-nvme crashes claim kernel}; do "story_$story"; done
finish
