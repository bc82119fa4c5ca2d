#include "controllers/observe/state_metrics.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <limits>
#include <unordered_map>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/addons.hpp"
#include "apis/v1alpha1/reasons/backup.hpp"
#include "apis/v1alpha1/reasons/host.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/machine_set/rollout/steps.hpp"
#include "controllers/model/consent.hpp"
#include "controllers/model/control_plane.hpp"
#include "controllers/model/support.hpp"
#include "controllers/model/verdict.hpp"
#include "controllers/observe/backup_metrics.hpp"
#include "controllers/observe/channel_metrics.hpp"
#include "controllers/observe/family.hpp"
#include "controllers/observe/repair_metrics.hpp"

namespace endstate::observe {

namespace api = v1alpha1;
using reconcile::GaugeFamily, reconcile::name_of;

namespace {

struct MachineFamilies {
  Family phases{"machines", "Machines by the phase of their life.", {"namespace", "cluster", "phase"}};
  Family unavailable{"machines_unavailable", "Machines that were in service and aren't available now.", {"namespace", "cluster"}};
  Family operations{"machines_operation", "Machines that something is being done to, by what.", {"namespace", "cluster", "type"}};
  Family deadline{"machines_operation_deadline_timestamp_seconds",
                  "The earliest deadline of the operations under way; no series: nothing is under way.",
                  {"namespace", "cluster"}};
  Family blocked{"machines_blocked", "Machines that can't go on, by the reason.", {"namespace", "cluster", "reason"}};
  Family stalled{"machines_stalled", "Machines that need a person to go on, by the reason.", {"namespace", "cluster", "reason"}};
  Family without_host{"machines_without_host", "Machines that wait for a free host.", {"namespace", "cluster"}};
  Family packages{
      "machines_packages", "Machines by what their hosts report as installed.", {"namespace", "cluster", "package", "version", "state"}};
};

void count_machines(const FleetRecords& in, MachineFamilies& out) {
  Tally<3> phases, operations, blocked, stalled;
  Tally<2> unavailable, deadlines, without_host;
  Tally<5> packages;
  const auto begin = [&](std::string_view ns, std::string_view cluster) {
    if (!unavailable.try_emplace({ns, cluster}, 0).second) return;
    without_host[{ns, cluster}] = 0;
    for (const auto name : all_names<api::MachinePhase>) phases[{ns, cluster, name}] = 0;
    for (const auto name : all_names<api::OperationType>) operations[{ns, cluster, name}] = 0;
  };
  for (const auto& c : in.clusters) begin(c->metadata.name_space, c->metadata.name);
  for (const auto& m : in.machines) {
    const auto& st = m->status;
    const std::string_view ns = m->metadata.name_space, cluster = m->spec.cluster_name;
    begin(ns, cluster);
    ++phases[{ns, cluster, name_of(st.phase)}];
    if (const auto verdict = verdict_of(*m); verdict.is_unavailable() && verdict.fails) ++unavailable[{ns, cluster}];
    if (st.operation) {
      ++operations[{ns, cluster, name_of(st.operation->type)}];
      if (is_set(st.operation->deadline)) {
        auto& earliest = deadlines.try_emplace({ns, cluster}, std::numeric_limits<double>::infinity()).first->second;
        earliest = std::min(earliest, seconds(st.operation->deadline));
      }
    }
    if (st.blocked_by) ++blocked[{ns, cluster, st.blocked_by->reason.view()}];
    if (const auto* c = reconcile::find_condition(st.conditions, api::condition::stalled); c && c->status == api::ConditionStatus::true_)
      ++stalled[{ns, cluster, c->reason.view()}];
    if (reconcile::is_false(st.conditions, api::condition::host_claimed)) ++without_host[{ns, cluster}];
    for (const auto& p : st.packages)
      ++packages[{ns, cluster, p.name.view(), p.actual ? p.actual->name.view() : std::string_view("none"), name_of(p.state)}];
  }
  add(out.phases, phases);
  add(out.unavailable, unavailable);
  add(out.operations, operations);
  add(out.deadline, deadlines);
  add(out.blocked, blocked);
  add(out.stalled, stalled);
  add(out.without_host, without_host);
  add(out.packages, packages);
}

struct SetFamilies {
  Family replicas{"machinesets_replicas",
                  "Machines of a set: desired by its spec, present, ready, available, updated to its newest revision.",
                  {"namespace", "cluster", "set", "kind"}};
  Family max_unavailable{
      "machinesets_max_unavailable", "Machines of a set that may be unavailable at once.", {"namespace", "cluster", "set"}};
  Family phase{"rollout_phase", "1: the phase that the set's rollout is in.", {"namespace", "cluster", "set", "phase"}};
  Family step{"rollout_step_info",
              "1: the revision that the rollout leads to, and its step; an empty step: none, or past the last.",
              {"namespace", "cluster", "set", "revision", "step"}};
  Family machines{"rollout_machines",
                  "Machines of the rollout: the step's target, updated and available, failed, lost with their hosts.",
                  {"namespace", "cluster", "set", "kind"}};
  Family progress{"rollout_progress_ratio", "The share of the set that is updated and available.", {"namespace", "cluster", "set"}};
  Family blocked{"rollout_blocked", "1: why the rollout doesn't go on.", {"namespace", "cluster", "set", "reason"}};
  Family rejected{
      "rollout_rejected", "1: the set's template is a revision that was rejected, and why.", {"namespace", "cluster", "set", "reason"}};
  Family started{"rollout_start_timestamp_seconds", "When the rollout began.", {"namespace", "cluster", "set"}};
  Family got_on{
      "rollout_last_progress_timestamp_seconds", "When a machine of the rollout last made progress.", {"namespace", "cluster", "set"}};
  Family checks{
      "rollout_analysis_checks", "Checks and probes of the step's analysis, by their result.", {"namespace", "cluster", "set", "result"}};
};

// Returns why the rollout doesn't go on. During a pause, which has no blockedBy, it is the condition's reason.
std::string_view why_it_waits(const api::MachineSet& s) {
  const auto& r = *s.status.rollout;
  if (r.phase == api::RolloutPhase::complete) return {};
  if (r.blocked_by) return r.blocked_by->reason;
  if (r.phase != api::RolloutPhase::paused) return {};
  const auto* c = reconcile::find_condition(s.status.conditions, api::condition::rolling_out);
  return c ? c->reason.view() : std::string_view();
}

void count_rollout(const api::MachineSet& s, SetFamilies& out) {
  const auto& r = *s.status.rollout;
  const std::string_view ns = s.metadata.name_space, cluster = s.spec.cluster_name, set = s.metadata.name;
  out.phase.add({ns, cluster, set, name_of(r.phase)}, 1);
  out.step.add({ns, cluster, set, r.revision, r.step}, 1);
  const auto desired = api::replicas(s);
  out.progress.add({ns, cluster, set},
                   desired > 0 ? std::min(1.0, static_cast<double>(s.status.up_to_date_replicas) / static_cast<double>(desired)) : 1);
  const std::array<std::pair<std::string_view, std::int64_t>, 4> figures{
      {{"target", r.target}, {"updated", r.updated}, {"failed", r.failed}, {"lost", r.lost}}};
  for (const auto& [kind, n] : figures) out.machines.add({ns, cluster, set, kind}, static_cast<double>(n));
  if (const auto reason = why_it_waits(s); !reason.empty()) out.blocked.add({ns, cluster, set, reason}, 1);
  if (is_set(r.start_time)) out.started.add({ns, cluster, set}, seconds(r.start_time));
  if (is_set(r.last_progress_time)) out.got_on.add({ns, cluster, set}, seconds(r.last_progress_time));
  if (!r.analysis || r.phase == api::RolloutPhase::complete) return;
  Tally<1> results;
  for (const auto& c : r.analysis->checks) ++results[{name_of(c.result)}];
  for (const auto& p : r.analysis->probes) ++results[{name_of(p.result)}];
  for (const auto& [result, n] : results) out.checks.add({ns, cluster, set, result[0]}, n);
}

void count_set(const api::MachineSet& s, SetFamilies& out) {
  const auto& st = s.status;
  const std::string_view ns = s.metadata.name_space, cluster = s.spec.cluster_name, set = s.metadata.name;
  const auto desired = api::replicas(s);
  const std::array<std::pair<std::string_view, std::int64_t>, 5> figures{{{"desired", desired},
                                                                          {"present", st.replicas},
                                                                          {"ready", st.ready_replicas},
                                                                          {"available", st.available_replicas},
                                                                          {"updated", st.up_to_date_replicas}}};
  for (const auto& [kind, n] : figures) out.replicas.add({ns, cluster, set, kind}, static_cast<double>(n));
  out.max_unavailable.add({ns, cluster, set}, static_cast<double>(allowed_unavailable(s.spec.rollout, desired)));
  for (const auto& rejected : st.rejected_revisions)
    if (rejected.revision == st.update_revision) out.rejected.add({ns, cluster, set, rejected.reason}, 1);
  if (st.rollout) count_rollout(s, out);
}

// A free host can only be claimed in phase Ready.
std::string_view state_of(const api::Host& h) {
  if (h.spec.consumer_ref) return "claimed";
  if (is_in_maintenance(h)) return "maintenance";
  if (is_quarantined(h)) return "quarantined";
  return is_silent(h) ? "silent" : broken_hardware(h) ? "broken" : "free";
}

Family count_hosts(const FleetRecords& in) {
  Family out{"hosts", "Hosts by phase and state. Those that are free and Ready can be claimed.", {"namespace", "phase", "state"}};
  Tally<3> tally;
  for (const auto& h : in.hosts) {
    const std::string_view ns = h->metadata.name_space;
    if (tally.try_emplace({ns, "Ready", "free"}, 0).second) tally[{ns, "Ready", "claimed"}] = 0;  // alerts need these even if they are 0
    ++tally[{ns, name_of(h->status.phase), state_of(*h)}];
  }
  add(out, tally);
  return out;
}

Family count_orphans(const FleetRecords& in) {
  Family out{
      "hosts_orphaned", "Hosts that are claimed by a Machine that is gone, by the reason of their condition.", {"namespace", "reason"}};
  Tally<2> tally;
  for (const auto& h : in.hosts)
    if (const auto* c = reconcile::find_condition(h->status.conditions, api::condition::orphaned))
      ++tally[{h->metadata.name_space.view(), c->reason.view()}];
  add(out, tally);
  return out;
}

struct ExpiryFamilies {
  Family expiry{"host_certificate_expiry_timestamp_seconds",
                "When the first certificate of an agent or a kubelet of the cluster's machines expires.",
                {"namespace", "cluster"}};
  Family lifetime{"host_certificate_lifetime_seconds", "For how long that certificate was issued.", {"namespace", "cluster"}};
};

void count_expiries(const FleetRecords& in, ExpiryFamilies& out) {
  std::unordered_map<std::string_view, const api::CertificatePeriod*> by_host;
  for (const auto& h : in.hosts)
    if (const auto& agent = h->status.agent; agent && agent->certificate)
      by_host[api::identity_of(h->metadata).view()] = &*agent->certificate;
  if (by_host.empty()) return;
  std::map<std::pair<std::string_view, std::string_view>, const api::CertificatePeriod*> first;
  for (const auto& m : in.machines) {
    const auto its = m->status.host_ref ? by_host.find(m->status.host_ref->uid.view()) : by_host.end();
    if (its == by_host.end()) continue;
    auto& known = first[{m->metadata.name_space.view(), m->spec.cluster_name.view()}];
    if (!known || its->second->not_after < known->not_after) known = its->second;
  }
  for (const auto& [cluster, period] : first) {
    out.expiry.add({cluster.first, cluster.second}, seconds(period->not_after));
    out.lifetime.add({cluster.first, cluster.second}, seconds(period->not_after) - seconds(period->not_before));
  }
}

struct HostedFamilies {  // certificates have the same names as in the Cluster's status
  Family certificates{"certificate_expiry_timestamp_seconds",
                      "When a certificate of a control plane ends, by its name in the Cluster's status.",
                      {"namespace", "cluster", "certificate"}};
  Family snapshots{"etcd_snapshot_timestamp_seconds",
                   "When the newest snapshot of a Hosted control plane's etcd was begun; no series: there is none.",
                   {"namespace", "cluster"}};
  Family in_use{"etcd_in_use_bytes",
                "How much the fullest member of a control plane's etcd had in use when it was asked last.",
                {"namespace", "cluster"}};
  Family quota{"etcd_quota_bytes", "The size at which that member takes no more writes.", {"namespace", "cluster"}};
};

void count_space(const api::Cluster& c, HostedFamilies& out) {
  const api::EtcdMember* fullest = nullptr;
  for (const auto& m : c.status.control_plane.etcd->members)
    if (m.quota_bytes > 0 && (!fullest || m.database_bytes_in_use > fullest->database_bytes_in_use)) fullest = &m;
  if (!fullest) return;
  out.in_use.add({c.metadata.name_space, c.metadata.name}, static_cast<double>(fullest->database_bytes_in_use));
  out.quota.add({c.metadata.name_space, c.metadata.name}, static_cast<double>(fullest->quota_bytes));
}

void count_hosted(const FleetRecords& in, HostedFamilies& out) {
  for (const auto& c : in.clusters) {
    const std::string_view ns = c->metadata.name_space, name = c->metadata.name;
    const auto& plane = c->status.control_plane;
    for (const auto& certificate : plane.certificates)
      if (is_set(certificate.not_after)) out.certificates.add({ns, name, certificate.name}, seconds(certificate.not_after));
    reconcile::WallTime newest{};
    if (plane.etcd)
      for (const auto& s : plane.etcd->snapshots) newest = std::max(newest, s.time);
    if (is_set(newest)) out.snapshots.add({ns, name}, seconds(newest));
    if (plane.etcd) count_space(*c, out);
  }
}

Family count_support_ends(const FleetRecords& in) {
  Family out{"kubernetes_support_end_timestamp_seconds",
             "When Kubernetes stops patching the minor version of the Cluster's oldest API server.",
             {"namespace", "cluster", "minor"}};
  for (const auto& c : in.clusters) {
    const auto runs = control_plane_of(*c).oldest;
    if (const auto* end = support_end_of(runs))
      out.add({c->metadata.name_space, c->metadata.name, text(cluster::minor_of(runs).value_or(end->minor))}, seconds(end->time()));
  }
  return out;
}

struct ConditionFamilies {
  Family clusters{"cluster_condition",
                  "1: the status of the Cluster's condition: True, False or Unknown.",
                  {"namespace", "cluster", "condition", "status", "reason"}};
  Family stalled{"object_stalled",
                 "1: the object needs a person to go on. Machines are counted by machines_stalled.",
                 {"kind", "namespace", "name", "reason"}};
  Family reachable{"metric_source_reachable", "1: that MetricSource answers; 0: it doesn't, or isn't known to.", {"namespace", "name"}};
};

void add_stalled(Family& out, std::string_view kind, const reconcile::ObjectMeta& meta, const std::vector<api::Condition>& conditions) {
  const auto* c = reconcile::find_condition(conditions, api::condition::stalled);
  if (c && c->status == api::ConditionStatus::true_) out.add({kind, meta.name_space, meta.name, c->reason}, 1);
}

void count_conditions(const FleetRecords& in, ConditionFamilies& out) {
  for (const auto& c : in.clusters) {
    add_stalled(out.stalled, "Cluster", c->metadata, c->status.conditions);
    for (const auto type : {api::condition::ready, api::condition::stalled, api::condition::connected, api::condition::machines_ready,
                            api::condition::control_plane_ready, api::condition::certificates_ready, api::condition::etcd_backed_up,
                            api::condition::etcd_space_low, api::condition::undersized, api::condition::backup_proven})
      if (const auto* condition = reconcile::find_condition(c->status.conditions, type))
        out.clusters.add({c->metadata.name_space, c->metadata.name, type, name_of(condition->status), condition->reason}, 1);
  }
  for (const auto& s : in.sets) add_stalled(out.stalled, "MachineSet", s->metadata, s->status.conditions);
  for (const auto& b : in.budgets) add_stalled(out.stalled, "ChangeBudget", b->metadata, b->status.conditions);
  for (const auto& t : in.targets) add_stalled(out.stalled, "BackupTarget", t->metadata, t->status.conditions);
  for (const auto& p : in.policies) add_stalled(out.stalled, "RepairPolicy", p->metadata, p->status.conditions);
  for (const auto& s : in.sources) {
    add_stalled(out.stalled, "MetricSource", s->metadata, s->status.conditions);
    const bool reachable = reconcile::is_true(s->status.conditions, api::condition::reachable);
    out.reachable.add({s->metadata.name_space, s->metadata.name}, reachable ? 1 : 0);
  }
}

}  // namespace

std::vector<GaugeFamily> state_metrics(const FleetRecords& records) {
  MachineFamilies machines;
  count_machines(records, machines);
  SetFamilies sets;
  for (const auto& s : records.sets) count_set(*s, sets);
  ConditionFamilies conditions;
  count_conditions(records, conditions);
  HostedFamilies hosted;
  count_hosted(records, hosted);
  ExpiryFamilies expiries;
  count_expiries(records, expiries);
  auto hosts = count_hosts(records);
  auto orphans = count_orphans(records);
  auto support = count_support_ends(records);
  std::vector<GaugeFamily> out;
  for (auto* f : {&machines.phases,
                  &machines.unavailable,
                  &machines.operations,
                  &machines.deadline,
                  &machines.blocked,
                  &machines.stalled,
                  &machines.without_host,
                  &machines.packages,
                  &hosts,
                  &orphans,
                  &support,
                  &expiries.expiry,
                  &expiries.lifetime,
                  &sets.replicas,
                  &sets.max_unavailable,
                  &sets.phase,
                  &sets.step,
                  &sets.machines,
                  &sets.progress,
                  &sets.blocked,
                  &sets.rejected,
                  &sets.started,
                  &sets.got_on,
                  &sets.checks,
                  &conditions.clusters,
                  &conditions.stalled,
                  &conditions.reachable,
                  &hosted.certificates,
                  &hosted.snapshots,
                  &hosted.in_use,
                  &hosted.quota})
    out.push_back(std::move(f->out));
  for (const auto count : {backup_metrics, repair_metrics, channel_metrics}) std::ranges::move(count(records), std::back_inserter(out));
  return out;
}

}  // namespace endstate::observe
