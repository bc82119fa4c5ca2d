#include "src/kubectl/client/recorded.hpp"

#include <algorithm>

#include "controllers/machine_set/names.hpp"
#include "controllers/machine_set/settings/settings.hpp"
#include "controllers/model/turn.hpp"
#include "reconcile/parse/decode.hpp"

namespace endstate::kubectl {

namespace api = v1alpha1;
using reconcile::Code, reconcile::fail, reconcile::Result, reconcile::Text;

bool is_paused_by_annotation(const api::MachineSet& set) { return set.metadata.annotations.has(api::annotation::paused); }

const api::RejectedRevision* rejection(const api::MachineSet& set, const Text& revision) {
  for (const auto& r : set.status.rejected_revisions)
    if (r.revision == revision) return &r;
  return nullptr;
}

std::vector<Recorded> recorded(const api::MachineSet& set, const std::vector<reconcile::Ref<reconcile::ControllerRevision>>& objects) {
  std::vector<Recorded> out;
  reconcile::Pool pool;
  const auto prefix = machine_set::revision_name(set.metadata.name, "");
  for (const auto& object : objects) {
    const auto name = object->metadata.name.view();
    if (!name.starts_with(prefix) || object->metadata.deleting()) continue;
    const auto decoded = reconcile::decode<api::MachineTemplate>(machine_set::recorded_text(*object), pool);
    if (!decoded) continue;
    // Convert it to the canonical form that the plans use: the API server may have stored another one.
    out.push_back({object->revision, name.substr(prefix.size()), machine_set::canonical_template(*decoded)});
  }
  std::sort(out.begin(), out.end(), [](const Recorded& a, const Recorded& b) { return a.number < b.number; });
  return out;
}

std::string present_template(const api::MachineSet& set) {
  auto t = set.spec.template_;
  t.spec.packages = api::slots_as<api::TemplateSlot>(channel::packages_of(set));
  return machine_set::canonical_template(t);
}

Result<std::string> template_to_restore(const api::MachineSet& set, const Recorded& revision) {
  if (!channel::follows(set)) return revision.template_;
  reconcile::Pool pool;
  auto t = reconcile::decode<api::MachineTemplate>(revision.template_, pool);
  if (!t) return fail(std::move(t.error()));
  const auto present = channel::packages_of(set);
  for (auto& slot : t->spec.packages) {
    const auto own = std::ranges::find(set.spec.template_.spec.packages, slot.name, &api::TemplateSlot::name);
    if (own == set.spec.template_.spec.packages.end() || !is_from_channel(*own)) continue;
    if (!(slot.version_ref.name == api::version_in(present, slot.name)))
      return fail(Code::invalid, "revision " + std::to_string(revision.number) + " has " + slot.version_ref.name.str() + ", but the slot " +
                                     slot.name.str() +
                                     " says fromChannel: take the release back (kubectl endstate release undo), or give " +
                                     "the slot a versionRef");
    slot = *own;
  }
  return machine_set::canonical_template(*t);
}

Result<const Recorded*> undo_target(const api::MachineSet& set, const std::vector<Recorded>& revisions,
                                    std::optional<std::int64_t> number) {
  const auto who = "machineset/" + set.metadata.name.str();
  std::string all;
  for (const auto& r : revisions) all.append(all.empty() ? "" : ", ").append(std::to_string(r.number));
  if (number) {
    for (const auto& r : revisions)
      if (r.number == *number) return &r;
    return fail(Code::not_found,
                "revision " + std::to_string(*number) + " of " + who +
                    " isn't recorded any more (spec.revisionHistoryLimit), or never was; there are: " + (all.empty() ? "none" : all));
  }
  // If a rollout is running, return the last revision that was completed. Otherwise return the newest one that differs from the template
  // and wasn't rejected.
  const auto canonical = present_template(set);
  const Recorded* best = nullptr;
  for (const auto& r : revisions) {
    if (r.template_ == canonical) continue;
    if (r.hash == set.status.current_revision) return &r;
    if (!rejection(set, r.hash)) best = &r;
  }
  if (best) return best;
  return fail(Code::not_found, who + " has no earlier revision that wasn't rejected; there are: " + (all.empty() ? "none" : all));
}

}  // namespace endstate::kubectl
