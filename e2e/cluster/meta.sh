# shellcheck shell=bash
# The meta cluster that a team already has: a control plane, this machine as its node, a default StorageClass, and a load balancer. To be
# sourced after lib.sh.
# shellcheck disable=SC2154 # variables of lib.sh

# In memory: the disk is shared with all hosts, and etcd would wait for their writes.
make_volumes() {
  local i
  for i in {0..7}; do
    mkdir -p "$RUN_DIR/volumes/$i"
    mount -t tmpfs -o size=4g,uid=65532,gid=65532,mode=700 endstate "$RUN_DIR/volumes/$i"
    cat <<YAML
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$i}
spec:
  capacity: {storage: 100Gi}
  accessModes: [ReadWriteOnce]
  storageClassName: local
  local: {path: $RUN_DIR/volumes/$i}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
---
YAML
  done
  cat <<'YAML'
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
YAML
}

start_meta_cluster() {
  POD_GATEWAY=$meta_gateway SERVING_NAMES=IP:$meta_gateway MORE_CONTROLLERS="endpoints-controller endpointslice-controller
    persistentvolume-binder-controller persistentvolumeclaim-protection-controller persistentvolume-protection-controller" \
    e2e/kubernetes/up.sh
  SSL_CERT_FILE=$site/trust/ca.crt NAME_SERVER=$net.1 e2e/hosted/node.sh up
  hack/image.sh endstate.local/pause:1 "$ROOT/.cache/hosted/pause" |
    ctr --address "$RUN_DIR/containerd.sock" --namespace k8s.io images import - >/dev/null
  kubectl_admin label namespace default pod-security.kubernetes.io/enforce=restricted >/dev/null
  make_volumes | kubectl_admin apply -f - >/dev/null
  start_process balancer e2e/cluster/balancer.sh
}
stop_meta_cluster() {
  stop_processes 10 balancer
  e2e/hosted/node.sh down
  e2e/kubernetes/down.sh
  rm -rf "${RUN_DIR:?}/volumes"
}
