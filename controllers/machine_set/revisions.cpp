#include "controllers/machine_set/revisions.hpp"

#include <algorithm>
#include <optional>
#include <tuple>
#include <unordered_set>

#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/machine_set/names.hpp"
#include "controllers/machine_set/settings/past.hpp"
#include "controllers/machine_set/settings/record.hpp"
#include "controllers/machine_set/settings/settings.hpp"
#include "controllers/machine_set/write.hpp"
#include "controllers/model/consent.hpp"
#include "reconcile/base/strings.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/kube/core.hpp"

namespace endstate::machine_set {
namespace {

using reconcile::Action;

constexpr std::size_t max_lost_revisions = 10;  // machines that were made by hand may all be different

Action create_revision(const api::MachineSet& set, const Revision& r) {
  reconcile::ControllerRevision object;
  object.metadata.name = r.name;
  object.metadata.name_space = set.metadata.name_space;
  object.metadata.labels.set(api::label::set_uid, set.metadata.uid);
  object.metadata.owner_references = {owner_of(set)};
  object.data.raw = Text(stored_template(r.template_));
  object.revision = r.number;
  return reconcile::write::create(object, "record the template as revision " + r.hash.str());
}

// Stores what differs between a stored revision and what it is now.
std::optional<Action> patch_revision(const api::MachineSet& set, const Revision& stored, const api::MachineTemplate& t,
                                     std::int64_t number) {
  reconcile::MergePatch changes;
  if (number != stored.number) changes.set({"revision"}, number);
  if (auto text = canonical_template(t); text != stored.canonical)
    changes.set({"metadata", "annotations", std::string(edited_template)}, Text(text));
  if (changes.empty()) return std::nullopt;
  return Action{.operation = reconcile::write::Patch{std::move(changes)},
                .kind = &reconcile::kind_of<reconcile::ControllerRevision>,
                .name_space = set.metadata.name_space,
                .name = stored.name,
                .uid = stored.uid,
                .resource_version = stored.resource_version,
                .why = number != stored.number ? "the template is revision " + stored.hash.str() + " again" : "settings were edited"};
}

class RevisionPlanner {
 public:
  explicit RevisionPlanner(const MachineSetSnapshot& s)
      : s_(s), set_(*s.set), template_(set_.spec.template_), canonical_(canonical_template(template_)), used_(revisions_in_use(s)) {
    out_.all = s.revisions;
    out_.rejected = set_.status.rejected_revisions;
  }

  Revisions run() {
    add_lost();
    const auto update = find_or_add_update();
    out_.update = out_.all[update].hash;
    find_recorded_rejections();
    find_current();
    find_rejection();
    find_way_back();
    edit_and_store(update);
    return std::move(out_);
  }

 private:
  std::int64_t machines_with(const Text& hash) const {
    const auto at = std::ranges::find(used_, hash, &RevisionUse::hash);
    return at == used_.end() ? 0 : at->machines;
  }
  bool is_taken(const Text& name) const { return std::ranges::find(s_.taken_revision_names, name) != s_.taken_revision_names.end(); }

  void add_lost() {
    for (const auto& use : used_) {
      if (out_.find(use.hash) || use.machines == 0 || use.hash == reconcile::hash_of(canonical_)) continue;
      if (out_.all.size() >= s_.revisions.size() + max_lost_revisions) return;
      if (auto lost = revision_from_machines(s_, use.hash)) out_.all.push_back(std::move(*lost));
    }
  }

  // Returns the template's hash. While another revision, or another owner's object, has that name, a number is added to the text.
  Text free_hash() const {
    Text hash = reconcile::hash_of(canonical_);
    for (int salt = 1; out_.find(hash) || is_taken(revision_name(set_.metadata.name, hash)); ++salt)
      hash = reconcile::hash_of(canonical_ + "#" + std::to_string(salt));
    return hash;
  }

  // Several revisions may differ in settings only, since format 2 made one for every edit. The one that moves no machine is taken.
  auto fitness(const Revision& r) const {
    const auto& status = set_.status;
    const bool is_equal = r.canonical == canonical_, is_current = r.hash == status.current_revision;
    return std::tuple(is_current && is_equal, r.hash == status.update_revision, is_current, machines_with(r.hash) > 0, is_equal,
                      machines_with(r.hash), r.number);
  }
  // A return to older packages with other settings is a new revision, so that a user can say with an annotation: try these again.
  bool is_that_of_template(const Revision& r) const {
    const auto& status = set_.status;
    const bool is_used = r.hash == status.update_revision || r.hash == status.current_revision || machines_with(r.hash) > 0;
    return is_used ? same_rolled_out(r.template_.spec, template_.spec) : r.canonical == canonical_;
  }
  std::size_t find_or_add_update() {
    std::optional<std::size_t> best;
    for (std::size_t i = 0; i < out_.all.size(); ++i)
      if (is_that_of_template(out_.all[i]) && (!best || fitness(out_.all[i]) > fitness(out_.all[*best]))) best = i;
    if (best) return *best;
    const auto hash = free_hash();
    out_.all.push_back({.hash = hash, .name = revision_name(set_.metadata.name, hash), .template_ = template_, .canonical = canonical_});
    return out_.all.size() - 1;
  }

  void find_recorded_rejections() {
    if (!is_past_unknown(s_) || !out_.rejected.empty()) return;
    for (const auto& r : s_.revisions)
      if (r.rejection && out_.rejected.size() < max_rejected) out_.rejected.push_back(*r.rejection);
  }

  void find_current() {
    out_.current = set_.status.current_revision;
    if (!is_past_unknown(s_) && (out_.find(out_.current) || machines_with(out_.current) > 0)) return;
    const bool has_machines = std::ranges::any_of(used_, [](const RevisionUse& use) { return use.machines > 0; });
    const auto* recorded = has_machines && is_past_unknown(s_) ? recorded_current(s_) : nullptr;
    const auto* named = out_.find(set_.metadata.annotations.get(api::annotation::current_revision));
    out_.current = recorded != nullptr ? recorded->hash : named != nullptr ? named->hash : told_by_machines();
    if (!out_.current.empty()) return;
    out_.current = out_.update;
    out_.undecided = question();
  }

  // Returns nothing if the machines differ, and none says which way they were going. To guess could make a canary's revision the current
  // one, or take all machines to one that was given up.
  Text told_by_machines() const {
    std::vector<Text> others;
    for (const auto& use : used_)
      if (use.machines > 0 && is_earlier(use.hash)) others.push_back(use.hash);
    if (others.empty()) return still_installed();
    if (machines_tell_of_return(s_, out_.update)) return out_.update;
    const bool is_clear = machines_with(out_.update) == 0 || machines_tell_of_rejection(s_);
    return others.size() == 1 && is_clear ? others.front() : Text();
  }

  Problem question() const {
    std::string choices;
    for (const auto& use : used_) {
      const auto* r = out_.find(use.hash);
      if (r == nullptr || use.machines == 0) continue;
      choices += (choices.empty() ? "" : "; ") + use.hash.str() + " on " + std::to_string(use.machines) + ":";
      for (const auto& slot : r->template_.spec.packages) choices += " " + slot.version_ref.name.str();
    }
    return {api::reason::current_revision_unknown,
            "its machines have different revisions, and nothing records which one is good. No machine is changed until the annotation " +
                std::string(api::annotation::current_revision) + " names it (" + std::string(reconcile::cut(choices, 700)) + ")",
            "MachineSet", set_.metadata.name};
  }
  bool is_rejected(const Text& hash) const { return std::ranges::count(out_.rejected, hash, &api::RejectedRevision::revision) > 0; }
  bool is_earlier(const Text& hash) const { return !(hash == out_.update) && out_.find(hash) && !is_rejected(hash); }
  // All machines may have been told the template's revision, while the last ones don't run it yet.
  Text still_installed() const {
    for (const auto& m : s_.machines)
      if (!m->metadata.deleting() && is_earlier(m->status.revision)) return m->status.revision;
    return out_.update;
  }

  void find_rejection() {
    if (!is_past_unknown(s_) || out_.current == out_.update || is_rejected(out_.update) || !machines_tell_of_rejection(s_)) return;
    add_rejection(out_.rejected, {.revision = out_.update,
                                  .reason = api::reason::revision_rejected,
                                  .message = "the set's status was lost, and its machines say that they went back from this revision",
                                  .time = s_.now});
  }

  // The channel says that its versions are a way back. So their revision is current at once, and the machines go to it as after a
  // rejection: without steps, and as rollbacks.
  void find_way_back() {
    if (!s_.channel || !s_.channel->goes_back || is_paused(set_) || s_.cluster.paused || is_rejected(out_.update)) return;
    const auto* current = out_.find(out_.current);
    if (current != nullptr && same_rolled_out(with_channel_packages(current->template_, *s_.channel).spec, template_.spec))
      out_.current = out_.update;
  }

  // Returns the entries of `before` that the template doesn't have, and a machine still has.
  reconcile::Labels left_on_machines(const reconcile::Labels& before, const reconcile::Labels& now,
                                     reconcile::Labels reconcile::ObjectMeta::*map) const {
    reconcile::Labels out;
    for (const auto& entry : before) {
      const auto has_it = [&](const Ref<api::Machine>& m) { return (m->metadata.*map).has(entry.first); };
      if (!now.has(entry.first) && std::ranges::any_of(s_.machines, has_it)) out.set(entry.first, entry.second);
    }
    return out;
  }

  // The template's revision is patched last, and keeps dropped keys until no machine has them: what was edited is known only from it.
  void edit_and_store(std::size_t at) {
    const auto before = out_.all[at];
    out_.dropped = {
        left_on_machines(before.template_.metadata.labels, template_.metadata.labels, &reconcile::ObjectMeta::labels),
        left_on_machines(before.template_.metadata.annotations, template_.metadata.annotations, &reconcile::ObjectMeta::annotations)};
    std::int64_t newest = 0;
    for (auto& r : out_.all) {
      if (r.hash == out_.update) continue;
      newest = std::max(newest, r.number);
      const auto stored = r;
      const bool is_used = r.hash == out_.current || machines_with(r.hash) > 0;
      if (is_used && set_.status.update_revision == out_.update) carry_edit(before.template_, template_, r.template_);
      if (!stored.uid.empty())
        add(patch_revision(set_, stored, r.template_, r.number), 0);
      else if (!is_taken(r.name))
        add(create_revision(set_, r), 2);  // last, so that a refusal holds nothing up
      r.template_.spec.deletion = template_.spec.deletion;
    }
    auto& update = out_.all[at];
    update.template_ = template_;
    update.canonical = canonical_;
    if (update.uid.empty() || update.number < newest) update.number = newest + 1;
    if (update.uid.empty()) {
      if (!is_taken(update.name)) out_.actions.insert(out_.actions.begin(), create_revision(set_, update));
      return;
    }
    auto kept = template_;
    for (const auto& [key, value] : out_.dropped.labels) kept.metadata.labels.set(key, value);
    for (const auto& [key, value] : out_.dropped.annotations) kept.metadata.annotations.set(key, value);
    add(patch_revision(set_, before, kept, update.number), 1);
  }
  void add(std::optional<Action> action, std::uint8_t stage) {
    if (!action) return;
    action->stage = stage;
    out_.actions.push_back(std::move(*action));
  }

  const MachineSetSnapshot& s_;
  const api::MachineSet& set_;
  const api::MachineTemplate& template_;
  const std::string canonical_;
  const std::vector<RevisionUse> used_;
  Revisions out_;
};

}  // namespace

api::MachineTemplate with_channel_packages(api::MachineTemplate t, const ChannelFacts& channel) {
  for (auto& slot : t.spec.packages)
    if (const auto version = api::version_in(channel.packages, slot.name); !version.empty()) slot.version_ref.name = version;
  return t;
}

Revisions plan_revisions(const MachineSetSnapshot& s) { return RevisionPlanner(s).run(); }

std::vector<Action> plan_history_trim(const MachineSetSnapshot& s, const Revisions& revisions) {
  const auto limit = static_cast<std::size_t>(api::revision_history_limit(s.set->spec));
  if (s.revisions.size() <= limit) return {};  // saves the look at all machines
  std::unordered_set<std::string_view> used{revisions.update.view(), revisions.current.view()};
  for (const auto& m : s.machines) used.insert(m->metadata.labels.get(api::label::revision));
  for (const auto& rejected : revisions.rejected) used.insert(rejected.revision.view());
  std::vector<const Revision*> old;
  for (const auto& r : s.revisions)
    if (!used.contains(r.hash.view())) old.push_back(&r);
  std::sort(old.begin(), old.end(), [](const Revision* a, const Revision* b) { return a->number < b->number; });
  const auto excess = old.size() > limit ? old.size() - limit : 0;
  std::vector<Action> out;
  out.reserve(excess);
  for (std::size_t i = 0; i < excess; ++i)
    out.push_back({.operation = reconcile::write::Delete{},
                   .kind = &reconcile::kind_of<reconcile::ControllerRevision>,
                   .name_space = s.set->metadata.name_space,
                   .name = old[i]->name,
                   .uid = old[i]->uid,
                   .why = "revision " + old[i]->hash.str() + " is older than revisionHistoryLimit keeps"});
  return out;
}

}  // namespace endstate::machine_set
