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
