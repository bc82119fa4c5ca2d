# shellcheck shell=bash
# A chapter of life.sh: the archive for support.
# shellcheck disable=SC2154 # variables of lib.sh

# Each value of a Secret, as the API has it, and each of its lines that is long enough to be found only there.
secret_texts() {
  kubectl_admin get secrets -A -o json | jq -r '.items[].data // {} | .[] | select(length > 24) |
    ., (@base64d | split("\n")[] | select(test("^[A-Za-z0-9+/=._-]{20,}$"))) | .[:4000]'
  in_host h2 sh -c "sed -n 's/.*key-data: //p' /etc/kubernetes/*.conf; cat /etc/kubernetes/pki/*.key | grep -v -e ----- | grep -E '.{20}'"
}
has_no_secret() { secret_texts >"$RUN_DIR/secrets" && [[ -s $RUN_DIR/secrets ]] && ! grep -rlFf "$RUN_DIR/secrets" "$1"; }
story_support() {
  local folder=$RUN_DIR/support
  rm -rf "$folder" && mkdir "$folder"
  kubectl_admin annotate --overwrite host h6 careless="$(kubectl_admin get secret prod-kubeconfig -o 'jsonpath={.data.value}')"
  timed "support writes its archive" plugin support h2 h6 --output "$folder/archive" "${by_ssh[@]}"
  tar -C "$folder" --strip-components 1 -xf "$folder/archive"
  check "it has the objects" grep -q prod-general "$folder/objects/machinesets.jsonl"
  check "the logs of the operator and of a Hosted API server" grep -q . "$folder"/logs/*/{endstate-operator,prod-apiserver}-*/*.log
  check "and the journals" grep -q kubelet "$folder/hosts/h6/kubelet.log"
  check "but no key, token or password, not even one in an annotation" has_no_secret "$folder"
  kubectl_admin annotate host h6 careless-
}
