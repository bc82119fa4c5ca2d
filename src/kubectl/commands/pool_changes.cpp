#include "src/kubectl/commands/pool_changes.hpp"

#include <nlohmann/json.hpp>

#include "controllers/common/machine_state.hpp"
#include "controllers/topology/slots.hpp"
#include "reconcile/json/encode.hpp"
#include "src/kubectl/client/topology.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;

Result<void> add_write(Client& client, const reconcile::Action& action, ClusterEffects& out) {
  namespace write = reconcile::write;
  if (action.get<write::Delete>() != nullptr) {
    out.notes.push_back("its MachineSet " + action.name.str() + ", which has no machines, would be deleted");
    return {};
  }
  ClusterEffects::Object object{action.kind, action.name_space.str(), action.name.str(), {}, encode_body(action)};
  if (action.get<write::Create>() == nullptr) {
    const auto live = client.send({.resource = action.kind->resource, .name_space = object.name_space, .name = object.name});
    if (!live && live.error().code == reconcile::Code::not_found) return {};  // it is only in the files
    if (!live) return reconcile::fail(live.error());
    object.before = *live;
    const auto* steps = action.get<write::PatchSteps>();
    object.after = steps != nullptr ? nlohmann::json::parse(*live).patch(nlohmann::json::parse(steps->steps.json())).dump()
                                    : merged(*live, object.after);
  }
  out.objects.push_back(std::move(object));
  return {};
}

void note_state(const topology::TopologyPass& p, ClusterEffects& out) {
  if (p.next.problem) out.notes.push_back("it would be stalled: " + p.next.problem->message.str());
  if (!p.next.lacking.empty())
    out.notes.push_back("endstate adds its version first, and the upgrade isn't shown until that is stored: kubectl endstate catalog add " +
                        p.next.lacking.str());
  else if (p.is_incomplete && !p.next.problem)
    out.notes.push_back("its pools aren't shown: " + p.next.progress.str());
  if (is_paused(p.cluster)) out.notes.emplace_back("it is paused, so its MachineSets aren't changed before it is resumed");
}

std::string spec_object(const api::ClusterSpec& spec) { return R"({"spec":)" + reconcile::encode(spec) + "}"; }

}  // namespace

Result<ClusterEffects> effects_of_cluster(Client& client, const std::string& before, const std::string& after, const Overrides& files) {
  ClusterEffects out{.cluster = after};
  const auto wanted = client.read<api::Cluster>(after);
  if (!wanted) return reconcile::fail(wanted.error());
  if (!needs_resolving(**wanted)) return out;
  const auto s = read_topology(client, *wanted, files);
  if (!s) return reconcile::fail(s.error());
  const auto first = resolving_pass(*s);
  const auto spec = first.spec();
  auto json = nlohmann::json::parse(after);
  json["status"]["resolved"] = nlohmann::json::parse(reconcile::encode(first.next));
  out.cluster = json.dump();
  if (const auto present = before.empty() ? nullptr : client.read<api::Cluster>(before).value_or(nullptr))
    out.effective = changes_between(spec_object(present->spec), spec_object(spec));

  auto upgraded = **wanted;
  auto& plane = upgraded.status.control_plane;
  if (const auto name = spec.package_version.value_or(api::PackageVersionRef()).name;
      !name.empty() && name != plane.rejected_package_version)
    plane.package_version = name;
  topology::TopologyPass p{
      .s = *s, .cluster = upgraded, .written = first.written, .next = first.next, .is_incomplete = first.is_incomplete};
  plan_workers(p);
  note_state(p, out);
  if (spec.control_plane.machine_set_ref && !p.next.kubernetes_version.empty() && !may_workers_follow(p))
    out.notes.push_back("its workers get " + p.next.kubernetes_version.str() + " after the members, which isn't shown");
  for (const auto& action : p.plan.actions)
    if (const auto added = add_write(client, action, out); !added) return reconcile::fail(added.error());
  return out;
}

}  // namespace endstate::kubectl
