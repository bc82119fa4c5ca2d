# shellcheck shell=bash
# What a guarded data center puts between its hosts and their downloads: an HTTP proxy with a password, and a registry with a password and
# a CA of its own. To be sourced after lib.sh.
# shellcheck disable=SC2034,SC2153,SC2154 # variables of lib.sh, and for the stories

private_registry=$net.1:$((PORT_BASE + 4)) registry_password='s3cret "of" the registry'
proxy=$net.1:$((PORT_BASE + 5)) proxy_password=s3cret-of-the-proxy

# It connects only to the site's own servers.
start_proxy() {
  ! is_running http-proxy || return 0
  printf '^%s$\n' "${net//./\\.}\\.1" >"$site/proxy-filter"
  printf '%s\n' "Listen $net.1" "Port ${proxy#*:}" "MaxClients 100" "BasicAuth hosts $proxy_password" "LogLevel Connect" \
    "Filter \"$site/proxy-filter\"" "FilterDefaultDeny Yes" >"$site/proxy.conf"
  start_process http-proxy stdbuf -oL tinyproxy -d -c "$site/proxy.conf"
  await_process http-proxy 30 curl -sf --max-time 5 --noproxy '' --proxy "http://hosts:$proxy_password@$proxy" \
    --cacert "$site/trust/ca.crt" "$mirror/healthz"
}

# It has the images of the other registry.
start_private_registry() {
  ! is_running private-registry || return 0
  RUN_DIR=$site bash -ec 'source e2e/kubernetes/pki.sh; umask 077; make_ca private
    make_certificate private-server private /CN=private "IP:$0"' "$net.1"
  htpasswd -nBi -C 4 hosts <<<"$registry_password" >"$site/htpasswd"
  cat >"$site/private-registry.yaml" <<YAML
version: 0.1
log: {level: warn}
storage: {filesystem: {rootdirectory: "$published/registry"}}
auth: {htpasswd: {realm: private, path: "$site/htpasswd"}}
http: {addr: "$private_registry", secret: endstate, tls: {certificate: "$site/pki/private-server.crt", key: "$site/pki/private-server.key"}}
YAML
  start_process private-registry "$tools/usr/bin/docker-registry" serve "$site/private-registry.yaml"
  await_process private-registry 30 curl -sf --max-time 5 --noproxy '*' --cacert "$site/pki/private.crt" \
    -u "hosts:$registry_password" "https://$private_registry/v2/"
}

# only_by_proxy HOST...: these can't reach the file server and the registries themselves any more, until open_direct_ways.
only_by_proxy() {
  local name
  iptables -N endstate-proxy 2>/dev/null && iptables -I INPUT -i "$bridge" -j endstate-proxy
  for name in "$@"; do
    iptables -A endstate-proxy -s "$(host_address "$name")" -p tcp --dport "$((PORT_BASE + 1)):$((PORT_BASE + 4))" -j REJECT \
      --reject-with tcp-reset
  done
}
open_direct_ways() {
  iptables -D INPUT -i "$bridge" -j endstate-proxy || true
  iptables -F endstate-proxy || true
  iptables -X endstate-proxy || true
} 2>/dev/null
