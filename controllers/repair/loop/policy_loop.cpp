#include "controllers/repair/loop/policy_loop.hpp"

#include <algorithm>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/metric_source.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/repair/policy.hpp"

namespace endstate::repair {
namespace {

using reconcile::Enqueue, reconcile::Key, reconcile::View;

void enqueue_policies(const View& view, const Text& name_space, const Enqueue& enqueue) {
  for (const auto& policy : view.list<api::RepairPolicy>("", name_space)) enqueue(policy->metadata.key());
}

// Returns whether the policies count both versions of a Machine in the same way. Which signs make it unhealthy depends on their rules.
bool counts_alike(const api::Machine& a, const api::Machine& b) {
  return a.status.signs == b.status.signs && a.metadata.labels == b.metadata.labels &&
         a.status.operation.has_value() == b.status.operation.has_value();
}
void machine_counted(const View& view, std::string_view, const api::Machine* before, const api::Machine* after, const Enqueue& enqueue) {
  // A healthy Machine that is updated concerns no policy: only repairs have a Repair or signs.
  const bool was_well = before && after && !is_ill(*before) && !is_ill(*after) && before->metadata.labels == after->metadata.labels;
  if (was_well || (before && after && counts_alike(*before, *after))) return;
  enqueue_policies(view, (after ? after : before)->metadata.name_space, enqueue);
}

void repair_counted(const View& view, std::string_view, const api::Repair* before, const api::Repair* after, const Enqueue& enqueue) {
  if (before && after && before->status.phase == after->status.phase && before->status.order.has_value() == after->status.order.has_value())
    return;
  enqueue_policies(view, (after ? after : before)->metadata.name_space, enqueue);
}

void source_changed(const View& view, std::string_view, const api::MetricSource* before, const api::MetricSource* after,
                    const Enqueue& enqueue) {
  if (before && after && before->spec == after->spec) return;
  const auto& meta = (after ? after : before)->metadata;
  for (const auto& policy : view.list<api::RepairPolicy>("", meta.name_space)) {
    const auto& alerts = policy->spec.alerts;
    if (std::any_of(alerts.begin(), alerts.end(), [&](const auto& a) { return a.source_ref.name == meta.name; }))
      enqueue(policy->metadata.key());
  }
}

// An alert names a Machine, or its Node, which has the name of the Host.
Ref<api::Machine> find_alerted_machine(const View& view, const Text& name_space, const std::string& name) {
  if (auto machine = view.get<api::Machine>("", name_space, name)) return machine;
  for (const auto& host : view.by_index<api::Host>("", hosts_by_name, name)) {
    const auto* claim = host->metadata.name_space == name_space ? claim_of(*host) : nullptr;
    if (claim) return view.get<api::Machine>("", claim->name_space, claim->name);
  }
  return nullptr;
}

// Puts the answers that came since the last pass into the book.
void read_answers(const reconcile::Snapshot& given, const api::RepairPolicy& policy, const std::vector<Ref<api::Machine>>& machines,
                  AlertBook& book) {
  const auto key = policy.metadata.key();
  const auto find_machine = [&](const std::string& name) { return find_alerted_machine(given.view, key.name_space, name); };
  bool is_first = false;
  std::vector<std::string> names;
  for (const auto& alerts : policy.spec.alerts) {
    if (!given.view.get<api::MetricSource>("", key.name_space, alerts.source_ref.name)) continue;  // it won't answer any more
    const auto& name = names.emplace_back(alerts.name.str());
    const auto fact = given.memory.facts.find(alert_query_id(alerts));
    if (fact == given.memory.facts.end() || book.has(key, name, fact->second.at)) continue;
    auto answer = read_alerts(alerts, fact->second);
    const auto before = book.last_answer(key, name);
    choose_alerts(answer, find_machine, before ? before->unknown : std::string());
    is_first = book.put(key, name, fact->second.at, answer) || is_first;
  }
  book.keep_only(key, names);
  if (!is_first) return;
  for (const auto& m : machines) {
    const auto& signs = m->status.signs;
    if (std::any_of(signs.begin(), signs.end(), [](const auto& sign) { return sign.source == api::SignSource::alert; }))
      book.recheck(m->metadata.name_space.str(), m->metadata.name.str());
  }
}

}  // namespace

const reconcile::Kind& RepairPolicyLoop::kind() const { return reconcile::kind_of<api::RepairPolicy>; }

std::vector<reconcile::Source> RepairPolicyLoop::sources() const {
  using reconcile::source;
  return {reconcile::own_kind<api::RepairPolicy>(),  source<api::Machine>(machine_counted), source<api::Repair>(repair_counted),
          source<api::MetricSource>(source_changed), reconcile::watched<api::Host>(),       reconcile::watched<api::Cluster>()};
}

std::function<reconcile::Plan()> RepairPolicyLoop::observe(const reconcile::Snapshot& given, const Key& key) const {
  const auto& view = given.view;
  PolicySnapshot s;
  s.policy = view.get<api::RepairPolicy>("", key.name_space, key.name);
  if (!s.policy) {
    book_.keep_only(key, {});
    return nullptr;
  }
  s.now = std::chrono::floor<std::chrono::seconds>(given.now.wall);
  s.machines = view.list<api::Machine>("", key.name_space);
  s.repairs = view.list<api::Repair>("", key.name_space);
  s.sources = view.list<api::MetricSource>("", key.name_space);
  s.clusters = view.list<api::Cluster>("", key.name_space);
  for (const auto& m : s.machines) {
    if (m->status.signs.empty()) continue;
    for (auto& host : hosts_claimed_by(view, key.name_space, api::identity_of(m->metadata)))
      s.hosts.emplace(api::identity_of(m->metadata), std::move(host));
  }
  read_answers(given, *s.policy, s.machines, book_);
  for (const auto& alerts : s.policy->spec.alerts)
    if (auto answer = book_.last_answer(key, alerts.name.str())) s.answers.emplace(alerts.name.str(), std::move(*answer));
  return [s = std::move(s)] { return plan_policy(s); };
}

}  // namespace endstate::repair
