# Values of the endstate chart. Helm validates yours with values.schema.json.
# The release must be in the namespace endstate-system:
#   helm install endstate charts/endstate --namespace endstate-system --create-namespace

image:
  repository: endstate/endstate-operator
  # Defaults to the chart's appVersion.
  tag: ""
  # For example sha256:... Has priority over the tag.
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Number of operator pods. One is the leader, the others stand by and take over when it stops.
replicas: 2

logLevel: info
# Additional flags for endstate-operator.
extraArgs: []
# Additional environment variables of endstate-operator, such as HTTPS_PROXY and NO_PROXY (docs/catalog.md).
extraEnv: []
# Port of the pod for metrics and health checks.
port: 8080

hostedControlPlanes:
  # Supports Clusters of type Hosted, whose control planes run as pods of this cluster. The operator then may write Secrets and workloads in
  # all namespaces, which makes it as powerful as an administrator. Otherwise it may write only the Secrets of enrolments and of members'
  # settings, and Jobs for probes (docs/security.md).
  enabled: false
  # Networks that the API servers of hosted clusters may connect to on any port, besides their etcd and kubelets, for example {cidr:
  # 0.0.0.0/0, except: [10.0.0.0/8]}. Webhooks and token issuers outside of the hosted cluster need this. The administrators of hosted
  # clusters choose the addresses, so exclude the pods, Services and nodes of this cluster.
  egress: []
  # Networks in which these API servers reach kubelets (port 10250), in the same form. Empty: all networks.
  hosts: []
  # NetworkPolicy peers that may read the metrics of the hosted clusters' etcd. They also need a certificate from that etcd's CA. Empty:
  # none.
  metricsFrom: []
  exposure:
    # The types of Service by which Clusters may expose their API servers (controlPlane.exposure). Empty: none.
    types: [LoadBalancer, NodePort]
    # The annotations that Clusters may give these Services: keys, or prefixes that end with * or /, for example metallb.io/address-pool.
    # They can take other people's addresses or publish DNS names, so allow only what your users need. Empty: none.
    annotations: []

backups:
  # Drills and restores need etcdutl, which Kubernetes' images of etcd lack. Unless a package has an etcdutlImage, they take it from this
  # repository, with etcd's version as the tag (v3.6.5). Empty: from the image of etcd.
  etcdutlRepository: gcr.io/etcd-development/etcd

crds:
  # Set this to false if you install the CRDs with another tool. They must exist before the operator starts.
  install: true
  # Keeps the CRDs, and so all Clusters and Machines, when the chart is uninstalled. With false, an uninstall deletes them all.
  keep: true

policies:
  # Installs the admission policies for delete protection. The policies that restrict users, hosts and the operator are always installed,
  # because the roles are safe only together with them.
  deleteProtection: true

rbac:
  # Adds rights for endstate's resources to the cluster's roles view, edit and admin.
  aggregateToUsers: true
  # Lets admins of a namespace write its Clusters and Hosts. With false, only users to whom you bind the ClusterRole endstate-admin may do
  # this.
  aggregateClustersToAdmin: true

# Resources of the operator. 30,000 machines need about 512Mi (docs/performance.md#sizing), and Helm runs in what is left.
resources:
  requests: {cpu: 50m, memory: 64Mi}
  limits: {memory: 2Gi}

# Memory for the objects of all workload clusters together, and of one. A cluster that needs more isn't watched. 0: they follow the
# operator's memory (docs/operating.md).
cache:
  limitMiB: 0
  clusterLimitMiB: 0

podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
# Empty: the replicas run on different nodes if possible.
affinity: {}
# For example system-cluster-critical, if your cluster permits it in this namespace (some clusters need a ResourceQuota for that).
priorityClassName: ""

podDisruptionBudget:
  enabled: true

networkPolicy:
  enabled: true
  # NetworkPolicy peers that may read the metrics. Empty: none. The kubelet's probes are always possible.
  metricsFrom: []
  # Ports on which the operator reaches API servers (of this cluster and of workload clusters), artifact stores and the Prometheus servers
  # of MetricSources. Prometheus often uses port 9090: add it if you need it. The pods of hosted API servers are reached on any port.
  egressPorts: [443, 6443, 8443, 16443]

console:
  # Runs the web console for a whole team, as the Service endstate-console. It speaks plain HTTP, and each viewer brings a bearer token: put
  # your ingress or authenticating proxy before it (docs/console.md).
  enabled: false
  replicas: 1
  # Where viewers reach it, for example https://endstate.example.com. The alerts of prometheusRule then link to its pages. For people who
  # run `kubectl endstate console` themselves, that is http://127.0.0.1:8642.
  url: ""
  # NetworkPolicy peers that may connect, such as the pods of your proxy. Empty: none; `kubectl port-forward` is always possible.
  from: []
  # Additional flags for `kubectl endstate console`.
  extraArgs: []
  resources:
    requests: {cpu: 50m, memory: 64Mi}
    limits: {memory: 512Mi}

serviceMonitor:
  # Needs the CRDs of the Prometheus operator.
  enabled: false
  intervalSeconds: 30
  labels: {}

prometheusRule:
  # Installs the alerts of manifests/alerts/endstate.yaml. Needs the CRDs of the Prometheus operator.
  enabled: false
  labels: {}
  # URL of the folder that contains docs/. It becomes the beginning of each alert's runbook_url. Empty: the path in the repository.
  runbookBaseUrl: ""

dashboards:
  # Installs Grafana dashboards (fleet, cluster, rollout, release, repair) as ConfigMaps with the label grafana_dashboard: "1", for
  # Grafana's sidecar.
  enabled: false
  labels: {}
  annotations: {}
