#include "controllers/machine_set/settings/in_place.hpp"

#include <algorithm>
#include <functional>
#include <string>
#include <unordered_set>

#include "controllers/common/walk.hpp"
#include "controllers/machine_set/settings/settings.hpp"
#include "controllers/machine_set/write.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::machine_set {
namespace {

using reconcile::Labels, reconcile::MergePatch, reconcile::Value;

bool is_deletion_hook(std::string_view key) {
  return key.starts_with(api::annotation::pre_drain_hook_prefix) || key.starts_with(api::annotation::pre_terminate_hook_prefix);
}

class SettingsWriter {
 public:
  SettingsWriter(const MachineSetSnapshot& s, const Revisions& revisions) : set_(*s.set), revisions_(revisions) {
    const auto& spec = set_.spec;
    if (spec.rollout.machine_timeout) timeout_ = std::to_string(spec.rollout.machine_timeout->count());
    timeouts_hash_ = reconcile::hash_of(reconcile::encode(spec.template_.spec.deletion) + timeout_);
    timeouts_edited_ = !set_.status.timeouts_hash.empty() && !(set_.status.timeouts_hash == timeouts_hash_);
    const bool is_rejected = std::ranges::any_of(revisions.rejected, [&](const auto& r) { return r.revision == revisions.update; });
    if (!is_rejected) wrong_mark_ = hash_of_rolled_out(spec.template_.spec);
  }

  const Text& timeouts_hash() const { return timeouts_hash_; }

  // An edit of the template's limits reaches every machine. Without one, limits that a user has given a single machine stay while it is
  // being deleted, or the set is paused.
  bool lacks_timeouts(const api::Machine& m) const {
    return timeouts_edited_ && (!(m.spec.deletion == set_.spec.template_.spec.deletion) || lacks_operation_timeout(m));
  }
  void add_timeouts(const api::Machine& m, MergePatch& patch) const {
    add_deletion(m, patch);
    if (lacks_operation_timeout(m))
      patch.set({"metadata", "annotations", std::string(api::annotation::operation_timeout)},
                timeout_.empty() ? Value() : Value(Text(timeout_)));
  }

  void add_settings(const MachineFact& f, MergePatch& patch) {
    const auto& m = *f.machine;
    if (!last_ || !(last_->hash == f.revision)) last_ = revisions_.find(f.revision);
    if (!last_) return;  // it gets a whole revision
    add_lists(f, patch);
    if (!f.deleting && !lacks_timeouts(m)) add_deletion(m, patch);
  }

 private:
  void add_lists(const MachineFact& f, MergePatch& patch) const {
    const auto& m = *f.machine;
    const auto& t = last_->template_;
    add_entries("labels", m.metadata.labels, t.metadata.labels, revisions_.dropped.labels, false, patch);
    add_entries("annotations", m.metadata.annotations, t.metadata.annotations, revisions_.dropped.annotations, f.deleting, patch);
    if (f.deleting) return;
    if (!m.metadata.labels.has(api::label::revision)) patch.set({"metadata", "labels", std::string(api::label::revision)}, f.revision);
    if (!wrong_mark_.empty() && m.metadata.annotations.get(rejected_mark) == wrong_mark_.view())
      patch.remove({"metadata", "annotations", std::string(rejected_mark)});
    if (!(m.spec.labels == t.spec.labels)) patch.move({"spec", "labels"}, m.spec.labels, t.spec.labels);
    if (!(m.spec.taints == t.spec.taints)) patch.set({"spec", "taints"}, Value::raw(reconcile::encode(t.spec.taints)));
  }
  // The template's annotations may set that limit, too.
  bool lacks_operation_timeout(const api::Machine& m) const {
    const bool by_template = set_.spec.template_.metadata.annotations.has(api::annotation::operation_timeout);
    return !by_template && m.metadata.annotations.get(api::annotation::operation_timeout) != timeout_;
  }
  void add_deletion(const api::Machine& m, MergePatch& patch) const {
    const auto& wanted = set_.spec.template_.spec.deletion;
    if (!(m.spec.deletion == wanted)) merge_deletion(patch, m.spec.deletion, wanted);
  }
  // The owner of a hook removes it to let a deletion go on, so it isn't put back then.
  static void add_entries(const char* map, const Labels& has, const Labels& wanted, const Labels& dropped, bool without_hooks,
                          MergePatch& patch) {
    for (const auto& [key, value] : wanted)
      if ((has.get(key) != value.view() || (value.empty() && !has.has(key))) && !(without_hooks && is_deletion_hook(key)))
        patch.set({"metadata", map, key.str()}, value);
    for (const auto& [key, value] : dropped)
      if (has.has(key) && !wanted.has(key)) patch.remove({"metadata", map, key.str()});
  }

  const api::MachineSet& set_;
  const Revisions& revisions_;
  const Revision* last_ = nullptr;  // most machines have the same revision as the one before
  std::string timeout_;
  Text timeouts_hash_, wrong_mark_;
  bool timeouts_edited_ = false;
};

}  // namespace

InPlacePlan plan_in_place(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts, InPlaceScope scope,
                          const std::vector<reconcile::Action>& others) {
  SettingsWriter writer(s, revisions);
  InPlacePlan out{.timeouts_hash = writer.timeouts_hash()};
  if (!s.writes_settings) return out;
  std::unordered_set<std::string_view> written;
  for (const auto& a : others) written.insert(a.name.view());
  std::unordered_set<const api::Machine*> settled;  // by MachineFact::like; most machines are then not read again
  const auto look_at = [&](const MachineFact& f) {
    const bool is_usual = !f.deleting && f.has_host;
    if (is_usual && settled.contains(f.like)) return;
    const auto& m = *f.machine;
    MergePatch patch;
    writer.add_settings(f, patch);
    const bool timeouts = writer.lacks_timeouts(m);
    const bool selector = !f.deleting && !m.status.host_ref && !(m.spec.host_selector == s.set->spec.template_.spec.host_selector);
    if (patch.empty() && !timeouts && !selector) {
      if (is_usual && f.like != f.machine) settled.insert(f.like);
      return;
    }
    ++out.behind;
    if (timeouts) out.timeouts_hash = s.set->status.timeouts_hash;
    if (scope == InPlaceScope::nothing || (scope == InPlaceScope::timeouts && !timeouts)) return;
    if (others.size() + out.actions.size() >= max_actions || written.contains(m.metadata.name.view())) return;
    if (scope == InPlaceScope::timeouts) patch = {};
    if (timeouts) writer.add_timeouts(m, patch);
    out.actions.push_back(patch.empty() ? reselect_host(*s.set, m) : edit_settings(m, std::move(patch)));
  };
  // First the machines whose clocks are running.
  for (const auto& f : facts.deleting) look_at(f);
  for (const auto& f : facts.live)
    if (f.in_flight) look_at(f);
  walk<ReadParts::settings>(facts.live, std::mem_fn(&MachineFact::like), [&](const MachineFact& f) {
    if (!f.in_flight) look_at(f);
  });
  return out;
}

}  // namespace endstate::machine_set
