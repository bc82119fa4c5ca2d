# shellcheck shell=bash
# A chapter of life.sh: the cluster grows by two servers and changes to route reflectors, which are then rebooted and lost. When it shrinks
# again, it keeps the hosts that have volumes.
# shellcheck disable=SC2153,SC2154 # variables of lib.sh and life.sh

# start_caller NODE [ADDRESS]: the pod on-NODE answers, and prints the time of each answer from that address.
start_caller() {
  # shellcheck disable=SC2016 # the pod's shell expands them
  in_shop run "on-$1" --image "$registry/e2e-test-images/agnhost:2.56" --overrides "{\"spec\": {\"nodeName\": \"$1\"}}" --command -- \
    bash -c '/agnhost serve-hostname & while sleep 0.5; do curl -fsm 2 -o /dev/null "$0:9376" && echo "answer $EPOCHREALTIME"; done' \
    "${2:-127.0.0.1}"
  kubectl_prod -n shop wait "pod/on-$1" --for condition=Ready --timeout 120s
}
pod_address() { in_shop get pod "on-$1" -o 'jsonpath={.status.podIP}'; }
# was_answered NODE SINCE: never more than 10 s without an answer.
was_answered() {
  { echo "answer $2" && in_shop logs "on-$1" && echo "answer $EPOCHREALTIME"; } | awk -v since="$2" '
    $1 == "answer" && $2 >= since { if (n++ && $2 - last > gap) { gap = $2 - last; at = last - since }; last = $2 }
    END { printf "the longest gap between %d answers: %.1f s, from second %d\n", n - 2, gap, at; exit n < 12 || gap >= 10 }' |
    tee "$RUN_DIR/gap"
}
# has_peers HOST PEER...: it has sessions of BGP with these, and no others.
has_peers() {
  local peer
  diff <(for peer in "${@:2}"; do host_address "$peer" && echo; done | grep . | sort) \
    <(in_host "$1" ss -Htn state established '( sport = :179 or dport = :179 )' | awk '{ sub(/:.*/, "", $4); print $4 }' | sort)
}
nodes_with() { kubectl_prod get nodes -l "$1" -o 'jsonpath={.items[*].metadata.name}'; }
reflectors_are() { answers "$*" nodes_with endstate.dev/route-reflector; }
has_two_clients() {
  local name reflecting
  read -ra reflecting <<<"$(nodes_with endstate.dev/route-reflector)"
  ((${#reflecting[@]} == 2)) || return 1
  for name in $(nodes_with '!endstate.dev/route-reflector'); do has_peers "$name" "${reflecting[@]}" || return 1; done
}
add_worker() { # HOST WORKERS EDIT
  install_server "$1" && boot_server "$1"
  printf '%s,%s\n' "$1" "$(host_address "$1")" >>"$RUN_DIR/more.csv"
  plugin hosts import "$RUN_DIR/more.csv" && plugin enrol "$1" --ssh "${by_ssh[@]}" --mirror "$mirror" &&
    edit_prod "$3" && patiently 300 workers_are "$2"
}
began_after_kube_proxy() { # NODE
  local pod
  pod=$(kubectl_prod -n kube-system get pods -l endstate.dev/readiness-gate=addon.network --field-selector "spec.nodeName=$1" -o name)
  answers "kube-proxy has written its rules." kubectl_prod -n kube-system logs "$pod" -c cni-config
}
network_is_updated() {
  has_peers h3 h6 h7 && prod_has 'any(.conditions[]; .type == "AddonsAvailable" and .status == "True")' && workers_are 3
}

story_reflectors() {
  local since
  echo name,address >"$RUN_DIR/more.csv"
  check "a third worker joins the full mesh" add_worker h3 3 '/name: general/s/replicas: 2/replicas: 3/'
  check "its network began after kube-proxy's first sync" began_after_kube_proxy h3
  start_caller h6 && start_caller h3 "$(pod_address h6)"
  since=$EPOCHSECONDS
  kubectl_admin patch clusters.endstate.dev prod --type json \
    -p '[{"op": "add", "path": "/spec/addons/-", "value": {"name": "network", "values": {"reflectors": "2"}}}]'
  check "the oldest two become route reflectors" patiently 90 reflectors_are h6 h7
  sleep 30
  timed "all pods of the network are replaced" patiently 400 network_is_updated
  check "and pods have reached each other meanwhile" was_answered h3 "$since"
  say "$(<"$RUN_DIR/gap")"
  check "one line adds a pool, with a fourth worker" add_worker h4 4 's/^  - .name: storage.*/&\n  - {name: edge, replicas: 1}/'
  check "whose Node has its name" answers h4 nodes_with node.endstate.dev/pool=edge
  check "and has sessions with the reflectors alone" patiently 60 has_peers h4 h6 h7
  start_caller h4 "$(pod_address h3)"
  since=$EPOCHSECONDS
  host_off h7 && boot_server h7
  check "a reflector is rebooted" patiently 240 has_peers h4 h6 h7
  check "which the pods of two clients haven't noticed" was_answered h4 "$since"
  say "$(<"$RUN_DIR/gap")"
  check "its network, too, began after kube-proxy's first sync" patiently 60 began_after_kube_proxy h7
  since=$EPOCHSECONDS
  host_off h6 && host_off h7
  timed "both are lost, and the clients take their place" patiently 300 has_peers h4 h3
  boot_server h6 && boot_server h7
  timed "they come back, and two of the four become clients again" patiently 540 has_two_clients
  check "all are Ready" patiently 180 workers_are 4
  check "the pods haven't noticed that either" was_answered h4 "$since"
  say "$(<"$RUN_DIR/gap")"
}

keeps_volumes() {
  workers_are 2 && kubectl_admin get "$workers" -o json | jq -e 'any(.status.conditions[]; .reason == "LocalVolumes")'
}
story_shrink() {
  local since
  allow_deletions kubectl_admin
  kubectl_prod -n shop delete pods on-h{3,4,6} --ignore-not-found --grace-period 1
  start_caller h6 && start_caller h7 "$(pod_address h6)"
  since=$EPOCHSECONDS
  say "the reflectors are $(nodes_with endstate.dev/route-reflector)"
  check "both pools shrink" edit_prod '/name: edge/s/replicas: 1/replicas: 0/; /name: general/s/replicas: 3/replicas: 1/'
  timed "a set keeps the hosts that have local volumes" patiently 600 keeps_volumes
  check "whose pods have reached each other while the other hosts went" was_answered h7 "$since"
  say "$(<"$RUN_DIR/gap")"
  in_shop delete pods on-h{6,7} --grace-period 1 --wait=false
  refuses "and says so" "has the local volume of the claim shop/data-writer" rolled_out
  check "the empty pool is removed" patiently 30 edit_prod '/name: edge/d; /name: general/s/replicas: 1/replicas: 2/'
  check "with its set" patiently 30 is_absent kubectl_admin get machineset prod-edge
  check "the servers that it gave up are reset" plugin reset "$RUN_DIR/more.csv" "${by_ssh[@]}" --yes
  host_off h3 && host_off h4
  check "the others reflect routes again" patiently 120 has_peers h6 h7
  check "and the workload writes on" patiently 180 has_all_records
  check "kubectl endstate verify passes" plugin verify prod
}
