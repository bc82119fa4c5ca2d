#!/usr/bin/env bash
# Tests metrics, alerts and dashboards with a real Prometheus that scrapes a running endstate: the values are right, every metric that the
# alerts and dashboards use exists, no alert fires while all is well, and a bad change causes one.
set -euo pipefail
export RUN_DIR=.run/test-prometheus PORT_BASE=${TEST_PORT_BASE:-17000} SIM_HOSTS=50 FLEET_DELAY_SCALE=0
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
# shellcheck source=hack/promql.sh
source "$ROOT/hack/promql.sh"
cd "$ROOT"
prometheus=http://127.0.0.1:$((PORT_BASE + 90))
# What a healthy run with one bad change needn't report: an analysis that no set has, refusals, what is only there while something hangs,
# or with a second API server. Their own tests have them (controllers/, reconcile/, e2e/trouble/).
rare="endstate_etcd_in_use_bytes endstate_etcd_quota_bytes endstate_connection_rests_total endstate_guard_recount_mismatches_total
  endstate_rollout_analysis_checks endstate_machines_blocked endstate_machines_stalled
  endstate_machines_operation_deadline_timestamp_seconds endstate_guard_refusals_total endstate_permits_refused_total
  endstate_unguarded_total endstate_rollouts_ended_total endstate_rollout_duration_seconds endstate_rollout_steps_total
  endstate_certificate_expiry_timestamp_seconds endstate_etcd_snapshot_timestamp_seconds endstate_hosts_orphaned
  endstate_host_certificate_expiry_timestamp_seconds endstate_host_certificate_lifetime_seconds
  endstate_backup_timestamp_seconds endstate_backup_proven_timestamp_seconds endstate_backup_overdue_timestamp_seconds
  endstate_cache_limit_used_ratio endstate_kubernetes_support_end_timestamp_seconds
  endstate_repairs endstate_repairs_held endstate_repairs_held_start_timestamp_seconds endstate_repair_orders_total
  endstate_repairs_ended_total endstate_repair_detect_seconds endstate_repair_locate_seconds endstate_repair_recover_seconds"

hack/down.sh
trap hack/down.sh EXIT
hack/up.sh >/dev/null
e2e/kubernetes/prometheus.sh up >/dev/null

query() { curl -sf --max-time 20 "$prometheus/api/v1/query" --data-urlencode "query=$1"; }
value() { query "$1" | jq -r '.data.result[0].value[1] // "none"'; }
value_is() { [[ $(value "$1") == "$2" ]] || { echo "$1 is $(value "$1"), not $2" && return 1; }; }
scrape() { curl -sf --max-time 10 "http://127.0.0.1:$((PORT_BASE + $1))/metrics"; }
known_names() {
  curl -sf --max-time 20 "$prometheus/api/v1/label/__name__/values" --get --data-urlencode "match[]={job=\"$1\"}" |
    jq -r '.data[]' | metric_names
}
firing() {
  curl -sf --max-time 10 "$prometheus/api/v1/alerts" |
    jq -r '.data.alerts[] | select(.state == "firing") | .labels.alertname' | sort -u
}
nothing_fires() { answers '' firing; }
fires() { firing | grep -qx "$1"; }
none_left() { # none_left < lines: there are none
  local lines
  lines=$(cat)
  [[ -z $lines ]] || { printf '%s\n' "$lines" && return 1; }
}

# --- metrics have the form that they should have ---
targets_up() { value_is 'sum(up{job=~"endstate-operator|endstate-fleet"})' 2; }
check "both programs are scraped" within 30 targets_up
conventions() { scrape "$1" | promtool check metrics; }
check "the operator's metrics follow the conventions (promtool)" conventions 80
check "the fleet's too" conventions 81
count_rules() { curl -sf "$prometheus/api/v1/rules" | jq '[.data.groups[].rules[] | select(.health != "err")] | length'; }
rules_loaded() { [[ $(count_rules) == $(alert_names | wc -l) ]]; }
check "all alerts are loaded" within 20 rules_loaded

# --- a set comes up ---
kubectl_admin apply -f manifests/samples/ >/dev/null
# So wide that nothing here opens it: it only has to be reported.
kubectl_admin patch changebudget default --type merge \
  -p '{"spec": {"breaker": {"failures": {"max": 100, "durationSeconds": 600}}}}' >/dev/null
# Two steps, and a person between them: a rollout that waits is reported, too.
kubectl_admin patch machineset workers --type merge -p '{"spec": {"replicas": 20, "rollout": {"steps": [
  {"name": "canary", "updated": 1, "pause": {"type": "Promotion"}},
  {"name": "all", "updated": "100%"}]}}}' >/dev/null
available() { value_is 'endstate_machinesets_replicas{set="workers",kind="available"}' 20; }
check "20 machines come up, and Prometheus knows" within 90 available
by_kubectl() {
  kubectl_admin get machines.endstate.dev -A -o json | jq -r '.items[] | .status.phase' | sort | uniq -c | awk '{ print $2, $1 }'
}
by_prometheus() { query 'sum by (phase) (endstate_machines) > 0' | jq -r '.data.result[] | "\(.metric.phase) \(.value[1])"' | sort; }
phases_agree() { diff <(by_kubectl) <(by_prometheus); }
check "machines by phase are what kubectl says" within 60 phases_agree
free_hosts() {
  kubectl_admin get hosts -A -o json | jq '[.items[] | select(.status.phase == "Ready" and (.spec.consumerRef | not))] | length'
}
hosts_agree() { value_is 'sum(endstate_hosts{phase="Ready",state="free"})' "$(free_hosts)"; }
check "free hosts are what kubectl says" within 60 hosts_agree

# The Prometheus that reads endstate is one that endstate may ask, too.
kubectl_admin apply -f - >/dev/null <<YAML
apiVersion: endstate.dev/v1alpha1
kind: MetricSource
metadata: {name: prometheus, namespace: default}
spec: {prometheus: {address: "$prometheus"}}
YAML
source_reachable() { value_is 'endstate_metric_source_reachable{name="prometheus"}' 1; }
check "a MetricSource that answers is reported as reachable" within 40 source_reachable

# --- an upgrade ---
set_kubelet() {
  kubectl_admin patch machineset workers --type json \
    -p '[{"op": "replace", "path": "/spec/template/spec/packages/1/versionRef/name", "value": "'"$1"'"}]' >/dev/null
}
set_kubelet kubelet-1.34.4
waits() {
  value_is 'endstate_rollout_blocked{set="workers",reason="WaitingForPromotion"}' 1 &&
    value_is 'endstate_rollout_machines{set="workers",kind="updated"}' 1
}
check "an upgrade waits after its canary, and the reason is exported" within 60 waits
revision=$(kubectl_admin get machineset workers -o jsonpath='{.status.updateRevision}')
kubectl_admin annotate machineset workers "endstate.dev/promote=$revision/canary" >/dev/null
versions() { value_is 'sum(endstate_machines_packages{package="kubelet",version="kubelet-1.34.4",state="Ready"})' 20; }
check "promoted, it goes through: 20 machines report the new version" within 120 versions
breaker_closed() { value_is 'max(endstate_guard_breaker_open{budget="default",cluster="default/hz-a"})' 0; }
check "the breaker is reported as closed" within 40 breaker_closed
grants_counted() { (($(value 'sum(endstate_guard_grants_total)') >= 20)); }
check "20 grants at least are counted" within 10 grants_counted
complete() { value_is 'endstate_rollout_phase{set="workers",phase="Complete"}' 1; }
check "the rollout is reported as Complete" within 30 complete
check "nothing fires in health" nothing_fires
never_fired() { value_is 'count(max_over_time(ALERTS{alertstate="firing"}[10m])) or vector(0)' 0; }
check "and nothing has" never_fired

# --- a bad one ---
set_kubelet kubelet-1.34.5-bad
check "a bad version: EndstateRolloutRejected fires" within 60 fires EndstateRolloutRejected
rejected_is_explained() {
  curl -sf "$prometheus/api/v1/alerts" | jq -e '.data.alerts[] | select(.labels.alertname == "EndstateRolloutRejected") |
    .annotations.summary | contains("default/workers")'
}
check "and names the set" rejected_is_explained
only_that() { [[ $(firing) == EndstateRolloutRejected ]] || { firing && return 1; }; }
check "and no other" only_that

# --- an account that is edited by hand ---
kubectl_admin patch guardledger hz-a --subresource status --type merge -p '{"status": {"windows": []}}' >/dev/null
kubectl_admin scale machineset workers --replicas 21 >/dev/null # so that a permit is asked for
check "an account edited by hand: EndstateLedgerUntrusted fires" within 60 fires EndstateLedgerUntrusted

# --- a release ---
kubectl_admin apply -f - >/dev/null <<'YAML'
apiVersion: endstate.dev/v1alpha1
kind: ReleaseChannel
metadata: {name: stable}
spec:
  release: {id: good, author: alice, packages: [{name: kubelet, versionRef: {name: kubelet-1.34.3}}]}
  waves: [{name: all, clusterSelector: {}, approval: {after: true, count: 2, group: sre}}]
---
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: hz-b, namespace: default}
spec: {channelRef: {name: stable}, controlPlane: {type: External}}
---
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: hz-typo, namespace: default}
spec: {channelRef: {name: stabel}, controlPlane: {type: External}}
---
apiVersion: endstate.dev/v1alpha1
kind: MachineSet
metadata: {name: followers, namespace: default}
spec:
  clusterName: hz-b
  replicas: 1
  selector: {matchLabels: {pool: followers}}
  template:
    metadata: {labels: {pool: followers}}
    spec: {packages: [{name: runtime, versionRef: {name: containerd-1.7.20}}, {name: kubelet, fromChannel: true}]}
YAML
at_gate() {
  value_is 'endstate_channel_approvals_missing{channel="stable",wave="all",gate="After"}' 2 &&
    value_is 'endstate_channel_clusters{channel="stable",wave="all",state="UpToDate"}' 1 &&
    value_is 'endstate_cluster_release_info{cluster="hz-b",release="good",result="Complete"}' 1
}
check "a release waits at its gate, and Prometheus knows for how many approvals" within 60 at_gate
check "a Cluster whose channel doesn't exist is reported" \
  within 30 value_is 'endstate_cluster_unsubscribed{cluster="hz-typo",channel="stabel",reason="ChannelNotFound"}' 1
kubectl_admin patch releasechannel stable --type merge \
  -p '{"spec": {"release": {"id": "bad", "packages": [{"name": "kubelet", "versionRef": {"name": "kubelet-1.34.5-bad"}}]},
  "onFailure": {"action": "Pause"}}}' >/dev/null
check "a bad release: EndstateReleaseFailed fires" within 60 fires EndstateReleaseFailed
one_alert_for_it() {
  value_is 'endstate_channel_stalled{channel="stable",reason="ReleaseFailed"}' 1 &&
    value_is 'count(endstate_rollout_rejected{set="followers"})' 1 &&
    value_is 'ALERTS{cluster="hz-b",alertname!="EndstateKubernetesSupportEnding"}' none # this API server's version has ended
}
check "and no alert of the set that has rejected it" within 30 one_alert_for_it

# --- everything that is asked for is there ---
expressions_answer() {
  local expression bad=0
  while IFS= read -r expression; do
    query "$expression" | jq -e '.status == "success"' >/dev/null || { echo "no answer: $expression" && bad=1; }
  done < <(dashboard_expressions)
  return "$bad"
}
check "every expression of the dashboards is answered" expressions_answer
rules_healthy() {
  curl -sf "$prometheus/api/v1/rules" |
    jq -r '.data.groups[].rules[] | select(.health != "ok") | .name + ": " + .lastError' | none_left
}
check "every alert is evaluated without an error" rules_healthy
used_exist() { metrics_used | comm -23 - <({ known_names endstate-operator && xargs -n 1 <<<"$rare"; } | sort -u) | none_left; }
check "every metric that alerts and dashboards use is exported" used_exist
scraped_are_documented() { known_names endstate-operator | comm -23 - <(documented_metrics) | none_left; }
check "every metric that is exported is in docs/metrics.md" scraped_are_documented
documented_exist() { documented_metrics | comm -23 - <({ known_names endstate-operator && xargs -n 1 <<<"$rare"; } | sort -u) | none_left; }
check "every metric in docs/metrics.md is exported" documented_exist
fleet_documented() {
  known_names endstate-fleet | grep '^endstate_' |
    while IFS= read -r name; do grep -qF "$name" docs/fleet.md || echo "$name"; done | none_left
}
check "the fleet's are in docs/fleet.md" fleet_documented

# --- it ends ---
set_kubelet kubelet-1.34.4
rejection_over() { lacks '^EndstateRolloutRejected$' firing; }
check "taken back: that alert ends" within 60 rejection_over
kubectl_admin delete machineset workers --wait=false >/dev/null
series_gone() { [[ $(value 'endstate_machinesets_replicas{set="workers"} or endstate_rollout_phase{set="workers"}') == none ]]; }
check "a deleted set's series go" within 90 series_gone
finish
