#!/usr/bin/env bash
# life.sh (`make e2e-life`, as root): one installation is made by the README's two commands, with the README's version of Kubernetes, and
# is then lived in. A workload writes records throughout, and all of them are read at the end.
set -euo pipefail
# shellcheck source=e2e/kubeadm/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
e2e/kubernetes/build.sh readme
META_MEMBERS=1 second_worker=h7 older=$(kube_bin_dir)/newest newer=$(kube_bin_dir)/newest
# shellcheck source=e2e/kubeadm/two_commands.sh
source e2e/kubeadm/two_commands.sh
# shellcheck source=e2e/kubeadm/records.sh
source e2e/kubeadm/records.sh
# shellcheck source=e2e/kubeadm/pools.sh
source e2e/kubeadm/pools.sh
# shellcheck source=e2e/slips/play.sh
source e2e/slips/play.sh
# shellcheck source=e2e/cluster/bucket.sh
source e2e/cluster/bucket.sh
# shellcheck source=e2e/kubeadm/copies.sh
source e2e/kubeadm/copies.sh
# shellcheck source=e2e/kubeadm/firewalls.sh
source e2e/kubeadm/firewalls.sh
# shellcheck source=e2e/kubeadm/support.sh
source e2e/kubeadm/support.sh
# shellcheck source=e2e/kubeadm/values.sh
source e2e/kubeadm/values.sh
# shellcheck source=e2e/kubeadm/runtime_settings.sh
source e2e/kubeadm/runtime_settings.sh
# shellcheck source=e2e/kubeadm/addons.sh
source e2e/kubeadm/addons.sh
# shellcheck source=e2e/kubeadm/gatekeeper.sh
source e2e/kubeadm/gatekeeper.sh
# shellcheck source=e2e/kubeadm/own_addons.sh
source e2e/kubeadm/own_addons.sh
# shellcheck source=e2e/kubeadm/reflectors.sh
source e2e/kubeadm/reflectors.sh
# shellcheck source=e2e/kubeadm/kubernetes_upgrade.sh
source e2e/kubeadm/kubernetes_upgrade.sh
# shellcheck source=e2e/kubeadm/on_call.sh
source e2e/kubeadm/on_call.sh
# shellcheck source=e2e/kubeadm/growth.sh
source e2e/kubeadm/growth.sh
# shellcheck source=e2e/kubeadm/reset.sh
source e2e/kubeadm/reset.sh

workers=machineset/prod-general
rolled_out() { plugin rollout status "$workers" --timeout 600s; }
writers_needed() { in_shop patch pdb writers --type merge -p "{\"spec\": {\"minAvailable\": $1}}"; }
writers() { in_shop get pods -o 'jsonpath={.items[*].metadata.uid}'; }

story_workload() {
  check "this is the README's version" grep -Fx "  kubernetesVersion: $(version_in "$newer")" README.md
  edit_pools
  spread_pods
  check "a StatefulSet begins to write" start_writers
}

# If the node has both pods of CoreDNS, their budget is named first, until one of them runs elsewhere.
is_held_by_writers() { ! rolled_out >"$RUN_DIR/rollout" 2>&1 && grep -F "budget writers" "$RUN_DIR/rollout"; }
story_held_drain() {
  local before
  remember_manifests
  before=$(writers)
  writers_needed 2
  kubectl_admin apply -f - <<<'{apiVersion: endstate.dev/v1alpha1, kind: MachinePackageVersion, metadata: {name: driver-1},
    spec: {packageName: driver, version: "1", disruption: Drain, files: [{path: /etc/driver, content: "1"}]}}'
  check "the pool gets a package" edit_prod '/name: general/s/[}]$/, packages: [{name: driver, versionRef: {name: driver-1}}]}/'
  check "a budget that allows no eviction holds a rollout" patiently 180 is_held_by_writers
  check "its pods stay" answers "$before" writers
  check "and no host is changed" test ! -L "$hosts/h6/etc/driver" -a ! -L "$hosts/h7/etc/driver"
  writers_needed 1
  check "when it allows one, the rollout ends" patiently 180 rolled_out
  check "with the file on each host" test -L "$hosts/h6/etc/driver" -a -L "$hosts/h7/etc/driver"
}

story_maintenance() {
  remember_manifests
  timed "a rack is drained for its maintenance" plugin maintenance start --rack rack-7 --reason "new firmware" --timeout 300s
  check "no pod of the workload is left there" is_absent in_shop get pods --field-selector spec.nodeName=h7
  refuses "the other one must wait" "are unavailable" plugin maintenance start h6 --reason "new firmware" --timeout 10s
  check "which is called off" plugin maintenance end h6
  plugin settings file "$workers" /etc/inventory --from "$RUN_DIR/hosts.csv"
  host_off h7 && boot_server h7
  check "a rollout doesn't reach it" holds 20 test ! -L "$hosts/h7/etc/inventory"
  check "and says so" grep -c InMaintenance <(plugin rollout status "$workers" --watch=false)
  check "its maintenance ends" plugin maintenance end --rack rack-7 --timeout 300s
  check "and it catches up" rolled_out
  check "as its disk shows" in_host h7 grep h7 /etc/inventory
}

server_gets() { merge clusters.endstate.dev/prod "{spec: {controlPlane: {components: {kubeAPIServer: $1}}}}"; }
server_has_its_own() {
  prod_has '.phase == "Running"' && kubectl_admin get pods -l endstate.dev/component=apiserver -o json | jq -e '.items | length > 0 and
    all(.spec.containers[0] | .resources.limits.memory == "3Gi" and any(.args[]; . == "--event-ttl=3h"))'
}
story_own_settings() {
  merge clusters.endstate.dev/prod '{spec: {controlPlane: {rollout: {soakSeconds: 0, progressDeadlineSeconds: 60}}}}'
  server_gets '{args: ["--event-ttl=3h"], resources: {limits: {memory: "3Gi"}}}'
  check "the API server gets a flag and a memory limit" patiently 240 server_has_its_own
  server_gets '{args: ["--no-such-flag"]}'
  check "a flag that stops it is rejected" patiently 240 prod_has '.controlPlane.settings.message // "" | test("no-such-flag")'
  check "and rolled back" patiently 120 server_has_its_own
  merge clusters.endstate.dev/prod '{spec: {controlPlane: {rollout: {progressDeadlineSeconds: null}, components: {kubeAPIServer: {
    args: ["--event-ttl=3h"]}, featureGates: [{name: "AllAlpha", enabled: false}, {name: "ContextualLogging", enabled: false}]}}}}'
  check "a feature gate is turned off" patiently 240 has_gate_off
}
has_gate_off() { server_has_its_own && grep -E 'feature_enabled.name="ContextualLogging".* 0$' <(kubectl_prod get --raw /metrics); }

# No Kubernetes after the README's is built, so the upgrade is that of an add-on.
story_upgrade() {
  local upgrade=(upgrade cluster prod --kubernetes "$(version_in "$newer")" --use coredns=1.99.0 "${from_this_site[@]}" --timeout 900s)
  merge clusters.endstate.dev/prod '{spec: {controlPlane: {rollout: {soakSeconds: 0}}}}'
  remember_manifests
  catalog_image coredns coredns/coredns:v1.99.0 "$newer"
  check "-o yaml prints what an upgrade would write" grep -c '^kind: Cluster$' <(plugin "${upgrade[@]}" -o yaml)
  check "an upgrade is interrupted" stopped_at UPDATE clusters plugin "${upgrade[@]}"
  timed "and run again" plugin "${upgrade[@]}"
  check "its pods run by then" kubectl_prod -n kube-system rollout status deployment/coredns --timeout 3s
  check "with the new image" grep -c v1.99.0 <(kubectl_prod -n kube-system get deployment/coredns -o wide)
  check "the Cluster's own settings are kept" server_has_its_own
}

story_channel() {
  local version packages
  version=$(kubectl_admin get clusters.endstate.dev prod -o 'jsonpath={.status.controlPlane.packageVersion}')
  packages=$(kubectl_admin get "$workers" -o json |
    jq -c '.spec.template.spec.packages | map(select(.name | IN("runc", "cni-plugins", "containerd", "kubelet")))')
  kubectl_admin get clusterpackageversion "$version" -o json | jq '.metadata |= {name: "next", labels, annotations} |
    .spec.components.kubeAPIServer.args += ["--v=1", "--event-ttl=2h"]' | kubectl_admin create -f -
  release 'id: "next", controlPlane: {packageVersion: {name: "next"}}, packages: '"$packages"
  merge clusters.endstate.dev/prod '{spec: {channelRef: {name: "stable"}, kubernetesVersion: null, packageVersion: null}}'
  timed "a channel upgrades the control plane" patiently 420 is_released next
  check "the add-ons with versions of their own outlive that" patiently 60 answers_outside
  check "the API server has the new version's flag" grep -c -e --v=1 <(kubectl_admin get deployment prod-apiserver -o json)
  check "and still its own settings" patiently 60 server_has_its_own
}

# With these, the installation has every kind that users write.
story_other_kinds() {
  start_bucket
  timed "backups are set up, and proven" plugin backup setup "$bucket" "${at_bucket[@]}" --key "$site/backup.key" --timeout 10m
  kubectl_admin apply -f - <<<'{apiVersion: endstate.dev/v1alpha1, kind: MetricSource, metadata: {name: prometheus},
    spec: {prometheus: {address: "http://127.0.0.1:9090", timeoutSeconds: 5}}}'
  remember_manifests
  kubectl_admin get clusterpackageversion next -o json | jq '.metadata |= {name: "gated", labels, annotations}' | kubectl_admin create -f -
  merge releasechannel/stable '{spec: {release: {id: "gated", controlPlane: {packageVersion: {name: "gated"}}},
    waves: [{name: "all", clusterSelector: {}, soakSeconds: 0, approval: {before: true, count: 2, group: "sre"}}]}}'
  check "a release waits for its second approval" patiently 60 plugin release approve stable --release gated --as somebody \
    --as-group sre --as-group system:masters
}

ground() {
  member_ground
  kubectl_admin get secrets prod-{ca,etcd,proxy,sa} -o 'jsonpath={.items[*].data}' | sha256sum
  kubectl_admin get pvc data-prod-etcd-0 -o 'jsonpath={.metadata.uid} {.metadata.deletionTimestamp}'
}
is_whole() { all_are_ready && has_all_records && plugin backup list prod -o json | jq -e '.items | length > 0'; }

story_second_cluster() {
  local write other=(create cluster other --kubernetes "$(version_in "$newer")" --workers 0 "${from_this_site[@]}")
  ground >"$RUN_DIR/ground"
  plugin "${other[@]}" -o yaml >"$RUN_DIR/other.yaml"
  for write in changebudgets clusters repairpolicies; do
    check "create cluster is interrupted before its $write" stopped_at CREATE "$write" plugin "${other[@]}"
    check "and what it made is deleted" kubectl_admin delete -f "$RUN_DIR/other.yaml" --ignore-not-found --timeout 120s
    kubectl_admin delete secrets,pvc -l endstate.dev/cluster-name=other
  done
  check "the first cluster is unharmed" patiently 120 is_unharmed
}

story_slips() {
  local deleted='MachineSet|Secret .*-(ca$|keys-)|Persistent|Custom.* (machinesets|prod:- hostassignments)|Namespace .*- endstate-s'
  allow_deletions kubectl_admin
  play_slips "^unslot .* kubelet$|^(scale|unpool) |^delete (Cluster default|$deleted)"
}

# Stories pull the plugs of servers, which are crashes.
hardware_findings() {
  kubectl_admin get hosts -A -o json | jq -r '.items[].status.history[]? | select(.type | test("^(Hardware|PartLost)")) | .message'
}
story_records() {
  check "every record that was written is there" patiently 60 has_all_records
  say "$(records_summary)"
  check "no symptom of the hardware was raised" answers '' hardware_findings
  check "kubectl endstate verify passes" plugin verify prod
}

chapters=(workload addons gatekeeper catalog_addons meta_addons meta_balancer reflectors shrink held_drain maintenance runtime_settings
  own_settings values upgrade channel other_kinds opened_backup rehearsal support second_cluster)
set_up_life() {
  set_up
  publish_metallb
}
play set_up_life one_firewall refusals interrupted commands "${chapters[@]}" slips records kubernetes_upgrade reset
