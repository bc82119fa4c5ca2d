// Which Hosts a hostSelector selects. Pure.
#pragma once
#include <algorithm>
#include <optional>
#include <string>

#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/names.hpp"

namespace endstate {

// Returns the labels that a hostSelector sees: the Host's own, with spec.hardware.idc and rack as endstate.dev/idc and endstate.dev/rack.
// A label with one of these keys counts only while the field is empty.
inline reconcile::Labels selectable_labels(const v1alpha1::Host& host) {
  auto labels = host.metadata.labels;
  if (!host.spec.hardware.idc.empty()) labels.set(v1alpha1::label::idc, host.spec.hardware.idc);
  if (!host.spec.hardware.rack.empty()) labels.set(v1alpha1::label::rack, host.spec.hardware.rack);
  return labels;
}

inline bool is_reserved(const v1alpha1::Host& host) { return host.metadata.labels.has(v1alpha1::kubeadm::reserved); }

// Without a selector, and with an empty one, every Host is selected that isn't reserved.
inline bool selects(const std::optional<v1alpha1::LabelSelector>& selector, const v1alpha1::Host& host) {
  if (is_reserved(host) && !(selector && selector->match_labels.has(v1alpha1::kubeadm::reserved))) return false;
  if (!selector) return true;
  // The labels are copied only if that matters: a waiting machine looks at every Host.
  const auto is_hardware = [](const reconcile::Text& key) { return key == v1alpha1::label::idc || key == v1alpha1::label::rack; };
  const bool by_hardware = std::ranges::any_of(selector->match_labels, is_hardware, &reconcile::Labels::Entry::first) ||
                           std::ranges::any_of(selector->match_expressions, is_hardware, &v1alpha1::SelectorRequirement::key);
  return by_hardware ? matches(*selector, selectable_labels(host)) : matches(*selector, host.metadata.labels);
}

// Returns the selector as kubectl writes it: "gpu=true,zone in (a,b),!spare".
inline std::string host_selector_text(const v1alpha1::LabelSelector& selector) {
  using Operator = v1alpha1::SelectorOperator;
  std::string out;
  for (const auto& [key, value] : selector.match_labels) out += "," + key.str() + "=" + value.str();
  for (const auto& r : selector.match_expressions) {
    out += (r.operator_ == Operator::does_not_exist ? ",!" : ",") + r.key.str();
    if (r.values.empty()) continue;
    out += r.operator_ == Operator::in ? " in (" : " notin (";
    for (const auto& value : r.values) out += value.str() + ",";
    out.back() = ')';
  }
  return out.empty() ? out : out.substr(1);
}

}  // namespace endstate
