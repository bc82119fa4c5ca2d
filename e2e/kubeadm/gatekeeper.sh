# shellcheck shell=bash
# A chapter of life.sh: Gatekeeper's chart, as its makers publish it, has hooks, a webhook and an operator that makes CRDs.
# shellcheck disable=SC2153,SC2154 # variables of lib.sh

gatekeeper_chart=$cache/gatekeeper-chart.tgz
gatekeeper=(addon add gatekeeper --chart "$gatekeeper_chart" --target-namespace gatekeeper-system --cluster prod --timeout 400s)

gatekeeper_crds() { tar -C "$root" -xzf "$1" --strip-components 1 --no-same-permissions gatekeeper/crds; }
curl_alone() { from_debian /usr/bin/curl; }
publish_gatekeeper() {
  local tag
  for tag in v3.23.1 next; do
    push_image "gatekeeper/gatekeeper:$tag" '{Entrypoint: ["/manager"]}' "$(layer distroless)" \
      "$(layer program "$cache/bin/gatekeeper" /manager)"
    push_image "gatekeeper/crds:$tag" '{Entrypoint: ["/kubectl"]}' "$(layer distroless)" \
      "$(layer program "$(kubectl_binary)" /kubectl)" "$(layer gatekeeper_crds "$gatekeeper_chart")"
  done
  push_image gatekeeper/curl:8.20.0 '{}' "$(layer distroless)" "$(layer curl_alone)"
  cat >"$RUN_DIR/gatekeeper.yaml" <<YAML
replicas: 1
image: {repository: $registry/gatekeeper/gatekeeper, crdRepository: $registry/gatekeeper/crds}
postInstall:
  labelNamespace: {image: {repository: $registry/gatekeeper/crds}}
  probeWebhook: {image: {repository: $registry/gatekeeper/curl}}
YAML
}

forbid_a_name() {
  kubectl_prod apply -f - <<'YAML'
apiVersion: templates.gatekeeper.sh/v1
kind: ConstraintTemplate
metadata: {name: goodname}
spec:
  crd: {spec: {names: {kind: GoodName}}}
  targets:
  - target: admission.k8s.gatekeeper.sh
    rego: |
      package goodname
      violation[{"msg": "this name is taken"}] { input.review.object.metadata.name == "taken" }
---
{apiVersion: constraints.gatekeeper.sh/v1beta1, kind: GoodName, metadata: {name: all}}
YAML
}
gatekeeper_denies() { grep -F "this name is taken" <(kubectl_prod -n default create configmap taken --dry-run=server 2>&1); }
gatekeeper_runs() { # TAG
  kubectl_prod -n gatekeeper-system get pods -l gatekeeper.sh/operation -o json | jq -e --arg tag ":$1" '
    [.items[] | select(.metadata.deletionTimestamp | not) | .status.containerStatuses[0].ready and
      (.spec.containers[0].image | endswith($tag))] == [true, true]'
}
helm_gatekeeper() { helm_prod --namespace gatekeeper-system "$@"; }

story_gatekeeper() {
  e2e/cluster/build.sh gatekeeper
  publish_gatekeeper
  timed "Gatekeeper's chart is installed" plugin "${gatekeeper[@]}" --values "$RUN_DIR/gatekeeper.yaml"
  check "its hook has labelled its namespace" answers no-self-managing \
    kubectl_prod get namespace gatekeeper-system -o 'jsonpath={.metadata.labels.admission\.gatekeeper\.sh/ignore}'
  check "its operator makes a CRD of a template" patiently 90 forbid_a_name
  check "and its webhook denies a request" patiently 60 gatekeeper_denies
  timed "it is upgraded" plugin "${gatekeeper[@]}" --set image.release=next
  check "to other pods" gatekeeper_runs next
  check "which count as good" patiently 90 is_settled prod
  give_deadline gatekeeper 60
  refuses "a version whose pods don't start is rolled back" "gatekeeper/none" \
    plugin "${gatekeeper[@]}" --set "image.repository=$registry/gatekeeper/none"
  check "to the good one" patiently 60 gatekeeper_runs next
  refuses "as is one whose hook never ends" "is rolled back to gatekeeper-3.23.1" plugin "${gatekeeper[@]}" --set image.release=none
  check "Helm has a deployed release again" grep -x 'STATUS: deployed' <(helm_gatekeeper status gatekeeper)
  check "and the webhook still denies" patiently 30 gatekeeper_denies
  check "it is given back to Helm" plugin addon remove gatekeeper --cluster prod --orphan --timeout 60s
  timed "which makes the upgrade in reverse" \
    helm_gatekeeper upgrade gatekeeper "$gatekeeper_chart" --values "$RUN_DIR/gatekeeper.yaml" --wait
  check "endstate takes it once more" plugin "${gatekeeper[@]}" --values "$RUN_DIR/gatekeeper.yaml" --reset-values --take-ownership
  check "and removes it" plugin addon remove gatekeeper --cluster prod --yes --timeout 120s
  check "with its webhooks" is_absent kubectl_prod get validatingwebhookconfigurations -l gatekeeper.sh/system
}
