// What a drill checks besides the data: the Jobs of a restore run in the Cluster's namespace, and work in its volumes.
#include "controllers/cluster/hosted/children/site.hpp"
#include "controllers/common/quantity.hpp"
#include "controllers/model/cluster_size.hpp"
#include "reconcile/kube/workloads.hpp"
#include "src/kubectl/archive/state.hpp"
#include "src/kubectl/client/then.hpp"
#include "src/kubectl/jobs/steps.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/resources.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

Result<void> check_room(Client& client, const cluster::Site& site, std::int64_t bytes) {
  const auto needed = sizing::member_volume(bytes);
  for (std::int64_t i = 0; i < site.members; ++i) {
    const auto name = "data-" + site.member(i);
    const auto claim = get_json(client, reconcile::resource_of<reconcile::PersistentVolumeClaim>, site.name_space, name);
    if (!claim) return fail(claim.error());
    if (const auto size = parse_quantity(dig_text(*claim, "status.capacity.storage")); size && size->whole() < needed)
      return fail(Code::invalid, "a restore needs a volume of " + std::to_string(needed >> 20U) + " MiB, and " + name + " has " +
                                     std::to_string(size->whole() >> 20U) + ": expand the claims of all members");
  }
  return {};
}

// Returns the name of a Secret that has credentials for the registry, or "".
Result<std::string> secret_for(Client& client, const std::string& registry, const std::string& name_space,
                               const std::vector<std::string>& names) {
  for (const auto& name : names) {
    const auto secret = get_json(client, core_resource::secret, name_space, name);
    if (!secret) return fail(secret.error());
    if ((secret_value(*secret, ".dockerconfigjson") + secret_value(*secret, ".dockercfg")).find(registry) != std::string::npos) return name;
  }
  return std::string();
}

Result<void> check_pull_secrets(const StepContext& step, const cluster::Site& site) {
  const auto first = step.args.image.substr(0, step.args.image.find('/'));
  const auto registry =
      first != step.args.image && (first.find_first_of(".:") != std::string::npos || first == "localhost") ? first : "docker.io";
  const auto ours = secret_for(step.client, registry, std::string(v1alpha1::system_namespace), step.args.pull_secrets);
  if (!ours || ours->empty()) return ours ? Result<void>() : fail(ours.error());
  auto names = step.args.pull_secrets;
  for (const auto& secret : site.placement.image_pull_secrets) names.push_back(secret.name.str());
  const auto theirs = secret_for(step.client, registry, site.name_space, names);
  if (!theirs) return fail(theirs.error());
  if (!theirs->empty()) return {};
  return fail(Code::invalid, "the Jobs of a restore couldn't pull " + step.args.image + " in the namespace " + site.name_space +
                                 ": copy the Secret " + *ours + " there from endstate-system");
}

}  // namespace

Result<void> check_restore_jobs(const StepContext& step, std::int64_t bytes) {
  const auto cluster = step.client.get<v1alpha1::Cluster>(step.name_space(), step.cluster());
  if (!cluster) return fail(cluster.error());
  if ((*cluster)->spec.control_plane.type != v1alpha1::ControlPlaneType::hosted) return {};
  const auto site = cluster::site_of(**cluster);
  return then(check_room(step.client, site, bytes), [&] { return check_pull_secrets(step, site); });
}

}  // namespace endstate::kubectl
