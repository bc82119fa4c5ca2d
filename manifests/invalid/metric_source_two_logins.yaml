# expect: set only one of secretRef, basicAuthRef
apiVersion: endstate.dev/v1alpha1
kind: MetricSource
metadata: {name: bad, namespace: default}
spec:
  prometheus:
    address: https://prometheus.example.com
    secretRef: {name: token}
    basicAuthRef: {name: login}
