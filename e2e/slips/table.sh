# shellcheck shell=bash
# Generates the slips, one a line: ACT KIND NAMESPACE NAME [DETAIL]. An object without a namespace has "-". The namespace of an object
# inside the cluster `prod` begins with "prod:".
# shellcheck disable=SC2154 # variables of lib.sh

edited_kinds=clusters.endstate.dev,machinesets.endstate.dev,changebudgets,repairpolicies,backuptargets,releasechannels,metricsources
edited_kinds+=,clusterclasses.endstate.dev
# shellcheck disable=SC2016 # jq's own
as_row='def row($act): "\($act) \(.kind) \(.metadata.namespace // "-") \(.metadata.name)";'

# Keeps the manifests as they are before a step of the lane.
remember_manifests() { kubectl_admin get "$edited_kinds" -A -o json | jq -c '.items[]' >>"$site/manifests"; }

edits() {
  kubectl_admin get "$edited_kinds,hosts.endstate.dev" -A -o json | jq -r "$as_row"'
    .items | map(select(.kind != "Host")) + (map(select(.kind == "Host")) | unique_by(.metadata.namespace)) | .[] |
    row("remove") + " /spec/" + (.spec | paths | select(all(type == "string")) | map(gsub("/"; "~1")) | join("/")),
    row("unslot") + " " + (.spec.template.spec.packages // [] | .[].name), (select(.kind == "MachineSet") | row("scale")),
    (select(.kind == "Cluster") | row("scale", "unpool") + " " + (.spec.workers // [] | .[].name)),
    (select(.kind == "Cluster") | row("unlabel") + " " + (.metadata.labels // {} | keys[]))'
}

earlier_manifests() {
  remember_manifests
  jq -rs "$as_row"'to_entries | group_by(.value | row("")) | .[] | last.value.spec as $now |
    unique_by(.value.spec)[] | select(.value.spec != $now) | "\(.value | row("apply")) \(.key)"' "$site/manifests"
}

# Each Secret and claim, and of the rest one of each kind and component in a namespace. Those that stay Terminating come last,
# or they would go while a later slip replaces their Cluster.
deletions() {
  {
    kubectl_admin get crds,namespaces -o json | jq '.items[] | select(.metadata.name | test("endstate|^default$"))'
    kubectl_admin get secrets,pvc,controllerrevisions,services,networkpolicies,pdb,deployments,statefulsets,leases -A -o json |
      jq '.items[] | select(.metadata.namespace | IN("default", "endstate-system")) |
        select(.metadata.name | startswith("endstate-enrol-") | not)' # those go by themselves
    kubectl_admin get endstate -A -o json | jq '.items[] | select(.status.inUseCount != 0)'
  } | jq -rs "$as_row"'unique_by([.kind, .metadata.namespace, .metadata.labels["endstate.dev/component", "endstate.dev/set-name"],
      (select(.kind | test("Secret|Claim|Definition|Namespace|MachineSet")) | .metadata.name | sub("-[-0-9a-f]{36}$"; ""))]) |
    sort_by((.kind | test("^Host$|Version$")), .kind == "Machine")[] | row("delete")'
}

# Inside the workload cluster: each CRD of endstate, and one of each other kind that it reads or makes there.
inner_deletions() {
  {
    kubectl_prod get crds,ns,clusterroles,clusterrolebindings,validatingadmissionpolicies,validatingadmissionpolicybindings -o json |
      jq '.items[] | select(.metadata.name | test("endstate"))'
    kubectl_prod get hostassignments,leases,serviceaccounts,roles,rolebindings -n endstate-system -o json |
      jq '.items[] | select(.metadata.name != "default")'
    kubectl_prod get nodes -o json | jq '.items[-1] // empty'
  } | jq -rs "$as_row"'unique_by([.kind, (select(.kind | test("Definition")) | .metadata.name)])[] |
    .metadata.namespace |= "prod:" + (. // "-") | row("delete")'
}

# An Approval comes first, because an edit of its release ends it.
all_slips() {
  { edits && earlier_manifests && inner_deletions && deletions; } |
    awk '$2 == "Approval" { print; next } { rest = rest $0 "\n" } END { printf "%s", rest }'
}
