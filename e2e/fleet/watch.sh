#!/usr/bin/env bash
# watch.sh RESOURCE: prints a line for each change of one of endstate's resources from now on. judge.awk describes the columns.
#
# A watch that ends is resumed where it was. If the API server can't do that, this script ends, because the record would have a gap.
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
path=/apis/endstate.dev/v1alpha1/$1
seen=$RUN_DIR/$1.tsv

# shellcheck disable=SC2016 # jq's variables
columns='
  def kubelet: .packages[]? | select(.name == "kubelet");
  if .type == "ERROR" then error(.object.message) else . end | .type as $type | .object
  | [.metadata.resourceVersion, now, .kind] + (
      if .kind == "HostAssignment" then
        [.spec.machineUID, (.spec | kubelet | .version.name) // "-", (.status | kubelet | select(.state == "Ready") | .actual.name) // "-",
         .spec.revision]
      elif .kind == "Machine" then [.metadata.uid, .spec.clusterName, .status.operation.type // "-", $type]
      elif .kind == "Approval" then [$type, .spec.wave, .spec.gate, .spec.approvedBy]
      elif .kind == "ReleaseChannel" then
        [.spec.release.id, (.spec.release | kubelet | .versionRef.name), .spec.release.author, .metadata.generation]
      else [.metadata.name, .spec.channelRef.name // "-", (.status.channel | tojson)] end)
  | @tsv'

version=$(kubectl_admin get --raw "$path?limit=1" | jq -er .metadata.resourceVersion)
: >"$seen"
while true; do
  kubectl_admin get --raw "$path?watch=1&timeoutSeconds=7200&resourceVersion=$version" | jq --unbuffered -r "$columns" >>"$seen"
  [[ ! -s $seen ]] || version=$(tail -n 1 "$seen" | cut -f 1)
done
