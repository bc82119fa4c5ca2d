#!/bin/sh
# Checks a host, installs endstate-agent and enrols it. `kubectl endstate enrol` prints this file and settle.sh without their comments,
# in one pair of braces, so that a script that is cut off does nothing (script.cpp). Before them come these values, and then a call of main:
#
#   host, host_uid    the Host's name and uid
#   enrolment         the input of `endstate-agent --enrol`. It has the token, so it is only ever given to printf, which is built in
#   made, expires     when the script was made, and when the token expires, in seconds since 1970
#   allowed           the value of allow-url
#   keeps_allowed     not empty: no flag gave that value, so that of an earlier enrolment stays
#   skipped           the names of checks, between blanks
#   address           of the Host
#   is_member         not empty if it may become a member of a control plane
#   proxy             the text of proxy.env (apis/v1alpha1/proxy.hpp), or nothing
#   patience          how many seconds the network and the clock may need after a boot
#   agent_url, agent_sha256; without a URL, the function `bundle` prints the agent's bundle in Base64
#
# User data has room for 16 KB. Problems are lines that begin with "error: ", and the last line of a success begins with "enrolled as":
# ssh.cpp reads them. Lines that begin with "warning: " or "note: " are shown, too.
# ENDSTATE_ROOT is a folder that is taken for the host's /, in tests.
# shellcheck disable=SC2154 # the values above
set -u
umask 022
export LC_ALL=C PATH="$PATH:/usr/local/sbin:/usr/sbin:/sbin"
root=${ENDSTATE_ROOT:-} work='' agent='' failed=''
conf=$root/etc/endstate/agent.conf
identity=$root/var/lib/endstate/identity

say() { printf '%s\n' "$*"; }
die() {
  say "error: $*" >&2
  exit 1
}
has() { command -v "$1" >/dev/null 2>&1; }
is_skipped() { case " $skipped " in *" $1 "*) ;; *) return 1 ;; esac }
# problem CHECK TEXT
problem() {
  is_skipped "$1" && return
  say "error: $1: $2" >&2
  failed=1
}

check_systemd() {
  [ -d "$root/run/systemd/system" ] || problem systemd "systemd doesn't run here: use a system that boots with it"
}

check_cgroups() {
  missing=''
  for name in cpu cpuset memory pids; do
    if [ -f "$root/sys/fs/cgroup/cgroup.controllers" ]; then
      grep -qw $name "$root/sys/fs/cgroup/cgroup.controllers"
    else
      grep -q "^${name}[[:space:]].*1\$" "$root/proc/cgroups" 2>/dev/null
    fi || missing="$missing $name"
  done
  [ -z "$missing" ] || problem cgroups "the kubelet needs the controllers$missing: boot with cgroup_enable=NAME for each"
  [ -f "$root/sys/fs/cgroup/cgroup.controllers" ] ||
    say "warning: kubelets from 1.35 on refuse this host's cgroup v1: boot with systemd.unified_cgroup_hierarchy=1"
}

# It becomes the Node's address.
check_address() {
  case $address in
    *[!0-9.]*) problem address "the Host needs an IPv4 address, not $address; ~/.ssh/config may have another" ;;
    *) ! grep -qs . "$root/proc/net/fib_trie" || grep -A 1 -e "-- $address\$" "$root/proc/net/fib_trie" | grep -q LOCAL ||
      problem address "no interface has $address: give the Host its own address; ~/.ssh/config may have another" ;;
  esac
}

# `setenforce 0` lasts only until the next boot.
check_selinux() {
  [ -e "$root/sys/fs/selinux/enforce" ] || return 0
  ! grep -qs -e ^1 -e ^SELINUX=enforcing "$root/sys/fs/selinux/enforce" "$root/etc/selinux/config" ||
    problem selinux "it forbids the programs of packages: make it permissive, also in /etc/selinux/config"
}

enrolled_as() { sed -n "s/.*\"$1\": *\"\([^\"]*\)\".*/\1/p" "$identity/enrolment.json" 2>/dev/null; }
enrols_again() { grep -qsF "\"$host_uid\"" "$identity/enrolment.json"; }

# Those of the kubelet and kube-proxy. On a host that enrols again, they are its own.
check_ports() {
  ! enrols_again || return 0
  used=''
  for port in 10248 10249 10250 10256; do
    ! grep -qs ":$(printf %04X $port) [0-9A-F]*:0000 0A " "$root/proc/net/tcp" "$root/proc/net/tcp6" || used="$used $port"
  done
  [ -z "$used" ] || problem ports "in use:$used. Stop what listens there (ss -ltnp); to adopt a running node, give --skip-check ports"
}

# The check `claimed` can't be skipped. A Host that was restored with another uid has its former namespace and name.
check_identity() {
  [ -f "$identity/enrolment.json" ] && ! enrols_again || return 0
  was_in=$(enrolled_as namespace) was=$(enrolled_as host)
  if [ -n "$(ls "$root/var/lib/endstate/current" 2>/dev/null)" ] &&
    [ "${enrolment#*"\"namespace\":\"$was_in\",\"host\":\"$was\""}" = "$enrolment" ]; then
    problem claimed "this server is Host $was_in/$was and has a Machine's packages, so it can't become another Host"
  else
    problem identity "this server has the identity of Host $was_in/$was. Give --skip-check identity only if that is deleted, or was cloned"
  fi
}

check_ca() {
  case $allowed in *https://*) ;; *) return ;; esac
  grep -qs '^ *artifact-ca' "$conf" && return
  for file in ssl/certs/ca-certificates.crt pki/tls/certs/ca-bundle.crt ssl/ca-bundle.pem ssl/cert.pem; do
    [ ! -s "$root/etc/$file" ] || return 0
  done
  problem ca "there are no CA certificates for downloads by https: install the package ca-certificates"
}

# Makes the folder `work` where programs can run. Packages run from /var/lib/endstate.
make_work() {
  for folder in /var/lib/endstate /var/lib /usr/local /run; do
    [ -d "$root$folder" ] || continue
    work=$(mktemp -d "$root$folder/.endstate.XXXXXX") || die "can't write to $folder"
    : >"$work/try" && chmod 700 "$work/try" && [ -x "$work/try" ] && return
    rm -rf "$work"
    [ -n "${told:-}" ] || problem noexec "programs can't run from $folder: mount it without noexec"
    told=1
  done
  die "there is no folder from which the agent can run"
}

download() {
  if has curl; then
    curl -fsSL --connect-timeout 20 --max-time 600 "$agent_url"
  elif has wget; then
    wget -q -T 60 -O - "$agent_url"
  elif has python3; then
    python3 -c 'import sys, urllib.request as r; sys.stdout.buffer.write(r.urlopen(sys.argv[1], timeout=60).read())' "$agent_url"
  else
    say "this host has no curl, wget or python3; without --agent-url, the script contains the agent" >&2
    return 1
  fi
}
# patiently COMMAND: repeats it while the host may still be starting.
patiently() {
  until "$1"; do
    [ "$patience" -gt 0 ] || return 1
    patience=$((patience - 10))
    sleep 10
  done
}
# The agent's calls of the API server never go through the proxy.
proxied() (
  eval "$proxy"
  export http_proxy https_proxy no_proxy
  "$@"
)
fetch() { proxied download >"$work/bundle" 2>"$work/why"; }
# A minimal RHEL has no tar.
extract() { if has tar; then tar -xzof "$work/bundle" -C "$work"; else python3 -m tarfile -e "$work/bundle" "$work"; fi; }

said() { tail -n 1 "$work/why"; }

# Sets `agent` if the bundle's program runs here.
unpack() {
  if [ -z "$agent_url" ]; then
    bundle | base64 -d >"$work/bundle" || die "can't store the agent in $work: is the disk full?"
  elif ! patiently fetch; then
    problem agent "can't download it from --agent-url: $(said)"
    return
  fi
  sum=$(sha256sum <"$work/bundle" | cut -c 1-64)
  if [ "$sum" != "$agent_sha256" ]; then
    problem agent "its bundle has the SHA-256 $sum, not $agent_sha256: check --agent-url and --agent-sha256"
  elif ! extract 2>"$work/why" || [ ! -f "$work/lib/systemd/system/endstate-agent.service" ]; then
    problem agent "can't unpack it; it needs tar and gzip, or python3, and this version's bundle. $(said)"
  elif why=$("$work/bin/endstate-agent" --version 2>&1); then
    agent=$work/bin/endstate-agent
    why=$("$agent" --check-modules --root "$root/" 2>&1) || problem modules "${why#*: }"
  else
    # e_machine of the ELF header
    case $(od -An -j18 -N1 -tu1 "$work/bin/endstate-agent" | tr -d ' ')-$(uname -m) in
      62-x86_64 | 183-aarch64) problem agent "it doesn't start; it needs glibc 2.34 or newer: $why" ;;
      *) problem architecture "the agent isn't built for $(uname -m): give --agent a bundle that is" ;;
    esac
  fi
}

# Sets `unreachable`, and `off`: how many seconds the clock is ahead. The API server's time is right whenever the script runs.
ask_server() {
  unreachable='' answer=''
  if [ -n "$agent" ]; then
    answer=$(printf %s "$enrolment" | "$agent" --enrol - --check-server 2>"$work/why") || unreachable=$(said)
  fi
  now=$(date +%s)
  off=$((now - ${answer:-$((now < made ? made : now))}))
  { [ -z "$unreachable" ] || is_skipped server; } && { [ "${off#-}" -le 30 ] || is_skipped clock; }
}
check_server() {
  patiently ask_server
  [ -z "$unreachable" ] || problem server "${unreachable#*agent: }. Check the firewall, --server and --tls-server-name"
  [ "${off#-}" -le 30 ] ||
    problem clock "it differs by ${off#-} s from the meta cluster's: set it, and run timedatectl set-ntp true"
  [ "${answer:-0}" -lt "$expires" ] || problem token "it has expired: run 'kubectl endstate enrol $host' again; --ttl gives it more time"
}

# put FROM TO: a copy gets the SELinux label of its folder, and renaming it leaves a running program alone.
put() { mkdir -p "${2%/*}" && drop "$2.new" && cp -R "$1" "$2.new" && { [ ! -d "$2" ] || drop "$2"; } && mv -f "$2.new" "$2"; }
drop() { "$work/bin/endstate-agent" --remove "$@"; }

# The agent joins lines of the same option only if they follow each other, so ours goes before the host's own.
configure() {
  mkdir -p "${conf%/*}" && touch "$conf" && cp -p "$conf" "$conf.new" || return
  mark='# kubectl endstate enrol replaces the next line.'
  before=$(sed -n "/^$mark/{n;s/^allow-url = //p;}" "$conf")
  [ -z "$keeps_allowed" ] || allowed=${before:-$allowed}
  [ "${before:-$allowed}" = "$allowed" ] || say "note: allow-url was $before"
  {
    grep -q '^ *follow-redirects' "$conf" || say 'follow-redirects = true'
    ours="allow-url = $allowed" awk -v mark="$mark" '
      function add() { print mark; print ENVIRON["ours"]; added = 1 }
      $0 == mark { getline; next }
      !added && /^[ \t]*(allow-url|\[)/ { add() }
      { print }
      END { if (!added) add() }' "$conf"
  } >"$conf.new" && mv -f "$conf.new" "$conf"
}

write_proxy() (
  [ -z "$proxy" ] || { mkdir -p "${conf%/*}" && umask 077 && rm -f "${conf%/*}/proxy.env" && say "$proxy" >"${conf%/*}/proxy.env"; }
)

install_agent() {
  # Those of a reset that was given up.
  rm -f "$root"/var/lib/endstate/resetting "$root"/var/lib/endstate/reset-confirmed
  agent=$root/usr/bin/endstate-agent
  if [ -x "$agent" ] && [ ! -e "$root/usr/local/bin/endstate-agent" ]; then
    say "the agent of the installed package is kept"
    return
  fi
  agent=$root/usr/local/bin/endstate-agent
  for part in lib/endstate share/doc/endstate-agent bin/endstate-agent; do
    put "$work/$part" "$root/usr/local/$part" || return
  done
  put "$work/lib/systemd/system/endstate-agent.service" "$root/etc/systemd/system/endstate-agent.service"
}

main() {
  [ -n "$root" ] || [ "$(id -u)" = 0 ] || die "run this script as root"
  trap 'rm -rf "$work"' EXIT
  trap 'exit 1' INT TERM
  # If the connection is lost, the script goes on: a host that has enrolled must run its agent.
  trap '' HUP PIPE
  for check in systemd cgroups address selinux ports identity ca; do "check_$check"; done
  make_work
  unpack
  check_server
  [ -z "$failed" ] || die "nothing was changed, and the token wasn't used"
  [ -n "$agent" ] || die "the agent can't run here"

  settle_host
  write_proxy || die "can't write proxy.env"
  install_agent || die "can't install the agent into /usr/local"
  configure || die "can't write $conf"
  sync "$agent" "$conf" "${agent%/bin/*}"/lib/endstate/*
  { systemctl daemon-reload && systemctl -q enable endstate-agent; } || die "can't enable its unit"
  result=$(printf %s "$enrolment" | "$agent" --enrol - --root "${root:-/}" --config "$conf" --enrol-timeout-seconds 120 2>&1)
  status=$?
  # Also without a certificate: the service goes on asking for it.
  systemctl restart endstate-agent || die "the agent doesn't start: see 'journalctl -u endstate-agent'"
  result=$(say "$result" | tail -n 1)
  [ $status = 0 ] || die "${result#*agent: }"
  say "$result"
}
