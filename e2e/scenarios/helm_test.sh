#!/usr/bin/env bash
# Tests add-ons from charts with the real operator and Helm, in the meta cluster. It has no node, so this script plays the kubelet where a
# pod matters. Each story has an add-on and a namespace of its own name.
# shellcheck disable=SC2016 # $name in single quotes is that of jq or eval
set -euo pipefail
export RUN_DIR=.run/test-helm PORT_BASE=${TEST_PORT_BASE:-17000} WITHOUT_FLEET=1
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
cd "$ROOT"
work=$RUN_DIR/work name=

up() { COMPONENTS="etcd apiserver controller-manager" hack/up.sh; }
down() { hack/down.sh && rm -rf "$work"; }
endstate() { "$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/kubeconfig" -n endstate-system "$@" </dev/null; }
meta() { kubectl_admin -n endstate-system "$@"; }
own() { kubectl_admin -n "$name" "$@"; }
helm() { KUBECACHEDIR=$work/cache "$(helm_binary)" --kubeconfig "$RUN_DIR/kubeconfig" -n "$name" "$@"; }
prints() { grep -F -- "$1" <<<"$("${@:2}" 2>&1 | tee /dev/stderr)"; } # TEXT COMMAND...
cluster() { meta get clusters.endstate.dev meta -o json | jq --arg name "$name" "$@"; }
addon_is() { cluster -e ".status.addons[] | select(.name == \$name) | $1"; }
stalls() { cluster -e "any(.status.conditions[]; .type == \"Stalled\" and .reason == \"$1\" and (.message | contains(\"$2\")))"; }
edit_entry() { meta patch clusters.endstate.dev meta --type merge -p "$(cluster -c "{spec: {addons: (.spec.addons | $1)}}")"; }
has() { answers "$1" own get "$2" -o "jsonpath=$3"; } # TEXT OBJECT PATH
explain() (
  set +e
  addon_is 'del(.objects)' | jq -c .
  helm history "$name"
  true
)

chart() { # with its templates on the standard input
  mkdir -p "$work/$name/templates"
  echo "{apiVersion: v2, name: $name, version: 1.0.0}" >"$work/$name/Chart.yaml"
  cat >"$work/$name/templates/all.yaml"
}
add() { endstate addon add "$name" --chart "$work/$name" --cluster meta --timeout 90s "$@"; }
# Gives the Cluster an entry with a short deadline.
enter() { # VERSION [FIELDS]
  edit_entry "(. // []) + [{\$name, versionRef: {name: \"$1\"}, progressDeadlineSeconds: 10} + ${2:-{\}}]" &&
    within 60 addon_is '.rollout.result == "Complete"'
}
first() { endstate addon add "$name" --chart "$work/$name" --version-name "$name-1" "$@" && enter "$name-1"; }
workload() { # KIND NAME REPLICAS [FIELDS OF ITS CONTAINER]
  echo "---
{apiVersion: apps/v1, kind: $1, metadata: {name: $2}, spec: {replicas: $3, selector: {matchLabels: {app: $2} },
  template: {metadata: {labels: {app: $2} }, spec: {containers: [{name: main, image: endstate.invalid/$2, ${4:-} }]} } } }"
}
crd() {
  echo "---
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: stores.$name.example.com},
  spec: {group: $name.example.com, scope: Namespaced, names: {kind: Store, plural: stores}, versions: [{name: v1, served: true,
    storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true} } }]} }"
}
give_to_store() { # OBJECT
  own patch "$1" --type merge -p "$(own get "stores.$name.example.com" data -o json |
    jq -c '{metadata: {ownerReferences: [{apiVersion, kind, name: .metadata.name, uid: .metadata.uid}]}}')"
}
play_pods() { # SELECTOR STATUS
  local pod pods
  pods=$(own get pods -l "$1" -o name) && [[ -n $pods ]] || return 1
  for pod in $pods; do own patch "$pod" --subresource status --type merge -p "{\"status\": $2}" || return 1; done
}
ready='{"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}'
claim='{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {accessModes: [ReadWriteOnce],
  resources: {requests: {storage: 1Gi} } } }'
has_claim() { has data pvc/data '{.metadata.name}{.metadata.deletionTimestamp}'; }

story_values() {
  local key
  chart <<'YAML'
{{ $key := dig "data" "key" (randAlphaNum 20 | b64enc) (lookup "v1" "Secret" .Release.Namespace "own") }}
{apiVersion: v1, kind: Secret, metadata: {name: own}, data: {key: {{ $key }}, password: "{{ .Values.password | b64enc }}"} }
---
{{ if not (.Capabilities.APIVersions.Has "policy/v1/PodDisruptionBudget") }}{{ fail "no budgets" }}{{ end }}
{apiVersion: v1, kind: ConfigMap, metadata: {name: own}, data: {a: "{{ .Values.a }}", size: "{{ .Values.size }}"} }
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: hook, annotations: {helm.sh/hook: "pre-install,pre-upgrade"} },
  data: {upgrade: "{{ .Release.IsUpgrade }}"} }
YAML
  local apis=(--api-versions policy/v1/PodDisruptionBudget)
  check "a chart that asks for the cluster's kinds is installed" first --set password=hush-hush --set size=2000000
  check "as a release of Helm" prints deployed helm list
  check "with its hook" has false configmap/hook '{.data.upgrade}'
  key=$(own get secret own -o 'jsonpath={.data.key}')
  check "it gets another value" add "${apis[@]}" --set a=one
  check "and keeps the former ones" has 'one 2000000' configmap/own '{.data.a} {.data.size}'
  check "its generated key and its password" has "$key aHVzaC1odXNo" secret/own '{.data.key} {.data.password}'
  check "the hook saw an upgrade" has true configmap/hook '{.data.upgrade}'
  check "the Cluster has the open value" cluster -e '.spec.addons[] | select(.name == $name) | .chartValues == "a: one\n"'
  check "and no object of endstate has the password" lacks 'hush-hush|aHVzaC1odXNo' meta get endstate,events -A -o json
  check "the same command changes nothing" add "${apis[@]}" --set a=one
  check "not even the release" answers 2 eval 'helm history "$name" -o json | jq length'
  check "diff shows what other values change" prints 'data.a: one -> two' diff_with_two
  check "values can be dropped" add "${apis[@]}" --reset-values --set password=12345678
  check "and are then gone" has ' ' configmap/own '{.data.a} {.data.size}'
  check "a password of digits stays as it is" has MTIzNDU2Nzg= secret/own '{.data.password}'
}
diff_with_two() {
  sed -i '/no budgets/d' "$work/$name/templates/all.yaml" && add >/dev/null &&
    cluster '{apiVersion, kind, metadata: {name: "meta"}, spec} | .spec.addons[-1].chartValues = "a: two"' >"$work/next.json" &&
    endstate diff -f "$work/next.json"
}

runs_helm() { pgrep -f -- "--namespace $name upgrade"; }
story_interrupted() {
  chart <<'YAML'
{apiVersion: v1, kind: ConfigMap, metadata: {name: own}, data: {a: "{{ .Values.a }}"} }
---
{apiVersion: batch/v1, kind: Job, metadata: {name: migrate, annotations: {helm.sh/hook: pre-upgrade,
  helm.sh/hook-delete-policy: hook-succeeded} }, spec: {template: {spec: {restartPolicy: Never,
  containers: [{name: main, image: endstate.invalid/migrate}]} } } }
YAML
  first --set a=1 >/dev/null
  edit_entry 'map(select(.name == $name) += {progressDeadlineSeconds: 40, chartValues: "a: 2"})' >/dev/null
  check "an upgrade waits for its hook's Job" within 30 own get job migrate
  local job
  job=$(own get job migrate -o 'jsonpath={.metadata.uid}')
  kill -KILL "$(process_pid operator)"
  check "Helm ends with the operator" within 10 eval '! runs_helm'
  check "and leaves the release pending" prints pending-upgrade helm status "$name"
  up >/dev/null
  check "the next operator runs the hook again" within 60 eval "own get job migrate -o 'jsonpath={.metadata.uid}' | grep -v $job"
  within 30 eval "play_pods 'job-name=migrate,controller-uid!=$job' '{\"phase\": \"Succeeded\"}'" >/dev/null
  check "and ends the upgrade" within 60 addon_is '.rollout.result == "Complete"'
  check "with its change" has 2 configmap/own '{.data.a}'
}

# The failed version adds a key, an object and a claim, drops an object, and ends in the middle.
story_rollback() {
  chart <<YAML
{apiVersion: v1, kind: ConfigMap, metadata: {name: own}, data: {good: "1"{{ if .Values.bad }}, bad: "1"{{ end }} } }
---
{{ if .Values.bad }}
$claim
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: new} }
---
{apiVersion: v1, kind: Service, metadata: {name: invalid}, spec: {ports: [{port: 100000}]} }
{{ else }}
{apiVersion: v1, kind: ServiceAccount, metadata: {name: old} }
{{ end }}
{{ if .Values.webhook }}
---
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: $name},
  webhooks: [{name: a.example.com,
  clientConfig: {url: "https://127.0.0.1:$((PORT_BASE + 9))"}, sideEffects: None, admissionReviewVersions: [v1],
  namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: $name} },
  rules: [{apiGroups: ["", apps], apiVersions: [v1], operations: ["*"], resources: [configmaps, deployments]}]}]}
$(workload Deployment server 1)
{{ end }}
YAML
  first >/dev/null
  refuses "a version at which Helm fails is rolled back, with the server's words" "must be between 1 and 65535" add --set bad=true
  check "the release is deployed" prints "STATUS: deployed" helm status "$name"
  check "without the failed version's key" has '{"good":"1"}' configmap/own '{.data}'
  check "with the good version's objects, and only those" answers "serviceaccount/default serviceaccount/old" \
    eval 'own get sa -o name | xargs'
  check "but its claim stays" has_claim
  refuses "so is one whose webhook has no server" "is rolled back to" add --set webhook=true
  check "which is gone, with its workload" is_absent own get deployments
  check "the values of neither have stayed" add
}

story_confirmation() {
  chart <<YAML
$(crd)
{{ if .Values.store }}
---
{apiVersion: $name.example.com/v1, kind: Store, metadata: {name: data} }
{{ end }}
{{ if .Values.pods }}$(workload Deployment agent 0){{ end }}
YAML
  check "a chart may have a CRD and an object of its kind, which Helm alone refuses" first --set store=true,pods=true
  own apply -f - <<<"$claim" >/dev/null && give_to_store pvc/data >/dev/null
  refuses "the command names what a change deletes" "loses Store data" add --set store=false
  check "the owner of a claim waits for a confirmation" within 10 stalls AddonDeletionUnconfirmed "Claims would go with Store $name/data"
  check "longer than its deadline" holds 12 \
    addon_is '(.unconfirmed | map(.[:-13])) == ["Store \($name)/data"] and .rollout.result == null'
  edit_entry "map(select(.name == \$name).confirmDeletion = $(addon_is .unconfirmed))" >/dev/null
  check "which may come from Git" within 30 is_absent own get "stores.$name.example.com"
  refuses "so do all pods" "all its pods would go with Deployment $name/agent" add --set pods=false
  check "which are still there" own get deployment agent
  check "until the command confirms it" add --set pods=false --confirm-deletion
  check "and then are gone" is_absent own get deployments
}

story_evidence() {
  mkdir -p "$work/$name/crds" && crd >"$work/$name/crds/store.yaml"
  chart <<YAML
{apiVersion: v1, kind: ConfigMap, metadata: {name: own}, data: {mode: "{{ .Values.mode }}"} }
---
{apiVersion: $name.example.com/v1, kind: Store, metadata: {name: data} }
$(workload Deployment reader 0 'envFrom: [{configMapRef: {name: own} }]')
$(workload Deployment other 0)
YAML
  first --set mode=1 >/dev/null
  check "only a ConfigMap changes" add --set mode=2
  check "and the workload that reads it is restarted" has '1 2' deployments '{.items[*].metadata.generation}'
  store_is() { own patch "stores.$name.example.com" data --type merge -p "{\"status\": {\"conditions\": [$1]}}" >/dev/null; }
  store_is '{"type": "Ready", "status": "False", "message": "no quorum"}'
  add --set mode=3 --wait=false >/dev/null
  check "a custom resource is evidence" within 30 addon_is '.health.problem == "Store \($name)/data isn'\''t Ready: no quorum"'
  own create deployment made --image endstate.invalid/made >/dev/null && give_to_store deployment/made >/dev/null && store_is ''
  within 20 play_pods app=made '{"containerStatuses": [{"name": "made", "image": "endstate.invalid/made", "imageID": "", "ready": false,
    "restartCount": 0, "state": {"waiting": {"reason": "ImagePullBackOff"}}}]}' >/dev/null
  check "and so are the pods that it owns, with their own reason" within 30 addon_is \
    '.health.problem | test("Deployment \($name)/made has 0 of 1 .*endstate.invalid/made.*ImagePullBackOff")'
  check "the version is rolled back" within 40 has 2 configmap/own '{.data.mode}'
  own delete deployment made >/dev/null
  check "and the good one is wanted again" add
}

story_stateful() {
  workload StatefulSet db 1 'args: ["{{ .Values.a }}"]' | chart
  (within 60 play_pods app=db "$ready") >/dev/null &
  first --set a=good >/dev/null
  add --set a=bad --wait=false >/dev/null
  check "a StatefulSet gets a pod that never works" within 30 has bad pod/db-0 '{.spec.containers[0].args[0]}'
  check "which the rollback replaces" within 60 has good pod/db-0 '{.spec.containers[0].args[0]}'
  play_pods app=db "$ready" >/dev/null
  check "and the good version works again" within 30 add
}

story_irreversible() {
  workload Deployment manager '{{ .Values.replicas }}' | chart
  first --set replicas=0 >/dev/null
  refuses "an irreversible version that fails" "is irreversible and stays" add --set replicas=1 --irreversible
  check "is kept" holds 3 has 1 deployment/manager '{.spec.replicas}'
  edit_entry 'map(select(.name == $name) |= (del(.chartValues) | .versionRef.name = "\($name)-1"))' >/dev/null
  check "also if the Cluster asks for the former one" within 20 stalls AddonRejected "can't return to $name-1"
  check "which changes nothing" holds 3 has 1 deployment/manager '{.spec.replicas}'
  check "a further version is rolled out" add --set replicas=0 --version-name "$name-3"
}

story_takeover() {
  chart <<YAML
{apiVersion: v1, kind: Secret, metadata: {name: own}, stringData: {new: "{{ randAlpha 9 }}"} }
$(workload Deployment agent 0 'envFrom: [{secretRef: {name: own} }], {{ if .Values.old }}args: [old]{{ end }}')
YAML
  helm install "$name" "$work/$name" --create-namespace --set old=true,other.one=1 >/dev/null
  endstate addon add "$name" --chart "$work/$name" --version-name "$name-1" --set old=true >/dev/null
  edit_entry '. + [{$name, versionRef: {name: "\($name)-1"}, progressDeadlineSeconds: 10}]' >/dev/null
  check "a release of Helm isn't taken" within 30 addon_is '.message // "" | contains("takeOwnership")'
  local take=(endstate addon set "$name-1" --cluster meta --take-ownership --timeout 60s)
  refuses "nor if it would lose a value" "would lose the values other.one" "${take[@]}"
  check "until both are asked for" "${take[@]}" --confirm-deletion
  check "which replaces no pod, although a Secret is random" has 1 deployment/agent '{.metadata.generation}'
  endstate addon add "$name-b" --chart "$work/$name" --target-namespace "$name" --cluster meta --take-ownership --wait=false >/dev/null
  name=$name-b check "another add-on doesn't get its objects, even so" \
    within 30 addon_is '.message // "" | contains("belongs to the add-on")'
  check "and is removed without them" endstate addon remove "$name-b" --cluster meta --yes --timeout 60s
  own delete secrets -l owner=helm >/dev/null
  check "the next version is installed, although Helm's records are lost" add --set old=false
  check "and removes what Helm had set" has '' deployment/agent '{..args}'
  check "it is given back" endstate addon remove "$name" --cluster meta --orphan --timeout 60s
  check "and Helm goes on with it" helm upgrade "$name" "$work/$name" --set old=true
}

story_from_manifests() {
  cat >"$work/old.yaml" <<YAML
{apiVersion: v1, kind: ServiceAccount, metadata: {name: old}}
$(crd)
$(workload Deployment agent 0 'args: [old]')
YAML
  endstate addon add "$name" --manifests "$work/old.yaml" --target-namespace "$name" --version-name "$name-0" >/dev/null
  enter "$name-0" >/dev/null
  { crd && workload Deployment agent '{{ .Values.replicas }}' 'workingDir: /new'; } | chart
  refuses "a chart that follows manifests, and fails" "is rolled back to $name-0" add --set replicas=1
  check "leaves them as they were" has '0 ["old"]' deployment/agent '{.spec.replicas} {..args}{..workingDir}'
  check "all of them" own get serviceaccount old
  check "and no release" is_absent own get secrets -l owner=helm
  check "one that works" add --set replicas=0
  check "removes what only they had" has /new deployment/agent '{..args}{..workingDir}'
  check "also whole objects" is_absent own get serviceaccount old --ignore-not-found
}

story_removal() {
  workload Deployment operator 0 | chart
  first >/dev/null
  chart <<YAML
$claim
$(crd)
---
{apiVersion: $name.example.com/v1, kind: Store, metadata: {name: data, finalizers: [example.com/cleanup]} }
$(workload Deployment operator 0)
YAML
  check "an upgrade brings a CRD with an object of its kind" add
  endstate addon remove "$name" --cluster meta --yes --wait=false >/dev/null
  check "a removal names the finalizer for which it waits" within 30 addon_is '.message // "" | contains("example.com/cleanup")'
  check "and the operator is still there" own get deployment operator
  own patch "stores.$name.example.com" data --type merge -p '{"metadata": {"finalizers": null}}' >/dev/null
  check "then it ends" endstate addon remove "$name" --cluster meta --yes --timeout 60s
  check "without the release and its workload" is_absent own get deployments,secrets
  check "but its claim stays" has_claim
  check "and its CRD" own get crd "stores.$name.example.com"
  own delete pvc data --wait=false >/dev/null && own patch pvc data --type merge -p '{"metadata": {"finalizers": null}}' >/dev/null
  sed -i 's/, finalizers: [^}]*//' "$work/$name/templates/all.yaml"
  check "it is added again" add
  endstate addon remove "$name" --cluster meta --yes --timeout 60s >/dev/null
  check "and its new claim outlasts a second removal" has_claim
}

down >/dev/null 2>&1
trap '[[ -n ${KEEP:-} ]] || down >/dev/null' EXIT
up >/dev/null
endstate addon rights | meta apply --server-side --force-conflicts -f - >/dev/null
meta apply -f - >/dev/null <<<'{apiVersion: endstate.dev/v1alpha1, kind: Cluster, metadata: {name: meta},
  spec: {controlPlane: {type: External}}}'
stories=(values interrupted rollback confirmation evidence stateful irreversible takeover from_manifests removal)
read -ra stories <<<"${E2E_STORIES:-${stories[*]}}"
require_stories "${stories[@]}"
for story in "${stories[@]}"; do
  name=${story//_/-}
  "story_$story"
done
finish
