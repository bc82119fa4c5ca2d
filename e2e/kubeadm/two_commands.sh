# shellcheck shell=bash
# Bare servers, and the README's two commands on them. To be sourced after lib.sh.
# shellcheck disable=SC2034,SC2153,SC2154 # variables of lib.sh, and for it

members=(h2 h3 h4) spare=h5 worker=h6
[[ ${META_MEMBERS:-3} == 3 ]] || members=(h2) spare=
servers=("${members[@]}" ${spare:+"$spare"} "$worker" ${second_worker:+"$second_worker"})
shared_address=$net.201

set_up() {
  local name
  start_world
  publish "$older"
  for name in "$older" "$newer"; do publish_programs "$name" && publish_images "$name"; done
  publish "$newer"
  push_image rancher/local-path-provisioner:v0.0.37 '{}' "$(layer distroless)" \
    "$(layer program "$cache/bin/local-path-provisioner" /usr/bin/local-path-provisioner)"
  push_image library/busybox:1.37.0 '{Cmd: ["sh"]}' "$(layer distroless)" "$(layer busybox_shell)"
  hack/image.sh endstate/endstate-operator:e2e "$BUILD_BIN"/{endstate-operator,kubectl-endstate} >"$RUN_DIR/endstate-operator.tar"
  nested_kubeadm_config >"$RUN_DIR/kubeadm.yaml"
  rm -f "$RUN_DIR"/{,prod.}kubeconfig
  start_servers
  sed -i '/^h7,/s/,dc1,/,dc2,/' "$RUN_DIR/hosts.csv"
}
explain() {
  kubectl_admin get clusters.endstate.dev,machinesets.endstate.dev,machines.endstate.dev,nodes,pods -A -o wide --request-timeout 10s || true
}

joined() { local IFS=, && echo "$*"; }
on_this_site=("${from_this_site[@]}" "${by_ssh[@]}" "${nested[@]}" --image "$RUN_DIR/endstate-operator.tar"
  --kubeadm-config "$RUN_DIR/kubeadm.yaml" ${spare:+--spare "$spare"})
bootstrap=(bootstrap "$RUN_DIR/hosts.csv" --kubernetes "$(version_in "$older")" "${on_this_site[@]}")
as_here=(--meta "$(joined "${members[@]}")" --address "$shared_address")
kubectl() {
  set -- "${@/#v1.*/${upgrade_version:-$(version_in "$older")}}"
  case "$* " in
    'endstate upgrade cluster '*) shown kubectl "$@" --ca-file "$site/trust/ca.crt" --timeout 1500s ;;
    'endstate settings '*) shown kubectl "${@/prod-workers/prod-general}" ;;
    'endstate bootstrap '*)
      set -- "${@/#m1,m2,m3/$(joined "${members[@]}")}"
      shown kubectl "${@/#10.0.0.10/$shared_address}" "${on_this_site[@]}" "${egress_ports[@]}"
      ;;
    'endstate create cluster '*) shown kubectl "$@" "${from_this_site[@]}" ;;
    'apply -f prod.yaml ') prepare_prod && shown kubectl "$@" && patiently 600 prod_is_up && shown kubectl endstate verify prod ;;
    *) echo "this site has no form of: kubectl $*" && return 1 ;;
  esac
}

# The servers can't change the kernel's connection table, and a single worker has room for one pod of CoreDNS.
nested_class() {
  cat <<'YAML'
apiVersion: endstate.dev/v1alpha1
kind: ClusterClass
metadata: {name: nested, annotations: {endstate.dev/is-default-class: "true"}}
spec:
  addons:
  - {name: kube-proxy, values: {conntrackMaxPerCore: "0"}}
YAML
  [[ -n ${second_worker:-} ]] || echo '  - {name: coredns, values: {replicas: "1"}}'
}
number_of_workers() { if [[ -n ${second_worker:-} ]]; then echo 2; else echo 1; fi; }
# Without a stored source, the operator would ask the publishers for the version.
prepare_prod() {
  # shellcheck disable=SC2016 # Markdown's backquotes
  sed -n '/^```yaml$/,/^```$/{/```/!p}' "$ROOT/README.md" |
    sed -E "/kubernetesVersion/s/v1[.0-9]+/$(version_in "$older")/; s/replicas: 2/replicas: $(number_of_workers)/" >"$RUN_DIR/prod.yaml"
  kubectl_admin -n endstate-system get configmap endstate-catalog -o 'jsonpath={.data.mirror}' | grep -F "$mirror" ||
    { echo "bootstrap has not stored the mirror" && return 1; }
  nested_class | kubectl_admin apply -f - && sleep 2 # until the operator's cache has it
}
prod_is_up() { is_settled prod && workers_are "$(number_of_workers)"; }

is_untouched() { ! ls -d "$hosts"/h?/var/lib/endstate* 2>/dev/null; }
story_refusals() {
  refuses "two hosts for the control plane" "one host or three" plugin "${bootstrap[@]}" --meta h2,h6 --address "$shared_address"
  refuses "an address that is taken" "$net.1 is taken" plugin "${bootstrap[@]}" "${as_here[@]::2}" --address "$net.1"
  refuses "an address in another subnet" "isn't in this host's subnet" plugin "${bootstrap[@]}" "${as_here[@]::2}" --address 10.231.78.9
  in_host "$worker" systemd-run -q --unit docker sleep 600
  refuses "a host that runs something" "$worker: ports: docker.service runs here" plugin "${bootstrap[@]}" "${as_here[@]}"
  in_host "$worker" systemctl stop docker
  check "-o yaml prints the members' set, too" grep -x 'kind: MachineSet' <(plugin "${bootstrap[@]}" "${as_here[@]}" -o yaml)
  check "none of them has changed a host" is_untouched
}

story_interrupted() {
  local at
  for at in ": gets Kubernetes" "endstate: " "h2: enrolled" "1 of ${#members[@]} ready"; do
    check "bootstrap is killed at '$at'" killed_at "$at" "$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/kubeconfig" \
      "${bootstrap[@]}" "${as_here[@]}"
  done
}

# Prints the names of etcd's voters, by the first host that answers.
voters() {
  local name pki=/etc/kubernetes/pki/etcd
  for name in "${members[@]}" ${spare:+"$spare"}; do
    in_host "$name" curl -sf --max-time 5 --cacert "$pki/ca.crt" --cert "$pki/healthcheck-client.crt" \
      --key "$pki/healthcheck-client.key" https://127.0.0.1:2379/v3/cluster/member/list -d '{}' 2>/dev/null |
      jq -er '[.members[] | select(.isLearner | not) | .name] | sort | join(",")' && return
  done
}
voters_are() { [[ $(voters) == "$1" ]]; }
meta_set_is_ready() {
  kubectl_admin -n endstate-system get machinesets.endstate.dev meta-control-plane -o json --request-timeout 10s |
    jq -e '.status.conditions | any(.type == "Ready" and .status == "True")'
}
# all_run KUBECTL KUBERNETES-FOLDER
all_run() {
  "$1" get nodes,pods -A -o json | jq -e --arg version "$(version_in "$2")" '[.items[] | .status.nodeInfo.kubeletVersion //
    (select(.metadata.labels.component == "kube-apiserver") | .spec.containers[0].image | sub(".*:"; ""))] |
    length > 1 and all(. == $version)'
}
merge() { kubectl_admin patch "$1" --type merge -p "$(jq -cn "$2")"; }
hosted_is_whole() {
  kubectl_admin get pods -l 'endstate.dev/component in (etcd,apiserver)' -o json --request-timeout 10s |
    jq -e --argjson wanted "$((${#members[@]} * 2))" \
      '[.items[].status.conditions // [] | select(any(.type == "Ready" and .status == "True"))] | length == $wanted'
}
all_specs() { kubectl_admin get endstate -A -o json | jq -c '.items[] | select(.kind != "GuardLedger") | .spec'; }
story_commands() {
  check "the page 'Start from bare servers' has the README's commands" \
    diff <(commands_on README.md "On real servers") <(commands_on docs/tasks/bootstrap.md "Start from bare servers")
  timed "the README's two commands give a cluster that passes kubectl endstate verify" run_commands README.md "On real servers"
  check "it has the default class" cluster_is prod '.resolved.class == "nested"'
  check "etcd has the named members" voters_are "$(joined "${members[@]}")"
  check "its files have no Secret in clear" test "$(grep -rlaF -e 'k8s:enc:secretbox' "$hosts/h2/var/lib/etcd")" -a \
    -z "$(grep -rlaF -e 'PRIVATE KEY' "$hosts/h2/var/lib/etcd")"
  refuses "no pod of a tenant may reach a meta host" "violates PodSecurity" kubectl_admin run privileged --image none --privileged \
    --dry-run=server
  refuses "doctor misses the backups" "Cluster default/prod has no backups" plugin doctor
  plugin kubeconfig cluster/prod --output "$RUN_DIR/prod.kubeconfig"
  check "the cluster gets the samples' budget and repair policy" kubectl_admin apply -f manifests/samples/short/limits.yaml
  kubectl_admin label --overwrite clusters.endstate.dev prod endstate.dev/change-budget=prod-budget
  ! declare -F add_addons >/dev/null || add_addons
  all_specs >"$RUN_DIR/specs"
  check "another bootstrap" plugin "${bootstrap[@]}" "${as_here[@]}"
  check "changes nothing" diff "$RUN_DIR/specs" <(all_specs)
}
