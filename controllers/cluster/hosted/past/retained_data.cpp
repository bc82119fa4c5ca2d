#include "controllers/cluster/hosted/past/retained_data.hpp"

#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/cluster/hosted/children/secret_requests.hpp"
#include "controllers/cluster/hosted/past/volume_notes.hpp"

namespace endstate::cluster {

bool is_lasting_key(std::string_view secret) {
  return secret == service_account_suffix || secret == encryption_suffix ||
         std::ranges::any_of(all_cas, [&](CaName ca) { return secret == secret_suffix(ca); });
}

// The objects come last, because a status cuts a long message.
std::string retained_text(const std::string& name_space, const std::string& cluster, const std::vector<std::string>& objects,
                          const std::string& reuse) {
  const auto all = "pvc,secrets -n " + name_space + " -l " + std::string(v1alpha1::label::cluster_name) + "=" + cluster + "," +
                   std::string(v1alpha1::label::component);
  auto out = "data of an earlier Cluster " + cluster +
             " was retained, and on it this one would have the old workloads, Secrets and administrators. For that, " + reuse +
             ". For an empty cluster, choose another name, or delete the data for good: `kubectl annotate --overwrite " + all +
             " endstate.dev/confirm-delete=true && kubectl delete " + all + "`. Retained:";
  for (const auto& object : objects) out += " " + object;
  return out;
}

bool is_made_for(const reconcile::Secret& key, const v1alpha1::Cluster& cluster) {
  return key.metadata.annotations.get(made_by_note) == cluster.metadata.uid.view();
}

std::optional<HostedProblem> retained_data(const HostedInput& in) {
  using v1alpha1::annotation::reuse_data;
  const auto& meta = in.cluster.metadata;
  if (meta.annotations.get(reuse_data) == "true") return std::nullopt;
  if (std::ranges::any_of(in.facts.workloads, [](const auto& one) { return !one.second.metadata.deleting(); })) return std::nullopt;
  std::vector<std::string> found;
  bool has_own_keys = false;
  for (const auto& [name, secret] : in.facts.secrets) {
    if (!is_lasting_key(name)) continue;
    if (is_made_for(*secret, in.cluster))
      has_own_keys = true;
    else
      found.push_back("secret/" + secret->metadata.name.str());
  }
  if (found.empty() && has_own_keys) return std::nullopt;
  for (const auto& volume : lasting_volumes(in.facts, site_of(in.cluster))) found.push_back("pvc/" + volume->metadata.name.str());
  if (found.empty()) return std::nullopt;
  const auto name_space = meta.name_space.str(), name = meta.name.str();
  const auto reuse =
      "run `kubectl annotate --overwrite -n " + name_space + " cluster.endstate.dev " + name + " " + std::string(reuse_data) + "=true`";
  return HostedProblem{v1alpha1::reason::retained_data, "Cluster", name, retained_text(name_space, name, found, reuse)};
}

}  // namespace endstate::cluster
