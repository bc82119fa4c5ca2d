#!/usr/bin/env bash
# Tests AddonVersions with the real operator, plugin and Helm, in two clusters that aren't Hosted: the meta cluster, and `edge`. Neither has
# a node, so a Deployment with a replica is a version that never works. e2e/kubeadm/addons.sh has real pods.
set -euo pipefail
export RUN_DIR=.run/test-addons PORT_BASE=${TEST_PORT_BASE:-17000} WITHOUT_FLEET=1
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
cd "$ROOT"
work=$RUN_DIR/work edge_dir=$RUN_DIR-edge

for_edge() { RUN_DIR=$edge_dir PORT_BASE=$((PORT_BASE + 20)) "$@"; }
down() {
  stop_processes 5 charts
  hack/down.sh
  for_edge hack/down.sh
  rm -rf "$work"
}
endstate() { "$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/kubeconfig" -n endstate-system "$@"; }
meta() { kubectl_admin -n endstate-system "$@"; }
edge() { "$(kubectl_binary)" --kubeconfig "$edge_dir/kubeconfig" "$@"; }
prints() { grep -F -- "$1" <<<"$("${@:2}" 2>&1 | tee /dev/stderr)"; } # TEXT COMMAND...
edit() { meta patch "$1" --type merge -p "$(jq -cn "$2")"; }
has() { meta get "$1" -o json | jq -e "$2"; }
says() { has "clusters.endstate.dev/$1" "any(.status.conditions[]; .reason == \"$2\" and (.message // \"\" | contains(\"$3\")))"; }
greets() { answers "$2" "$1" -n shop get configmap shop -o 'jsonpath={.data.greeting}'; } # meta|edge TEXT
explain() {
  meta get clusters.endstate.dev -o json | jq -c '.items[].status | .conditions[], (.addons[]? | del(.objects)) | select(.status != "True")'
}

make_world() {
  local token components="etcd apiserver controller-manager"
  COMPONENTS=$components hack/up.sh
  COMPONENTS=$components for_edge e2e/kubernetes/up.sh
  for_edge hack/install.sh
  mkdir -p "$work"/chart/{templates,crds}
  token=$(edge -n endstate-system create token endstate-operator --duration 1h)
  edge config view --raw --flatten -o json | jq --arg token "$token" '.users[].user = {$token}' >"$work/edge"
  meta create secret generic edge --from-file "value=$work/edge"
  meta apply -f - <<'YAML'
{apiVersion: endstate.dev/v1alpha1, kind: Cluster, metadata: {name: meta, labels: {tier: test}}, spec: {controlPlane: {type: External}}}
---
{apiVersion: endstate.dev/v1alpha1, kind: Cluster, metadata: {name: edge},
  spec: {controlPlane: {type: External, kubeconfigSecret: {name: edge}}}}
YAML
}

# With a CRD of 400 kB, an object of that kind, a role, a Secret, and what only Kubernetes' own reading of YAML gets right.
make_chart() {
  echo '{apiVersion: v2, name: shop, version: 1.0.0}' >"$work/chart/Chart.yaml"
  echo '{greeting: hello, replicas: 0, password: default}' >"$work/chart/values.yaml"
  echo '{"properties": {"replicas": {"type": "integer"}}}' >"$work/chart/values.schema.json"
  jq -n '{apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", metadata: {name: "tills.example.com"},
    spec: {group: "example.com", scope: "Namespaced", names: {kind: "Till", plural: "tills"}, versions: [{name: "v1", served: true,
      storage: true, schema: {openAPIV3Schema: {type: "object", description: ("A till. " * 50000)}}}]}}' >"$work/chart/crds/till.yaml"
  cat >"$work/chart/templates/all.yaml" <<'YAML'
{apiVersion: v1, kind: ConfigMap, metadata: {name: shop}, immutable: no, data: {greeting: {{ required "greet!" .Values.greeting }} }}
---
{apiVersion: v1, kind: Secret, metadata: {name: shop}, stringData: {password: {{ .Values.password }} }}
---
{apiVersion: example.com/v1, kind: Till, metadata: {name: first}}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: shop, namespace: ignored}, rules: []}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: {{ .Values.replicas }}
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec: {containers: [{name: shop, image: endstate.invalid/shop}], volumes: [{name: key, secret: {secretName: shop, defaultMode: 0400}}]}
YAML
}
add() { endstate addon add shop --chart "$work/chart" --timeout 60s "$@"; }

story_bad_input() {
  refuses "a chart that doesn't render" "greet!" add --set greeting=null
  refuses "values against its schema" "replicas" add --set replicas=many
  head -c 900000 /dev/urandom | base64 -w 0 |
    jq -R '{apiVersion: "v1", kind: "ConfigMap", metadata: {name: "a"}, data: {a: .}}' >"$work/large.json"
  refuses "an add-on above the stated size" "750 kB" endstate addon add large --manifests "$work/large.json"
  head -c 1200000 /dev/urandom >"$work/chart/noise"
  refuses "a chart, too" "may have 1087 kB" add
  rm "$work/chart/noise"
  printf '{apiVersion: v1, kind: ConfigMap, metadata: {name: %s}}\r---\r' first second >"$work/old-mac.yaml"
  check "lines that end with CR lose no object" prints "name: second" endstate addon add note --manifests "$work/old-mac.yaml" -o yaml
  refuses "values that local-path would ignore" "takes no --values" endstate addon add local-path --set default=false
  refuses "a mistyped Cluster" "there is no Cluster egde" add --cluster egde
  refuses "Secrets aren't printed" "--secrets-out" add --set password=hush-hush -o yaml
  check "none of them has stored a version" is_absent meta get addonversions
}

story_from_git() {
  add --set password=hush-hush -o yaml --version-name shop-1 --secrets-out "$work/secret.yaml" >"$work/shop-1.yaml"
  check "a version is applied from a file" meta apply -f "$work/shop-1.yaml" -f "$work/secret.yaml"
  check "and again by the command" prints "shop-1 unchanged" add --set password=hush-hush --version-name shop-1
  refuses "but not with another password" "keeps the Secrets" add --version-name shop-1 --set password=other
  add --version-name shop-plain
  check "a stored version is still printed for Git" prints "kind: AddonVersion" add --version-name shop-plain --cluster edge -o yaml
  meta create secret generic addon-shop-0 --from-literal left=over
  refuses "a Secret without its version isn't used" "addon-shop-0 is left" add --set password=other --version-name shop-0
  refuses "it is immutable" "immutable" edit addonversion/shop-1 '{spec: {version: "2"}}'
  edge create namespace shop && edge -n shop create configmap shop --from-literal greeting=theirs
  edge -n shop annotate configmap shop meta.helm.sh/release-name=old
  edit clusters.endstate.dev/edge '{spec: {addons: [{name: "shop", versionRef: {name: "shop-1"}, progressDeadlineSeconds: 10}]}}'
  check "a cluster that has given no rights says how to" within 30 says edge AddonFailed "addon rights"
  endstate addon rights | tee "$work/rights.yaml" | edge apply --server-side --force-conflicts -f -
  check "an object of Helm isn't taken" within 40 says edge AddonFailed "takeOwnership"
  check "and nothing else is applied" is_absent edge -n shop get deployments
  check "until that is asked for" endstate addon set shop-1 --cluster edge --take-ownership --timeout 60s
  check "then the cluster has it" greets edge hello
  check "with its own kind" edge -n shop get till first
  check "its Secret" answers aHVzaC1odXNo edge -n shop get secret shop -o 'jsonpath={.data.password}'
  check "and its octal number" answers 256 edge -n shop get deployment shop -o 'jsonpath={..defaultMode}'
  check "no object of endstate has the password" lacks 'hush-hush|aHVzaC1odXNo' meta get endstate,events -A -o json
  check "the version is kept while it is in use" has addonversion/shop-1 '.metadata.finalizers != null'
}

freeze() {
  meta apply -f - <<<'{apiVersion: endstate.dev/v1alpha1, kind: ChangeBudget, metadata: {name: freeze}, spec: {clusterSelector: {},
    schedules: [{name: always, type: Deny, cron: "* * * * *", durationSeconds: 3600, timeZone: UTC, operations: [ControlPlaneUpdate]}]}}'
}
story_rollback() {
  add --version-name shop-bad --set replicas=1 --set greeting=broken --set password=hush-hush
  check "diff shows the objects that would change" prints "~ Deployment shop/shop spec.replicas: 0 -> 1" endstate diff -f - < <(
    meta get clusters.endstate.dev edge -o json |
      jq '{apiVersion, kind, metadata: {name: "edge"}, spec} | .spec.addons[0].versionRef.name = "shop-bad"'
  )
  freeze
  refuses "a freeze holds a version" "schedule always" endstate addon set shop-bad --cluster edge --timeout 4s
  check "of which the cluster has nothing" greets edge hello
  delete_on_purpose meta changebudget freeze
  check "then it begins" within 40 greets edge broken
  freeze
  check "and is rolled back, also in a freeze" within 60 greets edge hello
  check "the Cluster says why" says edge AddonRejected "has 0 of 1 pods available"
  delete_on_purpose meta changebudget freeze
  check "and it isn't tried again" holds 5 greets edge hello
  refuses "except by the command, which reports the failure" "is rolled back to shop-1" \
    endstate addon set shop-bad --cluster edge --timeout 90s
  check "the good version ends that" endstate addon set shop-1 --cluster edge --timeout 60s
  check "and the Cluster is current" within 20 has clusters.endstate.dev/edge \
    'all(.status.conditions[] | select(.type == "Stalled" or .type == "Reconciling"); .status == "False")'
}

release() { # VERSION
  jq -n --arg me "$(meta auth whoami -o 'jsonpath={.status.userInfo.username}')" --arg version "$1" '{apiVersion: "endstate.dev/v1alpha1",
    kind: "ReleaseChannel", metadata: {name: "stable"}, spec: {namespaces: ["endstate-system"],
    release: {id: $version, author: $me, addons: [{name: "shop", versionRef: {name: $version}}]},
    waves: [{name: "test", clusterSelector: {matchLabels: {tier: "test"}}}, {name: "prod", clusterSelector: {}}]}}'
}
story_waves() {
  local name generation
  meta apply --server-side --force-conflicts -f "$work/rights.yaml"
  add --version-name shop-2 --set greeting=welcome
  for name in meta edge; do
    edit "clusters.endstate.dev/$name" \
      '{spec: {channelRef: {name: "stable"}, addons: [{name: "shop", fromChannel: true, progressDeadlineSeconds: 10}]}}'
  done
  check "diff plays a release of an add-on" prints "prod" endstate diff -f - < <(release shop-2)
  release shop-2 | meta apply -f -
  check "which goes through both waves" endstate release status stable --timeout 90s
  for name in meta edge; do check "to $name" greets "$name" welcome; done
  generation=$(edge -n shop get deployment shop -o 'jsonpath={.metadata.generation}')
  release shop-bad | meta apply -f -
  refuses "a bad one fails" "add-on shop failed with shop-bad" endstate release status stable --timeout 90s
  check "is rolled back" within 60 has releasechannel/stable '.status.history[-1].result == "RolledBack"'
  check "in the first wave" greets meta welcome
  check "and has got no further" answers "$generation" edge -n shop get deployment shop -o 'jsonpath={.metadata.generation}'
}

# till_version NAME REPLICAS API-VERSION...: the last one is stored.
till_version() {
  jq -n --argjson replicas "$2" '{apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition",
    metadata: {name: "drawers.example.com"}, spec: {group: "example.com", scope: "Cluster", names: {kind: "Drawer", plural: "drawers"},
      versions: [$ARGS.positional[] | {name: ., served: true, storage: (. == $ARGS.positional[-1]),
        schema: {openAPIV3Schema: {type: "object"}}}]}},
    {apiVersion: "apps/v1", kind: "Deployment", metadata: {name: "till"}, spec: {$replicas, selector: {matchLabels: {app: "till"}},
      template: {metadata: {labels: {app: "till"}}, spec: {containers: [{name: "till", image: "endstate.invalid/till"}]}}}}' \
    --args "${@:3}" | sed '1!s/^{/---\n{/' >"$work/till.yaml"
  endstate addon add till --manifests "$work/till.yaml" --target-namespace shop --version-name "$1"
}
story_own_objects() {
  till_version till-1 0 v1
  till_version till-2 1 v1 v2
  edge -n shop create deployment till --image theirs --replicas 0 --field-manager helm
  meta patch clusters.endstate.dev edge --type json -p '[{"op": "add", "path": "/spec/addons/-",
    "value": {"name": "till", "versionRef": {"name": "till-1"}, "progressDeadlineSeconds": 10}}]'
  check "an object without any marks isn't taken either" within 40 says edge AddonFailed "belongs to somebody else"
  check "until that is asked for" endstate addon set till-1 --cluster edge --take-ownership --timeout 60s
  refuses "a version that adds a storage version is rolled back" "is rolled back to till-1" \
    endstate addon set till-2 --cluster edge --timeout 90s
  check "it may take no objects" has clusters.endstate.dev/edge '.spec.addons[] | select(.name == "till") | .takeOwnership != true'
  check "its workload is back" answers 0 edge -n shop get deployment till -o 'jsonpath={.spec.replicas}'
  check "and the CRD keeps that version" answers 'v1 v2' edge get crd drawers.example.com -o 'jsonpath={.spec.versions[*].name}'
  check "it is removed" endstate addon remove till --cluster edge --yes --timeout 60s
}

# The Cluster is paused: its entries are all that matters.
story_addresses() {
  local range=(addon add metallb --cluster far --wait=false --addresses)
  meta apply -f - <<'YAML'
{apiVersion: endstate.dev/v1alpha1, kind: Cluster, metadata: {name: far}, spec: {paused: true,
  controlPlane: {type: External, kubeconfigSecret: {name: far}}, addons: [{name: metallb, versionRef: {name: ours}}]}}
YAML
  kubectl_admin apply -f - <<<'{apiVersion: endstate.dev/v1alpha1, kind: Host, metadata: {name: h1}, spec: {address: 10.0.0.5}}'
  refuses "a range with a Host of another namespace" "the address of Host h1" endstate "${range[@]}" 10.0.0.0/29
  check "a new range is set" endstate "${range[@]}" 10.0.0.8/29
  check "and leaves MetalLB as it is" has clusters.endstate.dev/far \
    '.spec.addons | .[0].versionRef.name == "ours" and .[1].values.addresses == "10.0.0.8/29"'
  refuses "which isn't removed before its addresses" "metallb-addresses needs it" endstate addon remove metallb --cluster far --yes
}

# A stand-in for MetalLB's chart, in two versions.
serve_metallb() {
  local version
  mkdir -p "$work"/{metallb/templates,repo}
  echo '{speaker: {frr: {enabled: true}, image: {repository: makers}}}' >"$work/metallb/values.yaml"
  echo '{apiVersion: v1, kind: ConfigMap, metadata: {name: speaker},
    data: {has: "{{ .Chart.Version }} {{ .Values.speaker.frr.enabled }} {{ .Values.speaker.image.repository }}"}}' \
    >"$work/metallb/templates/all.yaml"
  for version in 0.15.2 0.16.0; do
    echo "{apiVersion: v2, name: metallb, version: $version}" >"$work/metallb/Chart.yaml"
    "$(helm_binary)" package "$work/metallb" --destination "$work/repo"
  done
  "$(helm_binary)" repo index "$work/repo"
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=charts -addext subjectAltName=IP:127.0.0.1 -keyout "$work/charts.key" \
    -out "$work/charts.crt" 2>/dev/null
  start_process charts env -C "$work/repo" openssl s_server -accept "${charts#https://}" -cert ../charts.crt -key ../charts.key -WWW -quiet
  await_process charts 20 curl -sf --noproxy '*' --cacert "$work/charts.crt" "$charts/index.yaml"
}
metallb_has() { # TEXT FLAG...
  endstate addon add metallb --repo "$charts" --ca-file "$work/charts.crt" --cluster edge --timeout 60s "${@:2}" &&
    answers "$1" edge -n metallb-system get configmap speaker -o 'jsonpath={.data.has}'
}
story_metallb() {
  local charts=https://127.0.0.1:$((PORT_BASE + 9))
  serve_metallb >/dev/null
  check "MetalLB comes in the tested version, without FRR" metallb_has "0.15.2 false makers"
  check "of the user's chart in the newest" metallb_has "0.16.0 false ours.test/metallb/speaker" --chart metallb --registry ours.test
  echo '{speaker: {frr: {enabled: true}, image: {repository: mine}}}' >"$work/metallb.yaml"
  check "a file overrides these defaults, and the version stays" metallb_has "0.16.0 true mine" --registry ours.test -f "$work/metallb.yaml"
  check "and it is removed" endstate addon remove metallb --cluster edge --yes --timeout 60s
  meta apply -f - <<<'{apiVersion: endstate.dev/v1alpha1, kind: Cluster, metadata: {name: odd}, spec: {paused: true,
    controlPlane: {type: External, kubeconfigSecret: {name: odd}}, addons: [{name: metallb, versionRef: {name: unread}}]}}'
  refuses "a version that is missing isn't replaced by the default" "unread, which doesn't exist" \
    endstate addon add metallb --repo "$charts" --ca-file "$work/charts.crt" --cluster odd --target-namespace theirs --wait=false
}

story_pod_security() {
  local label=pod-security.kubernetes.io
  edge create namespace guarded
  edge label namespace guarded "$label/enforce=restricted"
  echo "{apiVersion: v1, kind: Namespace, metadata: {name: guarded, labels: {$label/enforce: privileged, $label/warn: privileged}}}" \
    >"$work/guarded.yaml"
  check "an add-on has a namespace that exists" endstate addon add guarded --manifests "$work/guarded.yaml" --cluster edge --timeout 60s
  check "it adds a level of Pod Security, and replaces none" answers 'restricted privileged' \
    edge get namespace guarded -o "jsonpath={.metadata.labels['${label//./\\.}/enforce', '${label//./\\.}/warn']}"
  endstate addon remove guarded --cluster edge --yes --timeout 60s
}

story_former_fields() {
  edge -n default create configmap taken --from-literal stale=1
  edge -n default create secret generic taken --from-literal theirs=1
  echo '{apiVersion: v1, kind: List, items: [{apiVersion: v1, kind: ConfigMap, metadata: {name: taken}, data: {new: "1"}},
    {apiVersion: v1, kind: Secret, metadata: {name: taken}}]}' >"$work/taken.yaml"
  endstate addon add taken --manifests "$work/taken.yaml" --cluster edge --take-ownership --wait=false
  check "manifests remove a key that only the former installer had" within 30 \
    answers '{"new":"1"}' edge -n default get configmap taken -o 'jsonpath={.data}'
  check "but none of a Secret" answers MQ== edge -n default get secret taken -o 'jsonpath={.data.theirs}'
  endstate addon remove taken --cluster edge --yes --timeout 60s
}

story_removal() {
  echo '{apiVersion: v1, kind: ConfigMap, metadata: {name: note}}' >"$work/note.yaml"
  check "manifests become an add-on" \
    endstate addon add note --manifests "$work/note.yaml" --target-namespace notes --cluster edge --wait=false
  check "whose next version stays in its namespace" prints "namespace: notes" \
    endstate addon add note --manifests "$work/note.yaml" --version 2 --cluster edge -o yaml
  refuses "an add-on isn't removed by leaving it out" "enabled: false" edit clusters.endstate.dev/edge '{spec: {addons: null}}'
  refuses "nor without a confirmation" "nothing was changed" endstate addon remove shop --cluster edge </dev/null
  check "with one, it is" endstate addon remove shop --cluster edge --yes --timeout 60s
  check "with its objects" is_absent edge -n shop get deployments,secrets,tills
  check "but not its CRD" edge get crd tills.example.com
  endstate addon remove note --cluster edge --yes --wait=false
  check "and then its entry may go" edit clusters.endstate.dev/edge '{spec: {addons: null}}'
  kubectl_admin apply -f - <<<'{apiVersion: endstate.dev/v1alpha1, kind: Cluster, metadata: {name: tenant},
    spec: {controlPlane: {type: External}, addons: [{name: shop, versionRef: {name: shop-1}}]}}'
  check "a tenant brings no add-on into the meta cluster" kubectl_admin wait clusters.endstate.dev/tenant --timeout 20s \
    --for 'jsonpath={.status.conditions[?(@.type=="AddonsReady")].reason}=AddonInvalid'
}

# The plugin refuses such a Secret, so this version is written by hand.
story_secrets() {
  refuses "a password without quotes" "stringData.password is no text" add --set password=918273645
  meta create secret generic addon-pin --from-literal \
    'manifest={apiVersion: v1, kind: Secret, metadata: {name: pin}, stringData: {password: 918273645}}'
  meta apply -f - <<<'{apiVersion: endstate.dev/v1alpha1, kind: AddonVersion, metadata: {name: pin},
    spec: {addonName: pin, manifest: "---", secretRef: {name: addon-pin}}}'
  endstate addon set pin --cluster edge --wait=false
  check "the API server's refusal of it names its key" within 40 says edge AddonFailed "stringData.password is no text"
  lacks_it() { ! grep -F 18273645 <(meta get clusters.endstate.dev,events -o json) "$RUN_DIR/operator.log"; }
  check "and no status, event or log has its value" lacks_it
  kubectl_admin create secret generic edge --from-file "value=$work/edge"
  kubectl_admin apply -f - <<<'{apiVersion: endstate.dev/v1alpha1, kind: Cluster, metadata: {name: curious},
    spec: {controlPlane: {type: External, kubeconfigSecret: {name: edge}}, addons: [{name: shop, versionRef: {name: shop-1}}]}}'
  is_curious() { kubectl_admin get clusters.endstate.dev curious -o json | jq -e ".status.addons[0] | $1"; }
  check "naming a version gives another namespace none of its Secrets" within 30 is_curious \
    '.message // "" | startswith("waits for the Secret default/addon-shop-1")'
  "$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/kubeconfig" addon set shop-1 --cluster curious --wait=false
  check "but somebody who may read them passes them on" within 40 is_curious '.state == "Applied"'
}

down >/dev/null 2>&1
trap '[[ -n ${KEEP:-} ]] || down >/dev/null' EXIT
make_world >/dev/null
make_chart
for story in bad_input from_git rollback waves own_objects addresses metallb pod_security former_fields removal secrets; do
  "story_$story"
done
finish
