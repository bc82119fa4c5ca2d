# What `kubeadm init` is given on the first host. The plugin replaces ${catalog.X}, and merges --kubeadm-config into it.
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: "${catalog.address}", bindPort: 6443}
nodeRegistration:
  name: ${catalog.name}
  criSocket: unix:///run/containerd/containerd.sock
  taints: []
  kubeletExtraArgs: [{name: node-ip, value: "${catalog.address}"}]
bootstrapTokens: [{ttl: 10m}]
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
clusterName: meta
kubernetesVersion: ${catalog.version}
controlPlaneEndpoint: ${catalog.endpoint}
networking: {podSubnet: "${catalog.pods}", serviceSubnet: "${catalog.services}"}
apiServer:
  extraArgs:
  - {name: encryption-provider-config, value: /etc/kubernetes/encryption/config.yaml}
  - {name: admission-control-config-file, value: /etc/kubernetes/pod-security/config.yaml}
  extraVolumes:
  - {name: encryption, hostPath: /etc/kubernetes/encryption, mountPath: /etc/kubernetes/encryption, readOnly: true}
  - {name: pod-security, hostPath: /etc/kubernetes/pod-security, mountPath: /etc/kubernetes/pod-security, readOnly: true}
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
failSwapOn: false
serializeImagePulls: false
# The default evicts pods when a disk is 85% full, before the agent reports it at 90%. An evicted etcd frees no space.
evictionHard: {memory.available: 100Mi, nodefs.available: 5%, nodefs.inodesFree: 5%, imagefs.available: 5%, imagefs.inodesFree: 5%}
---
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
# In this mode, node ports answer on each address of a host, also on the shared one.
mode: iptables
