# shellcheck shell=bash
# A server is given back, and used again. To be sourced by run.sh.
# shellcheck disable=SC2154 # variables of lib.sh

host_port=18080
owners_rule=(INPUT -p tcp --dport 9 -m comment --comment "of the host's owner" -j DROP)

start_host_port() {
  kubectl_probes apply -f - <<YAML
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: port}
spec:
  selector: {matchLabels: {app: port}}
  template:
    metadata: {labels: {app: port}}
    spec:
      containers:
      - name: server
        image: $registry/e2e-test-images/agnhost:2.56
        args: [netexec, --http-port=8080]
        ports: [{containerPort: 8080, hostPort: $host_port}]
YAML
}
host_ports_answer() {
  local name pod
  for name in "${servers[@]}"; do
    pod=$(kubectl_probes get pods -l app=port --field-selector "spec.nodeName=$name" -o name)
    [[ -n $pod && $(curl -fsS --noproxy '*' --max-time 3 "http://$(host_address "$name"):$host_port/hostname") == "${pod#*/}" ]] || return 1
  done
}

free_host() {
  kubectl_admin get hosts -o json | jq -er '.items[] | select(.spec.consumerRef == null and .status.phase == "Ready") | .metadata.name'
}
# Prints what a cluster has left on the host.
remains_on() {
  # shellcheck disable=SC2016 # the host's shell expands it
  in_host "$1" sh -c '
    ps -e -o comm= | grep -E "containerd|pause|agnhost|kube"
    systemctl list-units --no-legend "kubepods*" "cri-containerd-*"
    ip -o link | grep -vE "^[0-9]+: (lo|host0|tunl0|sit0|ip6tnl0)[:@]"
    ip route show table all | grep -vE " dev (lo|host0) |^default "
    ip route show proto 17
    ip rule | grep -vE "lookup (local|main|default)"
    for save in iptables-nft-save iptables-legacy-save ip6tables-nft-save ip6tables-legacy-save; do $save; done 2>/dev/null |
      grep -E "^-A |^:[^ ]* - " | grep -v "owner"
    findmnt -rn -o TARGET | grep -E "kubelet|containerd|netns/"
    find /var/lib/cni /etc/cni/net.d /var/lib/containerd /run/containerd /var/lib/kubelet/pods /var/log/pods -mindepth 1 2>/dev/null
    true'
}
is_like_new() { diff /dev/null <(remains_on "$1" 2>&1 || echo "it can't be looked at"); }
is_in_use() { [[ -n $(remains_on "$1") ]]; }

# kube-router saves and restores the whole table after a pod has changed, and so drops a rule that is added in between.
has_owners_rule() {
  in_host "$1" iptables -C "${owners_rule[@]}" || in_host "$1" iptables -A "${owners_rule[@]}"
  holds 5 in_host "$1" iptables -C "${owners_rule[@]}"
}

story_reuse() {
  local name began
  start_host_port
  check "a DaemonSet answers on a port of each host" within 90 host_ports_answer
  check "a host in service has what a wipe must remove" is_in_use "${servers[0]}"
  for name in "${servers[@]}"; do check "the owner of $name adds a firewall rule" within 30 has_owners_rule "$name"; done
  began=$SECONDS
  edit_pool '.replicas = 1'
  check "a host is given back" within 180 free_host
  say "that took $((SECONDS - began)) s"
  name=$(free_host) || return 0
  check "no container, link, route, rule, mount or lease is left on it" is_like_new "$name"
  check "a firewall rule of its owner is still there" in_host "$name" iptables -C "${owners_rule[@]}"
  edit_pool '.replicas = 2'
  check "it joins again" within 300 workers_are 2
  check "kubectl endstate verify passes" plugin verify prod
  check "the new pod answers on the host's port" within 90 host_ports_answer
  kubectl_probes delete daemonset port
}
