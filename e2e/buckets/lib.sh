# shellcheck shell=bash
# S3 servers, and meta clusters without kubelets. The steps of Jobs run in the files of endstate's image. All listens on loopback.
# shellcheck disable=SC2034 # the lane and the benchmark use them
export RUN_DIR=${RUN_DIR:-.run/buckets} PORT_BASE=${PORT_BASE:-27000}
# shellcheck source=hack/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../hack/lib.sh"
# shellcheck source=e2e/scenarios/cases.sh
source "$ROOT/e2e/scenarios/cases.sh"
cd "$ROOT" || exit
((EUID == 0)) || fail "this runs programs in an image's files, and needs root"

servers=$ROOT/.cache/buckets
minio=http://127.0.0.1:$((PORT_BASE + 1))
key=$RUN_DIR/backup.key
export AWS_ACCESS_KEY_ID=endstate AWS_SECRET_ACCESS_KEY=of-this-run-only
export MC_CONFIG_DIR=$RUN_DIR/mc MC_HOST_s3=http://$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY@${minio#http://}

mc() { "$servers/bin/mc" --quiet "$@"; }
fetch_servers() {
  hack/setup.sh --packages hack/packages-cluster.txt
  [[ -x $servers/bin/weed ]] || with_progress "fetching MinIO and SeaweedFS from conda-forge" "$servers.log" \
    micromamba create --yes --quiet --prefix "$servers" --override-channels --channel conda-forge minio-server minio-client seaweedfs
}
start_minio() {
  MINIO_ROOT_USER=$AWS_ACCESS_KEY_ID MINIO_ROOT_PASSWORD=$AWS_SECRET_ACCESS_KEY MINIO_BROWSER=off MINIO_UPDATE=off MINIO_DOMAIN=s3.test \
    MINIO_KMS_SECRET_KEY=key:$(openssl rand -base64 32) \
    start_process minio "$servers/bin/minio" server --address "${minio#http://}" --certs-dir "$RUN_DIR/certs" "$RUN_DIR/minio"
  await_process minio 60 mc ls s3
}

# in_meta old|new COMMAND...
in_meta() {
  local offset=20 folder=$RUN_DIR/$1
  [[ $1 == old ]] || offset=40
  RUN_DIR=$folder PORT_BASE=$((PORT_BASE + offset)) KUBECONFIG=$folder/kubeconfig PATH=$(kube_bin_dir):$PATH "${@:2}"
}
plugin() { in_meta "$1" "${plugin_program:-$BUILD_BIN/kubectl-endstate}" "${@:2}"; }
# Its Deployment of the operator has no pods.
empty_meta() {
  in_meta "$1" e2e/kubernetes/down.sh >/dev/null
  rm -rf "${RUN_DIR:?}/$1"
  COMPONENTS='etcd apiserver' in_meta "$1" e2e/kubernetes/up.sh >/dev/null
  HOSTED_CONTROL_PLANES=1 in_meta "$1" hack/install.sh >/dev/null
  in_meta "$1" kubectl -n endstate-system create deployment endstate-operator --image none --dry-run=client -o json |
    jq '.spec.template.spec.containers[0].args = ["--job-image=none", "--hosted-control-planes"]' |
    in_meta "$1" kubectl create -f - >/dev/null
}

make_image() {
  hack/image_root.sh "$RUN_DIR/image" "${plugin_program:-$BUILD_BIN/kubectl-endstate}"
  mkdir -p "$RUN_DIR"/image/{work,proc,dev,etc/kubernetes/pki}
  : >"$RUN_DIR/image/dev/null"
}
# step old|new WORD...
step() {
  in_meta "$1" kubectl config view --raw --flatten >"$RUN_DIR/image/kubeconfig"
  KUBECONFIG=/kubeconfig HOME=/work unshare --mount --pid --fork --root "$RUN_DIR/image" --mount-proc \
    /usr/local/bin/kubectl-endstate backup step "${@:2}"
}
# set_up old|new URL FLAG...: no operator takes the first backups, so it ends with the code for "not yet".
set_up() {
  local status=0
  plugin "$1" backup setup "$2" --key "$key" --timeout 1s --endpoint "${endpoint:-$minio}" "${@:3}" || status=$?
  ((status == 4))
}

start_lane() {
  [[ -n ${E2E_NO_BUILD:-} ]] || hack/build.sh release kubectl-endstate
  fetch_servers
  trap stop_lane EXIT
  stop_lane
  mkdir -p "$RUN_DIR"
  start_minio
  make_image
}
stop_lane() {
  local name
  for name in old new; do [[ ! -d $RUN_DIR/$name ]] || in_meta "$name" e2e/kubernetes/down.sh >/dev/null; done
  stop_processes 10 minio seaweed proxy data
  rm -rf "$RUN_DIR"
}
