# shellcheck shell=bash
# The story of a system upgrade, which needs a reboot. To be sourced after stories.sh.
#
# A container that reboots ends, so this script plays the firmware and starts it again. All hosts run the kernel of this machine.
# shellcheck disable=SC2034,SC2154 # variables of run.sh and of the other parts

# system_package NAME VERSION FILE: installs this empty file. Its probe succeeds only in a later boot, because /run is empty then.
system_package() {
  local work sha
  work=$(mktemp -d)
  install -D -m 644 /dev/null "$work/$3"
  sha=$(archive "$1-$2" "$work")
  rm -rf "$work"
  package "$1-$2" "$1" "$2" "$1-$2.tar.gz" "$sha" / <<YAML
  disruption: Reboot
  hooks:
  - {name: installed, point: PostInstall, command: [/usr/bin/touch, /run/e2e-$1]}
  - {name: updated, point: PostUpdate, command: [/usr/bin/touch, /run/e2e-$1]}
  probes: [{name: booted, command: [/usr/bin/test, "!", -e, /run/e2e-$1], periodSeconds: 1, failureThreshold: 2}]
YAML
}
system_set() { # KERNEL-VERSION
  machine_set workers containerd-new "kubelet-$kubelet_new" "${agent_line:-}
      - {name: kernel, versionRef: {name: kernel-$1}}
      - {name: microcode, versionRef: {name: microcode-1}}"
}

# The containers of this lane ignore SIGTERM, so a shutdown would wait 90 s for them.
shorten_shutdown() { # NAME
  in_host "$1" sh -c 'mkdir -p /etc/systemd/system.conf.d &&
    printf "[Manager]\nDefaultTimeoutStopSec=10s\n" >/etc/systemd/system.conf.d/e2e.conf && systemctl daemon-reload'
}

# boot_until PHASE: starts each host that has rebooted, until the rollout has that phase. A line of $boots is a host and its Node's cordon.
boot_until() {
  local name deadline=$((SECONDS + 300))
  : >"$boots"
  until rollout_is "$1"; do
    ((SECONDS < deadline)) || return 1
    for name in $(all_hosts); do
      ! is_running "$name" || continue
      printf '%s %s\n' "$name" "$(kubectl_admin get node "$name" -o jsonpath='{.spec.unschedulable}')" >>"$boots"
      host_off "$name" || true
      host_on "$name"
    done
    sleep 1
  done
}

story_system() {
  local boots=$RUN_DIR/boots
  system_package kernel 1 "boot/vmlinuz-$(uname -r)"
  system_package kernel 2 boot/vmlinuz-9.9.9
  system_package microcode 1 usr/share/e2e-microcode
  for name in $(all_hosts); do shorten_shutdown "$name"; done
  good_set
  check "nothing else is under way" within 120 rollout_is Complete
  system_set 1
  check "two packages that need a reboot are rolled out" timed "a kernel and its microcode, host by host" boot_until Complete
  case_once() { diff <(sort "$boots") <(all_hosts | sed 's/$/ true/'); }
  check "each host was rebooted once, while its Node was cordoned" case_once
  check "all are Ready again" within 60 running_machines "$count"

  system_set 2
  check "a kernel that the host doesn't boot is rolled back" boot_until RolledBack
  case_cause() { kubectl_admin get machineset workers -o jsonpath='{.status.rejectedRevisions}' | grep -F 'not 9.9.9'; }
  check "the set says which kernel runs" case_cause
  case_one_host() { cat "$boots" && [[ $(wc -l <"$boots") == 2 && $(sort -u "$boots" | wc -l) == 1 ]]; }
  check "it has cost one host two reboots" case_one_host
  check "all are Ready again" within 60 running_machines "$count"

  check "the containers run again" within 120 pods_run
  pids=$(counter_pids)
  for name in $(all_hosts); do in_host "$name" sh -c ': >/var/lib/e2e/log'; done # they have begun again
}
