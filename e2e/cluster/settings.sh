# shellcheck shell=bash
# Settings of hosts, and the distribution's patches: each good one reaches all hosts, and each bad one stops at the canary. To be sourced by
# run.sh.
# shellcheck disable=SC2154 # variables of lib.sh and gateways.sh

workers=machineset/prod-workers
setting() { plugin settings "$1" "$workers" "${@:2}"; }
rolls_out() { setting "$@" && plugin rollout status "$workers" --timeout "${rollout_seconds:-240}s"; }
workers_status() { kubectl_admin get machinesets.endstate.dev prod-workers -o json | jq -c .status; }
canary_pauses() { edit_pool ".rollout.steps = [{name: \"canary\", updated: 1, pause: $1}]"; }
shorten_canary_pause() { canary_pauses '{type: "Duration", seconds: 2}'; }

# is_rejected_for CAUSE SETTING...: one machine has tried it, and is back.
is_rejected_for() {
  setting "${@:2}" || return
  ! plugin rollout status "$workers" --timeout 240s && within 120 has_rolled_back &&
    workers_status | jq -e --arg cause "$1" '.rejectedRevisions[-1] | .step == "canary" and (.message | test($cause))'
}
has_rolled_back() { workers_status | jq -e '.rollout.phase == "RolledBack" and .readyReplicas == .replicas'; }
containers() {
  kubectl_probes get pods -l 'app in (web, webhook)' -o json | jq -r '.items[].status.containerStatuses[].containerID' | sort
}
kept_its_pods() { diff "$RUN_DIR/containers.txt" <(containers); }
on_each_host() {
  local name
  for name in "${servers[@]}"; do in_host "$name" "$@" || return; done
}

pulls_privately() {
  local name
  for name in "${servers[@]}"; do
    kubectl_probes run "$1-$name" --image "$private_image" --image-pull-policy Always --restart Never \
      --overrides "{\"spec\":{\"nodeName\":\"$name\"}}" -- entrypoint-tester &&
      kubectl_probes wait --for jsonpath='{.status.phase}'=Succeeded "pod/$1-$name" --timeout 60s || return
  done
}
tells_no_password() {
  local name
  {
    kubectl_admin get endstate,events -A -o yaml && kubectl_admin logs -n endstate-system -l app.kubernetes.io/name --tail -1 &&
      kubectl_prod get hostassignments,events -A -o yaml || return
    for name in "${servers[@]}"; do in_host "$name" sh -c 'journalctl --no-pager; cat /var/lib/endstate/journal.json' || return; done
  } >"$RUN_DIR/told.txt"
  ! grep s3cret "$RUN_DIR/told.txt"
}
is_copied_for_hosts() { [[ $(kubectl_prod get secrets -n kube-system -o name | grep -c endstate-host-) == "$1" ]]; }

story_settings() {
  local private_image=$private_registry/e2e-test-images/agnhost:2.56
  local -a login=(--username hosts --password-stdin --probe-image "$private_image")
  local -a private=("$private_registry" --ca-file "$site/pki/private.crt")
  start_proxy
  start_private_registry
  shorten_canary_pause
  containers >"$RUN_DIR/containers.txt"

  check "a wrong password stops at the canary" \
    is_rejected_for '401|[Uu]nauthorized' registry "${private[@]}" "${login[@]}" <<<s3cret-but-wrong
  check "a registry with a password and its own CA is one command" rolls_out registry "${private[@]}" "${login[@]}" <<<"$registry_password"
  check "pods pull from it on each host" pulls_privately direct
  check "the same command again changes nothing" \
    grep "prod-workers unchanged" <(setting registry "${private[@]}" "${login[@]}" <<<"$registry_password")

  check "a wrong proxy stops at the canary" is_rejected_for proxyconnect proxy "http://$net.1:9" --probe-image "$private_image"
  only_by_proxy "${servers[@]}"
  check "a proxy with a password is one command" rolls_out proxy "http://$proxy" "${login[@]}" <<<"$proxy_password"
  check "pods pull through it" pulls_privately proxied
  check "no password is in an object, an event or a log" tells_no_password

  check "a sysctl is set" rolls_out sysctl net.ipv4.tcp_keepalive_time=777
  on_each_host sysctl -qw net.ipv4.tcp_keepalive_time=1
  on_each_host sh -c 'echo "# a toolkit has been here" >>/etc/containerd/config.toml'
  check "and restored" within 60 on_each_host grep -x 777 /proc/sys/net/ipv4/tcp_keepalive_time
  check "a toolkit's edit of config.toml stays" on_each_host grep toolkit /etc/containerd/config.toml
  echo 'not toml' >"$RUN_DIR/broken.toml"
  check "a drop-in that breaks containerd stops at the canary" \
    is_rejected_for containerd.service file /etc/containerd/conf.d/99-gpu.toml --from "$RUN_DIR/broken.toml" --restart containerd
  check "it is removed" rolls_out remove "$(slot_like file-)"
  check "none of all this has restarted a container" kept_its_pods

  story_patches
  open_direct_ways
  setting remove proxy
  check "the proxy and the registry are taken away" rolls_out remove "$(slot_like registry-)"
  check "no password is left on a host" \
    within 60 on_each_host sh -c '! grep -rs s3cret /etc/containerd /etc/endstate /var/lib/endstate/generations'
  check "nor in the cluster" within 30 is_copied_for_hosts 0
  check "the canary of all these mistakes doesn't count as flapping" none_flaps
}
slot_like() {
  kubectl_admin get machinesets.endstate.dev prod-workers -o json | jq -r '.spec.template.spec.packages[].name' | grep "^$1"
}

waits_for() { workers_status | grep -E "$1"; }
has_package() { on_each_host sh -c "dpkg-query -W -f '\${Version} \${db:Status-Status}\n' $1 | grep -x '$2 installed'"; }
story_patches() {
  empty_repository bookworm
  publish_deb bookworm site-tool 1 dpkg
  containers >"$RUN_DIR/containers.txt"
  check "hosts with nothing to patch take the edit" rolls_out patches --upgrade Security
  check "and aren't drained" kept_its_pods

  # shellcheck disable=SC2016 # Perl's variable
  on_each_host systemd-run -q --unit holds-dpkg perl -MFcntl -e \
    'open F, ">>/var/lib/dpkg/lock-frontend"; $lock = pack "s x30", F_WRLCK; fcntl F, F_SETLKW, $lock; sleep'
  on_each_host sh -c 'mount -t tmpfs -o size=2m boot /boot && head -c 1500k /dev/zero >/boot/initrd.img'
  setting patches --install site-tool
  check "a locked package manager is named in the set's status" within 90 waits_for "Could not get lock"
  on_each_host systemctl stop holds-dpkg
  check "and so is a full /boot" within 120 waits_for "/boot has 0 MiB free"
  check "no host was drained for that" kept_its_pods
  on_each_host umount /boot
  check "with the causes gone, the rollout goes on" plugin rollout status "$workers" --timeout 400s
  check "each host has the package" has_package site-tool 1

  publish_deb bookworm site-tool 2 dpkg 'echo this patch is broken; exit 1'
  check "a patch that fails stops at the canary" is_rejected_for "PatchFailed.*site-tool" patches --upgrade Security
  check "the other host doesn't have it" \
    test "$(for name in "${servers[@]}"; do in_host "$name" dpkg-query -W site-tool; done | grep -c '2$')" = 1
  on_each_host dpkg --purge site-tool
  setting remove patches
}
