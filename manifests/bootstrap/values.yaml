# The chart's values with which `kubectl endstate bootstrap` begins. It adds the image, and then the user's own.
hostedControlPlanes: {enabled: true}
# The chart's own. It adds those of the mirror and the registry.
networkPolicy: {egressPorts: [443, 6443, 8443, 16443]}
# Only the members have the image.
nodeSelector: {node-role.kubernetes.io/control-plane: ""}
# Only the operator can take this taint off.
tolerations: [{key: endstate.dev/not-ready, operator: Exists}]
priorityClassName: system-cluster-critical
