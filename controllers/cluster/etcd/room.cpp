// Finds the volumes and limits that are too small for what etcd may store, for the condition Undersized.
#include <nlohmann/json.hpp>

#include "controllers/cluster/etcd/space.hpp"
#include "controllers/cluster/hosted/children/sizes.hpp"
#include "controllers/cluster/hosted/hosted_pass.hpp"
#include "controllers/cluster/hosted/past/volume_notes.hpp"
#include "controllers/cluster/hosted/plan_hosted.hpp"
#include "controllers/model/cluster_size.hpp"

namespace endstate::cluster {
namespace {

// The quota of a control plane without Site::sized_for never fitted its volumes. It is told so when its database gets near their limit.
std::int64_t database_to_expect(const HostedPass& pass, std::int64_t quota) {
  if (pass.site.sized_for > 0) return quota;
  std::int64_t largest = 0;
  if (pass.out.status.etcd)
    for (const auto& member : pass.out.status.etcd->members) largest = std::max(largest, member.database_bytes);
  return std::min(quota, 2 * largest);
}

std::string memory_limit_of(const reconcile::Workload& workload) {
  const auto spec = nlohmann::json::parse(workload.spec.raw.view(), nullptr, false);
  const nlohmann::json::json_pointer at("/template/spec/containers/0/resources/limits/memory");
  return spec.is_object() && spec.contains(at) && spec[at].is_string() ? spec[at].get<std::string>() : std::string();
}

}  // namespace

std::string lack_of_room(const HostedPass& pass) {
  const auto* package = pass.etcd_package();
  if (!package) return {};
  const auto& site = pass.site;
  const auto quota = quota_of(site, with_released_args(pass, package->spec.components).etcd);
  const auto database = database_to_expect(pass, quota);
  if (database == 0) return {};
  std::string out;
  const auto check = [&](const std::string& what, const std::string& has, std::int64_t (*need)(std::int64_t, std::int64_t)) {
    if (has.empty() || bytes_in(has) >= need(database, site.snapshots.keep)) return;
    out += (out.empty() ? "" : "; ") + what + " is " + has + " and should be " + in_mebibytes(need(quota, site.snapshots.keep));
  };
  for (const auto& volume : lasting_volumes(pass.in.facts, site))
    check("the claim " + volume->metadata.name.str(), requested_storage(volume->spec),
          [](std::int64_t bytes, std::int64_t) { return sizing::member_volume(bytes); });
  const auto snapshots = site.child("etcd-snapshots");
  if (const auto* claim = find_child(pass.in.facts, reconcile::kind_of<reconcile::PersistentVolumeClaim>, snapshots);
      claim && site.snapshots.enabled)
    check("the claim " + snapshots, requested_storage(claim->spec), sizing::snapshot_volume);
  check("etcd's memory limit", memory_limit_of(*pass.found(ControlPlanePart::etcd)),
        [](std::int64_t bytes, std::int64_t) { return bytes; });
  return out.empty() ? out : "for etcd's quota of " + in_mebibytes(quota) + ", " + out + ". Enlarge that, or lower --quota-backend-bytes";
}

}  // namespace endstate::cluster
