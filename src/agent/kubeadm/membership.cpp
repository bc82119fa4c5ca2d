#include "src/agent/kubeadm/membership.hpp"

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>

#include "src/agent/kubeadm/etcd_data.hpp"
#include "src/agent/kubeadm/versions.hpp"

namespace endstate::agent::kubeadm {
namespace {

using nlohmann::json;

constexpr auto tokens_path = "/api/v1/namespaces/kube-system/secrets";

std::string joining_kubeconfig() { return in(at::work, "admin.conf"); }

// Not by `kubeadm token create`, whose command line all users can read.
std::string secret_of(const JoinToken& token) {
  return json{{"metadata", {{"name", "bootstrap-token-" + token.id}}},
              {"type", "bootstrap.kubernetes.io/token"},
              {"stringData",
               {{"token-id", token.id},
                {"token-secret", token.secret},
                {"expiration", token.expires},
                {"usage-bootstrap-authentication", "true"},
                {"auth-extra-groups", "system:bootstrappers:kubeadm:default-node-token"}}}}
      .dump();
}

Changes join_others(const NodeFacts& facts, const JoinToken& token) {
  const auto& settings = facts.settings;
  const auto files = facts.shared_files.value_or(std::vector<SharedFile>());
  const auto version = "v" + facts.journal.version, admin = joining_kubeconfig(), config = in(at::work, "join.yaml");
  auto out = plan_shared_files(files, false);
  out.append_range(Changes{
      RunKubeadm{{"init", "phase", "kubeconfig", "admin", "--control-plane-endpoint", settings.endpoint, "--apiserver-advertise-address",
                  settings.address, "--kubeconfig-dir", at::work, "--kubernetes-version", version}},
      RunKubeadm{{"init", "phase", "certs", "etcd-healthcheck-client", "--kubernetes-version", version}}});
  if (facts.journal.is_joining) out.emplace_back(CallApi{admin, "DELETE", "/api/v1/nodes/" + settings.name});
  out.append_range(
      Changes{LeaveEtcd{admin, url_of(settings.address, "2380")}, CallApi{admin, "POST", tokens_path, secret_of(token)},
              WriteFile{config, registration_of(settings, "JoinConfiguration", given::patches_folder, token.id + "." + token.secret)},
              RunKubeadm{{"join", "--config", config, "--ignore-preflight-errors", settings.ignored_checks}}});
  out.append_range(plan_shared_files(files, true));  // kube-vip needs admin.conf, and mustn't take the address before the API server runs
  out.emplace_back(CallApi{admin, "DELETE", in(tokens_path, "bootstrap-token-" + token.id), "", true});
  return out;
}

// kubeadm would empty these folders through links and mounts, so it must find them empty. Behind a link, only known names go.
Changes empty_folders(const NodeFacts& facts) {
  Words own;
  for (const auto& name : facts.in_pods)
    if (std::ranges::count(name, '-') >= 4) own.push_back(in(in(at::kubelet, "pods"), name));
  for (const auto& name : facts.in_kubelet)
    if (name.ends_with("_state")) own.push_back(in(at::kubelet, name));
  for (const auto& name : facts.in_manifests)
    if (name.ends_with(".yaml")) own.push_back(in(at::manifests, name));
  for (const auto& name : facts.in_pki)
    if (name.ends_with(".crt") || name.ends_with(".key") || name.ends_with(".pub") || name == "etcd") own.push_back(in(at::pki, name));
  for (const char* name : {"pods", "plugins", "plugins_registry", "device-plugins", "pod-resources", "checkpoints", "image_manager", "pki",
                           "config.yaml", "instance-config.yaml", "kubeadm-flags.env"})
    own.push_back(in(at::kubelet, name));
  own.emplace_back(at::stopped_pods);
  return {Remove{own, {.minds_link = true, .unmounts = true}},
          Remove{{at::kubelet, at::manifests, at::pki}, {.keeps_folder = true, .unmounts = true}}};
}

}  // namespace

Changes plan_shared_files(const std::vector<SharedFile>& files, bool static_pods) {
  Changes out;
  for (const auto& file : files)
    if (file.path.starts_with(in(at::manifests, "")) == static_pods) out.emplace_back(WriteFile{file.path, file.content, file.mode});
  return out;
}

std::string registration_of(const given::NodeSettings& settings, std::string_view kind, std::string_view patches,
                            const std::string& token) {
  int port = 0;
  std::from_chars(settings.port.data(), settings.port.data() + settings.port.size(), port);
  const auto taints = json::parse(settings.taints, nullptr, false);
  json out{{"apiVersion", "kubeadm.k8s.io/v1beta4"}, {"kind", kind}, {"patches", {{"directory", patches}}}};
  out["nodeRegistration"] = {{"name", settings.name},
                             {"taints", taints.is_array() ? taints : json()},
                             {"kubeletExtraArgs", json::array({json{{"name", "node-ip"}, {"value", settings.address}}})}};
  (token.empty() ? out : out["controlPlane"])["localAPIEndpoint"] = {{"advertiseAddress", settings.address}, {"bindPort", port}};
  if (!token.empty()) out["discovery"] = {{"file", {{"kubeConfigPath", joining_kubeconfig()}}}, {"tlsBootstrapToken", token}};
  return "---\n" + out.dump() + "\n";
}

bool has_remains_of_attempt(const NodeFacts& facts) { return facts.journal.is_joining; }

Result<bool> must_join(const NodeFacts& facts) {
  if (facts.has_joined()) return false;
  if (facts.settings.endpoint.empty())
    return fail(Code::invalid, "this host is no node, and an adopted set takes no new ones: give it to a set with the catalog's packages");
  if ((facts.has_usual_data || facts.has_data) && !has_remains_of_attempt(facts))
    return fail(Code::invalid, std::string("this host has etcd's data, but no ") + at::kubelet_conf + ": put that back");
  return true;
}

Changes plan_join(const NodeFacts& facts, const JoinToken& token) {
  Changes out{Remove{{in(at::journal, entry::left)}}, WriteFile{in(at::journal, entry::joining)}};
  if (facts.founds_cluster())
    out.emplace_back(RunKubeadm{{"init", "--config", in(at::journal, entry::first_config), "--skip-token-print",
                                 "--ignore-preflight-errors", facts.settings.ignored_checks}});
  else
    out.append_range(join_others(facts, token));
  return out;
}

Changes plan_end_of_join(const NodeFacts& facts) {
  Changes out;
  if (facts.journal.is_joining) {
    out = plan_acceptance(facts);
    out.append_range(Changes{Flush{facts.data_folder}, Remove{{in(at::journal, entry::joining)}}, Flush{}});
  }
  if (facts.journal.left) out.emplace_back(Remove{{in(at::journal, entry::left)}});  // of a reset that was given up
  if (facts.journal.has_first_config) out.emplace_back(Remove{{in(at::journal, entry::first_config)}});
  return out;
}

Result<Changes> plan_reset(const NodeFacts& facts, const std::string& copy) {
  auto out = plan_removal_of_data(facts, copy);
  if (!out) return out;
  out->emplace_back(Remove{{at::admin_conf}});  // or kubeadm would wait for an API server whose etcd has just stopped
  out->append_range(empty_folders(facts));
  out->append_range(Changes{RunKubeadm{{"reset", "--force", "--skip-phases", "remove-etcd-member"}, facts.journal.is_joining},
                            Remove{{facts.member_folder()}}, Flush{facts.data_folder}, Remove{{in(at::journal, entry::left)}}, Flush{}});
  return out;
}

Result<Changes> plan_leave(const NodeFacts& facts, const std::string& copy) {
  auto out = plan_reset(facts, copy);
  if (!out) return out;
  Remove shared{{}, {}};
  for (const auto& file : facts.shared_files.value_or(std::vector<SharedFile>())) shared.paths.push_back(file.path);
  out->append_range(Changes{shared, Remove{{std::string(given::server_files), at::kubeadm_copies, at::journal}}});
  return out;
}

}  // namespace endstate::agent::kubeadm
