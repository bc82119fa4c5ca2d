#include "e2e/sim/judge/availability.hpp"

namespace endstate::sim {
namespace {

constexpr seconds usual{10}, backoff{60};  // a watch that was cut is opened again after a backoff

bool takes_pods(const reconcile::Node* node) {
  return node != nullptr && node->spec.taints.empty() && !node->spec.unschedulable.value_or(false) &&
         std::ranges::any_of(node->status.conditions,
                             [](const auto& c) { return c.type == "Ready" && c.status == reconcile::ConditionStatus::true_; });
}

}  // namespace

void Availability::saw(const api::Machine& machine) {
  if (machine.status.node_ref) hosts_.try_emplace(machine.metadata.uid.str(), machine.status.node_ref->name.str());
}

void Availability::saw_node(const std::string& name) {
  const bool is_open = takes_pods(records_.nodes.find(name));
  if (auto& state = nodes_[name]; state.is_open != is_open) state = {is_open, stage_.now()};
}

void Availability::look() {
  for (const auto& host : truth_.hosts) saw_node(host.name);  // a restore reports no changes
  if (std::exchange(leader_, stage_.site.holder) != stage_.site.holder || truth_.words.contains("pause cluster"))
    blind_until_ = stage_.now();
  for (auto& [name, node] : nodes_)
    node.is_known = (node.is_known || is_old_news(node.since)) && stage_.now() - truth_.last_restored > backoff;
}

bool Availability::is_old_news(MonoTime since) const {
  const auto can_look = leader_ != stage_.site.holder ? stage_.now() : blind_until_;
  return stage_.now() - std::max({since, can_look, std::max(truth_.last_disturbed, truth_.last_restored) + backoff}) > usual;
}

const HostTruth* Availability::host_of(const api::Machine& machine) const {
  const auto at = hosts_.find(machine.metadata.uid.view());
  return at == hosts_.end() ? nullptr : truth_.host(at->second);
}

bool Availability::serves(const api::Machine& machine) const {
  constexpr seconds reported_within{75};  // by its agent
  const auto* host = host_of(machine);
  if (host == nullptr || machine.status.operation || stage_.now() - std::max(host->last_unwell, host->fault_began) < reported_within)
    return false;
  const auto& node = nodes_.at(host->name);
  if (!node.is_open || !node.is_known || stage_.now() - truth_.last_restored <= backoff) return false;
  const auto* stored = records_.nodes.find(host->name);
  const bool is_of_earlier_machine = stored != nullptr && stored->metadata.creation_timestamp < machine.metadata.creation_timestamp;
  return !stage_.excuses(Excuse::restore, truth_.last_restored != never && is_of_earlier_machine);
}

std::int64_t Availability::count(Counting counting, bool with_news, std::string& names) const {
  std::int64_t out = 0, gone = 0, placed = 0;
  for (const auto& [name, m] : records_.machines.all) {
    const auto* host = host_of(m);
    if (host == nullptr) continue;
    const auto& node = nodes_.at(host->name);
    const bool is_out =
        m.status.operation || (counting.deleted && m.metadata.deleting()) || (!node.is_open && (with_news || node.is_known));
    if (is_out) names += (names.empty() ? "" : ", ") + host->name;
    if (is_out && m.metadata.deleting()) {
      ++gone;
      continue;
    }
    ++placed;
    out += is_out ? 1 : 0;
  }
  const auto empty = is_old_news(truth_.scaled) ? std::max<std::int64_t>(0, truth_.replicas - placed) : 0;
  return out + (counting.successors ? empty : std::min(empty, gone));
}

std::string Availability::excess(std::int64_t limit, Counting counting) {
  std::string names, ignored;
  if (count(counting, true, ignored) <= limit) return {};
  const auto known = count(counting, false, names);
  if (stage_.excuses(Excuse::late_node, known <= limit)) return {};
  return std::to_string(known) + " machines are unavailable (" + names + ")";
}

}  // namespace endstate::sim
