# shellcheck shell=bash
# A chapter of life.sh: the workload has volumes of local-path, and is called from outside through MetalLB, of which a version is broken.
# shellcheck disable=SC2034,SC2153,SC2154 # variables of lib.sh and two_commands.sh

balancer_range=$net.210-$net.215
create_flags=(--local-storage --load-balancer "$balancer_range" --load-balancer-chart "$cache/metallb-chart.tgz")
metallb=(addon add metallb --chart "$cache/metallb-chart.tgz" --registry "$registry" --cluster prod --timeout 280s)

helm_prod() { on_site "$(helm_binary)" --kubeconfig "$RUN_DIR/prod.kubeconfig" --namespace metallb-system "$@"; }
metallb_pods() { kubectl_prod -n metallb-system get pods -o 'jsonpath={.items[*].metadata.uid}'; }
add_addons() {
  local pods
  check "it gets volumes" plugin addon add local-path --registry "$registry" --cluster prod --timeout 280s
  check "and MetalLB, by plain Helm" helm_prod install metallb "$cache/metallb-chart.tgz" --create-namespace --wait --timeout 280s \
    --set "speaker.frr.enabled=false,speaker.image.repository=$registry/metallb/speaker" \
    --set "controller.image.repository=$registry/metallb/controller"
  pods=$(metallb_pods)
  check "which endstate takes over" plugin "${metallb[@]}" --addresses "$balancer_range" --take-ownership
  check "without a new pod" answers "$pods" metallb_pods
}
publish_metallb() {
  local name
  for name in controller speaker; do
    push_image "metallb/$name:v0.15.2" "{Entrypoint: [\"/$name\"]}" "$(layer distroless)" \
      "$(layer program "$cache/bin/metallb-$name" "/$name")"
  done
}
balancer_url() { in_shop get service writer -o 'jsonpath=http://{.status.loadBalancer.ingress[0].ip}'; }
answers_outside() { curl -sf --noproxy '*' --max-time 3 "$(balancer_url)" | grep writer-; }
expose_writers() {
  in_shop create service loadbalancer writer --tcp 80:9376 --dry-run=client -o yaml | in_shop apply -f - && patiently 60 answers_outside
}

has_good_metallb() {
  kubectl_admin get clusters.endstate.dev prod -o json | jq -e 'any(.status.controlPlane.addonRollouts[]; .name == "metallb" and .lastGood)'
}

give_deadline() { # ADD-ON SECONDS
  merge clusters.endstate.dev/prod "$(kubectl_admin get clusters.endstate.dev prod -o json |
    jq -c "{spec: {addons: (.spec.addons | map(select(.name == \"$1\").progressDeadlineSeconds = $2))}}")"
}

story_addons() {
  check "the workload's claims have volumes" answers 'Bound Bound' in_shop get pvc -o 'jsonpath={.items[*].status.phase}'
  check "it is called from outside, at an address of MetalLB" expose_writers
  refuses "a range with a host's address is refused" "overlaps the address of Host" \
    plugin "${metallb[@]}" --addresses "$(host_address h6)-$(host_address h7)"
  check "its first version has stayed healthy, and counts as good" patiently 90 has_good_metallb
  give_deadline metallb 90
  start_prober -fs --noproxy '*' "$(balancer_url)"
  refuses "a broken version of MetalLB is rolled back" "is rolled back to metallb-0.15.2" \
    plugin "${metallb[@]}" --addresses "$balancer_range" --set speaker.image.tag=none
  check "and its image is named" cluster_is prod \
    '.controlPlane.addonRollouts[] | select(.name == "metallb").message | contains("speaker:none")'
  check "its pods run again" kubectl_prod -n metallb-system rollout status daemonset/metallb-speaker --timeout 5s
  check "and the address has answered meanwhile" gap_is_below 30
  say "$(<"$RUN_DIR/gap")"
  check "the good version is wanted again" plugin "${metallb[@]}" --addresses "$balancer_range"
  timed "its controller gets other values" plugin "${metallb[@]}" --set controller.logLevel=warn
  check "it is given back to Helm" plugin addon remove metallb --cluster prod --orphan --timeout 60s
  timed "which changes them again" helm_prod upgrade metallb "$cache/metallb-chart.tgz" --reuse-values --set controller.logLevel=info --wait
  check "and endstate takes it once more" plugin "${metallb[@]}" --set controller.logLevel=info --take-ownership
}
