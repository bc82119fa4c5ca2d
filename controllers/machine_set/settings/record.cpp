#include "controllers/machine_set/settings/record.hpp"

#include <algorithm>
#include <charconv>

#include "reconcile/json/encode.hpp"

namespace endstate::machine_set {

std::int64_t completion_in(const reconcile::ObjectMeta& revision) {
  const auto text = revision.annotations.get(completion_record);
  std::int32_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

const Revision* recorded_current(const MachineSetSnapshot& s) {
  const auto last = std::ranges::max_element(s.revisions, {}, &Revision::completion);
  return last != s.revisions.end() && last->completion > 0 ? &*last : nullptr;
}

void record_decisions(const MachineSetSnapshot& s, const api::MachineSetStatus& status, std::vector<reconcile::Action>& actions) {
  if (status.current_revision.empty() || s.set->metadata.deleting()) return;
  const auto& kind = reconcile::kind_of<reconcile::ControllerRevision>;
  const auto* before = recorded_current(s);
  for (const auto& r : s.revisions) {
    reconcile::MergePatch changes;
    const auto note = [](std::string_view key) { return reconcile::Path{"metadata", "annotations", std::string(key)}; };
    if (r.hash == status.current_revision && &r != before)
      changes.set(note(completion_record), Text(std::to_string(before != nullptr ? before->completion + 1 : 1)));
    const auto rejected = std::ranges::find(status.rejected_revisions, r.hash, &api::RejectedRevision::revision);
    const bool is_rejected = rejected != status.rejected_revisions.end();
    if (is_rejected && !r.rejection) changes.set(note(rejection_record), Text(reconcile::encode(*rejected)));
    if (!is_rejected && r.rejection) changes.remove(note(rejection_record));
    const auto is_written = [&](const reconcile::Action& a) { return a.kind == &kind && a.name == r.name; };
    if (changes.empty() || actions.size() >= max_actions || std::ranges::any_of(actions, is_written)) continue;
    // In the stage of the machines' writes: if it is refused, a way back still goes on.
    actions.push_back({.operation = reconcile::write::Patch{std::move(changes)},
                       .kind = &kind,
                       .name_space = s.set->metadata.name_space,
                       .name = r.name,
                       .uid = r.uid,
                       .why = "note what was decided about revision " + r.hash.str()});
    actions.back().stage = 1;
  }
}

}  // namespace endstate::machine_set
