#!/bin/sh
# What `kubectl endstate restore cluster --ssh` does on a member. It follows setup.sh and inspect.sh in one script. Before it come these
# values:
#
#   snapshot    the path to which the plugin has copied it
#   image       that has etcdutl
#   peers       NAME=URL of all members that are restored, with commas
#   run         the name of this run; members of different runs don't accept each other
#   bump        by how much the revision rises, so that all watchers list again
# shellcheck disable=SC2154,SC2015 # the values above, and those of the other two files; what follows || ends the work

look() {
  manifest etcd >/dev/null 2>&1 || die "it has no manifest of etcd"
  systemctl -q is-active kubelet.service || die "its kubelet doesn't run"
  say "$(etcd_flag name)=$(etcd_flag initial-advertise-peer-urls)" | fact peer
  manifest etcd | sed -n 's/^ *image: //p' | fact image
  fact ca <"$kube"/pki/ca.crt
  # The flag has its path in the pod, which may not be the host's.
  encryption=$(manifest kube-apiserver | sed -n 's/.*- --encryption-provider-config=//p')
  for path in "$encryption" $(manifest kube-apiserver | sed -n 's/^ *path: //p'); do
    for file in "$path" "$path/${encryption##*/}"; do
      [ -z "$encryption" ] || ! grep -qs EncryptionConfiguration "$file" || { fact encryption <"$file" && break 2; }
    done
  done
  say "endstate: done"
}

# The host may have no agent to delete a folder, so only what `fill` makes there goes.
drop_restores() {
  for folder; do
    [ ! -L "$folder" ] || continue
    rm -f "$folder"/etcd.db "$folder"/data/member/*/*
    rmdir "$folder"/data/member/* "$folder"/data/member "$folder"/data "$folder"/done "$folder" 2>/dev/null || true
  done
}

# The kubelet runs etcdutl, so any runtime will do. It makes the folder `done` when it starts the second container.
fill() {
  data=$(etcd_flag data-dir) pod=$kube/manifests/endstate-restore.yaml
  [ -n "$data" ] || die "etcd has no --data-dir"
  trap 'rm -f "$pod" "$snapshot"' EXIT
  drop_restores "$data"/restore-*
  mkdir -p "$data/restore-$run" && mv "$snapshot" "$data/restore-$run/etcd.db" || die "no room in $data"
  cat >"$pod" <<YAML
apiVersion: v1
kind: Pod
metadata: {name: endstate-restore-$run, namespace: kube-system}
spec:
  hostNetwork: true
  restartPolicy: Never
  priorityClassName: system-node-critical
  volumes: [{name: work, hostPath: {path: "$data/restore-$run"}}]
  initContainers:
  - name: restore
    image: "$image"
    command: [etcdutl, snapshot, restore, /work/etcd.db, --data-dir=/work/data, "--name=$(etcd_flag name)", "--initial-cluster=$peers",
      "--initial-advertise-peer-urls=$(etcd_flag initial-advertise-peer-urls)", "--initial-cluster-token=$run", "--bump-revision=$bump",
      --mark-compacted]
    volumeMounts: [{name: work, mountPath: /work}]
  containers: [{name: done, image: "$image", command: [etcdutl, version], volumeMounts: [{name: work, mountPath: /done, subPath: done}]}]
YAML
  for _ in $(seq 900); do
    [ ! -d "$data/restore-$run/done" ] || { sync && say "endstate: done" && return; }
    failure=$(grep -shE 'Error:|"?(fatal|panic)"?' "/var/log/pods/kube-system_endstate-restore-$run"*/restore/*.log | tail -n 1)
    [ -z "$failure" ] || die "etcdutl has failed: $failure"
    sleep 1
  done
  die "etcdutl hasn't ended within 15 minutes: can the host pull $image?"
}

has_process() { # whose command line has this word
  for process in /proc/[0-9]*; do
    [ "$(readlink "$process/ns/net")" != "$(readlink /proc/1/ns/net)" ] || ! grep -qsxzF -e "$1" "$process/cmdline" || return 0
  done
  return 1
}
stop_pod() { # NAME WORD
  [ ! -f "$kube/manifests/$1.yaml" ] || mv "$kube/manifests/$1.yaml" "$aside"/
  for _ in $(seq 180); do
    has_process "$2" || return 0
    sleep 1
  done
  die "$1 doesn't stop"
}

# A backup from before an upgrade names the old version, with which a new member would join. Each member tries, and the first wins.
name_version() {
  version=$(manifest kube-apiserver | sed -n 's/^ *image: .*:\(v[^@]*\).*/\1/p' | tr _ +)
  (umask 077 && sed -n 's/.*client-\(certificate\|key\)-data: //p' "$kube"/admin.conf | base64 -d >"$aside/admin.pem")
  config() {
    curl -sfk --noproxy '*' --max-time 15 --cert "$aside/admin.pem" "$@" \
      "https://127.0.0.1:$port/api/v1/namespaces/kube-system/configmaps/kubeadm-config"
  }
  config | sed "s/kubernetesVersion: v[0-9][^\\]*/kubernetesVersion: $version/" |
    config -X PUT -H 'Content-Type: application/json' -d @- >/dev/null
  config | grep -qF "kubernetesVersion: $version"
}

try_naming_version() {
  for _ in 1 2 3 4 5 6 7 8 9 10; do
    ! name_version || return 0
    sleep 2
  done
  say "$version" | fact unnamed
}

# It goes on without the connection: if this is the meta cluster, the command can't be run again while no member answers.
switch() {
  trap '' HUP PIPE
  data=$(etcd_flag data-dir)
  [ -d "$data/restore-$run/data/member" ] && mkdir -p "$aside" || die "another restore has taken its place"
  trap 'mv $aside/*.yaml $kube/manifests/ 2>/dev/null; rm -f $aside/admin.pem; rmdir $aside 2>/dev/null' EXIT
  stop_pod kube-apiserver "$(manifest kube-apiserver | sed -n 's/.*- \(--etcd-servers=\)/\1/p')"
  stop_pod etcd "--data-dir=$data"
  [ ! -d "$data/member" ] || mv "$data/member" "$data/before-$run" || die "can't move $data/member"
  mv "$data/restore-$run/data/member" "$data/member" && sync || die "can't move the restored data; the former are in $data/before-$run"
  drop_restores "$data/restore-$run"
  mv "$aside"/*.yaml "$kube"/manifests/
  port=$(manifest kube-apiserver | sed -n 's/.*- --secure-port=//p')
  for _ in $(seq 300); do
    case $(curl -sk --noproxy '*' --max-time 3 -o /dev/null -w '%{http_code}' "https://127.0.0.1:$port/readyz") in
      200 | 401 | 403) try_naming_version && say "$data/before-$run" | fact former && say "endstate: done" && return ;;
    esac
    sleep 2
  done
  die "its API server isn't ready with the restored data; the former are in $data/before-$run"
}
