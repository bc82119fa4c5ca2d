// BackupTarget is a bucket that gets backups of endstate's own state and of Hosted clusters.
#pragma once
#include "apis/v1alpha1/common.hpp"

namespace endstate::v1alpha1 {

inline constexpr std::string_view backup_name_pattern = "^[0-9]{8}-[0-9]{6}$";  // the time in UTC
inline constexpr std::string_view state_subject = "state";                      // the others are "<namespace>/<name>" of a Cluster

struct S3Bucket {
  Text endpoint, bucket, prefix, region;
  std::optional<NameRef> secret_ref{}, ca_ref{};
  std::vector<Text> options{};
  Text proxy{};
  friend bool operator==(const S3Bucket&, const S3Bucket&) = default;
};
consteval auto describe(const S3Bucket*) {
  using S = S3Bucket;
  return object(
      "S3Bucket describes a folder in a bucket of Amazon S3, or of another server with its API.",
      field<&S::endpoint>("endpoint", "endpoint is the URL of the server. Defaults to Amazon S3.",
                          {.max_length = 512, .pattern = "^https?://[^ /@]+/?$"}),
      field<&S::bucket>("bucket", "bucket is the name of the bucket, which must exist.",
                        {.required = true, .min_length = 3, .max_length = 63, .pattern = "^[a-z0-9][-a-z0-9.]*[a-z0-9]$"}),
      field<&S::prefix>("prefix", "prefix is the folder in the bucket. Each meta cluster needs one of its own.",
                        {.max_length = 253, .pattern = "^[A-Za-z0-9_][-A-Za-z0-9_.]*(/[A-Za-z0-9_][-A-Za-z0-9_.]*)*$"}),
      field<&S::region>("region", "region is the region of the bucket. Defaults to us-east-1.",
                        {.max_length = 63, .pattern = "^[-A-Za-z0-9_]+$"}),
      field<&S::secret_ref>("secretRef",
                            "secretRef refers to a Secret in endstate-system that has the keys AWS_ACCESS_KEY_ID and "
                            "AWS_SECRET_ACCESS_KEY.",
                            {.required = true}),
      field<&S::ca_ref>("caRef",
                        "caRef refers to a ConfigMap in endstate-system that has CA certificates under the key `ca.crt`. If it is not "
                        "set, the CA certificates of endstate's image are used."),
      field<&S::options>("options",
                         "options lists options of rclone's S3 backend as NAME=VALUE, such as force_path_style=false or "
                         "server_side_encryption=aws:kms. Everybody who can read the BackupTarget sees them, so none may be a secret.",
                         {.max_length = 512,
                          .max_items = 32,
                          .pattern = "^[a-z0-9_]+=[ -~]*$",
                          .atomic = true,
                          .cel = {{{"self.all(o, !o.matches('^(secret_access_key|session_token|sse_customer_key(_base64)?|ibm_api_key)='))",
                                    "an option may not be a secret: put credentials into the Secret of secretRef"}}}}),
      field<&S::proxy>("proxy", "proxy is the URL of an HTTP proxy, through which endstate's Jobs reach the server.",
                       {.max_length = 512, .pattern = "^https?://[^ /@]+/?$"}));
}

struct BackupRetention {
  std::optional<std::int64_t> latest{}, daily{}, weekly{};
  friend bool operator==(const BackupRetention&, const BackupRetention&) = default;
};
consteval auto describe(const BackupRetention*) {
  using S = BackupRetention;
  return object(
      "BackupRetention says which backups of each subject stay. The last proven one and all newer ones always do.",
      field<&S::latest>("latest", "latest is how many of the newest backups stay. Defaults to 24.", {.minimum = 1, .maximum = 1000}),
      field<&S::daily>("daily", "daily is the number of days of which the last backup stays. Defaults to 14.",
                       {.minimum = 0, .maximum = 1000}),
      field<&S::weekly>("weekly", "weekly is the number of weeks of which the last backup stays. Defaults to 8.",
                        {.minimum = 0, .maximum = 1000}));
}
inline std::int64_t latest(const BackupRetention& r) { return r.latest.value_or(24); }
inline std::int64_t daily(const BackupRetention& r) { return r.daily.value_or(14); }
inline std::int64_t weekly(const BackupRetention& r) { return r.weekly.value_or(8); }

struct BackupTargetSpec {
  S3Bucket s3;
  std::vector<Text> recipients;
  NameRef drill_key_ref;
  std::optional<LabelSelector> cluster_selector{};
  std::optional<std::chrono::seconds> interval{}, drill_interval{};
  std::optional<BackupRetention> keep{};
  friend bool operator==(const BackupTargetSpec&, const BackupTargetSpec&) = default;
};
consteval auto describe(const BackupTargetSpec*) {
  using S = BackupTargetSpec;
  return object(
      "BackupTargetSpec says where backups go, who can open them, and how often they are taken.",
      field<&S::s3>("s3", "s3 describes the bucket.", {.required = true}),
      field<&S::recipients>("recipients",
                            "recipients lists public keys of age. Each of their private keys opens every backup: keep them outside of "
                            "the meta cluster.",
                            {.required = true, .max_length = 62, .min_items = 1, .max_items = 16, .pattern = "^age1[a-z0-9]{58}$"}),
      field<&S::drill_key_ref>("drillKeyRef",
                               "drillKeyRef refers to a Secret in endstate-system that has another private key of age under the key "
                               "`key`. It opens every backup, too, for drills and restores.",
                               {.required = true}),
      field<&S::cluster_selector>("clusterSelector",
                                  "clusterSelector selects the Hosted Clusters whose etcd is backed up. Defaults to all. The state "
                                  "always has the objects and keys of all Clusters."),
      field<&S::interval>("intervalSeconds",
                          "intervalSeconds is the time between two backups of a cluster. The state is backed up as often, but at least "
                          "every 900 seconds. Defaults to 3600.",
                          duration(60, 604'800)),
      field<&S::drill_interval>("drillIntervalSeconds",
                                "drillIntervalSeconds is the time between two drills of each subject. Defaults to 86400.",
                                duration(60, 2'592'000)),
      field<&S::keep>("keep", "keep says which backups stay in the bucket."));
}
inline std::chrono::seconds interval(const BackupTargetSpec& s, std::string_view subject) {
  const auto given = s.interval.value_or(std::chrono::hours(1));
  return subject == state_subject ? std::min<std::chrono::seconds>(given, std::chrono::minutes(15)) : given;
}
inline std::chrono::seconds drill_interval(const BackupTargetSpec& s) { return s.drill_interval.value_or(std::chrono::hours(24)); }

struct StoredBackup {
  Text name;
  WallTime time{};
  std::int64_t bytes = 0;
  Text package_version{};
  friend bool operator==(const StoredBackup&, const StoredBackup&) = default;
};
consteval auto describe(const StoredBackup*) {
  using S = StoredBackup;
  return object("StoredBackup describes a complete backup in the bucket.",
                field<&S::name>("name", "name is the name of the backup.", {.required = true, .max_length = 15}),
                field<&S::time>("time", "time is when it was begun. It has all that was written before."),
                field<&S::bytes>("bytes", "bytes is the size of its archive.", counter),
                field<&S::package_version>("packageVersion", "packageVersion names the version that the cluster ran.", text(253)));
}

struct BackupFailure {
  Text reason, message;
  WallTime time{};
  friend bool operator==(const BackupFailure&, const BackupFailure&) = default;
};
consteval auto describe(const BackupFailure*) {
  using S = BackupFailure;
  return object("BackupFailure describes the last attempt, if that has failed.",
                field<&S::reason>("reason", "reason is a CamelCase word that has a page in the runbook.", text(128)),
                field<&S::message>("message", "message is a human-readable explanation of the cause.", text(640)),
                field<&S::time>("time", "time is when the attempt ended."));
}

struct BackupSubject {
  Text name, identity{}, mark{};
  WallTime start_time{}, change_time{};
  std::optional<StoredBackup> latest{}, proven{};
  WallTime proven_time{}, oldest_time{};
  Text note{};
  std::optional<BackupFailure> backup_failure{}, drill_failure{};
  Text etcd_image{}, api_server_image{};
  friend bool operator==(const BackupSubject&, const BackupSubject&) = default;
};
consteval auto describe(const BackupSubject*) {
  using S = BackupSubject;
  return object(
      "BackupSubject describes the backups of the state, or of one Cluster. `kubectl endstate backup list` shows all of them.",
      field<&S::name>("name", "name is `state`, or the namespace and name of a Cluster.", {.required = true, .max_length = 317}),
      field<&S::identity>("identity", "identity is the UID of the Cluster, or the one that it had before it was restored.", text(64)),
      field<&S::mark>("mark", "mark is a hash of what calls for a backup when it changes: keys, an upgrade, a request, this spec.",
                      text(64)),
      field<&S::start_time>("startTime", "startTime is when the target began to back it up."),
      field<&S::change_time>("changeTime", "changeTime is when mark last changed."),
      field<&S::latest>("latest", "latest describes the newest backup."),
      field<&S::proven>("proven", "proven describes the newest backup that a drill has restored."),
      field<&S::proven_time>("provenTime", "provenTime is when that drill ended."),
      field<&S::oldest_time>("oldestTime",
                             "oldestTime is the time of the oldest backup. The cluster keeps its encryption keys since then."),
      field<&S::note>("note", "note says what the last backup couldn't do, such as a deletion that the bucket refused.", text(320)),
      field<&S::backup_failure>("backupFailure", "backupFailure says why the last backup failed."),
      field<&S::drill_failure>("drillFailure", "drillFailure says why the last drill failed."),
      field<&S::etcd_image>("etcdImage", "etcdImage is the image of etcd that a control plane on machines ran at its newest backup.",
                            text(512)),
      field<&S::api_server_image>("apiServerImage", "apiServerImage is the image of its API server at that time.", text(512)));
}

struct BackupTargetStatus {
  std::optional<std::int64_t> observed_generation;
  std::vector<BackupSubject> subjects;
  Text drill_request{};
  WallTime drill_request_time{}, proven_backup_time{};
  std::vector<Condition> conditions{};
  friend bool operator==(const BackupTargetStatus&, const BackupTargetStatus&) = default;
};
consteval auto describe(const BackupTargetStatus*) {
  using S = BackupTargetStatus;
  return object(
      "BackupTargetStatus is the observed state of a BackupTarget.",
      field<&S::observed_generation>("observedGeneration",
                                     "observedGeneration is the metadata.generation that this status was computed from, or -1 if none yet.",
                                     reported_generation),
      field<&S::subjects>("subjects", "subjects lists the state and each selected Cluster.", whole(list(600, "name"))),
      field<&S::drill_request>("drillRequest", "drillRequest is the last value of the annotation endstate.dev/drill-now.", text(64)),
      field<&S::drill_request_time>("drillRequestTime", "drillRequestTime is when that value was first seen."),
      field<&S::proven_backup_time>("provenBackupTime",
                                    "provenBackupTime is the time of the oldest among the subjects' last proven backups. It is not set "
                                    "while a subject has none."),
      field<&S::conditions>("conditions",
                            "conditions lists the conditions of the BackupTarget: Ready, Reconciling, Stalled and BackupProven.",
                            condition_list));
}

struct BackupTarget {
  ObjectMeta metadata;
  BackupTargetSpec spec;
  BackupTargetStatus status;
  friend bool operator==(const BackupTarget&, const BackupTarget&) = default;
};
consteval auto describe(const BackupTarget*) {
  using T = BackupTarget;
  return object("BackupTarget describes a bucket that gets encrypted backups of endstate's own state and of Hosted clusters.",
                field<&T::metadata>("metadata", "metadata is the standard object metadata."),
                field<&T::spec>("spec", "spec describes the bucket and the schedule.", {.required = true}),
                field<&T::status>("status", "status is the observed state of the BackupTarget. It is written by endstate."));
}
constexpr Resource resource(const BackupTarget*) { return api("backuptargets", "BackupTarget", false); }
inline constexpr Column backup_target_columns[] = {
    {"Bucket", "string", ".spec.s3.bucket", "The name of the bucket."},
    {"Ready", "string", ".status.conditions[?(@.type==\"Ready\")].status", "Whether all backups are taken and proven in time."},
    {"Reason", "string", ".status.conditions[?(@.type==\"Ready\")].reason", "Why not."},
    {"Proven", "date", ".status.provenBackupTime", "The age of the oldest among the last proven backups."},
    {"Age", "date", ".metadata.creationTimestamp", "The time since the BackupTarget was created."},
    {"Message", "string", ".status.conditions[?(@.type==\"Ready\")].message", "What is wrong.", 1},
};
constexpr Crd crd(const BackupTarget*) {
  return {.singular = "backuptarget", .short_name = "ebt", .category = category, .columns = backup_target_columns};
}

}  // namespace endstate::v1alpha1
