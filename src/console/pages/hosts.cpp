// The inventory: searched, filtered and paged here, because it may have 10,000 rows.
#include <charconv>

#include "controllers/common/indexes.hpp"
#include "controllers/common/maintenances.hpp"
#include "reconcile/base/strings.hpp"
#include "src/console/pages/pages.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::console {
namespace {

constexpr std::size_t hosts_on_page = 50;
constexpr std::array<std::string_view, 12> host_columns{"namespace", "name",   "state", "address",      "idc",    "rack",
                                                        "machine",   "vendor", "model", "serialNumber", "kernel", "agent"};

std::array<std::string_view, host_columns.size()> cells_of(const api::Host& h) {
  const auto& hardware = h.spec.hardware;
  const auto* claim = claim_of(h);
  const auto& agent = h.status.agent;
  return {h.metadata.name_space,
          h.metadata.name,
          state_of(h),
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

bool has_text(const api::Host& h, const std::string& text) {
  return text.empty() ||
         std::ranges::any_of(cells_of(h), [&](std::string_view cell) { return reconcile::lower(cell).find(text) != std::string::npos; });
}

std::string hosts_csv(const std::vector<const api::Host*>& hosts) {
  auto out = kubectl::csv_line({host_columns.begin(), host_columns.end()});
  for (const auto* host : hosts) {
    const auto cells = cells_of(*host);
    out += kubectl::csv_line({cells.begin(), cells.end()});
  }
  return out;
}

}  // namespace

std::string_view state_of(const api::Host& h) {
  if (is_in_maintenance(h)) return "Maintenance";
  if (is_quarantined(h)) return "Quarantined";
  if (h.spec.consumer_ref) return "InUse";
  return claimable(h) ? "Free" : "NotReady";
}

std::string why_not_ready_for_work(const FleetPicture& p, const api::Host& h) {
  const auto* claim = claim_of(h);
  if (claim == nullptr || !is_in_maintenance(h)) return {};
  const auto machine = p.find<api::Machine>(claim->name_space, claim->name);
  if (!machine) return "The state of its machine isn't known.";
  if (is_ready_for_work(*machine, h)) return {};
  if (machine->status.blocked_by) return machine->status.blocked_by->message.str();
  const auto* shown = reconcile::find_condition(machine->status.conditions, api::condition::maintenance);
  return shown != nullptr && shown->status != api::ConditionStatus::true_ ? shown->message.str() : "The operator hasn't confirmed it.";
}

ApiReply hosts_page(const FleetPicture& p, const PageAddress& address) {
  const auto text = reconcile::lower(address.get("q")), state = address.get("state"), name_space = address.get("namespace"),
             number = address.get("page");
  std::size_t page = 1;
  const auto [end, error] = std::from_chars(number.data(), number.data() + number.size(), page);
  if (!number.empty() && (error != std::errc() || end != number.data() + number.size() || page == 0))
    return refusal(400, "page must be a number from 1.");
  std::map<std::string_view, std::size_t> states;
  std::set<std::string_view> namespaces;
  std::vector<const api::Host*> found;
  for (const auto& host : p.all<api::Host>()) {
    namespaces.insert(host->metadata.name_space);
    if ((!name_space.empty() && !(host->metadata.name_space == name_space)) || !has_text(*host, text)) continue;
    ++states[state_of(*host)];
    if (state.empty() || state_of(*host) == state) found.push_back(host.get());
  }
  if (address.get("format") == "csv") return {200, hosts_csv(found), "text/csv; charset=utf-8"};
  const auto pages = std::max<std::size_t>(1, (found.size() + hosts_on_page - 1) / hosts_on_page);
  page = std::min(page, pages);
  json out{{"count", found.size()},    {"page", page},          {"pages", pages}, {"states", json::object()},
           {"namespaces", namespaces}, {"hosts", json::array()}};
  for (const auto& [name, count] : states) out["states"][std::string(name)] = count;
  for (auto i = (page - 1) * hosts_on_page; i < std::min(found.size(), page * hosts_on_page); ++i) {
    auto& row = out["hosts"].emplace_back();
    const auto cells = cells_of(*found[i]);
    for (std::size_t column = 0; column < cells.size(); ++column) row[std::string(host_columns.at(column))] = cells.at(column);
  }
  return reply_with(out);
}

}  // namespace endstate::console
