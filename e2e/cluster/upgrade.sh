# shellcheck shell=bash
# The story `upgrade` of run.sh: control plane and workers go to the next minor version, under the calls of probes.sh.
# shellcheck disable=SC2154 # variables of lib.sh and commands.sh

released() { # VERSION
  answers "$1" kubectl_admin get clusterpackageversion "$(cluster_has .status.controlPlane.packageVersion | jq -r .)" \
    -o 'jsonpath={.spec.kubernetesVersion}' && condition_is Ready True && condition_is AddonsAvailable True
}
nodes_run() { [[ $(kubectl_prod get nodes -o jsonpath='{.items[*].status.nodeInfo.kubeletVersion}') == "$1 $1" ]]; }
none_failed() { # WHAT
  local calls failed
  read -r calls failed _ < <(calls_of "$1")
  grep -E "\] $1 failed" "$RUN_DIR/calls.txt" || true
  ((calls > 100 && failed == 0))
}
soon_again() { calls_of "$1" | awk -v most="$2" '{ print; exit !($1 > 100 && $3 <= most) }'; }

# What a restart of a control plane's pod, or any change of a host, would change.
what_runs() {
  local objects='if .items == [] then error("no objects") else .items[] | [.kind, .metadata.name, .metadata.uid, .metadata.generation] end'
  kubectl_admin get machines.endstate.dev,deployments,statefulsets -o json | jq -c "$objects" &&
    kubectl_prod get hostassignments -o json | jq -c "$objects"
}
runs_as_before() { what_runs | diff "$RUN_DIR/what-runs.json" -; }

# A channel with one wave, whose first release is what the cluster runs.
prepare_channel() { # VERSION
  plugin catalog add "$1" "${from_this_site[@]}"
  what_runs >"$RUN_DIR/what-runs.json"
  cluster_has .spec.kubernetesVersion | jq '{apiVersion: "endstate.dev/v1alpha1", kind: "ReleaseChannel", metadata: {name: "prod"},
    spec: {waves: [{name: "all", clusterSelector: {}}], release: {id: "first", author: "endstate-admin", kubernetesVersion: .}}}' |
    kubectl_admin create -f -
  kubectl_admin patch clusters.endstate.dev prod --type merge \
    -p '{"spec": {"channelRef": {"name": "prod"}, "kubernetesVersion": null, "packageVersion": null}}'
  check "the cluster subscribes to a channel, and has its first release" within 120 has_release first
  check "that has touched neither the control plane nor a host" holds 10 runs_as_before
}
has_release() { cluster_has ".status.channel | .release.id == \"$1\" and .result == \"Complete\""; }
upgrade_by_channel() { # VERSION
  check "one edit of the channel releases $1" kubectl_admin patch releasechannel prod --type merge \
    -p "$(jq -n --arg version "$1" '{spec: {release: {id: $version, kubernetesVersion: $version, oneWay: true}}}')"
  check "the release completes" plugin release status prod --timeout 900s
}

upgrade_by_command() { # VERSION
  upgrade_version=$1 check "the commands of the page 'Upgrade Kubernetes' work" run_commands docs/tasks/upgrade-kubernetes.md
}

story_upgrade() {
  local version what began by=${E2E_UPGRADE_BY:-channel} folder
  folder=$(kube_bin_dir)${E2E_NEWEST:+/newest}
  version=$(version_in "$folder")
  publish "$folder"
  [[ $by != channel ]] || prepare_channel "$version"
  began=$SECONDS
  start_probes
  start_versions
  [[ -z ${CLUSTER_API_SERVERS:-} ]] || start_tunnel_calls
  "upgrade_by_$by" "$version"
  check "the control plane is at $version, with its add-ons" within 120 released "$version"
  check "the workers have completed their rollout" within 120 plugin rollout status machineset/prod-workers --watch=false
  check "their kubelets are $version" nodes_run "$version"
  stop_processes 10 tunnel-calls
  stop_probes
  stop_processes 10 versions
  say "the upgrade took $((SECONDS - began)) s"
  for what in api service webhook; do
    calls_of "$what" | awk -v what="$what" '{ print "calls to the " what ": " $1 ", failed: " $2 ", longest gap: " $3 " s" }'
  done
  check "no kubelet was ever newer than the API server" api_server_went_first
  check "no call of a pod to the API has failed" none_failed api
  check "no call of a pod to a Service has failed" none_failed service
  check "the webhook was never away for 30 s" soon_again webhook 30
  [[ -z ${CLUSTER_API_SERVERS:-} ]] ||
    check "old and new API servers have each served logs and called the webhook, with no gap of 30 s" tunnels_stayed_open
  check "upgraded: kubectl endstate verify passes" plugin verify prod
  uses_it "upgraded"
}
