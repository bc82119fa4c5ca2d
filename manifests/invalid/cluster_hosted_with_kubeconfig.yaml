# expect: kubeconfigSecret is for the types External and Machines only
apiVersion: endstate.dev/v1alpha1
kind: Cluster
metadata: {name: bad, namespace: default}
spec:
  controlPlane: {type: Hosted, kubeconfigSecret: {name: s}}
  packageVersion: {name: v1}
