#include "reconcile/kube/meta.hpp"

#include <algorithm>

#include "reconcile/base/url_secrets.hpp"
#include "reconcile/json/bounds.hpp"

namespace reconcile {
namespace {

// Conditions are bounded as soon as they are set, because plans compare them with the stored ones to decide on events.
void bound_in_condition(Text& text, std::string_view field) {
  if (const auto other = bound_text(text, find_field(type_of<Condition>, field)->rules)) text = *other;
}

}  // namespace

const Condition* find_condition(const std::vector<Condition>& conditions, std::string_view type) {
  for (const auto& c : conditions)
    if (c.type == type) return &c;
  return nullptr;
}

bool is_true(const std::vector<Condition>& conditions, std::string_view type) {
  const auto* c = find_condition(conditions, type);
  return c && c->status == ConditionStatus::true_;
}

bool is_false(const std::vector<Condition>& conditions, std::string_view type) {
  const auto* c = find_condition(conditions, type);
  return c && c->status == ConditionStatus::false_;
}

void set_condition(std::vector<Condition>& conditions, Condition condition, WallTime now) {
  if (!find_condition(conditions, condition.type)) bound_in_condition(condition.type, "type");
  if (!condition.reason.empty()) bound_in_condition(condition.reason, "reason");
  if (condition.message.view().find("://") != std::string_view::npos) condition.message = without_url_secrets(condition.message);
  bound_in_condition(condition.message, "message");
  const auto it = std::lower_bound(conditions.begin(), conditions.end(), condition,
                                   [](const Condition& a, const Condition& b) { return a.type < b.type; });
  if (it == conditions.end() || !(it->type == condition.type)) {
    if (condition.last_transition_time == WallTime{}) condition.last_transition_time = now;
    conditions.insert(it, std::move(condition));
    return;
  }
  condition.last_transition_time = it->status == condition.status ? it->last_transition_time : now;
  *it = std::move(condition);
}

}  // namespace reconcile
