# shellcheck shell=bash
# Real hosts that are repaired: of e2e/hosts/run.sh. To be sourced after stories.sh. Each story has a RepairPolicy of its own, and takes it
# away at its end, so that no other story meets it.
# shellcheck disable=SC2034,SC2154 # variables of run.sh and of the other parts

# repair_policy MODE < rules: for all machines, without limits that one host after the other would meet.
repair_policy() {
  {
    cat <<YAML
apiVersion: endstate.dev/v1alpha1
kind: RepairPolicy
metadata: {name: e2e, namespace: default}
spec:
  mode: $1
  maxUnhealthy: 100%
  limits: {active: 1, intervalSeconds: 0, tries: 100}
  rules:
YAML
    cat
  } | kubectl_admin apply -f - >/dev/null
}
no_repair_policy() { kubectl_admin delete repairpolicy e2e >/dev/null; }

machine_on() { # HOST
  kubectl_admin get machines.endstate.dev -o json |
    jq -r --arg host "$1" '.items[] | select(.status.hostRef.name == $host) | .metadata.name'
}
# repair_says HOST RULE CONDITION: of the newest Repair of the host's machine by that rule; the condition is jq's.
repair_says() {
  kubectl_admin get repairs -o json | jq -e --arg machine "$(machine_on "$1")" --arg rule "$2" '
    [.items[] | select(.spec.subject.name == $machine and .spec.rule == $rule)] | sort_by(.metadata.creationTimestamp) | last |
    . != null and ('"$3"')' >/dev/null
}
signs_of() { # HOST: the types of its machine's signs
  local machine
  machine=$(machine_on "$1") || return 1
  kubectl_admin get machine.endstate.dev "$machine" -o jsonpath='{.status.signs[*].type}'
}
# What is said of the other hosts would hold by itself if there were none.
has_others() { ((count > 1)) || { echo "there is only one host: set E2E_REAL_HOSTS=2" && return 1; }; }

# --- node-problem-detector ----------------------------------------------------------------------------------------------------------------
# It reads a log file of its host, and writes the Node's conditions with an identity of its own.
npd_setup() { # HOST
  local folder=$hosts/$1/etc/npd token
  kubectl_admin create serviceaccount npd -n kube-system --dry-run=client -o yaml | kubectl_admin apply -f - >/dev/null
  kubectl_admin create clusterrolebinding npd --clusterrole=system:node-problem-detector --serviceaccount=kube-system:npd \
    --dry-run=client -o yaml | kubectl_admin apply -f - >/dev/null
  token=$(kubectl_admin create token npd -n kube-system --duration=2h)
  mkdir -p "$folder"
  cp "$cache/node-problem-detector" "$hosts/$1/usr/local/bin/"
  (umask 077 && kubectl_admin config view --raw --flatten --minify -o json | jq --arg token "$token" --arg server "$api" '
    .users = [{name: "npd", user: {token: $token}}] | .contexts[0].context.user = "npd" | .clusters[0].cluster.server = $server
    ' >"$folder/kubeconfig")
  cat >"$folder/kernel.json" <<'JSON'
{
  "plugin": "filelog",
  "pluginConfig": {"timestamp": "^\\S+", "message": "kernel: (.*)", "timestampFormat": "2006-01-02T15:04:05Z07:00"},
  "logPath": "/var/log/e2e-kernel.log",
  "lookback": "5m",
  "bufferSize": 10,
  "source": "kernel-monitor",
  "conditions": [{"type": "KernelDeadlock", "reason": "KernelHasNoDeadlock", "message": "kernel has no deadlock"}],
  "rules": [{"type": "permanent", "condition": "KernelDeadlock", "reason": "TaskHung",
    "pattern": "task \\S+:\\d+ blocked for more than \\d+ seconds\\."}]
}
JSON
}
# It begins with an empty log, and says then that all is well.
npd_start() { # HOST
  : >"$hosts/$1/var/log/e2e-kernel.log"
  in_host "$1" systemd-run --quiet --collect --unit=npd /usr/local/bin/node-problem-detector --hostname-override="$1" \
    --apiserver-override="$api?inClusterConfig=false&auth=/etc/npd/kubeconfig" --port=0 --prometheus-port=0 \
    --config.system-log-monitor=/etc/npd/kernel.json
}
deadlock_is() { # HOST STATUS
  [[ $(kubectl_admin get node "$1" -o jsonpath='{.status.conditions[?(@.type=="KernelDeadlock")].status}') == "$2" ]]
}
story_npd() {
  repair_policy Observe <<'YAML'
  - name: kernel
    when: [{type: KernelDeadlock, status: "True", forSeconds: 5}]
    workflow: [{step: Reboot, verifySeconds: 5}]
YAML
  npd_setup h1
  npd_start h1
  check "node-problem-detector reports to its node" within 60 deadlock_is h1 False
  printf '%s kernel: [12.3] task runc:4711 blocked for more than 120 seconds.\n' "$(date -u +%FT%TZ)" >>"$hosts/h1/var/log/e2e-kernel.log"
  check "what it finds in the kernel's log leads to a Repair by the right rule" timed "from a line in the kernel's log to a Repair" \
    within 60 repair_says h1 kernel '.spec.signs[0].type == "KernelDeadlock" and .status.blockedBy.reason == "ObserveOnly"'
  case_others() {
    local name signs
    has_others || return 1
    for name in $(all_hosts); do
      [[ $name != h1 ]] || continue
      signs=$(signs_of "$name") || return 1
      echo "$name: $signs"
      [[ -z $signs ]] || return 1
    done
  }
  check "no other host has a sign" case_others
  in_host h1 systemctl stop npd
  npd_start h1
  check "the Repair ends when the detector says that all is well" within 60 repair_says h1 kernel '.status.phase == "Recovered"'
  in_host h1 systemctl stop npd
  check "no container was harmed by it" containers_unharmed
  no_repair_policy
}

# --- a package that the agent can't put right by itself -----------------------------------------------------------------------------------
# The agent puts a package right five times an hour. Then something seems to fight it, so it leaves it alone and says so.
is_contested() { says runtime DriftContested; }
has_config() { in_host h1 test -e /etc/containerd/config.toml; }
has_config_or_is_contested() { has_config || is_contested; }
contest_runtime() {
  local i
  for i in {1..7}; do
    in_host h1 rm -f /etc/containerd/config.toml
    within 30 has_config_or_is_contested || return 1
    ! is_contested || return 0
  done
  return 1
}
# systemd doesn't start a unit again that was started five times within an hour, here.
limit_starts() {
  in_host h1 sh -c 'mkdir -p /run/systemd/system/containerd.service.d
    printf "[Unit]\nStartLimitIntervalSec=1h\n" >/run/systemd/system/containerd.service.d/limit.conf
    systemctl daemon-reload
    for i in 1 2 3 4 5 6 7 8; do systemctl restart containerd; done
    systemctl is-failed containerd'
}
unlimit_starts() { in_host h1 sh -c 'rm -rf /run/systemd/system/containerd.service.d && systemctl daemon-reload'; }
story_recover() {
  good_set
  check "nothing else is under way" within 120 rollout_is Complete
  check "the agent gives up a package that is damaged again and again" contest_runtime
  check "containerd reaches its start limit, and stays down" limit_starts
  repair_policy Act <<'YAML'
  - name: runtime
    when: [{type: PackagesReady, forSeconds: 5}]
    workflow: [{step: RecoverPackage, slot: runtime, timeoutSeconds: 120, verifySeconds: 5}]
YAML
  check "a Repair recovers it" timed "a containerd in its start limit is recovered" \
    within 240 repair_says h1 runtime '.status.phase == "Recovered" and .status.orders > 0'
  check "containerd runs, with its configuration" in_host h1 sh -c 'systemctl is-active containerd && test -e /etc/containerd/config.toml'
  check "no container was harmed by it" containers_unharmed
  no_repair_policy
  unlimit_starts
  check "all machines are well" within 60 running_machines "$count"
}

# --- a reboot by the agent ----------------------------------------------------------------------------------------------------------------
# With --keep-unit, systemd-nspawn ends when its host reboots, so the story starts it again. The inhibitor stands for that of a kubelet.
story_reboot() {
  repair_policy Act <<'YAML'
  - name: reboot
    when: [{type: KernelDeadlock}]
    workflow: [{step: Reboot, timeoutSeconds: 400, verifySeconds: 5}]
YAML
  shorten_shutdown h1
  in_host h1 systemd-run --quiet --unit=e2e-stop --property='ExecStop=/usr/bin/touch /var/lib/e2e-stopped' \
    systemd-inhibit --what=shutdown --mode=delay --who=e2e-inhibitor sleep infinity
  is_inhibited() { in_host h1 systemd-inhibit --list --no-pager | grep e2e-inhibitor; }
  check "a service holds an inhibitor" within 30 is_inhibited
  kubectl_admin annotate machine.endstate.dev "$(machine_on h1)" endstate.dev/remediate-machine=reboot >/dev/null
  is_down() { ! is_running h1; }
  check "the agent reboots its host" within 300 is_down
  check "the service's ExecStop has run before" test -e "$hosts/h1/var/lib/e2e-stopped"
  host_off h1 || true
  host_on h1
  case_logind() { in_host h1 journalctl --directory=/var/log/journal --no-pager -u systemd-logind | grep 'Delay lock is active'; }
  check "logind has waited for the inhibitor" case_logind
  check "the Repair has recovered it" within 240 repair_says h1 reboot '.status.phase == "Recovered"'
  no_repair_policy
  counts_again() { in_host h1 pgrep -f 'e2e-counter'; }
  check "its containers run again" within 120 counts_again
  pids=$(counter_pids)
  for name in $(all_hosts); do in_host "$name" sh -c ': >/var/lib/e2e/log'; done # h1 has begun again
}

# --- baseboard management controllers -----------------------------------------------------------------------------------------------------
# The emulator (redfish/wrapper.py) says what it has done to a host's power, and this does it to the host.
follow_power() {
  local next=0 name state
  local -a lines
  while sleep 0.3; do
    mapfile -t lines <"$RUN_DIR/redfish/power"
    for (( ; next < ${#lines[@]}; next++)); do
      read -r name state <<<"${lines[next]}"
      say "BMC: $name $state"
      case $state in
        Off) host_off "$name" || true ;;
        On) host_on "$name" || true ;;
      esac
    done
  done
}
redfish_up() {
  local port=$((PORT_BASE + 96)) name
  ! is_running redfish || return 0
  rm -rf "$RUN_DIR/redfish"
  mkdir "$RUN_DIR/redfish"
  touch "$RUN_DIR/redfish"/{power,requests,sessions}
  # shellcheck disable=SC2046 # a list
  start_process redfish "$cache/redfish/bin/python" e2e/hosts/redfish/wrapper.py --port "$port" --folder "$RUN_DIR/redfish" $(all_hosts)
  await_process redfish 30 curl -sf --max-time 2 "http://127.0.0.1:$port/redfish/v1/" || return 1
  follow_power >"$RUN_DIR/redfish/follower.log" 2>&1 7>&- & # 7 is the run's lock
  power_follower=$!
  kubectl_admin create secret generic bmc --from-literal=username=admin --from-literal=password=e2e >/dev/null
  for name in $(all_hosts); do give_bmc "$name" "http://127.0.0.1:$port"; done
}
# All hosts here have the UUID of this machine, so their serial numbers tell them apart.
give_bmc() { # HOST ADDRESS
  local system
  system=$(printf '00000000-0000-4000-8000-%012d' "${1#h}")
  kubectl_admin patch host "$1" --type merge -p "$(jq -n --arg name "$1" --arg address "$2" --arg system "$system" '
    {spec: {hardware: {serialNumber: "e2e-\($name)"}, bmc: {address: $address, systemID: $system, secretRef: {name: "bmc"}}}}')" >/dev/null
}
redfish_down() {
  [[ -z ${power_follower:-} ]] || kill "$power_follower" 2>/dev/null || true
  stop_processes 5 redfish
}
bmc_behaves() { # JSON: see redfish/wrapper.py
  printf '%s\n' "$1" >"$RUN_DIR/redfish/control.part"
  mv "$RUN_DIR/redfish/control.part" "$RUN_DIR/redfish/control.json"
}
bmc_says() { [[ $(kubectl_admin get host "$1" -o jsonpath='{.status.bmc.reason}') == "$2" ]]; } # HOST REASON

# Nothing of the host answers. Its agent counts as silent after three minutes.
story_hung() {
  check "the BMCs answer" redfish_up
  check "the BMC has passed its check" kubectl_admin wait host h1 --for=jsonpath='{.status.bmc.check.reason}'=Ready --timeout=60s
  bmc_behaves '{"sessions": true, "busy": 10, "delay": 0.5}' # as slow ones do, and with sessions
  repair_policy Act <<'YAML'
  - name: hung
    when: [{type: NodeReady, forSeconds: 5}, {type: AgentAlive, forSeconds: 5}]
    workflow: [{step: Reboot, timeoutSeconds: 240, verifySeconds: 5}]
YAML
  ip link set vb-h1 down
  check "a host that hangs gets a Repair" within 330 repair_says h1 hung '.status.order.startTime != null'
  bmc_behaves '{"sessions": true, "busy": 5, "delay": 0.5}'
  case_cycled() { grep -x 'h1 On' "$RUN_DIR/redfish/power" && node_ready True && running_machines "$count"; }
  check "its BMC switches it off and on, and it is Ready within 2 minutes" timed "a hung host, from its order to a ready node" \
    within 120 case_cycled
  check "the Repair has recovered it" within 60 repair_says h1 hung '.status.phase == "Recovered"'
  case_once() { has_others && diff <(printf 'h1 Off\nh1 On\n') "$RUN_DIR/redfish/power"; }
  check "it was switched off once, and no other host was" case_once
  check "no session is left open" within 30 test ! -s "$RUN_DIR/redfish/sessions"
  no_repair_policy
  counts_again() { in_host h1 pgrep -f 'e2e-counter'; }
  check "its containers run again" within 120 counts_again
  pids=$(counter_pids)
  for name in $(all_hosts); do in_host "$name" sh -c ': >/var/lib/e2e/log'; done # h1 has begun again
}

# The address of the host's BMC leads to that of another machine now. Only the agent is silent, so all else must stay as it is.
story_mismatch() {
  local requests power
  check "the BMCs answer" redfish_up
  bmc_behaves '{"serial": {"h1": "of-another-machine"}}'
  requests=$(wc -l <"$RUN_DIR/redfish/requests") power=$(<"$RUN_DIR/redfish/power")
  repair_policy Act <<'YAML'
  - name: silent
    when: [{type: AgentAlive, forSeconds: 5}]
    workflow: [{step: Reboot, timeoutSeconds: 60, verifySeconds: 5}]
YAML
  in_host h1 systemctl stop endstate-agent
  check "a BMC of another machine is recognized" within 330 bmc_says h1 BmcMismatch
  check "and a person is called" within 120 repair_says h1 silent '.status.phase == "NeedsHuman"'
  case_only_read() { ! tail -n "+$((requests + 1))" "$RUN_DIR/redfish/requests" | grep -v '^GET '; }
  check "it was asked, and nothing else" case_only_read
  case_no_change() { [[ $(<"$RUN_DIR/redfish/power") == "$power" ]]; }
  check "no power was switched" case_no_change
  in_host h1 systemctl start endstate-agent
  check "the Repair ends when the agent is back" within 90 repair_says h1 silent '.status.phase == "Recovered"'
  check "no container was harmed by it" containers_unharmed
  no_repair_policy
  bmc_behaves '{}'
}
