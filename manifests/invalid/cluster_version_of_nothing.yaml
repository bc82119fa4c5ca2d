# expect: give either name or `fromChannel: true`
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: bad, namespace: default}
spec:
  controlPlane: {type: Hosted}
  packageVersion: {fromChannel: false}
