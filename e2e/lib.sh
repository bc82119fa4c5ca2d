# shellcheck shell=bash
# How all scripts of e2e wait, and how they tell that something isn't there. A command that fails has said nothing: it never counts as
# "gone", "empty", "zero" or "changed". So don't write `! kubectl get ...` or `[[ -z $(kubectl ...) ]]`.

# within SECONDS COMMAND...: repeats the command until it succeeds. After that time it fails, and shows what the last try has printed.
# A call of kubectl costs a tenth of a second of the processor, which the awaited work needs. So a long wait asks less often.
within() {
  local deadline_=$((SECONDS + $1)) slower_=$((SECONDS + 5)) last_ # names that no command uses: its functions see these
  last_=$(mktemp)
  until "${@:2}" >"$last_" 2>&1; do
    ((SECONDS < deadline_)) || { cat "$last_" >&2 && rm -f "$last_" && return 1; }
    if ((SECONDS < slower_)); then sleep 0.3; else sleep 1; fi
  done
  rm -f "$last_"
}
# patiently SECONDS COMMAND...: the same for a lasting state that takes minutes to reach. It asks only every few seconds.
patiently() { within "$1" or_pause "${@:2}"; }
or_pause() { "$@" || ! sleep 3; }

# holds SECONDS COMMAND...: the command succeeds all the time.
holds() {
  local deadline_=$((SECONDS + $1))
  while "${@:2}"; do
    ((SECONDS < deadline_)) || return 0
    sleep 0.5
  done
  return 1
}

# answers TEXT COMMAND...: the command succeeds, and prints exactly this text.
answers() {
  local answer_
  answer_=$("${@:2}") || return 1
  [[ $answer_ == "$1" ]] || { printf '%s\n' "$answer_" && return 1; }
}

# answers_other TEXT COMMAND...: the command succeeds, and prints something else than this text.
answers_other() {
  local answer_
  answer_=$("${@:2}") && [[ -n $answer_ && $answer_ != "$1" ]]
}

# lacks PATTERN COMMAND...: the command succeeds, and prints no line that matches the extended regular expression.
lacks() {
  local answer_ status_=0
  answer_=$("${@:2}") || return 1
  grep -E -- "$1" <<<"$answer_" || status_=$?
  ((status_ == 1))
}

# is_absent KUBECTL get ARGS...: the API server answers that there is no such object.
is_absent() { answers '' "$@" --ignore-not-found -o name; }

# count_of KUBECTL get ARGS...: prints the number of these objects, or nothing if kubectl fails.
count_of() {
  local names_
  names_=$("$@" -o name) || return 1
  grep -c . <<<"$names_" || true
}

# allow_deletions KUBECTL...: for a lane that deletes more machines than the default limit allows in ten minutes.
allow_deletions() {
  "$@" apply -f - <<<'{apiVersion: endstate.dev/v1alpha1, kind: ChangeBudget,
    metadata: {name: many-deletions, annotations: {endstate.dev/confirm-delete: "true"}},
    spec: {clusterSelector: {}, limits: [{name: deletions, operations: [MachineDelete], windows: [{durationSeconds: 1, max: 1000}]}]}}'
}

# delete_on_purpose KUBECTL... KIND NAME: for what a live Cluster needs.
delete_on_purpose() { "${@:1:$#-2}" annotate --overwrite "${@: -2}" endstate.dev/confirm-delete=true && "${@:1:$#-2}" delete "${@: -2}"; }

# stopped_at OPERATION RESOURCE[/NAME] COMMAND...: the API server refuses that write of the plugin, so the command ends before it.
stopped_at() {
  local status=0 named=
  [[ $2 != */* ]] || named=${2#*/}
  kubectl_admin apply -f - <<YAML
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: interruption}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: [$1], resources: [${2%/*}], resourceNames: [$named]}]
  validations: [{expression: "request.dryRun || request.userInfo.username.startsWith('system:')", message: interrupted here}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: interruption}
spec: {policyName: interruption, validationActions: [Deny]}
YAML
  sleep 3
  ! "${@:3}" >"$RUN_DIR/interrupted" 2>&1 && grep "interrupted here" "$RUN_DIR/interrupted" || status=1
  cat "$RUN_DIR/interrupted"
  kubectl_admin delete validatingadmissionpolicybinding,validatingadmissionpolicy interruption && sleep 2
  return "$status"
}
