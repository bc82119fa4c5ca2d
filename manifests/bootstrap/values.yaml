# The chart's values from which `make generate` writes operator.yaml.
image: {repository: bootstrapped, tag: image}
hostedControlPlanes: {enabled: true}
crds: {install: false}
# Only the members have the image.
nodeSelector: {node-role.kubernetes.io/control-plane: ""}
# Only the operator can take this taint off.
tolerations: [{key: endstate.dev/not-ready, operator: Exists}]
priorityClassName: system-cluster-critical
