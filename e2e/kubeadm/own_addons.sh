# shellcheck shell=bash
# Chapters of life.sh: the catalog's add-ons, and the meta cluster's network and storage, are AddonVersions.
# shellcheck disable=SC2154 # variables of lib.sh

have_good_versions() { # NAMESPACE CLUSTER PREFIX ADD-ON...
  kubectl_admin -n "$1" get clusters.endstate.dev "$2" -o json | jq -e --arg prefix "$3" '$ARGS.positional -
    [.status.controlPlane.addonRollouts[] | select(.lastGood.versionRef.name | startswith($prefix)).name] == []' --args "${@:4}"
}
edit_coredns() { # ENTRY, or nothing
  merge clusters.endstate.dev/prod "$(kubectl_admin get clusters.endstate.dev prod -o json |
    jq -c "{spec: {addons: ((.spec.addons // [] | map(select(.name != \"coredns\"))) + [${1:-}])}}")"
}

story_catalog_addons() {
  check "the catalog's add-ons have good versions" patiently 90 have_good_versions default prod catalog. kube-proxy network coredns
  check "which are stored" grep -c '^catalog[.]coredns[.]' <(kubectl_admin get addonversions)
  edit_coredns '{name: "coredns", values: {upstream: "999.0.0.1"}, progressDeadlineSeconds: 40}'
  timed "a value that stops CoreDNS is rolled back" patiently 180 cluster_is prod \
    'any(.conditions[]; .reason == "AddonRejected" and (.message | contains("is rolled back to catalog.coredns.")))'
  check "and its pods run again" patiently 90 kubectl_prod -n kube-system rollout status deployment/coredns --timeout 5s
  edit_coredns
  check "without the value, all is well" patiently 120 is_settled prod
}

as_operator() { kubectl_admin --as system:serviceaccount:endstate-system:endstate-operator "$@"; }
edit_meta_storage() { # KEY JSON
  kubectl_admin -n endstate-system patch clusters.endstate.dev meta --type json \
    -p "[{\"op\": \"test\", \"path\": \"/spec/addons/1/name\", \"value\": \"local-path\"},
      {\"op\": \"add\", \"path\": \"/spec/addons/1/$1\", \"value\": $2}]"
}
meta_storage_runs() { kubectl_admin -n local-path-storage rollout status deployment/local-path-provisioner --timeout 5s; }
meta_has() { kubectl_admin -n endstate-system get clusters.endstate.dev meta -o json | jq -e ".status | $1"; }

story_meta_addons() {
  local good
  check "the meta cluster's add-ons have good versions" patiently 90 have_good_versions endstate-system meta meta- network local-path
  check "the takeover has replaced no pod of its network" answers 1 kubectl_admin -n kube-system get daemonset kube-router \
    -o 'jsonpath={.metadata.generation}'
  refuses "the operator may write no other DaemonSet" forbidden as_operator -n kube-system patch daemonset kube-proxy -p '{}'
  good=$(kubectl_admin -n endstate-system get clusters.endstate.dev meta -o 'jsonpath={.spec.addons[1].versionRef.name}')
  kubectl_admin get addonversion "$good" -o json |
    jq '{apiVersion, kind, metadata: {name: "broken-storage"}, spec} | .spec.manifest |= sub(":v0[.]0[.][0-9]+"; ":none")' |
    kubectl_admin create -f -
  edit_meta_storage progressDeadlineSeconds 30
  edit_meta_storage versionRef '{"name": "broken-storage"}'
  check "a broken version of its storage is rolled back" patiently 150 meta_has \
    'any(.conditions[]; .reason == "AddonRejected" and (.message | contains("is rolled back to meta-local-path.") and contains(":none")))'
  check "and its pod runs" patiently 60 meta_storage_runs
  kubectl_admin -n local-path-storage delete deployment local-path-provisioner
  edit_meta_storage attempt 2
  edit_meta_storage versionRef "{\"name\": \"$good\"}"
  check "the operator makes a deleted one again" patiently 120 meta_storage_runs
  check "and all is well" patiently 120 \
    meta_has 'all(.conditions[] | select(.status == "True").type; . != "Stalled" and . != "Reconciling")'
}

story_meta_balancer() {
  local in_meta=(--cluster meta --namespace endstate-system --timeout 280s) name
  plugin addon rights | kubectl_admin apply --server-side --force-conflicts -f -
  check "a cluster of only members gets MetalLB" plugin addon add metallb --chart "$cache/metallb-chart.tgz" --registry "$registry" \
    --addresses "$net.220-$net.220" "${in_meta[@]}"
  kubectl_admin -n kube-system expose deployment coredns --name outside --type LoadBalancer --port 8080
  check "which answers for a Service" patiently 60 curl -sf --noproxy '*' --max-time 3 "http://$net.220:8080/health"
  kubectl_admin -n kube-system delete service outside
  for name in metallb-addresses metallb; do check "$name is removed" plugin addon remove "$name" --yes "${in_meta[@]}"; done
  kubectl_admin delete clusterrolebinding endstate-operator-addons
}
