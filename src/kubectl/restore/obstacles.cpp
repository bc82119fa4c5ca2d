#include "src/kubectl/restore/obstacles.hpp"

#include <future>

#include "apis/v1alpha1/cluster_info.hpp"
#include "controllers/common/network.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/clusters.hpp"
#include "src/kubectl/objects/installation.hpp"
#include "src/kubectl/objects/resources.hpp"

namespace endstate::kubectl {

using reconcile::Code, reconcile::fail;

// It sends no credentials, so a refusal is an answer, too.
bool answers_with_ca(const std::string& server, const std::string& ca) {
  if (!server.starts_with("https://") || ca.empty()) return false;
  reconcile::Credentials anonymous{.server = server};
  anonymous.ca.text = ca;
  Client client(anonymous, {.timeout = std::chrono::seconds(5)});
  const auto version = client.send({.path = "/version"});
  return version || version.error().http_status != 0;
}

std::string endpoint_url(const Json& cluster) {
  const auto& endpoint = dig(cluster, "status.controlPlane.endpoint");
  return endpoint.is_object() ? https_url(dig_text(endpoint, "host"), endpoint.value("port", 6443)) : std::string();
}

Result<std::int64_t> check_new_meta(Client& client, const SavedState& state) {
  const auto deployment = get_operator(client);
  if (!deployment) return fail(deployment.error());
  if (!operator_argument(*deployment, "--job-image")) return fail(Code::invalid, "install endstate's chart in this cluster first");
  for (const auto& cluster : state.all("Cluster"))
    if (dig_text(cluster, "spec.controlPlane.type") == "Hosted" && !operator_argument(*deployment, "--hosted-control-planes"))
      return fail(Code::invalid, "the backup has Hosted Clusters: install the chart with hostedControlPlanes.enabled=true");
  // These would have other keys and identities than the hosts know. What `bootstrap` has made for this cluster itself may stay.
  for (const char* kind : {"Cluster", "MachineSet", "Machine", "Host"}) {
    auto there = list_json(client, *state_resource(kind), "");
    if (!there) return fail(there.error());
    std::erase_if(*there, is_of_bootstrap);
    if (!there->empty())
      return fail(Code::invalid, "this meta cluster isn't empty: it has the " + reference_to(there->front()).str() +
                                     ". Use a new one, and keep GitOps tools away from it until the restore is over");
  }
  // An upgrade of this cluster has added versions, and so have its settings.
  const auto versions = list_json(client, *state_resource("MachinePackageVersion"), "");
  if (!versions) return fail(versions.error());
  for (const auto& saved : state.all("MachinePackageVersion")) {
    const auto there = std::ranges::find(*versions, dig(saved, "metadata.name"), [](const Json& one) { return dig(one, "metadata.name"); });
    if (there != versions->end() && !is_of_bootstrap(saved) && dig(*there, "spec") != dig(saved, "spec"))
      return fail(Code::invalid, "this meta cluster has another " + reference_to(saved).str() + " than the backup. Use a new one");
  }
  const auto targets = list_json(client, *state_resource("BackupTarget"), "");
  if (!targets) return fail(targets.error());
  if (!targets->empty())
    return fail(Code::invalid, "this meta cluster has the " + reference_to(targets->front()).str() +
                                   ", and the restore brings its own. Its backups stay if you run: kubectl delete backuptarget " +
                                   dig_text(targets->front(), "metadata.name"));
  for (const auto& saved : state.all("Cluster")) {
    const auto cluster = with_effective_spec(saved);
    const auto name = dig_text(cluster, "spec.controlPlane.etcd.storage.storageClassName");
    const auto there = name.empty() ? Result<Json>(std::in_place, true) : get_json(client, core_resource::storage_class, "", name);
    if (!there) return fail(there.error());
    if (there->is_null())
      return fail(Code::invalid, "the etcd of " + reference_to(cluster).str() + " needs the StorageClass " + name + ": create it first");
    const auto priority = dig_text(cluster, "spec.controlPlane.placement.priorityClassName");
    const auto known = priority.empty() ? there : get_json(client, core_resource::priority_class, "", priority);
    if (!known) return fail(known.error());
    if (known->is_null())
      return fail(Code::invalid,
                  "the pods of " + reference_to(cluster).str() + " need the PriorityClass " + priority + ": create it first");
  }
  for (const auto& cluster : state.all("Cluster"))
    for (const auto& key : key_secrets(cluster)) {
      const auto there = get_json(client, core_resource::secret, key.name_space, key.name);
      if (!there) return fail(there.error());
      if (!there->is_null()) return fail(Code::invalid, "this meta cluster isn't empty: it has the " + key.str());
    }
  return std::max<std::int64_t>(dig(*deployment, "spec").value("replicas", 1), 1);
}

Result<void> check_old_meta(const SavedState& state, const std::string& own_ca) {
  std::vector<std::pair<std::string, std::future<bool>>> probes;
  const auto probe = [&](const std::string& what, const std::string& server, const std::string& ca) {
    probes.emplace_back(what + " still answers at " + server, std::async(std::launch::async, answers_with_ca, server, ca));
  };
  const auto old_ca = dig_text(state.manifest(), "meta.ca");
  // With the same CA it could be this cluster that answers.
  if (v1alpha1::certificates_in(old_ca) != v1alpha1::certificates_in(own_ca))
    for (const auto& server : dig_items(state.manifest(), "meta.servers"))
      if (server.is_string()) probe("its API server", server.get<std::string>(), old_ca);
  std::map<StateReference, std::string> cas;
  for (const auto& secret : state.all("Secret")) cas[reference_to(secret)] = secret_value(secret, "ca.crt");
  for (const auto& cluster : state.all("Cluster"))
    if (const auto keys = key_secrets(cluster); !keys.empty())
      probe("its " + reference_to(cluster).str(), endpoint_url(cluster), cas[keys.front()]);
  for (auto& [what, answers] : probes)
    if (answers.get())
      return fail(Code::conflict,
                  "the old meta cluster is alive: " + what + ". Two operators would manage the same hosts: switch it off first");
  return {};
}

}  // namespace endstate::kubectl
