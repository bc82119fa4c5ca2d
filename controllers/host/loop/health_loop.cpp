#include "controllers/host/loop/health_loop.hpp"

#include "apis/v1alpha1/agent_lease.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/repairs.hpp"
#include "controllers/host/health.hpp"
#include "controllers/model/problems.hpp"
#include "reconcile/parse/decode.hpp"

namespace endstate::host {
namespace {

namespace api = v1alpha1;
using reconcile::Enqueue, reconcile::Lease, reconcile::View;

std::string_view report_in(const Lease* lease) { return lease ? lease->metadata.annotations.get(api::annotation::host_report) : ""; }

// An agent, and the administrator of its cluster, can write anything there. What doesn't fit into the Host would be written for ever.
std::optional<api::HostReport> decoded_report(std::string_view text) {
  reconcile::Pool pool;
  auto report = reconcile::decode<api::HostReport>(text, pool, reconcile::UnknownWords::kept);
  if (!report) return std::nullopt;
  const auto fits = [](const std::vector<api::Text>& names) {
    const auto is_plain = [](char c) { return c >= ' ' && c <= '~'; };
    const auto is_name = [&](const api::Text& name) {
      return name.view().size() <= api::longest_part && std::ranges::all_of(name.view(), is_plain);
    };
    return names.size() <= api::max_parts && std::ranges::all_of(names, is_name);
  };
  const auto& parts = report->parts;
  if (!fits(parts.disks) || !fits(parts.links) || std::min({parts.processors, parts.memory_mib, report->crashes}) < 0) return std::nullopt;
  return std::move(*report);
}

// A mere renewal wakes no Host.
void report_changed(const View& view, std::string_view connection, const Lease* before, const Lease* after, const Enqueue& enqueue) {
  if (!after || report_in(before) == report_in(after)) return;
  const auto name = after->metadata.name.view();
  for (const auto prefix : {api::agent_lease_prefix, api::free_lease_prefix})
    if (name.starts_with(prefix))
      for (const auto& host : hosts_named(view, connection, name.substr(prefix.size()))) enqueue(host->metadata.key());
}

void host_repair_changed(const View& view, std::string_view, const api::Repair*, const api::Repair* after, const Enqueue& enqueue) {
  if (!after) return;
  for (const auto& host : hosts_claimed_by(view, after->metadata.name_space, after->spec.subject.uid)) enqueue(host->metadata.key());
}

// Most changes of Machines are of those that are well, or at work.
void hosted_machine_changed(const View&, std::string_view, const api::Machine* before, const api::Machine* after, const Enqueue& enqueue) {
  const auto may_have_problem = [](const api::Machine* m) {
    return m != nullptr && problem_of_server(nullptr, m, nullptr, reconcile::WallTime::max()).has_value();
  };
  if (!may_have_problem(before) && !may_have_problem(after)) return;
  const auto& machine = after != nullptr ? *after : *before;
  if (machine.status.host_ref) enqueue({machine.metadata.name_space, machine.status.host_ref->name});
}

// The machines of a cluster that can't be reached have no problems of their own.
void hosts_cluster_changed(const View& view, std::string_view, const api::Cluster* before, const api::Cluster* after,
                           const Enqueue& enqueue) {
  if (!before || !after || out_of_sight_since(*before).has_value() == out_of_sight_since(*after).has_value()) return;
  for (const auto& machine : view.by_index<api::Machine>("", machines_by_cluster, after->metadata.key().str()))
    hosted_machine_changed(view, {}, nullptr, machine.get(), enqueue);
}

}  // namespace

const reconcile::Kind& HealthLoop::kind() const { return reconcile::kind_of<api::Host>; }

std::vector<reconcile::Source> HealthLoop::sources() const {
  return {reconcile::own_kind<api::Host>(), reconcile::source<api::Repair>(host_repair_changed),
          reconcile::source<Lease>(report_changed, {.remote = true, .name_space = std::string(api::system_namespace)}),
          reconcile::source<api::Machine>(hosted_machine_changed), reconcile::source<api::Cluster>(hosts_cluster_changed)};
}

std::function<reconcile::Plan()> HealthLoop::observe(const reconcile::Snapshot& given, const reconcile::Key& key) const {
  const auto& view = given.view;
  HealthSnapshot s{.host = view.get<api::Host>("", key.name_space, key.name),
                   .now = std::chrono::floor<std::chrono::seconds>(given.now.wall)};
  if (!s.host) return nullptr;
  const auto& uid = api::identity_of(s.host->metadata);
  reconcile::Ref<Lease> lease;
  const auto* claim = claim_of(*s.host);
  if (const auto machine = claim ? view.get<api::Machine>("", claim->name_space, claim->name) : nullptr;
      machine && belongs_to(*s.host, *machine)) {
    s.repair = open_repair_of(view, *machine);
    s.machine = machine;
    s.cluster = view.get<api::Cluster>("", key.name_space, machine->spec.cluster_name);
    if (s.cluster) lease = view.get<Lease>(connection_of(*s.cluster), api::system_namespace, api::agent_lease_name(uid));
  }
  if (!lease) lease = view.get<Lease>("", api::system_namespace, api::free_lease_name(uid));
  const auto& status = s.host->status;
  const bool is_asked = s.host->metadata.annotations.has(api::annotation::accept_hardware);
  const bool has_problem = !status.problem.empty() || problem_of_server(s.host.get(), s.machine.get(), nullptr, reconcile::WallTime::max());
  if (report_in(lease.get()).empty() && !s.repair && status.history.empty() && !is_asked && !has_problem) return nullptr;
  return [s = std::move(s), lease]() mutable {
    s.report = decoded_report(report_in(lease.get()));
    return plan_health(s);
  };
}

}  // namespace endstate::host
