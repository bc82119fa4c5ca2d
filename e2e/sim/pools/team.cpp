#include "e2e/sim/pools/team.hpp"

#include "apis/v1alpha1/cluster_class.hpp"
#include "apis/v1alpha1/reasons/backup.hpp"
#include "reconcile/kube/workloads.hpp"

namespace endstate::sim {
namespace {

using nlohmann::json;
using reconcile::resource_of;

// The last one has no replicas, as for an autoscaler.
constexpr std::string_view pool_names[] = {"general", "storage", "elastic"};

std::string set_of_pool(std::string_view pool) { return std::string(the_cluster).append("-").append(pool); }

}  // namespace

void PoolTeam::install() {
  auto& site = stage_.site;
  planes_.start();
  site.catalog = [this](const package::CatalogRequest& request, MonoTime) { return publishers_.answer(request.version); };
  for (const auto name : {plain_class, tuned_class, refused_class}) add_class(name);
  site.create(resource_of<reconcile::Service>,
              {{"metadata", {{"name", "shop"}}}, {"spec", {{"ports", json::array({{{"nodePort", foreign_node_port}}})}}}});
  site.create(resource_of<api::ChangeBudget>, json::parse(R"({"metadata":{"name":"fleet"},"spec":{"clusterSelector":{},
    "limits":[{"name":"deletions","operations":["MachineDelete"],"windows":[{"durationSeconds":60,"max":100}]}]}})"));
  if (stage_.setup.hosted)
    stage_.truth.pools.cluster_class = plain_class;
  else
    stage_.truth.pools.server_has[std::string(the_cluster)] = "v1.34.4";
  pools_["general"] = {{"name", "general"}, {"replicas", stage_.setup.machines}};
  push();
  look_after_sets();
}

void PoolTeam::add_class(std::string_view name) {
  auto spec = json::parse(R"({"nodePortAddress":"192.0.2.1","controlPlane":{"replicas":1,"rehearseUpgrades":false,
    "etcd":{"replicas":1,"snapshots":{"enabled":false}}}})");
  if (name == refused_class) spec["controlPlane"]["etcd"]["replicas"] = 3;
  if (name == tuned_class) {
    spec["controlPlane"]["components"]["kubeAPIServer"]["args"] = json::array({tuned_flag});
    spec["workers"] = {{"labels", {{tuned_label, "yes"}}}, {"kubelet", {{"podPidsLimit", 4'096}}}};
  }
  const json notes{{api::annotation::default_class, name == plain_class ? "true" : "false"}};
  stage_.site.create(resource_of<api::ClusterClass>, {{"metadata", {{"name", name}, {"annotations", notes}}}, {"spec", spec}});
}

// Two at once, so that they want the same ports.
void PoolTeam::add_neighbours() {
  for (int i = 0; i < 2 && neighbours_ < std::size(neighbours); ++i) {
    const auto name = neighbours[std::size(neighbours) - ++neighbours_];
    stage_.tell("the Cluster " + std::string(name) + " is created");
    stage_.site.create(
        resource_of<api::Cluster>,
        {{"metadata", {{"name", name}}}, {"spec", {{"kubernetesVersion", numbers_.back()}, {"controlPlane", {{"type", "Hosted"}}}}}});
  }
}

void PoolTeam::push() {
  const auto& truth = stage_.truth.pools;
  auto cluster = cluster_manifest(stage_.setup);
  auto& spec = cluster["spec"];
  if (stage_.setup.hosted) spec["controlPlane"] = {{"type", "Hosted"}};
  cluster["metadata"]["annotations"][std::string(api::annotation::no_backups)] = "true";
  spec["kubernetesVersion"] = truth.bad_numbers > 0 ? bad_number_ : numbers_.back();
  if (const auto& name = truth.bad_classes > 0 ? bad_class_ : class_; !name.empty()) spec["class"]["name"] = name;
  for (const auto& [name, pool] : pools_) spec["workers"].push_back(pool);
  stage_.site.apply(resource_of<api::Cluster>, cluster);
}

void PoolTeam::edit(const std::string& text) {
  stage_.tell(text);
  ++stage_.truth.pools.edits;
  push();
}

// The owner of an External control plane upgrades it some minutes later.
void PoolTeam::edit_number(const Step& step) {
  auto& server = stage_.truth.pools.server_has[std::string(the_cluster)];
  const int wanted = minor_of_number(numbers_.back());
  const bool goes_up = step.who % 3 == 0 && wanted < 36 && minor_of_number(server) == wanted;
  numbers_.push_back("v1." + std::to_string(wanted + (goes_up ? 1 : 0)) + "." + std::to_string(++serial_));
  edit("the number is " + numbers_.back());
  if (!goes_up || stage_.setup.hosted) return;
  stage_.after(seconds(step.who % 300), [this, &server, number = numbers_.back()] {
    stage_.tell("the control plane is upgraded to " + number);
    server = number;
  });
}

void PoolTeam::edit_pool(const Step& step) {
  if (step.move == Move::add_pool) {
    const std::string name(pool_names[step.who % std::size(pool_names)]);
    if (!pools_.try_emplace(name, json{{"name", name}}).second) return;
    if (name != "elastic") pools_[name]["replicas"] = step.how % 3;
    return edit("the pool " + pools_[name].dump() + " is added");
  }
  auto& [name, pool] = *std::next(pools_.begin(), static_cast<std::ptrdiff_t>(step.who % pools_.size()));
  if (step.move == Move::drop_pool) return drop_pool(step, std::string(name));
  if (step.move == Move::scale && !pool.contains("replicas")) {
    stage_.site.patch(resource_of<api::MachineSet>, set_of_pool(name), {{"spec", {{"replicas", step.how % 3}}}});
    return edit("an autoscaler scales " + name + " to " + std::to_string(step.how % 3));
  }
  if (step.move == Move::scale) pool["replicas"] = step.how % 4;
  if (step.move == Move::edit_labels) pool["labels"][std::string(shift_label)] = std::to_string(++serial_);
  if (step.move == Move::edit_kubelet) pool["kubelet"] = step.how % 4 == 0 ? json::object() : json{{"maxPods", 100 + ++serial_}};
  edit("a pool is now " + pool.dump());
}

// A real API server refuses this if it knows that the pool has machines. Half of the pools are emptied a moment before.
void PoolTeam::drop_pool(const Step& step, const std::string& name) {
  if (pools_.size() == 1) return;
  const auto dropped = pools_[name];
  if (step.how % 2 == 0 && dropped.contains("replicas")) {
    pools_[name]["replicas"] = 0;
    edit("the pool " + name + " gets no replicas");
  }
  stage_.after(seconds(step.how % 20), [this, step, name, dropped] {
    if (pools_.size() == 1 || pools_.erase(name) == 0) return;
    edit("the pool " + name + " is dropped");
    kept_until_[set_of_pool(name)] = stage_.now() + step.lasts;
    if (step.how % 3 != 0) return;
    stage_.after(step.lasts, [this, name, dropped] {
      if (pools_.try_emplace(name, dropped).second) edit("the pool " + name + " is listed again");
    });
  });
}

void PoolTeam::edit_badly(const Step& step, std::string& field, std::string_view value, int& count) {
  stage_.tell("the Cluster says " + std::string(value) + " for " + clock_text(step.lasts));
  field = value;
  ++count;
  stage_.truth.pools.bad_edit = stage_.now();
  push();
  stage_.after(step.lasts, [this, &count] {
    if (--count == 0) stage_.tell("a bad edit is taken back");
    auto& truth = stage_.truth.pools;
    if (&count == &truth.bad_classes && count == 0) truth.bad_edit = stage_.now();  // only now is the number looked up
    push();
  });
}

void PoolTeam::lose_statuses(const Step& step) {
  const json no_status{{"status", nullptr}};
  const auto lose = [&](const auto& all, const reconcile::Resource& resource) {
    for (const auto& [name, ignored] : std::map(all)) stage_.site.patch(resource, name, no_status, "status");
  };
  stage_.tell(step.move == Move::lose_turn ? "the statuses of the Clusters are lost"
                                           : "the statuses of the Clusters and the sets are lost");
  stage_.truth.last_disturbed = std::max(stage_.truth.last_disturbed, stage_.now());
  auto& truth = stage_.truth.pools;  // without a status, an upgrade has ended when its last part has begun
  if (stage_.setup.hosted) truth.plane_had.insert(truth.server_has[std::string(the_cluster)]);
  lose(stage_.records.clusters.all, resource_of<api::Cluster>);
  if (step.move == Move::lose_all_statuses) lose(stage_.records.sets.all, resource_of<api::MachineSet>);
}

void PoolTeam::act(const Step& step) {
  auto& site = stage_.site;
  auto& truth = stage_.truth.pools;
  if (cause_fault(stage_, step)) return;
  switch (step.move) {
    case Move::release: return edit_number(step);
    case Move::revert:
      if (numbers_.size() < 2 || minor_of_number(numbers_.end()[-2]) != minor_of_number(numbers_.back())) return;
      numbers_.pop_back();
      return edit("the number is " + numbers_.back() + " again");
    case Move::rebuild_version:
      stage_.tell(numbers_.back() + " is added to the catalog once more");
      return publishers_.add(numbers_.back());
    case Move::bad_number:
      return edit_badly(step, bad_number_, std::array{unknown_number, skipping_number, lower_number}[step.how % 3], truth.bad_numbers);
    case Move::bad_class:
      return edit_badly(step, bad_class_, stage_.setup.hosted && step.how % 2 == 0 ? refused_class : missing_class, truth.bad_classes);
    case Move::switch_class:
      truth.cluster_class = class_ = class_ == tuned_class ? plain_class : tuned_class;
      return edit("the class is " + class_);
    case Move::prune_class:
      stage_.tell("the class tuned is deleted for " + clock_text(step.lasts));
      site.remove(resource_of<api::ClusterClass>, tuned_class);
      return stage_.after(step.lasts, [this] { add_class(tuned_class); });
    case Move::add_clusters: return add_neighbours();
    case Move::apply_from_git: stage_.tell("Git is applied again"); return push();
    case Move::pause_cluster:
      stage_.tell("the Cluster is paused for " + clock_text(step.lasts));
      if (pauses_++ == 0) stage_.truth.words["pause"] = stage_.now();
      site.patch(resource_of<api::Cluster>, the_cluster, {{"spec", {{"paused", true}}}});
      return stage_.after(step.lasts, [this] {
        if (--pauses_ > 0) return;
        stage_.truth.words.erase("pause");
        stage_.site.patch(resource_of<api::Cluster>, the_cluster, {{"spec", {{"paused", nullptr}}}});
      });
    case Move::lose_turn:
    case Move::lose_all_statuses: return lose_statuses(step);
    default: return edit_pool(step);
  }
}

// What the conditions ask of a person: empty the set of a dropped pool, and retry an update that a broken host has failed.
void PoolTeam::look_after_sets() {
  stage_.after(std::chrono::minutes(2), [this] { look_after_sets(); });
  const bool has_a_host_broken = std::ranges::any_of(stage_.truth.hosts, [](const HostTruth& h) { return h.fault_began != never; });
  for (const auto& [name, set] : std::map(stage_.records.sets.all)) {
    const auto& status = set.status;
    if (!pools_.contains(name.substr(the_cluster.size() + 1)) && stage_.now() > kept_until_[name] && set.spec.replicas != 0) {
      stage_.tell("a person scales " + name + " to 0");
      stage_.site.patch(resource_of<api::MachineSet>, name, {{"spec", {{"replicas", 0}}}});
    }
    if (has_a_host_broken && std::ranges::count(status.rejected_revisions, status.update_revision, &api::RejectedRevision::revision) > 0) {
      stage_.tell("a person retries the rollout of " + name);
      stage_.site.patch(resource_of<api::MachineSet>, name,
                        annotation(api::annotation::retry, status.update_revision.str() + "@" + std::to_string(++serial_)));
    }
  }
}

}  // namespace endstate::sim
