# shellcheck shell=bash
# The stories of adopt.sh in which a bare server joins the adopted cluster in a pool, and leaves it again.
# shellcheck disable=SC2154 # variables of lib.sh and adopt.sh

servers_page=(docs/tasks/servers.md "Add servers to an adopted cluster")

story_new_server() {
  local name
  publish "$older"
  install_server h5
  boot_server h5
  join_their_network h5
  for name in "${servers[@]}"; do in_host "$name" ip route add 10.250.5.0/24 via "$(host_address h5)"; done
  printf 'name,address\nh5,%s\n' "$(host_address h5)" >"$RUN_DIR/hosts.csv"
  plugin catalog add "$(version_in "$older")" "${from_this_site[@]}" # or the operator would ask the publishers
  processes "${servers[@]}" >"$RUN_DIR/processes"
  timed "a bare server joins by the commands of the page 'Add or remove servers'" run_commands "${servers_page[@]}"
  check "its Node is Ready" node_runs h5 "$older"
  check "the other nodes have the same PIDs" diff "$RUN_DIR/processes" <(processes "${servers[@]}")
  kubectl_prod expose deployment web --port 8080
  kubectl_prod run caller --image "$registry/e2e-test-images/agnhost:2.56" --overrides '{"spec": {"nodeName": "h5"}}' -- pause
  check "a pod there reaches a Service by its name" \
    patiently 120 kubectl_prod exec caller -- /agnhost connect --timeout 5s web.default.svc.cluster.local:8080
  kubectl_prod delete pod/caller service/web --now
  publish "$newer"
  plugin catalog add "$(version_in "$newer")" "${from_this_site[@]}" # the next story hides an image, which only kubeadm is to miss
}

story_new_server_leaves() {
  check "the upgrade has reached the new server, too" node_runs h5 "$newer"
  check "its pool is scaled to zero" edit_pool '.replicas = 0'
  check "and its Node is gone" patiently 300 is_absent kubectl_prod get node h5
  check "the workload has all its pods" kubectl_prod rollout status deployment/web --timeout 180s
  check "the pool is removed" patiently 120 kubectl_admin patch clusters.endstate.dev prod --type merge -p '{"spec": {"workers": null}}'
  check "with its set" patiently 60 is_absent kubectl_admin get machineset prod-new-workers
  host_off h5
}
