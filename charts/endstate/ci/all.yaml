# Enables all options. `make lint` renders the chart with these values, and e2e/scenarios/chart_test.sh installs it.
image: {repository: images.example.com/endstate/operator, digest: "sha256:0000000000000000000000000000000000000000000000000000000000000000"}
imagePullSecrets: [{name: pull}]
replicas: 3
logLevel: debug
extraArgs: [--workers=2]
hostedControlPlanes:
  enabled: true
  egress: [{cidr: 0.0.0.0/0, except: [10.0.0.0/8, 172.16.0.0/12]}]
  hosts: [{cidr: 192.168.0.0/16}]
  metricsFrom: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
  exposure: {types: [LoadBalancer], annotations: [metallb.io/address-pool, service.beta.kubernetes.io/aws-*]}
cache: {limitMiB: 300, clusterLimitMiB: 100}
priorityClassName: system-cluster-critical
podAnnotations: {example.com/note: "yes"}
podLabels: {example.com/team: machines}
nodeSelector: {kubernetes.io/os: linux}
tolerations: [{key: node-role.kubernetes.io/control-plane, operator: Exists, effect: NoSchedule}]
affinity:
  nodeAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
    - {weight: 1, preference: {matchExpressions: [{key: node-role.kubernetes.io/control-plane, operator: Exists}]}}
networkPolicy:
  metricsFrom: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
console:
  enabled: true
  url: https://endstate.example.com/
  from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: ingress}}}]
  extraArgs: [--max-streams=500]
serviceMonitor: {enabled: true, intervalSeconds: 15, labels: {release: prometheus}}
prometheusRule: {enabled: true, labels: {release: prometheus}, runbookBaseUrl: "https://git.example.com/endstate/blob/main/"}
dashboards: {enabled: true, labels: {team: machines}, annotations: {grafana_folder: endstate}}
