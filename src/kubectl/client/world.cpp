#include "src/kubectl/client/world.hpp"

#include <set>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/metric_source.hpp"
#include "controllers/common/host_selector.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/guard/trust.hpp"
#include "controllers/guard/zones/zones.hpp"
#include "controllers/machine_set/adoption.hpp"
#include "controllers/machine_set/channel/channel.hpp"
#include "controllers/machine_set/cluster_facts.hpp"
#include "controllers/machine_set/names.hpp"
#include "controllers/machine_set/settings/settings.hpp"
#include "controllers/model/control_plane.hpp"
#include "controllers/model/turn.hpp"
#include "controllers/model/versions.hpp"
#include "reconcile/transport/url.hpp"

namespace endstate::kubectl {

namespace api = v1alpha1;
using api::PreflightCheck;
using reconcile::Code, reconcile::ControllerRevision, reconcile::fail, reconcile::Text;

std::vector<machine_set::Revision> plan_revisions_of(const api::MachineSet& set, const std::vector<Ref<ControllerRevision>>& objects) {
  std::vector<machine_set::Revision> out;
  reconcile::Pool pool;
  const auto prefix = machine_set::revision_name(set.metadata.name, "");
  for (const auto& object : objects) {
    const auto name = object->metadata.name.view();
    if (!name.starts_with(prefix) || object->metadata.deleting()) continue;
    auto decoded = reconcile::decode<api::MachineTemplate>(machine_set::recorded_text(*object), pool);
    if (!decoded) continue;
    auto canonical = machine_set::canonical_template(*decoded);
    out.push_back({.hash = name.substr(prefix.size()),
                   .name = object->metadata.name,
                   .uid = object->metadata.uid,
                   .resource_version = object->metadata.resource_version,
                   .number = object->revision,
                   .template_ = std::move(*decoded),
                   .canonical = std::move(canonical)});
  }
  return out;
}

void World::note(std::string text) {
  if (std::find(notes_.begin(), notes_.end(), text) == notes_.end()) notes_.push_back(std::move(text));
}

template <class T>
std::optional<std::vector<Ref<T>>> World::may_list(std::string_view name_space, std::string_view what, std::string_view missing,
                                                   std::string* why) {
  auto all = client_.list<T>(name_space);
  if (all) return std::move(*all);
  const std::string because = all.error().code == Code::forbidden ? "you have no right to list " + std::string(what)
                                                                  : std::string(what) + " can't be listed (" + all.error().message + ")";
  if (why) *why = because;
  note(because + ": " + std::string(missing));
  return std::nullopt;
}

Result<std::vector<Ref<api::Machine>>> World::machines(const std::string& name_space) {
  if (const auto it = machines_.find(name_space); it != machines_.end()) return it->second;
  auto all = client_.list<api::Machine>(name_space);
  if (!all) return fail(std::move(all.error()));
  overrides_.put_into(*all, name_space);
  return machines_[name_space] = std::move(*all);
}

Result<std::vector<Ref<ControllerRevision>>> World::revisions(const api::MachineSet& set) {
  return client_.list<ControllerRevision>(
      set.metadata.name_space,
      reconcile::encode_query({{"labelSelector", std::string(api::label::set_uid) + "=" + set.metadata.uid.str()}}));
}

std::vector<Ref<api::ChangeBudget>> World::budgets(const api::Cluster& cluster) {
  if (!budgets_) {
    budgets_ = may_list<api::ChangeBudget>({}, "changebudgets.endstate.dev", "no budget is taken into account but those in your files",
                                           &why_no_budgets_);
    if (!*budgets_) *budgets_ = std::vector<Ref<api::ChangeBudget>>();
    overrides_.put_into(**budgets_);
  }
  std::vector<Ref<api::ChangeBudget>> out;
  for (const auto& b : **budgets_)
    if (api::matches(b->spec.cluster_selector, cluster.metadata.labels) && !b->metadata.deleting()) out.push_back(b);
  return out;
}

Result<Ref<api::Cluster>> World::cluster(const api::MachineSet& set) {
  for (const auto& c : overrides_.of<api::Cluster>())
    if (c->metadata.name_space == set.metadata.name_space && c->metadata.name == set.spec.cluster_name) return c;
  auto found = client_.get<api::Cluster>(set.metadata.name_space, set.spec.cluster_name);
  if (!found && found.error().code == Code::not_found) return Ref<api::Cluster>();
  return found;
}

// Adds a note for each MetricSource that an analysis refers to but that doesn't exist: its check could never pass.
void World::look_at_sources(const api::MachineSet& set) {
  std::vector<Text> wanted;
  for (const auto& step : set.spec.rollout.steps)
    if (step.analysis)
      for (const auto& check : step.analysis->checks) wanted.push_back(check.source_ref.name);
  if (wanted.empty()) return;
  auto all = may_list<api::MetricSource>(set.metadata.name_space, "metricsources.endstate.dev",
                                         "whether those of the analysis exist is not known");
  if (!all) return;
  overrides_.put_into(*all, set.metadata.name_space);
  for (const auto& name : wanted) {
    const auto is_it = [&](const Ref<api::MetricSource>& m) {
      return m->metadata.name == name && m->metadata.name_space == set.metadata.name_space;
    };
    if (std::none_of(all->begin(), all->end(), is_it))
      note("machineset/" + set.metadata.name.str() + ": MetricSource " + name.str() +
           ", which its analysis asks, doesn't exist: the rollout would pause there");
  }
}

void World::cannot(machine_set::PreviewInput& in, std::initializer_list<api::PreflightCheck> checks, const std::string& why) {
  for (const auto check : checks)
    if (std::none_of(in.unjudged.begin(), in.unjudged.end(), [&](const auto& u) { return u.check == check; }))
      in.unjudged.push_back({check, Text(why)});
}

void World::read_cluster(machine_set::PreviewInput& in) {
  const auto& set = *in.set;
  auto of = cluster(set);
  if (!of) {
    const std::string why = "cluster " + set.spec.cluster_name.str() + " can't be read (" + of.error().message + ")";
    note(why + ": it is assumed to be healthy, and no budget is taken into account");
    in.cluster.found = true;
    return cannot(in, {PreflightCheck::cluster_healthy, PreflightCheck::version_skew, PreflightCheck::budget_open}, why);
  }
  if (!*of) return;
  const auto& c = **of;
  in.cluster = machine_set::facts_of(c, in.now);
  in.budgets = budgets(c);
  in.zones = guard::zones_of(in.budgets, in.now);
  if (!why_no_budgets_.empty()) cannot(in, {PreflightCheck::budget_open}, why_no_budgets_);
  auto recorded_grants = ledger(c, !in.budgets.empty(), in.now);
  in.ledger = std::move(recorded_grants.status);
  in.ledger_trusted = recorded_grants.trusted;
  if (!recorded_grants.unread.empty()) cannot(in, {PreflightCheck::budget_open}, recorded_grants.unread);
}

World::Ledger World::ledger(const api::Cluster& cluster, bool counted, reconcile::WallTime now) {
  auto found = client_.get<api::GuardLedger>(cluster.metadata.name_space, cluster.metadata.name);
  if (found && (*found)->spec.cluster_uid == cluster.metadata.uid) return {.status = (*found)->status};
  const bool is_new = now - cluster.metadata.creation_timestamp.value_or(now) < guard::new_cluster_age;
  // There is no ledger, or that of an earlier Cluster with this name.
  if (found || found.error().code == Code::not_found) return {.trusted = is_new || !counted};
  const std::string why = "the cluster's GuardLedger can't be read (" + found.error().message + ")";
  note(why + ": what was done lately doesn't count in the windows");
  return {.unread = why};
}

// Adds revisions left behind by an earlier set with this name. The operator adopts them together with the machines
// (controllers/machine_set/adoption.hpp).
void World::add_orphan_revisions(machine_set::PreviewInput& in) {
  if (in.orphans.empty()) return;
  auto all = client_.list<ControllerRevision>(in.set->metadata.name_space,
                                              reconcile::encode_query({{"labelSelector", std::string(api::label::set_uid)}}));
  if (!all)
    return note("controllerrevisions.apps can't be listed (" + all.error().message +
                "): which revision the machines that are taken up have is not seen");
  std::erase_if(*all, [](const Ref<ControllerRevision>& r) { return r->metadata.controller() != nullptr; });
  for (auto& r : plan_revisions_of(*in.set, *all))
    if (std::none_of(in.revisions.begin(), in.revisions.end(), [&](const auto& other) { return other.name == r.name; }))
      in.revisions.push_back(std::move(r));
}

void World::assume(const Ref<api::Cluster>& cluster) {
  auto& all = std::get<std::vector<Ref<api::Cluster>>>(overrides_.lists);
  std::erase_if(all, [&](const auto& other) { return other->metadata.key() == cluster->metadata.key(); });
  all.push_back(cluster);
}

// Tenants can't read the channel, so the preview takes for granted that it holds nothing.
void World::read_channel(machine_set::PreviewInput& in) {
  if (!channel::follows(*in.set)) return;
  const api::ReleaseChannel running{};
  machine_set::MachineSetSnapshot s{.set = in.set, .machines = in.machines, .orphans = in.orphans};
  machine_set::follow_channel(s, cluster(*in.set).value_or(nullptr).get(), &running);
  in.set = s.set;
  if (const auto& why = s.channel->unknown ? s.channel->unknown : s.channel->unsubscribed)
    note(
        "machineset/" + in.set->metadata.name.str() + ": " + why->message +
        (s.channel->unknown ? "; it would wait for that, and is previewed without these packages" : "; it keeps the versions that it has"));
  s.channel->unknown = s.channel->hold = std::nullopt;
  in.channel = std::move(s.channel);
}

// New kubelets wait for their control plane, so they are judged by the version that it is getting, also from the same files or release.
void World::expect_control_plane(machine_set::PreviewInput& in) {
  const auto of = cluster(*in.set).value_or(nullptr);
  if (!of || in.cluster.member_set == in.set->metadata.name) return;
  auto wanted = in.cluster.control_plane.wanted;
  if (const auto name = of->spec.package_version.value_or(api::PackageVersionRef{}).name;
      !name.empty() && name != of->status.control_plane.package_version && name != of->status.control_plane.rejected_package_version) {
    auto all = client_.list<api::ClusterPackageVersion>("").value_or(std::vector<Ref<api::ClusterPackageVersion>>());
    overrides_.put_into(all);
    for (const auto& version : all)
      if (version->metadata.name == name) wanted = version->spec.kubernetes_version.str();
  }
  const auto* turn = channel::turn_of(*of);
  const bool follows = turn != nullptr && turn->control_plane == api::ControlPlaneOrder::first && !in.cluster.member_set.empty();
  auto kubeadm = follows ? api::version_in(turn->release.packages, Text(api::kubeadm::package)) : Text();
  for (const auto& set : overrides_.of<api::MachineSet>())
    if (!follows && set->metadata.key() == reconcile::Key{of->metadata.name_space, in.cluster.member_set}) kubeadm = kubeadm_of(*set);
  for (const auto& package : in.packages.value_or(std::vector<Ref<api::MachinePackageVersion>>()))
    if (package->metadata.name == kubeadm) wanted = package->spec.version.str();
  if (!cluster::older(in.cluster.version, wanted)) return;
  note("the control plane of cluster " + of->metadata.name.str() + " gets Kubernetes " + wanted + " first, and new kubelets wait for that");
  in.cluster.version = wanted;
  in.cluster.is_upgrading = false;
}

void World::read_packages(machine_set::PreviewInput& in) {
  if (!packages_) {
    packages_ = may_list<api::MachinePackageVersion>({}, "machinepackageversions.endstate.dev",
                                                     "whether they exist, and whether they drain, is not known", &why_no_packages_);
    if (*packages_) overrides_.put_into(**packages_);
  }
  in.packages = *packages_;
  if (!why_no_packages_.empty())
    cannot(in, {PreflightCheck::artifacts_reachable, PreflightCheck::version_skew, PreflightCheck::disk_room}, why_no_packages_);
}

void World::read_hosts(machine_set::PreviewInput& in) {
  std::string why;
  const auto name_space = in.set->metadata.name_space.str();
  if (!hosts_.contains(name_space)) {
    auto hosts = may_list<api::Host>(name_space, "hosts.endstate.dev", "enough free hosts are assumed", &why);
    if (!hosts) return cannot(in, {PreflightCheck::disk_room}, why);
    overrides_.put_into(*hosts, name_space);
    hosts_[name_space] = std::move(*hosts);
  }
  std::set<std::string_view> own;
  for (const auto& m : in.machines)
    if (m->status.host_ref) own.insert(m->status.host_ref->name.view());
  in.free_hosts.emplace();
  for (const auto& h : hosts_[name_space]) {
    const bool selected = selects(in.set->spec.template_.spec.host_selector, *h);
    if (selected && claimable(*h)) in.free_hosts->emplace_back(api::failure_domain(h->spec.hardware));
    if (!own.contains(h->metadata.name.view())) continue;
    in.hosts.push_back(h);
    if (!selected) in.unselected_hosts.push_back(h->metadata.name);
  }
}

Result<machine_set::PreviewInput> World::input(Ref<api::MachineSet> set, bool exists) {
  const auto name_space = set->metadata.name_space.str();
  machine_set::PreviewInput in;
  in.set = set;
  in.exists = exists;
  in.now = std::chrono::floor<std::chrono::seconds>(client_.now());
  auto all = machines(name_space);
  if (!all) return fail(std::move(all.error()));
  for (const auto& m : *all) {
    const auto* owner = m->metadata.controller();
    const bool mine = exists && owner && owner->uid == set->metadata.uid;
    if (mine)
      in.machines.push_back(m);
    else
      in.taken_names.push_back(m->metadata.name);
    if (!mine && machine_set::may_be_adopted(*set, *m))
      in.orphans.push_back(m);
    else if (!mine && m->spec.cluster_name == set->spec.cluster_name)
      in.others.push_back(m);
  }
  if (exists) {
    auto recorded_ones = revisions(*set);
    if (recorded_ones)
      in.revisions = plan_revisions_of(*set, *recorded_ones);
    else
      note("controllerrevisions.apps can't be listed (" + recorded_ones.error().message +
           "): that a template was there before is not seen");
  }
  add_orphan_revisions(in);
  read_cluster(in);
  read_channel(in);
  read_packages(in);
  expect_control_plane(in);
  read_hosts(in);
  if (const auto& after = set->spec.rollout.after) {
    const auto find = [&](const Text& name) {
      for (const auto& edited : overrides_.of<api::MachineSet>())
        if (edited->metadata.name_space == name_space && edited->metadata.name == name) return edited;
      auto other = client_.get<api::MachineSet>(name_space, name);
      return other ? *other : Ref<api::MachineSet>();
    };
    in.after = find(after->name);
    in.after_that = machine_set::chain_after(*set, in.after, find);
  }
  look_at_sources(*set);
  return in;
}

}  // namespace endstate::kubectl
