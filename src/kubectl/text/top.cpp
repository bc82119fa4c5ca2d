#include "src/kubectl/text/top.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "apis/v1alpha1/change_budget.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/verdict.hpp"
#include "reconcile/json/encode.hpp"
#include "src/kubectl/text/progress.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::name_of, reconcile::WallTime;

constexpr std::size_t phases = reconcile::described<api::MachinePhase>.names.size();
constexpr std::size_t operations = reconcile::described<api::OperationType>.names.size();

struct Count {
  std::int64_t all = 0, ready = 0, unavailable = 0;  // unavailable: only machines that were in service
  std::array<std::int64_t, phases> by_phase{};
  std::array<std::int64_t, operations> under_way{};

  void add(const api::Machine& m) {
    ++all;
    const auto verdict = verdict_of(m);
    ready += verdict.is_ready();
    unavailable += verdict.state == MachineState::out;
    // A newer operator may write values that this version doesn't know.
    if (reconcile::is_known(m.status.phase)) ++by_phase[static_cast<std::size_t>(m.status.phase)];
    if (m.status.operation && reconcile::is_known(m.status.operation->type))
      ++under_way[static_cast<std::size_t>(m.status.operation->type)];
  }
  std::string operation_text() const {
    std::string out;
    for (std::size_t i = 0; i < operations; ++i)
      if (under_way[i] > 0)
        out += (out.empty() ? "" : " ") + std::string(name_of(static_cast<api::OperationType>(i))) + ":" + std::to_string(under_way[i]);
    return out.empty() ? "-" : out;
  }
};

std::map<std::string, Count> count(const TopInput& fleet) {
  std::map<std::string, Count> out;
  for (const auto& m : fleet.machines) out[m->metadata.name_space.str() + "/" + m->spec.cluster_name.str()].add(*m);
  return out;
}

std::string zero(std::int64_t n) { return n == 0 ? "-" : std::to_string(n); }

std::string share(const api::IntOrPercent& v) { return std::to_string(v.value) + (v.percent ? "%" : ""); }

std::string clusters_text(const TopInput& fleet, const std::map<std::string, Count>& counts) {
  std::vector<std::vector<std::string>> rows{{"CLUSTER", "READY", "VERSION", "MACHINES", "READY", "UNAVAILABLE"}};
  for (std::size_t p = 0; p < phases; ++p) {
    std::string name(name_of(static_cast<api::MachinePhase>(p)));
    std::transform(name.begin(), name.end(), name.begin(), [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
    rows[0].push_back(name);
  }
  rows[0].push_back("UNDER WAY");
  for (const auto& c : fleet.clusters) {
    const auto it = counts.find(c->metadata.key().str());
    const Count n = it == counts.end() ? Count{} : it->second;
    const auto* ready = reconcile::find_condition(c->status.conditions, api::condition::ready);
    std::vector<std::string> row{c->metadata.key().str(),
                                 ready ? std::string(name_of(ready->status)) : "Unknown",
                                 c->status.control_plane.version.empty() ? "-" : c->status.control_plane.version.str(),
                                 std::to_string(n.all),
                                 std::to_string(n.ready),
                                 zero(n.unavailable)};
    for (const auto p : n.by_phase) row.push_back(zero(p));
    row.push_back(n.operation_text());
    rows.push_back(std::move(row));
  }
  return table(rows);
}

std::string sets_text(const TopInput& fleet) {
  std::vector<std::vector<std::string>> rows{
      {"MACHINESET", "DESIRED", "AVAILABLE", "UP-TO-DATE", "ROLLOUT", "STEP", "PROGRESS", "HELD BY"}};
  for (const auto& s : fleet.sets) {
    const auto& st = s->status;
    const auto replicas = api::replicas(*s);
    std::string held = "-", step = "-", phase = "-";
    if (st.rollout) {
      phase = name_of(st.rollout->phase);
      if (!st.rollout->step.empty()) step = st.rollout->step.str();
      if (const auto& b = st.rollout->blocked_by)
        held = b->kind.str() + (b->name.empty() ? "" : " " + b->name.str()) + " " + b->reason.str();
      else if (const auto* why = reconcile::find_condition(st.conditions, api::condition::rolling_out);
               st.rollout->phase == api::RolloutPhase::paused && why)
        held = why->reason.str();
    }
    rows.push_back({s->metadata.key().str(), std::to_string(replicas), std::to_string(st.available_replicas),
                    std::to_string(st.up_to_date_replicas), phase, step, bar(std::min(st.up_to_date_replicas, replicas), replicas, 20),
                    held});
  }
  return table(rows);
}

std::string budgets_text(const TopInput& fleet) {
  std::vector<std::vector<std::string>> rows{{"BUDGET", "CLUSTER", "LIMIT", "UNDER WAY", "WINDOWS", "BREAKER"}};
  for (const auto& b : fleet.budgets) {
    const auto breaker = [&](const reconcile::Text& cluster) {
      for (const auto& s : b->status.breakers)
        if (s.cluster == cluster) return std::string(name_of(s.state)) + (s.reason.empty() ? "" : " " + s.reason.str());
      return std::string("-");
    };
    for (const auto& u : b->status.usage) {
      const auto spec =
          std::find_if(b->spec.limits.begin(), b->spec.limits.end(), [&](const api::BudgetLimit& l) { return l.name == u.limit; });
      if (spec == b->spec.limits.end()) continue;
      std::string windows;
      for (const auto& w : u.windows) {
        std::int64_t max = 0;
        for (const auto& of : spec->windows)
          if (of.duration == w.duration) max = of.max;
        windows += (windows.empty() ? "" : ", ") + std::to_string(w.used) + "/" + std::to_string(max) + " in " +
                   reconcile::format_duration(w.duration);
      }
      rows.push_back({b->metadata.name.str(), u.cluster.str(), u.limit.str(),
                      std::to_string(u.in_flight) + (spec->max_concurrent ? "/" + share(*spec->max_concurrent) : ""),
                      windows.empty() ? "-" : windows, breaker(u.cluster)});
    }
    for (const auto& s : b->status.schedules)
      if (s.on)
        rows.push_back({b->metadata.name.str(), "*", "schedule " + s.name.str(), "on",
                        s.until == WallTime{} ? "-" : "until " + reconcile::format_rfc3339(s.until), "-"});
    for (const auto& s : b->status.breakers)
      if (s.state != api::BreakerState::closed &&
          std::none_of(b->status.usage.begin(), b->status.usage.end(), [&](const api::LimitUsage& u) { return u.cluster == s.cluster; }))
        rows.push_back({b->metadata.name.str(), s.cluster.str(), "-", "-", "-", breaker(s.cluster)});
  }
  return rows.size() == 1 ? std::string() : "\n" + table(rows);
}

// ---- JSON ----

struct ClusterReport {
  reconcile::Text cluster;
  std::int64_t machines = 0, ready = 0, unavailable = 0;
  reconcile::Json phases, operations;  // {"Pending":0,...}
};
consteval auto describe(const ClusterReport*) {
  using S = ClusterReport;
  return reconcile::object("The machines of a cluster.", reconcile::field<&S::cluster>("cluster", "Its namespace and name."),
                           reconcile::field<&S::machines>("machines", "How many there are."),
                           reconcile::field<&S::ready>("ready", "How many are available."),
                           reconcile::field<&S::unavailable>("unavailable", "How many were in service and are unavailable."),
                           reconcile::field<&S::phases>("phases", "How many are in each phase."),
                           reconcile::field<&S::operations>("operations", "How many operations of each type are under way."));
}
struct SetReport {
  reconcile::Text set;
  std::int64_t replicas = 0;
  api::MachineSetStatus status;
};
consteval auto describe(const SetReport*) {
  using S = SetReport;
  return reconcile::object("A MachineSet.", reconcile::field<&S::set>("set", "Its namespace and name."),
                           reconcile::field<&S::replicas>("replicas", "How many machines it should have."),
                           reconcile::field<&S::status>("status", "Its status.", {.required = true}));
}
struct BudgetReport {
  reconcile::Text budget;
  api::ChangeBudgetStatus status;
};
consteval auto describe(const BudgetReport*) {
  using S = BudgetReport;
  return reconcile::object("A ChangeBudget.", reconcile::field<&S::budget>("budget", "Its name."),
                           reconcile::field<&S::status>("status", "Its status.", {.required = true}));
}
struct FleetReport {
  std::vector<ClusterReport> clusters;
  std::vector<SetReport> sets;
  std::vector<BudgetReport> budgets;
  std::vector<std::string> errors;
};
consteval auto describe(const FleetReport*) {
  using S = FleetReport;
  return reconcile::object("The state of the fleet.", reconcile::field<&S::clusters>("clusters", "The clusters.", {.required = true}),
                           reconcile::field<&S::sets>("sets", "The MachineSets.", {.required = true}),
                           reconcile::field<&S::budgets>("budgets", "The ChangeBudgets.", {.required = true}),
                           reconcile::field<&S::errors>("trouble", "The kinds that can't be read, and why.", {.required = true}));
}

// Returns an object with the count of each value of the enum.
template <class E, std::size_t n>
reconcile::Json by_name(const std::array<std::int64_t, n>& counts) {
  nlohmann::ordered_json out;
  for (std::size_t i = 0; i < n; ++i) out[std::string(name_of(static_cast<E>(i)))] = counts[i];
  return {out.dump()};
}

}  // namespace

void keep_selected(TopInput& fleet, const api::LabelSelector& selector) {
  const auto is_selected = [&](const auto& object) { return api::matches(selector, object->metadata.labels); };
  const auto cluster_key = [](const auto& object) { return reconcile::Key{object->metadata.name_space, object->spec.cluster_name}; };
  std::set<reconcile::Key> clusters, sets;
  for (const auto& c : fleet.clusters)
    if (is_selected(c)) clusters.insert(c->metadata.key());
  std::erase_if(fleet.sets, [&](const auto& s) { return !is_selected(s) && !clusters.contains(cluster_key(s)); });
  for (const auto& s : fleet.sets) sets.insert(s->metadata.key());
  std::erase_if(fleet.machines, [&](const auto& m) {
    return !is_selected(m) && !clusters.contains(cluster_key(m)) &&
           !sets.contains({m->metadata.name_space, m->metadata.labels.get(api::label::set_name)});
  });
  for (const auto& s : fleet.sets) clusters.insert(cluster_key(s));
  for (const auto& m : fleet.machines) clusters.insert(cluster_key(m));
  std::erase_if(fleet.clusters, [&](const auto& c) { return !clusters.contains(c->metadata.key()); });
}

std::string fleet_text(const TopInput& fleet, WallTime now) {
  const auto counts = count(fleet);
  Count total;
  for (const auto& [name, n] : counts) {
    total.all += n.all;
    total.ready += n.ready;
    total.unavailable += n.unavailable;
    for (std::size_t i = 0; i < operations; ++i) total.under_way[i] += n.under_way[i];
  }
  std::string out = "endstate  " + reconcile::format_rfc3339(now) + "  clusters " + std::to_string(fleet.clusters.size()) + "  sets " +
                    std::to_string(fleet.sets.size()) + "  machines " + std::to_string(total.all) + "  ready " +
                    std::to_string(total.ready) + "  unavailable " + std::to_string(total.unavailable) + "  under way " +
                    total.operation_text() + "\n";
  for (const auto& e : fleet.errors) out += "! " + plain(e) + "\n";
  if (!fleet.repairs.empty()) out += plain(fleet.repairs) + "\n";
  return out + "\n" + clusters_text(fleet, counts) + "\n" + sets_text(fleet) + budgets_text(fleet);
}

std::string fit(const std::string& text, std::size_t lines, std::size_t columns) {
  std::string out;
  std::size_t shown = 0, at = 0, more = 0;
  while (at < text.size()) {
    const auto end = std::min(text.find('\n', at), text.size());
    const bool last_place = lines > 0 && shown + 1 >= lines && end + 1 < text.size();
    if (last_place || more > 0) {
      ++more;
    } else {
      out += (columns > 0 ? clip(std::string_view(text).substr(at, end - at), columns) : text.substr(at, end - at)) + "\n";
      ++shown;
    }
    at = end + 1;
  }
  if (more > 0)
    out +=
        clip("... and " + std::to_string(more) + " more lines: make the terminal higher, or use --once", columns > 0 ? columns : 80) + "\n";
  return out;
}

std::string fleet_json(const TopInput& fleet) {
  const auto counts = count(fleet);
  FleetReport out{.errors = fleet.errors};
  for (const auto& c : fleet.clusters) {
    const auto it = counts.find(c->metadata.key().str());
    const Count n = it == counts.end() ? Count{} : it->second;
    out.clusters.push_back({.cluster = c->metadata.key().str(),
                            .machines = n.all,
                            .ready = n.ready,
                            .unavailable = n.unavailable,
                            .phases = by_name<api::MachinePhase>(n.by_phase),
                            .operations = by_name<api::OperationType>(n.under_way)});
  }
  for (const auto& s : fleet.sets) out.sets.push_back({s->metadata.key().str(), api::replicas(*s), s->status});
  for (const auto& b : fleet.budgets) out.budgets.push_back({b->metadata.name, b->status});
  return reconcile::encode(out) + "\n";
}

}  // namespace endstate::kubectl
