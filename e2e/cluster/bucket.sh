# shellcheck shell=bash
# The site's S3 server: MinIO, with a disk of its own that can be full. To be sourced after lib.sh.
# shellcheck disable=SC2034,SC2154 # variables of lib.sh, and for the stories

bucket=s3://backups/site
bucket_server=https://$net.1:$((PORT_BASE + 9))
at_bucket=(--endpoint "$bucket_server" --ca-file "$site/trust/ca.crt")
export AWS_ACCESS_KEY_ID=endstate AWS_SECRET_ACCESS_KEY=of-this-run-only

minio_binary() {
  local prefix=$cache/minio
  ! type -P minio || return 0
  type -P micromamba >/dev/null || fail "this needs the program minio in the PATH, or micromamba to fetch it from conda-forge"
  [[ -x $prefix/bin/minio ]] || with_progress "fetching minio-server from conda-forge" "$cache/minio.log" \
    micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge minio-server >&2 ||
    fail "MinIO could not be fetched"
  printf '%s\n' "$prefix/bin/minio"
}
# As a user without endstate would call it. Paths begin with ":s3:".
s3() {
  env -u AWS_CA_BUNDLE rclone -q --config= --s3-provider Minio --s3-env-auth --s3-endpoint "$bucket_server" \
    --ca-cert "$site/trust/ca.crt" "$@"
}
start_bucket() {
  ! is_running bucket || return 0
  local minio
  minio=$(minio_binary)
  mkdir -p "$site/bucket"
  install -D "$site/pki/server.crt" "$site/bucket-keys/public.crt"
  install -m 600 "$site/pki/server.key" "$site/bucket-keys/private.key"
  # shellcheck disable=SC2016 # the inner shell expands them
  MINIO_ROOT_USER=$AWS_ACCESS_KEY_ID MINIO_ROOT_PASSWORD=$AWS_SECRET_ACCESS_KEY MINIO_BROWSER=off MINIO_UPDATE=off \
    start_process bucket unshare --mount sh -c 'mount -t tmpfs -o size=6g endstate "$0" && exec "$@" "$0"' "$site/bucket" \
    "$minio" server --address "${bucket_server#https://}" --certs-dir "$site/bucket-keys"
  await_process bucket 60 s3 --retries 1 --low-level-retries 1 mkdir :s3:backups
}
on_buckets_disk() { nsenter --target "$(<"$RUN_DIR/bucket.pid")" --mount "$@"; }
