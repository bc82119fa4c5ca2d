#!/usr/bin/env bash
# systems.sh [--symbols | --prepare] [BUNDLE]: checks that the agent's bundle starts on the systems of docs/systems.md.
#
#   --symbols   only compares the libraries and symbol versions that the bundle needs with those of the oldest system. Needs neither root
#               nor a network; `make test` runs it
#   --prepare   only makes the root file systems, in .cache/systems: Debian 12 and 13 by debootstrap, and the glibc of AlmaLinux 9 from
#               conda-forge, if micromamba is installed
set -euo pipefail
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
# shellcheck source=e2e/hosts/tree.sh
source "$ROOT/e2e/hosts/tree.sh"
mode=all
[[ ${1:-} != --* ]] || { mode=${1#--} && shift; }
[[ $mode =~ ^(all|symbols|prepare)$ ]] || fail "usage: systems.sh [--symbols | --prepare] [BUNDLE]"
bundle=${1:-$BUILD_BIN/endstate-agent-linux-$(published_architecture).tar.gz}
cache=$ROOT/.cache/systems
work=$(mktemp -d)
RUN_DIR=$work
trap 'stop_processes 5 server; rm -rf "$work"' EXIT

make_debian() { # RELEASE
  local mirror
  [[ ! -d $cache/$1 ]] || return 0
  mirror=$(debian_mirror)
  [[ -n $mirror ]] || fail "apt's sources name no Debian mirror"
  rm -rf "$cache/$1.part"
  with_progress "making a bare Debian $1" "$cache/$1.log" debootstrap --variant=minbase "$1" "$cache/$1.part" "$mirror"
  rm -rf "$cache/$1.part"/{var/cache/apt,var/lib/apt/lists,usr/share/doc,usr/share/man}
  mv "$cache/$1.part" "$cache/$1"
}
make_el9() {
  [[ ! -d $cache/el9 ]] || return 0
  rm -rf "$cache"/el9.{conda,part}
  with_progress "fetching the libraries of RHEL 9" "$cache/el9.log" micromamba create --yes --no-deps --prefix "$cache/el9.conda" \
    --override-channels --channel conda-forge sysroot_linux-64=2.34
  mkdir -p "$cache"/el9.part/{lib64,dev,tmp}
  cp -L "$cache"/el9.conda/*/sysroot/lib64/{ld-linux-x86-64.so.2,lib{c,m}.so.6,lib{resolv,dl}.so.2,librt.so.1,libpthread.so.0} \
    "$cache/el9.part/lib64/"
  rm -rf "$cache/el9.conda"
  mv "$cache/el9.part" "$cache/el9"
}
if [[ $mode != symbols ]]; then
  ((EUID == 0)) || fail "root file systems are made and entered as root; --symbols needs no root"
  mkdir -p "$cache"
  systems=(trixie bookworm)
  if type -P micromamba >/dev/null && [[ $(uname -m) == x86_64 ]]; then
    make_el9
    systems+=(el9)
  else
    warn "without micromamba on x86_64, RHEL 9 is checked by symbol versions only"
  fi
  make_debian trixie
  make_debian bookworm
  [[ $mode != prepare ]] || finish
fi

[[ -f $bundle ]] || fail "no $bundle: run 'make build'"
mkdir "$work/bundle"
tar -C "$work/bundle" -xf "$bundle"
programs=("$work/bundle/bin/endstate-agent" "$work"/bundle/lib/endstate/*)

# --- what the bundle needs of a system: RHEL 9 has the oldest of each ---
needs_only_basics() {
  readelf --dynamic "${programs[@]}" | sed -n 's/.*(NEEDED).*\[\(.*\)\]/\1/p' | sort -u >"$work/needed"
  grep -x libc.so.6 "$work/needed" >/dev/null &&
    ! grep -vxFf <(ls "$work/bundle/lib/endstate") "$work/needed" |
    grep -vxE 'ld-linux-.*|lib[cm]\.so\.6|lib(resolv|dl)\.so\.2'
}
check "it needs no library but glibc" needs_only_basics
needs_at_most() { # PREFIX VERSION
  local file version status=0
  for file in "${programs[@]}"; do
    # Names without a number, like GLIBC_ABI_DT_RELR, are sorted last.
    version=$(readelf --version-info "$file" | sed -n "/^Version needs/,\$s/.*Name: $1_\([^ ]*\).*/\1/p" | sort -V | tail -n 1)
    [[ -n $version || $file != "${programs[0]}" ]] || { echo "the agent has no version of $1: has readelf changed?" && status=1; }
    printf '%s\n' "$version" "$2" | sort -C -V || { objdump -T "$file" | grep -F "$1_$version" | sed "s|^|${file##*/}: |"; status=1; }
  done
  return "$status"
}
check "glibc 2.34 is enough" needs_at_most GLIBC 2.34
has_licences() { grep -cE '^=== (curl|openssl|systemd) ' "$work/bundle/share/doc/endstate-agent/copyright" | grep -x 3; }
check "it has the licences of its libraries" has_licences
check "and the unit" cmp "$work/bundle/lib/systemd/system/endstate-agent.service" "$ROOT/manifests/agent/endstate-agent.service"
[[ $mode != symbols ]] || finish

# --- in each root file system, with a server whose CA is only in the system's store ---
port=$((PORT_BASE + 444))
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=company -addext subjectAltName=IP:127.0.0.1 \
  -keyout "$work/key.pem" -out "$work/ca.pem" 2>/dev/null
start_process server python3 -c '
import http.server, ssl, sys
class Version(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200); self.send_header("Content-Length", "2"); self.end_headers(); self.wfile.write(b"{}")
server, tls = http.server.HTTPServer(("127.0.0.1", int(sys.argv[1])), Version), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain(sys.argv[2], sys.argv[3])
server.socket = tls.wrap_socket(server.socket, server_side=True)
server.serve_forever()' "$port" "$work/ca.pem" "$work/key.pem"
await_process server 20 curl -sf --noproxy '*' --cacert "$work/ca.pem" "https://127.0.0.1:$port/"

# Without /proc, the loader learns from LD_ORIGIN_PATH where the program is. LD_BIND_NOW makes it look for every symbol at the start.
agent_in() { env -i LD_ORIGIN_PATH=/usr/local/bin LD_BIND_NOW=1 "$(type -P chroot)" "$1" /usr/local/bin/endstate-agent "${@:2}"; }
connects_in() {
  printf '{"hostUID":"1","namespace":"default","token":"none","server":{"address":"https://127.0.0.1:%s"}}' "$port" |
    agent_in "$1" --enrol - --check-server
}
for system in "${systems[@]}"; do
  tree=$cache/$system store=/etc/ssl/certs/ca-certificates.crt
  [[ $system != el9 ]] || store=/etc/pki/tls/certs/ca-bundle.crt
  rm -rf "${tree:?}/usr/local" "$tree$store"
  mkdir -p "$tree/usr" "$tree${store%/*}"
  cp -a "$work/bundle" "$tree/usr/local"
  check "$system: the agent starts" agent_in "$tree" --version
  refuses "$system: it doesn't trust an unknown CA" "can't reach" connects_in "$tree"
  cp "$work/ca.pem" "$tree$store"
  check "$system: it trusts a CA in $store" connects_in "$tree"
done
finish
