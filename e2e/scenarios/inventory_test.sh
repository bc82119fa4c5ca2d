#!/usr/bin/env bash
# Tests the way from a spreadsheet to enrolled Hosts, with a real API server and the real operator, plugin, script and agent. Machines are
# folders; ssh, sudo and systemctl are stand-ins.
set -euo pipefail
export RUN_DIR=.run/test-inventory PORT_BASE=${TEST_PORT_BASE:-17000} WITHOUT_FLEET=1
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
cd "$ROOT"
work=$RUN_DIR/work sample=manifests/samples/hosts.csv bundle=$BUILD_BIN/endstate-agent-linux-$(published_architecture).tar.gz

down() {
  RUN_DIR=$RUN_DIR hack/down.sh
  rm -rf "$work"
}
down >/dev/null 2>&1
trap down EXIT
hack/up.sh
mkdir -p "$work/bin"
endstate() { "$BUILD_BIN/kubectl-endstate" --kubeconfig "$RUN_DIR/kubeconfig" "$@"; }
prints() { "${@:2}" | tee /dev/stderr | grep -F -- "$1" >/dev/null; } # TEXT COMMAND...
field_is() { [[ $(kubectl_admin get host "$1" -o "jsonpath={$2}") == "$3" ]]; }
# Without the status, which gets the result of the BMC's check meanwhile.
versions() { kubectl_admin get hosts -o json | jq -c '.items[] | [.metadata | .uid, .generation, .labels, .annotations]'; }

# --- hosts import ---
import() { printf '%s\n' "$1" | endstate hosts import - "${@:2}"; }
refuses "a bad row is named" 'row 3: address "10.0.0.300"' import $'name,address\nh1,10.0.0.11\nh2,10.0.0.300'
refuses "the API server checks all rows first" "nothing was written" endstate hosts import "$sample" --bmc-secret "$(printf %0300d 1)"
check "a dry run says what it would do" prints "h4 created (server dry run)" endstate hosts import "$sample" --dry-run=server
check "none of them has written a Host" answers '' versions
printed_hosts_apply() { "$BUILD_BIN/kubectl-endstate" hosts import "$sample" -o yaml | kubectl_admin apply --dry-run=server -f -; }
check "-o yaml needs no cluster, and can be applied" printed_hosts_apply
check "the sample is imported" prints "host.endstate.dev/h4 created" endstate hosts import "$sample" --bmc-secret bmc
check "with its values as text" field_is h3 '.spec.hardware.serialNumber} {.metadata.labels.gpu} {.spec.bmc.secretRef.name' \
  "0047110815 a100 bmc"
kubectl_admin patch host h2 --type=merge -p '{"metadata":{"labels":{"team":"a"}},"spec":{"hardware":{"rack":"r09"}}}' >/dev/null
before=$(versions)
refuses "another's value is kept" "which kubectl-patch has set" endstate hosts import "$sample"
refuses "the address of a Host outside the file is taken" "belongs to Host h1" import $'name,address\nh9,10.0.0.11'
as_a_spreadsheet() { { echo Servers && grep -v h2 "$sample" | tr , '\t'; } | iconv -f utf-8 -t utf-16 | endstate hosts import -; }
check "a spreadsheet's form of it is the same" prints "h4 unchanged" as_a_spreadsheet
check "none of them has changed a Host" test "$(versions)" = "$before"
check "--overwrite changes the value" prints "h2 configured: rack r09 -> r02" endstate hosts import "$sample" --overwrite
check "and keeps what the file doesn't have" field_is h2 '.metadata.labels.team} {.spec.bmc.secretRef.name' "a bmc"

# --- enrol ---
machine() { # ADDRESS
  mkdir -p "$work/$1"/{etc/ssl/certs,var/lib,usr/local,usr/sbin,proc/net,run/systemd/system,sys/fs/cgroup}
  install /dev/null "$work/$1/usr/sbin/nft"
  printf '|-- %s\n   /32 host LOCAL\n' "$1" >"$work/$1/proc/net/fib_trie"
  echo 'cpuset cpu io memory pids' >"$work/$1/sys/fs/cgroup/cgroup.controllers"
  echo CAs >"$work/$1/etc/ssl/certs/ca-certificates.crt"
}
# What the plugin prints is for hosts elsewhere; these are on loopback.
cat >"$work/bin/ssh" <<SSH
#!/bin/sh
[ "\$1" != -G ] || exit 0
echo "\$*" >>"$work/ssh.log"
while [ "\$1" != -- ]; do shift; done
[ -d "$work/\$2" ] || { echo "ssh: connect to host \$2 port 22: No route to host" >&2; exit 255; }
sed '/^enrolment=/s|https://meta.example.com|https://127.0.0.1:$((PORT_BASE + 443))|' | ENDSTATE_ROOT="$work/\$2" sh -c "\$3"
SSH
# shellcheck disable=SC2016 # for the stand-ins
{
  printf '#!/bin/sh\necho "$*" >>"$ENDSTATE_ROOT/systemctl.log"\n' >"$work/bin/systemctl"
  printf '#!/bin/sh\nshift\nexec "$@"\n' >"$work/bin/sudo"
  for name in swapoff apt-get; do printf '#!/bin/sh\necho "${0##*/} $*" >>"$ENDSTATE_ROOT/commands.log"\n' >"$work/bin/$name"; done
}
chmod +x "$work"/bin/*
export PATH=$work/bin:$PATH
enrol() { endstate enrol --server https://meta.example.com "$@"; }
is_enrolled() { field_is "$1" '.status.phase} {.status.identity' "Ready ${2:-1}"; }
is_untouched() { [[ -z $(find "$work/$1"/{usr/local,var/lib} -mindepth 1) && ! -e $work/$1/etc/endstate ]]; }
has() { grep -F -- "$2" "$work/$1"; } # FILE TEXT

h1=10.0.0.11 h2=10.0.0.12 h3=10.0.0.13 h4=h4.example.com
for address in $h1 $h2 $h4; do machine "$address"; done
mkdir "$work/$h1/etc/endstate"
printf 'lease-seconds = 10\nallow-url = ["https://own.example.com/"]\n' >"$work/$h1/etc/endstate/agent.conf"
install -D /dev/stdin "$work/$h2/sys/fs/selinux/enforce" <<<0 # until its next boot
install -D /dev/stdin "$work/$h2/etc/selinux/config" <<<SELINUX=enforcing
sed -i "s/$h2/192.168.0.12/" "$work/$h2/proc/net/fib_trie" # behind NAT
echo '0: 00000000:280A 00000000:0000 0A 0' >"$work/$h2/proc/net/tcp"
echo 'cpu io' >"$work/$h2/sys/fs/cgroup/cgroup.controllers"
rm -r "$work/$h2"/{run/systemd,etc/ssl}
enrol_three() { enrol -l pool --ssh --ssh-option Port=2222 --mirror https://mirror.example.com/k8s | tee "$work/out"; }
refuses "hosts that fail make the command fail" "not done: 2 of 3 Hosts" enrol_three
check "the good one is enrolled all the same" is_enrolled h1
check "one that can't be reached is named" has out "h3: failed: ssh: connect to host $h3"
for name in systemd cgroups address selinux ports ca; do
  check "the check $name has its say" grep -E "^h2: failed:( .*;)? $name: " "$work/out"
done
check "and nothing on that host was changed" is_untouched $h2
check "the agent is installed" "$work/$h1/usr/local/bin/endstate-agent" --version
check "its unit, too" cmp manifests/agent/endstate-agent.service "$work/$h1/etc/systemd/system/endstate-agent.service"
check "it is enabled and started" test "$(<"$work/$h1/systemctl.log")" = $'daemon-reload\n-q enable endstate-agent\nrestart endstate-agent'
options_are() {
  diff <(grep -v '^#' "$work/$h1/etc/endstate/agent.conf") - <<CONF
follow-redirects = true
lease-seconds = 10
allow-url = ["$1"]
allow-url = ["https://own.example.com/"]
CONF
}
check "the host's own options are kept" options_are https://mirror.example.com/k8s/
check "ssh gets the user's options first" has ssh.log "-o Port=2222 -o User=root -o BatchMode=yes"

rm -r "${work:?}/$h2"
machine $h2
cp -a "$work/$h1" "$work/$h3"
refuses "a copy of an enrolled machine is refused" "identity of Host default/h1" enrol h3 --ssh
mkdir -p "$work/$h3/var/lib/endstate/current/kubelet"
refuses "with a Machine's packages, no flag makes it another Host" "can't become another Host" enrol h3 --ssh --skip-check identity,ports
rm -r "$work/$h3/var/lib/endstate"
machine $h3
printf 'Filename Type\n/dev/sda3 partition\n' >"$work/$h2/proc/swaps"
rm "$work/$h2/usr/sbin/nft"
mkdir "$work/$h2/run/systemd/netif"
check "a second run does the rest" prints "left alone: 1 Host" enrol -l pool --ssh
check "h2 is enrolled" is_enrolled h2
check "its swap is turned off" has $h2/commands.log "swapoff -a"
check "also for the next boot" has $h2/systemctl.log "mask swap.target"
check "it gets nftables" has $h2/commands.log "apt-get -y install nftables"
check "networkd leaves the routes of pods alone" has $h2/etc/systemd/networkd.conf.d/50-endstate.conf ManageForeignRoutes=no
check "and h1 only once" is_enrolled h1
check "without a mirror, the publishers are allowed" has $h2/etc/endstate/agent.conf '["https://dl.k8s.io/", '
check "a Host that is named enrols again" prints "h1: enrolled" enrol h1 --ssh --mirror https://other.example.com/ \
  --proxy http://127.0.0.1:9 --no-proxy .example.com
check "its proxy is stored, and wasn't asked for the API server" has $h1/etc/endstate/proxy.env "https_proxy='http://127.0.0.1:9'"
check "and only its mirror has changed" options_are https://other.example.com/

check "the Host has its architecture" field_is h1 '.metadata.labels.kubernetes\.io/arch' "$(published_architecture)"
# The machine says that it has the other processor. Only the bundle with that name runs, and the plugin tries its own first.
[[ $(uname -m) == x86_64 ]] && other=(arm64 aarch64) || other=(amd64 x86_64)
mkdir "$work"/{plugin,broken}
cp "$BUILD_BIN/kubectl-endstate" "$work/plugin/" && cp "$bundle" "$work/plugin/endstate-agent-linux-${other[0]}.tar.gz"
tar -C "$work/broken" -xf "$bundle" && truncate -s 100 "$work/broken/bin/endstate-agent"
tar -C "$work/broken" -czf "$work/plugin/${bundle##*/}" bin lib/systemd
install /dev/stdin "$work/bin/uname" <<<$'#!/bin/sh\necho '"${other[1]}"
BUILD_BIN=$work/plugin check "a host of another architecture gets its own agent" enrol h2 --ssh
rm "$work/bin/uname"
check "and that label" field_is h2 '.metadata.labels.kubernetes\.io/arch' "${other[0]}"

# --- another namespace ---
kubectl_admin create namespace team >/dev/null
row=$'name,address\n'h2,$h2
check "a server that is a Host elsewhere is skipped" prints "h2 skipped: this server is Host default/h2" import "$row" -n team
move_h2() { # FROM TO
  kubectl_admin delete host h2 -n "$1" && import "$row" -n "$2" && enrol h2 -n "$2" --ssh --skip-check identity
}
check "a free Host moves to another namespace" prints "h2: enrolled" move_h2 default team
check "and back" prints "h2: enrolled" move_h2 team default

# --- support ---
install /dev/stdin "$work/bin/journalctl" <<<$'#!/bin/sh\necho "a login with hush-hush at http://me:other@proxy:3128"'
kubectl_admin create secret generic careless --from-literal password=hush-hush
refuses "support names what it couldn't read" "missing: host h9: there is no such Host" endstate support h1 h9 --output "$work/support.tgz"
in_archive() { tar -xOf "$work/support.tgz" --wildcards "*/$1" | grep -F "$2"; }
check "and has the rest" in_archive objects/hosts.jsonl '"name":"h1"'
check "without secrets" in_archive hosts/h1/kubelet.log "a login with REDACTED at http://REDACTED@proxy:3128"
install /dev/stdin "$work/bin/journalctl" <<<$'#!/bin/sh\nexit 1'
refuses "a journal that can't be read is missing" "journalctl has failed" endstate support h1 --output "$work/other.tgz"
refuses "it overwrites no file" "exists" endstate support --output "$work/support.tgz"

# --- scripts and user data ---
run_on_h4() { ssh -- "$h4" sh; }
user_data() { enrol --all --cloud-init --ttl 24h --agent-url "file://$bundle" --output-dir "$work/data"; }
check "user data is written for the Host that is left" prints "h4: $work/data/h4.yaml" user_data
check "it fits, and is private" test -n "$(find "$work/data/h4.yaml" -size -16385c -perm 600)"
lasts_a_day() {
  local end
  end=$(kubectl_admin get secret -o json "endstate-enrol-$(kubectl_admin get host h4 -o 'jsonpath={.metadata.uid}')" |
    jq '.metadata.annotations["endstate.dev/token-expires"] | fromdate - now | floor')
  ((end > 86000 && end <= 86400))
}
check "its token lasts a day" lasts_a_day
check "a second run keeps the token" prints "as before" user_data
sed -n 's/^   //p' "$work/data/h4.yaml" | sed 's/^patience=.*/patience=0/' >"$work/h4.sh"
edited() { sed "$1" "$work/h4.sh" | run_on_h4; }
cut_off() { head -c -2 "$work/h4.sh" | run_on_h4; }
refuses "a script without its last line does nothing" "yntax error" cut_off
refuses "another bundle is refused" "has the SHA-256" edited 's/^agent_sha256=.*/agent_sha256=0/'
refuses "a server that doesn't answer is named" "error: server: can't reach" edited "s|meta.example.com|127.0.0.1:$((PORT_BASE + 444))|"
refuses "a token that has expired is named" "error: token: it has expired" edited 's/^expires=.*/expires=1/'
# shellcheck disable=SC2016 # for the script
refuses "a wrong clock is named" "error: clock: it differs by 360" edited 's/^now=.*/now=$(($(date +%s) + 3601))/'
refuses "a DNS name can't be a Node's address" "error: address: the Host needs an IPv4 address" edited ''
check "none of them has changed the host" is_untouched $h4
printf 'Filename Type\n/swap.img file\n' >"$work/$h4/proc/swaps"
check "a check can be skipped, and an old script runs" edited 's/^skipped=.*/skipped="address swap"/; s/^made=.*/made=1/'
check "the swap that was skipped stays" test ! -e "$work/$h4/commands.log"
check "h4 is enrolled" within 10 is_enrolled h4
check "then nothing is left to do" prints "left alone: 4 Hosts" enrol --all --ssh

# --- reset ---
refuses "reset wants a confirmation" "nothing was changed" endstate reset "$sample" h1 </dev/null
refuses "and a host that the file has" "has no host h9" endstate reset "$sample" h1 h9 --yes
check "it undoes an enrolment" endstate reset "$sample" h1 --yes
check "whose Host is deleted" is_absent kubectl_admin get host h1
check "no file of the agent is left" answers '' find "$work/$h1"/{usr/local,var/lib,etc/systemd} -type f
check "but the host's own options" has $h1/etc/endstate/agent.conf own.example.com
check "a second run finds nothing" prints "h1 has nothing of endstate" endstate reset "$sample" h1
kubectl_admin delete host h2
refuses "a host that the meta cluster doesn't know needs --force" "add --force" endstate reset "$sample" h2 --yes
confirmed_at() { install /dev/stdin "$work/$h2/var/lib/endstate/reset-confirmed" <<<agent && touch -d "$1" "$_"; }
for time in '2 hours ago' tomorrow; do
  confirmed_at "$time"
  refuses "also with a confirmation of $time" "add --force" endstate reset "$sample" h2 --yes
done
confirmed_at now
check "but not in the rest of an interrupted reset" endstate reset "$sample" h2 --dry-run
install -D /dev/stdin "$work/$h2/proc/sys/kernel/random/boot_id" <<<"$(</proc/sys/kernel/random/boot_id)"
"$BUILD_BIN/endstate-agent" --root "$work/$h2" --services process --seed <(jq -n --arg tries "$work/tries" '{state: "Active",
  packages: [{name: "driver", version: {name: "driver-1"}, spec: {packageName: "driver", version: "1",
    hooks: [{name: "unload", point: "PreUninstall", command: ["/bin/sh", "-c", "echo >>\($tries); exit 1"]}]}}]}')
refuses "unless the host has got a package since" "add --force" endstate reset "$sample" h2 --yes
mkdir "$work/theirs" && touch "$work/theirs/file" && ln -s "$work/theirs" "$work/$h2/var/lib/endstate-images"
refuses "a folder that is a link is refused" "/var/lib/endstate-images is a link" endstate reset "$sample" h2 --yes --force
check "before anything is removed" test -x "$work/$h2/usr/local/bin/endstate-agent" -a -f "$work/theirs/file"
rm "$work/$h2/var/lib/endstate-images"
printf '#!/bin/sh\ncase "$*" in *endstate-agent.service*) exit 1 ;; esac\nexec /bin/rm "$@"\n' | install /dev/stdin "$work/bin/rm"
refuses "a run skips a failing hook, and fails later" "can't remove the agent" endstate reset "$sample" h2 --yes --force
check "after three tries" answers 3 grep -c '' "$work/tries"
/bin/rm "$work/bin/rm"
fails_with() { ! "${@:2}" >"$work/output" 2>&1 && grep "$1" "$work/output"; }
check "the one that completes the reset names the hook" \
  fails_with "remove by hand what this hook hasn't: .*hook unload ended with 1" endstate reset "$sample" h2 --yes
check "and leaves no file" answers '' find "$work/$h2"/{usr/local,var/lib} -type f
kubectl_admin create clusterrole reader --verb get,list --resource hosts.endstate.dev,clusters.endstate.dev
kubectl_admin create clusterrolebinding reader --clusterrole reader --user reader
refuses "a user who may not delete the Host is told at once" "cannot delete" timeout 30 "$BUILD_BIN/kubectl-endstate" \
  --kubeconfig "$RUN_DIR/kubeconfig" --as reader reset "$sample" h3 --yes
finish
