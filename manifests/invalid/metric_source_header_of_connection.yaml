# expect: this header belongs to the connection
apiVersion: endstate.dev/v1alpha1
kind: MetricSource
metadata: {name: bad, namespace: default}
spec:
  prometheus:
    address: https://prometheus.example.com
    headers: [{name: Content-Length, value: "0"}]
