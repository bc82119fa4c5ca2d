#include "src/kubectl/upgrade/edits.hpp"

#include <algorithm>

#include "controllers/model/control_plane.hpp"
#include "controllers/model/skew.hpp"
#include "reconcile/json/patch.hpp"
#include "src/kubectl/catalog/kubeadm_packages.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::fail, reconcile::Result;

template <class T>
const T* version_named(const std::vector<reconcile::Ref<T>>& all, const reconcile::Text& name) {
  const auto at = std::ranges::find(all, name, [](const auto& one) { return one->metadata.name; });
  return at == all.end() ? nullptr : at->get();
}

cluster::VersionFacts facts_with_line(const api::ClusterPackageVersion& version) {
  auto facts = cluster::facts_of(version.spec);
  facts.line = version.metadata.labels.get(api::label::line);
  return facts;
}

std::string why_not_control_plane(const UpgradeInput& in) {
  const auto to = facts_with_line(*in.target);
  const auto* present = version_named(in.control_planes, in.cluster->status.control_plane.package_version);
  if (present == nullptr) return "its control plane isn't there yet";
  const auto from = facts_with_line(*present);
  if (!from.kubernetes || !to.kubernetes) return {};
  if (behaves_as(to) < behaves_as(from))
    return "a control plane can't go down from Kubernetes " + text(*from.kubernetes) + " to " + text(*to.kubernetes);
  if (*from.kubernetes < cluster::oldest_kubelet(to))
    return "its kubelets wouldn't work with Kubernetes " + text(*to.kubernetes) + ": upgrade to " + text(cluster::oldest_kubelet(to)) +
           " first";
  cluster::Versions all{{in.target->metadata.name.str(), to}};
  for (const auto& version : in.control_planes) all.emplace(version->metadata.name.str(), facts_with_line(*version));
  const auto way = cluster::way_to(all, from, in.target->metadata.name.str());
  if (!way.missing) return {};
  return "Kubernetes goes up one minor version at a time: upgrade to " + text(*way.missing) +
         (to.line.starts_with("own-") ? " first" : " first, or add it with `kubectl endstate catalog add`");
}

std::string why_no_upgrade(const UpgradeInput& in) {
  const auto& c = *in.cluster;
  if (channel::follows(c) || std::ranges::any_of(in.sets, [](const auto& set) { return channel::follows(*set); }))
    return "it says fromChannel: edit the release of its ReleaseChannel instead";
  if (c.spec.control_plane.type == api::ControlPlaneType::hosted) return why_not_control_plane(in);
  const auto plane = control_plane_of(c);
  const auto server = cluster::minor_of(plane.oldest),
             wanted = cluster::minor_of(in.target ? in.target->spec.kubernetes_version.view() : in.version);
  if (c.spec.control_plane.machine_set_ref && wanted) return why_no_step(plane.oldest, plane.newest, *wanted);
  if (server && wanted && *wanted > *server)
    return "endstate doesn't run its control plane, which is still " + text(*server) + ": upgrade that first";
  return {};
}

void add_set_edit(const UpgradeInput& in, const api::MachineSet& set, UpgradeEdits& out) {
  UpgradeEdit edit{.is_set = true, .name = set.metadata.name.str()};
  reconcile::JsonPatch patch;
  const auto& slots = set.spec.template_.spec.packages;
  const auto replace = [&](std::size_t i, const std::string& to) {
    const auto path = "/spec/template/spec/packages/" + std::to_string(i) + "/versionRef/name";
    patch.test(path, slots[i].version_ref.name).replace(path, to);
    edit.change.append(edit.change.empty() ? "" : ", ").append(slots[i].version_ref.name.str() + " -> " + to);
  };
  for (std::size_t i = 0; i < slots.size(); ++i) {
    const auto& from = slots[i].version_ref.name;
    const auto* has = version_named(in.packages, from);
    if (has != nullptr && has->metadata.labels.has(layout_label)) {
      if (const auto next = in.successors.find(from.str()); next != in.successors.end()) replace(i, next->second);
      continue;
    }
    const auto to = std::ranges::find_if(in.target_packages,
                                         [&](const auto& p) { return has != nullptr && p->spec.package_name == has->spec.package_name; });
    if (to == in.target_packages.end() || (*to)->metadata.name == from) continue;
    if (!has->metadata.labels.has(api::label::catalog)) {
      out.notes.push_back("machineset/" + edit.name + " keeps " + from.str() + ", which isn't from the catalog");
      out.leaves_kubelets = out.leaves_kubelets || (has->spec.package_name == "kubelet" && !(has->spec.version == (*to)->spec.version));
      continue;
    }
    replace(i, (*to)->metadata.name.str());
  }
  edit.patch = patch.json();
  if (!edit.change.empty()) out.edits.push_back(std::move(edit));
}

}  // namespace

Result<UpgradeEdits> upgrade_edits(const UpgradeInput& in) {
  const auto& c = *in.cluster;
  if (const auto why = why_no_upgrade(in); !why.empty())
    return fail(Code::invalid, "cluster/" + c.metadata.name.str() + " isn't upgraded: " + why);
  UpgradeEdits out;
  const auto members = member_set_of(c.spec.control_plane);
  const auto to = in.target ? in.target->metadata.name : reconcile::Text();
  if (!c.spec.package_version) {
    if (members.empty()) out.notes.emplace_back("endstate doesn't run the control plane, so only the workers change");
  } else if (const auto& from = c.spec.package_version->name; !(from == to)) {
    const std::string path = "/spec/packageVersion/name";
    out.edits.push_back(
        {false, c.metadata.name.str(), from.str() + " -> " + to.str(), reconcile::JsonPatch().test(path, from).replace(path, to).json()});
  }
  for (const bool first : {true, false})
    for (const auto& set : in.sets)
      if ((set->metadata.name == members) == first) add_set_edit(in, *set, out);
  return out;
}

}  // namespace endstate::kubectl
