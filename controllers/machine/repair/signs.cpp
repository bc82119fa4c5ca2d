#include "controllers/machine/repair/signs.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "apis/v1alpha1/reasons/hardware.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/common/repairs.hpp"
#include "controllers/machine/pass.hpp"
#include "controllers/model/rules.hpp"

namespace endstate::machine {

using api::MachineSign, api::SignSource;

namespace {

constexpr std::size_t max_type = 316, max_text = 1024;  // the bounds of a MachineSign's fields

const MachineSign* find_sign(const Signs& all, std::string_view type) {
  const auto at = std::find_if(all.begin(), all.end(), [&](const MachineSign& s) { return s.type == type; });
  return at == all.end() ? nullptr : &*at;
}

// An alert may have the same name.
bool is_flapping(const MachineSign& s) { return s.source == SignSource::probe && s.type == api::sign::flapping; }
// Returns whether the sign says that something is wrong now.
bool is_failure(const MachineSign& s) { return s.source != SignSource::user && !is_flapping(s) && s.type != reason::repeated_failures; }
bool has_failure(const Signs& all) { return std::any_of(all.begin(), all.end(), is_failure); }

// `known` is the stored sign of the same type, or null. A change of the status doesn't begin a new sign: its Repair is known by `since`.
void set_times(MachineSign& sign, const MachineSign* known, WallTime now) {
  sign.since = known ? known->since : now;
  sign.status_since = known ? known->status_since : WallTime{};
  if (known && known->status != sign.status) sign.status_since = now;
}

// Collects the signs of a pass, the most important first.
class SignFinder {
 public:
  explicit SignFinder(const Pass& p) : p_(p) {}

  Signs find() {
    add_request();
    add_gates();
    add_power();
    add_host();
    const auto own = seen_.size();
    add_node();
    add_agent();
    add_alerts();
    if (seen_.size() >= max_signs) share_places(own);
    return std::move(seen_);
  }

 private:
  void add(SignSource source, const Text& type, ConditionStatus status, std::string_view why, std::string_view message) {
    if (type.empty() || type.view().size() > max_type) return;  // a Node's conditions may have any type
    seen_.push_back(
        {.type = type, .source = source, .status = status, .reason = cut(why, max_text), .message = cut(message, max_text), .since = {}});
  }
  void add_request() {
    const auto& annotations = p_.machine.metadata.annotations;
    if (annotations.has(api::annotation::remediate_machine))
      add(SignSource::user, api::sign::repair_requested, ConditionStatus::true_, {}, annotations.get(api::annotation::remediate_machine));
  }
  void add_gates() {
    for (const Gate& g : p_.gates)
      if (g.status != ConditionStatus::true_ && g.reason != reason::validating && g.reason != reason::validation_refused)
        add(source_of_gate(g.type), g.type, g.status, g.reason, g.message);
  }
  void add_power() {
    const auto* bmc = p_.in.host && p_.in.host->status.bmc ? &*p_.in.host->status.bmc : nullptr;
    if (bmc && bmc->power == api::PowerState::off && !hears_agent())
      add(SignSource::probe, api::sign::powered_off, ConditionStatus::true_, {}, "the BMC reports that the power is off");
  }
  // The agent reports the other conditions of the Host here, too.
  void add_host() {
    for (const auto type : {reason::part_lost, reason::repeated_failures})
      if (const auto* c = p_.in.host ? find_condition(p_.in.host->status.conditions, type) : nullptr)
        add(SignSource::probe, c->type, c->status, c->reason, c->message);
  }
  void add_node() {
    if (p_.node_is != NodeIs::ours) return keep(SignSource::node);
    for (const auto& c : p_.in.node->status.conditions) add_condition(SignSource::node, c);
  }
  void add_agent() {
    if (!p_.assignment || !hears_agent()) return keep(SignSource::agent);
    for (const auto& c : p_.assignment->status.conditions) add_condition(SignSource::agent, c);
  }
  void add_alerts() {
    for (const MachineSign& a : p_.in.alerts) add(SignSource::alert, a.type, a.status, a.reason, a.message);
  }

  // Sorts the signs from `begin` on. The Node, the agent and alerts may each report hundreds, so they take turns, and none of them hides
  // the others. Signs that matter to repairs come before all others: a rule couldn't find a sign that was left out, and a Repair would end
  // without it. Of each source, those that are stored stay before new ones, so that the list doesn't change all the time.
  void share_places(std::size_t begin) {
    struct Place {
      bool is_minor = false, is_new = false;
      std::size_t turn = 0;
      MachineSign sign;
    };
    const auto wanted = list_wanted_types();
    std::vector<Place> places;
    for (auto i = begin; i < seen_.size(); ++i) {
      const bool is_new = find_sign(p_.machine.status.signs, seen_[i].type) == nullptr;
      places.push_back({!wanted.contains(seen_[i].type), is_new, 0, std::move(seen_[i])});
    }
    std::stable_sort(places.begin(), places.end(),
                     [](const Place& a, const Place& b) { return std::pair(a.is_minor, a.is_new) < std::pair(b.is_minor, b.is_new); });
    std::map<std::pair<bool, SignSource>, std::size_t> turns;
    for (Place& place : places) place.turn = turns[{place.is_minor, place.sign.source}]++;
    std::stable_sort(places.begin(), places.end(),
                     [](const Place& a, const Place& b) { return std::pair(a.is_minor, a.turn) < std::pair(b.is_minor, b.turn); });
    seen_.resize(begin);
    for (Place& place : places) seen_.push_back(std::move(place.sign));
  }
  // Returns the types that rules name, and those that the machine's Repair waits for.
  std::set<Text> list_wanted_types() const {
    std::set<Text> types;
    for (const auto& policy : p_.in.policies)
      for (const auto& rule : policy->spec.rules)
        for (const auto& trigger : rule.when) types.insert(trigger.type);
    if (p_.in.repair)
      for (const auto& sign : p_.in.repair->spec.signs) types.insert(sign.type);
    return types;
  }

  // A status that is neither True nor False says nothing new, so the stored sign stays.
  template <class C>
  void add_condition(SignSource source, const C& c) {
    if (is_gate(c.type) || is_own_condition(c.type)) return;
    const bool holds = c.status == ConditionStatus::true_;
    if (!holds && c.status != ConditionStatus::false_) {
      const auto* known = find_sign(p_.machine.status.signs, c.type);
      if (known && known->source == source) seen_.push_back(*known);
    } else if (holds != is_good_if_true(c.type)) {
      add(source, c.type, c.status, c.reason, c.message);
    }
  }
  // The source can't be heard now, so what it said last still counts.
  void keep(SignSource source) {
    for (const MachineSign& s : p_.machine.status.signs)
      if (s.source == source && !is_gate(s.type)) seen_.push_back(s);
  }

  bool is_gate(const Text& type) const {
    return std::any_of(p_.gates.begin(), p_.gates.end(), [&](const Gate& g) { return g.type == type; });
  }
  bool hears_agent() const {
    const auto& gates = p_.gates;
    return std::any_of(gates.begin(), gates.end(),
                       [](const Gate& g) { return g.type == api::condition::agent_alive && g.status == ConditionStatus::true_; });
  }
  SignSource source_of_gate(const Text& type) const {
    const auto reports = [&](const auto& conditions) {
      return std::any_of(conditions.begin(), conditions.end(), [&](const auto& c) { return c.type == type; });
    };
    if (type == api::condition::node_ready || (p_.node_is == NodeIs::ours && reports(p_.in.node->status.conditions)))
      return SignSource::node;
    if (type == api::condition::packages_ready || (p_.assignment && reports(p_.assignment->status.conditions))) return SignSource::agent;
    return SignSource::probe;
  }

  const Pass& p_;
  Signs seen_;
};

// A gate is Unknown from the deletion of its pod until the next one exists. A pod that only fails never makes it Unknown.
bool is_of_replaced_pod(const Pass& p, const MachineSign& s) {
  const bool was_unknown = s.status == ConditionStatus::unknown || s.status_since != WallTime{};
  return was_unknown && std::any_of(p.in.gate_pods.begin(), p.in.gate_pods.end(),
                                    [&](const auto& pod) { return pod->metadata.labels.get(api::label::readiness_gate) == s.type.view(); });
}

}  // namespace

bool is_good_if_true(std::string_view condition_type) {
  constexpr std::array<std::string_view, 6> good_ends{"Ready", "Healthy", "Available", "Alive", "Workable", "OK"};
  for (const auto end : good_ends)
    if (condition_type.ends_with(end)) return !condition_type.substr(0, condition_type.size() - end.size()).ends_with("Not");
  return condition_type == "EtcdIsVoter";  // k3s and RKE2 set it on the Nodes of their control planes
}

void keep_signs(Signs seen, WallTime now, api::MachineStatus& status, const std::vector<api::BlindGap>& gaps) {
  const Signs before = std::exchange(status.signs, {});
  auto& recoveries = status.recoveries;
  const auto is_old = [&](WallTime t) { return elapsed(t, now, gaps) >= flapping_in; };
  const bool is_ill = has_failure(seen), flapped = std::any_of(before.begin(), before.end(), is_flapping);
  const bool was_repaired = flapped && recoveries.empty();  // what ends now was there before the step had ended, so it doesn't count
  if (!is_ill && has_failure(before) && !was_repaired) {
    std::erase_if(recoveries, is_old);
    if (recoveries.size() >= flapping_after) recoveries.erase(recoveries.begin());
    recoveries.push_back(now);
  }
  const auto recent = recoveries.size() - static_cast<std::size_t>(std::count_if(recoveries.begin(), recoveries.end(), is_old));
  const bool flaps = flapped ? is_ill || recent > 0 : recent >= flapping_after;

  auto& kept = status.signs;
  std::set<Text> omitted;
  if (flaps)
    kept.push_back({.type = api::sign::flapping,
                    .source = SignSource::probe,
                    .status = ConditionStatus::true_,
                    .reason = {},
                    .message = "it was healthy again 5 times within 30 minutes",
                    .since = {}});
  for (MachineSign& s : seen) {
    const auto same = std::find_if(kept.begin(), kept.end(), [&](const MachineSign& k) { return k.type == s.type; });
    if (same != kept.end()) {
      if (s.source < same->source) *same = std::move(s);
    } else if (kept.size() < max_signs) {
      kept.push_back(std::move(s));
    } else {
      omitted.insert(s.type);
    }
  }
  // Not the number of the moment, because that may change all the time, and each change is a write.
  const auto most = std::max(status.omitted_signs.value_or(0), static_cast<std::int64_t>(omitted.size()));
  status.omitted_signs = omitted.empty() ? std::nullopt : std::optional(most);
  for (MachineSign& s : kept) set_times(s, find_sign(before, s.type), now);
  std::sort(kept.begin(), kept.end(), [](const MachineSign& a, const MachineSign& b) { return a.type.view() < b.type.view(); });
}

// While endstate itself disturbs the machine, what it sees says nothing about it: the stored signs stay. Only a repair must see whether it
// helps. A new machine gets its first signs when its creation has failed.
void judge_signs(Pass& p) {
  const auto& lock = p.machine.status.operation;
  const bool disturbs = lock && !is_repair(*lock) && p.status.operation;  // the draft has none if it has just ended
  if (!repair::is_repairable(p.machine) || disturbs) return;
  auto seen = SignFinder(p).find();
  // The rollback of a bad version and the rollout of a DaemonSet say nothing about the machine, so their ends are no recoveries.
  const bool was_updated = lock && !is_repair(*lock);
  if (!has_failure(seen))
    std::erase_if(p.status.signs, [&](const MachineSign& s) { return was_updated ? is_failure(s) : is_of_replaced_pod(p, s); });
  keep_signs(std::move(seen), p.now, p.status, p.in.gaps);
  const auto& signs = p.status.signs;
  if (p.status.recoveries.empty() || has_failure(signs) || std::none_of(signs.begin(), signs.end(), is_flapping)) return;
  if (const auto left = p.left(p.status.recoveries.back(), flapping_in); left > left.zero()) p.again(left);  // then Flapping ends
}

// A message alone is no other sign. Nor is an alert that can't be confirmed for a moment: a new leader hasn't asked for any yet.
bool same_signs(const std::vector<api::MachineSign>& a, const std::vector<api::MachineSign>& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(), [](const api::MachineSign& x, const api::MachineSign& y) {
    const bool same_status = x.status == y.status || x.source == api::SignSource::alert;
    return x.type == y.type && x.source == y.source && same_status && x.reason == y.reason;
  });
}

}  // namespace endstate::machine
