# shellcheck shell=bash
# What a data center has around its clusters: a network, a name server, a file server in the publishers' layout and with their redirects,
# and a registry. Their certificates are from the site's own CA. To be sourced after lib.sh.
# shellcheck disable=SC2153,SC2154 # variables of lib.sh
# shellcheck source=e2e/cluster/images.sh
source "$ROOT/e2e/cluster/images.sh"
# shellcheck source=e2e/cluster/repository.sh
source "$ROOT/e2e/cluster/repository.sh"
# shellcheck source=e2e/cluster/gateways.sh
source "$ROOT/e2e/cluster/gateways.sh"

# Hosts reach this machine and the meta cluster's Services. Pods of the meta cluster answer them, but can't open a connection to a host,
# so an API server gets there only through the tunnel. Nothing of either leaves this machine.
walled=4078 # a routing table
build_walls() {
  ip route replace unreachable default table "$walled"
  ip route replace throw "${meta_gateway%.*}.0/24" table "$walled"
  ip route replace throw "$net.0/24" table "$walled"
  ip rule add iif "$bridge" lookup "$walled" 2>/dev/null || true
  ip rule add iif endstate0 lookup "$walled" 2>/dev/null || true
  wall -C 2>/dev/null || wall -A
}
wall() { iptables -t mangle "$1" FORWARD -i endstate0 -o "$bridge" -m conntrack --ctstate NEW -j DROP; }
remove_walls() {
  wall -D || true
  ip rule del iif "$bridge" lookup "$walled" || true
  ip rule del iif endstate0 lookup "$walled" || true
  ip route flush table "$walled" || true
} 2>/dev/null

make_site_keys() {
  mkdir -p "$site/trust"
  RUN_DIR=$site bash -ec 'source e2e/kubernetes/pki.sh; umask 077; mkdir -p "$PKI"; make_ca site
    make_certificate server site /CN=site "IP:$0"' "$net.1"
  install -m 644 "$site/pki/site.crt" "$site/trust/ca.crt"
  [[ -f $site/ssh-key ]] || ssh-keygen -q -t ed25519 -N '' -C endstate -f "$site/ssh-key"
}
site_get() { curl -sf --max-time 5 --cacert "$site/trust/ca.crt" -o /dev/null "$1"; }

# GitHub answers with a redirect to another server, as here; dl.k8s.io answers itself.
start_file_server() {
  cat >"$site/nginx.conf" <<CONF
daemon off;
user root;
pid $site/nginx.pid;
events {}
http {
  access_log $RUN_DIR/files-access.log;
  $(printf "%s_temp_path $site/nginx-temp; " client_body proxy fastcgi uwsgi scgi)
  ssl_certificate $site/pki/server.crt;
  ssl_certificate_key $site/pki/server.key;
  root $published/files;
  server {
    listen ${mirror#https://} ssl;
    location = /healthz { return 200; }
    location /github.com/ { return 302 https://$net.1:$((PORT_BASE + 2))\$uri?expires=\$msec; }
  }
  server { listen $net.1:$((PORT_BASE + 2)) ssl; }
}
CONF
  start_process files "$tools/usr/sbin/nginx" -e stderr -c "$site/nginx.conf"
  await_process files 30 site_get "$mirror/healthz"
}

start_registry() {
  cat >"$site/registry.yaml" <<YAML
version: 0.1
log: {level: warn}
storage: {filesystem: {rootdirectory: "$published/registry"}}
http: {addr: "$registry", secret: endstate, tls: {certificate: "$site/pki/server.crt", key: "$site/pki/server.key"}}
YAML
  start_process registry "$tools/usr/bin/docker-registry" serve "$site/registry.yaml"
  await_process registry 30 site_get "https://$registry/v2/"
}

start_name_server() {
  printf '.:53 {\n bind %s\n hosts /dev/null {\n  %s %s\n }\n}\n' "$net.1" "$balancer_address" "$api_name" >"$site/Corefile"
  printf 'nameserver %s\n' "$net.1" >"$site/resolv.conf"
  start_process names "$cache/bin/coredns" -conf "$site/Corefile"
  await_process names 30 on_site getent ahostsv4 "$api_name"
}

# publish_file KEY URL CHECKSUM-URL KUBERNETES-FOLDER: the file, and its checksum in the form in which its publisher has it.
publish_file() {
  local key=$1 file=$published/files/${2#https://} sums=$published/files/${3#https://} sum
  [[ ! -f $sums || $sums -ot $4/kubelet || $sums -ot $cache/bin/containerd || $sums -ot $cache/bin/portmap ]] || return 0
  mkdir -p "${file%/*}" "${sums%/*}"
  case $key in
    kubelet | kubeadm) cp "$4/$key" "$file" ;;
    runc) cp /usr/sbin/runc "$file" ;;
    containerd) tar -C "$cache" --mtime=@0 -I 'gzip -1n' -cf "$file" --no-recursion bin bin/{containerd,containerd-shim-runc-v2,ctr} ;;
    cni-plugins) tar --sort=name -I 'gzip -1n' -cf "$file" -C "$cache/bin" portmap --exclude ./portmap -C /usr/lib/cni . ;;
    *) fail "the catalog has a file that e2e/cluster/site.sh can't make: $key" ;;
  esac
  sum=$(digest <"$file")
  case $key in
    kubelet | kubeadm) printf '%s' "$sum" ;;
    runc) printf -- '-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA256\n\n%s  %s\n-----BEGIN PGP SIGNATURE-----\n' "$sum" "${file##*/}" ;;
    *) printf '%s  %s\n' "$sum" "${file##*/}" ;;
  esac >"$sums"
}

# publish KUBERNETES-FOLDER: all that the catalog asks for, for the version of these programs.
publish() {
  local sources kind key first url sums
  sources=$("$BUILD_BIN/kubectl-endstate" catalog sources "$(version_in "$1")" --arch "$(published_architecture)")
  while read -r kind key first url sums; do
    if [[ $kind == file ]]; then publish_file "$key" "$url" "$sums" "$1"; else catalog_image "$key" "${first#*/}" "$1"; fi
  done <<<"$sources"
}

# publish_endstate PROGRAM TAG: with the plugin that is beside it.
publish_endstate() {
  hack/image.sh "endstate-operator:$2" "$1" "${1%/*}/kubectl-endstate" >"$site/operator.tar"
  to_registry "oci-archive:$site/operator.tar" "endstate-operator:$2" --preserve-digests
  rm "$site/operator.tar"
}

start_site() {
  empty_repository bookworm
  make_site_keys
  network_up
  ip addr replace "$balancer_address/24" dev "$bridge"
  build_walls
  start_file_server
  start_registry
  start_name_server
}
stop_site() {
  stop_processes 10 files registry names http-proxy private-registry bucket
  open_direct_ways
  remove_walls
  network_down
  rm -rf "$site"
}
