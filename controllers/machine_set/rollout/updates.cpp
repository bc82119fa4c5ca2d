#include "controllers/machine_set/rollout/updates.hpp"

#include <algorithm>
#include <charconv>
#include <limits>
#include <queue>
#include <unordered_map>
#include <unordered_set>

#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/guard.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/machine_set/rollout/steps.hpp"
#include "controllers/machine_set/settings/settings.hpp"
#include "controllers/machine_set/write.hpp"
#include "controllers/model/consent.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::machine_set {
namespace {

std::vector<const MachineFact*> spread(std::vector<const MachineFact*> candidates, const Facts& facts, const Text& revision,
                                       std::size_t count) {
  struct Domain {
    std::vector<const MachineFact*> machines;
    std::size_t next = 0;
    std::int64_t at = 0;
  };
  std::unordered_map<std::string_view, Domain> domains;
  for (const auto* f : candidates) domains[f->machine->status.failure_domain.view()].machines.push_back(f);
  for (const auto& f : facts.live)
    if (f.revision == revision)
      if (const auto it = domains.find(f.machine->status.failure_domain.view()); it != domains.end()) ++it->second.at;
  using Turn = std::tuple<std::int64_t, std::string_view>;
  std::priority_queue<Turn, std::vector<Turn>, std::greater<>> turns;
  for (const auto& [name, domain] : domains) turns.emplace(domain.at, name);
  std::vector<const MachineFact*> out;
  while (!turns.empty() && out.size() < count) {
    const auto name = std::get<1>(turns.top());
    turns.pop();
    auto& domain = domains[name];
    out.push_back(domain.machines[domain.next++]);
    if (domain.next < domain.machines.size()) turns.emplace(++domain.at, name);
  }
  return out;
}

bool takes_room(const MachineFact& f) { return f.steady && !f.cordoned; }

std::int64_t update_order(const MachineFact& f) {
  const auto text = f.machine->metadata.annotations.get(api::annotation::update_order);
  auto order = std::numeric_limits<std::int64_t>::max();
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error == std::errc() && end == text.data() + text.size() && !text.empty()) order = value;
  return order;
}

template <class Key>
std::vector<const MachineFact*> by_key(std::vector<const MachineFact*> candidates, const Key& key) {
  std::vector<std::pair<decltype(key(*candidates[0])), const MachineFact*>> keyed;
  keyed.reserve(candidates.size());
  for (const auto* f : candidates) keyed.emplace_back(key(*f), f);
  std::stable_sort(keyed.begin(), keyed.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  for (std::size_t i = 0; i < keyed.size(); ++i) candidates[i] = keyed[i].second;
  return candidates;
}

class Updater {
 public:
  Updater(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts, const RolloutPlan& rollout,
          const std::vector<const MachineFact*>& going, std::size_t room)
      : s_(s), revisions_(revisions), facts_(facts), rollout_(rollout), going_(going.begin(), going.end()), left_(room) {
    const auto replicas = api::replicas(s.set->spec);
    allowed_ = allowed_unavailable(s.set->spec.rollout, replicas);
    in_place_ = api::type(s.set->spec.rollout) == api::RolloutType::in_place;
    room_ = unavailable_room(s, facts, going);
  }

  Updates run() {
    if (in_place_) {
      retry_failed();
      edit_back();
      edit_forward();
    } else {
      replace();
    }
    if (facts_.unknown > allowed_ && asked_) wait_until_known();
    return std::move(out_);
  }

 private:
  // More machines are Unknown than may be unavailable. Then the cluster has a problem, or endstate can't see it well, and no single machine
  // is to blame. Any update would be a guess, so this pass makes none.
  void wait_until_known() {
    const bool is_blind = std::any_of(facts_.live.begin(), facts_.live.end(), [](const MachineFact& f) { return f.has_node && f.unseen; });
    out_.actions.clear();
    out_.held = Problem{is_blind ? api::reason::waiting_for_connection : api::reason::max_unavailable,
                        "how " + std::to_string(facts_.unknown) + " machines are is Unknown, and rollout.maxUnavailable allows " +
                            std::to_string(allowed_) + ": nothing is changed before that is known",
                        is_blind ? Text("Cluster") : Text("MachineSet"), is_blind ? s_.set->spec.cluster_name : s_.set->metadata.name};
  }
  const Text& goal() const { return rollout_.all_back ? rollout_.current : revisions_.update; }
  bool stays(const MachineFact& f) const { return !going_.contains(&f); }
  bool goes_back(const MachineFact& f) const {
    if (rollout_.all_back) return !(f.revision == rollout_.current);
    if (f.revision == rollout_.current || f.revision == revisions_.update) return false;  // need and excess decide about these
    return !f.revision.empty() && rollout_.is_rejected(f.revision);
  }

  // Returns the machine's last operation if it was for this revision, which the spec still asks for and the machine hasn't reached.
  static const api::LastOperation* ended_attempt(const MachineFact& f, const Text& revision) {
    const auto& last = f.machine->status.last_operation;
    return f.revision == revision && !f.in_flight && !f.settled && last && last->revision == revision ? &*last : nullptr;
  }
  // The machine failed at the update revision before this rollout began, and the revision is tried again (by a retry, or because the
  // template names it again). So the machine needs another attempt.
  bool failed_before(const MachineFact& f) const {
    const auto* last = ended_attempt(f, revisions_.update);
    return last && (last->result == api::OperationResult::failed || last->result == api::OperationResult::lost) &&
           last->end_time < rollout_.status.start_time && stays(f);
  }
  bool is_forward() const { return rollout_.direction == RolloutPlan::Direction::forward && rollout_.need + rollout_.quota > 0; }

  void retry_failed() {
    if (!is_forward()) return;
    for (const auto& f : facts_.live) {
      if (!failed_before(f) || f.machine->metadata.annotations.get(api::annotation::retry) == f.revision.view() || left_ == 0) continue;
      --left_;
      out_.actions.push_back(retry_machine(*f.machine, f.revision));
    }
  }

  void edit_back() {
    const auto* current = revisions_.find(rollout_.current);
    if (!current) return;
    std::vector<const MachineFact*> candidates;
    for (const auto& f : facts_.live)
      if (goes_back(f) && stays(f)) candidates.push_back(&f);
    for (const auto* f : take_back_excess()) candidates.push_back(f);
    // Unavailable machines come first, because they take no room. Paused ones come last, because they would take room and not get on.
    candidates = by_key(std::move(candidates), [](const MachineFact& f) { return (f.steady || f.unseen ? 1 : 0) + (f.paused ? 2 : 0); });
    for (const auto* f : candidates) {
      if (!take(*f)) continue;
      edit(*f, *current, is_rollback(*f), "it goes back to revision " + current->hash.str());
    }
  }

  // Says whether an edit to the current revision is a rollback: the machine's revision was rejected, its change was reverted, or the
  // partition was raised. Other machines only catch up with a complete rollout (they missed it, were edited by hand or were adopted).
  bool is_rollback(const MachineFact& f) const {
    if (!rollout_.all_back || rollout_.is_rejected(f.revision) || (s_.channel && s_.channel->goes_back)) return true;
    for (auto change = rollout_.history.rbegin(); change != rollout_.history.rend(); ++change) {
      if (change->result == api::ChangeResult::complete) return false;
      if (change->from == rollout_.current && change->revision == f.revision) return true;
    }
    return false;
  }

  // Unavailable machines go back first. Without a partition, only those go back that were unavailable when they got the revision.
  std::vector<const MachineFact*> take_back_excess() const {
    if (rollout_.excess <= 0 || rollout_.all_back) return {};
    std::vector<const MachineFact*> at;
    for (const auto& f : facts_.live)
      if (f.revision == revisions_.update && stays(f) && (api::steps(s_.set->spec.rollout).empty() || f.was_unavailable)) at.push_back(&f);
    at = by_key(std::move(at), [](const MachineFact& f) { return f.steady || f.unseen ? 1 : 0; });
    at.resize(std::min(at.size(), static_cast<std::size_t>(rollout_.excess)));
    return at;
  }

  void edit_forward() {
    const auto* update = revisions_.find(revisions_.update);
    if (rollout_.need <= 0 || !update || facts_.held) return;
    auto need = rollout_.need;
    for (const auto* f : forward_order()) {
      if (need <= 0) break;
      if (!take(*f)) continue;
      --need;
      edit(*f, *update, false, "step " + rollout_.status.step.str() + " of revision " + update->hash.str());
    }
  }

  // Canaries are available machines, because others would say nothing about the revision. Later steps begin with unavailable ones: they
  // take no room, and the new revision may repair them. Then come machines of an abandoned revision. Unresponsive ones are last.
  std::vector<const MachineFact*> forward_order() const {
    std::vector<const MachineFact*> unavailable, impaired, abandoned, available, unseen, unresponsive;
    for (const auto& f : facts_.live) {
      if (f.revision == revisions_.update || goes_back(f) || !stays(f)) continue;
      if (!f.reachable || f.paused)
        unresponsive.push_back(&f);
      else if (f.unseen)
        unseen.push_back(&f);
      else if (!f.steady)
        unavailable.push_back(&f);
      else if (f.cordoned || (f.has_faults && rollout_.first_step))
        impaired.push_back(&f);
      else
        (f.revision == rollout_.current ? available : abandoned).push_back(&f);
    }
    unavailable.resize(std::min(unavailable.size(), static_cast<std::size_t>(rollout_.unwell_need)));
    const auto pick = api::pick(s_.set->spec.rollout);
    const auto count = std::min<std::size_t>(static_cast<std::size_t>(rollout_.need), max_actions);
    const auto healthy = abandoned.size() + available.size();
    if (room_ <= 0) {  // no available machine can be updated: their order doesn't matter, and one is enough for take() to report that
      abandoned.resize(std::min<std::size_t>(abandoned.size(), 1));
      available.resize(std::min<std::size_t>(available.size(), 1));
    }
    std::vector<const MachineFact*> out;
    const auto add = [&](const std::vector<const MachineFact*>& some) { out.insert(out.end(), some.begin(), some.end()); };
    if (rollout_.first_step) {
      abandoned.insert(abandoned.end(), available.begin(), available.end());
      add(pick_order(std::move(abandoned), facts_, pick, revisions_.update, count));
      if (healthy < count) add(impaired);  // they say little: they get no pods, or their fault hides a new one
      // If too few machines are available, or others use up maxUnavailable, the canaries are unavailable ones.
      if (healthy + impaired.size() < count || room_ <= 0) add(unavailable);
      return out;
    }
    add(unavailable);
    add(impaired);
    add(pick_order(std::move(abandoned), facts_, pick, revisions_.update, count));
    add(pick_order(std::move(available), facts_, pick, revisions_.update, count));
    add(unseen);
    if (rollout_.last_step) add(unresponsive);
    return out;
  }

  // Recreate: deletes old machines while enough others are available, and never more than this step replaces.
  void replace() {
    const bool back = rollout_.all_back;
    if (!back && (!is_forward() || facts_.held)) return;
    std::vector<const MachineFact*> old;
    for (const auto& f : facts_.live)
      if (!(f.revision == goal()) && stays(f) && !f.protected_) old.push_back(&f);
    const auto replicas = api::replicas(s_.set->spec);
    auto removable = static_cast<std::int64_t>(old.size()) - (back ? 0 : std::max<std::int64_t>(0, replicas - rollout_.quota));
    if (back) {
      old = by_key(std::move(old), [](const MachineFact& f) { return f.steady || f.unseen ? 1 : 0; });
    } else {
      std::vector<const MachineFact*> unavailable, available;
      for (const auto* f : old) (takes_room(*f) || f->unseen ? available : unavailable).push_back(f);
      available = pick_order(std::move(available), facts_, api::pick(s_.set->spec.rollout), goal(), max_actions);
      old = std::move(unavailable);
      old.insert(old.end(), available.begin(), available.end());
    }
    std::stable_partition(old.begin(), old.end(), [](const MachineFact* f) { return f->delete_first; });
    std::stable_partition(old.begin(), old.end(), [](const MachineFact* f) { return f->volume_claim.empty(); });
    auto may_go = max_deleting - static_cast<std::int64_t>(facts_.deleting.size() + going_.size());
    for (const auto& f : facts_.live) {
      if (back || may_go <= 0 || !failed_before(f) || f.protected_ || f.verdict.in_maintenance || !take(f)) continue;
      --may_go;
      out_.actions.push_back(delete_machine(*f.machine, "it failed at revision " + goal().str() + " before: a new machine is tried"));
    }
    for (const auto* f : old) {
      if (removable <= 0 || may_go <= 0) break;
      if (f->verdict.in_maintenance || !take(*f)) continue;
      --removable;
      if (const auto* to = revisions_.find(goal()); to && same_rolled_out(f->machine->spec, to->template_.spec)) {
        edit(*f, *to, false, "it lacks only the name of revision " + goal().str());
        continue;
      }
      --may_go;
      out_.actions.push_back(delete_machine(*f->machine, "it is replaced by one of revision " + goal().str()));
    }
  }

  // Takes one of this pass's actions for the machine, and room in maxUnavailable if it is available now. Returns false if none is left.
  bool take(const MachineFact& f) {
    asked_ = true;
    if (left_ == 0) return false;
    // An unseen machine counts as unavailable already, but may in fact work. So it takes no further room, and is updated only while
    // maxUnavailable isn't exceeded.
    if ((takes_room(f) && room_ <= 0) || (f.unseen && room_ < 0)) {
      if (!out_.held && static_cast<std::int64_t>(out_.actions.size()) + count_under_way() < allowed_)
        out_.held =
            Problem{api::reason::max_unavailable,
                    std::to_string(allowed_ - room_) + " machines are not available or on the move, and rollout.maxUnavailable allows " +
                        std::to_string(allowed_) + name_failed() + name_cordoned(),
                    "MachineSet", s_.set->metadata.name};
      return false;
    }
    room_ -= takes_room(f) ? 1 : 0;
    --left_;
    return true;
  }

  // Says whether the machine's last attempt at the goal of this rollout has failed, and no other one is under way or asked for.
  bool has_failed(const MachineFact& f) const {
    const auto* last = ended_attempt(f, goal());
    return last && !f.ready && last->result == api::OperationResult::failed && !failed_before(f);
  }
  std::string name_failed() const {
    const auto f = std::ranges::find_if(facts_.live, [&](const MachineFact& x) { return has_failed(x); });
    if (f == facts_.live.end()) return {};
    return "; machine " + f->machine->metadata.name.str() + " has failed with revision " + f->revision.str() + " (" +
           f->machine->status.last_operation->reason.str() + ")" + (f->was_unavailable ? ", but was unavailable before it got it" : "");
  }
  std::string name_cordoned() const {
    const auto f = std::ranges::find_if(facts_.live, [](const MachineFact& x) { return x.steady && x.cordoned; });
    if (f == facts_.live.end()) return {};
    return "; cordoned Nodes count, too: " + std::to_string(facts_.cordoned) + ", the first is that of machine " +
           f->machine->metadata.name.str();
  }

  // Counts the machines that this rollout is changing. While they alone use up maxUnavailable, the rollout isn't held: it makes progress.
  std::int64_t count_under_way() {
    if (!under_way_)  // counted once, because this is called for each machine that can't be updated
      under_way_ = std::count_if(facts_.live.begin(), facts_.live.end(),
                                 [&](const MachineFact& f) { return f.revision == goal() && f.reachable && !f.steady && !has_failed(f); });
    return *under_way_;
  }

  void edit(const MachineFact& f, const Revision& to, bool back, std::string why) {
    const auto* from = revisions_.find(f.machine->metadata.labels.get(api::label::revision));
    // This is still true when it is written: the write carries the machine's resourceVersion, and fails if the machine has changed since.
    out_.actions.push_back(
        edit_machine(*s_.set, *f.machine, from, to, !f.ready && !f.unseen, back, std::move(why), rollout_.rejected_mark));
  }

  const MachineSetSnapshot& s_;
  const Revisions& revisions_;
  const Facts& facts_;
  const RolloutPlan& rollout_;
  const std::unordered_set<const MachineFact*> going_;
  std::size_t left_;
  std::int64_t allowed_ = 0, room_ = 0;
  std::optional<std::int64_t> under_way_;
  bool in_place_ = true, asked_ = false;  // asked_: there is a machine to update
  Updates out_;
};

}  // namespace

std::vector<const MachineFact*> pick_order(std::vector<const MachineFact*> candidates, const Facts& facts, api::Pick pick,
                                           const Text& revision, std::size_t count) {
  if (candidates.empty()) return candidates;
  switch (pick) {
    case api::Pick::spread: return spread(std::move(candidates), facts, revision, count);
    case api::Pick::random:  // the same order in every pass, because it follows from the machine and the revision
      return by_key(std::move(candidates),
                    [&](const MachineFact& f) { return reconcile::hash_of(f.machine->metadata.uid.str() + "/" + revision.str()); });
    case api::Pick::by_annotation: return by_key(std::move(candidates), [](const MachineFact& f) { return update_order(f); });
  }
  return candidates;
}

std::int64_t unavailable_room(const MachineSetSnapshot& s, const Facts& facts, const std::vector<const MachineFact*>& going) {
  const auto& rollout = s.set->spec.rollout;
  const auto replicas = api::replicas(s.set->spec), live = facts.live_count() - std::ssize(going);
  const auto open = facts.steady - facts.cordoned - std::ranges::count_if(going, [](const MachineFact* f) { return takes_room(*f); });
  // In place, machines above replicas don't raise the number that may be unavailable. With Recreate they are the surge, and do.
  return allowed_unavailable(rollout, replicas) -
         ((api::type(rollout) == api::RolloutType::in_place ? std::max(replicas, live) : replicas) - open);
}

Updates plan_updates(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts, const RolloutPlan& rollout,
                     const std::vector<const MachineFact*>& going, std::size_t room) {
  return Updater(s, revisions, facts, rollout, going, room).run();
}

}  // namespace endstate::machine_set
