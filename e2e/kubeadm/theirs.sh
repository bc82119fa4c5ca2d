# shellcheck shell=bash
# A cluster as a team has it before it meets endstate. To be sourced after lib.sh.
# shellcheck disable=SC2154 # variables of lib.sh

dotted=h3.dc1.test
their_config=$RUN_DIR/prod.kubeconfig

# debs_of KUBERNETES-FOLDER: the packages kubeadm and kubelet, laid out as those of pkgs.k8s.io, in RUN_DIR/debs.
debs_of() {
  local name root=$RUN_DIR/deb-root
  mkdir -p "$RUN_DIR/debs"
  for name in kubeadm kubelet; do
    install -D "$1/$name" "$root/usr/bin/$name"
    printf 'Package: %s\nVersion: %s-1.1\nArchitecture: all\nMaintainer: endstate\nDescription: for a test\n' "$name" \
      "$(version_in "$1" | tr -d v)" | install -D -m 644 /dev/stdin "$root/DEBIAN/control"
    "${name}_unit" "$root/usr/lib/systemd/system"
    dpkg-deb -Znone --build "$root" "$RUN_DIR/debs/$name.deb" >/dev/null
    rm -r "$root"
  done
}
kubelet_unit() {
  printf '%s\n' '[Service]' ExecStart=/usr/bin/kubelet Restart=always RestartSec=3 '[Install]' WantedBy=multi-user.target |
    install -D -m 644 /dev/stdin "$1/kubelet.service"
}
kubeadm_unit() {
  install -D -m 644 /dev/stdin "$1/kubelet.service.d/10-kubeadm.conf" <<'UNIT'
[Service]
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
ExecStart=
ExecStart=/usr/bin/kubelet --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf \
  --config=/var/lib/kubelet/config.yaml $KUBELET_KUBEADM_ARGS
UNIT
}
install_deb() { cp "$RUN_DIR/debs/$2.deb" "$hosts/$1/root/" && in_host "$1" dpkg -i "/root/$2.deb" >/dev/null; } # HOST NAME

# Their network is a bridge on each host, with routes to the others.
join_their_network() {
  local disk=$hosts/$1 other
  jq -n --arg range "10.250.${1#h}.0/24" '{cniVersion: "1.0.0", name: "theirs", plugins: [{type: "bridge", bridge: "cni0",
    isDefaultGateway: true, hairpinMode: true, ipam: {type: "host-local", subnet: $range}},
    {type: "portmap", capabilities: {portMappings: true}}]}' | install -D /dev/stdin "$disk/etc/cni/net.d/10-theirs.conflist"
  for other in "${servers[@]}"; do
    [[ $other == "$1" ]] || in_host "$1" ip route add "10.250.${other#h}.0/24" via "$(host_address "$other")"
  done
}
prepare_node() {
  local disk=$hosts/$1
  install -t "$disk/usr/local/bin" "$cache"/bin/{containerd,containerd-shim-runc-v2,ctr} /usr/sbin/runc
  install -D -t "$disk/opt/cni/bin" /usr/lib/cni/{bridge,host-local,loopback} "$cache/bin/portmap"
  join_their_network "$1"
  cat >"$disk/etc/containerd/config.toml" <<TOML
version = 3
imports = ["/etc/containerd/conf.d/*.toml"]
[plugins."io.containerd.cri.v1.images".pinned_images]
sandbox = "$registry/pause:3.10"
[plugins."io.containerd.cri.v1.runtime".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options = {SystemdCgroup = true}
TOML
  printf '%s\n' '[Service]' ExecStart=/usr/local/bin/containerd Type=notify Delegate=yes KillMode=process Restart=always '[Install]' \
    WantedBy=multi-user.target >"$disk/etc/systemd/system/containerd.service"
  install_deb "$1" kubelet && install_deb "$1" kubeadm
  in_host "$1" sysctl -qw net.ipv4.ip_forward=1 net.bridge.bridge-nf-call-iptables=1
  in_host "$1" sh -c 'systemctl daemon-reload && systemctl -q enable kubelet && systemctl -q enable --now containerd'
}

# their_init HOST ENDPOINT [FLAG...]: sets `join` to the command for other nodes.
their_init() {
  nested_kubeadm_config | sed "/^kind: ClusterConfiguration/a kubernetesVersion: $(version_in "$older")\\
imageRepository: $registry\\
dns: {imageRepository: $registry/coredns}\\
controlPlaneEndpoint: $2\\
networking: {podSubnet: 10.250.0.0/16, serviceSubnet: 10.251.0.0/16}" >"$hosts/$1/root/kubeadm.yaml"
  in_host "$1" kubeadm init --config /root/kubeadm.yaml "${nested[@]}" "${@:3}" >"$RUN_DIR/kubeadm-init.log" 2>&1 ||
    fail "kubeadm init has failed; the end of $RUN_DIR/kubeadm-init.log, and of the kubelet's journal:
$(tail -n 4 "$RUN_DIR/kubeadm-init.log" && in_host "$1" journalctl -q -u kubelet -n 4 -o cat)"
  cp "$hosts/$1/etc/kubernetes/admin.conf" "$their_config"
  read -ra join < <(in_host "$1" env KUBECONFIG=/etc/kubernetes/admin.conf kubeadm token create --print-join-command)
}

# h2 is its control plane, h3 has a name with dots and a setting of its own, and h4 is a plain worker.
make_their_cluster() {
  local name join
  debs_of "$older"
  for name in "${servers[@]}"; do prepare_node "$name"; done
  their_init h2 "$(host_address h2):6443"
  in_host h3 "${join[@]}" --node-name "$dotted" "${nested[@]}" >"$RUN_DIR/kubeadm-join.log" 2>&1
  in_host h4 "${join[@]}" "${nested[@]}" >>"$RUN_DIR/kubeadm-join.log" 2>&1
  in_host h3 sh -c 'echo "maxPods: 77" >>/var/lib/kubelet/config.yaml && systemctl restart kubelet'
  kubectl_prod wait --for condition=Ready nodes --all --timeout 120s
  kubectl_prod create deployment web --image "$registry/e2e-test-images/agnhost:2.56" --replicas 4 -- /agnhost netexec
  kubectl_prod rollout status deployment/web --timeout 180s
  kubectl_prod -n kube-system wait --for condition=Ready pods --all --timeout 180s
}

# processes HOST...: the containers, their shims, the runtime and the kubelet, each with its PID and the time of its start.
processes() {
  local name
  for name in "$@"; do
    in_host "$name" ps -eo pid,lstart,comm | grep -E 'agnhost|pause|coredns|etcd|kube|containerd' | sed "s/^/$name /"
  done
}
