# expect: credentials don't belong in a MetricSource
apiVersion: endstate.dev/v1alpha1
kind: MetricSource
metadata: {name: bad, namespace: default}
spec:
  prometheus:
    address: https://prometheus.example.com
    headers: [{name: authorization, value: Bearer example}]
