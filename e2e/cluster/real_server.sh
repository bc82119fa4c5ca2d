# shellcheck shell=bash
# The life of a server with its own kernel, whose only way out is a proxy: it joins, gets another kernel, is given back and claimed again,
# loses its power, and is installed again. To be sourced by run.sh.
# shellcheck disable=SC2034,SC2154 # variables of lib.sh, gateways.sh, settings.sh and vm.sh

vm_machine() { kubectl_admin get host "$vm_name" -o json | jq -er .spec.consumerRef.name; }
vm_answers_on_host_port() { servers=("$vm_name") && host_ports_answer; }
vm_runs_pods() { patiently 1500 workers_are 3 && patiently 900 eval '(vm_answers_on_host_port)'; }
has_no_swap() { [[ $(in_vm cat /proc/swaps | wc -l) == 1 ]]; }
vm_boot() { in_vm cat /proc/sys/kernel/random/boot_id; }
node_has_booted_since() { [[ $(kubectl_prod get node "$vm_name" -o 'jsonpath={.status.nodeInfo.bootID}') != @(""|"$1") ]]; }
story_vm_joins() {
  e2e/cluster/vm_image.sh
  empty_repository trixie
  cp "$ROOT"/.cache/vm/updates/*.deb "$(repository_of trixie)" && index_repository trixie
  start_proxy
  only_by_proxy "$vm_name"
  install_vm
  vm_on
  timed "the virtual machine boots, with swap, cgroup v2 and AppArmor" \
    patiently 400 in_vm "sh -c 'grep swapfile /proc/swaps && test -f /sys/fs/cgroup/cgroup.controllers && aa-enabled'"
  printf 'name,address,idc,rack\n%s,%s,dc1,rack-9\n' "$vm_name" "$(host_address "$vm_name")" | plugin hosts import -
  timed "it enrols with sudo, through the proxy" kubectl endstate enrol --all --ssh --ssh-user ops \
    --proxy "http://hosts:$proxy_password@$proxy" \
    --kubeconfig "$RUN_DIR/kubeconfig"
  check "its swap is off" has_no_swap
  shorten_canary_pause
  edit_pool '.replicas = 3 | .rollout.machineTimeoutSeconds = 2400'
  start_host_port
  timed "it joins, and a pod answers on its host port" vm_runs_pods
  timed "kubectl endstate verify passes" plugin verify prod --timeout 20m
}

story_vm_kernel() {
  local before rollout_seconds=2700
  before=$(in_vm uname -r)
  kubectl_probes run tenant --image "$registry/e2e-test-images/agnhost:2.56" --overrides "{\"spec\":{\"nodeName\":\"$vm_name\"}}" -- pause
  timed "one edit patches all hosts" rolls_out patches --upgrade Security
  say "the kernel was $before, and is $(in_vm uname -r)"
  check "the virtual machine runs another kernel" test "$(in_vm uname -r || echo "$before")" != "$before"
  check "it was drained" answers '' kubectl_probes get pod tenant --ignore-not-found -o name
  check "its swap has stayed off" has_no_swap
  timed "its pods return" vm_runs_pods
}

story_vm_reuse() {
  kubectl_admin annotate machines.endstate.dev "$(vm_machine)" endstate.dev/delete-machine=yes
  edit_pool '.replicas = 2'
  timed "the virtual machine is given back" patiently 900 answers "$vm_name" free_host
  check "no rule, bridge or container is left on it" \
    in_vm "sh -c '! nft list ruleset | grep -iE \"kube|cni\" && ! ip link | grep kube && ! pgrep containerd'"
  edit_pool '.replicas = 3'
  timed "it is claimed again, and runs pods" vm_runs_pods
}

# The story before it has just pulled the pods' images, so they survive only if containerd has synced them.
story_vm_power() {
  local before
  before=$(vm_boot)
  vm_off
  vm_on
  timed "after a loss of power its kubelet is back by itself" patiently 600 node_has_booted_since "$before"
  timed "and so are its pods" vm_runs_pods
}

start_installer() {
  local port=$((PORT_BASE + 6))
  cp "$BUILD_BIN/endstate-agent-linux-amd64.tar.gz" "$published/files/agent.tar.gz"
  is_running installer || start_process installer socat -t 600 "TCP-LISTEN:$port,bind=$net.1,reuseaddr,fork" EXEC:e2e/cluster/installer.sh
  sed -e "s|@REGISTRY@|$registry|; s|@MIRROR@|$mirror|; s|@SERVER@|$meta_server|; s|@SERVICE@|$net.1 $port|" \
    -e "s|@PROXY@|http://hosts:$proxy_password@$proxy|; s|@OPERATOR@|$(operator_image)|" e2e/cluster/installer.yaml | kubectl_admin apply \
    -f -
}
operator_image() { kubectl_admin get deployments -n endstate-system -o 'jsonpath={.items[0].spec.template.spec.containers[0].image}'; }
vm_reinstall_has() {
  kubectl_admin get machines.endstate.dev "$(vm_machine)" -o json | jq -e ".status.lastOperation | .type == \"Reinstall\" and $1"
}
story_vm_reinstall() {
  start_installer
  in_vm touch /of-the-old-disk
  kubectl_admin patch host "$vm_name" --type merge -p '{"spec":{"installerRef":{"name":"installer"}}}'
  plugin repair start "$(vm_machine)" --rule disk
  timed "the step Reinstall succeeds by the Host's installer" patiently 1800 vm_reinstall_has '.result == "Succeeded"'
  check "the virtual machine has a new disk" in_vm test ! -e /of-the-old-disk
  timed "the same Machine runs pods on it" vm_runs_pods
}
