#include "controllers/observe/repair_metrics.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "controllers/common/indexes.hpp"
#include "controllers/model/members.hpp"
#include "controllers/observe/family.hpp"

namespace endstate::observe {

namespace api = v1alpha1;
using reconcile::GaugeFamily, reconcile::name_of;

namespace {

constexpr std::size_t max_rules = 16;  // of a Cluster

struct RepairFamilies {
  Family repairs{
      "repairs", "Repairs that aren't over, by the rule that led to them and by phase.", {"namespace", "cluster", "rule", "phase"}};
  Family held{"repairs_held", "Repairs that are Held, by what holds them.", {"namespace", "cluster", "reason"}};
  Family held_start{"repairs_held_start_timestamp_seconds",
                    "When the first of the Held Repairs began to be Held, by what holds it now; acknowledged ones don't count.",
                    {"namespace", "cluster", "reason"}};
  Family unacknowledged{"repairs_unacknowledged", "Repairs that need a person and that nobody has acknowledged.", {"namespace", "cluster"}};
  Family ill{"machines_with_signs", "Machines that something is wrong with.", {"namespace", "cluster"}};
  Family broken{"machines_with_hardware_faults", "Machines with a symptom of their hardware.", {"namespace", "cluster", "sign"}};
  Family full{"control_plane_disks_almost_full",
              "Machines that hold the data of control planes, and whose disks are almost full.",
              {"namespace", "cluster"}};
  Family suspected{"suspected_machines",
                   "Machines in groups that probably broke for a common cause, by what they have in common.",
                   {"namespace", "cluster", "scope"}};
  Family quarantined{"hosts_quarantined", "Hosts in quarantine: no other machine may claim them.", {"namespace"}};
};

std::string_view fault_of(const api::Repair& r) { return r.spec.rule.empty() ? name_of(r.spec.subject.kind) : r.spec.rule.view(); }

// Users name the rules, and there is no limit to their number. So only the first ones of a Cluster, by name, have series of their own.
Tally<4> with_few_rules(const Tally<4>& all) {
  Tally<4> out;
  std::map<std::array<std::string_view, 2>, std::set<std::string_view>> named;
  for (const auto& [labels, count] : all) {
    const auto& [ns, cluster, rule, phase] = labels;
    auto& rules = named[{ns, cluster}];
    if (rules.size() < max_rules) rules.insert(rule);
    out[{ns, cluster, rules.contains(rule) ? rule : std::string_view("other"), phase}] += count;
  }
  return out;
}

void count_repairs(const FleetRecords& in, RepairFamilies& out) {
  Tally<4> repairs;
  Tally<3> held, held_start;
  Tally<2> unacknowledged;
  for (const auto& c : in.clusters) {
    const std::string_view ns = c->metadata.name_space, cluster = c->metadata.name;
    unacknowledged[{ns, cluster}] = 0;
  }
  for (const auto& r : in.repairs) {
    const auto& st = r->status;
    if (is_final(st.phase)) continue;
    const std::string_view ns = r->metadata.name_space, cluster = r->spec.cluster_name;
    ++repairs[{ns, cluster, fault_of(*r), name_of(st.phase)}];
    if (st.phase == api::RepairPhase::needs_human && !st.acknowledged) ++unacknowledged[{ns, cluster}];
    if (st.phase != api::RepairPhase::held) continue;
    const std::string_view reason = st.blocked_by ? st.blocked_by->reason.view() : std::string_view("none");
    ++held[{ns, cluster, reason}];
    if (st.acknowledged || !is_set(st.phase_time)) continue;
    auto& first = held_start.try_emplace({ns, cluster, reason}, std::numeric_limits<double>::infinity()).first->second;
    first = std::min(first, seconds(st.phase_time));
  }
  add(out.repairs, with_few_rules(repairs));
  add(out.held, held);
  add(out.held_start, held_start);
  add(out.unacknowledged, unacknowledged);
}

void count_ill(const FleetRecords& in, RepairFamilies& out) {
  Tally<2> ill;
  Tally<3> suspected, broken;
  for (const auto& c : in.clusters) {
    const std::string_view ns = c->metadata.name_space, cluster = c->metadata.name;
    ill[{ns, cluster}] = 0;
    for (const auto type : api::hardware_conditions) broken[{ns, cluster, type}] = 0;
    for (const auto scope : all_names<api::SuspectScope>) suspected[{ns, cluster, scope}] = 0;
    for (const auto& s : c->status.suspects) suspected[{ns, cluster, name_of(s.scope)}] += static_cast<double>(s.machines);
  }
  for (const auto& m : in.machines) {
    const std::string_view ns = m->metadata.name_space, cluster = m->spec.cluster_name;
    if (!m->status.signs.empty()) ++ill[{ns, cluster}];
    for (const auto& sign : m->status.signs)
      if (std::ranges::contains(api::hardware_conditions, sign.type.view())) ++broken[{ns, cluster, sign.type}];
  }
  add(out.ill, ill);
  add(out.broken, broken);
  add(out.suspected, suspected);
}

// Hosted control planes have their volumes on any machine of the meta cluster.
void count_full_disks(const FleetRecords& in, RepairFamilies& out) {
  Tally<2> full;
  std::map<std::array<std::string_view, 2>, const api::Cluster*> clusters;
  for (const auto& c : in.clusters) {
    full[{c->metadata.name_space, c->metadata.name}] = 0;
    clusters[{c->metadata.name_space, c->metadata.name}] = c.get();
  }
  const auto is_of_disk = [](const auto& sign) { return sign.type == "DiskAlmostFull" || sign.type == "DiskPressure"; };
  for (const auto& m : in.machines) {
    if (std::ranges::none_of(m->status.signs, is_of_disk)) continue;
    const auto its = clusters.find({m->metadata.name_space, m->spec.cluster_name});
    if (its == clusters.end()) continue;
    const auto& plane = its->second->spec.control_plane;
    if (is_member(*m, its->second) || (plane.type != api::ControlPlaneType::hosted && !plane.kubeconfig_secret)) ++full[its->first];
  }
  add(out.full, full);
}

void count_quarantined(const FleetRecords& in, RepairFamilies& out) {
  Tally<1> quarantined;
  for (const auto& h : in.hosts) {
    const std::string_view ns = h->metadata.name_space;
    quarantined[{ns}] += is_quarantined(*h) ? 1 : 0;
  }
  add(out.quarantined, quarantined);
}

}  // namespace

std::vector<GaugeFamily> repair_metrics(const FleetRecords& records) {
  RepairFamilies families;
  count_repairs(records, families);
  count_ill(records, families);
  count_full_disks(records, families);
  count_quarantined(records, families);
  std::vector<GaugeFamily> out;
  for (auto* f : {&families.repairs, &families.held, &families.held_start, &families.unacknowledged, &families.ill, &families.suspected,
                  &families.broken, &families.full, &families.quarantined})
    out.push_back(std::move(f->out));
  return out;
}

}  // namespace endstate::observe
