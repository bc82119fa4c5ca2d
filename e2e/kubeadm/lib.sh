# shellcheck shell=bash
# The site and its servers, with what kubeadm needs. To be sourced instead of hack/lib.sh.
# shellcheck disable=SC2034 # the lanes use them
lane_script=$(realpath "$0")
# shellcheck source=e2e/cluster/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../cluster/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source e2e/scenarios/cases.sh
# shellcheck source=e2e/cluster/site.sh
source e2e/cluster/site.sh
# shellcheck source=e2e/cluster/servers.sh
source e2e/cluster/servers.sh
# shellcheck source=e2e/cluster/commands.sh
source e2e/cluster/commands.sh

older=$(kube_bin_dir)/previous newer=$(kube_bin_dir)
server_tree=$cache/member
by_ssh=(--ssh-option "IdentityFile=$site/ssh-key" --ssh-option "UserKnownHostsFile=$site/known-hosts")
# A machine within a machine shows the kernel of the outer one.
nested=(--ignore-preflight-errors SystemVerification)

plugin() { on_site "$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/kubeconfig" "$@"; }
# killed_at TEXT COMMAND...: kills the command, and its ssh, as soon as it has printed the text.
killed_at() {
  local status=0
  export -f on_site
  site=$site start_process interrupted bash -c 'on_site "$@"' interrupted "${@:2}"
  within 900 said_or_ended "$1" && grep -F -- "$1" "$RUN_DIR/interrupted.log" || status=1
  ! is_running interrupted || kill -KILL -- "-$(process_pid interrupted)"
  cat "$RUN_DIR/interrupted.log" && rm -f "$RUN_DIR"/interrupted.{log,pid}
  return "$status"
}
said_or_ended() { grep -qF -- "$1" "$RUN_DIR/interrupted.log" || ! is_running interrupted; }

start_prober() { # CURL-ARGUMENT...
  # shellcheck disable=SC2016 # the inner shell expands them
  start_process prober bash -c 'while sleep 0.25; do curl --max-time 3 -o /dev/null "$@" && echo "$EPOCHREALTIME"; done' prober "$@"
}
# gap_is_below SECONDS: ends the calls, and says the longest time without an answer.
gap_is_below() {
  stop_processes 10 prober
  echo "$EPOCHREALTIME" >>"$RUN_DIR/prober.log"
  awk -v most="$1" 'NR > 1 && $1 - last > gap { gap = $1 - last } { last = $1 }
    END { printf "the longest gap between %d answers: %.1f s\n", NR - 1, gap; exit NR < 10 || gap >= most }' "$RUN_DIR/prober.log" |
    tee "$RUN_DIR/gap"
}

# publish_programs KUBERNETES-FOLDER
publish_programs() {
  local key url sums
  while read -r _ key _ url sums; do publish_file "$key" "$url" "$sums" "$1"; done \
    < <("$BUILD_BIN/kubectl-endstate" catalog sources "$(version_in "$1")" --layout kubeadm --arch "$(published_architecture)")
}
# publish_images KUBERNETES-FOLDER [PREFIX]: those that this kubeadm asks for.
publish_images() {
  local image key
  for image in $("$1/kubeadm" config images list --kubernetes-version "$(version_in "$1")"); do
    key=${image##*/}
    catalog_image "${key%:*}" "${image#*/}" "$1"
  done
}

# What is slow, or missing, where several machines share one kernel and two cores.
nested_kubeadm_config() {
  cat <<'YAML'
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
etcd:
  local:
    extraArgs: [{name: heartbeat-interval, value: "500"}, {name: election-timeout, value: "5000"}]
controllerManager:
  extraArgs: [{name: leader-elect-lease-duration, value: 40s}, {name: leader-elect-renew-deadline, value: 30s}]
scheduler:
  extraArgs: [{name: leader-elect-lease-duration, value: 40s}, {name: leader-elect-renew-deadline, value: 30s}]
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
evictionHard: {memory.available: 100Mi, nodefs.available: 1%, imagefs.available: 1%}
failCgroupV1: false
imageGCHighThresholdPercent: 100
imageGCLowThresholdPercent: 99
---
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
conntrack: {maxPerCore: 0}
YAML
}

# release FIELDS: applies the ReleaseChannel `stable`, whose one wave has all subscribers.
release() {
  jq -n --arg me "$(kubectl_admin auth whoami -o 'jsonpath={.status.userInfo.username}')" '{apiVersion: "endstate.dev/v1alpha1",
    kind: "ReleaseChannel", metadata: {name: "stable"}, spec: {release: {author: $me, '"$1"'},
    waves: [{name: "all", clusterSelector: {}, soakSeconds: 0}]}}' | kubectl_admin apply -f -
}
prod_has() { kubectl_admin get clusters.endstate.dev prod -o json | jq -e ".status | $1"; }
is_released() { prod_has ".channel | .release.id == \"$1\" and .result == \"Complete\""; }

start_world() {
  [[ -n ${E2E_NO_BUILD:-} ]] || hack/build.sh release programs
  e2e/cluster/build.sh kubeadm
  e2e/cluster/down.sh
  [[ ! -e /sys/class/net/$bridge ]] || fail "another run has this machine's test network $bridge: wait for its end, or stop it"
  mkdir -p "$RUN_DIR"
  start_site
}
# play SET-UP STORY...
play() {
  local story twice
  # A lane's chapters share one shell, where a later function silently replaces an earlier one of its name.
  twice=$({ sed -n 's/^source \(e2e.*\)/\1/p' "$lane_script" && echo "$lane_script"; } |
    xargs grep -ohE '^\w+\(\)' | sort | uniq -d)
  [[ -z $twice ]] || fail "two chapters define $twice"
  # shellcheck disable=SC2086 # a list
  require_stories ${E2E_STORIES:-}
  trap '[[ -n ${KEEP:-} ]] || e2e/cluster/down.sh' EXIT
  if [[ -z ${KEEP:-} ]] || ! is_running "${servers[-1]}"; then "$1"; fi
  for story in ${E2E_STORIES:-${*:2}}; do "story_$story"; done
  finish
}
