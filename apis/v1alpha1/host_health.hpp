// The health of a server: what its agent reports, and what its Host keeps of that through Machines and clusters (docs/hardware.md).
#pragma once
#include "apis/v1alpha1/common.hpp"

namespace endstate::v1alpha1 {

inline constexpr std::size_t max_parts = 128;       // disks, and links
inline constexpr std::size_t longest_part = 128;    // the name of one of them
inline constexpr std::size_t max_host_events = 32;  // Host.status.history

struct Parts {
  std::int64_t processors = 0, memory_mib = 0;
  std::vector<Text> disks, links;
  friend bool operator==(const Parts&, const Parts&) = default;
};
consteval auto describe(const Parts*) {
  constexpr Rules some{.max_length = longest_part, .max_items = max_parts, .atomic = true};
  return object(
      "Parts lists the hardware of a server, as its kernel sees it.",
      field<&Parts::processors>("processors", "processors counts the logical processors. It is 0 if that is not known.", counter),
      field<&Parts::memory_mib>("memoryMiB", "memoryMiB is the size of the memory in MiB. It is 0 if that is not known.", counter),
      field<&Parts::disks>("disks", "disks lists the server's own disks by their serial numbers, or by their sizes if they have none.",
                           some),
      field<&Parts::links>("links", "links lists the network adapters by their PCI addresses.", some));
}

struct HostEvent {
  Text type, message;
  WallTime time{};
  friend bool operator==(const HostEvent&, const HostEvent&) = default;
};
consteval auto describe(const HostEvent*) {
  return object(
      "HostEvent is an entry in the history of a Host.",
      field<&HostEvent::type>("type", "type is Crash, Repair, RequestedRepair, Accepted, or the type of a symptom that has begun.",
                              {.required = true, .min_length = 1, .max_length = 63}),
      field<&HostEvent::message>("message", "message is a human-readable explanation of the entry.", text(512)),
      field<&HostEvent::time>("time", "time is the time when endstate learned of it."));
}

inline constexpr const char* no_boot_once_doc =
    "noBootOnce says why the host can't boot a new kernel just once. It is not set if the host can, or if that is not known.";

// It is an annotation of the agent's Lease (agent_lease.hpp), because a host has one also while it is free.
struct HostReport {
  Parts parts;
  std::int64_t crashes = 0;
  std::vector<Condition> conditions;
  Text no_boot_once{};
  friend bool operator==(const HostReport&, const HostReport&) = default;
};
consteval auto describe(const HostReport*) {
  return object("HostReport is what an agent says about its hardware.",
                field<&HostReport::parts>("parts", "parts lists what is there now."),
                field<&HostReport::crashes>("crashes", "crashes counts the boots that have ended without a shutdown.", counter),
                field<&HostReport::conditions>("conditions", "conditions lists HardwareFailed and HardwareDegraded, unless they are False.",
                                               condition_list),
                field<&HostReport::no_boot_once>("noBootOnce", no_boot_once_doc, text(256)));
}

}  // namespace endstate::v1alpha1
