# What the clusters of a team have in common (docs/clusters.md). A class can't be edited: the next one gets another name.
apiVersion: endstate.dev/v1alpha1
kind: ClusterClass
metadata: {name: shop-1}
spec:
  controlPlane:
    audit: {}
    components:
      kubeAPIServer: {args: [--event-ttl=3h]}
  addons:
  - {name: coredns, values: {replicas: "3"}}
  workers:
    kubelet: {maxPods: 200}
    rollout:
      steps:
      - {name: canary, updated: 1, pause: {type: Duration, seconds: 600}}
