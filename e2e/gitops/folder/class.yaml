apiVersion: endstate.dev/v1alpha1
kind: ClusterClass
metadata: {name: team}
spec:
  workers:
    kubelet: {maxPods: 150}
    rollout: {steps: [{name: all, updated: 100%}]}
