# The spec of the AddonVersion that gives MetalLB the addresses of one cluster. The plugin adds the namespace.
addonName: metallb-addresses
source: endstate's manifests
templated: true
values:
- name: addresses
  pattern: ^[0-9.]+(/[0-9]+|-[0-9.]+)$
  description: The addresses of Services of type LoadBalancer, as FIRST-LAST or in CIDR notation.
manifest: |
  apiVersion: metallb.io/v1beta1
  kind: IPAddressPool
  metadata: {name: default}
  spec:
    addresses: ["${endstate.values.addresses}"]
  ---
  apiVersion: metallb.io/v1beta1
  kind: L2Advertisement
  metadata: {name: default}
  spec:
    ipAddressPools: [default]
---
# It is added if MetalLB has its usual namespace. The speakers need the host's network, which a meta cluster's Pod Security forbids.
apiVersion: v1
kind: Namespace
metadata: {name: metallb-system, labels: {pod-security.kubernetes.io/enforce: privileged, pod-security.kubernetes.io/warn: privileged}}
