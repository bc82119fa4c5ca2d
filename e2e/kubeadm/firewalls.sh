# shellcheck shell=bash
# Chapters of life.sh: the servers have firewalls before endstate comes.
# shellcheck disable=SC2154 # variables of lib.sh

# apt_in HOST PACKAGE: the servers reach no mirror of Debian.
apt_in() {
  mkdir -p "$hosts/$1/var/tmp/$2/partial"
  apt-get -qy -o "Dir::State::status=$hosts/$1/var/lib/dpkg/status" -o "Dir::Cache::archives=$hosts/$1/var/tmp/$2" \
    -o Dir::Cache::pkgcache= --download-only --no-install-recommends install "$2" &&
    in_host "$1" sh -c "DEBIAN_FRONTEND=noninteractive apt-get -qy --no-install-recommends install /var/tmp/$2/*.deb"
}
has_firewalld() { apt_in "$1" firewalld && in_host "$1" systemctl start dbus firewalld; }
has_ufw() { apt_in "$1" ufw && in_host "$1" ufw allow 22/tcp && in_host "$1" ufw --force enable; }
story_one_firewall() { check "a worker runs firewalld" has_firewalld h6; }
story_firewalls() {
  check "the meta host runs firewalld" has_firewalld h2
  check "so does a worker" has_firewalld h6
  check "and the other has ufw" has_ufw h7
}
connects() { on_site timeout 3 bash -c ": </dev/tcp/$(host_address "$1")/$2"; }
is_shut() { in_host "$1" systemd-run -q --unit "listens-$2" systemd-socket-activate -l "$2" true && sleep 1 && ! connects "$@"; }
has_nat_rule() { in_host "$1" iptables -t nat -S | grep -e "$2"; }
has_pod_rules() {
  has_nat_rule "$1" kube-router-pod-subnets && has_nat_rule "$1" kube-router-pods && has_nat_rule "$1" '-A KUBE-SERVICES' &&
    in_host "$1" iptables -S FORWARD | grep KUBE-ROUTER-FORWARD
}
router_restarts() {
  kubectl_prod -n kube-system get pods -l k8s-app=kube-router --field-selector "spec.nodeName=$1" \
    -o 'jsonpath={.items[0].status.containerStatuses[0].restartCount}'
}
has_router_restarted() { (($(router_restarts "$1") > $2)); }
are_routers_ready() { kubectl_prod -n kube-system wait pods -l k8s-app=kube-router --for condition=Ready --timeout 90s; }
story_firewalls_hold() {
  local name restarts
  for name in h6 h7; do
    check "the kubelet of $name is reached" connects "$name" 10250
    check "and a member's port isn't" is_shut "$name" 2379
    check "it enrols again" plugin enrol "$name" --ssh "${by_ssh[@]}"
    check "and keeps the rules of its pods" in_host "$name" sh -c 'iptables -t nat -S POSTROUTING | grep kube-router-pod-subnets'
  done
  check "the meta host lets no other port in" is_shut h2 8080
  restarts=$(router_restarts h6)
  check "firewalld is reloaded on a worker" in_host h6 firewall-cmd --reload
  check "whose kube-router starts again" patiently 120 has_router_restarted h6 "$restarts"
  check "so that its pods have their rules" patiently 90 has_pod_rules h6
  check "and it is ready" are_routers_ready
  check "kubectl endstate verify passes after that" patiently 120 plugin verify prod
}
