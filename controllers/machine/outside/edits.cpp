// Edits that no revision stands for. A Host's new address is an update of its Machine, at the revision that it has. Where an edit can't
// take effect, the condition EditApplied says so.
//
// An address counts as edited if it isn't status.hostAddress. The assignment alone doesn't tell: it may have differed from the Host for
// months, and neither an upgrade of endstate nor the loss of a status may restart a kubelet.
#include <algorithm>

#include "apis/v1alpha1/package_values.hpp"
#include "apis/v1alpha1/reasons/host.hpp"
#include "controllers/common/network.hpp"
#include "controllers/common/twins.hpp"
#include "controllers/machine/pass.hpp"
#include "controllers/model/members.hpp"

namespace endstate::machine {
namespace {

enum class AddressIs : std::uint8_t { there, due, of_member, not_in_packages, taken, of_unknown_age };

std::string wanted_node_ip(const Pass& p) { return canonical_address(p.in.host->spec.address).value_or(""); }

bool node_lacks_address(const Pass& p) {
  const auto wanted = wanted_node_ip(p);
  const auto& all = p.machine.status.addresses;
  return !wanted.empty() && !all.empty() &&
         std::ranges::none_of(all, [&](const auto& a) { return canonical_address(a.address) == wanted; });
}

AddressIs state_of_address(const Pass& p) {
  if (!p.in.host || !p.assignment || p.machine.metadata.deleting()) return AddressIs::there;
  const auto& values = p.assignment->spec.values;
  const auto& followed = p.machine.status.host_address;
  const bool is_edited = !followed.empty() && !(followed == p.in.host->spec.address);
  const bool is_in_packages = values.has(api::package_value::node_ip);
  const bool packages_lack_it = is_in_packages && values.get(api::package_value::node_ip) != wanted_node_ip(p);
  // Once kubeadm has put a member's address into etcd, the certificates and the kubelet's flags, no package changes it.
  if (p.in_service && is_member(p.machine, p.in.cluster.get()))
    return (is_edited || packages_lack_it) && node_lacks_address(p) ? AddressIs::of_member : AddressIs::there;
  if (!is_in_packages) return is_edited && node_lacks_address(p) ? AddressIs::not_in_packages : AddressIs::there;
  if (!packages_lack_it) return AddressIs::there;
  if (!is_edited) return AddressIs::of_unknown_age;
  return p.in.twin ? AddressIs::taken : AddressIs::due;
}

std::string why_address_stays(const Pass& p, AddressIs state) {
  switch (state) {
    case AddressIs::of_member: return "it is a member of a control plane, whose address can't change: put it back, and replace the member";
    case AddressIs::not_in_packages: return "its packages don't set the address: change the kubelet's --node-ip on the host";
    case AddressIs::taken: return twin_for_readers_of(*p.in.host, *p.in.twin) + " has that address: correct one of them";
    case AddressIs::of_unknown_age:
      return "it isn't known when the address was edited, so it comes with the next update. To have it now, set the former address, and "
             "then the new one again";
    case AddressIs::there:
    case AddressIs::due: break;
  }
  return "an update of this Machine brings it there";
}

std::string address_in_use(const Pass& p) {
  const auto assigned = p.assignment->spec.values.get(api::package_value::node_ip);
  return assigned.empty() || assigned == wanted_node_ip(p) ? p.machine.status.host_address.str() : std::string(assigned);
}

void show_edit(Pass& p, std::string_view why, const std::string& message) {
  p.condition(api::condition::edit_applied, ConditionStatus::false_, why, message);
  const auto* shown = find_condition(p.machine.status.conditions, api::condition::edit_applied);
  if (why != reason::address_pending && !(shown && shown->reason == why)) p.warn(why, "Update", message);
}

}  // namespace

void assess_address(Pass& p) {
  if (!p.in.host || (!p.assignment && p.in_service)) return;
  const auto state = state_of_address(p);
  if (state == AddressIs::there || p.status.host_address.empty()) p.status.host_address = p.in.host->spec.address;
  p.readdresses = state == AddressIs::due && !p.differs;
  p.differs = p.differs || p.readdresses;
}

void show_edits(Pass& p) {
  const auto& provider_id = p.machine.spec.provider_id;
  if (const auto state = state_of_address(p); state != AddressIs::there) {
    show_edit(p, state == AddressIs::due ? reason::address_pending : reason::address_not_applied,
              "Host " + p.in.host->metadata.name.str() + " has the address " + p.in.host->spec.address.str() + ", but the host uses " +
                  address_in_use(p) + "; " + why_address_stays(p, state));
    if (state == AddressIs::taken) p.again(reopen_wait);  // no edit of the other Host wakes this machine
  } else if (!provider_id.empty() && p.node_is == NodeIs::ours && !(p.in.node->spec.provider_id == provider_id)) {
    show_edit(p, reason::provider_id_differs,
              "Node " + p.in.node->metadata.name.str() + " doesn't have spec.providerID, and a Node keeps the one that it has");
  }
}

}  // namespace endstate::machine
