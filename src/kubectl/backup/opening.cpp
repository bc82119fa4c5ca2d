// The steps that open a backup, for a drill or a restore.
#include <algorithm>
#include <random>
#include <thread>

#include "controllers/cluster/hosted/children/child_parts.hpp"
#include "controllers/pki/encryption.hpp"
#include "src/kubectl/backup/meta.hpp"
#include "src/kubectl/backup/steps.hpp"
#include "src/kubectl/client/secret.hpp"
#include "src/kubectl/hosts/input.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/member_keys.hpp"
#include "src/kubectl/objects/resources.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

constexpr std::chrono::minutes longest_drill_start{5};

// Returns null if there is none.
Json secret_among(const std::vector<Json>& objects, const std::string& cluster, std::string_view suffix) {
  for (const auto& object : objects)
    if (dig_text(object, "kind") == "Secret" && dig_text(object, "metadata.name") == (cluster + "-").append(suffix)) return object;
  return {};
}
std::vector<Json> objects_of(const OpenedArchive& archive) {
  std::vector<Json> out;
  out.reserve(archive.objects.size());
  for (const auto& text : archive.objects) out.push_back(parse_object(text));
  return out;
}
cluster::EncryptionState encryption_in(const Json& secret) {
  reconcile::Pool pool;
  return reconcile::decode<cluster::EncryptionState>(annotation_in(secret, cluster::encryption_note), pool)
      .value_or(cluster::EncryptionState{});
}

std::string encryption_for_drill(const Json& secret) {
  if (!secret.is_null()) return secret_value(secret, config_file(encryption_in(secret)));
  return R"({"apiVersion":"apiserver.config.k8s.io/v1","kind":"EncryptionConfiguration",)"
         R"("resources":[{"resources":["secrets"],"providers":[{"identity":{}}]}]})";
}
std::string egress_to_nowhere() {
  const Json nowhere{{"proxyProtocol", "HTTPConnect"}, {"transport", {{"uds", {{"udsName", "/nowhere"}}}}}};
  return Json{{"apiVersion", "apiserver.k8s.io/v1beta1"},
              {"kind", "EgressSelectorConfiguration"},
              {"egressSelections",
               Json::array({{{"name", "cluster"}, {"connection", nowhere}}, {{"name", "controlplane"}, {"connection", nowhere}}})}}
      .dump();
}
std::string token_for_drill() {
  std::random_device random;
  std::string out;
  for (int i = 0; i < 8; ++i) out += std::to_string(random());
  return out + ",drill,drill,system:masters\n";
}

struct FetchedBackup {
  BackupIndex index;
  OpenedArchive archive;
  backup::StepReport report() const { return {.bytes = index.bytes, .kubernetes_version = index.kubernetes_version}; }
};
Result<FetchedBackup> fetch_backup(const StepContext& step) {
  auto index = find_backup(step.bucket, step.args.subject, step.args.backup);
  if (!index) return fail(index.error());
  auto archive = open_archive(step.bucket, *index, step.drill_key, step.is_state() ? "" : std::string(backup::work_folder));
  if (!archive) return fail(archive.error());
  return FetchedBackup{std::move(*index), std::move(*archive)};
}

// The API server writes its certificate when it starts.
Result<reconcile::Credentials> await_drill_server() {
  const auto end = std::chrono::steady_clock::now() + longest_drill_start;
  const auto tokens = read_whole_file(cluster::key_path("tokens.csv")).value_or("");
  reconcile::Credentials out{.server = "https://127.0.0.1:" + std::to_string(backup::drill_port)};
  out.token.text = tokens.substr(0, tokens.find(','));
  std::string why = "it hasn't started";
  for (; std::chrono::steady_clock::now() < end; std::this_thread::sleep_for(std::chrono::seconds(1))) {
    out.ca.text = read_whole_file(cluster::key_path("drill/apiserver.crt")).value_or("");
    if (out.ca.text.empty()) continue;
    Client client(out, {.timeout = std::chrono::seconds(10)});
    const auto system = client.send({.resource = &core_resource::name_space, .name = "kube-system"});
    if (system) return out;
    why = system.error().message;
  }
  return fail(Code::unavailable, "no API server runs with the restored data: " + why);
}

}  // namespace

Result<backup::StepReport> prepare_drill(const StepContext& step) {
  const auto fetched = fetch_backup(step);
  if (!fetched) return fail(fetched.error());
  if (step.is_state()) {
    const auto problem = check_state(fetched->archive.objects, fetched->archive.manifest);
    if (!problem.empty()) return fail(Code::invalid, "the backup " + fetched->index.name + " isn't whole: " + problem);
    return fetched->report();
  }
  const auto objects = objects_of(fetched->archive);
  const auto signing = secret_among(objects, step.cluster(), cluster::service_account_suffix);
  const auto members = MemberKeys::among(objects);
  const auto encryption = secret_among(objects, step.cluster(), cluster::encryption_suffix);
  const std::array<std::pair<const char*, std::string>, 5> files{
      {{"encryption.json", members.encryption().empty() ? encryption_for_drill(encryption) : members.encryption()},
       {"sa.key", signing.is_null() ? members.pki("sa.key") : secret_value(signing, "tls.key")},
       {"sa.pub", signing.is_null() ? members.pki("sa.pub") : secret_value(signing, "tls.crt")},
       {"egress.json", egress_to_nowhere()},
       {"tokens.csv", token_for_drill()}}};
  for (const auto& [name, text] : files) {
    if (text.empty()) return fail(Code::invalid, "the backup " + fetched->index.name + " lacks the keys for " + name);
    if (const auto written = write_private(cluster::key_path(name), text); !written) return fail(written.error());
  }
  return fetched->report();
}

// It has no cache, so it decrypts each object that it lists.
Result<backup::StepReport> read_drill_secrets() {
  const auto credentials = await_drill_server();
  if (!credentials) return fail(credentials.error());
  Client client(*credentials, {.timeout = std::chrono::minutes(10)});
  std::int64_t count = 0;
  const auto listed =
      client.each({.verb = reconcile::Verb::list, .resource = &core_resource::secret}, [&](std::string_view) -> Result<void> {
        ++count;
        return {};
      });
  if (!listed) return fail(Code::invalid, "the restored Secrets can't be read: " + listed.error().message);
  return backup::StepReport{.note = std::to_string(count) + " Secrets were read"};
}

std::string why_foreign(const OpenedArchive& archive, const Json& cluster, const std::vector<Json>& keys) {
  const auto name = dig_text(cluster, "metadata.name");
  const auto archived = objects_of(archive);
  const auto ca_of = [&](const std::vector<Json>& all) { return secret_value(secret_among(all, name, "ca"), "tls.crt"); };
  // A Cluster that was deleted and created again with its keys is the same one.
  if (dig_text(archive.manifest, "identity") != identity_in(cluster) && ca_of(archived) != ca_of(keys))
    return "it is another cluster's backup: that of an earlier Cluster " + name + ", with other keys";
  const auto present = encryption_in(secret_among(keys, name, cluster::encryption_suffix)).keys;
  for (const auto& key : encryption_in(secret_among(archived, name, cluster::encryption_suffix)).keys)
    if (key.replaced == reconcile::WallTime{} && std::ranges::count(present, key.name, &cluster::EncryptionKey::name) == 0)
      return "its objects are encrypted with " + key.name.str() + ", which the Secret " + name + "-encryption doesn't have any more";
  return {};
}

Result<backup::StepReport> fetch_for_restore(const StepContext& step) {
  const auto fetched = fetch_backup(step);
  if (!fetched) return fail(fetched.error());
  const auto cluster = existing_object(step.client, {"Cluster", step.name_space(), step.cluster()});
  if (!cluster) return fail(cluster.error());
  std::vector<Json> keys;
  for (const auto& reference : key_secrets(*cluster)) {
    auto secret = existing_object(step.client, reference);
    if (!secret) return fail(secret.error());
    keys.push_back(std::move(*secret));
  }
  if (const auto why = why_foreign(fetched->archive, *cluster, keys); !why.empty())
    return fail(Code::invalid, "the backup " + fetched->index.name + " doesn't fit: " + why);
  if (const auto written = write_etcd_keys(step, "etcd-server", "etcd-server"); !written) return fail(written.error());
  return fetched->report();
}

}  // namespace endstate::kubectl
