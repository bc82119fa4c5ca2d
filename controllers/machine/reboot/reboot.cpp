// Reboots a host for its packages (disruption: Reboot), once for all of them, when they are installed.
//
// The reboot is a request in the HostAssignment, which every version of the agent carries out. Its id is that of the assignment's grant, so
// an operation asks once, whenever the operator dies. Until it is done, the gate PackagesReady isn't True: that keeps the Node closed, also
// after the operation has run out of time.
#include <algorithm>

#include "apis/v1alpha1/reasons/machine.hpp"
#include "controllers/machine/pass.hpp"

namespace endstate::machine {
namespace {

bool is_reboot_asked(const api::HostAssignment& a) {
  return std::ranges::any_of(a.spec.requests, [&](const auto& r) { return r.id == a.spec.grant_id && r.type == api::RequestType::reboot; });
}

const api::RequestReport* reboot_report(const api::HostAssignment& a) {
  const auto at = std::ranges::find(a.status.requests, a.spec.grant_id, &api::RequestReport::id);
  return at != a.status.requests.end() && is_reboot_asked(a) ? &*at : nullptr;
}

bool is_reboot_done(const api::HostAssignment& a) {
  const auto* report = reboot_report(a);
  return report && report->state == api::RequestState::done;
}

// A Node that is adopted has pods, and its creation doesn't drain it. So its packages wait for the next update.
bool waits_with_pods(const Pass& p) { return is_for_adoption(p) && !p.updating() && !has_failed(p); }

// The operation remembers it, because an older agent doesn't report RebootRequired, and nor does any for a package that was removed.
bool operation_needs_boot(const Pass& p) {
  const auto& op = p.machine.status.operation;
  return p.updating() && op->reboot.value_or(false) && op->id == p.assignment->spec.grant_id;
}

bool owes_reboot(const Pass& p) {
  const auto& a = *p.assignment;
  if (is_reboot_asked(a)) return !is_reboot_done(a);
  return operation_needs_boot(p) || package_needs_boot(a);
}

// The spec is the text of our own encoder, in which a string can't contain these characters unescaped.
bool is_reboot_package(const api::ResolvedPackage& package) {
  return package.spec.raw.view().find(R"("disruption":"Reboot")") != std::string_view::npos;
}

}  // namespace

bool package_needs_boot(const api::HostAssignment& a) {
  return std::ranges::any_of(a.status.packages, [](const auto& r) { return r.reason == reason::reboot_required; });
}

bool change_needs_reboot(const Pass& p) {
  if (!p.assignment) return false;
  const auto goes = [&](const api::ResolvedPackage& have) {
    return std::ranges::none_of(p.in.packages, [&](const Package& w) { return w.name == have.version.name; });
  };
  return owes_reboot(p) || std::ranges::any_of(p.assignment->spec.packages, [&](const auto& h) { return goes(h) && is_reboot_package(h); });
}

bool resumes_reboot(const Pass& p) {
  const auto& a = *p.assignment;
  const auto& op = p.machine.status.operation;
  if (op) return p.updating() && op->reboot.value_or(false) && op->revision == p.revision && !(op->id == a.spec.grant_id);
  return p.in_service && p.packages.ready && package_needs_boot(a) && !is_reboot_asked(a) && !waits_with_pods(p);
}

bool includes_reboot(const Pass& p) { return p.assignment && (is_reboot_asked(*p.assignment) || package_needs_boot(*p.assignment)); }

void assess_reboot(Pass& p) {
  const auto* report = reboot_report(*p.assignment);
  if (!p.packages.observed || !p.packages.failed.empty() || !report || report->state != api::RequestState::failed) return;
  p.packages.ready = false;
  p.packages.failed = "reboot";
  p.packages.failed_reason = reason::reboot_failed;
  p.packages.failed_message = report->message;
}

void judge_reboot(const Pass& p, Gate& packages) {
  if (!p.assignment || p.outdated || !p.packages.failed.empty() || waits_with_pods(p)) return;
  const auto& a = *p.assignment;
  // Between two operations nothing is broken that a repair could mend.
  const auto status = p.in_service && !p.machine.status.operation ? ConditionStatus::unknown : ConditionStatus::false_;
  const auto waits = [&](std::string_view why, std::string_view message) { packages = {packages.type, status, why, message}; };
  if (is_reboot_asked(a) && !is_reboot_done(a))
    waits(reason::rebooting, "the host was asked to reboot, and hasn't reported from its new boot yet");
  else if (packages.status != ConditionStatus::true_)
    return;
  else if (owes_reboot(p))
    waits(reason::reboot_required, "the packages are installed, and take effect when the host is rebooted");
  else if (is_reboot_asked(a) && p.node_is == NodeIs::ours && !is_open(p) && !is_node_of_this_boot(p))
    waits(reason::rebooting, "the host has rebooted, and its kubelet hasn't reported since");
}

bool is_reboot_due(const Pass& p) {
  return p.assignment && p.packages.ready && !p.differs && !is_reboot_asked(*p.assignment) && owes_reboot(p) && !waits_with_pods(p);
}

void ask_for_reboot(Pass& p) {
  const auto& a = *p.assignment;
  reconcile::MergePatch changes;
  changes.set({"spec", "requests"}, std::vector{api::HostRequest{.id = a.spec.grant_id, .type = api::RequestType::reboot}});
  auto action = reconcile::write::patch(reconcile::kind_of<api::HostAssignment>, a.metadata, std::move(changes),
                                        "reboot host " + a.spec.node_name.str() + " for its packages");
  action.cluster = p.in.connection;
  action.guarded = true;
  p.out.actions.push_back(std::move(action));
  p.note(reason::rebooting, "Update", "host " + a.spec.node_name.str() + " has installed revision " + p.revision);
}

bool is_node_of_this_boot(const Pass& p) {
  const auto& agent = p.assignment->status.agent;
  const auto& seen = p.in.node->status.node_info.boot_id;
  return !agent || agent->boot_id.empty() || seen.empty() || seen == agent->boot_id;
}

}  // namespace endstate::machine
