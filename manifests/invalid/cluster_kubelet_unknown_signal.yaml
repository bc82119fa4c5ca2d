# expect: the signals are
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: bad, namespace: default}
spec:
  kubernetesVersion: v1.37.3
  workers: [{name: a, kubelet: {evictionHard: {memory: 1Gi}}}]
