# What belongs to a release of Kubernetes, and where it is published. Checksums and digests are never written here: `kubectl endstate
# catalog lock` reads them from the publishers.
versions:
  containerd: 2.3.9
  runc: 1.5.4
  cni-plugins: 1.9.1
  pause: 3.10.1
  kube-router: 2.11.2
  coredns: 1.14.6
  metrics-server: 0.8.1
  konnectivity: 0.36.0
  agnhost: "2.56"
# The known minor versions, each with the versions that are its own; a newer one gets those of the last. containerd is one that its
# RELEASES.md names for that minor version, or a later one with long-term support. etcd is as in kubeadm, but stays at 3.6: a minor upgrade
# of etcd can't be rolled back. controllers/model/support.hpp has the ends of their support.
minors:
  "1.33": {etcd: 3.6.5-0, containerd: 2.2.10, runc: 1.4.5}
  "1.34": {etcd: 3.6.5-0, containerd: 2.2.10, runc: 1.4.5}
  "1.35": {etcd: 3.6.6-0}
  "1.36": {etcd: 3.6.8-0}
  "1.37": {etcd: 3.6.8-0}
architectures: [amd64, arm64, ppc64le, s390x]
# In the order of installation.
files:
- key: runc
  version: ${catalog.version.runc}
  url: https://github.com/opencontainers/runc/releases/download/v${catalog.version.runc}/runc.${catalog.arch}
  checksumURL: https://github.com/opencontainers/runc/releases/download/v${catalog.version.runc}/runc.sha256sum
- key: cni-plugins
  version: ${catalog.version.cni-plugins}
  url: https://github.com/containernetworking/plugins/releases/download/v${catalog.version.cni-plugins}/cni-plugins-linux-${catalog.arch}-v${catalog.version.cni-plugins}.tgz
  checksumSuffix: .sha256
# The static build, because the other one needs glibc 2.35, and RHEL 9 has 2.34.
- key: containerd
  version: ${catalog.version.containerd}
  url: https://github.com/containerd/containerd/releases/download/v${catalog.version.containerd}/containerd-static-${catalog.version.containerd}-linux-${catalog.arch}.tar.gz
  checksumSuffix: .sha256sum
- key: kubelet
  version: ${catalog.version.kubernetes}
  url: https://dl.k8s.io/release/v${catalog.version.kubernetes}/bin/linux/${catalog.arch}/kubelet
  checksumSuffix: .sha256
# With --layout kubeadm.
kubeadmFiles:
- key: kubeadm
  version: ${catalog.version.kubernetes}
  url: https://dl.k8s.io/release/v${catalog.version.kubernetes}/bin/linux/${catalog.arch}/kubeadm
  checksumSuffix: .sha256
- key: kubelet
  version: ${catalog.version.kubernetes}
  url: https://dl.k8s.io/release/v${catalog.version.kubernetes}/bin/linux/${catalog.arch}/kubelet
  checksumSuffix: .sha256
images:
- {key: kube-apiserver, reference: "registry.k8s.io/kube-apiserver:v${catalog.version.kubernetes}"}
- {key: kube-controller-manager, reference: "registry.k8s.io/kube-controller-manager:v${catalog.version.kubernetes}"}
- {key: kube-scheduler, reference: "registry.k8s.io/kube-scheduler:v${catalog.version.kubernetes}"}
- {key: kube-proxy, reference: "registry.k8s.io/kube-proxy:v${catalog.version.kubernetes}"}
- {key: etcd, reference: "registry.k8s.io/etcd:${catalog.version.etcd}"}
- {key: pause, reference: "registry.k8s.io/pause:${catalog.version.pause}"}
- {key: konnectivity-server, reference: "registry.k8s.io/kas-network-proxy/proxy-server:v${catalog.version.konnectivity}"}
- {key: konnectivity-agent, reference: "registry.k8s.io/kas-network-proxy/proxy-agent:v${catalog.version.konnectivity}"}
- {key: kube-router, reference: "docker.io/cloudnativelabs/kube-router:v${catalog.version.kube-router}"}
- {key: coredns, reference: "registry.k8s.io/coredns/coredns:v${catalog.version.coredns}"}
- {key: metrics-server, reference: "registry.k8s.io/metrics-server/metrics-server:v${catalog.version.metrics-server}"}
- {key: agnhost, reference: "registry.k8s.io/e2e-test-images/agnhost:${catalog.version.agnhost}"}
