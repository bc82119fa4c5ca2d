#include "controllers/topology/plan.hpp"

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/turn.hpp"
#include "controllers/topology/pass.hpp"

namespace endstate::topology {
namespace {

api::Resolved lasting_part(const api::Resolved& all) {
  return {.kubernetes_version = all.kubernetes_version,
          .package_version = all.package_version,
          .named_package_version = all.named_package_version,
          .cluster_class = all.cluster_class,
          .own_class = all.own_class,
          .chosen = all.chosen,
          .sized_for = all.sized_for};
}

// Returns nullopt if the status is lost, and the class that the record names doesn't exist.
std::optional<api::Resolved> resolved_so_far(const TopologySnapshot& s) {
  const auto& stored = s.cluster->status.resolved;
  const bool is_lost = s.record && s.record->settled && (!stored || !stored->complete);
  auto out = is_lost ? lasting_part(s.record->resolved) : stored ? lasting_part(*stored) : api::Resolved();
  if (!is_lost) {
    if (stored) out.class_spec = stored->class_spec, out.own_settings = stored->own_settings;
    return out;
  }
  const auto has_address = [&](const auto& one) { return one->spec.node_port_address == out.chosen.host; };
  if (!(out.chosen.host == s.bootstrap_address) && std::ranges::none_of(s.classes, has_address)) out.chosen.host = {};
  if (const auto* found = stored_version(s.classes, out.cluster_class))
    out.class_spec = found->spec;
  else if (const auto& named = written_spec(*s.cluster).class_ref; named && !(named->name == out.cluster_class))
    out.cluster_class = {};
  else if (!out.cluster_class.empty())
    return std::nullopt;
  return out;
}

// The status gets no `complete`, so that the next pass reads the record again.
void await_lost_class(TopologyPass& p) {
  const auto name = p.s.record->resolved.cluster_class.str();
  p.is_incomplete = true;
  default_class(p);
  p.problem(
      api::reason::class_not_found, "ClusterClass", name,
      "the Cluster's status was lost, and its ClusterClass " + name + " doesn't exist: create it again, or name another in spec.class");
}

// A number waits in the status. A version that the spec names, or leaves to the channel, would be in force at once.
bool names_other_version(const TopologyPass& p) {
  if (!p.is_hosted()) return false;
  if (takes_version_from_channel(p.written)) return !p.next.package_version.empty();
  return !(p.spec().package_version.value_or(api::PackageVersionRef()).name == p.next.package_version) &&
         !(p.written.package_version.value_or(api::PackageVersionRef()).name == channel::control_plane_heading(p.cluster));
}

void add_what_lacks(TopologyPass& p) {
  const auto lacking = p.next.lacking.str();
  if (lacking.empty() || is_paused(p.cluster) || p.s.restoring) return;
  if (const auto why = package::plan_adding(lacking, p.s.adding, p.plan); !why.empty())
    p.problem(api::reason::version_not_found, "Cluster", p.cluster.metadata.name, why);
}

// Of a status that is incomplete, only the package version of a new number is recorded. Or each pass would look that up again.
std::optional<api::Resolved> recorded_with_new_pin(const TopologyPass& p) {
  const auto& number = p.next.kubernetes_version;
  if (!p.s.record || !p.s.record->settled || !p.is_hosted() || number.empty() || !(number == p.written.kubernetes_version) ||
      number == p.s.record->resolved.kubernetes_version)
    return std::nullopt;
  auto out = lasting_part(p.s.record->resolved);
  out.kubernetes_version = number;
  out.package_version = p.next.package_version;
  out.named_package_version = p.next.named_package_version;
  return out;
}

// Both go to the same object, so the record waits for a pass in which the status is as it should be.
void write_record(TopologyPass& p) {
  const auto lasting = p.is_incomplete && !p.proposed ? recorded_with_new_pin(p) : lasting_part(p.next);
  if (!lasting) return;
  Record record{Text(p.cluster.metadata.key().str()), p.proposed ? std::nullopt : std::optional(true), *lasting};
  if (p.proposed) record.resolved.chosen = *p.proposed;
  const auto text = reconcile::encode(record);
  const bool may_write_sets = p.plan.actions.empty() && !p.proposed && !is_paused(p.cluster) && !p.s.restoring;
  const auto keep_in = [&](const reconcile::Kind& kind, const reconcile::ObjectMeta& meta) {
    if (meta.annotations.get(api::annotation::resolved) != text && !meta.deleting())
      p.plan.actions.push_back(
          reconcile::write::annotate(kind, meta, api::annotation::resolved, text, "keep what was chosen apart from the status"));
  };
  keep_in(reconcile::kind_of<api::Cluster>, p.cluster.metadata);
  // They outlive a Cluster that is deleted with --cascade=orphan, and applied again.
  for (const auto& set : p.s.sets)
    if (may_write_sets && set->metadata.labels.has(api::label::pool) && set->spec.cluster_name == p.cluster.metadata.name)
      keep_in(reconcile::kind_of<api::MachineSet>, set->metadata);
}

}  // namespace

void TopologyPass::problem(std::string_view reason, std::string_view kind, std::string_view name, const std::string& message) {
  if (next.problem) return;
  const auto& stored = cluster.status.resolved;
  const bool is_same = stored && stored->problem && stored->problem->reason == reason && stored->problem->name == name;
  next.problem = {kind, name, reason, cut(message, 1024), is_same ? stored->problem->since : s.now};
}
void TopologyPass::progress(const std::string& message) {
  if (next.progress.empty()) next.progress = cut(message, 512);
}
void TopologyPass::lack(const std::string& arguments) {
  if (next.lacking.empty()) next.lacking = arguments;
  progress("Kubernetes " + written.kubernetes_version.str() + " is being added to the catalog");
}

void resolve_class_and_version(TopologyPass& p) {
  resolve_class(p);
  const bool is_held = awaits_class(p.written, p.next);
  if (!is_held) p.next.own_settings = {p.written.control_plane, p.written.addons};
  if (!is_held || is_choosing(p.cluster))
    resolve_version(p);
  else if (names_other_version(p))
    p.is_incomplete = true;
}

reconcile::Plan plan(const TopologySnapshot& s) {
  const auto& cluster = *s.cluster;
  if (!s.fresh) return {.again = std::chrono::seconds(1)};
  const auto so_far = resolved_so_far(s);
  auto written = written_spec(cluster);
  if (const auto number = channel::given_number(cluster); !number.empty() && so_far)
    written.kubernetes_version = channel::why_held(cluster, s.channel.get()) ? so_far->kubernetes_version : number;
  TopologyPass p{.s = s, .cluster = cluster, .written = written, .next = so_far.value_or(api::Resolved())};
  if (cluster.metadata.annotations.has(api::annotation::node_port_address) && s.classes.empty()) default_class(p);
  if (!needs_resolving(cluster)) return std::move(p.plan);
  if (so_far) {
    resolve_class_and_version(p);
    choose_values(p);
    plan_workers(p);
    add_what_lacks(p);
    p.next.complete = !p.is_incomplete;
  } else {
    await_lost_class(p);
  }
  p.next.observed_generation = cluster.metadata.generation;
  const bool changed = !cluster.status.resolved || !(*cluster.status.resolved == p.next);
  p.plan.status = reconcile::new_status(reconcile::kind_of<api::Cluster>, cluster.metadata, ResolvedStatus{p.next}, changed);
  p.plan.status->first = changed;
  if (!changed) write_record(p);
  return std::move(p.plan);
}

}  // namespace endstate::topology
