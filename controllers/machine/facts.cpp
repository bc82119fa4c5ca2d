// Works out, once in a pass, what its input means.
#include <algorithm>
#include <utility>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/package_values.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "controllers/cluster/hosted/children/site.hpp"
#include "controllers/common/minor.hpp"
#include "controllers/common/network.hpp"
#include "controllers/common/package_change.hpp"
#include "controllers/machine/pass.hpp"
#include "controllers/model/members.hpp"
#include "controllers/model/verdict.hpp"

namespace endstate::machine {
namespace {

// Whose Node it is follows from our own records, as far as there are any, because a kubelet may write to its Node. If the status is lost,
// the annotation with the Machine's uid counts, which the policy nodes.endstate.dev protects.
NodeIs owner_of_node(const Pass& p) {
  const Node* node = p.in.node.get();
  if (!node) return NodeIs::absent;
  const auto& meta = node->metadata;
  const auto& known = p.machine.status.node_ref;
  if (known && known->uid == meta.uid) return NodeIs::ours;
  if (!p.machine.spec.provider_id.empty() && !(node->spec.provider_id == p.machine.spec.provider_id)) return NodeIs::foreign;
  if (adopted_node(p.machine, (p.in.host ? p.in.host : p.in.candidate).get()) == meta.uid.view()) return NodeIs::ours;
  const auto& annotations = meta.annotations;
  if (annotations.has(api::annotation::machine_uid))
    return annotations.get(api::annotation::machine_uid) == api::identity_of(p.machine.metadata).view() ? NodeIs::ours : NodeIs::foreign;
  // It is ours if the kubelet registered it after the host was assigned to this machine. A Node that existed before isn't. If the status
  // has a Node or its addresses, an earlier assignment may have been lost. The same holds for a claimed Host's Node with endstate's taint.
  const bool had_node = known || !p.machine.status.addresses.empty() || (p.in.host && has_taint(*node, api::taint::not_ready));
  if (!had_node && !p.assignment) return NodeIs::foreign;
  const auto& assigned = (had_node ? p.machine.metadata : p.assignment->metadata).creation_timestamp;
  return assigned && meta.creation_timestamp && *meta.creation_timestamp >= *assigned ? NodeIs::ours : NodeIs::foreign;
}

// Without the status and the Node's mark, nothing says whether the machine was in service. If its host has long been installed, it counts
// as such: else budgets would take it for a new one, and wouldn't count it as unavailable.
bool seems_to_have_served(const Pass& p) {
  constexpr std::chrono::minutes first_status_within{2};  // of a machine that is being created
  if (!p.assignment || p.node_is == NodeIs::foreign) return false;
  if (reconcile::find_condition(p.machine.status.conditions, api::condition::packages_ready) || p.machine.status.operation) return false;
  return p.packages.ready && p.assignment->metadata.creation_timestamp.value_or(p.now) + first_status_within < p.now;
}

const api::PackageReport* report_of(const api::HostAssignment& a, const Text& slot) {
  for (const auto& r : a.status.packages)
    if (r.name == slot) return &r;
  return nullptr;
}

bool is_there(const api::PackageReport& report, const api::ResolvedPackage& package) {
  if (report.state != api::PackageState::ready) return false;
  return !report.actual || report.actual->name == package.version.name;
}

PackageFacts package_facts(const api::HostAssignment& a) {
  PackageFacts f;
  f.observed = is_observed(a);
  f.ready = f.observed;
  for (const auto& package : a.spec.packages) {
    const auto* report = report_of(a, package.name);
    if (report && f.observed && is_there(*report, package)) continue;
    f.ready = false;
    if (f.waiting.empty()) f.waiting = package.name;
    if (!report || !f.observed) continue;
    f.drifted = f.drifted || report->state == api::PackageState::drifted;
    if (report->state == api::PackageState::failed && f.failed.empty()) {
      f.failed = package.name;
      f.failed_reason = report->reason;
      f.failed_message = report->message;
    }
  }
  return f;
}

bool has_other_values(const Pass& p, const api::HostAssignment& a) {
  const auto values = package_values(p.in);
  return !values || !(*values == a.spec.values);
}

// A revision that changes nothing on the host is reached without an operation, and the assignment keeps the name that it has. But the set
// judges a revision by the result of the operation that names it. So a machine that is at work, or has failed, is assigned the new name.
bool needs_its_name(const Pass& p, const api::HostAssignment& a) {
  if (a.spec.revision == p.revision) return false;
  const auto& op = p.machine.status.operation;
  if (!p.in_service || has_failed(p) || (p.updating() && (op->revision == p.revision || op->id == a.spec.grant_id))) return true;
  return !(p.machine.status.revision == p.revision) && has_other_values(p, a);
}

// Versions are compared by uid, because they are immutable. Digests may be computed in another way by another version of endstate, and an
// update of endstate must never start a rollout.
void compare(Pass& p, const api::HostAssignment& a) {
  const auto& have = a.spec.packages;
  const auto& want = p.in.packages;
  const bool same_slots =
      std::equal(have.begin(), have.end(), want.begin(), want.end(), [](const auto& h, const Package& w) { return h.name == w.slot; });
  p.differs = a.spec.state != api::AssignmentState::active || !same_slots || needs_its_name(p, a);
  if (!same_slots) p.disruption = api::Disruption::restart_service;  // the version of a removed package may be gone, and with it its answer
  for (const Package& w : want) {
    const auto h = std::find_if(have.begin(), have.end(), [&](const auto& x) { return x.name == w.slot; });
    if (!w.version || (h != have.end() && h->version.uid == api::identity_of(w.version->metadata))) continue;
    p.differs = true;
    p.disruption = std::max(p.disruption, disruption_for(p, w));
  }
}

// Returns whether a retry still drains. Its packages are those of the assignment, so only the grant shows that the host isn't told yet.
bool is_retry_draining(const Pass& p, const api::HostAssignment& a) {
  const auto& op = p.machine.status.operation;
  return p.updating() && op->revision == p.revision && op->attempt > 0 && op->drain_start_time != WallTime{} &&
         !(op->id == a.spec.grant_id);
}

void change_all(Pass& p) {
  p.differs = true;
  for (const Package& package : p.in.packages)
    if (package.version) p.disruption = std::max(p.disruption, disruption(package.version->spec));
}

// Each new grant makes the agent try all assigned versions, also one that has failed before.
void add_minor_changes(Pass& p) {
  for (const Package& w : p.in.packages) {
    if (!w.version) continue;
    const auto& to = w.version->spec;
    for (const auto& from : w.replaces)
      p.disruption =
          std::max(p.disruption, from ? minor_change_disruption(*from, to) : to.minor_change_disruption.value_or(api::Disruption::none));
  }
}

// Whatever its Cluster says.
bool runs_control_plane(const Pass& p) {
  return (p.assignment && find_condition(p.assignment->status.conditions, api::kubeadm::member_healthy)) ||
         (p.in.node && p.in.node->metadata.labels.has("node-role.kubernetes.io/control-plane"));
}

bool is_assigned_slot(const Pass& p, std::string_view slot) {
  return p.assignment && std::ranges::any_of(p.assignment->spec.packages, [&](const auto& has) { return has.name == slot; });
}

// Returns a slot that the spec has lost, and whose removal would reset kubeadm's node or stop its control plane; or "".
std::string_view lost_ground_slot(const Pass& p) {
  if (p.machine.metadata.deleting() || !is_assigned_slot(p, api::kubeadm::package)) return {};
  const auto is_lost = [&](std::string_view slot) {
    return is_assigned_slot(p, slot) && std::ranges::none_of(p.in.packages, [&](const Package& w) { return w.slot == slot; });
  };
  for (const std::string_view slot : {"kubelet", "kubeadm", "kubeadm-settings"})
    if (is_lost(slot)) return slot;
  for (const std::string_view slot : {"containerd", "crio", "runc", "cni-plugins", "endstate-image", "member-tools", "shared-address"})
    if (is_lost(slot) && runs_control_plane(p)) return slot;
  return {};
}

// A kubeadm node whose adoption didn't end was never endstate's to wipe. Nor is a control plane that its Cluster doesn't name, because no
// quorum rule protects that.
bool gives_node_back(const Pass& p) {
  if (p.assignment && has_ended(p.assignment->spec.state)) return p.assignment->spec.state == api::AssignmentState::orphaned;
  const auto* cluster = p.in.cluster.get();
  if (has_kubeadm(p) && runs_control_plane(p) && !is_member(p.machine, cluster)) return true;
  const bool is_unfinished = !p.in_service || (p.in.set && p.in.set->metadata.annotations.has(unfinished_adoption));
  return is_given_back(p.machine, cluster ? member_set_of(cluster->spec.control_plane) : Text(), cluster && cluster->metadata.deleting()) ||
         (is_unfinished && is_adopted(p) && has_kubeadm(p));
}

void leave_unresolved(Pass& p, std::string_view why, std::string message) {
  if (!std::exchange(p.resolved, false)) return;
  p.unresolved_reason = why;
  p.unresolved_message = std::move(message);
}

// A new member joins when its kubelet is installed, which is some time before its Node is seen.
bool has_installed_kubelet(const Pass& p) {
  return p.assignment &&
         std::ranges::any_of(p.assignment->status.packages, [](const auto& report) { return report.name == "kubelet" && report.actual; });
}

// Whether an abort, a revert or a channel asks for it: the host would refuse it, after its drain.
void refuse_downgrade(Pass& p) {
  const bool has_joined = p.in_service || p.node_is == NodeIs::ours || has_installed_kubelet(p);
  if (!p.differs || !has_joined || p.machine.metadata.deleting() || !is_member(p.machine, p.in.cluster.get())) return;
  for (const Package& wanted : p.in.packages)
    for (const auto& has : wanted.on_host)
      if (wanted.version && cluster::minor_of(wanted.version->spec.version) < cluster::minor_of(has->spec.version))
        leave_unresolved(p, reason::downgrade_refused,
                         "a control plane can't go down from " + has->spec.version.str() + " to " + wanted.version->spec.version.str() +
                             ", so this member keeps what it has: go on with the upgrade (kubectl endstate rollout retry)");
}

// A field that is left out can't be told from an empty list, and to remove all packages is to wipe the host under its pods. For a set, the
// API server tells them apart.
bool would_lose_all_packages(const Pass& p) {
  if (p.in.set && p.in.set->spec.template_.spec.packages.empty()) return false;
  if (!p.in.packages.empty() || !p.in_service || p.machine.metadata.deleting()) return false;
  return p.assignment ? !p.assignment->spec.packages.empty() : !(p.machine.status.revision == p.revision);
}

constexpr unsigned dns_address_number = 10;  // within the range of Services, as with kubeadm

// A Hosted control plane has defaults. Of an External one, endstate knows only what its Cluster says.
Result<std::string> network_value(const api::Cluster& cluster, std::string_view name) {
  const auto& given = cluster.spec.cluster_network;
  const bool hosted = cluster.spec.control_plane.type == api::ControlPlaneType::hosted;
  const auto lacks = [&](const std::string& what) {
    return reconcile::fail(reconcile::Code::invalid, "Cluster " + cluster.metadata.name.str() + " " + what);
  };
  if (!given && !hosted) return lacks("has no spec.clusterNetwork: set its services.cidrBlocks and serviceDomain to what the cluster uses");
  const auto network = given.value_or(api::ClusterNetwork{});
  const cluster::Site defaults{};
  if (name == api::package_value::cluster_domain)
    return network.service_domain.empty() ? defaults.service_domain : network.service_domain.str();
  const auto& ranges = network.services.cidr_blocks;
  if (ranges.empty() && !hosted) return lacks("has no spec.clusterNetwork.services: use a package that has the address itself");
  const auto range = ranges.empty() ? defaults.service_range : ranges.front().str();
  if (auto address = address_of(range, dns_address_number)) return std::move(*address);
  return lacks("has no tenth address in its range of Services, " + range + ": use a package that has the address itself");
}

bool uses_value(const api::MachinePackageVersionSpec& package, std::string_view name) {
  const auto has_it = [&](const Text& text) { return api::uses_variable(text, name); };
  return (package.service && has_it(package.service->content)) || std::ranges::any_of(package.files, has_it, &api::PackageFile::content) ||
         std::ranges::any_of(package.sysctls, [&](const auto& sysctl) { return has_it(sysctl.value); }) ||
         std::ranges::any_of(package.kernel_modules, [&](const auto& module) { return has_it(module.parameters); });
}

// A value that has changed makes the agent install the packages that use it again. Only the Host's address starts an update by itself.
void assess_values(Pass& p) {
  const auto values = package_values(p.in);
  if (!values) return leave_unresolved(p, reason::cluster_network_missing, values.error().message);
  if (!p.assignment) return;
  for (const auto& [name, value] : *values) {
    if (value == p.assignment->spec.values.get(name)) continue;
    for (const Package& w : p.in.packages)
      if (w.version && uses_value(w.version->spec, name)) p.disruption = std::max(p.disruption, disruption(w.version->spec));
  }
}

}  // namespace

Result<reconcile::Labels> package_values(const MachineInput& in) {
  reconcile::Labels values;
  for (const auto name : api::assigned_values) {
    const auto user = std::ranges::find_if(in.packages, [&](const Package& p) { return p.version && uses_value(p.version->spec, name); });
    if (user == in.packages.end()) continue;
    if (name == api::package_value::node_ip) {
      const auto& host = in.host ? in.host : in.candidate;
      values.set(name, host ? canonical_address(host->spec.address).value_or("") : "");
    } else if (in.cluster) {  // without one, nothing is assigned
      const auto value = network_value(*in.cluster, name);
      if (!value)
        return reconcile::fail(reconcile::Code::invalid, "MachinePackageVersion " + user->name.str() + " uses ${endstate." +
                                                             std::string(name) + "}, but " + value.error().message);
      values.set(name, *value);
    }
  }
  return values;
}

const api::MachinePackageVersion* kubeadm_settings_of(const MachineInput& in) {
  const auto found = std::ranges::find_if(in.packages, [](const Package& package) { return package.slot == "kubeadm-settings"; });
  return found == in.packages.end() ? nullptr : found->version.get();
}

bool has_kubeadm(const Pass& p) {
  return is_assigned_slot(p, api::kubeadm::package) ||
         std::ranges::any_of(p.machine.spec.packages, [](const api::PackageSlot& slot) { return slot.name == api::kubeadm::package; });
}

bool is_adopted(const Pass& p) { return p.in.node && adopted_node(p.machine, p.in.host.get()) == p.in.node->metadata.uid.view(); }

bool is_for_adoption(const Pass& p) { return p.machine.metadata.annotations.has(api::annotation::adopt_node) || is_adopted(p); }

bool has_opened_node(const Pass& p) {
  return p.node_is == NodeIs::ours &&
         p.in.node->metadata.annotations.get(api::annotation::machine_uid) == api::identity_of(p.machine.metadata).view();
}

void assess(Pass& p) {
  p.revision = desired_revision(p.machine);
  const auto* a = p.in.assignment.get();
  if (a && a->spec.machine_uid == api::identity_of(p.machine.metadata)) p.assignment = a;
  p.node_is = owner_of_node(p);
  // The host runs the pods of any Node with its name, so they are drained before its wipe.
  if (p.machine.metadata.deleting() && p.in.host && has_restored_node(p)) p.node_is = NodeIs::ours;
  if (p.assignment) p.packages = package_facts(*p.assignment);
  p.in_service = was_in_service(p.machine) || has_opened_node(p) || seems_to_have_served(p);
  p.orphans = p.machine.metadata.deleting() && gives_node_back(p);
  for (const Package& package : p.in.packages)
    if (!package.version)
      leave_unresolved(p, reason::package_not_found,
                       "MachinePackageVersion " + package.name.str() + " does not exist: create it, or refer to another");
  const auto& last = p.machine.status.last_operation;
  const bool failed =
      last && last->revision == p.revision && (last->result == api::OperationResult::failed || last->result == api::OperationResult::lost);
  p.retry = failed && !p.machine.status.operation && p.machine.metadata.annotations.get(api::annotation::retry) == p.revision;
  if (p.assignment) {
    assess_reboot(p);
    compare(p, *p.assignment);
    p.outdated = is_outdated(p);
    if (!p.differs && (p.retry || is_retry_draining(p, *p.assignment) || resumes_reboot(p))) change_all(p);
    if (p.outdated && !can_restore(p)) change_all(p);  // the assignment says nothing about what the host has
  }
  assess_address(p);
  if (would_lose_all_packages(p))
    leave_unresolved(p, reason::invalid_spec,
                     "spec.packages is empty, but the host has packages and keeps them: list them again, or delete the Machine to wipe it");
  if (const auto slot = p.differs ? lost_ground_slot(p) : ""; !slot.empty())
    leave_unresolved(
        p, reason::invalid_spec,
        "spec.packages lacks " + std::string(slot) + ", which kubeadm's node can't do without, so the host keeps it: list it again");
  refuse_downgrade(p);
  if (p.differs) add_minor_changes(p);
  if (p.differs && change_needs_reboot(p)) p.disruption = api::Disruption::reboot;
  if (p.differs || !p.assignment) assess_values(p);
  if (p.in.host) {
    p.status.host_ref = {p.in.host->metadata.name, api::identity_of(p.in.host->metadata)};
    p.status.failure_domain = api::failure_domain(p.in.host->spec.hardware);
  }
}

}  // namespace endstate::machine
