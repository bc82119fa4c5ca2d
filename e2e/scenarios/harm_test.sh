#!/usr/bin/env bash
# Tests what keeps a set of machines from harm: the policies, a drain that is held, maintenance, and the rescue of a set that was pruned.
set -euo pipefail
export RUN_DIR=.run/test-harm PORT_BASE=${TEST_PORT_BASE:-17000} SIM_HOSTS=6 FLEET_DELAY_SCALE=0
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
cd "$ROOT"

hack/down.sh
trap hack/down.sh EXIT
hack/up.sh >/dev/null
explain() { kubectl_admin get machinesets,machines -o wide; }
plugin() { "$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/kubeconfig" "$@"; }
says() { grep -F -- "$1" <("${@:2}" 2>&1); }
pool() { # VERSION
  kubectl_admin apply -f - <<YAML
apiVersion: endstate.dev/v1alpha1
kind: MachinePackageVersion
metadata: {name: kernel-$1}
spec: {packageName: kernel, version: "$1", disruption: Reboot}
---
apiVersion: endstate.dev/v1alpha1
kind: MachineSet
metadata: {name: pool}
spec:
  clusterName: hz-a
  replicas: 4
  selector: {matchLabels: {pool: pool}}
  template:
    metadata: {labels: {pool: pool}}
    spec:
      packages:
      - {name: kernel, versionRef: {name: kernel-$1}}
      - {name: runtime, versionRef: {name: containerd-1.7.20}}
      - {name: kubelet, versionRef: {name: kubelet-1.34.3}}
      deletion: {nodeDrainTimeoutSeconds: 3}
  rollout: {maxUnavailable: 2, steps: [{name: all, updated: 100%}]}
YAML
}
rolled_out() { plugin rollout status machineset/pool --timeout 120s; }
set_has() { kubectl_admin get machineset pool -o json | jq -e ".status | $1"; }
boot_of() { kubectl_admin get node "$1" -o 'jsonpath={.status.nodeInfo.bootID}'; }

check "a CRD that nothing uses may go" kubectl_admin delete --dry-run=server crd machinesets.endstate.dev
kubectl_admin apply -f manifests/samples/packages.yaml -f manifests/samples/cluster.yaml >/dev/null
pool 1 >/dev/null 2>&1
check "the set is ready" within 120 rolled_out
for object in crd/machinesets.endstate.dev namespace/endstate-system; do
  check "$object stays while it is in use" within 60 says confirm-delete kubectl_admin delete --dry-run=server "$object"
done
refuses "so does the kubelet" "confirm-removal=kubelet" \
  kubectl_admin patch machineset pool --type json -p '[{"op": "remove", "path": "/spec/template/spec/packages/2"}]'
refuses "settings remove takes only settings" "is no setting" plugin settings remove machineset/pool kernel

host=$(kubectl_admin get machines -o 'jsonpath={.items[0].status.hostRef.name}')
boot=$(boot_of "$host")
kubectl_admin run storage --image registry.example.com/storage:1 --overrides "{\"spec\": {\"nodeName\": \"$host\"}}"
kubectl_admin wait pod storage --for condition=Ready --timeout 60s
kubectl_admin create pdb last-copy --selector run=storage --min-available 1
pool 2
refuses "a refused drain holds the rollout, and names the pod" "default/storage" rolled_out
check "and its budget" within 30 says "budget last-copy" rolled_out
check "the host isn't rebooted" holds 5 answers "$boot" boot_of "$host"
kubectl_admin delete pdb last-copy
check "without the budget, the rollout ends" within 120 rolled_out

boot=$(boot_of "$host")
refuses "a mistyped Host changes nothing" "there is no Host nowhere" plugin maintenance start "$host" nowhere --reason firmware
check "-o yaml prints the Host" says "drain: true" plugin maintenance start "$host" --reason firmware -o yaml
check "and stores nothing" answers '' kubectl_admin get host "$host" -o 'jsonpath={.spec.maintenance}'
check "a host is drained for its maintenance" plugin maintenance start "$host" --reason firmware --timeout 60s
check "its Node is cordoned" answers true kubectl_admin get node "$host" -o 'jsonpath={.spec.unschedulable}'
pool 3
check "a rollout takes the others, and waits for it" \
  within 120 set_has '.upToDateReplicas == 3 and .rollout.blockedBy.reason == "InMaintenance"'
check "it isn't rebooted" answers "$boot" boot_of "$host"
check "all other Hosts go into another maintenance" plugin maintenance start -l '!absent' --reason cabling --drain=false --wait=false
refuses "a selector doesn't end both" "one of 'cabling', 'firmware'" plugin maintenance end -l '!absent'
check "with its reason, the second one ends" plugin maintenance end -l '!absent' --reason cabling --timeout 60s
check "and the first goes on" answers 'firmware true' kubectl_admin get host "$host" -o 'jsonpath={.spec..reason} {.spec..drain}'
refuses "no manifest replaces it" "another reason" \
  kubectl_admin patch host "$host" --type merge -p '{"spec": {"maintenance": {"reason": "x"}}}'
refuses "a reason must be UTF-8" "isn't valid UTF-8" plugin maintenance start "$host" --reason $'L\xfcfter'
kill -STOP "$(process_pid operator)"
refuses "without the operator, no host is called drained" "waits for the operator" \
  plugin maintenance start "$host" --reason firmware --timeout 2s
kill -CONT "$(process_pid operator)"
begun=()
for reason in disk power fan; do
  plugin maintenance start "$host" --reason $reason --timeout 60s &
  begun+=($!)
done
for pid in "${begun[@]}"; do check "one of three maintenances that are begun at once succeeds" wait "$pid"; done
for reason in firmware disk power; do check "$reason ends" plugin maintenance end "$host" --reason $reason; done
check "the last one keeps the Node closed" holds 3 answers true kubectl_admin get node "$host" -o 'jsonpath={.spec.unschedulable}'
check "enrol -o yaml prints its request" says "endstate.dev/enrol:" plugin enrol "$host" --server https://meta.test -o yaml
check "afterwards it catches up" plugin maintenance end "$host" --timeout 120s
check "with its reboot" answers_other "$boot" boot_of "$host"
check "and the rollout ends" rolled_out
refuses "a Machine isn't told to move" "doesn't move" kubectl_admin patch "$(kubectl_admin get machines -o name | head -n 1)" \
  --type merge -p '{"spec": {"hostName": "elsewhere"}}'

refuses "a server in use isn't removed without a word" "confirm it, or add --yes" plugin hosts remove "$host" </dev/null
check "nor by a dry run" plugin hosts remove "$host" --dry-run
check "so it is in no maintenance" answers '' kubectl_admin get host "$host" -o 'jsonpath={.spec.maintenance}{.spec.maintenances}'
check "its hardware is accepted" plugin hosts accept "$host" --reason "new memory"
check "which its history shows" says "new memory" plugin describe "host/$host"
check "it is removed" plugin hosts remove "$host" --yes --timeout 120s
check "with its Node" answers '' kubectl_admin get "host/$host" "node/$host" --ignore-not-found -o name
check "and the set takes a spare" within 120 set_has '.readyReplicas == 4'
kubectl_admin apply -f - <<<'{apiVersion: endstate.dev/v1alpha1, kind: Host, metadata: {name: bare}, spec: {address: 192.0.2.77,
  installerRef: {name: installer}}}
---
{apiVersion: batch/v1, kind: CronJob, metadata: {name: installer}, spec: {suspend: true, schedule: "@yearly", jobTemplate: {spec: {
  template: {spec: {restartPolicy: Never, containers: [{name: install, image: installer}]}}}}}}'
refuses "a server that has had an agent isn't installed" "has had an agent" plugin hosts install bare \
  "$(kubectl_admin get machines -o 'jsonpath={.items[0].status.hostRef.name}')" --yes
refuses "nor is a new one without a word" "confirm it, or add --yes" plugin hosts install bare </dev/null
check "with one it is" plugin hosts install bare --yes
check "by a Job" within 60 says "installs it" plugin describe host/bare
refuses "a free Host isn't removed without a word" "confirm it, or add --yes" plugin hosts remove bare </dev/null
kubectl_admin patch host bare --subresource status --type json -p '[{"op": "add", "path": "/status/conditions/-", "value": {"type": "Wiped",
  "status": "False", "reason": "NotWiped", "message": "a mount point", "lastTransitionTime": "2027-01-01T00:00:00Z"}}]'
refuses "nor one that isn't wiped" "a mount point" plugin hosts remove bare --yes
check "but by force" plugin hosts remove bare --yes --force

kubectl_admin apply -f - <<<'{apiVersion: endstate.dev/v1alpha1, kind: ChangeBudget, metadata: {name: deletions}, spec: {
  clusterSelector: {}, limits: [{name: deletions, operations: [MachineDelete], windows: [{durationSeconds: 600, max: 1}]}]}}'
kubectl_admin wait changebudget deletions --for condition=Ready --timeout 60s
kubectl_admin delete machineset pool --cascade=foreground --wait=false
check "a pruned set loses one machine, and waits" within 90 set_has '.replicas == 3 and .rollout.blockedBy.reason == "WindowFull"'
kept=$(kubectl_admin get machines -o name)
check "it lets the others go" kubectl_admin delete machineset pool --cascade=orphan --timeout 120s
pool 3
check "applied again, it is whole" within 120 rolled_out
# shellcheck disable=SC2086 # a list
check "with the machines that it had left" answers '' kubectl_admin get $kept -o 'jsonpath={.items[*].metadata.deletionTimestamp}'
finish
