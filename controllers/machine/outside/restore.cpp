// The HostAssignment of a machine in service may be deleted, or replaced by an older one when its cluster's etcd is restored. The host
// keeps what it has in both cases (spec.sequence), so the assignment is written again with just that, and with a permit. If the spec asks
// for something else, an ordinary update follows, with its own permit and its drain.
#include <algorithm>

#include "apis/v1alpha1/identity.hpp"
#include "controllers/machine/pass.hpp"
#include "controllers/model/kubeadm_layout.hpp"
#include "controllers/model/verdict.hpp"

namespace endstate::machine {

namespace {

reconcile::PermitRequest restore_request(const Pass& p) {
  return p.request(api::operation::machine_create, {}, p.machine.status.assignment_sequence.value_or(0));
}

bool is_installed_version(const Installed& package) {
  if (!package.version) return false;
  return api::identity_of(package.version->metadata) == package.identity.uid ||
         package.identity.digest == reconcile::hash_of(reconcile::encode(package.version->spec));
}

// A host may have finished an update that is under way, was given up, or was forgotten with the status. Its report may be gone with the
// assignment.
bool may_have_gone_on(const Pass& p) {
  const auto& status = p.machine.status;
  const auto& last = status.last_operation;
  const auto is_open_work = [](const api::MachinePackageStatus& package) { return package.state != api::PackageState::ready; };
  const bool is_in_doubt = (last && last->result != api::OperationResult::succeeded) ||
                           (status.revision.empty() && std::ranges::any_of(status.packages, is_open_work));
  return (status.operation ? p.updating() : is_in_doubt) && !(p.assignment && reports_kept(*p.assignment, p.machine));
}

// Returns the spec's packages and values for what the host has; nothing if that isn't known, or if one of its versions is gone.
std::optional<api::HostAssignmentSpec> installed_spec(const Pass& p) {
  if (p.in.installed.empty() || may_have_gone_on(p) || !std::ranges::all_of(p.in.installed, is_installed_version)) return std::nullopt;
  api::HostAssignmentSpec spec;
  MachineInput in = p.in;
  in.packages.clear();
  for (const Installed& package : p.in.installed) {
    in.packages.push_back({package.slot, package.identity.name, package.version});
    spec.packages.push_back({.name = package.slot, .version = package.identity, .spec = {}});
    spec.packages.back().spec.raw = reconcile::encode(fitted_to_node(*package.version, kubeadm_settings_of(p.in)));
  }
  auto values = package_values(in);
  if (!values) return std::nullopt;
  spec.values = std::move(*values);
  return spec;
}

void assign_installed(Pass& p, api::HostAssignmentSpec installed, const std::string& grant) {
  api::HostAssignment a = p.assignment ? *p.assignment : api::HostAssignment();
  const bool reported = p.assignment && reports_kept(a, p.machine);
  const bool has_that_info =
      reported && a.spec.cluster_info && a.status.cluster_info && a.spec.cluster_info->hash == a.status.cluster_info->hash;
  installed.cluster_info = p.in.cluster_info && !has_that_info ? *p.in.cluster_info : a.spec.cluster_info;
  installed.node_name = node_name_of(*p.in.host);
  installed.revision = reported ? a.status.observed_revision : p.machine.status.revision;
  installed.grant_id = grant;
  a.spec = std::move(installed);
  p.put_assignment(std::move(a), 0, "assign to host " + p.in.host->metadata.name.str() + " again what it has", p.next_sequence());
}

}  // namespace

// An older CRD drops spec.sequence. So what was written again counts as current, whatever its number.
bool is_outdated(const Pass& p) {
  if (!p.assignment) return false;
  const auto& spec = p.assignment->spec;
  if (is_ignored(*p.assignment)) return true;
  return spec.sequence.value_or(0) < p.machine.status.assignment_sequence.value_or(0) && !(spec.grant_id == restore_request(p).id());
}

bool can_restore(const Pass& p) { return p.in_service && !(p.assignment && p.updating()) && installed_spec(p); }

void restore_assignment(Pass& p) {
  auto installed = installed_spec(p);
  if (!installed && !p.resolved) return;
  const auto& op = p.machine.status.operation;
  const bool locked = op && op->type != api::OperationType::create;
  auto request = restore_request(p);
  const std::string grant = locked ? op->id.str() : request.id();
  if (!(locked ? p.hold(*op) : p.ask(std::move(request)))) return;
  if (installed) return assign_installed(p, std::move(*installed), grant);
  p.assign(0, grant, 0);  // an agent that has followed any number ignores this, and reports what it has
}

// The name was free when the host was assigned, or this machine's own Node has had it. So a foreign Node that is older than the machine can
// only be from a backup.
bool has_restored_node(const Pass& p) {
  const bool had_name = was_in_service(p.machine) || p.machine.status.assignment_sequence;
  if (p.node_is != NodeIs::foreign || !had_name) return false;
  const auto& meta = p.in.node->metadata;
  const bool is_by_hand = !meta.annotations.has(api::annotation::machine_uid) && !has_taint(*p.in.node, api::taint::not_ready);
  return !is_by_hand && meta.creation_timestamp && meta.creation_timestamp < p.machine.metadata.creation_timestamp;
}

void remove_restored_node(Pass& p) {
  if (!has_restored_node(p) || p.out.permit || !p.out.actions.empty()) return;
  const auto& meta = p.in.node->metadata;
  p.out.permit = reconcile::PermitRequest{.cluster = p.in.cluster->metadata.key(),
                                          .operation = api::operation::machine_delete,
                                          .subject = {p.machine.metadata.name_space, meta.name},
                                          .subject_uid = meta.uid,
                                          .lasts = std::chrono::seconds(60)};
  p.remove(reconcile::kind_of<Node>, p.in.connection, meta, 0, "a restore has brought back the Node of an earlier machine");
  p.out.actions.back().guarded = true;
}

// A patch adds 1 and doesn't use the clock: if nobody knows yet that the assignment was restored, the agent goes on ignoring it.
void number_patches(Pass& p) {
  // To take requests back is right for any agent, and an order can't end without it. The number stays, so who ignores it goes on doing so.
  if (!p.assignment || (p.outdated && p.withdraws)) return;
  const auto is_order = [](const reconcile::Action& a) {
    return a.kind == &reconcile::kind_of<api::HostAssignment> && a.guarded && a.get<reconcile::write::Patch>();
  };
  if (p.outdated) std::erase_if(p.out.actions, is_order);
  for (reconcile::Action& a : p.out.actions)
    if (is_order(a))
      std::get<reconcile::write::Patch>(a.operation).changes.set({"spec", "sequence"}, p.assignment->spec.sequence.value_or(0) + 1);
}

}  // namespace endstate::machine
