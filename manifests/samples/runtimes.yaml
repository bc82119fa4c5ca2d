# Another container runtime: containerd with crun instead of runc, from Debian's packages. `make e2e-hosts` tests it with real pods. In a
# MachineSet, list these versions as the packages yajl, oci and runtime. The URLs are examples. The SHA-256 of the .deb files are those of
# Debian 12.
---
apiVersion: endstate.dev/v1alpha1
kind: MachinePackageVersion
metadata:
  name: libyajl2-2.1.0
spec:
  packageName: libyajl2
  version: 2.1.0-3+deb12u2
  install:
    method: Deb
    artifacts:
    - arch: amd64
      url: https://packages.example.com/debian/libyajl2_2.1.0-3+deb12u2_amd64.deb
      sha256: b512a6efbe735e7c731185a1b3ea477ff306f0c3f6aa2970e85b12f01fe8063b
  disruption: None
---
apiVersion: endstate.dev/v1alpha1
kind: MachinePackageVersion
metadata:
  name: crun-1.8.1
spec:
  packageName: crun
  version: 1.8.1-1+deb12u1
  install:
    method: Deb
    artifacts:
    - arch: amd64
      url: https://packages.example.com/debian/crun_1.8.1-1+deb12u1_amd64.deb
      sha256: 34bdcf1a097ec34da2e7b77b65fa351134702af775174af22555b16421709c51
  requires: [{packageName: libyajl2}]
  disruption: None
---
apiVersion: endstate.dev/v1alpha1
kind: MachinePackageVersion
metadata:
  name: containerd-1.7.27-crun-sync
spec:
  packageName: containerd
  version: 1.7.27-crun-sync
  install:
    method: Archive
    artifacts:
    - arch: amd64
      url: https://packages.example.com/containerd/containerd-1.7.27-linux-amd64.tar.gz
      sha256: 3bb3bfecd2f417c751b00f6588ed581e1181b331ca975981aa477a3246ca2f47
  requires: [{packageName: crun}]
  kernelModules: [{name: overlay}, {name: br_netfilter}]
  sysctls:
  - {name: net.ipv4.ip_forward, value: "1"}
  - {name: net.bridge.bridge-nf-call-iptables, value: "1"}
  files:
  - path: /etc/containerd/config.toml
    content: |
      version = 2
      [plugins."io.containerd.grpc.v1.cri"]
        image_pull_with_sync_fs = true
      [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
        runtime_type = "io.containerd.runc.v2"
        [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
          BinaryName = "/usr/bin/crun"
  service: {unit: containerd.service, onUpdate: Restart}
  disruption: RestartService
