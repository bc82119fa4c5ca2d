# shellcheck shell=bash
# Who may read a cluster's data: encryption at rest, a login by OIDC, and the audit log. To be sourced by run.sh.
# shellcheck disable=SC2154 # variables of lib.sh and commands.sh

edit_control_plane() { kubectl_admin patch clusters.endstate.dev prod --type merge -p "{\"spec\":{\"controlPlane\":$1}}"; }
is_at_rest() {
  cluster_has '.status.observedGeneration == .metadata.generation' &&
    condition_is Reconciling False && condition_is Ready True && condition_is Stalled False
}
stalled_by() { cluster_has '.status.conditions[] | select(.type == "Stalled") | "\(.reason): \(.message)"' | grep -E "$1"; }

# --- encryption ---

etcd_has_text() { grep -rqaF "$1" "$RUN_DIR"/volumes/*/data/member/"${2:-}"; } # TEXT [FILE]
etcd_lacks_text() { etcd_has_text k8s:enc:secretbox "${2:-}" && ! etcd_has_text "$@"; }
newest_key() { cluster_has .status.controlPlane.encryption.key | tr -d '"'; }
encryption_has() { cluster_has ".status.controlPlane.encryption | $1"; }
is_encrypted() { encryption_has "(.stage // \"\") == \"\" and $1" && condition_is Encrypted True; }
# stored_with RESOURCE: how its objects begin in etcd, each way once.
stored_with() {
  local pki=/etc/kubernetes/pki
  kubectl_admin exec prod-etcd-0 -c etcd -- etcdctl --endpoints https://prod-etcd-0.prod-etcd.default.svc:2379 --cacert $pki/ca.crt \
    --cert $pki/peer-client.crt --key $pki/peer-client.key get --prefix "/registry/$1/" --write-out json |
    jq -r '.kvs[].value | @base64d | split(":")[:5] | if .[1] == "enc" then .[4] else "plain" end' | sort -u
}
all_have_newest_key() { [[ $(stored_with "$1") == "$(newest_key)" ]]; }
secrets_digest() { kubectl_probes get secrets -o json | jq -c '[.items[].data]' | sha256sum; }

story_encryption() {
  local i key digest
  edit_control_plane '{"rollout":{"soakSeconds":0}}'
  kubectl_probes create secret generic first --from-literal a=the-text-of-a-secret
  kubectl_probes create configmap first --from-literal a=the-text-of-a-config-map
  for ((i = 0; i < 200; i++)); do
    printf '{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "s%d"}, "immutable": true, "stringData": {"a": "%d"}}\n' "$i" "$i"
  done | kubectl_probes create -f - >/dev/null
  check "etcd's files have the text of a ConfigMap" within 20 etcd_has_text the-text-of-a-config-map snap/db
  check "but not that of a Secret, in a new cluster" etcd_lacks_text the-text-of-a-secret

  edit_control_plane '{"encryption":{"resources":["secrets","configmaps"]}}'
  timed "one edit encrypts ConfigMaps, too" patiently 600 is_encrypted '(.resources | length) == 2'
  check "each of them has the key" all_have_newest_key configmaps
  check "etcd's database has lost their text" etcd_lacks_text the-text-of-a-config-map snap/db

  key=$(newest_key) digest=$(secrets_digest)
  kubectl_admin annotate clusters.endstate.dev prod endstate.dev/rotate-ca=encryption
  check "a rotation reaches the stage Rewrite" within 600 encryption_has '.stage == "Rewrite" and (.rewritten // "") != ""'
  kubectl_admin delete pods -n endstate-system --all --force 2>/dev/null
  timed "and ends, although the operator is killed there" patiently 300 is_encrypted ".key != \"$key\""
  check "each Secret has the new key" all_have_newest_key secrets
  check "and opens as before" answers "$digest" secrets_digest
}

# --- single sign-on, and the audit log ---

issuer=$mirror/issuer
base64url() { base64 -w 0 | tr '+/' '-_' | tr -d =; }
publish_issuer() {
  local folder=$published/files/issuer modulus
  mkdir -p "$folder/.well-known"
  openssl genrsa -out "$site/issuer.key" 2048 2>/dev/null
  modulus=$(openssl rsa -in "$site/issuer.key" -noout -modulus | cut -d = -f 2 | basenc --base16 -d | base64url)
  jq -n --arg n "$modulus" '{keys: [{kty: "RSA", alg: "RS256", use: "sig", kid: "1", e: "AQAB", $n}]}' >"$folder/keys"
  jq -n --arg issuer "$issuer" '{$issuer, jwks_uri: "\($issuer)/keys"}' >"$folder/.well-known/openid-configuration"
}
token_for() { # AUDIENCE
  local signed
  signed=$(printf '{"alg":"RS256","kid":"1"}' | base64url).$(jq -cjn --arg iss "$issuer" --arg aud "$1" \
    '{$iss, $aud, sub: "tester", groups: ["on-call"], exp: (now + 3600 | floor)}' | base64url)
  printf '%s.%s' "$signed" "$(printf '%s' "$signed" | openssl dgst -sha256 -sign "$site/issuer.key" | base64url)"
}
# With a token of its own, kubectl doesn't start the kubeconfig's login program.
as_user() { on_site "$(kubectl_binary)" --kubeconfig "$RUN_DIR/users.kubeconfig" --token "$(token_for "$1")" "${@:2}"; }
is_audited() {
  kubectl_admin logs -l endstate.dev/component=apiserver -c kube-apiserver --tail 5000 | grep '^{"kind":"Event"' |
    jq -se 'any(.user.username == "oidc:tester" and .verb == "list" and .objectRef.resource == "nodes")'
}
# The ConfigMap that `create cluster` makes for these flags.
apply_issuer() {
  KUBECONFIG=$RUN_DIR/kubeconfig kubectl endstate create cluster prod --kubernetes v1.0.0 --workers 2 --expose LoadBalancer -o yaml \
    --oidc-issuer "$issuer" --oidc-client-id kubectl --oidc-ca "$site/trust/ca.crt" 2>/dev/null |
    kubectl_admin create --dry-run=client -o json -f - | jq "select(.kind == \"ConfigMap\") | ${1:-.}" | kubectl_admin apply -f -
}

story_sign_on() {
  publish_issuer
  apply_issuer
  edit_control_plane '{"authentication":{"configRef":{"name":"prod-authentication"}},"audit":{},"rollout":{"soakSeconds":0}}'
  check "an issuer that API servers may not call is refused" within 60 stalled_by 'SettingsInvalid.*hostedControlPlanes.egress'
  KUBECONFIG=$RUN_DIR/kubeconfig shown helm upgrade endstate charts/endstate -n endstate-system --reuse-values --wait \
    --set "hostedControlPlanes.egress[0].cidr=$net.1/32" >/dev/null
  timed "with the chart's egress, it is released" patiently 400 cluster_has .status.controlPlane.settings.current
  kubectl_prod create clusterrolebinding on-call --clusterrole cluster-admin --group oidc:on-call
  plugin kubeconfig prod --oidc --output "$RUN_DIR/users.kubeconfig"
  check "kubectl logs in with a token of the issuer" within 60 as_user kubectl get nodes
  refuses "but not with one for another client" Unauthorized as_user other get --raw /api
  check "the user's request is in the audit log" within 20 is_audited

  edit_control_plane '{"rollout":{"progressDeadlineSeconds":90}}'
  apply_issuer '.data["config.yaml"] |= sub("claimMappings"; "claimMapings")'
  timed "an edit with which no API server starts is rejected, with its words" patiently 400 stalled_by 'SettingsRejected.*claimMapings'
  check "its pod wasn't taken for a broken replica" cluster_has '(.status.controlPlane.repairs | length) == 0'
  check "the user still logs in" as_user kubectl get nodes
  apply_issuer
  check "and with the edit taken back, all is at rest" patiently 200 is_at_rest
}
