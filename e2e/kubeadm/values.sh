# shellcheck shell=bash
# Chapters of life.sh: the installation is configured by its chart's values.
# shellcheck disable=SC2153,SC2154 # variables of lib.sh
# shellcheck source=e2e/cluster/access.sh
source e2e/cluster/access.sh

in_system() { kubectl_admin --namespace endstate-system "$@"; }
# shellcheck disable=SC2317 # commands.sh has one for another meta cluster; the manual's commands call it
helm() { shown helm "$@"; }
pods_of() { in_system get pods -l "app.kubernetes.io/name=endstate-$1" -o json | jq -r '.items[].status.podIP // empty'; }

# It runs on the site, and reaches the pods through their node.
start_prometheus() {
  ip route replace "$(kubectl_admin get node h2 -o 'jsonpath={.spec.podCIDR}')" via "$(host_address h2)"
  cat >"$site/prometheus.yml" <<YAML
global: {scrape_interval: 5s, evaluation_interval: 5s}
rule_files: ["$ROOT/manifests/alerts/endstate.yaml"]
scrape_configs: [{job_name: endstate-operator, honor_labels: true, file_sd_configs: [{files: ["$site/targets.json"]}]}]
YAML
  stop_processes 10 prometheus
  start_process prometheus prometheus --config.file="$site/prometheus.yml" --web.listen-address="127.0.0.1:$((PORT_BASE + 90))" \
    --storage.tsdb.path="$(mktemp -d "$site/prometheus.XXX")" --log.level=warn
}
prometheus_has() { # QUERY
  pods_of operator | jq -Rn '[{targets: [inputs + ":8080"]}]' >"$site/targets.new" && mv "$site"/targets.{new,json} &&
    curl -sf --noproxy '*' "http://127.0.0.1:$((PORT_BASE + 90))/api/v1/query" --data-urlencode "query=$1" | jq -e '.data.result != []'
}
is_scraped() { prometheus_has 'endstate_leader == 1 and time() - timestamp(endstate_leader) < 6'; }
console_opens() {
  curl -sf --noproxy '*' --max-time 5 --oauth2-bearer "$(kubectl_admin create token viewer)" \
    "http://$(pods_of console | head -n 1):8642/api/v1/overview" | grep -c prod
}
all_three_work() {
  check "Prometheus scrapes the operator" patiently 60 is_scraped
  check "the team's console opens" patiently 60 console_opens
  check "a user signs on" patiently 120 as_user kubectl get nodes
}
# A small disk of its own, since the servers share this machine's.
fill_a_disk() {
  local device
  truncate -s 32M "$site/disk" && mkfs.ext4 -qF "$site/disk" && device=$(losetup --find --show "$site/disk") || return
  in_host h2 sh -c "mknod /dev/small b $(stat -c '%Hr %Lr' "$device") && mount /dev/small /mnt && ! head -c 32M /dev/zero >/mnt/all"
  losetup --detach "$device" # which takes effect with the unmount
}

helm_is_pending() { in_system get secrets -l owner=helm,status=pending-upgrade -o name | grep .; }
killed_in_helm() { # WORD...
  export -f on_site
  site=$site start_process interrupted bash -c 'on_site "$@"' interrupted \
    "$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/kubeconfig" "$@"
  within 120 helm_is_pending && kill -KILL -- "-$(process_pid interrupted)" && helm_is_pending
}

story_values() {
  local configure=("${bootstrap[@]}" "${as_here[@]}")
  start_prometheus
  kubectl_admin create serviceaccount viewer
  kubectl_admin create clusterrolebinding viewer --clusterrole view --serviceaccount default:viewer
  check "without values, nobody reads the metrics" patiently 60 prometheus_has 'max(up) == 0'
  refuses "a misspelt value changes nothing" "replcas" plugin "${configure[@]}" --set replcas=1
  # shellcheck disable=SC2016 # Markdown's backquotes
  sed -n '/^```yaml/,/^```$/{/```/!p}' docs/tasks/bootstrap.md |
    sed -E "s,10.0.0.[0-9]+/32,$net.1/32," >"$RUN_DIR/values.yaml"
  timed "bootstrap takes the manual's values" run_commands docs/tasks/bootstrap.md "Configure endstate"
  check "and Helm another one" run_commands docs/console.md "For a whole team"
  check "for which the site stands in for the proxy" plugin "${configure[@]}" \
    --values <(echo "console: {from: [{ipBlock: {cidr: $net.1/32}}]}")
  publish_issuer
  apply_issuer
  edit_control_plane '{"authentication":{"configRef":{"name":"prod-authentication"}},"rollout":{"soakSeconds":0}}'
  kubectl_prod create clusterrolebinding on-call --clusterrole cluster-admin --group oidc:on-call
  check "a meta host's disk fills" fill_a_disk
  check "the cluster gets its issuer" patiently 300 prod_has '.phase == "Running" and .controlPlane.settings.current'
  plugin kubeconfig prod --oidc --output "$RUN_DIR/users.kubeconfig"
  all_three_work
  check "the alert on the disk fires" patiently 240 prometheus_has 'ALERTS{alertname="EndstateControlPlaneDiskFilling",alertstate="firing"}'
  in_host h2 umount /mnt
  in_system create configmap endstate-dashboard-fleet
  refuses "another's object isn't taken" "invalid ownership" plugin "${configure[@]}" --set dashboards.enabled=true
  check "a bootstrap is killed while Helm works" killed_in_helm "${configure[@]}"
  check "and is run again, without values" plugin "${configure[@]}"
  all_three_work
  check "the control plane's pods are critical" answers system-cluster-critical \
    kubectl_admin get pod prod-etcd-0 -o 'jsonpath={.spec.priorityClassName}'
  stop_processes 10 prometheus
}
