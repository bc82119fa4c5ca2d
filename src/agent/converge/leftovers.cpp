#include "src/agent/converge/leftovers.hpp"

#include <algorithm>

#include "apis/v1alpha1/reasons/machine.hpp"
#include "reconcile/base/strings.hpp"
#include "src/agent/kubeadm/paths.hpp"

namespace endstate::agent {

std::vector<api::PackageReport> leftovers_of(const ConvergeInput& in) {
  std::vector<api::PackageReport> left;
  const bool has_packages = std::ranges::any_of(in.journal.slots, [](const SlotRecord& r) { return r.slot != agent_slot; });
  if (in.journal.order->spec.state != api::AssignmentState::released || has_packages) return left;
  const auto add = [&](const Text& name, const std::string& message) {
    if (std::ranges::count(left, name, &api::PackageReport::name) > 0 || find_slot(in.journal, name) != nullptr) return;
    auto& report = left.emplace_back();
    report.name = name;
    report.state = api::PackageState::failed;
    report.reason = api::reason::not_wiped;
    report.message = reconcile::cut(message, 1000);
  };
  for (const auto& skipped : in.journal.skipped) add(skipped.slot, skipped.message.str());
  if (!in.seen.member_data.empty()) add("control-plane", "the host still has " + in.seen.member_data + " of a control plane");
  if (in.seen.has_kept_copies)
    add("control-plane-copy",
        std::string(kubeadm::at::kept) + " has a copy of etcd's data or of the cluster's keys: move it away, or delete it");
  return left;
}

}  // namespace endstate::agent
