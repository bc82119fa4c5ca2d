// The inventory: searched, filtered and paged here, because it may have 10,000 rows.
#include <charconv>

#include "apis/v1alpha1/kubeadm.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/maintenances.hpp"
#include "reconcile/base/strings.hpp"
#include "src/console/pages/map.hpp"
#include "src/console/pages/pages.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::console {
namespace {

constexpr std::size_t hosts_on_page = 50;
constexpr std::array<std::string_view, 12> host_columns{"namespace", "name",   "state", "address",      "idc",    "rack",
                                                        "machine",   "vendor", "model", "serialNumber", "kernel", "agent"};

Ref<api::Machine> machine_on(const FleetPicture& p, const api::Host& h) {
  const auto* claim = claim_of(h);
  return claim != nullptr ? p.find<api::Machine>(claim->name_space, claim->name) : nullptr;
}

bool is_to_be_drained(const api::Host& h) {
  return claim_of(h) != nullptr && std::ranges::any_of(maintenances_of(h), [](const auto& one) { return one.drain == true; });
}

// For a Host in maintenance: why nobody may switch it off yet. Else "".
std::string why_not_ready_for_work(const FleetPicture& p, const api::Host& h) {
  if (has_maintenance(h, api::kubeadm::given_back)) return "Its node still runs, and endstate doesn't drain it.";
  if (claim_of(h) == nullptr || !is_in_maintenance(h)) return {};
  if (!is_to_be_drained(h)) return "Its maintenance has no drain, so its pods still run.";
  const auto machine = machine_on(p, h);
  if (!machine) return "The state of its machine isn't known.";
  if (is_ready_for_work(*machine, h)) return {};
  if (machine->status.blocked_by) return machine->status.blocked_by->message.str();
  const auto* shown = reconcile::find_condition(machine->status.conditions, api::condition::maintenance);
  return shown != nullptr && shown->status != api::ConditionStatus::true_ ? shown->message.str() : "The operator hasn't confirmed it.";
}

std::string_view state_of(const FleetPicture& p, const api::Host& h) {
  if (is_in_maintenance(h)) return is_to_be_drained(h) && !why_not_ready_for_work(p, h).empty() ? "Draining" : "Maintenance";
  if (is_quarantined(h)) return "Quarantined";
  if (!h.spec.consumer_ref) return claimable(h) ? "Free" : "NotReady";
  if (h.status.problem.empty()) return "InUse";
  const auto machine = machine_on(p, h);
  return machine && health_of(*machine) == MachineHealth::down ? "Down" : "Ailing";
}

std::array<std::string_view, host_columns.size()> cells_of(const FleetPicture& p, const api::Host& h) {
  const auto& hardware = h.spec.hardware;
  const auto* claim = claim_of(h);
  const auto& agent = h.status.agent;
  return {h.metadata.name_space,
          h.metadata.name,
          state_of(p, h),
          h.spec.address,
          hardware.idc,
          hardware.rack,
          claim != nullptr ? claim->name.view() : "",
          hardware.vendor,
          hardware.model,
          hardware.serial_number,
          agent ? agent->kernel_version.view() : "",
          agent ? agent->version.view() : ""};
}

bool is_in_rack(const api::Host& h, const std::string& text) {
  const auto& hardware = h.spec.hardware;
  return !hardware.rack.empty() && reconcile::lower(text.contains('/') ? api::failure_domain(hardware) : hardware.rack.str()) == text;
}

bool has_text(const FleetPicture& p, const api::Host& h, const std::string& text) {
  return text.empty() ||
         std::ranges::any_of(cells_of(p, h), [&](std::string_view cell) { return reconcile::lower(cell).find(text) != std::string::npos; });
}

std::string hosts_csv(const FleetPicture& p, const std::vector<const api::Host*>& hosts) {
  auto out = kubectl::csv_line({host_columns.begin(), host_columns.end()});
  for (const auto* host : hosts) {
    const auto cells = cells_of(p, *host);
    out += kubectl::csv_line({cells.begin(), cells.end()});
  }
  return out;
}

}  // namespace

json host_page(const FleetPicture& p, const Ref<api::Host>& h) {
  return {{"host", object_json(*h)},
          {"state", state_of(p, *h)},
          {"problem", server_problem_json(p, h, machine_on(p, *h))},
          {"notReadyForWork", why_not_ready_for_work(p, *h)}};
}

ApiReply hosts_page(const FleetPicture& p, const PageAddress& address) {
  const auto text = reconcile::lower(address.get("q")), state = address.get("state"), name_space = address.get("namespace"),
             number = address.get("page");
  std::size_t page = 1;
  const auto [end, error] = std::from_chars(number.data(), number.data() + number.size(), page);
  if (!number.empty() && (error != std::errc() || end != number.data() + number.size() || page == 0))
    return refusal(400, "page must be a number from 1.");
  const bool is_rack = !text.empty() && std::ranges::any_of(p.all<api::Host>(), [&](const auto& h) { return is_in_rack(*h, text); });
  std::map<std::string_view, std::size_t> states;
  std::set<std::string_view> namespaces;
  std::vector<const api::Host*> found;
  for (const auto& host : p.all<api::Host>()) {
    namespaces.insert(host->metadata.name_space);
    if ((!name_space.empty() && !(host->metadata.name_space == name_space)) ||
        !(is_rack ? is_in_rack(*host, text) : has_text(p, *host, text)))
      continue;
    ++states[state_of(p, *host)];
    if (state.empty() || state_of(p, *host) == state) found.push_back(host.get());
  }
  if (address.get("format") == "csv") return {200, hosts_csv(p, found), "text/csv; charset=utf-8"};
  const auto pages = std::max<std::size_t>(1, (found.size() + hosts_on_page - 1) / hosts_on_page);
  page = std::min(page, pages);
  json out{{"count", found.size()},    {"page", page},          {"pages", pages}, {"states", json::object()},
           {"namespaces", namespaces}, {"hosts", json::array()}};
  for (const auto& [name, count] : states) out["states"][std::string(name)] = count;
  for (auto i = (page - 1) * hosts_on_page; i < std::min(found.size(), page * hosts_on_page); ++i) {
    auto& row = out["hosts"].emplace_back();
    const auto cells = cells_of(p, *found[i]);
    for (std::size_t column = 0; column < cells.size(); ++column) row[std::string(host_columns.at(column))] = cells.at(column);
  }
  return reply_with(out);
}

}  // namespace endstate::console
