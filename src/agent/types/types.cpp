#include "src/agent/types/types.hpp"

#include <algorithm>

#include "src/agent/types/assignment_age.hpp"

namespace endstate::agent {

bool precedes(const Order& order, const Order& other) {
  if (!order.host.empty() && !other.host.empty() && order.host != other.host) return false;  // each Host has its own numbers
  const auto age_of = [](const Order& o) { return AssignmentAge{o.spec.sequence, o.uid, o.generation, o.created}; };
  return is_earlier(age_of(order), age_of(other));
}

bool names_only(const api::MachinePackageVersionSpec& spec) {
  return spec.service && spec.service->content.empty() && !spec.install && spec.files.empty() && spec.sysctls.empty() &&
         spec.kernel_modules.empty() && spec.restarts.empty();
}

SlotRecord* find_slot(Journal& journal, std::string_view slot) {
  const auto at = std::find_if(journal.slots.begin(), journal.slots.end(), [&](const SlotRecord& r) { return r.slot == slot; });
  return at == journal.slots.end() ? nullptr : &*at;
}
const SlotRecord* find_slot(const Journal& journal, std::string_view slot) { return find_slot(const_cast<Journal&>(journal), slot); }

std::string state_path(std::string_view rest) { return std::string(state_folder).append("/").append(rest); }
std::string generation_path(std::string_view id, std::string_view rest) {
  return state_path("generations/").append(id).append(rest.empty() || rest.front() == '/' ? "" : "/").append(rest);
}
std::string package_path(std::string_view id) { return generation_path(id, "package"); }
std::string part_path(std::string_view id) { return generation_path(id, {}).append(".part"); }
std::string blob_path(std::string_view sha256) { return state_path("blobs/").append(sha256); }
std::string current_path(std::string_view slot) { return state_path("current/").append(slot); }
std::string link_target(std::string_view slot, std::string_view path) { return current_path(slot).append("/root").append(path); }

}  // namespace endstate::agent
