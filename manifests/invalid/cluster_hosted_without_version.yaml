# expect: a Hosted control plane needs a version
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: bad, namespace: default}
spec:
  controlPlane: {type: Hosted}
