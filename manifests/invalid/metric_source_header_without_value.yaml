# expect: a header needs either value or secretRef
apiVersion: endstate.dev/v1alpha1
kind: MetricSource
metadata: {name: bad, namespace: default}
spec:
  prometheus:
    address: https://prometheus.example.com
    headers: [{name: X-Scope-OrgID}]
