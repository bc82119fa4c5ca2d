# shellcheck shell=bash
# Deletes all objects of a file in the way of each tool. Like the tools, it goes on after an object that is refused.

objects_of() { kubectl_admin create --dry-run=client -f "$1" -o json | jq -s 'map(.items[]? // .)'; }
delete_each() { # PROPAGATION < objects
  local kind name
  jq -r '.[] | "\(.kind).\(.apiVersion | split("/") | if length > 1 then .[0] else "" end) \(.metadata.name)"' |
    while read -r kind name; do kubectl_admin delete "${kind%.}" "$name" --cascade "$1" --wait=false || true; done
}

# In the order of the file.
prune_as_kubectl() { kubectl_admin delete -f "$1" --wait=false || true; }
# In the reverse of the order in which it applies: by kind, and Namespaces last.
prune_as_flux() { objects_of "$1" | jq 'sort_by(.kind != "Namespace", .kind) | reverse' | delete_each background; }
# All of a wave at once, Namespaces first, and in the foreground.
prune_as_argo() { objects_of "$1" | jq 'sort_by(.kind != "Namespace", .metadata.name)' | delete_each foreground; }
