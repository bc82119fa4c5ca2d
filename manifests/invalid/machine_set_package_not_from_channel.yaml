# expect: give either versionRef or `fromChannel: true`
apiVersion: endstate.dev/v1alpha1
kind: MachineSet
metadata: {name: bad, namespace: default}
spec:
  clusterName: hz-a
  replicas: 3
  selector: {matchLabels: {pool: workers}}
  template:
    metadata: {labels: {pool: workers}}
    spec: {packages: [{name: kubelet, fromChannel: false}]}
