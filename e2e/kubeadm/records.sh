# shellcheck shell=bash
# A workload with a PodDisruptionBudget, whose two pods write numbered records into their cluster. To be sourced after lib.sh.
# shellcheck disable=SC2154 # variables of lib.sh

in_shop() { kubectl_prod --namespace shop --request-timeout 10s "$@"; }

start_writers() {
  kubectl_prod create namespace shop
  in_shop create rolebinding writers --clusterrole edit --serviceaccount shop:default
  in_shop create pdb writers --selector app=writer --min-available 1
  sed "s|IMAGE|$registry/e2e-test-images/agnhost:2.56|" <<'YAML' | in_shop apply -f -
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: writer}
spec:
  replicas: 2
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: writer}}
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}]
  template:
    metadata: {labels: {app: writer}}
    spec:
      terminationGracePeriodSeconds: 1
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {labelSelector: {matchLabels: {app: writer}}, topologyKey: kubernetes.io/hostname}
      containers:
      - name: writer
        image: IMAGE
        volumeMounts: [{name: data, mountPath: /data}]
        command:
        - bash
        - -c
        - |
          date >>/data/starts || exit
          /agnhost serve-hostname &
          cd /run/secrets/kubernetes.io/serviceaccount; run=$HOSTNAME-$EPOCHSECONDS n=1
          while sleep 3; do
            code=`curl -s -m 5 -o /dev/null -w '%{http_code}' --cacert ca.crt --oauth2-bearer "$(<token)" \
              --json "{\"metadata\": {\"name\": \"$run.$n\", \"labels\": {\"run\": \"$run\"}}}" \
              https://$KUBERNETES_SERVICE_HOST/api/v1/namespaces/shop/configmaps`
            case $code in 201 | 409) let n++ ;; esac
          done
YAML
  : >"$RUN_DIR/records"
  kubectl_prod --namespace shop rollout status statefulset/writer --timeout 180s
}

# A pod writes the next number only after the last was stored. So no number may be missing, nor a record that was read before.
has_all_records() {
  in_shop get --raw '/api/v1/namespaces/shop/configmaps?labelSelector=run' >"$RUN_DIR/records.json" &&
    jq -er --rawfile before "$RUN_DIR/records" '[.items[].metadata.name] | ($before | split("\n") - [""]) as $read |
      select(length > ($read | length) and $read - . == [] and
        (map(split(".")) | group_by(first) | all(length == (map(last | tonumber) | max)))) | .[]' \
      "$RUN_DIR/records.json" >"$RUN_DIR/records.new" && mv "$RUN_DIR/records.new" "$RUN_DIR/records"
}
records_summary() {
  jq -r '[.items[].metadata.creationTimestamp | fromdate] | sort |
    "\(length) records; the longest time without one: \([range(1; length) as $i | .[$i] - .[$i - 1]] | max) s"' "$RUN_DIR/records.json"
}
