#include "e2e/sim/members/team.hpp"

#include <algorithm>
#include <utility>

#include "apis/v1alpha1/backup.hpp"
#include "controllers/backup/jobs.hpp"

namespace endstate::sim {
namespace {

using nlohmann::json;
using reconcile::resource_of;

void add_static_pod(Site& site, const std::string& component) {
  auto pod = json::parse(R"({"metadata":{"annotations":{"kubernetes.io/config.mirror":"1"},"labels":{"tier":"control-plane"}},
    "spec":{"containers":[{"name":"c","image":"image:3.6.4"}]},"status":{"podIP":"10.0.0.1","conditions":[{"type":"Ready","status":"True"}]}})");
  pod["metadata"]["name"] = pod["metadata"]["labels"]["component"] = component;
  pod["spec"]["containers"][0]["command"] = {component};
  reconcile::Call call{
      .verb = reconcile::Verb::create, .resource = &resource_of<reconcile::Pod>, .name_space = "kube-system", .body = pod.dump()};
  site.business().request(call).value();
  call.verb = reconcile::Verb::merge_patch;
  call.name = component;
  call.subresource = "status";
  site.business().request(call).value();
}

void add_kubeadm_config(Site& site) {
  const auto* const map = R"({"metadata":{"name":"kubeadm-config"},"data":{"ClusterConfiguration":"kind: ClusterConfiguration"}})";
  site.business()
      .request({.verb = reconcile::Verb::create, .resource = &resource_of<reconcile::ConfigMap>, .name_space = "kube-system", .body = map})
      .value();
}

}  // namespace

std::string installed_on(Stage& stage, std::string_view host, std::string_view slot) {
  const auto* found = stage.host(host).packages().find(slot);
  return found != nullptr && found->actual ? found->actual->name.str() : "";
}

void MemberTeam::install() {
  auto& site = stage_.site;
  auto cluster = cluster_manifest(stage_.setup);
  cluster["spec"]["controlPlane"].update({{"type", "Machines"}, {"machineSetRef", {{"name", the_members}}}});
  if (stage_.setup.by_channel) cluster["spec"]["channelRef"]["name"] = "stable";
  site.create(resource_of<api::Cluster>, cluster);
  site.create(resource_of<api::ChangeBudget>, budget_manifest(stage_.setup));
  site.create(resource_of<api::RepairPolicy>, policy_manifest());
  site.create(resource_of<api::BackupTarget>, json::parse(R"({"metadata":{"name":"default"},"spec":{"recipients":["age1"],
    "s3":{"bucket":"b","secretRef":{"name":"s"}},"drillKeyRef":{"name":"k"}}})"));
  site.create(resource_of<api::MachinePackageVersion>, package_manifest("etcd-0", "etcd", releases[0]));
  for (const auto* component : {"etcd", "kube-apiserver"}) add_static_pod(site, component);
  add_kubeadm_config(site);
  release(newest_minor());
  quiet_ = stage_.now() + time_to_install;
  play_jobs();
  mend();
}

int MemberTeam::newest_minor() {
  int newest = 34;  // that of the simulated API server
  for (const auto& host : stage_.truth.hosts)
    if (const auto has = installed_on(stage_, host.name, "kubeadm"); !has.empty()) newest = std::max(newest, minor_in(has));
  return newest;
}

void MemberTeam::release(int minor, std::string_view bad_slot) {
  const auto version = "1." + std::to_string(minor) + "." + std::to_string(++releases_);
  for (const std::string slot : {"kubeadm", "kubelet"}) {
    const auto name = std::string(slot).append("-").append(version);
    auto package = package_manifest(name, slot, {"", bad_slot, "RestartService", "InstallFails"});
    package["spec"].update({{"version", version}, {"minorChangeDisruption", "Drain"}});
    if (slot == "kubelet") package["spec"]["requires"] = json::array({{{"packageName", "kubeadm"}, {"version", version}}});
    stage_.site.create(resource_of<api::MachinePackageVersion>, package);
    stage_.truth.released[name] = stage_.now();
  }
  stage_.tell(version + " is released" + (bad_slot.empty() ? "" : ", whose " + std::string(bad_slot) + " can't be installed"));
  pushed_.push_back(version);
  const auto is_two_behind = [&](const HostTruth& host) {
    const auto has = installed_on(stage_, host.name, "kubeadm");
    return !has.empty() && !installed_on(stage_, host.name, "etcd").empty() && minor_in(has) + 1 < minor;
  };
  needs_new_version_ = !bad_slot.empty() || std::ranges::any_of(stage_.truth.hosts, is_two_behind);
  push(version);
}

// A GitOps tool applies the objects of a commit in any order, here the workers first.
void MemberTeam::push(const std::string& version) {
  auto& wanted = stage_.truth.wanted;
  wanted = {{"kubeadm", "kubeadm-" + version}, {"kubelet", "kubelet-" + version}};
  apply_set(the_set);
  apply_set(the_members);
  if (!stage_.setup.by_channel) return;
  auto channel = json::parse(R"({"metadata":{"name":"stable"},"spec":{"release":{"author":"git","oneWay":true},
    "waves":[{"name":"all","clusterSelector":{},"soakSeconds":30}]}})");
  channel["spec"]["release"]["id"] = version;
  for (const auto& [slot, name] : wanted)
    channel["spec"]["release"]["packages"].push_back({{"name", slot}, {"versionRef", {{"name", name}}}});
  stage_.site.apply(resource_of<api::ReleaseChannel>, channel);
}

// The members' set would let all of them go at once, so only the quorum rule keeps them.
void MemberTeam::apply_set(std::string_view name) {
  auto set = set_manifest(stage_.setup, stage_.truth.wanted, 0, drain_limit);
  auto& spec = set["spec"];
  auto& packages = spec["template"]["spec"]["packages"];
  set["metadata"]["name"] = spec["selector"]["matchLabels"]["pool"] = spec["template"]["metadata"]["labels"]["pool"] = name;
  spec["replicas"] = spec["rollout"]["maxUnavailable"] = name == the_members ? members_ : 2;
  spec["rollout"].erase("steps");
  for (auto& slot : packages)
    if (stage_.setup.by_channel) slot = {{"name", slot["name"]}, {"fromChannel", true}};
  if (name == the_members) packages.insert(packages.begin(), json{{"name", "etcd"}, {"versionRef", {{"name", "etcd-0"}}}});
  stage_.site.apply(resource_of<api::MachineSet>, set);
}

void MemberTeam::for_a_while(const std::string& what, const Step& step, const std::function<void(bool)>& write) {
  stage_.tell(what + " for " + clock_text(step.lasts));
  write(true);
  stage_.after(step.lasts, [write] { write(false); });
}

void MemberTeam::act(const Step& step) {
  auto& site = stage_.site;
  const auto& all = stage_.records.machines.all;
  const auto& machine = std::next(all.begin(), static_cast<std::ptrdiff_t>(step.who % all.size()))->second;
  const auto name = machine.metadata.name.str(), host = machine.status.host_ref ? machine.status.host_ref->name.str() : "";
  const json no_status{{"status", nullptr}};
  quiet_ = std::max(quiet_, stage_.now() + step.lasts);
  if ((step.move == Move::host_dies && std::ranges::any_of(stage_.truth.hosts, &HostTruth::dead)) || cause_fault(stage_, step)) return;
  switch (step.move) {
    case Move::release:
      return release(std::min(36, newest_minor() + static_cast<int>(step.who % 2)), step.how < 5   ? ""
                                                                                    : step.how < 7 ? "kubeadm"
                                                                                                   : "kubelet");
    case Move::revert:
      if (pushed_.size() > 1) pushed_.pop_back(), needs_new_version_ = true;
      [[fallthrough]];
    case Move::apply_from_git: stage_.tell("Git has " + pushed_.back()); return push(pushed_.back());
    case Move::abort:
      stage_.tell("the members' rollout is aborted");
      needs_new_version_ = true;
      site.patch(resource_of<api::MachineSet>, the_members,
                 annotation(api::annotation::reject, stage_.records.sets.find(the_members)->status.update_revision.str()));
      return;
    case Move::delete_machine:
      if (members_ > 3) return;  // five members that are all deleted can only be given back
      stage_.tell(step.how % 3 == 0 ? "all Machines are deleted" : name + " is deleted");
      for (const auto& [other, ignored] : std::map(all))
        if (other == name || step.how % 3 == 0) site.remove(resource_of<api::Machine>, other);
      return;
    case Move::maintenance:
      return for_a_while(host + " is in maintenance", step, [&site, host](bool on) {
        return !host.empty() && site.patch(resource_of<api::Host>, host, maintenance_patch(on));
      });
    case Move::pause_cluster:
      return for_a_while("the Cluster is paused", step, [&site](bool on) {
        site.patch(resource_of<api::Cluster>, the_cluster, {{"spec", {{"paused", on}}}});
      });
    case Move::freeze:
      return for_a_while("the budget freezes changes", step, [&site](bool on) {
        site.patch(resource_of<api::ChangeBudget>, the_budget, {{"spec", {{"schedules", on ? freeze_schedules() : json()}}}});
      });
    case Move::bucket_down: return trouble(stage_, bucket_down_, step, "backups fail");
    case Move::lose_turn:
      stage_.tell("the Cluster's status is lost");
      site.patch(resource_of<api::Cluster>, the_cluster, no_status, "status");
      return;
    default:
      stage_.tell("the statuses of the members' set and of all Machines are lost");
      site.patch(resource_of<api::MachineSet>, the_members, no_status, "status");
      for (const auto& [other, ignored] : std::map(all)) site.patch(resource_of<api::Machine>, other, no_status, "status");
  }
}

void MemberTeam::play_jobs() {
  auto& site = stage_.site;
  stage_.after(seconds(20), [this] { play_jobs(); });
  for (const auto& text : site.meta.list(resource_of<reconcile::Job>)) {
    auto job = json::parse(text);
    auto& meta = job["metadata"];
    const std::string name = meta["name"];
    if (job["status"].contains("conditions")) continue;
    const bool is_rehearsal = name.starts_with("rehearsal-");
    const json end{{"type", bucket_down_ > 0 && !is_rehearsal ? "Failed" : "Complete"},
                   {"status", "True"},
                   {"lastTransitionTime", reconcile::format_rfc3339(site.world.wall())}};
    site.meta
        .request({.verb = reconcile::Verb::merge_patch,
                  .resource = &resource_of<reconcile::Job>,
                  .name_space = meta["namespace"],
                  .name = name,
                  .subresource = "status",
                  .body = json{{"status", {{"conditions", json::array({end})}}}}.dump()})
        .value();
    if (bucket_down_ == 0 && !is_rehearsal && meta["annotations"][std::string(backup::subject_note)] != api::state_subject &&
        name.find("drill") == std::string::npos)
      stage_.truth.backed_up = stage_.now() - (site.world.wall() - reconcile::parse_rfc3339(meta.value("creationTimestamp", "")).value());
  }
}

// What the runbooks ask of a person: give up a dead server, free quarantined ones, and go on with a good version.
void MemberTeam::mend() {
  auto& site = stage_.site;
  stage_.after(std::chrono::minutes(20), [this] { mend(); });
  bool is_behind = false;
  for (const auto& [name, machine] : std::map(stage_.records.machines.all)) {
    if (!machine.status.host_ref) continue;
    const auto host = machine.status.host_ref->name.str();
    is_behind = is_behind || installed_on(stage_, host, "kubelet") != stage_.truth.wanted["kubelet"];
    if (!stage_.truth.host(host)->dead) continue;
    stage_.tell("a person gives " + name + " up");
    site.patch(resource_of<api::Machine>, name, annotation(api::annotation::force_delete, "the server is gone"));
    site.remove(resource_of<api::Machine>, name);
  }
  // A member may have begun a new minor version just as an older one was released. It can't go back, and the Cluster says so.
  needs_new_version_ = needs_new_version_ || minor_in(stage_.truth.wanted["kubeadm"]) < newest_minor();
  if (is_behind && needs_new_version_ && stage_.now() > quiet_ + std::chrono::minutes(15)) release(newest_minor());
  replace_deleted_members();
}

// When the quorum rule holds the deletion of all members, docs/runbook/QuorumAtRisk.md has two more added until they are gone.
void MemberTeam::replace_deleted_members() {
  int deleted = 0;
  for (const auto& [name, machine] : stage_.records.machines.all)
    deleted += name.starts_with(the_members) && machine.metadata.deleting() ? 1 : 0;
  const int wanted = deleted == 0 ? 3 : deleted == members_ ? 5 : members_;
  if (std::exchange(members_, wanted) == wanted) return;
  stage_.tell("a person scales the members' set to " + std::to_string(wanted));
  apply_set(the_members);
}

}  // namespace endstate::sim
