#include "controllers/guard/loop/disruptive.hpp"

#include <algorithm>
#include <array>

#include "apis/v1alpha1/agent_lease.hpp"
#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/names.hpp"
#include "controllers/common/marks.hpp"
#include "reconcile/kube/core.hpp"

namespace endstate::guard {

namespace api = v1alpha1;
using reconcile::Action, reconcile::JsonPatch, reconcile::Taint, reconcile::Text;
namespace write = reconcile::write;

namespace {

// Desired states, records, and objects that only their own loop uses.
constexpr std::array<std::string_view, 16> harmless{"machines",
                                                    "clusterclasses",
                                                    "addonversions",
                                                    "clusterrestores",
                                                    "approvals",
                                                    "machinesets",
                                                    "controllerrevisions",
                                                    "clusters",
                                                    "changebudgets",
                                                    "metricsources",
                                                    "machinepackageversions",
                                                    "clusterpackageversions",
                                                    "repairpolicies",
                                                    "repairs",
                                                    "jobs",
                                                    "events"};

bool starts_with(std::string_view path, std::string_view start) { return path.substr(0, start.size()) == start; }

bool is_closing(std::string_view key) { return key == api::taint::not_ready || key == api::taint::isolated; }

// Returns whether the patch removes a closing taint: it tests the taint's key, and then removes the taint at that index.
bool opens(const JsonPatch& patch) {
  const auto& steps = patch.steps();
  return std::any_of(steps.begin(), steps.end(), [&](const JsonPatch::Step& test) {
    if (test.op != JsonPatch::Op::test || !starts_with(test.path, "/spec/taints/")) return false;
    const auto* key = test.value.as<Text>();
    if (!key || !is_closing(*key)) return false;
    const auto place = test.path.substr(0, test.path.rfind('/'));
    return test.path == place + "/key" && std::any_of(steps.begin(), steps.end(), [&](const JsonPatch::Step& s) {
             return s.op == JsonPatch::Op::remove && s.path == place;
           });
  });
}

bool taint_disturbs(const Taint& taint, bool opening) {
  if (taint.effect == "PreferNoSchedule") return false;
  return !(taint.effect == "NoSchedule") || !opening || is_closing(taint.key);
}

bool step_disturbs(const JsonPatch::Step& s, bool opening) {
  if (s.op == JsonPatch::Op::test || starts_with(s.path, "/metadata/labels") || starts_with(s.path, "/metadata/annotations")) return false;
  if (s.path == "/spec/unschedulable") return s.op != JsonPatch::Op::remove;
  if (s.path == "/spec/providerID") return s.op != JsonPatch::Op::add;
  if (!starts_with(s.path, "/spec/taints")) return true;
  if (s.op == JsonPatch::Op::remove) return false;
  if (s.op != JsonPatch::Op::add) return true;
  if (const auto* taint = s.value.as<Taint>()) return s.path == "/spec/taints" || taint_disturbs(*taint, opening);
  const auto* all = s.value.as<std::vector<Taint>>();
  return s.path != "/spec/taints" || !all ||
         std::any_of(all->begin(), all->end(), [&](const Taint& t) { return taint_disturbs(t, opening); });
}

bool node_patch_disturbs(const Action& a) {
  if (const auto* patch = a.get<write::Patch>()) return !patch->changes.is_within({"metadata"});
  const auto* patch = a.get<write::PatchSteps>();
  if (!patch) return true;
  const auto& steps = patch->steps.steps();
  const bool opening = opens(patch->steps);
  return std::any_of(steps.begin(), steps.end(), [&](const JsonPatch::Step& s) { return step_disturbs(s, opening); });
}

// The Secrets of a host's enrolment: the two that are named by its uid, and one-time tokens. Nothing that runs depends on them.
bool is_enrolment(const Action& a) {
  namespace names = api::enrolment;
  const auto name = a.name.view();
  if (a.name_space == names::bootstrap_namespace)  // also the copy of the Secrets of its packages
    return (starts_with(name, names::bootstrap_prefix) || starts_with(name, names::hand_over_secret({}))) && !a.get<write::Patch>();
  return starts_with(name, names::token_secret({})) || starts_with(name, names::hand_over_secret({}));
}

// Returns whether the action changes only this part of the object.
bool changes_only(const Action& a, std::initializer_list<std::string_view> path) {
  const auto* patch = a.get<write::Patch>();
  return patch && patch->subresource.empty() && patch->changes.is_within(path);
}
bool annotates(const Action& a) { return changes_only(a, {"metadata", "annotations"}); }
bool changes_only_metadata(const Action& a) { return changes_only(a, {"metadata"}) || changes_only(a, {"spec", "template", "metadata"}); }
// Returns whether a patch of a workload only stops or resumes the replacement of its pods.
bool stands_still(const Action& a) {
  const auto* patch = a.get<write::Patch>();
  if (!patch || !a.mark.starts_with(standstill_mark)) return false;
  const auto& changes = patch->changes.changes();
  return std::all_of(changes.begin(), changes.end(), [](const auto& change) {
    const auto& path = change.path;
    return path == reconcile::Path{"spec", "paused"} || path == reconcile::Path{"spec", "updateStrategy", "rollingUpdate", "partition"} ||
           (path.size() == 3 && path[0] == "metadata" && path[1] == "annotations");
  });
}
bool starts_again(const Action& a) {
  if (!a.mark.starts_with(restart_mark) || !changes_only(a, {"spec", "replicas"})) return false;
  const auto* replicas = a.get<write::Patch>()->changes.changes().back().value.as<std::int64_t>();
  return replicas && *replicas > 0;
}
// The identity with which the agent may report. It doesn't change what the host does.
bool identifies(const Action& a) { return changes_only(a, {"spec", "identity"}); }

}  // namespace

bool disruptive(const Action& a) {
  const auto kind = a.kind->resource->plural;
  const bool is_of_addon = a.mark.starts_with(a.cluster.empty() ? meta_addon_mark : addon_mark);
  if (kind == "pods") return !annotates(a) && !(is_of_addon && a.mark.ends_with(stuck_pod_mark) && a.get<write::Delete>());
  if (kind == "nodes") return !a.subresource().empty() || node_patch_disturbs(a);
  if (kind == "hostassignments") return !(a.subresource() == "status" || annotates(a) || identifies(a));
  if (kind == "hosts") return a.get<write::Delete>();
  // A host gets back the power that a permitted operation has taken, also when that operation and its Machine are gone.
  if (a.get<write::HttpRequest>()) return !a.mark.starts_with(power_back_mark);
  // Objects of add-ons, which may have any kind. Their version was put into force with a permit, so they need none of their own
  // (docs/decisions/0012-add-ons.md).
  if (is_of_addon && kind == "customresourcedefinitions" && a.get<write::Create>()) return false;
  if (is_of_addon) return !a.get<write::Apply>() && !a.get<write::Delete>() && !a.get<write::Start>() && !changes_only_metadata(a);
  if (a.get<write::Start>()) return true;
  if (const auto* patch = a.get<write::Patch>(); patch && a.mark.starts_with(rewrite_mark)) return !patch->changes.empty();
  if (kind == "secrets" && a.mark == unused_settings_mark) return a.name.view().find("-settings-") == std::string_view::npos;
  // Children of a Hosted control plane. Their creation disrupts nothing. Their deletion does, and so do changes that restart pods.
  if (kind == "deployments" || kind == "statefulsets") return !a.get<write::Create>() && !stands_still(a) && !starts_again(a);
  // An apply can't remove the ports and annotations that a Service was created with, so these patches count as one.
  if (kind == "services" && changes_only(a, {"spec", "ports"})) return false;
  if ((kind == "services" || kind == "persistentvolumeclaims") && annotates(a)) return false;
  if (kind == "services" || kind == "networkpolicies" || kind == "poddisruptionbudgets" || kind == "persistentvolumeclaims")
    return !a.get<write::Create>() && !a.get<write::Apply>();
  // Keys and certificates are only written by requests to generate them (Action::secret_request). Each step of a CA's rotation is safe
  // (controllers/pki/rotation.hpp).
  if (kind == "secrets" && is_enrolment(a)) return false;
  if (kind == "secrets") return !a.secret_request || (!a.get<write::Create>() && !a.get<write::Patch>());
  // The roles of a host, which are named after it, and the approval of its certificates.
  if (a.kind->resource->group == "rbac.authorization.k8s.io")
    return !starts_with(a.name.view(), api::enrolment::user_prefix) ||
           (!a.get<write::Create>() && !a.get<write::Apply>() && !(a.get<write::Delete>() && a.name_space == api::system_namespace));
  if (kind == "leases") return !a.get<write::Delete>() || !a.cluster.empty() || !starts_with(a.name.view(), api::free_lease_prefix);
  if (kind == "certificatesigningrequests") return a.subresource() != "approval";
  return std::find(harmless.begin(), harmless.end(), kind) == harmless.end();
}

}  // namespace endstate::guard
