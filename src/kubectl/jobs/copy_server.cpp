// The files of a copy's API server, and the steps that wait for it.
#include <iostream>
#include <random>
#include <thread>

#include "controllers/cluster/hosted/children/child_parts.hpp"
#include "controllers/pki/keys/pki.hpp"
#include "src/catalog/fields.hpp"
#include "src/kubectl/client/secret.hpp"
#include "src/kubectl/input/files.hpp"
#include "src/kubectl/jobs/copy_steps.hpp"
#include "src/kubectl/objects/resources.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

constexpr std::chrono::minutes longest_copy_start{5};

constexpr const char* no_encryption = R"({"apiVersion":"apiserver.config.k8s.io/v1","kind":"EncryptionConfiguration",)"
                                      R"("resources":[{"resources":["secrets"],"providers":[{"identity":{}}]}]})";

std::string egress_to_nowhere() {
  const Json nowhere{{"proxyProtocol", "HTTPConnect"}, {"transport", {{"uds", {{"udsName", "/nowhere"}}}}}};
  return Json{{"apiVersion", "apiserver.k8s.io/v1beta1"},
              {"kind", "EgressSelectorConfiguration"},
              {"egressSelections",
               Json::array({{{"name", "cluster"}, {"connection", nowhere}}, {{"name", "controlplane"}, {"connection", nowhere}}})}}
      .dump();
}
std::string token_for_steps() {
  std::random_device random;
  std::string out;
  for (int i = 0; i < 8; ++i) out += std::to_string(random());
  return out + ",drill,drill,system:masters\n";
}
// Unlike RBAC, it doesn't depend on the data, whose roles and tokens count for nothing.
std::string only_reading() {
  return Json{{"apiVersion", "abac.authorization.kubernetes.io/v1beta1"},
              {"kind", "Policy"},
              {"spec",
               {{"user", reader_name},
                {"readonly", true},
                {"apiGroup", "*"},
                {"namespace", "*"},
                {"resource", "*"},
                {"nonResourcePath", "*"}}}}
             .dump() +
         "\n";
}

}  // namespace

Result<void> write_copy_files(const CopyKeys& keys) {
  const std::array<std::pair<const char*, std::string>, 7> files{
      {{"encryption.json", keys.encryption.empty() ? no_encryption : keys.encryption},
       {"sa.key", keys.signing_key},
       {"sa.pub", keys.public_key},
       {"egress.json", egress_to_nowhere()},
       {"tokens.csv", token_for_steps()},
       {"reader-ca.crt", keys.reader_ca},
       {"reader.jsonl", only_reading()}}};
  for (const auto& [name, text] : files)
    if (auto written = write_private(cluster::key_path(name), text); !written) return written;
  return {};
}

std::vector<reconcile::Text> reader_flags() {
  return {"--client-ca-file=" + cluster::key_path("reader-ca.crt"), "--authorization-mode=ABAC",
          "--authorization-policy-file=" + cluster::key_path("reader.jsonl")};
}

Result<backup::StepReport> prepare_empty_copy() {
  const auto keys = cluster::make_signing_keys(cluster::KeyType::ecdsa);
  const auto written = keys ? write_copy_files({{}, keys->key, keys->certificate}) : fail(keys.error());
  if (!written) return fail(written.error());
  return backup::StepReport{};
}

// The API server writes its certificate when it starts.
Result<reconcile::Credentials> await_copy() {
  const auto end = std::chrono::steady_clock::now() + longest_copy_start;
  const auto tokens = read_whole_file(cluster::key_path("tokens.csv")).value_or("");
  reconcile::Credentials out{.server = "https://127.0.0.1:" + std::to_string(backup::drill_port)};
  out.token.text = tokens.substr(0, tokens.find(','));
  // The copy's own containers can replace the file by a link to a token that only this one has.
  if (out.token.text.find_first_not_of("0123456789") != std::string::npos) return fail(Code::invalid, "the copy's token was replaced");
  std::string why = "it hasn't started";
  for (; std::chrono::steady_clock::now() < end; std::this_thread::sleep_for(std::chrono::seconds(1))) {
    out.ca.text = read_whole_file(cluster::key_path("drill/apiserver.crt")).value_or("");
    if (out.ca.text.empty()) continue;
    Client client(out, {.timeout = std::chrono::seconds(10)});
    auto answer = client.send({.resource = &core_resource::name_space, .name = "kube-system"});
    if (answer) answer = client.send({.path = "/readyz/poststarthook/crd-informer-synced"});
    if (answer) return out;
    why = answer.error().message;
  }
  return fail(Code::unavailable, "no API server runs with the restored data: " + why);
}

// It has no cache, so it decrypts each object that it lists.
Result<backup::StepReport> read_drill_secrets() {
  const auto credentials = await_copy();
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

Result<backup::StepReport> hold_copy_open(std::chrono::seconds time) {
  const auto credentials = await_copy();
  if (!credentials) return fail(credentials.error());
  std::cout << credentials->ca.text << std::flush;
  std::this_thread::sleep_for(time);
  return backup::StepReport{};
}

}  // namespace endstate::kubectl
