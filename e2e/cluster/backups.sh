# shellcheck shell=bash
# Backups to S3, their drills, and what can go wrong with a bucket. To be sourced by run.sh.
# shellcheck disable=SC2154 # variables of lib.sh and commands.sh
# shellcheck source=e2e/cluster/bucket.sh
source e2e/cluster/bucket.sh

backup_key=$site/backup.key
prod_folder=:s3:backups/site/clusters/default/prod
target_has() { kubectl_admin get backuptargets.endstate.dev default -o json | jq -er "$1"; }
newest_backup() { target_has '.status.subjects[] | select(.name == "default/prod") | .latest.name'; }
set_up_backups() { plugin backup setup "$bucket" "${at_bucket[@]}" --key "$backup_key" --timeout 10m "$@"; }
with_wrong_password() { AWS_SECRET_ACCESS_KEY=wrong "$@"; }
unpacked() { s3 cat "$prod_folder/$1.tar.age" | age --decrypt --identity "$backup_key" | tar "${@:2}"; }

opens_with_standard_tools() {
  mkdir -p "$site/unpacked"
  unpacked "$1" -x -C "$site/unpacked" && "$(kube_bin_dir)/etcdutl" snapshot status "$site/unpacked/etcd.db" &&
    grep -aq the-text-of-a-config-map "$site/unpacked/etcd.db"
}
bucket_lacks_texts() { on_buckets_disk grep -rqa age-encryption.org "$site/bucket" && ! on_buckets_disk grep -rqaE "$1" "$site/bucket"; }
has_metric() {
  local address
  address=$(kubectl_admin get fences.endstate.dev endstate-operator -o jsonpath='{.spec.address}')
  curl -fsS --noproxy '*' "http://$address/metrics" | grep "^$1"
}

# planted NAME FROM FILTER...: a backup of that name whose archive has passed the filter. Its index is the same, but for the name.
planted() {
  s3 cat "$prod_folder/$2.tar.age" | "${@:3}" | s3 rcat "$prod_folder/$1.tar.age"
  s3 cat "$prod_folder/$2.json" | jq -c --arg name "$1" '.name = $name' | s3 rcat "$prod_folder/$1.json"
}
with_one_byte_changed() { perl -0777 -pe 'substr($_, 5000, 1) ^= "\x01"'; }
control_plane_pods() { kubectl_admin get pods -l 'endstate.dev/component in (etcd,apiserver)' -o jsonpath='{.items[*].metadata.uid}'; }
backups_are() { [[ $(plugin backup list prod -o json | jq -r '[.items[].name] | join(" ")') == "$*" ]]; }

bad_archives() {
  local pods
  pods=$(control_plane_pods)
  planted 20200101-000001 "$1" head -c -100
  planted 20200101-000002 "$1" with_one_byte_changed
  planted 20200101-000003 "$1" cat
  refuses "a cut archive isn't restored" "was cut" plugin restore cluster prod --backup 20200101-000001 --yes
  refuses "nor a changed one" "SHA-256" plugin restore cluster prod --backup 20200101-000002 --yes
  refuses "nor another backup under that name" "another backup" plugin restore cluster prod --backup 20200101-000003 --yes
  check "none of them has stopped anything" answers "$pods" control_plane_pods
  check "and they can be deleted" kubectl_admin delete clusterrestores.endstate.dev --all --timeout 60s
}

bad_buckets() {
  local proven=$1
  on_buckets_disk sh -c "cat /dev/zero >$site/bucket/ballast" 2>/dev/null || true
  refuses "a full bucket is named" "the bucket is full" plugin backup now prod
  check "the Cluster says so" within 20 condition_is BackupProven False
  on_buckets_disk rm "$site/bucket/ballast"
  kubectl_admin patch backuptargets.endstate.dev default --type merge -p '{"spec":{"keep":{"latest":1,"daily":0,"weekly":0}}}'
  check "with room, backups go on" plugin backup now prod
  check "retention deletes old backups, but not the last proven one" \
    bash -c "! grep 2020 <<<\"\$0\" && grep $proven <<<\"\$0\"" "$(plugin backup list prod)"
  kubectl_admin patch backuptargets.endstate.dev default --type merge -p '{"spec":{"keep":null}}'
}

story_backups() {
  start_bucket
  kubectl_probes create secret generic backed-up --from-literal a=the-text-of-a-secret
  kubectl_probes create configmap backed-up --from-literal a=the-text-of-a-config-map
  refuses "wrong credentials are named" "the credentials are wrong" with_wrong_password set_up_backups
  refuses "and a server that can't be reached" "can't be reached" set_up_backups --endpoint "https://$net.1:$((PORT_BASE + 10))"
  timed "one command sets up backups, and waits for their drills" set_up_backups
  local name
  name=$(newest_backup)
  check "the Cluster says that its backup is proven" within 20 condition_is BackupProven True
  check "and a metric says when" within 30 has_metric 'endstate_backup_proven_timestamp_seconds.*default/prod'
  check "rclone, age and tar open it" opens_with_standard_tools "$name"
  check "its etcd lacks the Secret's text" test "$(grep -ac the-text-of-a-secret "$site/unpacked/etcd.db")" = 0
  check "the bucket has no text and no key" bucket_lacks_texts 'the-text-of|tls\.key|/registry/'
  check "the offline key opens all backups" plugin backup verify --key "$backup_key"
  [[ -f $site/other.key ]] || age-keygen -o "$site/other.key" 2>/dev/null
  refuses "another key is named" "wrong key" plugin backup verify --key "$site/other.key"
  bad_archives "$name"
  bad_buckets "$name"
}

# Prints the seconds that a backup of prod takes, its size, and the most memory that the processes of its Job had together.
measure_backup() {
  local began=$SECONDS most=0 now command
  plugin backup now prod >&2 &
  command=$!
  while kill -0 "$command" 2>/dev/null; do
    now=$(ps -u 65532 -o rss=,args= | awk '/snapshot save|backup step .*default\/prod|clusters\/default\/prod|etcd\.db| age / { kib += $1 }
      END { print int(kib / 1024) }')
    ((now <= most)) || most=$now
    sleep 0.2
  done
  wait "$command"
  echo "$((SECONDS - began)) $(target_has '.status.subjects[1].latest.bytes / 1048576 | floor') $most"
}
fill_etcd() { # FROM TO, in MiB
  local i pki=$site/etcd-client address
  mkdir -p "$pki"
  for i in crt key; do
    kubectl_admin get secret prod-apiserver-etcd-client -o json | jq -r ".data[\"tls.$i\"] | @base64d" >"$pki/$i"
  done
  address=$(kubectl_admin get pod prod-etcd-0 -o jsonpath='{.status.podIP}')
  for ((i = $1; i < $2; i++)); do
    head -c 1048576 /dev/urandom | "$(kube_bin_dir)/etcdctl" --endpoints "https://$address:2379" --insecure-skip-tls-verify \
      --cert "$pki/crt" --key "$pki/key" put "/ballast/$i" >/dev/null
  done
}
story_bucket() {
  ! target_has .spec >/dev/null 2>&1 || return 0
  start_bucket
  check "backups are set up" set_up_backups
}
story_large() {
  local small large
  story_bucket
  fill_etcd 0 128
  read -ra small <<<"$(measure_backup)"
  fill_etcd 128 1024
  read -ra large <<<"$(measure_backup)"
  say "a backup of ${small[1]} MiB took ${small[0]} s and ${small[2]} MiB, one of ${large[1]} MiB took ${large[0]} s and ${large[2]} MiB"
  check "a backup of 1 GiB is taken" test "${large[1]}" -ge 1024
  check "its Job doesn't need twice the memory of one with an eighth of the data" test "${large[2]}" -lt $((2 * small[2]))
}
