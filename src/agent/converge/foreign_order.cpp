#include "src/agent/converge/foreign_order.hpp"

#include <algorithm>

#include "apis/v1alpha1/kubeadm.hpp"

namespace endstate::agent {

bool is_foreign(const Order& order, const Journal& journal, const Seen& seen) {
  if (seen.member_data.empty() || order.spec.state == api::AssignmentState::orphaned) return false;  // giving back removes nothing
  if (!journal.machine_uid.empty()) return order.spec.machine_uid != journal.machine_uid;
  // It was seeded or given back, and may be adopted.
  const auto orders = [&](std::string_view slot) {
    return std::ranges::any_of(order.spec.packages, [&](const api::ResolvedPackage& p) { return p.name == slot; });
  };
  return !orders(api::kubeadm::package) && (orders("kubelet") || find_slot(journal, api::kubeadm::package) != nullptr);
}

}  // namespace endstate::agent
