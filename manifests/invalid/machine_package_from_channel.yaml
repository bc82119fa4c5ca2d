# expect: unknown field "spec.packages[0].fromChannel"
apiVersion: endstate.dev/v1alpha1
kind: Machine
metadata: {name: bad, namespace: default}
spec: {clusterName: hz-a, packages: [{name: kubelet, fromChannel: true}]}
