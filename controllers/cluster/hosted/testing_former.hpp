// Only for tests: the spec of etcd's StatefulSet as endstate created it before `placement` existed. Clusters from that time still have it.
#pragma once

namespace endstate::cluster {

constexpr const char* former_etcd = R"json(
{"replicas":3,"serviceName":"hz-a-etcd","selector":{"matchLabels":{"endstate.dev/cluster-name":"hz-a","endstate.dev/component":"etcd"}},
"podManagementPolicy":"Parallel","updateStrategy":{"type":"RollingUpdate"},"minReadySeconds":30,
"persistentVolumeClaimRetentionPolicy":{"whenDeleted":"Retain","whenScaled":"Retain"},
"template":{"metadata":{"labels":{"app.kubernetes.io/instance":"hz-a","app.kubernetes.io/managed-by":"endstate",
"app.kubernetes.io/name":"etcd","endstate.dev/cluster-name":"hz-a","endstate.dev/component":"etcd"},
"annotations":{"endstate.dev/trust":"t1"}},"spec":{"automountServiceAccountToken":false,"enableServiceLinks":false,
"terminationGracePeriodSeconds":30,"securityContext":{"runAsNonRoot":true,"runAsUser":65532,"runAsGroup":65532,"fsGroup":65532,
"fsGroupChangePolicy":"OnRootMismatch","seccompProfile":{"type":"RuntimeDefault"}},"hostAliases":[{"ip":"10.96.8.0",
"hostnames":["hz-a-etcd-0.hz-a-etcd.prod.svc"]},{"ip":"10.96.8.1","hostnames":["hz-a-etcd-1.hz-a-etcd.prod.svc"]},{"ip":"10.96.8.2",
"hostnames":["hz-a-etcd-2.hz-a-etcd.prod.svc"]}],
"affinity":{"podAntiAffinity":{"preferredDuringSchedulingIgnoredDuringExecution":[{"weight":100,
"podAffinityTerm":{"labelSelector":{"matchLabels":{"endstate.dev/cluster-name":"hz-a","endstate.dev/component":"etcd"}},
"topologyKey":"kubernetes.io/hostname"}},{"weight":50,
"podAffinityTerm":{"labelSelector":{"matchLabels":{"endstate.dev/cluster-name":"hz-a","endstate.dev/component":"etcd"}},
"topologyKey":"topology.kubernetes.io/zone"}}]}},"containers":[{"name":"etcd","image":"k/x:1","imagePullPolicy":"IfNotPresent",
"command":["etcd"],"args":["--name=$(POD_NAME)","--data-dir=/var/lib/etcd/data","--initial-cluster=$(INITIAL_CLUSTER)",
"--initial-cluster-token=u1","--initial-advertise-peer-urls=https://$(POD_NAME).hz-a-etcd.prod.svc:2380",
"--advertise-client-urls=https://$(POD_NAME).hz-a-etcd.prod.svc:2379","--listen-peer-urls=https://0.0.0.0:2380",
"--listen-client-urls=https://0.0.0.0:2379","--listen-metrics-urls=http://0.0.0.0:2381","--client-cert-auth=true",
"--trusted-ca-file=/etc/kubernetes/pki/ca.crt","--cert-file=/etc/kubernetes/pki/server.crt","--key-file=/etc/kubernetes/pki/server.key",
"--peer-client-cert-auth=true","--peer-trusted-ca-file=/etc/kubernetes/pki/ca.crt","--peer-cert-file=/etc/kubernetes/pki/peer.crt",
"--peer-key-file=/etc/kubernetes/pki/peer.key","--peer-client-cert-file=/etc/kubernetes/pki/peer-client.crt",
"--peer-client-key-file=/etc/kubernetes/pki/peer-client.key","--quota-backend-bytes=8589934592"],"ports":[{"name":"client",
"containerPort":2379,"protocol":"TCP"},{"name":"peer","containerPort":2380,"protocol":"TCP"},{"name":"health","containerPort":2381,
"protocol":"TCP"}],"resources":{"requests":{"cpu":"100m","memory":"256Mi"}},"volumeMounts":[{"name":"data","mountPath":"/var/lib/etcd"},
{"name":"pki","mountPath":"/etc/kubernetes/pki","readOnly":true}],"startupProbe":{"httpGet":{"path":"/readyz","port":2381,
"scheme":"HTTP"},"periodSeconds":2,"failureThreshold":150,"timeoutSeconds":5},"livenessProbe":{"httpGet":{"path":"/livez","port":2381,
"scheme":"HTTP"},"periodSeconds":10,"failureThreshold":6,"timeoutSeconds":10},"readinessProbe":{"httpGet":{"path":"/readyz","port":2381,
"scheme":"HTTP"},"periodSeconds":3,"failureThreshold":3,"timeoutSeconds":5},"terminationMessagePolicy":"FallbackToLogsOnError",
"securityContext":{"allowPrivilegeEscalation":false,"readOnlyRootFilesystem":true,"capabilities":{"drop":["ALL"]}},
"env":[{"name":"POD_NAME","valueFrom":{"fieldRef":{"apiVersion":"v1","fieldPath":"metadata.name"}}},{"name":"INITIAL_CLUSTER",
"valueFrom":{"fieldRef":{"apiVersion":"v1","fieldPath":"metadata.annotations['endstate.dev/initial-cluster']"}}},
{"name":"ETCD_INITIAL_CLUSTER_STATE","valueFrom":{"fieldRef":{"apiVersion":"v1",
"fieldPath":"metadata.annotations['endstate.dev/initial-cluster-state']"}}},{"name":"ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL",
"value":"5s"}]}],"volumes":[{"name":"pki","projected":{"defaultMode":288,"sources":[{"secret":{"name":"hz-a-etcd",
"items":[{"key":"ca.crt","path":"ca.crt"}]}},{"secret":{"name":"hz-a-etcd-server","items":[{"key":"tls.crt","path":"server.crt"},
{"key":"tls.key","path":"server.key"}]}},{"secret":{"name":"hz-a-etcd-peer","items":[{"key":"tls.crt","path":"peer.crt"},
{"key":"tls.key","path":"peer.key"}]}},{"secret":{"name":"hz-a-etcd-peer-client","items":[{"key":"tls.crt","path":"peer-client.crt"},
{"key":"tls.key","path":"peer-client.key"}]}}]}}]}},"volumeClaimTemplates":[{"apiVersion":"v1","kind":"PersistentVolumeClaim",
"metadata":{"name":"data","labels":{"endstate.dev/cluster-name":"hz-a","endstate.dev/component":"etcd"}},
"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"10Gi"}}}}]})json";

}  // namespace endstate::cluster
