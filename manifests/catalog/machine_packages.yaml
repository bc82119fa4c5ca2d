# The specs of the catalog's MachinePackageVersions, in the order of installation. The plugin adds the version and the artifacts from the
# lock, and replaces ${catalog.X}; the agent replaces ${endstate.X}.
#
# The agent deletes folders for the hooks. An earlier one sets no ENDSTATE_AGENT, and an upgrade of endstate doesn't touch it: there
# rm does it, if nothing is mounted below the resolved paths.
packageName: runc
install: {method: File, path: /usr/local/sbin/runc}
disruption: None
probes:
- {name: runs, command: [/usr/local/sbin/runc, --version], periodSeconds: 1, failureThreshold: 3}
---
packageName: cni-plugins
# Calico and other networks bring their own copies of some plugins.
install: {method: Archive, destination: /opt/cni/bin, keepEdits: true}
disruption: None
hooks:
# What the plugins, kube-router and kube-proxy have made in the kernel. The next Node on this host gets another range of addresses, and a
# rule for a dead pod would come before that of a new one. The rules of the host's owner stay.
- name: remove-rules
  point: PostUninstall
  command:
  - /bin/sh
  - -c
  - |
    status=0
    ours='KUBE-|CNI-|kube-router|kube-bridge|allow outbound node port traffic on node interface'
    for tool in iptables-nft ip6tables-nft iptables-legacy ip6tables-legacy iptables ip6tables; do
      rules=$("$tool-save" 2>/dev/null) && printf '%s\n' "$rules" | grep -qE "$ours" || continue
      printf '%s\n' "$rules" | grep -vE "$ours" | "$tool-restore" || status=1
    done
    if command -v nft >/dev/null; then
      nft list tables | grep -E ' (kube-proxy|cni_hostport)$' | sed 's/^/delete /' | nft -f /dev/stdin || status=1
      # Pods bring their own iptables, so its rules may be on a host that has only nft.
      nft --handle list ruleset 2>/dev/null | awk -v ours="$ours" '
        $1 == "table" { table = $2 " " $3; next }
        $1 == "chain" { chain = $2; if (chain ~ ours) { print "flush chain", table, chain; last = last "delete chain " table " " chain "\n" }; next }
        chain !~ ours && $0 ~ ours && $(NF - 1) == "handle" { print "delete rule", table, chain, "handle", $NF }
        END { printf "%s", last }' | nft -f /dev/stdin || status=1
    fi
    if command -v ipset >/dev/null; then
      ipset list -name | grep -E '^(inet6:)?(KUBE-|kube-router-)' | xargs -r -n 1 ipset destroy || status=1
    fi
    exit $status
# kube-router marks its routes with the protocol 17, and has the table 77 for its tunnels.
- name: remove-network
  point: PostUninstall
  command:
  - /bin/sh
  - -ec
  - |
    rm -f /etc/cni/net.d/10-kuberouter.conflist
    for link in /sys/class/net/kube-bridge /sys/class/net/tun-???????????; do
      [ ! -e "$link" ] || ip link delete "${link##*/}"
    done
    ip route flush proto 17
    ip route flush table 77 2>/dev/null || true
    while ip rule delete table 77 2>/dev/null; do :; done
    set -- /var/lib/cni/networks /var/lib/cni/results /var/lib/cni /var/lib/kube-router
    [ -z "${ENDSTATE_AGENT:-}" ] || exec "$ENDSTATE_AGENT" --remove "$@"
    mounts() { findmnt -rn -o TARGET | sed 's,.*,:&/,' | grep -F "$(realpath -m "$@" | sed 's,.*,:&/,')"; }
    if mounts "$@"; then exit 1; fi
    rm -rf "$@" # no agent
---
packageName: containerd
install: {method: Archive, destination: /usr/local}
requires: [{packageName: runc}]
disruption: RestartService
sysctls:
- {name: net.ipv4.ip_forward, value: "1"}
- {name: net.bridge.bridge-nf-call-iptables, value: "1"}
- {name: net.bridge.bridge-nf-call-ip6tables, value: "1"}
files:
- {path: /etc/modules-load.d/containerd.conf, content: "overlay\nbr_netfilter\nnf_conntrack\n"}
# NVIDIA's toolkit writes this file again, even if it has a drop-in.
- path: /etc/containerd/config.toml
  keepEdits: true
  content: |
    version = 3
    imports = ["/etc/containerd/conf.d/*.toml"]
# containerd spares an image from garbage collection only if its name in pinned_images is the normalized one, which has no tag beside a
# digest (getLabels in internal/cri/server/images/image_pull.go).
# Without image_pull_with_sync_fs, a loss of power soon after a pull leaves the image with empty files, and it is never unpacked again
# (https://github.com/containerd/containerd/issues/5854). Only the local pull can sync.
- path: /etc/containerd/conf.d/00-endstate.toml
  content: |
    # endstate restores this file. Other settings belong in files beside it, and those of registries in /etc/containerd/certs.d/.
    version = 3

    [plugins."io.containerd.cri.v1.images"]
      image_pull_with_sync_fs = true
      use_local_image_pull = true

    [plugins."io.containerd.cri.v1.images".pinned_images]
      sandbox = "${catalog.untagged.pause}"

    [plugins."io.containerd.cri.v1.images".registry]
      config_path = "/etc/containerd/certs.d"

    [plugins."io.containerd.cri.v1.runtime".containerd.runtimes.runc]
      runtime_type = "io.containerd.runc.v2"

    [plugins."io.containerd.cri.v1.runtime".containerd.runtimes.runc.options]
      BinaryName = "/usr/local/sbin/runc"
      SystemdCgroup = true
service:
  unit: containerd.service
  content: |
    [Unit]
    Description=containerd container runtime
    Documentation=https://containerd.io
    After=network.target dbus.service

    [Service]
    ExecStart=/usr/local/bin/containerd
    EnvironmentFile=-/etc/endstate/proxy.env
    Type=notify
    Delegate=yes
    KillMode=process
    Restart=always
    RestartSec=5
    LimitNPROC=infinity
    LimitCORE=infinity
    TasksMax=infinity
    OOMScoreAdjust=-999

    [Install]
    WantedBy=multi-user.target
probes:
- {name: answers, command: [/usr/local/bin/ctr, version], periodSeconds: 1, failureThreshold: 60}
hooks:
# Not kernelModules: the agent finds a built-in module only in /sys/module or /lib/modules, which containers and some virtual machines
# lack. These hooks look for what the modules provide.
- name: load-modules
  point: PreInstall
  command:
  - /bin/sh
  - -ec
  - |
    grep -qw overlay /proc/filesystems || modprobe overlay
    test -e /proc/sys/net/bridge/bridge-nf-call-iptables || modprobe br_netfilter
    test -e /proc/sys/net/netfilter/nf_conntrack_max || modprobe nf_conntrack
- name: load-modules-again
  point: PreUpdate
  command:
  - /bin/sh
  - -ec
  - |
    grep -qw overlay /proc/filesystems || modprobe overlay
    test -e /proc/sys/net/bridge/bridge-nf-call-iptables || modprobe br_netfilter
    test -e /proc/sys/net/netfilter/nf_conntrack_max || modprobe nf_conntrack
# Shims outlive containerd (KillMode=process), and the pods' mounts and network namespaces outlive them. The kubelet's package has ended
# the pods. Nothing here asks containerd, which may wait for ever for a task. If its folder is a link, only what it has made there goes.
- name: remove-containers
  point: PostUninstall
  timeoutSeconds: 300
  command:
  - /bin/sh
  - -ec
  - |
    for process in /proc/[0-9]*; do
      case $(readlink "$process/exe") in
        */usr/local/bin/containerd-shim-*) ! grep -qzx k8s.io "$process/cmdline" || kill -KILL "${process##*/}" 2>/dev/null || true ;;
      esac
    done
    set -- /run/netns/cni-* /run/containerd/* /var/lib/containerd/io.containerd.* /var/lib/containerd/tmpmounts
    [ -z "${ENDSTATE_AGENT:-}" ] || exec "$ENDSTATE_AGENT" --unmount --remove "$@" --empty /var/lib/containerd
    mounts() { findmnt -rn -o TARGET | sed 's,.*,:&/,' | grep -F "$(realpath -m "$@" | sed 's,.*,:&/,')"; }
    mounts "$@" | sed 's,^:,,; s,/$,,' | sort -r | xargs -r -n 1 umount --lazy --no-canonicalize || true
    if mounts "$@"; then exit 1; fi
    rm -rf "$@" # no agent
---
packageName: kubelet
install: {method: File, path: /usr/local/bin/kubelet}
requires: [{packageName: containerd}, {packageName: cni-plugins}]
disruption: RestartService
minorChangeDisruption: Drain
files:
- path: /etc/kubernetes/kubelet.yaml
  content: |
    # endstate restores this file. Settings of this host belong in /etc/kubernetes/kubelet.conf.d/*.conf.
    apiVersion: kubelet.config.k8s.io/v1beta1
    kind: KubeletConfiguration
    authentication:
      anonymous: {enabled: false}
      webhook: {enabled: true}
      x509: {clientCAFile: /etc/endstate/kubelet/ca.crt}
    authorization: {mode: Webhook}
    readOnlyPort: 0
    rotateCertificates: true
    serverTLSBootstrap: true
    containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
    cgroupDriver: systemd
    clusterDNS: ["${endstate.clusterDNS}"]
    clusterDomain: "${endstate.clusterDomain}"
    resolvConf: "${endstate.resolvConf}"
    serializeImagePulls: false
    maxParallelImagePulls: 4
    # Enrolment turns swap off. If it comes back, the kubelet still runs, and with cgroup v2 pods get none.
    failSwapOn: false
    # More than 30 s would conflict with the limit that unattended-upgrades gives logind.
    shutdownGracePeriod: 30s
    shutdownGracePeriodCriticalPods: 10s
    registerWithTaints: [{key: endstate.dev/not-ready, effect: NoSchedule}]
service:
  unit: kubelet.service
  # The kubelet takes an empty --node-ip as none, and doesn't start without the folder of --config-dir, which ConfigurationDirectory makes.
  content: |
    [Unit]
    Description=kubelet, the node agent of Kubernetes
    Documentation=https://kubernetes.io/docs/
    Wants=network-online.target
    After=network-online.target containerd.service
    StartLimitIntervalSec=0

    [Service]
    ExecStart=/usr/local/bin/kubelet --config=/etc/kubernetes/kubelet.yaml --config-dir=/etc/kubernetes/kubelet.conf.d --bootstrap-kubeconfig=/etc/endstate/kubelet/bootstrap-kubeconfig --kubeconfig=/var/lib/kubelet/kubeconfig --hostname-override=${endstate.nodeName} --node-ip=${endstate.nodeIP}
    ConfigurationDirectory=kubernetes/kubelet.conf.d
    Restart=always
    RestartSec=5

    [Install]
    WantedBy=multi-user.target
probes:
- {name: healthz, httpURL: "http://127.0.0.1:10248/healthz", periodSeconds: 1, failureThreshold: 120}
hooks:
# Pods that weren't drained, such as those of DaemonSets, get 10 s to end. With the cgroup driver systemd, all of them are in one slice.
- name: end-pods
  point: PostUninstall
  command:
  - /bin/sh
  - -ec
  - |
    systemctl is-active --quiet kubepods.slice || exit 0
    timeout 10 systemctl stop kubepods.slice && exit 0
    systemctl kill --signal=SIGKILL kubepods.slice || true
    systemctl stop kubepods.slice
# Their volumes have the cluster's Secrets and tokens. One that is mounted is only detached: it may be a PersistentVolume. The agent
# removes the kubelet's credentials.
- name: remove-pods
  point: PostUninstall
  timeoutSeconds: 300
  command:
  - /bin/sh
  - -ec
  - |
    set -- /var/lib/kubelet/pods/*-*-*-*-* /var/lib/kubelet/*_state /var/log/pods/*_*_* /var/log/containers/*.log
    for name in pods plugins plugins_registry device-plugins pod-resources checkpoints; do set -- "$@" "/var/lib/kubelet/$name"; done
    [ -z "${ENDSTATE_AGENT:-}" ] || exec "$ENDSTATE_AGENT" --unmount --remove "$@" --empty /var/log/pods /var/log/containers
    mounts() { findmnt -rn -o TARGET | sed 's,.*,:&/,' | grep -F "$(realpath -m "$@" | sed 's,.*,:&/,')"; }
    mounts "$@" | sed 's,^:,,; s,/$,,' | sort -r | xargs -r -n 1 umount --lazy --no-canonicalize || true
    if mounts "$@"; then exit 1; fi
    rm -rf "$@" # no agent
