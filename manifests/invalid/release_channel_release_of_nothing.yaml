# expect: a release needs controlPlane or packages
apiVersion: endstate.dev/v1alpha1
kind: ReleaseChannel
metadata: {name: bad}
spec:
  release: {id: one, author: alice, packages: []}
  waves: [{name: all, clusterSelector: {}}]
