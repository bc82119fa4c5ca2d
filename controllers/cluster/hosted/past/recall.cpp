#include "controllers/cluster/hosted/past/recall.hpp"

#include <algorithm>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/cluster/hosted/children/server_files.hpp"
#include "controllers/cluster/hosted/hosted_facts.hpp"
#include "controllers/cluster/hosted/hosted_pass.hpp"
#include "controllers/cluster/hosted/past/omitted.hpp"
#include "controllers/cluster/hosted/past/retained_data.hpp"
#include "controllers/cluster/hosted/past/volume_notes.hpp"
#include "controllers/cluster/hosted/release/release_state.hpp"

namespace endstate::cluster {
namespace {

namespace api = v1alpha1;

class Recaller {
 public:
  explicit Recaller(const HostedInput& in)
      : in_(in), site_(site_of(in.cluster)), volumes_(lasting_volumes(in.facts, site_)), notes_(read_notes(volumes_)) {
    out_.status = in.cluster.status.control_plane;
  }

  std::optional<Recalled> run() {
    const bool lost = out_.status.certificates.empty() && out_.status.package_version.empty();
    if (lost) out_.problem = retained_data(in_);
    if (out_.problem) return std::move(out_);
    if (lost ? in_.facts.workloads.empty() && volumes_.empty() : !is_behind()) return std::nullopt;
    if (lost && (lacks_keys() || has_other_network())) return std::move(out_);
    if (!read_versions() || !lost) return std::move(out_);
    read_members();
    out_.status.addons = in_.cluster.spec.addons;
    read_settings();
    if (in_.cluster.spec.package_version && in_.cluster.spec.package_version->name == notes_.rejected)
      out_.status.rejected_package_version = notes_.rejected;
    return std::move(out_);
  }

 private:
  const reconcile::Workload* workload_of(ControlPlanePart part) const { return find_workload(in_.facts, site_, part); }
  std::string runs(ControlPlanePart part) const {
    const auto* w = workload_of(part);
    return w ? std::string(w->metadata.annotations.get(api::annotation::package_version)) : std::string();
  }
  const api::ClusterPackageVersionSpec* spec_of(std::string_view name) const {
    const auto found = in_.facts.packages.find(name);
    return found == in_.facts.packages.end() ? nullptr : &found->second->spec;
  }

  // No release is running, and yet the API server has a newer minor version than the status says.
  bool is_behind() const {
    const auto& steps = out_.status.upgrade_plan;
    const auto running = runs(ControlPlanePart::api_server);
    if (running == out_.status.package_version.view() || !std::all_of(steps.begin(), steps.end(), is_done)) return false;
    const auto *now = spec_of(running), *recorded = spec_of(out_.status.package_version.view());
    return now && recorded && behaves_as(facts_of(*now)) > behaves_as(facts_of(*recorded));
  }

  bool lacks_keys() {
    std::string_view missing = in_.facts.signing_keys.fingerprint.empty() ? service_account_suffix : std::string_view();
    for (const auto ca : all_cas)
      if (!in_.facts.cas[static_cast<std::size_t>(ca)].issuing) missing = secret_suffix(ca);
    if (missing.empty()) return false;
    out_.problem =
        HostedProblem{api::reason::key_lost, "Secret", site_.name_space + "/" + site_.child(missing),
                      "workloads or volumes of an earlier control plane of this name exist, but its Secret " + site_.child(missing) +
                          " is missing or can't be read. No new keys are made for old data: put the Secret back from a backup, "
                          "or delete those workloads and volumes to begin with an empty cluster"};
    return true;
  }

  // Returns the value that endstate gave to a flag, or nullopt if that can't be known because the package sets the flag.
  std::optional<std::string> own_flag(ControlPlanePart part, const std::string& flag) const {
    const auto* spec = spec_of(runs(part));
    if (!spec) return std::nullopt;
    for (const auto& arg : component(spec->components, part).args)
      if (arg.view().starts_with(flag + "=")) return std::nullopt;
    return flag_of(*workload_of(part), flag).value_or("");
  }
  bool has_other_network() {
    constexpr std::string_view issuer = "https://kubernetes.default.svc.";
    auto had = site_;
    had.service_range = own_flag(ControlPlanePart::api_server, "--service-cluster-ip-range").value_or(had.service_range);
    had.pod_range = own_flag(ControlPlanePart::controller_manager, "--cluster-cidr").value_or(had.pod_range);
    if (const auto url = own_flag(ControlPlanePart::api_server, "--service-account-issuer"); url && url->starts_with(issuer))
      had.service_domain = url->substr(issuer.size());
    const auto network = notes_.network.empty() ? network_text(had) : notes_.network;
    if (network == network_text(site_)) return false;
    out_.problem = HostedProblem{api::reason::invalid_spec, "Cluster", site_.name,
                                 "clusterNetwork: the control plane of this name that exists has " + network + ", but this Cluster has " +
                                     network_text(site_) + ". " +
                                     (in_.cluster.spec.cluster_network ? "Delete this Cluster and create it" : "Add clusterNetwork") +
                                     " with the values that exist"};
    return true;
  }

  // The oldest version of the API server and its clients is the last completed one. etcd may be newer, also after a rollback.
  bool read_versions() {
    std::string oldest, newest;
    for (const auto part : {ControlPlanePart::api_server, ControlPlanePart::controller_manager, ControlPlanePart::scheduler}) {
      const auto name = runs(part);
      if (name.empty()) continue;
      if (oldest.empty()) oldest = newest = name;
      if (name == oldest || name == newest) continue;
      if (!is_known(name) || !is_known(oldest)) return false;
      const auto& version = spec_of(name)->kubernetes_version;
      // Of two packages with the same Kubernetes, a release changes the API server first.
      if (!older(spec_of(oldest)->kubernetes_version, version)) oldest = name;
      if (older(spec_of(newest)->kubernetes_version, version)) newest = name;
    }
    if (oldest.empty()) oldest = newest = notes_.version;
    if (const auto* etcd = workload_of(ControlPlanePart::etcd); oldest.empty() && etcd && etcd->status.ready_replicas > 0)
      oldest = newest = runs(ControlPlanePart::etcd);
    out_.status.package_version = oldest;
    out_.status.upgrade_plan.clear();
    if (oldest != newest) lay_out(oldest, newest);
    return true;
  }
  bool is_known(const std::string& name) {
    if (spec_of(name)) return true;
    out_.problem =
        HostedProblem{api::reason::package_not_found, "ClusterPackageVersion", name,
                      "there is no ClusterPackageVersion " + name + ", which a part of the control plane runs: create it again", false};
    return false;
  }
  // The steps of the release that was interrupted. They say whether the API server can still go back.
  void lay_out(const std::string& from, const std::string& to) {
    for (const auto part : all_parts) {
      const auto* w = workload_of(part);
      const bool done = w && is_rolled_out(*w, w->status.replicas, Readiness::ready);
      const auto state = runs(part) != to ? api::PlanStepState::pending : done ? api::PlanStepState::done : api::PlanStepState::running;
      out_.status.upgrade_plan.push_back({.component = component_name(part),
                                          .from = from,
                                          .to = to,
                                          .state = state,
                                          .start_time = state == api::PlanStepState::pending ? WallTime{} : in_.now});
    }
  }

  void read_settings() {
    const auto running = running_settings(in_, site_);
    const reconcile::Text id(running.id());
    if (!id.empty()) out_.status.settings = api::ServerSettingsStatus{.current = id, .revisions = {{id, running.components}}};
    for (auto& step : out_.status.upgrade_plan) step.from_settings = step.to_settings = id;
  }

  // Members are never removed. Objects of some of them may be missing, so without a StatefulSet they only prove a minimum.
  void read_members() {
    constexpr std::int64_t most = 5;
    const auto* etcd = workload_of(ControlPlanePart::etcd);
    auto members = etcd ? replicas_in(*etcd) : 0;
    if (members == 0) members = site_.members;
    for (std::int64_t i = members; i < most; ++i) {
      const auto is_its = [&](const auto& volume) { return volume->metadata.name == "data-" + site_.member(i); };
      if (std::any_of(volumes_.begin(), volumes_.end(), is_its) || !service_address(in_.facts, site_.member(i)).empty()) members = i + 1;
    }
    members = notes_.members > 0 ? notes_.members : members / 2 * 2 + 1;
    if (members != site_.members && members <= most) out_.status.etcd_replicas = members;
  }

  const HostedInput& in_;
  const Site site_;
  const EtcdVolumes volumes_;
  const VolumeNotes notes_;
  Recalled out_;
};

}  // namespace

std::optional<Recalled> recall(const HostedInput& input) { return Recaller(input).run(); }

}  // namespace endstate::cluster
