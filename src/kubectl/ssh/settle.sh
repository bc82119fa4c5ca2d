#!/bin/sh
# Changes what stands in the way of Kubernetes on a server as it was installed. It follows setup.sh in one script. --skip-check leaves out
# each settle_NAME by its name. A second run changes nothing.
# shellcheck disable=SC2154 # the values and functions of setup.sh

settle_host() {
  for name in nftables swap firewall networkd; do
    is_skipped $name || "settle_$name" || die "$name: it can't be set up. Do that, and give --skip-check $name; the token wasn't used"
  done
  ! grep -qs '^APT::Periodic::Unattended-Upgrade *"[1-9]' "$root"/etc/apt/apt.conf.d/* ||
    say "warning: unattended-upgrades restarts services outside of all budgets: turn it off, and use 'settings patches'"
}

# Without swap.target, no swap comes back at a boot: not from fstab, a GPT partition or zram.
settle_swap() {
  grep -qs -e '^/.* \(file\|partition\)' -e '^[^#]*\sswap\s' "$root/proc/swaps" "$root/etc/fstab" || return 0
  swapoff -a && systemctl -q mask swap.target && say "note: swap is off for good; 'systemctl unmask swap.target' undoes that"
}

# Host ports of pods need it.
settle_nftables() {
  if [ -x "$root/usr/sbin/nft" ] || [ -x "$root/usr/sbin/iptables" ]; then return; fi
  if has apt-get; then
    proxied apt-get update
    proxied apt-get -y install nftables -o DPkg::Lock::Timeout=600
  else
    proxied dnf -y install nftables
  fi >/dev/null 2>&1 && say "note: nftables was installed"
}

# At its start, systemd-networkd would remove the routes and rules of the pod network.
settle_networkd() {
  [ -f "$root/etc/systemd/networkd.conf" ] || [ -d "$root/run/systemd/netif" ] || return 0
  mkdir -p "$root/etc/systemd/networkd.conf.d" &&
    printf '[Network]\nManageForeignRoutes=no\nManageForeignRoutingPolicyRules=no\n' >"$root/etc/systemd/networkd.conf.d/50-endstate.conf"
}

# BGP, MetalLB, the kubelet, kube-proxy's health, node ports, and IP-in-IP; for a member also etcd, the API server and VRRP. They are opened
# where the host has its address. The interfaces of pods are those of the catalog's network. A stopped firewall comes back at a boot.
settle_firewall() {
  ports="179/tcp 7946/tcp 7946/udp 10250/tcp 10256/tcp 30000-32767/tcp 30000-32767/udp${is_member:+ 2379-2380/tcp 6443/tcp}"
  protocols="4${is_member:+ 112}"
  policy=$root/etc/firewalld/policies/endstate.xml
  if [ -L "$root/run/systemd/units/invocation:firewalld.service" ]; then
    # A new policy needs a reload, which would interrupt a running node's pod network.
    if [ -f "$policy" ]; then
      open_firewalld firewall-cmd --permanent && open_zone firewall-cmd
    else
      ! systemctl -q is-active kubelet && open_firewalld firewall-cmd --permanent && firewall-cmd -q --reload
    fi
  elif [ -L "$root/etc/systemd/system/multi-user.target.wants/firewalld.service" ]; then
    open_firewalld firewall-offline-cmd
  elif grep -qs ^ENABLED=yes "$root/etc/ufw/ufw.conf"; then
    open_ufw >/dev/null
  else
    return 0
  fi && say "note: the firewall now lets in $ports, and all of the pods"
}
own_link() { ip -o -4 address show to "$address" | awk '{ print $2; exit }'; }
# shellcheck disable=SC2046,SC2086 # lists
open_zone() {
  "$@" -q --zone="$zone" $(printf ' --add-port=%s' $ports) && "$@" -q --zone="$zone" $(printf ' --add-protocol=%s' $protocols)
}
# A policy has no effect on an interface that is in its zone only by default.
open_firewalld() {
  zone=$("$1" --get-zone-of-interface "$(own_link)" 2>/dev/null) ||
    { zone=$("$1" --get-default-zone) && "$@" -q --zone="$zone" --add-interface="$(own_link)"; } || return
  open_zone "$@" || return
  for link in kube-bridge tun-+; do "$@" -q --zone=trusted --add-interface=$link || return; done
  [ -f "$policy" ] || "$@" -q --new-policy=endstate || return
  for rule in add-ingress-zone="$zone" add-egress-zone=trusted set-target=ACCEPT; do "$@" -q --policy=endstate "--$rule" || return; done
}
# Its commands know neither protocol.
open_ufw() {
  rules=$root/etc/ufw/before.rules
  for port in $ports; do ufw allow in on "$(own_link)" proto "${port#*/}" to any port "$(say "${port%/*}" | tr - :)" || return; done
  for number in $protocols; do
    rule="-A ufw-before-input -i $(own_link) -p $number -j ACCEPT"
    grep -qxFe "$rule" "$rules" || { sed -i "/^:ufw-not-local /a $rule" "$rules" && ufw reload; } || return
  done
  for link in kube-bridge tun-+; do ufw allow in on $link || return; done
  ufw route allow in on kube-bridge && ufw route allow out on kube-bridge
}
