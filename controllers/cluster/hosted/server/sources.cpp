#include "controllers/cluster/hosted/server/sources.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/reasons/api_server.hpp"
#include "controllers/common/cut.hpp"
#include "reconcile/json/pointer.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::cluster {
namespace {

// Each node renews two Leases every few seconds, which would be most of the log.
constexpr std::string_view usual_audit_policy =
    R"({"apiVersion":"audit.k8s.io/v1","kind":"Policy","omitStages":["RequestReceived"],"rules":[)"
    R"({"level":"None","nonResourceURLs":["/healthz*","/livez*","/readyz*"]},)"
    R"({"level":"None","verbs":["get","update","patch"],"resources":[{"group":"coordination.k8s.io","resources":["leases"]}]},)"
    R"({"level":"Metadata"}]})";

std::string host_of_url(std::string_view url) {
  if (const auto scheme = url.find("://"); scheme != std::string_view::npos) url.remove_prefix(scheme + 3);
  url = url.substr(0, url.find_first_of("/?#"));
  if (const auto login = url.rfind('@'); login != std::string_view::npos) url.remove_prefix(login + 1);
  return std::string(url.starts_with('[') ? url.substr(1, url.find(']') - 1) : url.substr(0, url.find(':')));
}

// An API server is ready without its issuer or webhook, so nothing else would tell that its NetworkPolicy blocks them. What a name resolves
// to isn't known here.
std::string why_blocked(const Site* site, std::string_view url) {
  const auto host = host_of_url(url);
  const auto address = canonical_address(host);
  const auto allows = [&](const std::string& range) {
    const auto parts = split_range(range);
    return !address || (in_range(parts.cidr, *address) &&
                        std::ranges::none_of(parts.except, [&](const std::string& except) { return in_range(except, *address); }));
  };
  if (site == nullptr || site->former_egress || std::ranges::any_of(site->network.egress, allows)) return {};
  return "API servers may not call " + std::string(cut(host, 253)) + ": add its address to the chart's value hostedControlPlanes.egress";
}

// The kubelet's probes have no credentials.
bool closes_probes(const nlohmann::json& anonymous) {
  if (anonymous.is_null()) return false;
  const auto& conditions = reconcile::value_at(anonymous, "/conditions");
  const auto opens = [&](std::string_view path) {
    return std::any_of(conditions.begin(), conditions.end(), [&](const auto& c) { return reconcile::text_at(c, "path") == path; });
  };
  return reconcile::value_at(anonymous, "/enabled") != true || (!conditions.empty() && !(opens("/livez") && opens("/readyz")));
}

std::string authentication_fault(const Site* site, const nlohmann::json& config) {
  if (reconcile::text_at(config, "kind") != "AuthenticationConfiguration") return "its kind must be AuthenticationConfiguration";
  if (closes_probes(reconcile::value_at(config, "/anonymous")))
    return "anonymous must be enabled for the paths /livez and /readyz, or no API server would become ready";
  for (const auto& jwt : reconcile::value_at(config, "/jwt")) {
    const auto& issuer = reconcile::value_at(jwt, "/issuer");
    auto url = reconcile::text_at(issuer, "discoveryURL");
    if (url.empty()) url = reconcile::text_at(issuer, "url");
    if (!url.starts_with("https://")) return "the url of each issuer must begin with https://";
    if (reconcile::text_at(issuer, "egressSelectorType") == "cluster") continue;  // it is called through the tunnel
    if (auto why = why_blocked(site, url); !why.empty()) return why;
  }
  return {};
}

std::string audit_policy_fault(const nlohmann::json& policy) {
  if (reconcile::text_at(policy, "kind") != "Policy") return "its kind must be Policy, of audit.k8s.io/v1";
  return reconcile::value_at(policy, "/rules").empty() ? "the Policy has no rules" : "";
}

class SourceReader {
 public:
  SourceReader(const v1alpha1::Cluster& cluster, const SettingsSources& sources, const Site* site)
      : cluster_(cluster), sources_(sources), site_(site) {}

  WantedSettings run() {
    constexpr int deepest = 32;
    const auto& plane = cluster_.spec.control_plane;
    const auto& config_map = reconcile::resource_of<reconcile::ConfigMap>;
    ServerSettingsRequest files;
    if (plane.authentication)
      files.authentication = read(authentication_source, config_map, plane.authentication->config_ref, [&](const SettingsSource& s) {
        return authentication_fault(site_, reconcile::parse_untrusted(s.text, deepest));
      });
    if (plane.audit) files.audit_policy = usual_audit_policy;
    if (plane.audit && plane.audit->policy_ref)
      files.audit_policy = read(audit_policy_source, config_map, *plane.audit->policy_ref,
                                [&](const SettingsSource& s) { return audit_policy_fault(reconcile::parse_untrusted(s.text, deepest)); });
    if (plane.audit && plane.audit->webhook_secret_ref)
      files.webhook_hash = read(audit_webhook_source, reconcile::resource_of<reconcile::Secret>, *plane.audit->webhook_secret_ref,
                                [&](const SettingsSource& s) { return first_blocked(s.servers); });
    if (is_complete_) out_.files = std::move(files);
    return std::move(out_);
  }

 private:
  template <class Check>
  std::string read(std::string_view source, const reconcile::Resource& resource, const v1alpha1::NameRef& ref, const Check& fault_of) {
    const auto id = std::string(source) + ref.name.str();
    out_.queries.push_back({.id = id,
                            .resource = &resource,
                            .name_space = cluster_.metadata.name_space.str(),
                            .name = ref.name.str(),
                            .max_age = settings_poll / 2});
    const auto found = sources_.find(id);
    if (found == sources_.end()) {
      is_complete_ = false;
      return {};
    }
    const auto fault = found->second.problem.empty() ? fault_of(found->second) : found->second.problem;
    if (fault.empty()) return found->second.text;
    is_complete_ = false;
    const auto kind = std::string(resource.kind), name = cluster_.metadata.name_space.str() + "/" + ref.name.str();
    if (!out_.problem)
      out_.problem = HostedProblem{v1alpha1::reason::settings_invalid, kind, name, kind + " " + ref.name.str() + ": " + fault};
    return {};
  }
  std::string first_blocked(const std::vector<std::string>& servers) const {
    for (const auto& server : servers)
      if (auto why = why_blocked(site_, server); !why.empty()) return why;
    return {};
  }

  const v1alpha1::Cluster& cluster_;
  const SettingsSources& sources_;
  const Site* site_;
  WantedSettings out_;
  bool is_complete_ = true;
};

}  // namespace

WantedSettings wanted_settings(const v1alpha1::Cluster& cluster, const SettingsSources& sources, const Site* site) {
  return SourceReader(cluster, sources, site).run();
}

}  // namespace endstate::cluster
