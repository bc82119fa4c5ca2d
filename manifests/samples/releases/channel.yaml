# One edit of `release` takes versions through all Clusters that subscribe, wave by wave, and reverting the edit takes them back. The
# versions are in ../packages.yaml. Before you apply it, put your own user name into `author` (`kubectl auth whoami`), and your own group
# into `approval`. To create it, you need the ClusterRole endstate-release-governor (docs/security.md).
---
apiVersion: endstate.dev/v1alpha1
kind: ReleaseChannel
metadata:
  name: stable
spec:
  release:
    id: 2027-01-a  # another one whenever the versions change
    author: alice
    # For Hosted Clusters with `packageVersion: {fromChannel: true}`:
    # controlPlane: {packageVersion: {name: v1.34.4-r1}}
    packages:
    - {name: runtime, versionRef: {name: containerd-1.7.20}}
    - {name: kubelet, versionRef: {name: kubelet-1.34.3}}
  namespaces: [default]  # whose Clusters may subscribe. Their owners can hold and fail a release
  waves:  # a Cluster belongs to the first one that selects it
  - name: test
    clusterSelector: {matchLabels: {tier: test}}
    maxConcurrent: 100%
    soakSeconds: 3600
  # Without `optional`, a wave that selects nothing holds the release. Remove it when you have such Clusters.
  - name: canary
    clusterSelector: {matchLabels: {tier: canary}}
    optional: true
    soakSeconds: 86400
    # This needs a MetricSource `prometheus`, in endstate-system or in the namespace of each Cluster.
    checks:
    - name: api-errors
      sourceRef: {name: prometheus}
      query: >-
        (sum(rate(apiserver_request_total{cluster="$(cluster)", code=~"5.."}[5m])) or vector(0))
        / sum(rate(apiserver_request_total{cluster="$(cluster)"}[5m]))
      operator: LessOrEqual
      threshold: "0.01"
      failureLimit: 1
  - name: prod
    clusterSelector: {}  # all others
    maxConcurrent: 10%
    approval: {before: true, count: 2, group: sre}  # two people, and not the author
  onFailure: {action: RollbackAll, maxClusters: 0}
